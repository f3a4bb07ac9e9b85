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
	for _, d := range now {
		if _, found := slices.BinarySearchFunc(then, d.ID, func(e Dependency, id uint32) int {
			return cmp.Compare(e.ID, id)
		}); !found {
			return lapsed(proposal, "it would now use or change "+Describe(cat, cat.Object(d.ID)))
		}
	}
	if !slices.Equal(then, now) {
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
