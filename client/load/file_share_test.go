package load_test

import (
	"strings"
	"testing"

	"weir/client/load"
)

// TestMaxBadStopsAWrongFile: as many bad rows as are allowed go aside; one more refuses the file,
// before anything is sent where all of it was checked first.
func TestMaxBadStopsAWrongFile(t *testing.T) {
	s := schemaOf(t, "id bigint")
	for limit, most := range map[string]int{"0": 0, "2": 2, "1%": 50} {
		share, err := load.ParseShare(limit)
		if err != nil {
			t.Fatal(err)
		}
		for _, checked := range []int64{0, 1} { // all rows are checked first, or none but a piece
			for bad, ok := range map[int]bool{most: true, most + 1: false} {
				text := "id\n" + strings.Repeat("1\n", 5000-most) + strings.Repeat("x\n", bad)
				aside := 0
				f, err := load.OpenFile(strings.NewReader(text), s, load.FileConfig{
					Checked: checked, MaxBad: share,
					Aside: func(load.BadRow) error { aside++; return nil },
				})
				if err == nil {
					_, err = readAll(s, f)
				}
				if (err == nil) != ok || ok && aside != bad || !ok && checked == 0 && aside > 0 {
					t.Errorf("%s: %d bad rows, %d aside: %v", limit, bad, aside, err)
				}
			}
		}
	}
	for _, text := range []string{"", "-1", "1.5", "0%", "100%", "NaN%", "x%"} {
		if s, err := load.ParseShare(text); err == nil {
			t.Errorf("%q passes for %v", text, s)
		}
	}
}
