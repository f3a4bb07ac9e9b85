package joint

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"slices"

	"weir/app/auth"
	"weir/app/tx"
	"weir/internal/invariant"
	"weir/stream/catalog"
)

// Dependency is an object as a proposal found it. It is stored in this form, big-endian.
type Dependency struct {
	ID     uint32
	Digest catalog.Digest
	// Storage is not 0 if the proposal depends on the rows of a table too. Statements that replace all
	// rows change it, and others delete the proposal's auth.WatchKey.
	Storage uint64
}

// Dependencies is a list in ascending order of ids.
type Dependencies []Dependency

// Record returns the dependencies of a script in the catalog from before it. used lists the objects
// that the script names or changes, and copied those whose rows it takes. It depends on those rows
// if they are in a table that one organisation could change after the others have approved.
func (c Context) Record(cat *catalog.Catalog, used, copied []uint32) (out Dependencies) {
	rows := c.closure(cat, copied, nil, func(o, _ catalog.Object) bool {
		return !o.Data() && !c.Collective(o.Owner())
	})
	for _, id := range c.closure(cat, used, nil, func(o, _ catalog.Object) bool {
		return !o.Data() || c.Collective(o.Owner())
	}) {
		o := cat.Upcoming(id)
		d := Dependency{ID: id, Digest: o.Identity()}
		if _, found := slices.BinarySearch(rows, id); found && o.Relation != nil &&
			o.Relation.Kind == catalog.Table && !c.Collective(o.Owner()) {
			d.Storage = o.Relation.StorageID()
		}
		out = append(out, d)
	}
	return out
}

// RecordPossible is Record for a trial that has lacked some rows. With them, the script may take
// other branches and fire other triggers, so it depends on all that it could reach from the copied
// objects, and from the names in the source of its own code. The list begins with the id 0.
func (c Context) RecordPossible(
	cat *catalog.Catalog, used, copied []uint32, role, source string,
) Dependencies {
	children := map[uint32][]uint32{} // referential actions reach these
	for _, r := range cat.All() {
		for _, key := range r.References {
			children[key.Parent] = append(children[key.Parent], r.ID)
		}
	}
	var reached []uint32
	roots := slices.Concat(copied, c.namedWithin(cat, source, []string{role, catalog.PublicName}))
	for len(reached) != len(roots) && !c.Budget.Gone() {
		reached = c.closure(cat, roots, nil, func(o, _ catalog.Object) bool {
			return o.Relation == nil || o.Relation.Kind != catalog.View || !c.Collective(o.Owner())
		})
		roots = slices.Clone(reached)
		for _, id := range reached {
			roots = append(roots, children[id]...)
		}
		roots = slices.Compact(slices.Sorted(slices.Values(roots)))
	}
	return append(Dependencies{{}}, c.Record(cat, slices.Concat(used, reached), reached)...)
}

// Save stores the dependencies of a new proposal.
func (c Context) Save(proposal int64, list Dependencies) {
	b, err := binary.Append(nil, binary.BigEndian, list)
	invariant.Check(err == nil, "dependencies cannot be encoded: %v", err)
	if len(b) > 0 {
		c.Auth.Set(auth.DependsKey(proposal), b)
	}
	for _, d := range list {
		if d.Storage != 0 {
			c.Auth.Set(auth.WatchKey(d.ID, proposal), []byte{1})
		}
	}
}

// Load is the inverse of Save.
func (c Context) Load(proposal int64) Dependencies {
	b := c.Auth.Get(auth.DependsKey(proposal))
	list := make(Dependencies, len(b)/binary.Size(Dependency{}))
	_, err := binary.Decode(b, binary.BigEndian, list)
	invariant.Check(err == nil, "the dependencies of proposal %d are broken: %v", proposal, err)
	return list
}

// Forget deletes what Save has stored.
func (c Context) Forget(proposal int64) {
	for _, d := range c.Load(proposal) {
		if d.Storage != 0 {
			c.Auth.Delete(auth.WatchKey(d.ID, proposal))
		}
	}
	c.Auth.Delete(auth.DependsKey(proposal))
}

// RowsChanged makes the proposals lapse that depend on the rows of a table. It must be called at
// the end of each block that changes them.
func (c Context) RowsChanged(table uint32) {
	for _, key := range c.Auth.Keys(auth.WatchPrefix(table)) {
		c.Auth.Delete(key)
	}
}

// CheckCurrent rejects a proposal of which a dependency has changed. written reports whether the
// current block has changed the rows of a table.
func (c Context) CheckCurrent(
	cat *catalog.Catalog, proposal int64, written func(table uint32) bool,
) *tx.Reject {
	for _, d := range c.Load(proposal) {
		o := cat.Upcoming(d.ID)
		switch c.pay(o); {
		case d.ID == 0: // see RecordPossible
		case !o.Exists():
			return lapsed(proposal, "an object that it uses has been dropped")
		case o.Identity() != d.Digest:
			return lapsed(proposal, Describe(cat, o)+" has been changed")
		case d.Storage != 0 && (d.Storage != o.Relation.StorageID() || written(d.ID) ||
			c.Auth.Get(auth.WatchKey(d.ID, proposal)) == nil):
			return lapsed(proposal, "the rows of "+Describe(cat, o)+" have been changed")
		}
	}
	return nil
}

// CheckSame rejects a proposal whose script now uses other objects than when it was made, as after
// a new one has hidden a name.
func (c Context) CheckSame(cat *catalog.Catalog, proposal int64, now Dependencies) *tx.Reject {
	then := c.Load(proposal)
	possible := len(then) > 0 && then[0].ID == 0 // see RecordPossible
	for _, d := range now {
		if i, found := slices.BinarySearchFunc(then, d.ID, func(e Dependency, id uint32) int {
			return cmp.Compare(e.ID, id)
		}); !found || possible && d.Storage != 0 && d != then[i] {
			return lapsed(proposal, "it would now use or change "+Describe(cat, cat.Object(d.ID)))
		}
	}
	if !possible && !slices.Equal(then, now) {
		return lapsed(proposal, "its names now refer to other objects")
	}
	return nil
}

// StateLapsed is the SQLSTATE of a proposal whose dependencies have changed.
const StateLapsed = "55000"

func lapsed(proposal int64, cause string) *tx.Reject {
	rej := tx.RejectSQL(StateLapsed, fmt.Sprintf("proposal %d has lapsed: %s", proposal, cause))
	rej.Hint = "Its proposer can withdraw it by voting against it, and propose it again."
	return rej
}
