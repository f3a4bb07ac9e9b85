package query

import (
	"fmt"
	"slices"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/plan"
	"weir/stream/sql/scope"
)

// distinctOn is DISTINCT ON (...): one row for each value of the columns, the first in the order.
type distinctOn struct {
	cols   []int          // outputs of the block
	keys   []plan.SortKey // over its outputs
	sorted bool           // the query has an ORDER BY
}

// distinctOn binds DISTINCT ON with the ORDER BY that it needs. Expressions that the select list
// does not have become outputs behind it.
func (b *Binder) distinctOn(blk *Block, q *ast.SelectStmt) error {
	on := &distinctOn{sorted: scope.HasItems(q.SortClause)}
	var places []int
	for _, n := range q.DistinctClause.Items {
		col, err := b.outputOf(blk, n, "DISTINCT ON")
		if err != nil {
			return err
		}
		b.PaySearch(len(on.cols))
		if !slices.Contains(on.cols, col) {
			on.cols, places = append(on.cols, col), append(places, n.Location())
		}
	}
	var sorted []int
	skipped := false
	for _, n := range scope.Items(q.SortClause) {
		by, ok := n.(*ast.SortBy)
		if !ok {
			continue
		}
		col, err := b.outputOf(blk, by.Node, "ORDER BY")
		if err != nil {
			return err
		}
		b.PaySearch(len(on.cols))
		var s plan.Sort
		if err := b.SortKey(&s, by, col); err != nil {
			return err
		}
		switch {
		case !slices.Contains(on.cols, col):
			skipped = true
			on.keys = append(on.keys, s.Keys...)
		case skipped:
			return b.distinctOnOrder(by.Node.Location())
		default:
			sorted = append(sorted, col)
		}
	}
	for i, col := range on.cols {
		if skipped && !slices.Contains(sorted, col) {
			return b.distinctOnOrder(places[i])
		}
	}
	blk.on = on
	return nil
}

func (b *Binder) distinctOnOrder(at int) error {
	return b.Errorf(at, scope.StateBadReference,
		"SELECT DISTINCT ON expressions must match initial ORDER BY expressions")
}

// outputOf returns the output that an expression of DISTINCT ON or ORDER BY is: by number, by
// name, or a new one behind the select list.
func (b *Binder) outputOf(blk *Block, n ast.Node, clause string) (int, error) {
	n = scope.StripParens(n)
	if i, ok, err := b.Ordinal(n, blk.visible, clause); ok || err != nil {
		return i, err
	}
	if ref, ok := n.(*ast.ColumnRef); ok {
		if parts, star := scope.NameParts(ref.Fields); len(parts) == 1 && !star {
			i, err := b.OutputNamed(blk.Outs[:blk.visible], blk.Names[:blk.visible], parts[0],
				n.Location(), clause)
			if err != nil || i >= 0 {
				return i, err
			}
		}
	}
	s, err := b.Expr(n, blk.ctx(clause))
	if err != nil {
		return 0, err
	}
	if s, err = b.DefaultToText(s); err != nil {
		return 0, err
	}
	for i, o := range blk.Outs {
		if b.Equal(o.Expr, s.Expr) {
			return i, nil
		}
	}
	blk.Outs = append(blk.Outs, s)
	blk.Names = append(blk.Names, fmt.Sprintf("order%d", len(blk.Outs)-blk.visible))
	return len(blk.Outs) - 1, nil
}

// firstRows keeps the first row of each group of DISTINCT ON.
func (b *Binder) firstRows(blk *Block, r *Rows) (*Rows, error) {
	n, err := b.project(r)
	if err != nil {
		return nil, err
	}
	if p, ok := n.(*plan.Project); ok && len(p.Exprs) > blk.visible {
		p.Hide = make([]bool, len(p.Exprs))
		for i := blk.visible; i < len(p.Exprs); i++ {
			p.Hide[i] = true
		}
	}
	return b.withVarchars(r, &plan.TopN{
		Input: n, PartitionBy: blk.on.cols, Keys: blk.on.keys, Limit: 1,
	}), nil
}

// firstRowsBeforeSets applies DISTINCT ON below the set-returning functions of a sorted query,
// unless it depends on them. PostgreSQL calls them after sorting, so all their rows are returned.
func (b *Binder) firstRowsBeforeSets(blk *Block, r *Rows) (*Rows, error) {
	on := blk.on
	if on == nil || !on.sorted || len(blk.calls.Calls) == 0 || !b.Options.RowOrder {
		return r, nil
	}
	o := &Ordering{Rows: r, Sort: plan.Sort{Keys: slices.Clone(on.keys)}}
	for _, col := range on.cols {
		o.Sort.Keys = append(o.Sort.Keys, plan.SortKey{Col: col})
	}
	if slices.ContainsFunc(o.Sort.Keys, func(k plan.SortKey) bool {
		return len(scope.SetsIn(r.Outs[k.Col].Expr)) > 0
	}) {
		return r, nil
	}
	keys, err := b.keyColumns(o)
	if err != nil {
		return nil, err
	}
	first := &plan.TopN{Input: o.In, Keys: slices.Clip(keys[:len(on.keys)]), Limit: 1}
	for _, k := range keys[len(on.keys):] {
		first.PartitionBy = append(first.PartitionBy, k.Col)
	}
	o.In, blk.on = first, nil
	return o.Rows, nil
}

// shown drops the outputs behind the select list.
func (r *Rows) shown(blk *Block) *Rows {
	r.Outs, r.names = r.Outs[:blk.visible], r.names[:blk.visible]
	return r
}
