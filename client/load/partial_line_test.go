package load

import (
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"weir/client"
	"weir/client/api"
	"weir/client/rows"
	_ "weir/internal/fixedseed"
)

// TestAHalfWrittenLastLineWaits truncates a growing file at arbitrary offsets. Each row must be
// loaded exactly once, and only when its line is complete.
func TestAHalfWrittenLastLineWaits(t *testing.T) {
	schema, err := rows.NewSchema(&api.Relation{
		Name: "r", Columns: []api.RelationColumn{{Name: "a", Type: "text"}, {Name: "b", Type: "text"}},
	})
	if err != nil {
		t.Fatal(err)
	}
	rapid.Check(t, func(rt *rapid.T) {
		end := rapid.SampledFrom([]string{"\n", "\r\n", "\r"}).Draw(rt, "line end")
		whole := "a,b" + end
		head := len(whole)
		for range rapid.IntRange(1, 12).Draw(rt, "rows") {
			whole += rapid.SampledFrom([]string{"1,x", "12,xy", "-3,"}).Draw(rt, "row") + end
		}
		cut := rapid.IntRange(head, len(whole)).Draw(rt, "cut")
		first, places := readGrowing(rt, schema, whole[:cut], nil)
		rest, _ := readGrowing(rt, schema, whole, places)
		all, _ := readGrowing(rt, schema, whole, nil)
		if !slices.Equal(append(slices.Clone(first), rest...), all) {
			rt.Errorf("%q and then %q give %q and %q", whole[:cut], whole, first, rest)
		}
	})
}

func readGrowing(rt *rapid.T, s *rows.Schema, text string, places []client.Position) (
	[]string, []client.Position,
) {
	return readFile(rt, s, text, FileConfig{
		Options: nulls, Growing: true, Resume: Resume{Positions: places},
	})
}

// TestPendingLine checks that the number of the held-back line is the one an editor shows.
func TestPendingLine(t *testing.T) {
	schema, err := rows.NewSchema(&api.Relation{
		Name: "r", Columns: []api.RelationColumn{{Name: "a", Type: "bigint"}},
	})
	if err != nil {
		t.Fatal(err)
	}
	for text, want := range map[string]int{
		"a\n1\n2": 3, "a\r\n1\r\n2": 3, "a\r1\r2": 3, "a\n1\n": 0, "a\n1\n2\n": 0, "a\n1": 2,
	} {
		f, err := OpenFile(strings.NewReader(text), schema, FileConfig{Growing: true})
		if err != nil || f.PendingLine() != want {
			t.Errorf("%q: line %d waits, want %d: %v", text, f.PendingLine(), want, err)
		}
	}
}
