package fn

// MapASCII toggles the case of the ASCII letters of s that are between lo and hi.
func MapASCII(s string, lo, hi byte) string { return string(AppendASCII(nil, s, lo, hi)) }

func AppendASCII[T string | []byte](dst []byte, s T, lo, hi byte) []byte {
	from := len(dst)
	dst = append(dst, s...)
	for i, c := range dst[from:] {
		if c >= lo && c <= hi {
			dst[from+i] = c ^ 0x20
		}
	}
	return dst
}

// RuneLen returns the length in bytes of the first character of s, which must be valid UTF-8.
func RuneLen[S BytesOrString](s S) int {
	n := 1
	for n < len(s) && s[n]&0xC0 == 0x80 {
		n++
	}
	return n
}

type BytesOrString interface{ ~string | ~[]byte }

// AppendOrdinal appends the English ordinal suffix (st, nd, rd or th) for the number s. It uses
// upper case if suffix is "TH", and appends nothing if suffix is empty.
func AppendOrdinal[T string | []byte](dst []byte, s T, suffix string) []byte {
	if suffix == "" || len(s) == 0 {
		return dst
	}
	end := "th"
	teen := len(s) > 1 && s[len(s)-2] == '1'
	switch last := s[len(s)-1]; {
	case teen:
	case last == '1':
		end = "st"
	case last == '2':
		end = "nd"
	case last == '3':
		end = "rd"
	}
	if suffix == "TH" {
		return AppendASCII(dst, end, 'a', 'z')
	}
	return append(dst, end...)
}
