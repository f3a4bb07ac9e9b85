package query

import (
	"slices"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/sql/expression"
	"weir/stream/sql/parse"
	"weir/stream/sql/scope"
)

// Block is one query block: SELECT ... FROM ... GROUP BY ... HAVING. Its expressions refer to the
// columns of in, until Binder.grouped rewrites them to refer to the output of the aggregation.
// Aggregate, window and set-returning calls are placeholder columns that start at scope.AggBase,
// scope.OverBase and scope.SetBase.
type Block struct {
	in         plan.Node
	Scope      *scope.Scope
	aggs       expression.Aggregates
	overs      expression.WindowCalls
	calls      expression.SetCalls
	group      scope.ExprSet
	hasGroupBy bool      // the block has a GROUP BY clause
	sets       [][]int   // grouping sets as indexes into group; nil for a plain GROUP BY
	hasSets    bool      // GROUP BY has ROLLUP, CUBE or GROUPING SETS
	groupOuts  []int     // the outputs that GROUP BY refers to by position or name
	windowEnd  expr.Expr // the end of the window of HOP or SESSION in GROUP BY, or nil
	having     expr.Expr
	Outs       []scope.Scalar
	Names      []string
	visible    int // length of the select list; any further outputs are sort keys
	distinct   bool
	on         *distinctOn // DISTINCT ON, or nil
	emit       bool        // EMIT ON WINDOW CLOSE
	Seen       map[int]int // byte offset of the first reference to each input column
}

// block binds a SELECT without its ORDER BY and LIMIT.
func (b *Binder) block(q *ast.SelectStmt) (*Block, error) {
	if err := b.unsupportedClauses(q); err != nil {
		return nil, err
	}
	blk := &Block{Seen: map[int]int{}}
	var err error
	nows := len(b.ViewNows)
	if blk.in, blk.Scope, err = b.FromWhere(q); err != nil {
		return nil, err
	}
	if len(b.ViewNows) > nows {
		if blk.in, err = b.TemporalFilters(blk.in, b.ViewNows[nows]); err != nil {
			return nil, err
		}
	}
	if err := b.groupWindow(blk, q.GroupClause); err != nil {
		return nil, err
	}
	if err := b.windowClause(blk, q.WindowClause); err != nil {
		return nil, err
	}
	if err := b.targets(blk, q.TargetList); err != nil {
		return nil, err
	}
	blk.visible = len(blk.Outs)
	if err := b.groupBy(blk, q.GroupClause, q.GroupDistinct); err != nil {
		return nil, err
	}
	if !parse.IsNil(q.HavingClause) {
		c := blk.ctx("HAVING")
		if blk.having, err = b.Condition(q.HavingClause, c); err != nil {
			return nil, err
		}
	}
	if scope.HasItems(q.DistinctClause) {
		if err := b.distinctOn(blk, q); err != nil {
			return nil, err
		}
	}
	blk.distinct = q.DistinctClause != nil && blk.on == nil
	return blk, b.checkGroupings(blk)
}

// groupWindow assigns the rows of a block to the windows of HOP or SESSION in its GROUP BY, if it
// has one. The call itself groups by the start of the window.
func (b *Binder) groupWindow(blk *Block, by *ast.NodeList) error {
	n, err := b.GroupWindow(blk.in, blk.Scope, by)
	if n != nil {
		blk.in, blk.windowEnd = n, blk.Scope.Cols[len(blk.Scope.Cols)-1].Scalar(0).Expr
	}
	return err
}

// ctx returns the context for binding a clause over the block's groups. It allows aggregates and,
// except in HAVING, window and set-returning functions.
func (blk *Block) ctx(clause string) *expression.Context {
	c := &expression.Context{Scope: blk.Scope, Clause: clause, Aggregates: &blk.aggs, Seen: blk.Seen}
	if clause != "HAVING" {
		c.Windows, c.Sets = &blk.overs, &blk.calls
	}
	return c
}

// isGrouped reports whether the block aggregates, even if into a single group.
func (blk *Block) isGrouped() bool {
	return blk.hasGroupBy || blk.having != nil || len(blk.aggs.Calls) > 0 ||
		len(blk.aggs.Groupings) > 0
}

