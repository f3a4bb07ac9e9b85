package writeset

import (
	"weir/app/replicated"
	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/expr"
)

// What a metered budget pays for steps whose time grows with the network, not with the statement.
const (
	// statementWork is the fixed cost of a statement beside its planning.
	statementWork = 10
	// Each statement pays one unit more for so many relations, and for so many trees that the block
	// has touched.
	statementRelations = 64
	statementTrees     = 16
	// entryWork is the work of copying and searching one entry of the catalog for a definition.
	entryWork = 1
	// definitionWork is the work of defining a relation, beside one unit for each definitionBytes.
	definitionWork  = 50
	definitionBytes = 4
	// savepointBytes is what it costs to look at a savepoint, or to take back an operation.
	savepointBytes = 8
)

// ChargeStatement charges what any statement costs before it is bound.
func (s *State) ChargeStatement() {
	if s.Budget.Meters() {
		size := s.Catalog().Len()/statementRelations + len(s.order)/statementTrees
		s.Budget.Charge(statementWork+int64(size), 0)
	}
}

// NewCalls returns the meter for so many units of function calls.
func (s *State) NewCalls(most, all int64) *expr.Meter {
	m := expr.NewMeter(most, all).WithPatterns(s.X.Rules.MeteredPatterns)
	if m != nil {
		m.Detailed = s.X.Rules.MeteredExecution
	}
	return m
}

// ChargeDefinition charges for encoding, decoding, compiling and storing a definition of some size.
func (s *State) ChargeDefinition(size int) {
	s.Budget.Charge(definitionWork+int64(size/definitionBytes), batch.KeptWeight*int64(size))
}

// ChargeCatalog charges for looking through the catalog some times.
func (s *State) ChargeCatalog(times int64) {
	if s.Budget.Meters() {
		s.Budget.Charge(times*entryWork*int64(s.Catalog().Entries()), 0)
	}
}

// ChargeRebuild charges for deleting the rows of a view, with their index
// entries and its failed rows. It stops and returns false if there are more than limit; -1: no
// limit.
func (s *State) ChargeRebuild(view *catalog.Relation, limit int) bool {
	if !s.Budget.Meters() || s.X.Relations[view.ID] == nil {
		return true
	}
	trees, rows := 1+int64(len(s.X.Indexes[view.ID])), 0
	for _, r := range append(s.X.Catalog.Derived(view.ID), view) {
		s.reader(s.RowsOf(r.ID)).Scan(nil, nil, func(key, entry []byte) bool {
			rows++
			return s.Budget.Charge(2*replicated.WriteWork*trees, trees*int64(len(key)+len(entry))) &&
				(limit < 0 || rows <= limit)
		})
	}
	return limit < 0 || rows <= limit
}

// CallsLeft is how many units of function calls the budget of the body can still pay for.
func (s *State) CallsLeft() int64 { return s.Budget.Left / s.callWeight() }

func (s *State) callWeight() int64 {
	if s.Budget.Meters() {
		return replicated.CallWeight
	}
	return 1
}
