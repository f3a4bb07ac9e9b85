package value

// anyChar is the type modifier of bpchar.
const anyChar = firstCollation - 1

// UnboundedChar returns bpchar, which is char without a length. Its values have no trailing spaces,
// like those of char(n). Only the expression that computed a value can restore them.
func UnboundedChar() Type { return withModifier(Text, anyChar) }

// IsChar reports whether t is char(n) or bpchar.
func (t Type) IsChar() bool {
	_, padded := t.Length()
	return padded
}

// HasChar reports whether t is char(n) or bpchar, or an array or a record that contains one.
func (t Type) HasChar() bool { return t.contains(Type.IsChar) }

// HasUnboundedChar is like HasChar for bpchar alone.
func (t Type) HasUnboundedChar() bool {
	return t.contains(func(t Type) bool { return t == UnboundedChar() })
}

func (t Type) contains(is func(Type) bool) bool {
	switch t.Kind {
	case Array:
		return t.ElemType().contains(is)
	case Record:
		for f := range t.EachField() {
			if f.Type.contains(is) {
				return true
			}
		}
		return false
	}
	return is(t)
}
