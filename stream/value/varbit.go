package value

import "weir/stream/texttype"

// MaxBits is the maximum n of bit varying(n).
const MaxBits = 128

// anyBits is the base, among the numbers of text-backed types, to which the n of bit varying(n) is
// added.
const anyBits = 1<<8 - 1 - MaxBits

// VarBit returns the type bit varying(n), for n from 1 to MaxBits.
func VarBit(n int) Type { return withModifier(Text, jsonText|MaxEnum+anyBits+n) }

// Bits returns the n of bit varying(n), or 0 for other types.
func (t Type) Bits() int {
	if t.Kind != Text {
		return 0
	}
	return max(0, t.modifier()-jsonText-MaxEnum-anyBits)
}

// fitBits enforces the length of bit varying(n), truncating the value if cut is set.
func (t Type) fitBits(d Datum, cut bool) (Datum, *Error) {
	n := t.Bits()
	if n == 0 || t.Spelling() != texttype.Bits || len(d.S) <= n {
		return d, nil
	}
	if !cut {
		return NullDatum, Errorf("22001", "bit string too long for type %s", t)
	}
	d.S = d.S[:n]
	return d, nil
}
