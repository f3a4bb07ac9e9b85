package setup

import (
	"slices"
	"testing"

	"weir/app/auth"
)

// Of 5,998 units of power, the first two organisations have less than a third, yet set the median.
func TestFoundersWithLessThanAThirdCannotBackdateBlocks(t *testing.T) {
	units := map[string]uint64{"a": 9995, "b": 10005, "c": 10005, "d": 9995, "e": 10000, "f": 10000}
	var all []*Organisation
	for _, name := range "abcdef" {
		all = append(all, &Organisation{Name: string(name)})
	}
	got, err := powers(&Plan{Policy: auth.Delegated, Units: units}, all)
	if err != nil || !slices.Equal(got, []int64{1998, 2000, 2000, 1998, 2000, 2000}) {
		t.Errorf("%v, %v", got, err)
	}
}
