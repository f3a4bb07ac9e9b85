package writeset

import (
	"encoding/binary"
	"slices"

	"weir/app/tx"
	"weir/app/units"
	"weir/ledger"
	"weir/ledger/eventlog"
	"weir/ledger/proof"
	"weir/stream/catalog"
	"weir/stream/plan"
	"weir/stream/value"
)

// Screen stands between a write set and stored data, for statements that run with more rights than
// the one who learns their outcome: plans, previews and the trials of scripts. It works on units,
// so it sees every scan, whichever statement, constraint, view or routine causes it.
type Screen struct {
	// Hidden maps the units that appear empty to the ids of their relations and models.
	Hidden map[ledger.Unit]uint32
	// Opened, if it is not nil, collects all units that are opened.
	Opened map[ledger.Unit]bool
	// Reached is the last hidden object that a statement has tried to read, or 0.
	Reached uint32
	// Visible, if it is not nil, has what queries get from the hidden relations other than tables.
	Visible map[uint32][][]value.Datum
}

// UseScreen puts a screen in place until remove is called. What has been written to hidden
// relations meanwhile is lost, so the caller must undo the statements that have reached one.
func (s *State) UseScreen(screen *Screen) (remove func()) {
	base, first := s.Base, len(s.order)
	s.screen, s.Base = screen, screenedBase{base, screen}
	return func() {
		s.screen, s.Base = nil, base
		s.forgetOverlays(first, standIn)
	}
}

// standIn is set in the id of the empty unit that replaces a hidden one. No storage id has it.
const standIn = 1 << 60

// pass returns the unit to open instead of u. The screen may be nil.
func (c *Screen) pass(u ledger.Unit) ledger.Unit {
	if c == nil {
		return u
	}
	if c.Opened != nil {
		c.Opened[u] = true
	}
	if id := c.Hidden[u]; id != 0 {
		c.Reached = id
		binary.BigEndian.PutUint64(u[1:], u.ID()|standIn)
	}
	return u
}

// hides reports whether a relation or a model is hidden. The screen may be nil.
func (c *Screen) hides(id uint32) bool { return c != nil && c.Hidden[ownUnit(id)] != 0 }

// ownUnit stands for what an object has in system units: its counters, or the weights of a model.
func ownUnit(id uint32) ledger.Unit { return proof.NewUnit(units.KindMeta, uint64(id), 0) }

// ReachedHidden reports whether a hidden relation has appeared empty.
func (s *State) ReachedHidden() bool { return s.screen != nil && s.screen.Reached != 0 }

// screenModels rejects the calls of hidden models, for which nothing empty can stand in.
func (s *State) screenModels(functions []plan.Reading) *tx.Reject {
	for _, f := range functions {
		if u := ownUnit(f.Relation); s.screen.pass(u) != u {
			return tx.RejectSQL("42501", "permission denied: the statement cannot be tried, because "+
				"you cannot use model "+s.Catalog().FunctionByID(f.Relation).Name)
		}
	}
	return nil
}

type screenedBase struct {
	Base
	screen *Screen
}

// Reader implements Base.
func (b screenedBase) Reader(u ledger.Unit) ledger.Reader { return b.Base.Reader(b.screen.pass(u)) }

// Log implements Base.
func (b screenedBase) Log(u ledger.Unit) *eventlog.Log {
	if b.screen.pass(u) != u {
		return eventlog.New(nil)
	}
	return b.Base.Log(u)
}

// HiddenUnits returns Screen.Hidden for the objects of a catalog that mayRead rejects. If among is
// not nil, objects without one of those units are left out.
func HiddenUnits(
	cat *catalog.Catalog, among map[ledger.Unit]bool, mayRead func(id uint32) bool,
) map[ledger.Unit]uint32 {
	hidden := map[ledger.Unit]uint32{}
	// The readers of a table can read its sequences.
	add := func(id, table uint32, list []ledger.Unit) {
		if among != nil && !slices.ContainsFunc(list, func(u ledger.Unit) bool { return among[u] }) ||
			mayRead(id) || table != 0 && mayRead(table) {
			return
		}
		for _, u := range list {
			hidden[u] = id
		}
	}
	indexes := map[uint32][]ledger.Unit{}
	for _, x := range cat.Indexes(0) {
		indexes[x.Of] = append(indexes[x.Of], units.Index(x.ID))
	}
	for _, r := range cat.All() {
		switch {
		case r.System() || r.Kind == catalog.PlainView:
		case r.Sequence != nil:
			add(r.ID, r.Sequence.Table, []ledger.Unit{ownUnit(r.ID)})
		default:
			add(r.ID, 0, append(unitsOf(r), indexes[r.ID]...))
		}
	}
	for _, f := range cat.Functions("") {
		if f.IsModel() {
			add(f.ID, 0, []ledger.Unit{ownUnit(f.ID)})
		}
	}
	return hidden
}

// unitsOf returns the units that have values of a relation's rows, except for its indexes.
func unitsOf(r *catalog.Relation) []ledger.Unit {
	list := []ledger.Unit{ownUnit(r.ID), units.Log(r.ID)}
	if r.Stored() {
		list = append(list, units.RowsOf(r))
	}
	for _, u := range r.Uniques {
		list = append(list, units.Constraint(r, u.ID))
	}
	for _, f := range r.References {
		list = append(list, units.Constraint(r, f.ID))
	}
	return list
}

// HiddenFromRole is HiddenUnits for the current role and privileges. It charges nothing, and
// returns the work instead.
func (s *State) HiddenFromRole(among map[ledger.Unit]bool) (_ map[ledger.Unit]uint32, work int64) {
	budget := s.Budget
	s.Budget = nil
	defer func() { s.Budget = budget }()
	r := s.Readers(s.Catalog())
	hidden := HiddenUnits(r.Catalog, among, func(id uint32) bool {
		return r.Check(s.Member.Role, []plan.Reading{{Relation: id}}) == nil
	})
	return hidden, r.Visited
}
