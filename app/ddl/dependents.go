package ddl

import (
	"bytes"
	"slices"

	"weir/app/auth"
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
		if rej := d.mayName(r.Owner, newlyNamed(old, r)); rej != nil {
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

// newlyNamed returns the uses and the sequences in defaults that r has, but old does not. old is
// nil for a new relation.
func newlyNamed(old, r *catalog.Relation) []uint32 {
	if old == nil {
		old = &catalog.Relation{}
	}
	ids := without(r.Uses, old.Uses)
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
		if r == nil || d.entitled(d.s.Member.Role, r) || d.entitled(owner, r) ||
			mustRead(auth.LoadMembership(d.s.System(units.KindAuth), r.Owner)).Org == d.s.Member.Org {
			continue
		}
		rej := tx.RejectSQL("42501", "permission denied for "+r.Name)
		rej.Hint = "A definition can name a relation of another organisation only with SELECT on it, " +
			"and a sequence only with USAGE."
		return rej
	}
	return nil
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
	if rej == nil || d.s.X.Rules.Has(legacy.NamingPreventsDrop) || !d.isCutOff(id) {
		return rej
	}
	return nil
}

// isCutOff reports whether a view or a function has nothing to lose, and depends on a relation of
// the signer without the privilege, or on something that is itself cut off. It reads the catalog
// from before the statement, which may already have dropped those.
func (d *Runner) isCutOff(id uint32) bool {
	if known, ok := d.cutOff[id]; ok {
		return known
	}
	if d.cutOff == nil {
		d.cutOff = map[uint32]bool{}
	}
	d.cutOff[id] = false // definitions of protocol version 2 can form a cycle
	owner, dependencies := d.dependenciesOf(id)
	d.s.Budget.Charge(int64(1+len(dependencies)), 0)
	grants := d.s.System(units.KindAuth)
	d.cutOff[id] = slices.ContainsFunc(dependencies, func(on uint32) bool {
		r := d.before.ByID(on)
		if r != nil && r.Owner != owner && mustRead(d.s.Member.Owns(grants, r.Owner)) {
			return !d.entitled(owner, r)
		}
		if r != nil && r.Of != 0 {
			on = r.Of
		}
		return d.isCutOff(on)
	})
	return d.cutOff[id]
}

// dependenciesOf returns the owner and the dependencies of a function, a plain view, or a
// materialized view without state. For anything else it returns none.
func (d *Runner) dependenciesOf(id uint32) (owner string, ids []uint32) {
	called := func(o catalog.Options) {
		d.s.Budget.Charge(int64(o.BindingBytes()>>7), 0)
		bindings, _ := o.Bindings()
		ids = append(ids, idsOf(slices.DeleteFunc(bindings, func(b catalog.Binding) bool {
			return b.Class != catalog.ClassFunction
		}))...)
	}
	if f := d.before.FunctionByID(id); f != nil {
		called(f.Options)
		return f.Owner, append(ids, idsOf(f.Names())...)
	}
	r := d.before.ByID(id)
	if r == nil || r.Kind != catalog.PlainView && r.Kind != catalog.View {
		return "", nil
	}
	for _, def := range []*catalog.Relation{r, d.before.ByID(catalog.SuccessorOf(id))} {
		if def == nil {
			continue
		}
		// The status from before the transaction, which therefore cannot itself discard the state.
		st, _ := d.s.X.StatusOf(def.ID)
		if r.Kind == catalog.View && (st.State != catalog.Suspended || st.Watermark != nil) {
			return "", nil
		}
		called(def.Options)
		ids = slices.Concat(ids, def.Inputs, def.Uses)
	}
	return r.Owner, ids
}
