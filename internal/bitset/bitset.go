package bitset

// Set has i if bit i%8 of byte i/8 is set. Its last byte is never 0, and the zero value is empty.
type Set string

// Of returns the set of the given numbers, which must not be negative.
func Of(members ...int) Set {
	var b []byte
	for _, i := range members {
		b = append(b, make([]byte, max(0, i/8+1-len(b)))...)
		b[i/8] |= 1 << (i % 8)
	}
	return Set(b)
}

// Valid reports whether bytes from elsewhere are a set.
func (s Set) Valid() bool { return s == "" || s[len(s)-1] != 0 }

// Has reports whether i is in s.
func (s Set) Has(i int) bool { return i/8 < len(s) && s[i/8]&(1<<(i%8)) != 0 }

// Union returns the members of s or t.
func (s Set) Union(t Set) Set {
	if len(s) < len(t) {
		s, t = t, s
	}
	b := []byte(s)
	for i := range len(t) {
		b[i] |= t[i]
	}
	return Set(b)
}

// Without returns the members of s that are not in t.
func (s Set) Without(t Set) Set {
	b := []byte(s)
	for i := range min(len(s), len(t)) {
		b[i] &^= t[i]
	}
	for len(b) > 0 && b[len(b)-1] == 0 {
		b = b[:len(b)-1]
	}
	return Set(b)
}
