package v1alpha1

import (
	"encoding/csv"
	"strings"
)

// FileTable is a list of ObjectFile as one text in CSV, such as "apps,Deployment,shop,web,prod/web.yaml". The API server decodes and
// checks each item of a list at each write of its object, but a text costs it almost nothing.
type FileTable string

// fileTableColumns are the group, the kind, the namespace, the name and the file.
const fileTableColumns = 5

// NewFileTable returns the table with a line for each file.
func NewFileTable(files ...ObjectFile) FileTable {
	rows := make([][]string, len(files))
	for i, f := range files {
		rows[i] = []string{f.Object.Group, f.Object.Kind, f.Object.Namespace, f.Object.Name, f.File}
	}
	var table strings.Builder
	_ = csv.NewWriter(&table).WriteAll(rows) // a strings.Builder takes each write
	return FileTable(table.String())
}

// ObjectFiles returns the listed objects with their files. It returns none if the table is not CSV with five columns.
func (t *EditTrail) ObjectFiles() []ObjectFile {
	if t.FileTable == "" {
		return t.Files
	}
	reader := csv.NewReader(strings.NewReader(string(t.FileTable)))
	reader.FieldsPerRecord = fileTableColumns
	rows, _ := reader.ReadAll() // it returns no row with an error
	files := make([]ObjectFile, len(rows))
	for i, row := range rows {
		files[i] = ObjectFile{Object: ObjectReference{Group: row[0], Kind: row[1], Namespace: row[2], Name: row[3]}, File: row[4]}
	}
	return files
}
