package joint

import (
	"encoding/binary"
	"fmt"
	"maps"
	"slices"
	"sort"

	"weir/app/auth"
	"weir/app/replicated"
	"weir/app/tx"
	"weir/internal/invariant"
	"weir/internal/txt"
	"weir/protocol"
	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/sql"
)

// Context is the state in which a transaction is validated.
type Context struct {
	Auth    *replicated.Overlay
	Network string        // the name of the network's own role
	Budget  *batch.Budget // may be nil
	Rules   protocol.Rules
	// Scope, if set, has the objects to which the names of the running script resolve.
	Scope func(catalog.Object) bool

	repinning *repinning // set during Repin
	readsOnly bool       // the names in a source exclude the tables to which it only adds rows
}

// Party returns who must approve a change of what a role owns: its organisation, or the role itself
// if that is a collective. It is "" for a role that belongs to nobody. What a dropped role has left
// behind is the network's.
func (c Context) Party(role string) string {
	i, err := auth.LoadInfo(c.Auth, role)
	if role == c.Network || tx.AsReject(err) != nil {
		return c.Network
	}
	invariant.Check(err == nil, "role %q cannot be read: %v", role, err)
	return i.Org
}

// Collective reports whether a role is a joint role or the network's own.
func (c Context) Collective(role string) bool {
	m, err := auth.LoadMembership(c.Auth, role)
	invariant.Check(err == nil, "role %q cannot be read: %v", role, err)
	return role == c.Network || m.Joint()
}

// pay charges for hashing or searching a definition.
func (c Context) pay(o catalog.Object) {
	const bytesPerUnit = 512
	size := len(o.SQL())
	if r := o.Relation; r != nil {
		size += 32 * len(r.Columns)
		for _, option := range r.Options {
			size += len(option.Value)
		}
	} else if f := o.Function; f != nil {
		size += len(f.Body) + f.Options.BindingBytes()
	}
	c.Budget.Charge(int64(2+size/bytesPerUnit), 0)
}

// Describe names an object for a message.
func Describe(cat *catalog.Catalog, o catalog.Object) string {
	return txt.Sprintf("%s %q", o.Kind(), cat.SchemaName(o.Named().Schema)+"."+o.Named().Name)
}

// closure visits the roots and what they depend on, breadth first, each once. visit gets an object
// and the one through which it was reached, and reports whether to follow all its dependencies.
// Otherwise only the types of its columns are followed. If ignores is not nil, it can exclude a
// dependency. closure returns the ids in ascending order.
func (c Context) closure(
	cat *catalog.Catalog, roots []uint32, ignores func(from, id uint32) bool,
	visit func(o, from catalog.Object) bool,
) []uint32 {
	type edge struct {
		id   uint32
		from catalog.Object
	}
	var queue []edge
	for _, id := range roots {
		queue = append(queue, edge{id: id})
	}
	enums, seen := enumIDs(cat), map[uint32]bool{}
	for ; len(queue) > 0; queue = queue[1:] {
		o := cat.Object(queue[0].id)
		if o.Derived() {
			o = cat.Object(o.Relation.Of)
		}
		if !o.Exists() || seen[o.ID()] || ignores != nil && ignores(queue[0].from.ID(), o.ID()) {
			continue
		}
		seen[o.ID()] = true
		all := visit(o, queue[0].from)
		// Until the switch, the old query of a view that is being replaced has effect too.
		for _, def := range slices.Compact([]catalog.Object{o, cat.Upcoming(o.ID())}) {
			c.pay(def)
			for _, id := range dependencies(def, enums, all) {
				queue = append(queue, edge{id, o})
			}
		}
		if all {
			for _, id := range c.lazyNames(cat, o) {
				queue = append(queue, edge{id, o})
			}
		}
	}
	return slices.Sorted(maps.Keys(seen))
}

func dependencies(o catalog.Object, enums map[int]uint32, all bool) (ids []uint32) {
	if all {
		ids = o.Reads()
	} else {
		ids = o.Types()
	}
	if f := o.Function; f != nil {
		for _, a := range slices.Concat(f.Args, f.Columns(), []catalog.Argument{{Type: f.Result}}) {
			ids = append(ids, enums[a.Type.EnumNumber()], enums[a.Type.ElemType().EnumNumber()])
		}
		return ids
	}
	for _, col := range o.Relation.Columns {
		for _, n := range []int{col.Type.EnumNumber(), col.Type.ElemType().EnumNumber()} {
			if n > 0 && !col.Dropped() {
				ids = append(ids, enums[n])
			}
		}
		if all {
			ids = append(ids, sql.DefaultSequences(col)...)
		}
	}
	if all || o.Relation.ActivePolicies() != "" { // they decide which rows a reader gets
		ids = append(ids, o.Relation.PolicyUses()...)
	}
	if all {
		for _, key := range o.Relation.References {
			ids = append(ids, key.Parent)
		}
		ids = append(ids, sql.Callees(o.Relation)...)
		for _, t := range o.Relation.Triggers() {
			ids = append(ids, t.Function)
		}
	}
	return ids
}

// pinned is the stored form of a set of pins: ascending ids of four bytes each.
type pinned []byte

func (p pinned) len() int        { return len(p) / 4 }
func (p pinned) at(i int) uint32 { return binary.BigEndian.Uint32(p[4*i:]) }

func (p pinned) has(id uint32) bool {
	i := sort.Search(p.len(), func(i int) bool { return p.at(i) >= id })
	return i < p.len() && p.at(i) == id
}

