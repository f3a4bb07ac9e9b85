package app

import (
	"errors"
	"math"
	"sync"

	"weir/app/dml"
	"weir/app/schema"
	"weir/app/statement"
	"weir/app/tx"
	"weir/app/units"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/cost"
	"weir/stream/expr"
	"weir/stream/sql"
	"weir/stream/sql/parse"
)

// maxCachedPlanning is the capacity of planningCache, in transactions.
const maxCachedPlanning = 1 << 15

const stateTooComplex = "54001"

// spareIDs exceeds the number of ids that one relation and its derived relations need.
const spareIDs = 8

// planningCache caches the planning work of transactions under one catalog, so that a node plans
// each transaction only once for its mempool and its block proposals.
type planningCache struct {
	mu      sync.Mutex
	catalog *catalog.Catalog
	byHash  map[[tx.HashSize]byte]planningResult
}

// planningResult is the work of planning a transaction. If that exceeds the limit, err is the
// rejection.
type planningResult struct {
	work       int64
	err        error
	mayCollide bool // see dml.MayCollide
}

// work returns the work of planning t on a network that does not meter planning. If it exceeds
// cost.MaxWork, the error is a *tx.Reject.
func (p *planningCache) work(s *Snapshot, t *tx.Tx) (int64, error) {
	known := p.result(s, t)
	return known.work, known.err
}

func (p *planningCache) result(s *Snapshot, t *tx.Tx) planningResult {
	if !s.Rules().Has(legacy.UnmeteredPlanning) || !hasStatement(t) {
		return planningResult{}
	}
	p.mu.Lock()
	known, ok := p.byHash[t.Hash]
	ok = ok && p.catalog == s.Catalog
	p.mu.Unlock()
	if ok {
		return known
	}
	known = measurePlanning(s, t)
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.catalog != s.Catalog || len(p.byHash) >= maxCachedPlanning {
		p.catalog, p.byHash = s.Catalog, map[[tx.HashSize]byte]planningResult{}
	}
	p.byHash[t.Hash] = known
	return known
}

func hasStatement(t *tx.Tx) bool {
	for _, op := range t.Header.GetOperations() {
		if op.GetStatement() != nil {
			return true
		}
	}
	return false
}

// measurePlanning binds the statements of t within one budget, each against the objects that the
// earlier ones create. It rejects statements that are too complex, or would lose a clause or miss
// rows, and leaves all other errors to block execution.
func measurePlanning(s *Snapshot, t *tx.Tx) planningResult {
	role, ops := t.Header.GetRole(), t.Header.GetOperations()
	cat, o := s.Catalog, sql.Options{Rules: s.Rules(), Role: role}
	o.Meter, o.Calls = cost.New(cost.MaxWork), expr.NewMeter(math.MaxInt64, cost.MaxWork)
	mutable := func() *catalog.Catalog { // copy-on-write
		if cat == s.Catalog {
			cat = cat.Clone()
		}
		return cat
	}
	mayCollide := false
	for i, op := range ops {
		st := op.GetStatement()
		if st == nil {
			continue
		}
		var err error
		if o.Path, err = schema.Path(cat, s.Reader(units.KindAuth), role, st.GetPath()); err != nil {
			continue
		}
		raws, err := sql.ParseAs(st.GetSql(), o)
		var bound sql.Statement
		if err == nil && len(raws) == 1 {
			if err := parse.CheckClausesLocated(&raws[0]); err != nil {
				return planningResult{err: statement.Refused(err)}
			}
			bound, err = sql.Bind(raws[0], cat, o)
		}
		if e, ok := errors.AsType[*sql.Error](err); ok && e.SQLState == stateTooComplex {
			return planningResult{err: statement.Refused(err)} // block execution may not enforce this limit
		}
		if err == nil && bound != nil && bound.Common().MissesRows != nil {
			return planningResult{err: statement.Refused(bound.Common().MissesRows)}
		}
		mayCollide = mayCollide || err == nil && bound != nil && dml.MayCollide(cat, bound)
		if err == nil && i+1 < len(ops) {
			create(mutable, bound)
		}
		if o.Meter.Gone() || o.Meter.Used()+o.Calls.Units > cost.MaxWork {
			return planningResult{err: statement.Refused(
				parse.TooMuchWork(cost.Exhausted{Units: cost.MaxWork}))}
		}
	}
	return planningResult{work: o.Meter.Used() + o.Calls.Units, mayCollide: mayCollide}
}

// create adds the relation or function that stmt creates to the catalog that mutable returns.
func create(mutable func() *catalog.Catalog, stmt sql.Statement) {
	var r *catalog.Relation
	switch st := stmt.(type) {
	case *sql.CreateFunction:
		mutable().CreateFunction(st.Function)
	case *sql.CreateModel:
		if !st.Exists {
			mutable().CreateFunction(st.Function)
		}
	case *sql.CreateTable:
		r = st.Relation
	case *sql.CreateTableAs:
		r = st.Relation
	case *sql.CreateStream:
		r = st.Relation
	case *sql.CreateView:
		r = st.Relation
	case *sql.CreatePlainView:
		r = st.Relation
	}
	if r != nil && r.ID == 0 && mutable().IDsLeft() > spareIDs {
		_, _ = mutable().Create(r) // block execution reports any error
	}
}
