package bind

import (
	"slices"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/catalog"
	"weir/stream/sql/parse"
	"weir/stream/sql/statement"
)

var lockStrengths = map[ast.LockClauseStrength]statement.LockStrength{
	ast.LCS_FORKEYSHARE: statement.ForKeyShare, ast.LCS_FORSHARE: statement.ForShare,
	ast.LCS_FORNOKEYUPDATE: statement.ForNoKeyUpdate, ast.LCS_FORUPDATE: statement.ForUpdate,
}

var lockWaits = map[ast.LockWaitPolicy]statement.LockWait{
	ast.LockWaitSkip: statement.SkipLocked, ast.LockWaitError: statement.NoWait,
}

// anyView stands for a plain view among the IDs of tables, and sorts before them.
const anyView = 0

// lock records the tables that the locking clauses of a query, such as FOR UPDATE, apply to. A
// subquery of a data-modifying statement may have such a clause too. That statement runs in
// isolation, so no other session can hold its rows.
func (b *binder) lock(q *ast.SelectStmt) error {
	for _, n := range Items(q.LockingClause) {
		c, ok := n.(*ast.LockingClause)
		if !ok {
			continue
		}
		l := statement.Locking{Strength: lockStrengths[c.Strength], Wait: lockWaits[c.WaitPolicy]}
		if why := notLockable(q); why != "" {
			return b.errorf(q.Location(), stateUnsupported, "%s is not allowed with %s",
				l.Strength, why)
		}
		in := map[string][]uint32{}
		if err := b.collectLockable(q.FromClause, in, ""); err != nil {
			return err
		}
		if !HasItems(c.LockedRels) {
			//weir:unordered the result is sorted below
			for _, ids := range in {
				l.Relations = append(l.Relations, ids...)
			}
		}
		for _, of := range Items(c.LockedRels) {
			name := of.(*ast.RangeVar).RelName
			ids, ok := in[name]
			if !ok {
				return b.errorf(of.Location(), stateNoTable,
					"relation %q in %s clause not found in FROM clause", name, l.Strength)
			}
			l.Relations = append(l.Relations, ids...)
		}
		slices.Sort(l.Relations)
		l.Relations = slices.Compact(l.Relations)
		if l.Views = len(l.Relations) > 0 && l.Relations[0] == anyView; l.Views {
			l.Relations = l.Relations[1:]
		}
		b.locks = append(b.locks, l)
	}
	return nil
}

// notLockable returns the name of the construct that prevents the result rows of q from being
// locked, or "" if there is none.
func notLockable(q *ast.SelectStmt) string {
	switch {
	case q.Op != ast.SETOP_NONE:
		return "UNION/INTERSECT/EXCEPT"
	case q.DistinctClause != nil:
		return "DISTINCT clause"
	case HasItems(q.GroupClause):
		return "GROUP BY clause"
	case !parse.IsNil(q.HavingClause):
		return "HAVING clause"
	}
	return ""
}

// collectLockable adds the IDs of the tables in a FROM list to in, keyed by their name or alias.
// Tables in a subquery are added under the alias of the subquery.
func (b *binder) collectLockable(list *ast.NodeList, in map[string][]uint32, under string) error {
	for _, n := range Items(list) {
		switch n := n.(type) {
		case *ast.ParenExpr:
			if err := b.collectLockable(ast.NewNodeList(n.Expr), in, under); err != nil {
				return err
			}
		case *ast.JoinExpr:
			if err := b.collectLockable(ast.NewNodeList(n.Larg, n.Rarg), in, under); err != nil {
				return err
			}
		case *ast.RangeSubselect:
			name := under
			if n.Alias != nil && name == "" {
				name = n.Alias.AliasName
			}
			if q, ok := n.Subquery.(*ast.SelectStmt); ok {
				if err := b.collectLockable(q.FromClause, in, name); err != nil {
					return err
				}
			}
		case *ast.RangeVar:
			if n.SchemaName == "" && b.findWith(n.RelName) != nil {
				continue
			}
			r, err := b.relation(n)
			if err != nil {
				return err
			}
			name := n.RelName
			if n.Alias != nil {
				name = n.Alias.AliasName
			}
			if under != "" {
				name = under
			}
			if in[name] = append(in[name], r.ID); r.Kind == catalog.PlainView {
				in[name][len(in[name])-1] = anyView
			} else if r.Kind != catalog.Table {
				in[name] = in[name][:len(in[name])-1] // only table rows can be updated, and so locked
			}
		}
	}
	return nil
}
