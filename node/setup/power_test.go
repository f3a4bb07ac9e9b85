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
	for version, want := range map[uint32][]int64{
		2: {999, 1000, 1000, 999, 1000, 1000}, 3: {1998, 2000, 2000, 1998, 2000, 2000},
	} {
		got, err := powers(&Plan{Protocol: version, Policy: auth.Delegated, Units: units}, all)
		if err != nil || !slices.Equal(got, want) {
			t.Errorf("version %d: %v, %v", version, got, err)
		}
	}
}
