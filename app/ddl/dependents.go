package ddl

import (
	"bytes"
	"cmp"
	"slices"

	"weir/app/auth"
	"weir/app/replicated"
	"weir/app/tx"
	"weir/app/units"
	"weir/internal/invariant"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/sql"
)

// A definition keeps the relations and sequences that it names from being dropped. Naming those of
// another organisation therefore needs a privilege. An owner who revokes it can drop the dependent,
// unless that is a materialized view which still has its state.

// entitled reports whether a role has the privilege to depend on a relation. Only the relation's
// own grants count, since its owner controls those.
func (d *Runner) entitled(role string, r *catalog.Relation) bool {
	if role == r.Owner || r.Kind == catalog.Enum {
		return true
	}
	if d.s.MayUse(r.ID, role) != nil {
		return false
	}
	grants := d.s.System(units.KindAuth)
	if r.Sequence == nil {
		id := r.ID
		if r.Of != 0 {
			id = r.Of
		}
		return mustRead(auth.MayRead(grants, id, r.Owner, role))
	}
	return mustRead(auth.RightsOn(grants, r.ID, role)) != 0 ||
		r.Sequence.Table != 0 && mustRead(auth.RightsOn(grants, r.Sequence.Table, role))&auth.Owner != 0
}

func mustRead[T any](v T, err error) T {
	invariant.Check(err == nil, "replicated state cannot be read: %v", err)
	return v
}

// checkNamed rejects a statement that has made a definition depend on a relation of another
// organisation, on which neither the signer nor the definition's owner has a privilege.
func (d *Runner) checkNamed(before *catalog.Catalog) *tx.Reject {
	if d.s.X.Rules.Has(legacy.NamingPreventsDrop) {
		return nil
	}
	now := d.s.Catalog()
	for _, r := range slices.Concat(now.All(), now.Successors()) {
		old := before.ByID(r.ID)
		if old == r || catalog.IsTemporary(r.ID) {
			continue
		}
		if old == nil && r.Kind == catalog.Successor {
			old = before.ByID(r.Of)
		}
		ids := newlyNamed(old, r)
		if r.Kind == catalog.PlainView || r.Kind == catalog.View || r.Kind == catalog.Successor {
			ids = append(ids, d.called(r.Options)...)
			if old != nil {
				ids = without(ids, d.called(old.Options))
			}
		}
		if rej := cmp.Or(d.mayName(r.Owner, ids), d.mayAdvance(old, r)); rej != nil {
			return rej
		}
	}
	for _, f := range now.Functions("") {
		old := before.FunctionByID(f.ID)
		if old == f {
			continue
		}
		ids := idsOf(f.Names())
		if old != nil {
			ids = without(ids, idsOf(old.Names()))
		}
		if rej := d.mayName(f.Owner, ids); rej != nil {
			return rej
		}
	}
	return nil
}

// newlyNamed returns the uses, the sequences in defaults and the objects in policies that r has,
// but old does not. old is nil for a new relation.
func newlyNamed(old, r *catalog.Relation) []uint32 {
	if old == nil {
		old = &catalog.Relation{}
	}
	return slices.Concat(without(r.Uses, old.Uses), without(r.PolicyUses(), old.PolicyUses()),
		newDefaultSequences(old, r))
}

// mayAdvance rejects a new default that names a sequence of another organisation with no more than
// SELECT on it. The sequence's owner would advance it unawares by inserting a row.
func (d *Runner) mayAdvance(old, r *catalog.Relation) *tx.Reject {
	if d.s.X.Rules.Has(legacy.NewObjectsArePublic) { // reading a sequence then needs no grant
		return nil
	}
	for _, id := range newDefaultSequences(cmp.Or(old, &catalog.Relation{}), r) {
		q := d.s.Catalog().ByID(id)
		if q == nil || !d.foreign(q.Owner) || d.advances(d.s.Member.Role, q) || d.advances(r.Owner, q) {
			continue
		}
		rej := tx.RejectSQL("42501", "permission denied for sequence "+q.Name)
		rej.Hint = "A default can name a sequence of another organisation only with USAGE."
		return rej
	}
	return nil
}

// advances reports whether a role may take values from a sequence.
func (d *Runner) advances(role string, q *catalog.Relation) bool {
	writes := func(id uint32) bool {
		return mustRead(auth.RightsOn(d.s.System(units.KindAuth), id, role))&auth.Owner != 0
	}
	return writes(q.ID) || q.Sequence != nil && q.Sequence.Table != 0 && writes(q.Sequence.Table)
}

