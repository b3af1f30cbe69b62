package branch

// perValue is about how many bytes one value takes beside its text.
const perValue = 48

// weight returns about how many bytes of memory an edit keeps.
func weight(e Edit) int64 {
	n := int64(perValue * 8)
	for _, c := range e.Intent.Changes {
		n += perValue*int64(1+len(c.Path)) + valueWeight(c.Value) + valueWeight(c.Old)
	}
	if v := e.Intent.Values; v != nil {
		n += valueWeight(v.Whole)
	}
	return n + valueWeight(e.Intent.Whole)
}

// valueWeight returns about how many bytes a decoded JSON value takes.
func valueWeight(v any) int64 {
	switch v := v.(type) {
	case string:
		return perValue + int64(len(v))
	case []any:
		n := int64(perValue)
		for _, e := range v {
			n += valueWeight(e)
		}
		return n
	case map[string]any:
		n := int64(perValue)
		for k, e := range v {
			n += perValue + int64(len(k)) + valueWeight(e)
		}
		return n
	}
	return perValue
}