func (b *Binder) unsupportedClauses(q *ast.SelectStmt) error {
	at := q.Location()
	switch {
	case q.IntoClause != nil:
		return b.Unsupported(at, "SELECT INTO is", "Use CREATE MATERIALIZED VIEW ... AS.")
	case scope.HasItems(q.LockingClause) && (!b.Options.Programs || b.InView):
		return b.Unsupported(at, "FOR UPDATE is",
			"Reads take no locks. A transaction is validated against the current state when it commits.")
	}
	return b.Lock(q)
}

// targets binds the select list.
func (b *Binder) targets(blk *Block, list *ast.NodeList) error {
	c := blk.ctx("SELECT")
	for _, n := range scope.Items(list) {
		t, ok := n.(*ast.ResTarget)
		if !ok {
			return b.Errorf(n.Location(), scope.StateSyntax, "malformed select list")
		}
		if ref, ok := scope.StripParens(t.Val).(*ast.ColumnRef); ok {
			if parts, star := scope.NameParts(ref.Fields); star {
				if err := b.Star(blk, ref, parts); err != nil {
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
		if fields, names, ok, err := b.ExpandStar(t.Val, c); ok {
			if err != nil {
				return err
			}
			blk.Outs, blk.Names = append(blk.Outs, fields...), append(blk.Names, names...)
			continue
		}
		s, err := b.Expr(t.Val, c)
		if err != nil {
			return err
		}
		name := t.Name
		if name == "" {
			name = scope.OutputName(t.Val)
		}
		blk.Outs = append(blk.Outs, s)
		blk.Names = append(blk.Names, name)
	}
	return nil
}

func (blk *Block) output(c scope.Column, at int) {
	blk.note(c.Index, at)
	blk.Outs = append(blk.Outs, c.Scalar(at))
	blk.Names = append(blk.Names, c.Name)
}

func (blk *Block) note(col, at int) {
	if _, ok := blk.Seen[col]; !ok {
		blk.Seen[col] = at
	}
}

// groupItem binds one GROUP BY item, which is an output position, an output name or an expression.
func (b *Binder) groupItem(blk *Block, n ast.Node) (scope.Scalar, error) {
	if i, ok, err := b.Ordinal(n, len(blk.Outs), "GROUP BY"); ok || err != nil {
		if err != nil {
			return scope.Scalar{}, err
		}
		return b.groupByOutput(blk, i)
	}
	if ref, ok := n.(*ast.ColumnRef); ok {
		b.PaySearch(len(blk.Scope.Cols))
		parts, star := scope.NameParts(ref.Fields)
		if len(parts) == 1 && !star && !blk.Scope.HasColumn(parts[0]) {
			i, err := b.OutputNamed(blk.Outs, blk.Names, parts[0], n.Location(), "GROUP BY")
			if err != nil {
				return scope.Scalar{}, err
			}
			if i >= 0 {
				return b.groupByOutput(blk, i)
			}
		}
	}
	return b.Expr(n, &expression.Context{Scope: blk.Scope, Clause: "GROUP BY", Sets: &blk.calls})
}

// groupByOutput returns output i as a grouping expression. It coerces the output to text if it is
// still untyped, since its type cannot change later.
func (b *Binder) groupByOutput(blk *Block, i int) (scope.Scalar, error) {
	b.Times(3, func() { b.PayExpr(blk.Outs[i].Expr) })
	s, err := b.DefaultToText(blk.Outs[i])
	if err == nil && b.Options.ExactValues && (blk.hasSets || expr.Draws(s.Expr)) {
		s.Expr = b.distinguish(blk, i, s.Expr)
	}
	blk.Outs[i] = s
	return s, err
}

// distinguish returns an equivalent of e, the expression of output i, that equals neither a literal
// nor another output in GROUP BY. Grouping expressions are found by equality, but only this output
// is NULL in a set that omits it, and each volatile output has its own value.
func (b *Binder) distinguish(blk *Block, i int, e expr.Expr) expr.Expr {
	if b.PaySearch(len(blk.groupOuts)); slices.Contains(blk.groupOuts, i) {
		return e
	}
	equals := func(other int) bool { return b.Equal(e, blk.Outs[other].Expr) }
	for {
		if _, literal := e.(expr.Const); !literal && !slices.ContainsFunc(blk.groupOuts, equals) {
			blk.groupOuts = append(blk.groupOuts, i)
			return e
		}
		e = &expr.Coalesce{Args: []expr.Expr{e}, T: e.Type()}
	}
}