// newDefaultSequences returns the sequences in the defaults that r has, but old does not.
func newDefaultSequences(old, r *catalog.Relation) (ids []uint32) {
	for i, c := range r.Columns {
		if i >= len(old.Columns) || !bytes.Equal(c.Default, old.Columns[i].Default) {
			ids = append(ids, sql.DefaultSequences(c)...)
		}
	}
	return ids
}

func idsOf(bindings []catalog.Binding) (ids []uint32) {
	for _, b := range bindings {
		ids = append(ids, b.ID)
	}
	slices.Sort(ids)
	return ids
}

// namedBy returns the objects that a function keeps from being dropped, such as a table whose row
// type it takes.
func namedBy(f *catalog.Function) []uint32 {
	return append(idsOf(f.Names()), catalog.Object{Function: f}.Types()...)
}

// without returns the ids that are not in the sorted list known.
func without(ids, known []uint32) []uint32 {
	return slices.DeleteFunc(slices.Clone(ids), func(id uint32) bool {
		_, found := slices.BinarySearch(known, id)
		return found
	})
}

func (d *Runner) mayName(owner string, ids []uint32) *tx.Reject {
	for _, id := range ids {
		r := d.s.Catalog().ByID(id)
		if r == nil || !d.foreign(r.Owner) || d.entitled(d.s.Member.Role, r) || d.entitled(owner, r) {
			if r = d.deniedBelow(id); r == nil {
				continue
			}
		}
		rej := tx.RejectSQL("42501", "permission denied for "+r.Name)
		rej.Hint = "A definition can name a relation of another organisation only with SELECT on it, " +
			"and a sequence only with USAGE."
		return rej
	}
	return nil
}

// deniedBelow returns a relation for which a view or a table function, or one that it depends on,
// has lost the privilege. Nothing new can depend on those, or their owners could add dependents as
// fast as the relation's owner drops them.
func (d *Runner) deniedBelow(id uint32) (denied *catalog.Relation) {
	if known, ok := d.memo.denied[id]; ok {
		return known
	}
	remember(&d.memo.denied, id, nil)
	cat := d.s.Catalog()
	r, owner, ids := cat.ByID(id), "", []uint32(nil)
	switch f := cat.FunctionByID(id); {
	case f != nil:
		d.s.Budget.Charge(int64(f.Options.BindingBytes()>>7), 0)
		owner, ids = f.Owner, namedBy(f)
	case r == nil:
	case r.Of != 0:
		return d.deniedBelow(r.Of)
	case r.Kind == catalog.PlainView || r.Kind == catalog.View && d.suspended(r):
		owner, ids = r.Owner, slices.Concat(r.Inputs, r.Uses, d.called(r.Options))
	}
	// A materialized view can read its inputs with the privileges of other owners' plain views.
	st, _ := d.s.X.StatusOf(id)
	direct := r == nil || r.Kind != catalog.View ||
		st.Reason == replicated.ReasonRevoked || st.Reason == replicated.ReasonVoted
	d.s.Budget.Charge(int64(len(ids)), 0)
	for _, on := range ids {
		if denied = cat.ByID(on); denied == nil || !direct || !d.lacks(owner, denied) ||
			!d.lacks(d.s.Member.Role, denied) {
			denied = d.deniedBelow(on)
		}
		if denied != nil {
			break
		}
	}
	d.memo.denied[id] = denied
	return denied
}

// memo holds what the current statement has looked up about dependencies.
type memo struct {
	orgs    map[string]string            // by role
	denied  map[uint32]*catalog.Relation // results of deniedBelow
	revoked map[uint32]*catalog.Relation // results of cutOffBy
	// undroppable is the rejection for an object that the signer may not drop.
	undroppable *tx.Reject
}

func remember[K comparable, V any](m *map[K]V, key K, v V) {
	if *m == nil {
		*m = map[K]V{}
	}
	(*m)[key] = v
}

func (d *Runner) orgOf(role string) string {
	org, known := d.memo.orgs[role]
	if !known {
		org = mustRead(auth.LoadMembership(d.s.System(units.KindAuth), role)).Org
		remember(&d.memo.orgs, role, org)
	}
	return org
}

// foreign reports whether a role is outside the signer's organisation.
func (d *Runner) foreign(role string) bool {
	return role != d.s.Member.Role && d.orgOf(role) != d.s.Member.Org
}

