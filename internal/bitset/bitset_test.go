package bitset

import "testing"

func TestEqualSetsHaveEqualBytes(t *testing.T) {
	s := Of(17, 0).Union(Of(8))
	if s != "\x01\x01\x02" || !s.Has(8) || s.Has(9) || s.Has(24) {
		t.Errorf("the union is %q", s)
	}
	if got := s.Without(Of(8, 17, 40)); got != Of(0) {
		t.Errorf("the difference is %q", got)
	}
	if s.Without(s) != "" || !Of().Valid() || Set("\x01\x00").Valid() {
		t.Error("the empty set or a trailing zero is misjudged")
	}
}
