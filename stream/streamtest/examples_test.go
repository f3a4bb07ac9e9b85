package streamtest

import (
	"strings"
	"testing"

	"weir/stream/catalog"
	"weir/stream/engine"
	"weir/stream/fn/library"
	"weir/stream/oracle"
	"weir/stream/sql"
	"weir/stream/value"
)

// TestExamplesOverRows checks that the examples of aggregate and window functions return their
// documented results, in both the engine and the oracle.
func TestExamplesOverRows(t *testing.T) {
	for _, f := range library.Catalog() {
		if f.Kind != library.Aggregate && f.Kind != library.Window {
			continue
		}
		for _, e := range f.Examples {
			text := f.Query(e)
			if got := answerTo(t, text); got != e.Want {
				t.Errorf("%s gives %s, not %s", text, got, e.Want)
			}
		}
	}
}

// answerTo returns the first column of a query that reads no relations.
func answerTo(t *testing.T, text string) string {
	t.Helper()
	raws, err := sql.Parse(text)
	if err != nil {
		t.Fatalf("%s: %v", text, err)
	}
	cat := catalog.New()
	st, err := sql.Bind(raws[0], cat, sql.Options{})
	if err != nil {
		t.Fatalf("%s: %v", text, err)
	}
	p := st.(*sql.Select).Plan
	rows, err := engine.New(engine.Config{}).Query(p, engine.Env{})
	if err != nil {
		t.Fatalf("%s: %v", text, err)
	}
	shownText := func(d value.Datum) string {
		if d.IsNull() {
			return "NULL"
		}
		return value.Format(d)
	}
	var out []string
	for _, r := range rows.Rows {
		out = append(out, shownText(r[0]))
	}
	want, _ := oracle.Query(p, oracle.Input{})
	for i, r := range want {
		if got := shownText(r[0]); i >= len(out) || got != out[i] {
			t.Errorf("%s: the oracle gives %s in row %d", text, got, i)
		}
	}
	return strings.Join(out, "\n")
}
