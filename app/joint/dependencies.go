package joint

import (
	"cmp"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"slices"
	"strings"

	"weir/app/auth"
	"weir/app/tx"
	"weir/internal/invariant"
	"weir/stream/catalog"
)

// Dependency is an object as a proposal found it. It is stored in this form, big-endian.
type Dependency struct {
	ID uint32
	// Digest covers as much of the definition as the script relies on, and is zero for nothing.
	Digest catalog.Digest
	// Storage is not 0 if the proposal depends on the contents too. Statements that replace all rows
	// change it, and others delete the proposal's auth.WatchKey.
	Storage uint64
}

// Dependencies is a list in ascending order of ids. It begins with a header of the id 0.
type Dependencies []Dependency

// incomplete is the Storage of the header of a list for which Usage.Incomplete was set.
const incomplete = 1

// Legacy reports whether a list was recorded by LegacyRecord.
func (l Dependencies) Legacy() bool { return len(l) == 0 || l[0].ID != 0 }

// WatchesRows reports whether the proposal lapses if the contents of the object change.
func (d Dependency) WatchesRows() bool { return d.ID != 0 && d.Storage != 0 }

// Unchecked returns a list that names the same objects, but never lapses.
func (l Dependencies) Unchecked() (out Dependencies) {
	for _, d := range l {
		out = append(out, Dependency{ID: d.ID})
	}
	return out
}

// identityToReaders is like Identity, but has the meaning to readers.
func identityToReaders(o catalog.Object) catalog.Digest {
	meaning, name := o.MeaningToReaders(), o.Named()
	b := binary.BigEndian.AppendUint32(meaning[:], name.Schema)
	return sha256.Sum256(append(b, name.Name+"\x00"+o.Owner()...))
}

// withGroups extends the digest of a plain view or a function by the groups of its owner, if it has
// any. They select the policies under which the object reads.
func (c Context) withGroups(o catalog.Object, digest catalog.Digest) catalog.Digest {
	if o.Function == nil && o.Relation.Kind != catalog.PlainView {
		return digest
	}
	groups, err := auth.Groups(c.Auth, o.Owner())
	invariant.Check(err == nil, "the groups of %q cannot be read: %v", o.Owner(), err)
	if len(groups) == 0 {
		return digest
	}
	return sha256.Sum256(append(digest[:], strings.Join(groups, "\x00")...))
}

// ChangesInput reports whether a script that names an organisation's table, stream or type would no
// longer find it as it was.
func (c Context) ChangesInput(was, now catalog.Object) bool {
	c.pay(was)
	return was.Data() && (!now.Exists() || identityToReaders(was) != identityToReaders(now)) &&
		!c.Collective(was.Owner())
}

// Save stores the dependencies of a new proposal. Its trial must have been undone, since a script
// can change the groups of the owners.
func (c Context) Save(cat *catalog.Catalog, proposal int64, list Dependencies) {
	for i, d := range list {
		if !list.Legacy() && d.Digest != (catalog.Digest{}) {
			list[i].Digest = c.withGroups(cat.Upcoming(d.ID), d.Digest)
		}
	}
	b, err := binary.Append(nil, binary.BigEndian, list)
	invariant.Check(err == nil, "dependencies cannot be encoded: %v", err)
	if len(b) > 0 {
		c.Auth.Set(auth.DependsKey(proposal), b)
	}
	for _, d := range list {
		if d.WatchesRows() {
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
		if d.WatchesRows() {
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

// Outdated returns why a proposal has lapsed, or "". written reports whether the current block has
// changed the contents of a relation.
func (c Context) Outdated(
	cat *catalog.Catalog, proposal int64, written func(relation uint32) bool,
) string {
	list := c.Load(proposal)
	for _, d := range list {
		o := cat.Upcoming(d.ID)
		differs := func(digest catalog.Digest) bool {
			if !list.Legacy() {
				digest = c.withGroups(o, digest)
			}
			return digest != d.Digest
		}
		switch c.pay(o); {
		case d.Digest == catalog.Digest{}:
		case !o.Exists():
			return "an object that it uses has been dropped"
		case differs(o.Identity()) && differs(o.MeaningToReaders()) && differs(identityToReaders(o)):
			return Describe(cat, o) + " has been changed"
		case d.WatchesRows() && (d.Storage != cat.ByID(d.ID).StorageID() || written(d.ID) ||
			c.Auth.Get(auth.WatchKey(d.ID, proposal)) == nil):
			return "the rows of " + Describe(cat, o) + " have been changed"
		}
	}
	return ""
}

// Diverged returns how a script now uses other objects than when it was proposed, as after a new
// one has hidden a name, or "". timed is Usage.Timed.
func (c Context) Diverged(cat *catalog.Catalog, then, now Dependencies, timed bool) string {
	for _, d := range now {
		i, found := slices.BinarySearchFunc(then, d.ID, func(e Dependency, id uint32) int {
			return cmp.Compare(e.ID, id)
		})
		o := cat.Object(d.ID)
		// Rows that it takes as of its time can lead it to joint relations that its trial did not read.
		if !found || !then.Legacy() && d.WatchesRows() && !then[i].WatchesRows() &&
			!(timed && c.Collective(o.Owner())) {
			return "it would now use or change " + Describe(cat, o)
		}
	}
	if then.Legacy() && !slices.Equal(then, now) ||
		len(then) != len(now) && then[0].Storage != incomplete {
		return "its names now refer to other objects"
	}
	return ""
}

// StateLapsed is the SQLSTATE of a proposal whose dependencies have changed.
const StateLapsed = "55000"

// Lapsed returns the rejection of a proposal that has lapsed, or nil if cause is "".
func Lapsed(proposal int64, cause string) *tx.Reject {
	if cause == "" {
		return nil
	}
	rej := tx.RejectSQL(StateLapsed, fmt.Sprintf("proposal %d has lapsed: %s", proposal, cause))
	rej.Hint = "Propose it again."
	if strings.HasPrefix(cause, "the rows") {
		rej.Hint += " If they keep changing, read them through a joint materialized view, in a script " +
			"that has a time."
	}
	return rej
}
