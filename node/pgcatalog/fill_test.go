package pgcatalog

import (
	"fmt"
	"testing"

	"weir/stream/catalog"
	"weir/stream/plan"
	"weir/stream/sql"
	"weir/stream/value"
)

func TestQuestionAboutOneTableListsNoOthers(t *testing.T) {
	s := testSource()
	s.Deferred = true
	sizes := func() (out []int) {
		for _, text := range []string{
			"SELECT attname FROM pg_attribute WHERE attrelid = 'trips'::regclass",
			"SELECT format_type(atttypid, -1), obj_description(c.oid) FROM pg_attribute " +
				"JOIN pg_class c ON c.oid = attrelid WHERE relname = 'trips'",
			"SELECT pg_get_constraintdef(k.oid) FROM pg_class c LEFT JOIN pg_constraint k " +
				"ON conrelid = c.oid WHERE relname IN ('trips', 'x') AND pg_table_is_visible(c.oid)",
		} {
			raws, _ := sql.Parse(text)
			cat, views := Overlay(text, s)
			Desugar(&raws[0], cat)
			stmt, err := sql.Bind(raws[0], cat, sql.Options{})
			if err != nil {
				t.Fatal(err)
			}
			out = append(out, len(plan.Encode(views.Fill(stmt.(*sql.Select).Plan))))
		}
		return out
	}
	before := fmt.Sprint(sizes())
	for i := range 20 {
		if _, err := s.Catalog().Create(&catalog.Relation{
			Name: fmt.Sprint("t", i), Kind: catalog.Table, Owner: "ann", Version: 1, Key: []int{0},
			Columns: []catalog.Column{{Name: "id", Type: value.Of(value.Int8), NotNull: true}},
		}); err != nil {
			t.Fatal(err)
		}
	}
	if after := fmt.Sprint(sizes()); after != before {
		t.Errorf("the plans have grown from %s to %s bytes", before, after)
	}
}