// lacks reports whether r belongs to another organisation than role, which is not entitled to it.
func (d *Runner) lacks(role string, r *catalog.Relation) bool {
	return role != r.Owner && d.orgOf(role) != d.orgOf(r.Owner) && !d.entitled(role, r)
}

// called returns the sorted ids of the functions that a definition calls.
func (d *Runner) called(o catalog.Options) []uint32 {
	d.s.Budget.Charge(int64(o.BindingBytes()>>7), 0)
	bindings, _ := o.Bindings()
	return idsOf(slices.DeleteFunc(bindings, func(b catalog.Binding) bool {
		return b.Class != catalog.ClassFunction
	}))
}

// mayDrop checks that the signer owns a relation, or that the relation has been cut off.
func (d *Runner) mayDrop(def *catalog.Relation) *tx.Reject {
	return d.unlessCutOff(def.ID, d.s.MayOwn(def))
}

// mayDropFunction is mayDrop for a function.
func (d *Runner) mayDropFunction(f *catalog.Function) *tx.Reject {
	return d.unlessCutOff(f.ID, d.mayOwnFunction(f))
}

func (d *Runner) unlessCutOff(id uint32, rej *tx.Reject) *tx.Reject {
	if rej == nil || !d.s.X.Rules.Has(legacy.NamingPreventsDrop) && d.cutOffBy(id) != nil {
		return nil
	}
	d.memo.undroppable = rej
	return rej
}

// cutOffBy returns the relation of the signer from which a view or a function is cut off, or nil.
// It is cut off if it is not protected, and depends on the relation without the privilege, or on
// something that is itself cut off. This reads the catalog from before the statement, which may
// already have dropped those.
func (d *Runner) cutOffBy(id uint32) *catalog.Relation {
	if known, ok := d.memo.revoked[id]; ok {
		return known
	}
	remember(&d.memo.revoked, id, nil) // definitions of protocol version 2 can form a cycle
	owner, dependencies, behindSince := d.dependenciesOf(id)
	d.s.Budget.Charge(int64(1+len(dependencies)), 0)
	for _, on := range dependencies {
		r := d.revokedUnder(owner, on)
		// The owner of a view in between must not extend the protection by its own backlog_retention.
		if r != nil && (behindSince == nil ||
			d.before.BacklogDeadline(&catalog.Relation{Inputs: []uint32{r.ID}}, *behindSince) <= d.s.Now) {
			d.memo.revoked[id] = r
			break
		}
	}
	return d.memo.revoked[id]
}

// revokedUnder returns the relation of the signer that cuts off owner's dependency on an object.
func (d *Runner) revokedUnder(owner string, on uint32) *catalog.Relation {
	r := d.before.ByID(on)
	if r != nil && r.Owner != owner && mustRead(d.s.Member.Owns(d.s.System(units.KindAuth), r.Owner)) {
		if d.entitled(owner, r) {
			return nil
		}
		return r
	}
	if r != nil && r.Of != 0 {
		on = r.Of
	}
	return d.cutOffBy(on)
}

// dependenciesOf returns the owner and the dependencies of a function, a plain view, or a suspended
// materialized view. For anything else it returns none. Of a view that still has its state it
// returns only the inputs, and the time since which it has been behind them.
func (d *Runner) dependenciesOf(id uint32) (owner string, ids []uint32, behindSince *int64) {
	if f := d.before.FunctionByID(id); f != nil {
		return f.Owner, append(d.called(f.Options), namedBy(f)...), nil
	}
	r := d.before.ByID(id)
	if r == nil || r.Kind != catalog.PlainView && r.Kind != catalog.View {
		return "", nil, nil
	}
	var named []uint32
	for _, def := range []*catalog.Relation{r, d.before.ByID(catalog.SuccessorOf(id))} {
		if def == nil {
			continue
		}
		// The status from before the transaction, which therefore cannot itself discard the state.
		st, _ := d.s.X.StatusOf(def.ID)
		if r.Kind == catalog.View && st.State != catalog.Suspended {
			return "", nil, nil
		}
		if st.CanCatchUp() && (behindSince == nil || *st.Watermark > *behindSince) {
			behindSince = st.Watermark
		}
		ids, named = append(ids, def.Inputs...), slices.Concat(named, def.Uses, d.called(def.Options))
	}
	if behindSince == nil {
		ids = append(ids, named...)
	}
	return r.Owner, ids, behindSince
}
