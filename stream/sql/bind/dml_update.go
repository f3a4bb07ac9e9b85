package bind

import (
	"cmp"
	"slices"
	"strings"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/protocol/feature"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/sql/statement"
	"weir/stream/value"
)

// update binds UPDATE.
func (b *binder) update(s *ast.UpdateStmt) (statement.Statement, error) {
	leave, err := b.withClause(s.WithClause)
	if err != nil {
		return nil, err
	}
	defer leave()
	ch, err := b.bindChangedRows(s.Relation, "update", s.FromClause, s.WhereClause)
	if err != nil {
		return nil, err
	}
	st := &statement.Update{Target: ch.r.ID, Name: ch.r.Name, Reads: ch.reads}
	if st.Set, st.Named, err = b.assignments(s.TargetList, ch.r, ch.scope); err != nil {
		return nil, err
	}
	for i, e := range st.Set {
		if c, ok := e.(expr.Column); !ok || c.Index != i {
			st.Assigned = append(st.Assigned, i)
		}
	}
	if st.Returning, err = ch.returning(s.ReturningList); err != nil {
		return nil, err
	}
	reads := ch.setReads(st, len(Items(s.TargetList)))
	if st.Restriction, err = ch.restrict(catalog.ForUpdate, reads, st.Returning); err != nil {
		return nil, err
	}
	st.Checks, err = b.rowChecks(ch.r, st.Restriction == statement.ByCommandAndSelect,
		statement.RowCheck{Command: catalog.ForUpdate, New: true})
	if err != nil {
		return nil, err
	}
	if st.Through, err = b.throughOf(ch.r, newRows); err != nil {
		return nil, err
	}
	if ch.needsSource() {
		st.Source, err = ch.source(st.Set, st.Returning != nil)
		st.Set, st.Rescans = nil, ch.rescans
		return st, err
	}
	if st.Key, st.Where, err = b.byKey(ch.where, ch.r, s.Relation.Location()); err != nil {
		return nil, err
	}
	return st, b.checkRowExprs(ch.r, append(slices.Clone(st.Set), st.Where))
}

// deleteRow binds DELETE.
func (b *binder) deleteRow(s *ast.DeleteStmt) (statement.Statement, error) {
	leave, err := b.withClause(s.WithClause)
	if err != nil {
		return nil, err
	}
	defer leave()
	ch, err := b.bindChangedRows(s.Relation, deleteVerb, s.UsingClause, s.WhereClause)
	if err != nil {
		return nil, err
	}
	st := &statement.Delete{Target: ch.r.ID, Name: ch.r.Name, Reads: ch.reads}
	if st.Returning, err = ch.returning(s.ReturningList); err != nil {
		return nil, err
	}
	if st.Restriction, err = ch.restrict(catalog.ForDelete, false, st.Returning); err != nil {
		return nil, err
	}
	if st.Through, err = b.throughOf(ch.r, noRows); err != nil {
		return nil, err
	}
	if ch.needsSource() {
		st.Source, err = ch.source(nil, st.Returning != nil)
		st.Rescans = ch.rescans
		return st, err
	}
	if st.Key, st.Where, err = b.byKey(ch.where, ch.r, s.Relation.Location()); err != nil {
		return nil, err
	}
	return st, b.checkRowExprs(ch.r, []expr.Expr{st.Where})
}

// targetScope has the visible columns of a relation in place.
func (b *binder) targetScope(r *catalog.Relation, alias *ast.Alias) *scope {
	if v := b.viewOf(r); v != nil {
		sc := b.targetScope(b.namedTarget(r), alias)
		sc.overTable(v.columns[0])
		return sc
	}
	name, schema := r.Name, b.schemaOf(r)
	if alias != nil {
		name, schema = alias.AliasName, ""
	}
	b.Pay(columnTicks * len(r.Columns))
	sc := &scope{tables: []string{name}}
	for i, c := range r.Columns {
		sc.cols = append(sc.cols, scopeColumn{
			table: name, name: c.Name, typ: c.Type, index: i, schema: schema, hidden: c.Hidden,
		})
		if !c.Hidden {
			sc.star = append(sc.star, i)
		}
	}
	if !r.Corrected() {
		sc.markTable(r)
		sc.track(b.namedIn(r))
	}
	return sc
}

