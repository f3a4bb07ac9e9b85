package bind

import (
	"slices"
	"strings"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/internal/txt"
	"weir/protocol/feature"
	"weir/stream/catalog"
	"weir/stream/value"
)

// hintExclusion describes the EXCLUDE constraints that one index seek can check.
const hintExclusion = "Compare any number of keys with =, and at most one range with &&."

// isExclusion reports whether c is an EXCLUDE constraint, and the protocol version has those.
func (b *binder) isExclusion(c *ast.Constraint) bool {
	return c.Contype == ast.CONSTR_EXCLUSION && b.rules.Supports(feature.Exclusions)
}

// exclusion binds an EXCLUDE constraint, which is a catalog.Unique that compares its keys.
func (b *binder) exclusion(r *catalog.Relation, c *ast.Constraint) (err error) {
	at := c.Location()
	if c.SkipValidation {
		return b.errorf(at, stateUnsupported, "EXCLUDE constraints cannot be marked NOT VALID")
	}
	if HasItems(c.Including) {
		return b.unsupported(at, "INCLUDE in a constraint is", "Every index includes all columns.")
	}
	u := catalog.Unique{Timing: timingOf(c), Exclusion: catalog.Exclusion{Method: c.AccessMethod}}
	earlier := b.info.Bindings // the rest of the statement may call other functions
	b.info.Bindings = nil
	keys, err := b.exclusionKeys(r, c, &u.Exclusion)
	if err != nil {
		return err
	}
	if u.Where, err = b.indexCondition(c.WhereClause, r); err != nil {
		return err
	}
	u.Calls, b.info.Bindings = b.calledFunctions(), append(earlier, b.info.Bindings...)
	b.setKeys(&u, keys)
	if err := b.checkExclusion(r, &u, at); err != nil {
		return err
	}
	if u.Name, err = b.exclusionName(r, c, keys); err != nil {
		return err
	}
	r.Uniques = append(r.Uniques, u)
	return nil
}

func (b *binder) exclusionName(
	r *catalog.Relation, c *ast.Constraint, keys []catalog.IndexColumn,
) (string, error) {
	return b.constraintName(r, c, strings.Join(indexColumnNames(r, keys), "_"), "excl", true)
}

// exclusionKeys binds the elements of an EXCLUDE constraint, and sets x.Overlap.
func (b *binder) exclusionKeys(
	r *catalog.Relation, c *ast.Constraint, x *catalog.Exclusion,
) (keys []catalog.IndexColumn, _ error) {
	if len(Items(c.Exclusions)) > catalog.MaxIndexColumns {
		return nil, b.limitf(c.Location(), "54011", "cannot use more than %d columns in an index",
			catalog.MaxIndexColumns)
	}
	for i, n := range Items(c.Exclusions) {
		pair := n.(*ast.NodeList).Items
		key, err := b.indexColumn(r, pair[0])
		if err != nil {
			return nil, err
		}
		switch op := LastPart(pair[1].(*ast.NodeList)); {
		case op == "&&" && x.Overlap == 0:
			x.Overlap = i + 1
		case op == "&&":
			return nil, b.unsupported(c.Location(), "EXCLUDE with more than one && is", hintExclusion)
		case op != "=":
			return nil, b.unsupported(c.Location(), "EXCLUDE with the operator "+op+" is", hintExclusion)
		}
		keys = append(keys, key)
	}
	return keys, nil
}

// checkExclusion rejects an access method or a type that does not fit the operators of u.
func (b *binder) checkExclusion(r *catalog.Relation, u *catalog.Unique, at int) error {
	x := u.Exclusion
	switch {
	case x.Method == "gin" || x.Method == "brin":
		return b.errorf(at, stateUnsupported, "access method %q does not support exclusion constraints",
			x.Method)
	case !slices.Contains([]string{"btree", "hash", "gist", "spgist"}, x.Method):
		return b.errorf(at, stateNoObject, "access method %q does not exist", x.Method)
	case len(u.Keys) > 1 && (x.Method == "hash" || x.Method == "spgist"):
		return b.errorf(at, stateUnsupported, "access method %q does not support multicolumn indexes",
			x.Method)
	}
	for i, k := range u.Keys {
		var t value.Type
		if k.Expr == "" {
			t = r.Columns[k.Column].Type
		} else {
			t = b.storedExpr([]byte(k.Expr)).Type()
		}
		op, operand := "=", scalar{expr: ColumnAt(0, t), at: at}
		if i+1 == x.Overlap {
			op = "&&"
		}
		if _, err := b.apply(at, op, operand, operand); err != nil {
			return err
		}
		if op == "&&" && !t.Kind.Ranged() {
			return b.unsupported(at, "EXCLUDE with && on "+b.typeText(t)+" is", hintExclusion)
		}
	}
	if x.Overlap != 0 && (x.Method == "btree" || x.Method == "hash") {
		e := b.errorf(at, stateWrongObject,
			`operator &&(anyrange,anyrange) is not a member of operator family "range_ops"`)
		e.Detail = "The exclusion operator must be related to the index operator class for the " +
			"constraint."
		e.Hint = "Write EXCLUDE USING gist instead of " + txt.Quote(x.Method) + "."
		return e
	}
	return nil
}

// checkExclusionsOf rejects dropping a column without CASCADE if an EXCLUDE constraint reads it
// only in an expression or its predicate, as PostgreSQL does.
func (c *alteration) checkExclusionsOf(column int, cascade bool) error {
	for _, u := range c.next.Uniques {
		if !u.Excludes() || !slices.Contains(u.Columns, column) && !reads(u.Where, column) ||
			slices.ContainsFunc(u.Keys, func(k catalog.IndexColumn) bool { return k.Column == column }) {
			continue
		}
		what := "constraint " + u.Name + " on table " + c.next.Name
		if cascade {
			c.b.notice("00000", "drop cascades to "+what, "")
			continue
		}
		of := "column " + c.next.Columns[column].Name + " of table " + c.next.Name
		e := c.b.errorf(0, stateDependents, "cannot drop %s because other objects depend on it", of)
		e.Detail, e.Hint = what+" depends on "+of, "Use DROP ... CASCADE to drop the constraint too."
		return e
	}
	return nil
}
