package light

import (
	"bytes"
	"fmt"
	"testing"

	"weir/app/units"
	"weir/client/ranges"
	"weir/ledger/proof"
	"weir/stream/catalog"
)

// filling is a height at which the index of the table "many" is partly backfilled.
var filling int64

// fillIndex creates a table whose index takes two blocks to backfill.
func fillIndex(t *testing.T, w *world) {
	w.run(t, "CREATE TABLE many (id bigint PRIMARY KEY, n int)", fmt.Sprintf(
		"INSERT INTO many SELECT g, g %% 7 FROM generate_series(1, %d) g", backfillRows+1000),
		"CREATE INDEX many_n ON many (n)")
	n := w.light(t, w.root, w.url)
	for filling = w.height(t); ; filling-- {
		n.reach(t, w)
		s, err := n.At(t.Context(), filling)
		if err != nil {
			t.Fatal(err)
		}
		many := s.Catalog().Find("many")
		if many == nil || len(s.Catalog().Indexes(many.ID)) == 0 {
			t.Fatal("the index had all rows at once")
		}
		if len(s.Indexes(many.ID)) == 0 {
			return
		}
	}
}

// fillLies returns forgeries that concern a partly backfilled index.
func fillLies() []lie {
	sql := fmt.Sprintf("SELECT count(*) FROM many WHERE n = 3 AS OF HEIGHT %d", filling)
	return []lie{
		{
			number: 22, text: "an index is still being filled, which is left out", sql: sql,
			answer: ofFilling(func(_ *world, _ *ranges.Request, a *ranges.Answer) {
				r, err := proof.DecodeRange(a.Parts[0].Proof)
				if err != nil {
					panic(err)
				}
				for _, e := range r.Unproven() {
					if e.Key[len(e.Key)-1] == byte(catalog.LeafIndexFill) {
						a.Parts[0].Proof = bytes.Replace(a.Parts[0].Proof, row(e.Key, e.Value),
							hidden(e.Key, e.Value), 1)
					}
				}
			}),
		},
		{
			number: 22, text: "an index is still being filled, as it was when it had all", sql: sql,
			answer: ofFilling(func(w *world, q *ranges.Request, a *ranges.Answer) {
				q.Height = running
				*a = *w.prove(q)
			}),
		},
	}
}

// ofFilling alters the response for the catalog at the height of the backfill.
func ofFilling(change func(w *world, q *ranges.Request, a *ranges.Answer)) func(
	*world, *ranges.Request, *ranges.Answer,
) bool {
	return func(w *world, q *ranges.Request, a *ranges.Answer) bool {
		if q.Height != filling || len(q.Trees) == 0 || q.Trees[0].Unit.Kind() != units.KindCatalog {
			return false
		}
		anew := &ranges.Request{Height: q.Height, Trees: []ranges.Tree{q.Trees[0]}}
		anew.Trees[0].Known = nil
		*a = *w.prove(anew)
		change(w, anew, a)
		return true
	}
}
