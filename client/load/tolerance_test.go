package load_test

import (
	"strings"
	"testing"

	"weir/client/load"
)

// TestMaxBadStopsAWrongFile checks that bad rows up to the limit are skipped and that one more
// fails the load. If the entire file is validated up front, it fails before anything is sent.
func TestMaxBadStopsAWrongFile(t *testing.T) {
	s := schemaOf(t, "id bigint")
	for limit, most := range map[string]int{"0": 0, "2": 2, "1%": 50} {
		share, err := load.ParseTolerance(limit)
		if err != nil {
			t.Fatal(err)
		}
		for _, checked := range []int64{0, 1} { // validate all rows up front, or only one chunk
			for bad, ok := range map[int]bool{most: true, most + 1: false} {
				text := "id\n" + strings.Repeat("1\n", 5000-most) + strings.Repeat("x\n", bad)
				aside := 0
				f, err := load.OpenFile(strings.NewReader(text), s, load.FileConfig{
					Checked: checked, MaxBad: share,
					OnBadRow: func(load.BadRow) error { aside++; return nil },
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
		if s, err := load.ParseTolerance(text); err == nil {
			t.Errorf("%q passes for %v", text, s)
		}
	}
}
