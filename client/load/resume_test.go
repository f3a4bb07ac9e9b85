package load

import (
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"weir/client"
	"weir/client/api"
	"weir/client/detect"
	"weir/client/rows"
)

// TestAFileThatGrowsGivesEachRowOnce loads a prefix of a file and then all of it. For any rows,
// line endings and batch sizes, each row is loaded exactly once, and a change to the loaded part is
// always detected.
func TestAFileThatGrowsGivesEachRowOnce(t *testing.T) {
	schema, err := rows.NewSchema(&api.Relation{
		Name: "r", Columns: []api.RelationColumn{{Name: "a", Type: "text"}, {Name: "b", Type: "text"}},
	})
	if err != nil {
		t.Fatal(err)
	}
	field := rapid.SampledFrom([]string{"1", "x", "", `"q"`, "\"two\nlines\"", "ä", `"a""b"`})
	rapid.Check(t, func(rt *rapid.T) {
		end := rapid.SampledFrom([]string{"\n", "\r\n"}).Draw(rt, "line end")
		lines := []string{"a,b" + end}
		for range rapid.IntRange(1, 30).Draw(rt, "rows") {
			line := field.Draw(rt, "a") + "," + field.Draw(rt, "b") + end
			if rapid.IntRange(0, 9).Draw(rt, "empty line") == 0 {
				line += end
			}
			lines = append(lines, line)
		}
		whole := strings.Join(lines, "")
		part := strings.Join(lines[:rapid.IntRange(1, len(lines)).Draw(rt, "part")], "")
		if rapid.Bool().Draw(rt, "cut the line end") {
			part = strings.TrimRight(part, "\r\n")
		}
		first, places := readRows(rt, schema, part, nil)
		rest, _ := readRows(rt, schema, whole, places)
		all, _ := readRows(rt, schema, whole, nil)
		if !slices.Equal(append(slices.Clone(first), rest...), all) {
			rt.Errorf("%q and then %q give %q and %q", part, whole, first, rest)
		}
		if len(places) == 0 {
			return
		}
		at := rapid.IntRange(0, int(places[0].Next)-1).Draw(rt, "changed")
		changed := whole[:at] + "~" + whole[at+1:]
		f, err := OpenFile(strings.NewReader(changed), schema, FileConfig{
			Options: nulls, Resume: Resume{Positions: places}, OnBadRow: func(BadRow) error { return nil },
		})
		if err == nil && f.CommittedRows() > 0 {
			rt.Errorf("%q passes for %q", changed, whole)
		}
	})
}

var nulls = detect.Options{EmptyRows: "null"}

// readRows reads the uncommitted rows of a text, and returns the position after them.
func readRows(rt *rapid.T, s *rows.Schema, text string, places []client.Position) (
	out []string, now []client.Position,
) {
	return readFile(rt, s, text, FileConfig{Options: nulls, Resume: Resume{Positions: places}})
}

func readFile(rt *rapid.T, s *rows.Schema, text string, config FileConfig) (
	out []string, now []client.Position,
) {
	f, err := OpenFile(strings.NewReader(text), s, config)
	if err != nil {
		rt.Fatalf("%q: %v", text, err)
	}
	f.from.Source = fileSource + "1"
	first, given := int64(0), int64(0)
	for {
		cols := s.NewColumns(1)
		to := chunk{cols: cols}
		if err := f.next(&to, rapid.IntRange(1, 9).Draw(rt, "batch")); err != nil {
			rt.Fatal(err)
		}
		n := len(to.ends)
		if n == 0 {
			return out, now
		}
		if first == 0 {
			first = to.ends[0]
		}
		given += int64(n)
		for i := range n {
			out = append(out, cols[0].Datum(i).S+"|"+cols[1].Datum(i).S)
		}
		p, err := f.position(first, to.ends[n-1], given)
		if err != nil {
			rt.Fatal(err)
		}
		now = []client.Position{p}
	}
}
