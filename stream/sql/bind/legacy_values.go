package bind

import (
	"slices"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/protocol"
	"weir/protocol/feature"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/plan"
)

// sessionKnowsV1 reports whether the statement is bound by a session, which knows the functions and
// types of version 2 even on a network of version 1.
func (b *binder) sessionKnowsV1(since feature.Since) bool {
	return !b.rules.Has(legacy.BuiltinsMissing) && protocol.For(2).Supports(since)
}

// collateV2 binds COLLATE in versions 1 and 2, which have only one collation.
func (b *binder) collateV2(e *ast.CollateClause, c *exprContext) (scalar, error) {
	if name := LastPart(e.Collname); name != "C" && name != "POSIX" &&
		name != "ucs_basic" && name != "default" {
		return scalar{}, b.unsupported(e.Location(), `collations other than "C" are`, hintUpgrade)
	}
	return b.bindExpr(e.Arg, c)
}

// legacyOrUserCall tries user-defined functions after a built-in one has failed with err. It finds
// no age of one argument, and is given the name of the jsonb counterpart of a json function.
func (b *binder) legacyOrUserCall(
	err error, at int, name string, args []scalar, c *exprContext,
) (scalar, error) {
	if name == "age" && len(args) == 1 {
		return scalar{}, err
	}
	s, err := b.orUserCall(err, at, name, args, c)
	return s, b.withCastHint(err, name, len(args))
}

// legacyRankOperands ranks only single enum values, and only for the ordering operators.
func (b *binder) legacyRankOperands(name string, args []scalar) ([]scalar, error) {
	if len(args) != 2 || !isOrdering(name) {
		return args, nil
	}
	r := b.enumOf(args[0].typ())
	if r == nil {
		r = b.enumOf(args[1].typ())
	}
	if r == nil {
		return args, nil
	}
	out := slices.Clone(args)
	for i, s := range out {
		if s.untyped() {
			e, err := b.coerceAssign(s, r.Type())
			if err != nil {
				return nil, err
			}
			s = scalar{expr: e, at: s.at}
		}
		var err error
		if out[i], err = b.enumPosition(s); err != nil {
			return nil, err
		}
	}
	return out, nil
}

// legacyInsertionOrder implements the only implicit order of protocol versions 1 and 2: a query
// without ORDER BY over a single table without a primary key returns rows in insertion order.
func legacyInsertionOrder(n plan.Node) plan.Node {
	out := plan.Sort{Input: n, Limit: -1}
	if s, ok := n.(*plan.Sort); ok {
		out = *s
	}
	in, number := legacyRowNumber(out.Input)
	if len(out.Keys) > 0 || number < 0 {
		return n
	}
	out.Input, out.Keys = in, []plan.SortKey{{Col: number}}
	return &out
}

// legacyRowNumber extends a plan to output the hidden row number of the table that it scans. It
// returns the index of that column, or -1 if there is none.
func legacyRowNumber(n plan.Node) (plan.Node, int) {
	switch n := n.(type) {
	case *plan.Scan:
		if len(n.Key) == 1 && n.Fields[n.Key[0]].Name == catalog.RowNumberColumn {
			return n, n.Key[0]
		}
	case *plan.Filter:
		in, at := legacyRowNumber(n.Input)
		return n.With([]plan.Node{in}), at
	case *plan.Project:
		in, at := legacyRowNumber(n.Input)
		if at < 0 {
			return n, -1
		}
		out := n.With([]plan.Node{in}).(*plan.Project)
		out.Exprs = append(slices.Clone(n.Exprs), ColumnAt(at, in.Schema()[at].Type))
		out.Names = append(slices.Clone(n.Names), unusedName(catalog.RowNumberColumn, n.Names))
		out.Hide = make([]bool, len(n.Exprs), len(out.Exprs))
		copy(out.Hide, n.Hide)
		out.Hide = append(out.Hide, true)
		return out, len(n.Exprs)
	}
	return n, -1
}