// checkRowExprs asks that expressions over the row are within the limits.
func (b *binder) checkRowExprs(r *catalog.Relation, list []expr.Expr) error {
	return b.checkExprs(plan.Types(targetFields(r)), list)
}

// checkExprs asks that expressions over columns of given types are within the limits.
func (b *binder) checkExprs(types []value.Type, list []expr.Expr) error {
	for _, e := range list {
		if e == nil {
			continue
		}
		if err := b.checkExpr(e, types); err != nil {
			return b.positioned(0, err)
		}
	}
	return nil
}

// assignments binds SET: the new row, and the columns that SET names.
func (b *binder) assignments(
	list *ast.NodeList, r *catalog.Relation, sc *scope,
) (_ []expr.Expr, named []int, _ error) {
	out, inParts := make([]expr.Expr, len(r.Columns)), map[int]bool{}
	for _, n := range Items(list) {
		t, ok := n.(*ast.ResTarget)
		if !ok {
			continue
		}
		part := HasItems(t.Indirection)
		if part && !b.rules.Supports(feature.SubscriptAssignment) {
			return nil, nil, b.needsVersion3(n.Location(), "assigning to a part of a column")
		}
		i, declared, err := b.setColumn(r, t.Name, n.Location())
		switch {
		case err != nil:
			return nil, nil, err
		case out[i] != nil && !(part && inParts[i]):
			return nil, nil, b.errorf(n.Location(), stateSyntax,
				"multiple assignments to same column %q", r.Columns[i].Name)
		}
		c := &exprContext{scope: sc, clause: "UPDATE"}
		s, err := b.setValue(t.Val, c)
		if err != nil {
			return nil, nil, err
		}
		if s.isDefault && !part {
			out[i] = b.defaultOf(r, declared)
			continue
		}
		if r.Columns[i].Computed {
			return nil, nil, b.generatedError(n.Location(), r.Columns[i],
				"column %q can only be updated to DEFAULT")
		}
		if r.Columns[i].Identity == catalog.IdentityAlways {
			return nil, nil, b.identityError(n.Location(), r.Columns[i],
				"column %q can only be updated to DEFAULT")
		}
		if inParts[i] = part; part {
			old := cmp.Or(out[i], ColumnAt(i, r.Columns[i].Type))
			out[i], err = b.assignPart(t, r.Columns[i], old, s, c)
		} else {
			out[i], err = b.assignTo(s, r.Columns[i])
		}
		if err != nil {
			return nil, nil, err
		}
	}
	for i, c := range r.Columns {
		if out[i] == nil {
			out[i] = ColumnAt(i, c.Type)
		} else {
			named = append(named, i)
		}
	}
	return out, named, b.checkAssignedConstants(out...)
}

// setColumn looks up the column of r to which SET assigns, and the definition that has its default.
// As in PostgreSQL, that of a view does not fall back on the table's.
func (b *binder) setColumn(r *catalog.Relation, name string, at int) (int, catalog.Column, error) {
	named := b.namedTarget(r)
	i, err := b.targetColumn(named, name, at)
	if err != nil {
		return 0, catalog.Column{}, err
	}
	declared := named.Columns[i]
	if v := b.viewOf(r); v != nil {
		i, err = v.assign(b, i, false)
		declared.Type = r.Columns[i].Type
	}
	return i, declared, err
}

