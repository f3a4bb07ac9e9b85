package policy

import (
	"strings"
	"testing"

	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/fn/library"
	"weir/stream/value"
)

func TestFixedKey(t *testing.T) {
	text := value.Of(value.Text)
	for _, c := range []struct {
		operator       string
		column, length int
		fixed          bool
	}{
		{"=", 0, MaxKeyText, true},
		{"=", 0, MaxKeyText + 1, false},
		{"=", 1, 1, false},
		{">", 0, 1, false},
	} {
		fn, _, result, _ := library.Resolve(c.operator, []value.Type{text, text})
		using := expr.AppendExpr(nil, &expr.Call{Fn: fn, T: result, Args: []expr.Expr{
			expr.Const{D: value.NewText(strings.Repeat("x", c.length)), T: text},
			expr.Column{Index: c.column, T: text},
		}})
		security := catalog.RowSecurity{Enabled: true, Policies: []catalog.Policy{
			{Name: "p", Command: catalog.ForSelect, Roles: []string{"alice"}, Using: using},
		}}
		def := &catalog.Relation{
			Kind: catalog.Table, Columns: []catalog.Column{{Type: text}, {Type: text}}, Key: []int{0, 1},
			Options: catalog.Options{}.With(catalog.OptionRowSecurity, security.Encode()),
		}
		_, alice := FixedKey(def, "alice", "")
		_, bob := FixedKey(def, "bob", "")
		if alice != c.fixed || bob || (len(ConstantKeys(def)) == 1) != c.fixed {
			t.Errorf("%+v: %v for alice, %v for bob", c, alice, bob)
		}
	}
}
