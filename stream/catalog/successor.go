package catalog

import (
	"math"
	"slices"

	"weir/internal/invariant"
	"weir/internal/txt"
)

// When the query of a view is replaced, the view continues to serve reads with its old query while
// the new one is backfilled. Until the swap, the new definition is a shadow relation called the
// view's successor. A view above it that must be rebuilt gets a successor too:
//
//	v          serves reads    SuccessorOf(v)          is being backfilled
//	v_errors                   SuccessorOf(v_errors)
//	w          reads v         SuccessorOf(w)          reads SuccessorOf(v)
//
// Successors cannot be looked up by name. Their inputs are recorded as they will be after the swap,
// so the successor of w lists v as an input.
//
// Invariant: a view that reads one with a successor, whether by its current or its next definition,
// has a successor too, unless that of its input HandsOver. A successor never reads the old rows.

// successorBit is set in the id of a successor. In a network whose ordinary ids have reached this
// bit, no view can get a successor.
const successorBit = 1 << 31

// SuccessorOf returns the id of the successor of a view or of an error relation.
func SuccessorOf(id uint32) uint32 { return id | successorBit }

// Succeeds returns the id of the relation that a successor will replace. For any other relation it
// returns id unchanged.
func Succeeds(id uint32) uint32 { return id &^ successorBit }

// IDsLeft returns the number of ids that can still be allocated.
func (c *Catalog) IDsLeft() uint32 {
	if len(c.successors) > 0 {
		return successorBit - c.next
	}
	return math.MaxUint32 - c.next
}

// CanSucceed reports whether enough ids remain below successorBit to use successors and create n
// more relations.
func (c *Catalog) CanSucceed(n uint32) bool { return c.next <= successorBit-n }

// successor converts r, the next definition of a view or of its error relation, into a successor.
func successor(r *Relation) *Relation {
	s := *r
	s.ID, s.Of = SuccessorOf(r.ID), SuccessorOf(r.Of)
	if r.Kind == View {
		s.Kind, s.Of = Successor, r.ID
	}
	return &s
}

// promoted returns the definition that successor s will have after the swap.
func promoted(s *Relation) *Relation {
	r := *s
	r.ID, r.Of = Succeeds(s.ID), Succeeds(s.Of)
	if s.Kind == Successor {
		r.Kind, r.Of = View, 0
	}
	if s.HandsOver() || s.Inherits() != nil {
		r.Options = s.Options.With(optionHandsOver, "").With(optionInherits, "")
	}
	return &r
}

// Next returns the catalog as it will be once all successors have been swapped in, or c itself if
// there are none. Definitions are bound against that catalog, and queries against c.
func (c *Catalog) Next() *Catalog {
	if len(c.successors) == 0 {
		return c
	}
	next := c.Clone()
	next.successors = map[uint32]*Relation{}
	for _, s := range c.allSuccessors() {
		r := promoted(s)
		next.store(r)
		next.moveIndexes(s.ID)
	}
	return next
}

// moveIndexes replaces the indexes of a view with those of its successor, whose id is given.
func (c *Catalog) moveIndexes(id uint32) {
	to := Succeeds(id)
	for _, x := range c.Indexes(to) {
		c.DropIndex(x.ID)
	}
	for _, x := range c.Indexes(id) {
		moved := *x
		moved.Of = to
		c.putIndex(&moved, x.schema)
	}
}

// Succeed records r, the next definition of a view, as the view's successor, and creates successors
// for all views that read it. These replace any earlier successors. It returns them in dependency
// order, inputs first, each followed by its error relation. The indexes of the views are copied to
// the successors under new ids. Like every mutation, Succeed must be called on a clone of the
// catalog.
func (c *Catalog) Succeed(r *Relation) []*Relation {
	next := c.Next()
	if next == c {
		next = c.Clone()
	}
	next.Replace(r)
	views := append(next.Dependents(r.ID), r)
	slices.Reverse(views)
	return c.succeed(next, views)
}

// succeed creates successors for views of the catalog next, which are in dependency order.
func (c *Catalog) succeed(next *Catalog, views []*Relation) (out []*Relation) {
	for _, v := range views {
		for _, n := range append([]*Relation{v}, next.Derived(v.ID)...) {
			out = append(out, successor(n))
		}
	}
	for _, s := range out {
		for _, x := range c.Indexes(s.ID) {
			c.DropIndex(x.ID)
		}
		c.successors[s.ID] = s
		for _, x := range next.Indexes(Succeeds(s.ID)) {
			n := *x
			n.ID, n.Of = c.next, s.ID
			c.next++
			c.putIndex(&n, x.schema)
		}
	}
	return out
}

