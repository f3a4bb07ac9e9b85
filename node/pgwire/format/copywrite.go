package format

import "slices"

// AppendCSV appends a CSV value, quoted if force is set or it would otherwise be ambiguous.
func AppendCSV(dst, text []byte, f CopyFormat, force bool) []byte {
	quote, escape := f.quote(), f.escape()
	special := func(c byte) bool { return c == f.Delimiter || c == quote || c == '\r' || c == '\n' }
	if !force && string(text) != f.Null && !slices.ContainsFunc(text, special) {
		return append(dst, text...)
	}
	dst = append(dst, quote)
	for _, c := range text {
		if c == quote || c == escape {
			dst = append(dst, escape)
		}
		dst = append(dst, c)
	}
	return append(dst, quote)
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