// Pins reports whether a collective owns an object, or has pinned it.
func (c Context) Pins(role string, id uint32) bool {
	return pinned(c.Auth.Get(auth.PinsKey(role))).has(id)
}

// PoliciesPinned reports whether the policies of a relation read anything, and are part of the
// rules of some collective.
func (c Context) PoliciesPinned(o catalog.Object) bool {
	return o.Relation.HasPolicyQueries() && slices.ContainsFunc(c.Auth.Keys(auth.PinsKey("")),
		func(key []byte) bool { return pinned(c.Auth.Get(key)).has(o.ID()) })
}

// Repin recomputes the pins of a collective at the end of a script that has changed the given
// objects. It returns the owners of the newly pinned objects, all of whom must have consented.
func (c Context) Repin(cat *catalog.Catalog, role string, changed []uint32) (
	owners []string, rej *tx.Reject,
) {
	old := pinned(c.Auth.Get(auth.PinsKey(role)))
	roots := cat.ObjectsOf(role)
	touched := func(id uint32) bool {
		_, found := slices.BinarySearch(changed, id)
		return found
	}
	if role == c.Network { // what it has inherited was never agreed on, and must pin nothing
		roots = slices.DeleteFunc(roots, func(id uint32) bool { return !touched(id) && !old.has(id) })
	}
	// An object that the script leaves alone gains no dependencies. Nobody has agreed on what has
	// since got a name in its source, or on the defaults of an input that has passed to a collective.
	settled := func(id uint32) bool { return old.has(id) && !touched(id) }
	ignores := func(from, id uint32) bool { return settled(from) && !old.has(id) && !touched(id) }
	c.Scope, c.repinning = nil, &repinning{role, old, touched}
	var now pinned
	for _, id := range c.closure(cat, roots, ignores, func(o, from catalog.Object) bool {
		if !old.has(o.ID()) && !(o.Relation != nil && o.Relation.System()) {
			owners = append(owners, o.Owner())
		}
		collective := c.Collective(o.Owner())
		if rej == nil && !collective && !o.Data() {
			rej = dependsOnOne(cat, from, o)
		}
		if f := o.Function; rej == nil && f != nil && f.Interpreted() && touched(f.ID) {
			rej = c.checkSearchPath(cat, o)
		}
		if collective && o.Relation != nil && !settled(o.ID()) {
			for _, key := range o.Relation.References { // its actions would change these rows
				if parent := cat.Object(key.Parent); rej == nil && !c.Collective(parent.Owner()) {
					rej = dependsOnOne(cat, o, parent)
				}
			}
			for _, id := range o.Relation.PolicyUses() { // its rows would decide who reads and writes
				used := cat.Object(id)
				if rej == nil && used.Relation != nil && used.Relation.Kind != catalog.Enum &&
					!c.Collective(used.Owner()) {
					rej = dependsOnOne(cat, o, used)
				}
			}
		}
		return collective
	}) {
		now = binary.BigEndian.AppendUint32(now, id)
	}
	if rej == nil && !slices.Equal(old, now) {
		c.Auth.Set(auth.PinsKey(role), now)
	}
	slices.Sort(owners)
	return slices.Compact(owners), rej
}

func dependsOnOne(cat *catalog.Catalog, joint, on catalog.Object) *tx.Reject {
	rej := tx.RejectSQL("42P17", txt.Sprintf("%s cannot depend on %s, which %q alone controls",
		Describe(cat, joint), Describe(cat, on), on.Owner()))
	rej.Hint = "Hand that over in the same script, with ALTER ... OWNER TO, or create a joint copy."
	return rej
}

// CheckPins rejects a statement that has changed the meaning of an object which a collective has
// pinned, unless the signer acts for that collective. changed is after.Changed(before).
func (c Context) CheckPins(
	before, after *catalog.Catalog, changed []uint32, signer auth.Member,
) (rej *tx.Reject) {
	changed = slices.DeleteFunc(slices.Clone(changed), func(id uint32) bool {
		return !before.Object(id).Exists()
	})
	if len(changed) == 0 {
		return nil
	}
	prefix := auth.PinsKey("")
	for _, key := range c.Auth.Keys(prefix) {
		role := string(key[len(prefix):])
		if role == signer.Role || slices.Contains(signer.Parties, role) {
			continue
		}
		pins := pinned(c.Auth.Get(key))
		c.Budget.Charge(int64(len(changed)/16), 0)
		for _, id := range changed {
			was, now := before.Upcoming(id), after.Upcoming(id)
			if pins.has(id) && (c.redefines(was, now) || c.renamesForRoutine(before, role, was, now)) {
				rej = tx.RejectSQL("42501", txt.Sprintf("%s is part of the rules of %q, and cannot be "+
					"changed or dropped without its approval", Describe(before, was), role))
				rej.Hint, rej.Needs = HintPropose(role), role
				return rej
			}
		}
	}
	return nil
}

// HintPropose tells how to change what a collective owns or has pinned.
func HintPropose(role string) string {
	return fmt.Sprintf("Propose the statement: weir vote propose --for %s, or CALL propose($$...$$, "+
		"role => '%[1]s').", role)
}

// redefines reports whether a change can affect the readers of an object. An organisation stays
// free to decide which rows its own relations have.
func (c Context) redefines(was, now catalog.Object) bool {
	c.pay(was)
	c.pay(now)
	if c.Collective(was.Owner()) {
		return was.Meaning() != now.Meaning() || was.Owner() != now.Owner()
	}
	return was.MeaningToReaders() != now.MeaningToReaders()
}
