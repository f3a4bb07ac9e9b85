package session

import (
	"slices"

	"weir/node/pgcatalog"
	"weir/node/pgwire"
	"weir/stream/plan"
	"weir/stream/sql"
)

// describes reports whether another binding of the statement has the same result columns.
func (p *prepared) describes(b *bound) bool {
	was, now := queryOf(p.stmt), queryOf(b.stmt)
	if was != nil && now != nil && p.wireTypes == nil && b.wireTypes == nil &&
		slices.Equal(was.Columns, now.Columns) {
		return true
	}
	return slices.Equal((&prepared{stmt: b.stmt, wireTypes: b.wireTypes}).Columns(), p.Columns())
}

// Origins implements pgwire.Origins for statements that read or write stored relations.
func (p *prepared) Origins() []pgwire.Origin {
	if p.cat == nil {
		return nil
	}
	switch st := p.stmt.(type) {
	case *sql.Select:
		return pgcatalog.Origins(p.cat, st.Plan)
	case *sql.Insert:
		return pgcatalog.Returned(p.cat, st.Target, st.Returning)
	case *sql.Update:
		return pgcatalog.Returned(p.cat, st.Target, st.Returning)
	case *sql.Delete:
		return pgcatalog.Returned(p.cat, st.Target, st.Returning)
	}
	return nil
}

// Strategy implements pgwire.Suspendable. Only a query that takes no locks and has no other effects
// may be left unfinished.
func (p *prepared) Strategy() pgwire.Strategy {
	if st, ok := p.stmt.(*sql.Select); ok && !st.Sets && st.Keys == nil && onlyRandom(st.Plan) {
		return pgwire.OneSelect
	}
	return pgwire.RunToCompletion
}

// EndsTxn implements pgwire.TxnExit.
func (p *prepared) EndsTxn() bool { return endsTxn(p.raw) }

// Constant implements pgwire.Constant.
func (p *prepared) Constant() bool {
	st, ok := p.stmt.(*sql.Select)
	if !ok || st.Sets {
		return sql.Returns(p.stmt) != nil || ok
	}
	n := st.Plan
	for {
		switch of := n.(type) {
		case *plan.Values:
			return !plan.Draws(st.Plan)
		case *plan.Project:
			n = of.Input
		default:
			return false
		}
	}
}
