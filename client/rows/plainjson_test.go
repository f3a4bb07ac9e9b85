package rows

import (
	"strings"
	"testing"

	"weir/client/api"
	"weir/client/detect"
	"weir/stream/value"
)

// FuzzPlainObject checks that the fast path produces the same values as encoding/json.
func FuzzPlainObject(f *testing.F) {
	f.Add(`{"id":1,"name":"a","price":2.50}`)
	f.Add(`{ "price" : null , "id":-0, "name":1.2.3}`)
	f.Add(`{"id":1,"id":2,"name":"\u00e4"}`)
	f.Add(`{"id":01,"name":--1}`)
	schema, err := NewSchema(&api.Relation{Name: "r", Columns: []api.RelationColumn{
		{Name: "id", Type: "bigint"},
		{Name: "name", Type: "text"},
		{Name: "price", Type: "numeric(10,2)"},
	}})
	if err != nil {
		f.Fatal(err)
	}
	f.Fuzz(func(t *testing.T, text string) {
		if text = strings.TrimSpace(text); text == "" {
			return
		}
		s := &JSON{lines: detect.NewLines(strings.NewReader(text)), schema: schema}
		cols, want := schema.NewColumns(1), schema.NewColumns(1)
		if !s.plainObject(cols, text) {
			if cols[0].Len()+cols[1].Len()+cols[2].Len() > 0 {
				t.Errorf("%q is refused and appended", text)
			}
			return
		}
		if err := s.members(want, []byte(text)); err != nil {
			t.Fatalf("%q: %v", text, err)
		}
		for i := range cols {
			if got, is := cols[i].Datum(0), want[i].Datum(0); value.Format(got) != value.Format(is) ||
				got.IsNull() != is.IsNull() {
				t.Errorf("%q: column %d is %s, not %s", text, i, value.Format(got), value.Format(is))
			}
		}
	})
}
