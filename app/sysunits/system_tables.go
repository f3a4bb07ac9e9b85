package sysunits

import (
	"slices"

	"weir/app/auth"
	"weir/app/tx"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/fn"
	"weir/stream/fn/library"
	"weir/stream/plan"
	"weir/stream/value"
)

// Some system tables of package members reveal the rows of private relations. They have no grants
// or policies in the state, so the rules are here. Organisations are exempt, since they receive all
// blocks. So is the empty role: a node gives it these tables only if it trusts the client.

// PositionsTable has the positions of producers. Its first column is the producer's role.
const PositionsTable = "weir_positions"

// scriptColumns lists the columns that have the text of a script, or confirm a guess of it.
var scriptColumns = map[string][]string{
	"weir_proposals": {"statement"},
	"weir_scripts":   {"script", "digest"},
}

// exempt reports whether a role may read all of a system table.
func (r *Readers) exempt(role string) bool {
	if r.OpenSystemTables || role == "" {
		return true
	}
	m, err := auth.LoadMembership(r.Grants, role)
	return err == nil && m.Org == role
}

// checkScripts rejects a reading of scripts unless its role is exempt or may approve them.
func (r *Readers) checkScripts(def *catalog.Relation, read plan.Reading) error {
	hidden := scriptColumns[def.Name]
	reads := func(i int) bool {
		return slices.Contains(hidden, def.Columns[i].Name) &&
			(!read.Named.Partial || read.Named.Columns.Has(i))
	}
	if hidden == nil || !slices.ContainsFunc(def.ShownColumns(), reads) || r.exempt(read.By) {
		return nil
	}
	if info, err := auth.LoadInfo(r.Grants, read.By); err == nil && info.Rights.Has(auth.Approve) {
		return nil
	}
	rej := tx.RejectSQL("42501", "permission denied for the scripts in "+def.Name)
	rej.Hint = "Only organisations and roles with may_approve can read them."
	return rej
}

// ownPositions returns PositionsTable with a policy that shows a role its own rows. A customer sees
// none, because all customers of a role share them.
func ownPositions(def *catalog.Relation) *catalog.Relation {
	text, boolean := value.Of(value.Text), value.Of(value.Bool)
	call := func(f fn.Func, result value.Type, args ...expr.Expr) expr.Expr {
		return &expr.Call{Fn: f, Args: args, T: result}
	}
	own := &expr.And{Args: []expr.Expr{
		call("eq(text,text)", boolean, expr.Column{T: text}, call(library.CurrentUser, text)),
		call("is_null(text)", boolean, call(library.CurrentSubject, text)),
	}}
	security := catalog.RowSecurity{Enabled: true, Policies: []catalog.Policy{
		{Name: "own", Command: catalog.ForAll, Using: expr.AppendExpr(nil, own)},
	}}
	out := *def
	out.Options = def.Options.With(catalog.OptionRowSecurity, security.Encode())
	return &out
}
