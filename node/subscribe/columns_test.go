package subscribe

import (
	"fmt"
	"strings"
	"testing"

	"weir/stream/catalog"
	"weir/stream/value"
)

// viewOf returns a view whose key is the column k. Columns are integers, or texts with a "$".
func viewOf(storage uint64, columns string) *catalog.Relation {
	def := &catalog.Relation{Name: "v", Kind: catalog.View, Storage: storage}
	for i, text := range strings.Fields(columns) {
		c := catalog.Column{Name: strings.TrimSuffix(text, "$"), Type: value.Of(value.Int4)}
		if c.Name != text {
			c.Type = value.Of(value.Text)
		}
		if def.Columns = append(def.Columns, c); c.Name == "k" {
			def.Key = []int{i}
		}
	}
	return def
}

func TestValuesNeverMoveToAnotherColumn(t *testing.T) {
	const renamed, replaced = 1, 2
	for _, c := range []struct {
		storage       uint64
		columns, want string
	}{
		{replaced, "k a b c", "[0 1 2]"},
		{replaced, "b a k", "[2 1 0]"},
		{replaced, "a k", "[1 0 -1]"},
		{replaced, "k a b$", "[0 1 -1]"},
		{replaced, "k b", `column "a" of "v" was dropped`},
		{replaced, "k x b", `column "a" of "v" was dropped`},
		{replaced, "k a$ b", `column "a" of "v" changed its type`},
		{replaced, "a b", "changed its key"},
		{renamed, "k x y", "[0 1 2]"},
		{renamed, "k b a", "gave its name to another column"},
	} {
		next, err := NewColumns(viewOf(renamed, "k a b"), []int{1}).Next(viewOf(c.storage, c.columns), "")
		got := fmt.Sprint(err)
		if err == nil {
			got = fmt.Sprint(next.At)
		}
		if !strings.Contains(got, c.want) {
			t.Errorf("(%s): got %s, want %s", c.columns, got, c.want)
		}
	}
}
