package replicated

import (
	"testing"

	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/value"
)

func TestPruningDoesNotDecodeConstraintsAgain(t *testing.T) {
	checking := func(always bool) *catalog.Relation {
		check := expr.AppendExpr(nil, expr.Const{D: value.NewBool(always), T: value.Of(value.Bool)})
		return &catalog.Relation{
			ID: catalog.FirstUserID, Kind: catalog.Table, Version: 1,
			Columns: []catalog.Column{{Name: "a", Type: value.Of(value.Int4), Since: 1}},
			Checks:  []catalog.Check{{Expr: check}},
		}
	}
	old, err := NewRelation(checking(true))
	if err != nil {
		t.Fatal(err)
	}
	pruned := checking(true)
	pruned.SetHistorySince(1)
	if next, err := Redefined(old, pruned); err != nil || &next.Exprs[0] != &old.Exprs[0] {
		t.Errorf("the same constraint was decoded again: %v", err)
	}
	if next, err := Redefined(old, checking(false)); err != nil || next.Exprs[0] == old.Exprs[0] {
		t.Errorf("another constraint was not decoded: %v", err)
	}
}