// byKey splits WHERE into the value of each key column and what else it asks of the row. The key
// is nil, and rest the whole of WHERE, if WHERE does not name the whole key.
func (b *binder) byKey(
	conds []expr.Expr, r *catalog.Relation, at int,
) (key []expr.Expr, rest expr.Expr, err error) {
	var other []expr.Expr
	key = make([]expr.Expr, len(r.Key))
	for _, c := range conds {
		col, v, exact := keyEquality(c)
		i := -1
		for k, kc := range r.Key {
			if col == kc && key[k] == nil {
				i = k
			}
		}
		if i < 0 ||
			!b.rules.Has(legacy.CastKeyMissesRows) && !b.matchesOneKey(r.Columns[col].Type, c, v) {
			other = append(other, c)
			continue
		}
		t := r.Columns[col].Type
		key[i], err = b.coerceAssign(scalar{expr: v, at: at}, t)
		if !b.rules.Has(legacy.KeyLookupRounds) {
			key[i], exact, err = b.strictKey(v, key[i], t, exact, err)
		}
		if err != nil {
			return nil, nil, err
		}
		if !exact { // 1.5 is no integer key, though it rounds to one
			other = append(other, c)
		}
	}
	for _, k := range key {
		if k == nil {
			if len(conds) == 0 {
				return nil, nil, nil
			}
			if b.rules.Has(legacy.KeyRangesNotFolded) {
				return nil, allOf(conds), nil
			}
			// Only constants select a range, and 5::bigint is a call.
			return nil, b.foldCalls(allOf(conds)), nil
		}
	}
	if len(other) > 0 {
		rest = allOf(other)
	}
	return key, rest, nil
}

// matchesOneKey reports whether the equality of a key column of type t with v holds for at most one
// key, which is v converted to t. That is not so if a cast of the column merges values, as in
// at::date = v, or if v changes from row to row.
func (b *binder) matchesOneKey(t value.Type, equality, v expr.Expr) bool {
	stable, side := b.sameForAllRows(v), keyOperand(equality)
	if _, plain := side.(expr.Column); plain || !stable {
		return stable
	}
	switch to := side.Type(); {
	case t.Kind == value.Int8 && to.Kind == value.Float8:
		d, ok := b.constantOf(v)
		return ok && -1<<53 < d.F && d.F < 1<<53
	case t.Kind.IsInteger():
		return to.Kind.IsInteger() || to.Kind == value.Numeric || to.Kind == value.Float8
	case t.Kind == value.Date || isTime(t):
		// The cast is in UTC, as for AT TIME ZONE 'UTC', but v is converted in the session's zone.
		zoned := t.Kind == value.TimestampTZ || to.Kind == value.TimestampTZ
		return (to == value.Of(value.Timestamp) || to == value.Of(value.TimestampTZ)) &&
			(!zoned || b.opts.Settings.Only(value.ZoneOffset).Zone() == nil)
	default:
		return t.Kind == value.Float4 && to.Kind == value.Float8
	}
}

// keyOperand returns the operand of an equality that reads the key.
func keyOperand(equality expr.Expr) expr.Expr {
	sides := expr.Children(equality)
	return sides[slices.IndexFunc(sides, func(e expr.Expr) bool { return len(expr.Columns(e)) > 0 })]
}

// strictKey checks the conversion of a compared value v to the key type t, which gave key or err. A
// constant that the type cannot hold matches no row. A type modifier may round the value, so the
// comparison must then be checked again: 1.54 is no key of numeric(4, 1).
func (b *binder) strictKey(v, key expr.Expr, t value.Type, exact bool, err error) (
	expr.Expr, bool, error,
) {
	given, constant := b.constantOf(v)
	modified := t != value.Of(t.Kind) && !t.Read() && t != v.Type()
	if !constant {
		return key, exact && !modified, err
	}
	var stored value.Datum
	if err == nil {
		stored, constant = b.constantOf(key)
	}
	if err != nil || !constant {
		return expr.Const{T: t}, true, nil
	}
	if exact && modified && stored.Kind == given.Kind &&
		value.CompareNulls(stored, given, false) != 0 {
		return key, false, nil
	}
	return key, exact, nil
}

// keyEquality reads column = constant, with the column cast or not. exact: not.
func keyEquality(e expr.Expr) (col int, v expr.Expr, exact bool) {
	c, ok := e.(*expr.Call)
	if !ok || !strings.HasPrefix(string(c.Fn), "eq(") || len(c.Args) != 2 {
		return -1, nil, false
	}
	for i, side := range c.Args {
		other := c.Args[1-i]
		if len(expr.Columns(other)) > 0 {
			continue
		}
		if at, ok := side.(expr.Column); ok {
			return at.Index, other, true
		}
		if cast, ok := side.(*expr.Call); ok && len(cast.Args) == 1 &&
			strings.HasPrefix(string(cast.Fn), "cast(") {
			if at, ok := cast.Args[0].(expr.Column); ok {
				return at.Index, other, false
			}
		}
	}
	return -1, nil, false
}
