package value_test

import (
	"slices"
	"testing"

	"weir/stream/row"
	"weir/stream/value"
)

// shapes lists array literals in ascending order.
var shapes = []string{
	"{}", "{1}", "[0:0]={1}", "{{1}}", "{1,2}", "[0:1]={1,2}", "[1:1][0:1]={{1,2}}", "{{1,2}}",
	"{{1},{2}}", "{1,2,3}", "{{1,2},{3,4}}", "{{{1,2}},{{3,4}}}", "{{1,NULL}}", "{2}",
}

// TestArrayShapes checks that multidimensional arrays round-trip through every encoding, and that
// their keys sort in comparison order.
func TestArrayShapes(t *testing.T) {
	ints := value.ArrayOf(value.Of(value.Int4))
	var keys [][]byte
	for i, text := range shapes {
		d, err := value.ParseWide(text, ints)
		if err != nil {
			t.Fatalf("%s: %v", text, err)
		}
		if got := value.Format(d); got != text {
			t.Errorf("%s is written as %s", text, got)
		}
		if !value.ValidArray(ints.ElemType(), []byte(d.S)) {
			t.Errorf("%s has bytes that are not canonical", text)
		}
		again, rerr := row.DecodeRow([]value.Type{ints}, row.AppendRowDatums(nil, []value.Datum{d}))
		if rerr != nil || again[0] != d {
			t.Errorf("%s comes back from a row as %v (%v)", text, again, rerr)
		}
		key := row.AppendKeyDatums(nil, []value.Datum{d})
		if again, rerr = row.DecodeKey([]value.Type{ints}, key); rerr != nil || again[0] != d {
			t.Errorf("%s comes back from a key as %v (%v)", text, again, rerr)
		}
		if keys = append(keys, key); i > 0 && slices.Compare(keys[i-1], key) >= 0 {
			t.Errorf("the key of %s is not above that of %s", text, shapes[i-1])
		}
		before, _ := value.ParseWide(shapes[max(i-1, 0)], ints)
		if i > 0 && value.Compare(before, d) >= 0 {
			t.Errorf("%s is not above %s", text, shapes[i-1])
		}
		v := value.FromDatums(ints, d)
		if _, err := value.Parse(text, ints); (err != nil) != value.IsShaped(d) ||
			v.HasWideJSON() != value.IsShaped(d) {
			t.Errorf("%s: version 1 of the rules must take one dimension from 1 on, and no other: %v", text,
				err)
		}
	}
}

// TestBadArrays checks that literals that PostgreSQL rejects are rejected with the same SQLSTATE,
// and that only canonical encodings are valid arrays.
func TestBadArrays(t *testing.T) {
	ints := value.ArrayOf(value.Of(value.Int4))
	for text, state := range map[string]string{
		"{{1,2},{3}}": "22P02", "{1,{2}}": "22P02", "{{1},2}": "22P02", "{{}}": "22P02",
		"{{1}": "22P02", "{{1},}": "22P02", "[1:2]={1}": "22P02", "[1:1][1:1]={1}": "22P02",
		"[1:1]{1}": "22P02", "[2:1]={1}": "2202E", "{{{{{{{1}}}}}}}": "54000", "{{a}}": "22P02",
	} {
		if _, err := value.ParseWide(text, ints); err == nil || err.SQLState != state {
			t.Errorf("%s gives %v, not %s", text, err, state)
		}
	}
	const shaped = byte(value.Int4) | 64
	for name, b := range map[string][]byte{
		"one dimension from 1":     {shaped, 1, 1, 2, 2, 2},
		"too few elements":         {shaped, 2, 1, 2, 2, 2, 2, 2},
		"no dimension":             {shaped, 0, 2, 2},
		"an empty one":             {shaped, 2, 0, 2, 1, 2, 0},
		"more than can be":         {shaped, 7, 1, 2, 1, 2, 1, 2, 1, 2, 1, 2, 1, 2, 1, 2, 2, 2},
		"a length that is cut off": {shaped, 2, 1},
	} {
		if value.ValidArray(ints.ElemType(), b) {
			t.Errorf("%s is taken for an array", name)
		}
	}
}
