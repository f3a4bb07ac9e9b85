package format

import "bytes"

// AppendCSV appends a CSV value, quoted if it would otherwise be ambiguous.
func AppendCSV(dst, text []byte, f CopyFormat, alone bool) []byte {
	if string(text) != f.Null && !(alone && string(text) == `\.`) &&
		!bytes.ContainsAny(text, "\"\r\n") && bytes.IndexByte(text, f.Delimiter) < 0 {
		return append(dst, text...)
	}
	dst = append(dst, '"')
	for _, c := range text {
		if c == '"' {
			dst = append(dst, '"')
		}
		dst = append(dst, c)
	}
	return append(dst, '"')
}

// AppendCopyText appends a value, escaped for COPY's text format.
func AppendCopyText(dst, text []byte, delimiter byte) []byte {
	for _, c := range text {
		switch c {
		case '\\':
			dst = append(dst, '\\', '\\')
		case '\b':
			dst = append(dst, '\\', 'b')
		case '\f':
			dst = append(dst, '\\', 'f')
		case '\n':
			dst = append(dst, '\\', 'n')
		case '\r':
			dst = append(dst, '\\', 'r')
		case '\t':
			dst = append(dst, '\\', 't')
		case '\v':
			dst = append(dst, '\\', 'v')
		default:
			if c == delimiter {
				dst = append(dst, '\\')
			}
			dst = append(dst, c)
		}
	}
	return dst
}
