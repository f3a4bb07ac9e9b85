package bind

import (
	"maps"
	"slices"
	"strings"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/internal/txt"
	"weir/protocol/feature"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/sql/parse"
	"weir/stream/sql/statement"
)

// keyed returns statement.Alter.Keyed for a statement that is otherwise complete.
func (c *alteration) keyed() *statement.Alter {
	number := c.next.RowNumber()
	at := slices.IndexFunc(c.next.Uniques, func(u catalog.Unique) bool { return u.Primary })
	if !c.b.rules.Supports(feature.KeyChangesStorage) || number < 0 || at < 0 {
		return nil
	}
	key := c.next.Uniques[at]
	if key.ID != 0 || key.Timing != catalog.Immediate || c.old.Versioned || c.next.Versioned ||
		c.old.Final() || c.old.Linked() || c.needsRowNumber(number) {
		return nil
	}
	c.b.Times(2, func() { c.b.payDefinition(c.next) })
	next := *c.next
	next.Columns = slices.Clone(next.Columns)
	next.Uniques = slices.Delete(slices.Clone(next.Uniques), at, at+1)
	next.Key, next.KeyName, next.Oldest = key.Columns, key.Name, next.Version
	next.DropColumn(number)
	if c.b.checkDefinition(&next, c.at) != nil || c.b.checkBlinded(c.old, &next, c.at) != nil {
		return nil
	}
	st, set := *c.st, maps.Clone(c.set)
	set[number] = expr.Const{T: next.Columns[number].Type}
	st.Relation, st.Set = &next, c.newRow(set)
	return &st
}

// needsRowNumber reports whether a definition may read the column with the row number.
func (c *alteration) needsRowNumber(number int) bool {
	// The table's text has its checks, generated columns, policies, triggers and unique indexes.
	return strings.Contains(txt.ToLower(c.next.SQL), catalog.RowNumberColumn) ||
		len(c.users(number)) > 0 || c.b.checkColumnUnread(c.old, number, "drop") != nil ||
		slices.ContainsFunc(c.b.catalog.Indexes(c.old.ID), func(x *catalog.Index) bool {
			return c.predicateReads(x, number) ||
				slices.ContainsFunc(x.Columns, func(k catalog.IndexColumn) bool { return k.Column == number })
		})
}

// dropsStorageKey reports whether dropping a constraint drops the key by which the rows are stored.
func (c *alteration) dropsStorageKey(name string) bool {
	return c.b.rules.Supports(feature.KeyChangesStorage) && c.next.RowNumber() < 0 &&
		name == catalog.KeyName(c.next)
}

// dropStorageKey drops that key, so that the rows are stored by row number.
func (c *alteration) dropStorageKey(cmd *ast.AlterTableCmd) error {
	if c.next.Versioned {
		return c.b.unsupported(c.at, "dropping the primary key of a table with history is",
			"The versions of a row are found by that key. Drop the history first.")
	}
	key := catalog.Unique{Name: cmd.Name, Columns: c.next.Key}
	for _, column := range key.Columns {
		for _, view := range c.users(column) {
			if view.Kind == catalog.View { // its plan may rely on the key
				e := c.b.errorf(c.at, stateDependents,
					"cannot drop constraint %s on table %s because other objects depend on it",
					parse.QuoteIdent(key.Name), parse.QuoteIdent(c.old.Name))
				e.Detail = c.b.dependent(view) + " depends on the key"
				e.Hint = "Drop the view first, and create it again."
				return e
			}
		}
		c.next.Columns[column].NotNull = true
	}
	c.numberRows()
	return c.b.checkUnreferenced(c.next, &key, "constraint", cmd.Behavior == ast.DropCascade)
}

// numberRows makes a table that has lost its primary key be stored by row number.
func (c *alteration) numberRows() {
	c.next.NumberRows()
	last := len(c.next.Columns) - 1
	c.next.Columns[last].Since, c.next.KeyName = c.next.Version, ""
	c.next.Oldest = c.next.Version
	c.set[last] = expr.Const{T: c.next.Columns[last].Type} // assigned when the rows are rewritten
}
