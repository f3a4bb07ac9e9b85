package pgcatalog

import (
	"slices"
	"testing"
)

func TestWithoutVoid(t *testing.T) {
	for _, c := range []struct {
		text, want string
		oids       []uint32
	}{
		{"select * from upper( $1 , $2 ) r", "select * from upper(      $2 ) r", []uint32{2278, 25}},
		{"select * from f($1,$12)", "select * from f($1,$12)", []uint32{25}},
		{"select * from f($1,$2)", "select * from f($1   )", []uint32{25, 2278}},
		{"select * from f($1)", "select * from f(  )", []uint32{2278}},
	} {
		if got, oids := WithoutVoid(c.text, c.oids); got != c.want || slices.Contains(oids, voidOID) {
			t.Errorf("%q: %q", c.text, got)
		}
	}
}
