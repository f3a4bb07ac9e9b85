package bind

import (
	"slices"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/protocol/feature"
	"weir/protocol/legacy"
	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/sql/parse"
)

// block is one query block: SELECT ... FROM ... GROUP BY ... HAVING. Its expressions refer to the
// columns of in, until binder.grouped rewrites them to refer to the output of the aggregation.
// Aggregate, window and set-returning calls are placeholder columns that start at aggBase,
// overBase and setBase.
type block struct {
	in         plan.Node
	scope      *scope
	aggs       aggregateCalls
	overs      windowCalls
	calls      setCalls
	group      exprSet
	hasGroupBy bool      // the block has a GROUP BY clause
	sets       [][]int   // grouping sets as indexes into group; nil for a plain GROUP BY
	hasSets    bool      // GROUP BY has ROLLUP, CUBE or GROUPING SETS
	groupOuts  []int     // the outputs that GROUP BY refers to by position or name
	windowEnd  expr.Expr // the end of the window of HOP or SESSION in GROUP BY, or nil
	having     expr.Expr
	qualify    expr.Expr
	outs       []scalar
	names      []string
	visible    int // length of the select list; any further outputs are sort keys
	distinct   bool
	on         *distinctOn // DISTINCT ON, or nil
	emit       bool        // EMIT ON WINDOW CLOSE
	seen       map[int]int // byte offset of the first reference to each input column
}

// block binds a SELECT without its ORDER BY and LIMIT.
func (b *binder) block(q *ast.SelectStmt) (*block, error) {
	if err := b.unsupportedClauses(q); err != nil {
		return nil, err
	}
	q = b.tableCallToFrom(q)
	blk := &block{seen: map[int]int{}}
	var err error
	nows := len(b.viewNows)
	if blk.in, blk.scope, err = b.fromWhere(q); err != nil {
		return nil, err
	}
	if len(b.viewNows) > nows {
		if blk.in, err = b.temporalFilters(blk.in, b.viewNows[nows]); err != nil {
			return nil, err
		}
	}
	blk.scope.gaps = &gapFill{where: q.WhereClause}
	if err := b.groupWindow(blk, q.GroupClause); err != nil {
		return nil, err
	}
	if err := b.windowClause(blk, q.WindowClause); err != nil {
		return nil, err
	}
	if err := b.targets(blk, q.TargetList); err != nil {
		return nil, err
	}
	blk.visible = len(blk.outs)
	if err := b.groupBy(blk, q.GroupClause, q.GroupDistinct); err != nil {
		return nil, err
	}
	if !parse.IsNil(q.HavingClause) {
		c := blk.ctx("HAVING")
		if blk.having, err = b.bindCondition(q.HavingClause, c); err != nil {
			return nil, err
		}
	}
	if err := b.qualifyClause(blk, q); err != nil {
		return nil, err
	}
	if HasItems(q.DistinctClause) {
		if err := b.distinctOn(blk, q); err != nil {
			return nil, err
		}
	}
	blk.distinct = q.DistinctClause != nil && blk.on == nil
	return blk, b.checkGroupings(blk)
}

// groupWindow assigns the rows of a block to the windows of HOP or SESSION in its GROUP BY, if it
// has one. The call itself groups by the start of the window.
func (b *binder) groupWindow(blk *block, by *ast.NodeList) error {
	n, err := b.assignGroupWindows(blk.in, blk.scope, by)
	if n != nil {
		blk.in, blk.windowEnd = n, blk.scope.cols[len(blk.scope.cols)-1].scalar(0).expr
	}
	return err
}

// ctx returns the context for binding a clause over the block's groups. It allows aggregates and,
// except in HAVING, window and set-returning functions.
func (blk *block) ctx(clause string) *exprContext {
	c := &exprContext{scope: blk.scope, clause: clause, aggregates: &blk.aggs, seen: blk.seen}
	if clause != "HAVING" {
		c.windows, c.sets = &blk.overs, &blk.calls
	}
	return c
}

// isGrouped reports whether the block aggregates, even if into a single group.
func (blk *block) isGrouped() bool {
	return blk.hasGroupBy || blk.having != nil || len(blk.aggs.calls) > 0 ||
		len(blk.aggs.groupings) > 0
}