// ReadsNext reports whether any input of r has a successor.
func (c *Catalog) ReadsNext(r *Relation) bool {
	return slices.ContainsFunc(r.Inputs, func(in uint32) bool {
		return c.successors[SuccessorOf(in)] != nil
	})
}

// Successors returns the successors of views in dependency order, inputs first.
func (c *Catalog) Successors() (out []*Relation) {
	if len(c.successors) == 0 {
		return nil
	}
	all, _ := c.Next().InOrder()
	for _, r := range all {
		if s := c.successors[SuccessorOf(r.ID)]; s != nil && s.Kind == Successor {
			out = append(out, s)
		}
	}
	return out
}

// Replacements partitions the successors of views into groups that must be swapped in atomically,
// because the successors or their views read one another.
func (c *Catalog) Replacements() (out [][]*Relation) {
	readBy := map[uint32][]uint32{} // for a view, the earlier replaced views that read it
	for _, s := range c.Successors() {
		old := c.sources(c.byID[s.Of].Inputs)
		joined := map[uint32]bool{}
		for _, view := range slices.Concat(c.sources(s.Inputs), old, readBy[s.Of]) {
			if c.successors[SuccessorOf(view)] != nil {
				joined[view] = true
			}
		}
		for _, view := range old {
			readBy[view] = append(readBy[view], s.Of)
		}
		group := []*Relation{s}
		if len(joined) > 0 {
			out = slices.DeleteFunc(out, func(g []*Relation) bool {
				joins := slices.ContainsFunc(g, func(o *Relation) bool { return joined[o.Of] })
				if joins {
					group = append(g, group...)
				}
				return joins
			})
		}
		out = append(out, group)
	}
	return out
}

// ReplacementOf returns the group of Replacements that has the successor of a view, or nil.
func (c *Catalog) ReplacementOf(view uint32) []*Relation {
	for _, group := range c.Replacements() {
		if slices.ContainsFunc(group, func(s *Relation) bool { return s.Of == view }) {
			return group
		}
	}
	return nil
}

// Cancel removes a group of successors. It returns them, each followed by its error relation.
func (c *Catalog) Cancel(group []*Relation) (gone []*Relation) {
	for _, s := range group {
		gone = append(gone, c.dropSuccessor(s.Of)...)
	}
	return gone
}

// sources returns the inputs, and the relations that they belong to.
func (c *Catalog) sources(inputs []uint32) (out []uint32) {
	for _, in := range inputs {
		if out = append(out, in); c.byID[in].Of != 0 {
			out = append(out, c.byID[in].Of)
		}
	}
	return out
}

// Promote swaps in a successor and its error relation for the relations that they replace. It
// returns the resulting definitions, the view first.
func (c *Catalog) Promote(s *Relation) []*Relation {
	var out []*Relation
	for _, n := range append([]*Relation{s}, c.Derived(s.ID)...) {
		invariant.Check(c.successors[n.ID] == n, "relation %d is no successor", n.ID)
		c.moveIndexes(n.ID)
		delete(c.successors, n.ID)
		r := promoted(n)
		c.store(r)
		out = append(out, r)
	}
	return out
}

// dropSuccessor removes the successor of a view that is being dropped. It returns the successor and
// its error relation.
func (c *Catalog) dropSuccessor(id uint32) []*Relation {
	s := c.successors[SuccessorOf(id)]
	if s == nil {
		return nil
	}
	out := append([]*Relation{s}, c.Derived(s.ID)...)
	for _, n := range out {
		delete(c.successors, n.ID)
	}
	for _, x := range c.Indexes(s.ID) {
		c.DropIndex(x.ID)
	}
	return out
}

// allSuccessors returns the successors of both views and error relations, in ascending order of
// ids.
func (c *Catalog) allSuccessors() []*Relation {
	out := make([]*Relation, 0, len(c.successors))
	for _, id := range sortedIDs(c, c.successors) {
		out = append(out, c.successors[id])
	}
	return out
}

// checkSuccessors validates the successors that were read from the ledger.
func (c *Catalog) checkSuccessors() error {
	for _, s := range c.allSuccessors() {
		n := promoted(s)
		if r := c.byID[n.ID]; r == nil || r.Named() != n.Named() || n.Kind != r.Kind || n.Of != r.Of {
			return txt.Errorf("catalog: successor %d (%q) succeeds no view", n.ID, s.Name)
		}
	}
	return nil
}
