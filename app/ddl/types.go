package ddl

import (
	"bytes"
	"slices"

	"weir/app/tx"
	"weir/protocol/feature"
	"weir/stream/catalog"
	"weir/stream/sql"
	"weir/stream/value"
)

// followDomain changes the tables and streams whose columns hold a domain that has been altered.
// The signer must own them, or a domain would be a way to constrain the rows of others.
func (d *Runner) followDomain(s *sql.Alter) *tx.Reject {
	for _, one := range s.Followers {
		old := d.s.Catalog().ByID(one.Relation.ID)
		d.s.ChargeCatalog(1)
		if one.Verify && d.isLarge(old.ID) { // a later failure could not undo the domain's change
			rej := tx.RejectSQL("54000", "table "+quote(old)+" is too large to be validated by ALTER DOMAIN")
			rej.Hint = "Add a CHECK constraint to the table instead."
			return rej
		}
		if rej := d.redefine(old, one); rej != nil {
			rej.Detail = "The domain is used by " + d.before.Describe(old) + "."
			return rej
		}
	}
	return nil
}

// checkTypes rejects a statement that has dropped or changed what a column, a signature or a domain
// has a copy of: a row type, a domain, or the body of a function.
func (d *Runner) checkTypes(before *catalog.Catalog) *tx.Reject {
	if !d.s.X.Rules.Supports(feature.UserTypes) {
		return nil
	}
	now, stale := d.s.Catalog(), map[uint32]bool{}
	changed := now.Changed(before)
	if before.HasTemporaries() {
		for _, r := range before.All() {
			if catalog.IsTemporary(r.ID) && now.ByID(r.ID) != r {
				changed = append(changed, r.ID)
			}
		}
	}
	for _, id := range changed {
		was, is := before.Upcoming(id), now.Upcoming(id)
		if rej := d.mayHold(is, without(is.Types(), was.Types())); rej != nil {
			return rej
		}
		if was.Exists() && !sameCopy(was, is) {
			stale[id] = true
		}
	}
	if len(stale) == 0 {
		return nil
	}
	d.s.ChargeCatalog(1)
	var users []catalog.Object
	for _, r := range slices.Concat(now.All(), now.Types(), now.Successors()) {
		users = append(users, catalog.Object{Relation: r})
	}
	for _, f := range now.Functions("") {
		users = append(users, catalog.Object{Function: f})
	}
	for _, user := range users {
		ids := user.Types()
		if r := user.Relation; r != nil && r.IsDomain() {
			ids = append(ids, sql.Callees(r)...)
		}
		for _, id := range ids {
			if !stale[id] || user.Derived() {
				continue
			}
			if exists := now.Object(id).Exists(); !exists || !followsChanges(user.Function) {
				return staleCopy(before.Object(id), exists, user)
			}
		}
	}
	return nil
}

// mayHold checks that an object may use some types. A column keeps the relation whose row type it
// has from being altered, so the two must have the same owner.
func (d *Runner) mayHold(o catalog.Object, types []uint32) *tx.Reject {
	for _, id := range types {
		r := d.s.Catalog().ByID(id)
		if o.Relation != nil && r != nil && r.Kind != catalog.Enum && r.Owner != o.Owner() {
			rej := tx.RejectSQL("0A000", "a column with the row type of another owner's relation "+
				quote(r)+" is not supported")
			rej.Hint = "Use a composite type, or jsonb."
			return rej
		}
	}
	return d.mayName(o.Owner(), types)
}

// followsChanges reports whether f is a routine whose calls look its types up. That excludes the
// types of several output parameters.
func followsChanges(f *catalog.Function) bool {
	if f == nil || !f.Interpreted() {
		return false
	}
	return f.Result.RowID() != 0 || !slices.ContainsFunc(f.Result.RecordFields(),
		func(field value.Field) bool { return field.Type.HoldsRows() })
}

// sameCopy reports whether copies of the earlier definition of an object are still right.
func sameCopy(was, is catalog.Object) bool {
	switch {
	case !is.Exists():
		return false
	case was.Function != nil:
		return bytes.Equal(was.Function.Body, is.Function.Body) &&
			was.Function.Strict == is.Function.Strict
	}
	return was.Relation.Type() == is.Relation.Type()
}

func staleCopy(used catalog.Object, exists bool, user catalog.Object) *tx.Reject {
	name := func(o catalog.Object) string { return o.Kind() + " " + o.Named().Name }
	rej := tx.RejectSQL("2BP01", "cannot drop "+name(used)+" because other objects depend on it")
	if exists {
		rej = tx.RejectSQL("0A000", "cannot alter "+name(used)+" because "+name(user)+" uses it")
	}
	rej.Detail = name(user) + " depends on " + name(used)
	rej.Hint = "Drop the column, attribute, constraint or function that uses it first."
	return rej
}
