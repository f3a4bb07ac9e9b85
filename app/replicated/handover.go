package replicated

import (
	"slices"

	"weir/app/sysunits"
	"weir/app/units"
	"weir/ledger"
	"weir/protocol"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/engine"
)

// Running reports whether a view is maintained and up to date with its inputs. It is then live,
// unless one of those is handing over.
func (x *State) Running(id uint32) bool {
	st := x.Status[id]
	return st != nil && (st.State == catalog.Live || st.Reason == sysunits.ReasonHandover)
}

// Unsettled reports whether a successor has yet to inherit operators or to hand over rows.
func (x *State) Unsettled(s *catalog.Relation) bool {
	return s.Inherits() != nil || x.Engine.Owes(s.ID)
}

// Settled reports whether a group of successors that is Ready can be swapped in without the readers
// of their views noticing.
func (x *State) Settled(group []*catalog.Relation) bool {
	return !slices.ContainsFunc(group, func(s *catalog.Relation) bool {
		old := x.Catalog.ByID(s.Of)
		rekeyed := s.Reshapes(old) || len(s.Key) == 0 &&
			(len(s.Columns) != len(old.Columns) || s.OrderColumns() != old.OrderColumns())
		return x.Unsettled(s) || s.HandsOver() && rekeyed && x.Engine.PartlyRead(s.Of)
	})
}

// Reshaping reports whether a successor hands over rows without storing them in its view.
func (x *State) Reshaping(s *catalog.Relation) bool {
	return s.HandsOver() && s.Reshapes(x.Catalog.ByID(s.Of))
}

// Outdated reports whether the stored rows of a view may differ from those that its readers have.
func (x *State) Outdated(view uint32) bool {
	s := x.Catalog.ByID(catalog.SuccessorOf(view))
	return s != nil && x.Replaced(view) && x.Reshaping(s) &&
		(s.Switching() || protocol.For(s.DefinedUnder()).Has(legacy.SuspensionStopsSwitch))
}

// OperatorUnit returns the unit that stores a stream of the engine.
func (x *State) OperatorUnit(id engine.StreamID) ledger.Unit {
	return operatorUnit(x.Relations[id.Relation].Def, id.Stream)
}

func operatorUnit(def *catalog.Relation, stream int) ledger.Unit {
	name := def.StateName(stream)
	return units.Operator(name.Storage, int(name.Number))
}

// InheritStates calls engine.Engine.Inherit, and returns the names that the successor's definition
// must now give its states, or nil if it has failed.
func (x *State) InheritStates(s *catalog.Relation) (names []catalog.StateName) {
	from, gone := x.Engine.Inherit(s.ID)
	for _, id := range gone {
		x.droppedStates = append(x.droppedStates, x.OperatorUnit(id))
	}
	for _, id := range from {
		names = append(names, x.Relations[id.Relation].Def.StateName(id.Stream))
	}
	return names
}

// InheritCompleteFrom gives a successor that inherits operators the offsets of its view for the
// inputs of which it reads no rows itself, or all those that it needs.
func (x *State) InheritCompleteFrom(s *catalog.Relation) {
	old, was := x.Catalog.ByID(s.Of), x.Status[s.Of].CompleteFrom
	now := x.Status[s.ID].CompleteFrom
	x.Status[s.ID].CompleteFrom = nil
	for i, in := range s.Inputs {
		at := uint64(0)
		if k := slices.Index(old.Inputs, in); k >= 0 && was != nil {
			at = was[k]
		}
		if now != nil && (s.Inherits().Partial || x.Catalog.ByID(x.Source(in)).Kind == catalog.View) {
			at = max(at, now[i])
		}
		x.RaiseInputCompleteFrom(s, i, at)
	}
}

// FollowCompleteFrom updates the offsets of the views above a view that has been replaced. They now
// reflect exactly what its new rows do.
func (x *State) FollowCompleteFrom(id uint32) {
	for _, def := range slices.Backward(x.Catalog.Dependents(id)) {
		st := x.Status[def.ID]
		was, now := st.CompleteFrom, x.CompleteFrom(def)
		st.CompleteFrom, x.Touched[def.ID] = nil, true
		for i, in := range def.Inputs {
			from := was
			if x.Catalog.ByID(x.Source(in)).Kind == catalog.View {
				from = now
			}
			if from != nil {
				x.RaiseInputCompleteFrom(def, i, from[i])
			}
		}
	}
}

// LastLostArrival returns an upper bound of the block time at which the expired and erased rows of
// a stream arrived. now is the current block time.
func (x *State) LastLostArrival(stream uint32, now int64) int64 {
	s := x.Segments[stream]
	if s == nil || len(s.List) == 0 {
		return now
	}
	last := s.List[0].Began
	for _, e := range s.Erased {
		last = max(last, e.At)
	}
	return last
}
