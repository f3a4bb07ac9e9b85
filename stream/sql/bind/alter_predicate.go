package bind

import (
	"slices"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/internal/invariant"
	"weir/internal/txt"
	"weir/protocol/feature"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/sql/parse"
)

// predicateReads reports whether the predicate of a partial index reads a column.
func (c *alteration) predicateReads(x *catalog.Index, column int) bool {
	return reads(c.old.Condition(x), column)
}

// reads reports whether an encoded predicate, which may be nil, reads a column.
func reads(where []byte, column int) bool {
	if where == nil {
		return false
	}
	e, _, err := expr.DecodeExpr(where)
	invariant.Check(err == nil, "the condition of an index does not decode: %v", err)
	return slices.Contains(expr.Columns(e), column)
}

// checkPredicates reports whether a predicate reads a column whose type is about to change. The
// table is then rewritten, which also rebuilds its indexes.
func (c *alteration) checkPredicates(column int) (read bool, _ error) {
	for _, x := range c.b.catalog.Indexes(c.old.ID) {
		read = read || c.predicateReads(x, column)
		if read && !c.b.rules.Supports(feature.RetypedPredicates) {
			return true, c.b.unsupported(c.at,
				"changing the type of a column used in an index predicate is",
				"Drop the index "+parse.QuoteIdent(x.Name)+" first, and recreate it afterwards.")
		}
	}
	return read, nil
}

// rebindPredicates binds the predicates that read a column again, after its type has changed.
func (c *alteration) rebindPredicates(column int) (err error) {
	if c.set[column] == nil || !c.b.rules.Supports(feature.RetypedPredicates) {
		return nil
	}
	for i := range c.next.Uniques {
		if u := &c.next.Uniques[i]; reads(u.Where, column) {
			if u.Where, err = c.rebindPredicate(u.Where, u.Name); err != nil {
				return err
			}
		}
	}
	for _, x := range c.b.catalog.Indexes(c.old.ID) {
		if reads(x.Where, column) && !slices.Contains(c.st.Indexes, x.ID) {
			next := *x
			if next.Where, err = c.rebindPredicate(x.Where, x.Name); err != nil {
				return err
			}
			c.st.Reindexed = append(c.st.Reindexed, &next)
		}
	}
	return nil
}

func (c *alteration) rebindPredicate(where []byte, index string) ([]byte, error) {
	raw, err := parse.Query("SELECT "+c.retypedSQL(c.b.storedExpr(where)), c.b.rules, c.b.Meter)
	if err == nil {
		target := raw.Tree.(*ast.SelectStmt).TargetList.Items[0].(*ast.ResTarget)
		where, err = c.b.indexCondition(target.Val, c.next)
	}
	if err != nil {
		e := c.b.asError(err)
		e.Position, e.Detail = 0, "The predicate of the index "+txt.Quote(index)+" reads the column."
		return nil, e
	}
	return where, nil
}
