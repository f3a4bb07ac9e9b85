package app

import (
	"fmt"
	"math"
	"sync/atomic"
	"weak"

	"weir/app/statement"
	"weir/app/tx"
	"weir/stream/catalog"
	"weir/stream/sql"
)

// A node keeps the plans of all views and the constraints of all tables compiled, because blocks
// are not charged for compiling them again. This file counts them against the budget for the state
// of views, and refuses further definitions when they would crowd that state out.

// FreeDefinitionBytes is the memory for compiled definitions that is part of every node.
const FreeDefinitionBytes = 64 << 20

// The memory for each byte of an encoded expression or plan, and for a column.
const decodedFactor, compiledFactor, columnBytes = 8, 18, 400

// definitionBytes estimates the memory that a relation takes without any rows.
func definitionBytes(def *catalog.Relation) int {
	checks := 0
	for i := range def.Checks {
		checks += len(def.Checks[i].Expr)
	}
	n := len(def.SQL) + columnBytes*len(def.Columns)
	switch def.Kind {
	case catalog.View, catalog.Successor:
		return n + compiledFactor*len(def.Plan)
	case catalog.Stream:
		return n + compiledFactor*checks
	}
	return n + decodedFactor*checks + 2*len(def.Plan)
}

// definitionMemory caches the size of the newest catalog that it was asked about.
type definitionMemory struct{ last atomic.Pointer[catalogSize] }

type catalogSize struct {
	of    weak.Pointer[catalog.Catalog]
	bytes int
}

// excess returns the memory of a catalog's definitions beyond FreeDefinitionBytes.
func (m *definitionMemory) excess(cat *catalog.Catalog) int {
	size := m.last.Load()
	if size == nil || size.of.Value() != cat {
		size = &catalogSize{of: weak.Make(cat)}
		for _, def := range cat.All() {
			size.bytes += definitionBytes(def)
		}
		m.last.Store(size)
	}
	return max(0, size.bytes-FreeDefinitionBytes)
}

// definitionShare returns the part of a budget for state that definitions may take.
func definitionShare(stateBytes int) int {
	if stateBytes <= 0 {
		return math.MaxInt
	}
	return stateBytes / 4 * 3
}

// admitDefinitions refuses statements that create or extend relations while the definitions exceed
// their share of this node's memory. DROP is always admitted.
func (a *App) admitDefinitions(s *Snapshot, t *tx.Tx) error {
	share := definitionShare(a.cfg.StateBytes)
	if a.definitions.excess(s.Catalog) <= share {
		return nil
	}
	for _, op := range t.Header.GetOperations() {
		_, text, _ := statement.CutRole(op.GetStatement().GetSql())
		raws, err := sql.ParseAs(text, sql.Options{Rules: s.Rules()})
		if err == nil && len(raws) == 1 && raws[0].AddsDefinition() {
			rej := tx.RejectSQL("53200", fmt.Sprintf("the compiled views and constraints exceed this "+
				"node's limit of %d MiB", (FreeDefinitionBytes+share)>>20))
			rej.Hint = "Drop relations with large definitions, or raise state_mib in the node's weir.toml."
			return rej
		}
	}
	return nil
}
