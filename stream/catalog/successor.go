package catalog

import (
	"fmt"
	"math"
	"slices"

	"weir/internal/invariant"
)

// A view that gets another query goes on to answer by the old one while the rows of the new one are
// made. Until then the new definition is a relation beside it, its successor. Every view that reads
// the view has a successor too:
//
//	v          answers    SuccessorOf(v)          is being filled
//	v_errors              SuccessorOf(v_errors)
//	w          reads v    SuccessorOf(w)          reads SuccessorOf(v)
//
// Successors have no names. Their inputs are written as they will be: w's has v among them.
//
// Invariant: what reads a view with a successor, today or by its next definition, has one too.

// successorBit marks the id of a successor. Where a network has given out ids that have it already,
// no view gets a successor.
const successorBit = 1 << 31

// SuccessorOf is the id of what succeeds a view or its error relation.
func SuccessorOf(id uint32) uint32 { return id | successorBit }

// Succeeds is the id of what a relation succeeds, or its own if it is no successor.
func Succeeds(id uint32) uint32 { return id &^ successorBit }

// IDsLeft is how many ids can be given out yet.
func (c *Catalog) IDsLeft() uint32 {
	if len(c.successors) > 0 {
		return successorBit - c.next
	}
	return math.MaxUint32 - c.next
}

// CanSucceed reports whether views can have successors, and n relations be created beside them.
func (c *Catalog) CanSucceed(n uint32) bool { return c.next <= successorBit-n }

// successor is r, the next definition of a view or of its error relation, as a relation beside it.
func successor(r *Relation) *Relation {
	s := *r
	s.ID, s.Of = SuccessorOf(r.ID), SuccessorOf(r.Of)
	if r.Kind == View {
		s.Kind, s.Of = Successor, r.ID
	}
	return &s
}

// inPlace is a successor as it is once it has taken its place.
func inPlace(s *Relation) *Relation {
	r := *s
	r.ID, r.Of = Succeeds(s.ID), Succeeds(s.Of)
	if s.Kind == Successor {
		r.Kind, r.Of = View, 0
	}
	return &r
}

// Next returns the catalog as it is once all successors have taken their places, c itself if there
// are none. Definitions are bound over it, queries over c.
func (c *Catalog) Next() *Catalog {
	if len(c.successors) == 0 {
		return c
	}
	next := c.Clone()
	next.successors = map[uint32]*Relation{}
	for _, s := range c.allSuccessors() {
		r := inPlace(s)
		next.byID[r.ID], next.byName[r.Named()] = r, r
		next.moveIndexes(s.ID)
	}
	return next
}

// moveIndexes puts the indexes of a successor in the place of those of its view.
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

// Succeed notes r, the next definition of a view, as its successor, and successors of all views
// that read it. It returns them, each followed by its error relation, inputs before those that read
// them. They take the places of earlier successors. The indexes of the views have successors too,
// with ids of their own. Like other changes of a catalog it is for a clone.
func (c *Catalog) Succeed(r *Relation) []*Relation {
	next := c.Next()
	if next == c {
		next = c.Clone()
	}
	next.Replace(r)
	var out []*Relation
	for _, v := range slices.Backward(append(next.Dependents(r.ID), r)) {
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

// ReadsNext reports whether a view reads one that has a successor.
func (c *Catalog) ReadsNext(r *Relation) bool {
	return slices.ContainsFunc(r.Inputs, func(in uint32) bool {
		return c.successors[SuccessorOf(in)] != nil
	})
}

// Successors returns the successors of views, each after those that it reads.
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

// Replacements returns the successors of views in groups that take their places together, as they
// or their views read one another.
func (c *Catalog) Replacements() (out [][]*Relation) {
	for _, s := range c.Successors() {
		group := []*Relation{s}
		out = slices.DeleteFunc(out, func(g []*Relation) bool {
			joins := slices.ContainsFunc(g, func(o *Relation) bool { return c.joined(s, o) })
			if joins {
				group = append(g, group...)
			}
			return joins
		})
		out = append(out, group)
	}
	return out
}

// joined reports whether a successor reads an earlier one, or one of their views the other.
func (c *Catalog) joined(s, o *Relation) bool {
	isS := func(in uint32) bool { return in == s.Of || c.byID[in].Of == s.Of } // or its errors
	isO := func(in uint32) bool { return in == o.Of || c.byID[in].Of == o.Of }
	return slices.ContainsFunc(slices.Concat(s.Inputs, c.byID[s.Of].Inputs), isO) ||
		slices.ContainsFunc(c.byID[o.Of].Inputs, isS)
}

// Promote puts a successor and its error relation in the places of what they succeed. It returns
// them as they are from now on, the view first.
func (c *Catalog) Promote(s *Relation) []*Relation {
	var out []*Relation
	for _, n := range append([]*Relation{s}, c.Derived(s.ID)...) {
		invariant.Check(c.successors[n.ID] == n, "relation %d is no successor", n.ID)
		c.moveIndexes(n.ID)
		delete(c.successors, n.ID)
		r := inPlace(n)
		c.byID[r.ID], c.byName[r.Named()] = r, r
		out = append(out, r)
	}
	return out
}

// dropSuccessor removes the successor of a view that is dropped, and returns it with its error
// relation.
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

// allSuccessors are those of views and of error relations, in ascending order of ids.
func (c *Catalog) allSuccessors() []*Relation {
	out := make([]*Relation, 0, len(c.successors))
	for _, id := range sortedIDs(c, c.successors) {
		out = append(out, c.successors[id])
	}
	return out
}

// checkSuccessors judges successors as they stand in the ledger.
func (c *Catalog) checkSuccessors() error {
	for _, s := range c.allSuccessors() {
		n := inPlace(s)
		if r := c.byID[n.ID]; r == nil || r.Named() != n.Named() || n.Kind != r.Kind || n.Of != r.Of {
			return fmt.Errorf("catalog: successor %d (%q) succeeds no view", n.ID, s.Name)
		}
	}
	return nil
}
