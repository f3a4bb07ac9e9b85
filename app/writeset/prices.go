package writeset

import (
	"slices"

	"weir/app/blind"
	"weir/app/replicated"
	"weir/internal/invariant"
	"weir/protocol/legacy"
	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/cost"
	"weir/stream/expr"
	"weir/stream/fn"
	"weir/stream/value"
)

// The prices, under a metered budget, of steps whose time depends on the size of the network's
// state rather than on the statement.
const (
	// statementWork is the fixed cost of a statement, excluding planning.
	statementWork = 10
	// A statement costs one more unit per statementRelations relations, and per statementTrees trees
	// that the block has touched.
	statementRelations = 64
	statementTrees     = 16
	// entryWork is the work of copying or searching one catalog entry for a DDL statement.
	entryWork = 1
	// definitionWork is the work of defining a relation, plus one unit per definitionBytes.
	definitionWork  = 50
	definitionBytes = 4
	// savepointBytes is charged for examining a savepoint or rolling back an operation.
	savepointBytes = 8
)

// StatementWork returns the cost that every statement has before binding.
func (s *State) StatementWork() int64 {
	return statementWork + int64(s.Catalog().Len()/statementRelations+len(s.order)/statementTrees)
}

// ChargeStatement charges StatementWork.
func (s *State) ChargeStatement() { s.Budget.Charge(s.StatementWork(), 0) }

// NewCalls returns a meter for function calls, with limits per call and in total.
func (s *State) NewCalls(perCall, total int64) *fn.Meter {
	m := fn.NewMeter(perCall, total).WithPatterns(!s.X.Rules.Has(legacy.UnmeteredPatterns))
	if m != nil {
		m.Detailed = !s.X.Rules.Has(legacy.UnmeteredBytes)
		m.Inputs = !s.X.Rules.Has(legacy.CheapFailedCasts)
	}
	return m
}

// ChargeDefinition charges for encoding, decoding, compiling and storing a definition of the given
// size.
func (s *State) ChargeDefinition(size int) {
	s.Budget.Charge(definitionWork+int64(size/definitionBytes), batch.StoredByteWeight*int64(size))
}

// ChargeCatalog charges for the given number of passes over the catalog.
func (s *State) ChargeCatalog(times int64) {
	if s.Budget.Meters() {
		cat := s.Catalog()
		s.Budget.Charge(times*entryWork*int64(cat.Entries()+cat.DependencyCost()), 0)
	}
}

// ChargeRebuild charges for deleting a view's rows, index entries and error rows. It stops and
// returns false if there are more than limit rows, or clearBytes. A limit of -1 means unlimited.
func (s *State) ChargeRebuild(view *catalog.Relation, limit int) bool {
	if !s.Budget.Meters() || s.X.Relations[view.ID] == nil || s.screen.hides(view.ID) {
		return true
	}
	trees, rows := 1+int64(len(s.X.Indexes[view.ID])+blind.WeightOf(view)), 0
	size, parsed := int64(0), int64(0)
	if slices.ContainsFunc(view.Columns, isNested) {
		parsed = int64(len(s.X.Indexes[view.ID]))
	}
	few := func() bool { return limit < 0 || rows <= limit && size <= clearBytes }
	for _, r := range append(s.X.Catalog.Derived(view.ID), view) {
		s.reader(s.RowsOf(r.ID)).Scan(nil, nil, func(key, entry []byte) bool {
			n := int64(len(key) + len(entry))
			rows, size = rows+1, size+n
			return s.Budget.Charge(2*replicated.WriteWork*trees+parsed*n/parsedBytes, trees*n) && few()
		})
	}
	return few()
}

const (
	// clearBytes is the size up to which the rows of a view are deleted individually.
	clearBytes = 1 << 20
	// parsedBytes is the size of such rows that an index decodes for one unit of work, if they can
	// have documents or arrays.
	parsedBytes = 8
)

func isNested(c catalog.Column) bool { return c.Type.Kind >= value.JSONB }

// CallsLeft returns the units of function calls that the budget can still cover.
func (s *State) CallsLeft() int64 { return s.Budget.Left / s.callWeight() }

func (s *State) callWeight() int64 {
	if s.Budget.Meters() {
		return replicated.CallWeight
	}
	return 1
}

// IndexedColumns returns table.Writer.IndexedColumns, which only a metered budget needs.
func (s *State) IndexedColumns(def *catalog.Relation) (out []int) {
	if !s.Budget.Meters() || !slices.ContainsFunc(def.Columns, isNested) {
		return nil
	}
	for _, x := range s.X.Indexes[def.ID] { // those of this transaction have no entries yet
		for _, c := range x.Def.Columns {
			if c.Expr == "" && c.Column < len(def.Columns) && isNested(def.Columns[c.Column]) {
				out = append(out, c.Column)
			}
		}
	}
	for _, f := range def.References {
		out = append(out, slices.DeleteFunc(slices.Clone(f.Columns),
			func(c int) bool { return !isNested(def.Columns[c]) })...)
	}
	return out
}

// chargePatterns charges for compiling the patterns in the CHECK constraints of a stream, once for
// the write set and once more when the statement is applied.
func (s *State) chargePatterns(def *catalog.Relation) {
	if def.Kind != catalog.Stream {
		return
	}
	for _, c := range def.Checks {
		e, _, err := expr.DecodeExpr(c.Expr)
		invariant.Check(err == nil, "an accepted constraint does not decode: %v", err)
		s.Budget.Charge(2*cost.PatternWork(e), 0)
	}
}
