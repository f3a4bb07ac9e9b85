package writeset

import (
	"maps"

	"weir/app/replicated"
	"weir/app/tx"
	"weir/internal/invariant"
	"weir/internal/txt"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/engine"
	"weir/stream/plan"
)

// Catalog returns the catalog, including the transaction's DDL so far. The caller must not modify
// it; see Define.
func (s *State) Catalog() *catalog.Catalog {
	if s.catalog != nil {
		return s.catalog
	}
	return s.X.Catalog
}

// Define returns a new copy of the catalog for a DDL statement to modify. The previous copy is left
// intact, so that Undo can restore it.
func (s *State) Define() *catalog.Catalog {
	s.ChargeCatalog(1)
	s.catalog = s.Catalog().Clone()
	return s.catalog
}

// Defined registers a relation that the transaction has created or altered in the catalog.
func (s *State) Defined(def *catalog.Relation) { s.setRelation(def.ID, s.load(def)) }

func (s *State) load(def *catalog.Relation) *replicated.Relation {
	if s.Budget.Meters() {
		s.ChargeDefinition(len(catalog.AppendDefinition(nil, def)) + len(def.Plan))
		s.chargePatterns(def)
	}
	r, err := replicated.Redefined(s.Relation(def.ID), def)
	invariant.Check(err == nil, "an accepted definition does not load: %v", err)
	return r
}

// Dropped records that the transaction has dropped a relation.
func (s *State) Dropped(id uint32) { s.setRelation(id, nil) }

// Rewritten is Defined and Dropped for many relations.
func (s *State) Rewritten(changed, dropped []*catalog.Relation) {
	next := map[uint32]*replicated.Relation{}
	maps.Copy(next, s.relations)
	for _, def := range changed {
		next[def.ID] = s.load(def)
	}
	for _, def := range dropped {
		next[def.ID] = nil
	}
	s.relations, s.engine = next, nil
}

// setRelation updates s.relations by copy-on-write, because a Mark may share the map.
func (s *State) setRelation(id uint32, r *replicated.Relation) {
	s.Budget.Charge(int64(len(s.relations)/statementTrees), 0)
	next := make(map[uint32]*replicated.Relation, len(s.relations)+1)
	//weir:unordered copies one map into another
	for k, v := range s.relations {
		next[k] = v
	}
	next[id] = r
	s.relations, s.engine = next, nil
}

// Relation returns a relation as the transaction sees it, or nil.
func (s *State) Relation(id uint32) *replicated.Relation {
	if r, changed := s.relations[id]; changed {
		return r
	}
	return s.X.Relations[id]
}

// Engine returns an engine that evaluates queries under the transaction's definitions.
func (s *State) Engine() *engine.Engine {
	if len(s.relations) == 0 {
		return s.X.Engine
	}
	if s.engine == nil {
		var defs []*catalog.Relation
		columns := 0
		//weir:unordered each definition goes to its own id
		for _, r := range s.relations {
			if r != nil && s.readsStaged(r.Def) {
				defs, columns = append(defs, r.Def), columns+len(r.Def.Columns)
			}
		}
		s.Budget.Charge(int64(len(s.X.Relations)/4+columns), 0)
		e, err := s.X.Engine.With(defs)
		invariant.Check(err == nil, "the engine refused a definition: %v", err)
		s.engine = e
	}
	return s.engine
}

// readsStaged reports whether queries read a relation under the definition that the transaction
// gave it.
func (s *State) readsStaged(def *catalog.Relation) bool {
	if (def.Log() || def.Grows()) && !s.X.Rules.Has(legacy.StaleLogDefinitions) {
		return true
	}
	return def.Kind == catalog.Table || def.Kind == catalog.Stream
}

// logRelation returns the definition with which the batches of a log are decoded.
func (s *State) logRelation(id uint32) *replicated.Relation {
	if s.X.Rules.Has(legacy.StaleLogDefinitions) {
		return s.X.Relations[id]
	}
	return s.Relation(id)
}

// HintStale is the hint in the rejections of refuseStale.
const HintStale = "Commit the definition first."

// refuseStale rejects a query over a relation that the transaction has created or altered, if the
// relation cannot be read under that definition before the transaction is applied.
func (s *State) refuseStale(p plan.Node) (rej *tx.Reject) {
	if len(s.relations) == 0 || s.X.Rules.Has(legacy.StaleLogDefinitions) {
		return nil
	}
	plan.Walk(p, func(n plan.Node) {
		scan, ok := n.(*plan.Scan)
		if ok && rej == nil && s.relations[scan.Relation] != nil &&
			s.Relation(scan.Relation).Def.Kind == catalog.Errors && s.X.Relations[scan.Relation] == nil {
			rej = tx.RejectSQL("0A000", "cannot read "+txt.Quote(s.Relation(scan.Relation).Def.Name)+
				" in the transaction that creates it or adds columns to it")
			rej.Hint = HintStale
		}
	})
	return rej
}
