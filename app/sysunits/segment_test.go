package sysunits

import (
	"reflect"
	"testing"

	"weir/app/units"
)

// unit is a list of entries in key order.
type unit [][2][]byte

func (u unit) Scan(_, _ []byte, visit func(key, value []byte) bool) {
	for _, e := range u {
		if !visit(e[0], e[1]) {
			return
		}
	}
}

// TestReadRetention checks that segments and erasures round-trip, and that corrupt entries are not
// passed to the visitor.
func TestReadRetention(t *testing.T) {
	segment := Segment{First: 2, End: 5, Offset: 20, Bytes: 300, Began: -1, Last: 9}
	erased := Erased{
		First: 3, End: 4, Offset: 21, Last: 25, Height: 7, At: 8, Deadline: 9, Done: 1,
		State: EraseCheckpointed,
	}
	key := func(kind, first byte) []byte {
		return append(units.RelationPrefix(6), kind, 0, 0, 0, 0, 0, 0, 0, first)
	}
	for _, c := range []struct {
		name string
		unit unit
		want []any
		ok   bool
	}{
		{
			"both",
			unit{{key(0, 2), segment.Encode()}, {key(1, 3), erased.Encode()}},
			[]any{segment, erased},
			true,
		},
		{"a short segment", unit{{key(0, 2), segment.Encode()[1:]}}, nil, false},
		{"a segment without leaves", unit{{key(0, 5), segment.Encode()}}, nil, false},
		{"a short erasure", unit{{key(1, 3), erased.Encode()[1:]}}, nil, false},
		{"another kind", unit{{key(2, 3), erased.Encode()}}, nil, false},
		{"a short key", unit{{key(0, 2)[1:], segment.Encode()}}, nil, false},
	} {
		var got []any
		err := ReadRetention(c.unit, func(stream uint32, s *Segment, e *Erased) error {
			if s != nil {
				got = append(got, *s)
			} else {
				got = append(got, *e)
			}
			if stream != 6 {
				t.Errorf("%s: of stream %d", c.name, stream)
			}
			return nil
		})
		if (err == nil) != c.ok || !reflect.DeepEqual(got, c.want) {
			t.Errorf("%s: %+v, %v", c.name, got, err)
		}
	}
}
