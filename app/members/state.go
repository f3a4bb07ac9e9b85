package members

import (
	"bytes"

	"weir/app/lane"
	"weir/app/replicated"
	"weir/app/table"
	"weir/app/tx"
	"weir/internal/invariant"
	"weir/protocol/legacy"
	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/fn"
	"weir/stream/plan"
	"weir/stream/row"
	"weir/stream/sql"
	"weir/stream/value"
)

// State is this package's view of the replicated state during a block. Writes go to the overlays
// immediately, and are rolled back with them if the transaction is rejected. Views see the writes
// only after Deltas.
type State struct {
	*replicated.State
	Auth  *replicated.Overlay // roles, keys and privileges
	Lanes lane.Reader         // of producers
	// ServerOwnedBy returns the name of a server that a role owns, or "".
	ServerOwnedBy func(role string) string
	// Defined is the catalog including the transaction's DDL so far, which Catalog gets only on
	// acceptance.
	Defined *catalog.Catalog
	// Scope is joint.Context.Scope.
	Scope func(catalog.Object) bool
	// Domain returns the signature domain of the network.
	Domain func() tx.Domain
	Height int64
	Now    int64 // block time, in Unix microseconds
	// Overlay returns the rows of a relation.
	Overlay func(relation uint32) *replicated.Overlay
	// Bind binds one statement on behalf of the network.
	Bind func(text string) (sql.Statement, *tx.Reject)
	// Query evaluates a query over the current state.
	Query func(p plan.Node) ([][]value.Datum, *tx.Reject)
	// Agenda collects work for the end of the block.
	Agenda *Agenda
	// Notices are returned to the client that ran the statement.
	Notices []tx.Notice
	// Regrouped is set if the statement has changed the groups of a role. Regranted then lists the
	// relations whose readers may have changed.
	Regrouped bool
	Regranted []uint32
	// Inherit transfers the relations and functions of dropped roles to the network.
	Inherit func(gone []string)
	// Budget is charged for reads; nil means unlimited.
	Budget *batch.Budget
	// Calls meters the function calls in arguments; nil means unmetered.
	Calls *fn.Meter

	// Executor runs proposed statements. It is nil outside blocks, where they are not tried.
	Executor Executor

	settings value.Settings // of the current statement
	writers  []*table.Writer
	writerOf map[*Table]*table.Writer
	deferred []func() // run once the transaction is accepted
}

// mustSucceed asserts that a change made by the system itself was not rejected.
func (s *State) mustSucceed(rej *tx.Reject) {
	invariant.Check(rej == nil, "a change of the system tables is refused: %v", rej)
}

// Deltas runs the deferred actions and passes the deltas of the system tables to stage. It must be
// called only once the changes can no longer be rejected.
func (s *State) Deltas(stage func(relation uint32, delta *batch.Batch)) {
	for _, f := range s.deferred {
		f()
	}
	s.deferred = nil
	for _, w := range s.writers {
		w.Deltas(stage)
	}
	s.writers, s.writerOf = nil, nil
}

func (s *State) writer(t *Table) *table.Writer {
	w := s.writerOf[t]
	if w == nil {
		w = table.NewWriter(s.relation(t), s.overlay(t), s.Now)
		if t == &Scripts || t == &Definitions { // they have long texts
			w.SetEnv(fn.Env{Now: s.Now, Limits: fn.StoredLimits})
		}
		if s.writerOf == nil {
			s.writerOf = map[*Table]*table.Writer{}
		}
		s.writerOf[t], s.writers = w, append(s.writers, w)
	}
	return w
}

// Row returns the row with the given key, or nil.
func (s *State) Row(t *Table, key ...value.Datum) []value.Datum {
	entry := s.overlay(t).Get(row.AppendKeyDatums(nil, key))
	if entry == nil {
		return nil
	}
	return s.decode(t, entry)
}

// Rows returns the rows whose key starts with prefix, in key order.
func (s *State) Rows(t *Table, prefix ...value.Datum) (out [][]value.Datum) {
	from := row.AppendKeyDatums(nil, prefix)
	s.overlay(t).Scan(from, nil, func(key, entry []byte) bool {
		if !bytes.HasPrefix(key, from) {
			return false
		}
		out = append(out, s.decode(t, entry))
		return true
	})
	if !s.Rules.Has(legacy.UnmeteredSystemScans) {
		s.Budget.Take(int64(len(out)))
	}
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

// has reports whether the protocol version has a table.
func (s *State) has(t *Table) bool { return s.Rules.Supports(t.Since) }

// CountOf returns the number of rows whose key starts with the given values.
func (s *State) CountOf(t *Table, key ...value.Datum) int {
	n := len(s.overlay(t).Keys(row.AppendKeyDatums(nil, key)))
	s.pay(n)
	return n
}

// pay charges the budget for reading entries.
func (s *State) pay(entries int) { s.Budget.Take(1 + int64(entries/entriesPerUnit)) }

// entriesPerUnit is the number of entries that can be read for one unit of work.
const entriesPerUnit = 10

// tryPut is like Put, but returns a rejection. It is for rows with user-supplied texts, which may
// be too long.
func (s *State) tryPut(t *Table, row ...value.Datum) *tx.Reject {
	return s.writer(t).Insert(row, true)
}

// Put inserts or replaces a row.
func (s *State) Put(t *Table, row ...value.Datum) {
	rej := s.tryPut(t, row...)
	invariant.Check(rej == nil, "a row of %s is refused: %v", t.Name, rej)
}

// Delete deletes the row with the given key, if it exists.
func (s *State) Delete(t *Table, key ...value.Datum) {
	if old := s.Row(t, key...); old != nil {
		rej := s.writer(t).Delete(old)
		invariant.Check(rej == nil, "a row of %s cannot be deleted: %v", t.Name, rej)
	}
}
