package yamledit

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"unicode/utf16"
)

// inDocument returns file with one document edited. The other documents keep their bytes, and the file its encoding.
func inDocument(file []byte, index int, edit func(text []byte) ([]byte, error)) ([]byte, error) {
	chunks, err := Split(file)
	if err != nil {
		return nil, err
	}
	if index < 0 || index >= len(chunks) {
		return nil, fmt.Errorf("the file has no document %d", index+1)
	}
	chunk, mark := bytes.CutPrefix(chunks[index], bom)
	text, err := edit(chunk)
	switch {
	case err != nil:
		return nil, err
	case bytes.Equal(text, chunk):
		return file, nil
	case mark:
		text = slices.Concat(bom, text)
	}
	chunks[index] = text
	edited := slices.Concat(chunks...)
	after, err := Split(edited)
	if err != nil {
		return nil, err
	}
	if !slices.EqualFunc(after, chunks, bytes.Equal) {
		return nil, errors.New("the edit would change another document")
	}
	return encodedAs(file, edited), nil
}

// Without returns file without some of its documents, or nil if the others are empty.
func Without(file []byte, indexes []int) ([]byte, error) {
	chunks, err := Split(file)
	var rest []byte
	empty := true
	for i, chunk := range chunks {
		if !slices.Contains(indexes, i) {
			rest, empty = append(rest, chunk...), empty && Empty(chunk)
		}
	}
	if empty {
		return nil, err
	}
	return encodedAs(file, rest), nil
}

// Empty reports whether a document has nothing but comments and marks.
func Empty(document []byte) bool {
	root, err := parseNode(document)
	return root == nil && err == nil
}

// orderOf returns the byte order of a file in UTF-16, or nil.
func orderOf(file []byte) binary.ByteOrder {
	for _, order := range []binary.ByteOrder{binary.LittleEndian, binary.BigEndian} {
		if len(file) >= 2 && len(file)%2 == 0 && order.Uint16(file) == 0xFEFF {
			return order
		}
	}
	return nil
}

func toUTF8(file []byte) []byte {
	order := orderOf(file)
	if order == nil {
		return file
	}
	units := make([]uint16, len(file)/2)
	for i := range units {
		units[i] = order.Uint16(file[2*i:])
	}
	return []byte(string(utf16.Decode(units)))
}

// encodedAs returns text in the encoding of file.
func encodedAs(file, text []byte) []byte {
	order := orderOf(file)
	if order == nil {
		return text
	}
	units := utf16.Encode(bytes.Runes(slices.Concat(bom, bytes.TrimPrefix(text, bom))))
	encoded, _ := binary.Append(nil, order, units) // it fails only for types without a fixed size
	return encoded
}
