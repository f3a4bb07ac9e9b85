package query

import (
	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/sql/expression"
	"weir/stream/sql/parse"
	"weir/stream/sql/scope"
)

// Block is one SELECT ... FROM ... GROUP BY ... HAVING. Its expressions are over the rows of in
// until grouped moves them over the groups; aggregate calls stand as columns from AggBase on,
// window functions from OverBase and set-returning functions from SetBase on.
type Block struct {
	in       plan.Node
	Scope    *scope.Scope
	aggs     expression.Aggregates
	overs    expression.WindowCalls
	calls    expression.SetCalls
	group    scope.ExprSet
	groupAt  bool    // GROUP BY is written
	sets     [][]int // grouping sets over group; nil: one set of all
	having   expr.Expr
	Outs     []scope.Scalar
	Names    []string
	visible  int // outputs of the select list; others follow, to order by
	distinct bool
	on       *distinctOn // DISTINCT ON; nil: none
	emit     bool        // EMIT ON WINDOW CLOSE
	Seen     map[int]int // column of in -> where an output names it
}

// block binds a SELECT up to its HAVING.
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

// ctx is where outputs of the block are bound: aggregates are allowed, and except in HAVING window
// functions and set-returning ones.
func (blk *Block) ctx(clause string) *expression.Place {
	c := &expression.Place{Scope: blk.Scope, Clause: clause, Aggregates: &blk.aggs, Seen: blk.Seen}
	if clause != "HAVING" {
		c.Windows, c.Sets = &blk.overs, &blk.calls
	}
	return c
}

// isGrouped reports whether the block has groups, be it one for all rows.
func (blk *Block) isGrouped() bool {
	return blk.groupAt || blk.having != nil || len(blk.aggs.Calls) > 0 ||
		len(blk.aggs.Groupings) > 0
}

func (b *Binder) unsupportedClauses(q *ast.SelectStmt) error {
	at := q.Location()
	switch {
	case q.IntoClause != nil:
		return b.Unsupported(at, "SELECT INTO is", "Use CREATE MATERIALIZED VIEW ... AS.")
	case scope.HasItems(q.LockingClause) && (!b.Options.Programs || b.InView):
		return b.Unsupported(at, "FOR UPDATE is",
			"Reads take no locks: a transaction is judged against the state that it finds.")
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
		if ref, ok := scope.Unwrapped(t.Val).(*ast.ColumnRef); ok {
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
		if fields, names, ok, err := b.Expanded(t.Val, c); ok {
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

// groupItem binds one grouping expression.
func (b *Binder) groupItem(blk *Block, n ast.Node) (scope.Scalar, error) {
	if i, ok, err := b.Ordinal(n, len(blk.Outs), "GROUP BY"); ok || err != nil {
		if err != nil {
			return scope.Scalar{}, err
		}
		return b.settleOutput(blk, i)
	}
	if ref, ok := n.(*ast.ColumnRef); ok {
		b.PaySearch(len(blk.Scope.Cols))
		parts, star := scope.NameParts(ref.Fields)
		if len(parts) == 1 && !star && !blk.Scope.Shows(parts[0]) {
			i, err := b.OutputNamed(blk.Outs, blk.Names, parts[0], n.Location(), "GROUP BY")
			if err != nil {
				return scope.Scalar{}, err
			}
			if i >= 0 {
				return b.settleOutput(blk, i)
			}
		}
	}
	return b.Expr(n, &expression.Place{Scope: blk.Scope, Clause: "GROUP BY", Sets: &blk.calls})
}

// settleOutput types an output for good, since it is now used twice.
func (b *Binder) settleOutput(blk *Block, i int) (scope.Scalar, error) {
	b.Times(3, func() { b.PayExpr(blk.Outs[i].Expr) })
	s, err := b.Settled(blk.Outs[i])
	blk.Outs[i] = s
	return s, err
}
