package bind

import (
	"slices"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/internal/txt"
	"weir/protocol/feature"
	"weir/stream/catalog"
	"weir/stream/sql/parse"
)

// rebindIndexes replaces the indexes on expressions that read column col, after its type has
// changed.
func (c *alteration) rebindIndexes(col int) error {
	for i := range c.next.Uniques {
		u := &c.next.Uniques[i]
		if u.OnColumns() || !slices.Contains(u.Columns, col) {
			continue
		}
		keys := slices.Clone(u.Keys)
		for k := range keys {
			if err := c.rebindKey(&keys[k]); err != nil {
				e := c.b.asError(err)
				e.Position = 0
				e.Detail = "The index " + txt.Quote(u.Name) + " reads the column " +
					txt.Quote(c.next.Columns[col].Name) + "."
				return e
			}
		}
		if retyped := *u; u.Excludes() {
			retyped.Keys = keys
			if err := c.b.checkExclusion(c.next, &retyped, c.at); err != nil {
				return err
			}
		}
		if slices.Equal(keys, u.Keys) && c.set[col] == nil {
			continue
		}
		if u.ID != 0 {
			c.st.Indexes = append(c.st.Indexes, u.ID)
		}
		u.ID, u.Entries = 0, 0
		c.b.setKeys(u, keys)
	}
	return nil
}

// rebindKey binds the text of an index expression again.
func (c *alteration) rebindKey(k *catalog.IndexColumn) error {
	if k.Expr == "" {
		return nil
	}
	text := "SELECT " + c.retypedSQL(c.b.storedExpr([]byte(k.Expr)))
	raw, err := parse.Query(text, c.b.rules, c.b.Meter)
	if err != nil {
		return err
	}
	target := raw.Tree.(*ast.SelectStmt).TargetList.Items[0].(*ast.ResTarget)
	now, err := c.b.indexExpression(c.next, target.Val)
	if k.Column, k.Expr = now.Column, now.Expr; k.Expr == "" {
		k.Name = ""
	}
	return err
}

// isIndex reports whether a name refers to an index, which may be that of a primary key.
func (b *binder) isIndex(n *ast.RangeVar) bool {
	in, name, err := b.resolveName(n)
	if err != nil || in.Lookup(name) != nil {
		return false
	}
	if in.LookupIndex(name) != nil {
		return true
	}
	return slices.ContainsFunc(in.All(), func(r *catalog.Relation) bool {
		return r.Kind == catalog.Table && catalog.KeyName(r) == name && in.Visible(r)
	})
}

// tunesIndex reports whether a statement only changes the statistics or storage of an index.
func (b *binder) tunesIndex(s *ast.AlterTableStmt) bool {
	other := func(n ast.Node) bool {
		cmd, ok := n.(*ast.AlterTableCmd)
		return !ok || cmd.Subtype != ast.AT_SetStatistics
	}
	return b.rules.Supports(feature.StorageParameters) &&
		!slices.ContainsFunc(Items(s.Cmds), other) && b.isIndex(s.Relation)
}