func (b *binder) unsupportedClauses(q *ast.SelectStmt) error {
	at := q.Location()
	switch {
	case q.IntoClause != nil:
		return b.unsupported(at, "SELECT INTO is", "Use CREATE MATERIALIZED VIEW ... AS.")
	case HasItems(q.LockingClause) && (!b.rules.Supports(feature.RowLocks) || b.inView || b.forProof):
		return b.unsupported(at, "FOR UPDATE is",
			"Reads take no locks. A transaction is validated against the current state when it commits.")
	}
	return b.lock(q)
}

// targets binds the select list.
func (b *binder) targets(blk *block, list *ast.NodeList) error {
	c := blk.ctx("SELECT")
	for _, n := range Items(list) {
		t, ok := n.(*ast.ResTarget)
		if !ok {
			return b.errorf(n.Location(), stateSyntax, "malformed select list")
		}
		if ref, ok := StripParens(t.Val).(*ast.ColumnRef); ok {
			if parts, star := NameParts(ref.Fields); star {
				if err := b.star(blk, ref, parts); err != nil {
					return err
				}
				continue
			}
		}
		if ok, err := b.setStar(blk, t.Val); ok {
			if err != nil {
				return err
			}
			continue
		}
		if fields, names, ok, err := b.expandStar(t.Val, c); ok {
			if err != nil {
				return err
			}
			blk.outs, blk.names = append(blk.outs, fields...), append(blk.names, names...)
			continue
		}
		s, err := b.bindExpr(t.Val, c)
		if err != nil {
			return err
		}
		name := t.Name
		if name == "" {
			name = OutputName(t.Val)
		}
		blk.outs = append(blk.outs, s)
		blk.names = append(blk.names, name)
	}
	return nil
}

func (blk *block) output(c scopeColumn, at int) {
	blk.note(c.index, at)
	blk.outs = append(blk.outs, c.scalar(at))
	blk.names = append(blk.names, c.name)
}

func (blk *block) note(col, at int) {
	if _, ok := blk.seen[col]; !ok {
		blk.seen[col] = at
	}
}

// groupItem binds one GROUP BY item, which is an output position, an output name or an expression.
func (b *binder) groupItem(blk *block, n ast.Node) (scalar, error) {
	if i, ok, err := b.ordinal(n, len(blk.outs), "GROUP BY"); ok || err != nil {
		if err != nil {
			return scalar{}, err
		}
		return b.groupByOutput(blk, i)
	}
	if ref, ok := n.(*ast.ColumnRef); ok {
		b.PaySearch(len(blk.scope.cols))
		parts, star := NameParts(ref.Fields)
		if len(parts) == 1 && !star && !blk.scope.hasColumn(parts[0]) {
			i, err := b.outputNamed(blk.outs, blk.names, parts[0], n.Location(), "GROUP BY")
			if err != nil {
				return scalar{}, err
			}
			if i >= 0 {
				return b.groupByOutput(blk, i)
			}
		}
	}
	return b.bindExpr(n, &exprContext{scope: blk.scope, clause: "GROUP BY", sets: &blk.calls})
}

// groupByOutput returns output i as a grouping expression. It coerces the output to text if it is
// still untyped, since its type cannot change later.
func (b *binder) groupByOutput(blk *block, i int) (scalar, error) {
	b.Times(3, func() { b.PayExpr(blk.outs[i].expr) })
	s, err := b.defaultToText(blk.outs[i])
	if err == nil && !b.rules.Has(legacy.GroupingSetsMergeOutputs) &&
		(blk.hasSets || expr.Draws(s.expr)) {
		s.expr = b.distinguish(blk, i, s.expr)
	}
	blk.outs[i] = s
	return s, err
}

// distinguish returns an equivalent of e, the expression of output i, that equals neither a literal
// nor another output in GROUP BY. Grouping expressions are found by equality, but only this output
// is NULL in a set that omits it, and each volatile output has its own value.
func (b *binder) distinguish(blk *block, i int, e expr.Expr) expr.Expr {
	if b.PaySearch(len(blk.groupOuts)); slices.Contains(blk.groupOuts, i) {
		return e
	}
	equals := func(other int) bool { return b.equal(e, blk.outs[other].expr) }
	for {
		if _, literal := e.(expr.Const); !literal && !slices.ContainsFunc(blk.groupOuts, equals) {
			blk.groupOuts = append(blk.groupOuts, i)
			return e
		}
		e = &expr.Coalesce{Args: []expr.Expr{e}, T: e.Type()}
	}
}
