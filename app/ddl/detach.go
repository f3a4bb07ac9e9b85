package ddl

import (
	"slices"

	"weir/app/auth"
	"weir/app/tx"
	"weir/app/units"
	"weir/protocol/feature"
	"weir/stream/catalog"
	"weir/stream/sql"
)

// One statement detaches at most MaxDetached relations, and no further one after detachedBytes of
// definitions, so that it is affordable whatever the other organisations have created.
const (
	MaxDetached   = 4
	detachedBytes = 64 << 10
)

// grantOrRevoke executes GRANT, or REVOKE with or without CASCADE.
func (d *Runner) grantOrRevoke(s *sql.Grant) *tx.Reject {
	if rej := d.grant(s); rej != nil || !s.Cascade {
		return rej
	}
	return d.detach(s)
}

// detach is the CASCADE of a REVOKE. It changes the definitions of other organisations that depend
// on the signer's objects without the privilege, but can do without them.
func (d *Runner) detach(s *sql.Grant) *tx.Reject {
	d.s.ChargeCatalog(1)
	parents := map[uint32]bool{}
	for _, g := range append([]*sql.Grant{s}, s.Also...) {
		parents[g.Relation] = slices.Contains(g.Privileges, sql.PrivReferences)
	}
	detached, size := 0, 0
	for _, r := range d.before.All() {
		var next *catalog.Relation
		var outcome string
		switch {
		case r.Kind == catalog.View && d.foreign(r.Owner) && d.checkNoSuccessor(r) == nil:
			next, outcome = d.detached(r), "no longer depends on what its owner may not read"
		case len(r.References) > 0 && d.foreign(r.Owner):
			next, outcome = d.withoutReferences(r, parents), "loses the foreign keys that need the privilege"
		}
		if next == nil {
			continue
		}
		if detached == MaxDetached || size >= detachedBytes {
			d.Notices = append(d.Notices, tx.Notice{
				SQLState: "01000", Message: "more dependents remain to be detached",
				Hint: "Repeat the statement.",
			})
			break
		}
		if rej := d.change(next); rej != nil {
			return rej
		}
		detached, size = detached+1, size+DefinitionBytes(r)
		if r.Kind == catalog.View {
			d.Regranted = append(d.Regranted, r.ID) // so that it continues
		}
		d.Notices = append(d.Notices,
			tx.Notice{SQLState: "00000", Message: d.before.Describe(r) + " " + outcome})
	}
	return nil
}

// withoutReferences returns a table's definition without its foreign keys to those parents on which
// neither its owner nor that role's organisation has REFERENCES. It returns nil if there are none.
func (d *Runner) withoutReferences(t *catalog.Relation, parents map[uint32]bool) *catalog.Relation {
	d.s.Budget.Charge(int64(1+len(t.References)>>4), 0)
	may := func(role string, parent uint32) bool {
		return mustRead(auth.May(d.s.System(units.KindAuth), parent, role, auth.References))
	}
	known, next := map[uint32]bool{}, *t
	next.References = slices.DeleteFunc(slices.Clone(t.References), func(f catalog.Reference) bool {
		if _, ok := known[f.Parent]; !ok && parents[f.Parent] {
			known[f.Parent] = !may(t.Owner, f.Parent) && !may(d.orgOf(t.Owner), f.Parent)
		}
		return known[f.Parent]
	})
	if len(next.References) == len(t.References) {
		return nil
	}
	return &next
}

// detached returns a view's definition without the plain views and functions that are cut off.
// Its plan already contains their queries. The result is nil if there are none, or if the view
// could not run without their privileges.
func (d *Runner) detached(v *catalog.Relation) *catalog.Relation {
	return d.detachedFrom(v, func(id uint32) bool { return d.revokedUnder(v.Owner, id) != nil })
}

// detachedFrom is detached for the plain views and functions that cutOff selects.
func (d *Runner) detachedFrom(v *catalog.Relation, cutOff func(uint32) bool) *catalog.Relation {
	d.s.Budget.Charge(int64(1+len(v.Uses)+v.Options.BindingBytes()>>7), 0)
	lost := func(id uint32) bool {
		r := d.before.ByID(id)
		return (r == nil || r.Kind == catalog.PlainView) && cutOff(id)
	}
	next := *v
	next.Version, next.Uses = v.Version+1, slices.DeleteFunc(slices.Clone(v.Uses), lost)
	changed := len(next.Uses) < len(v.Uses)
	bindings, _ := v.Options.Bindings()
	for i, b := range bindings {
		if b.Class == catalog.ClassFunction && lost(b.ID) {
			bindings[i].ID, changed = 0, true // the name stays, and refers to nothing
		}
	}
	needed := func(id uint32) bool { return d.lacks(v.Owner, d.before.ByID(id)) }
	if !changed || slices.ContainsFunc(v.Inputs, needed) {
		return nil
	}
	if bindings != nil {
		next.Options = v.Options.WithBindings(bindings)
	}
	if d.s.X.Rules.Supports(feature.CompleteRules) {
		next.Options = next.Options.With(catalog.OptionDetached, "on")
	}
	return &next
}
