package bind

import (
	"slices"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/protocol/feature"
	"weir/stream/expr"
	"weir/stream/sql/parse"
)

// qualifyClause binds QUALIFY, a condition that is evaluated after the window functions.
func (b *binder) qualifyClause(blk *block, q *ast.SelectStmt) (err error) {
	cond := parse.Qualify(q)
	if cond == nil {
		return nil
	}
	if !b.rules.Supports(feature.Qualify) {
		return b.needsVersion4(cond.Location(), "QUALIFY")
	}
	c, before := blk.ctx("QUALIFY"), b.qualifying
	c.sets, b.qualifying = nil, blk
	blk.qualify, err = b.bindCondition(cond, c)
	b.qualifying = before
	return err
}

// qualifyOutput resolves a name in QUALIFY that is no input column to an item of the select list.
// It returns missing if there is none.
func (b *binder) qualifyOutput(e *ast.ColumnRef, c *exprContext, missing error) (scalar, error) {
	blk, at := b.qualifying, e.Location()
	parts, _ := NameParts(e.Fields)
	if c.scope != blk.scope || len(parts) != 1 || b.asError(missing).SQLState != stateNoColumn {
		return scalar{}, missing
	}
	i, err := b.outputNamed(blk.outs[:blk.visible], blk.names[:blk.visible], parts[0], at, "QUALIFY")
	if err != nil {
		return scalar{}, err
	}
	if i < 0 {
		return scalar{}, missing
	}
	s := blk.outs[i]
	if s.at = at; expr.Draws(s.expr) || len(setsIn(s.expr)) > 0 {
		return s, b.unsupported(at, "a volatile or set-returning output in QUALIFY is",
			"Compute it in a subquery.")
	}
	for _, col := range expr.Columns(s.expr) {
		switch {
		case col >= overBase && c.windows == nil:
			return s, b.noWindowHere(at, c)
		case col >= aggBase && col < overBase && c.aggregates == nil:
			return s, b.aggregateAllowed(at, "aggregate functions are", c)
		}
	}
	return s, b.countRepeat(s)
}

// holdQualify makes the condition of QUALIFY the last output of a block, so that grouping,
// subqueries and windows rewrite it like the others.
func (blk *block) holdQualify() {
	if blk.qualify != nil {
		blk.outs, blk.names = append(blk.outs, scalar{expr: blk.qualify}), append(blk.names, "qualify")
	}
}

// applyQualify takes that output away again, and filters the rows by it.
func (blk *block) applyQualify(r *rows) *rows {
	if blk.qualify == nil {
		return r
	}
	last := len(blk.outs) - 1
	blk.outs, blk.names = blk.outs[:last], blk.names[:last]
	return &rows{
		in:   Filtered(r.in, Conjuncts(r.outs[last].expr)),
		outs: slices.Concat(r.outs[:last], r.outs[last+1:]), names: blk.names,
	}
}

// needsVersion4 refuses syntax that a session has parsed, but that its network lacks.
func (b *binder) needsVersion4(at int, what string) error {
	e := b.errorf(at, stateUnsupported, "%s needs protocol version 4", what)
	e.Hint = "Upgrade the network by a vote."
	return e
}
