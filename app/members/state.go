package members

import (
	"bytes"

	"weir/app/lane"
	"weir/app/replicated"
	"weir/app/table"
	"weir/app/tx"
	"weir/internal/invariant"
	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/row"
	"weir/stream/sql"
	"weir/stream/value"
)

// State is agreed state as the block has it so far. What is written through it is in the overlays
// at once, and taken back with them if a transaction is refused; views see it with Deltas.
type State struct {
	*replicated.State
	Auth  *replicated.Overlay // roles, keys and rights
	Lanes lane.Reader         // of producers
	// Defined is the catalog with the definitions of the body so far, which Catalog gets only later.
	Defined *catalog.Catalog
	// Domain is what signatures are bound to.
	Domain func() tx.Domain
	Height int64
	Now    int64 // block time, microseconds since 1970 UTC
	// Overlay has the rows of a relation.
	Overlay func(relation uint32) *replicated.Overlay
	// Bind binds one statement in the name of the network.
	Bind func(text string) (sql.Statement, *tx.Reject)
	// Query answers a query over the state so far.
	Query func(p plan.Node) ([][]value.Datum, *tx.Reject)
	// Agenda collects what the end of the block has to do.
	Agenda *Agenda
	// Notices are for whoever runs the statement.
	Notices []tx.Notice
	// Inherit gives the relations and functions of roles that are gone to the network itself.
	Inherit func(gone []string)
	// Budget pays for what is read; nil: it has no end.
	Budget *batch.Budget
	// Calls counts those of functions in arguments; nil: nobody does.
	Calls *expr.Meter

	writers []*table.Writer
	of      map[*Table]*table.Writer
	then    []func() // what follows once nothing can be refused any more
}

// sure checks that a change of the system's own was not refused.
func (s *State) sure(rej *tx.Reject) {
	invariant.Check(rej == nil, "a change of the system tables is refused: %v", rej)
}

// Deltas hands over which rows of the system tables left and came, and does what follows from what
// was written. So it comes when nothing is refused any more.
func (s *State) Deltas(stage func(relation uint32, delta *batch.Batch)) {
	for _, f := range s.then {
		f()
	}
	s.then = nil
	for _, w := range s.writers {
		w.Deltas(stage)
	}
	s.writers, s.of = nil, nil
}

func (s *State) writer(t *Table) *table.Writer {
	w := s.of[t]
	if w == nil {
		w = table.NewWriter(s.relation(t), s.overlay(t), s.Now)
		if s.of == nil {
			s.of = map[*Table]*table.Writer{}
		}
		s.of[t], s.writers = w, append(s.writers, w)
	}
	return w
}

// Row is the row with a key, nil if there is none.
func (s *State) Row(t *Table, key ...value.Datum) []value.Datum {
	entry := s.overlay(t).Get(row.AppendKeyDatums(nil, key))
	if entry == nil {
		return nil
	}
	return s.decode(t, entry)
}

// Rows are those whose key begins with some values, in the order of the key.
func (s *State) Rows(t *Table, prefix ...value.Datum) (out [][]value.Datum) {
	from := row.AppendKeyDatums(nil, prefix)
	s.overlay(t).Scan(from, nil, func(key, entry []byte) bool {
		if !bytes.HasPrefix(key, from) {
			return false
		}
		out = append(out, s.decode(t, entry))
		return true
	})
	return out
}

func (s *State) overlay(t *Table) *replicated.Overlay { return s.Overlay(s.relation(t).Def.ID) }

func (s *State) decode(t *Table, entry []byte) []value.Datum {
	_, vals, err := s.relation(t).Shape.DecodeEntry(entry)
	invariant.Check(err == nil, "a row of %s is broken: %v", t.Name, err)
	return vals
}

func (s *State) relation(t *Table) *replicated.Relation {
	def := s.Catalog.Lookup(t.Name)
	invariant.Check(def != nil, "the network has no table %s", t.Name)
	return s.Relations[def.ID]
}

// CountOf is how many rows begin with parts of the key.
func (s *State) CountOf(t *Table, key ...value.Datum) int {
	n := len(s.overlay(t).Keys(row.AppendKeyDatums(nil, key)))
	s.pay(n)
	return n
}

// pay pays for what was read.
func (s *State) pay(entries int) { s.Budget.Take(1 + int64(entries/entriesPerUnit)) }

// entriesPerUnit is how many entries of agreed state cost a unit of work to read.
const entriesPerUnit = 10

// tryPut is Put for a row with texts of any length, which a statement has given.
func (s *State) tryPut(t *Table, row ...value.Datum) *tx.Reject {
	return s.writer(t).Insert(row, true)
}

// Put writes a row, in the place of one with its key.
func (s *State) Put(t *Table, row ...value.Datum) {
	rej := s.tryPut(t, row...)
	invariant.Check(rej == nil, "a row of %s is refused: %v", t.Name, rej)
}

// Delete removes the row with a key, if there is one.
func (s *State) Delete(t *Table, key ...value.Datum) {
	if old := s.Row(t, key...); old != nil {
		rej := s.writer(t).Delete(old)
		invariant.Check(rej == nil, "a row of %s cannot be deleted: %v", t.Name, rej)
	}
}
