package app

import (
	"errors"
	"math"
	"sync"

	"weir/app/schema"
	"weir/app/statement"
	"weir/app/tx"
	"weir/app/units"
	"weir/stream/catalog"
	"weir/stream/cost"
	"weir/stream/expr"
	"weir/stream/sql"
	"weir/stream/sql/parse"
)

// maxPlanned is how many transactions planned remembers.
const maxPlanned = 1 << 15

const stateTooComplex = "54001"

// spareIDs is more than the ids that one relation takes with those derived from it.
const spareIDs = 8

// planned remembers what planning the statements of transactions takes over one catalog, so that a
// node plans each once for its pool and its proposals.
type planned struct {
	mu      sync.Mutex
	catalog *catalog.Catalog
	of      map[[tx.HashSize]byte]planning
}

// planning is the work of planning a transaction; err is its refusal if that is too much.
type planning struct {
	work int64
	err  error
}

// work is what planning a transaction takes on a network that does not meter it. Beyond
// cost.MaxWork the error is a *tx.Reject.
func (p *planned) work(s *Snapshot, t *tx.Tx) (int64, error) {
	if s.Rules().MeteredPlanning || !hasStatement(t) {
		return 0, nil
	}
	p.mu.Lock()
	known, ok := p.of[t.Hash]
	ok = ok && p.catalog == s.Catalog
	p.mu.Unlock()
	if ok {
		return known.work, known.err
	}
	known = planAhead(s, t)
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.catalog != s.Catalog || len(p.of) >= maxPlanned {
		p.catalog, p.of = s.Catalog, map[[tx.HashSize]byte]planning{}
	}
	p.of[t.Hash] = known
	return known.work, known.err
}

func hasStatement(t *tx.Tx) bool {
	for _, op := range t.Header.GetOperations() {
		if op.GetStatement() != nil {
			return true
		}
	}
	return false
}

// planAhead binds the statements of a transaction within one budget, each over what those before it
// create. It refuses what is too complex, and leaves any other refusal to the block.
func planAhead(s *Snapshot, t *tx.Tx) planning {
	role, ops := t.Header.GetRole(), t.Header.GetOperations()
	cat, o := s.Catalog, statement.BindOptions(s.Rules(), role)
	o.Meter, o.Calls = cost.New(cost.MaxWork), expr.NewMeter(math.MaxInt64, cost.MaxWork)
	own := func() *catalog.Catalog { // the catalog, copied before its first change
		if cat == s.Catalog {
			cat = cat.Clone()
		}
		return cat
	}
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
			bound, err = sql.Bind(raws[0], cat, o)
		}
		if e, ok := errors.AsType[*sql.Error](err); ok && e.SQLState == stateTooComplex {
			return planning{err: statement.Refused(err)} // the block may not have this limit
		}
		if err == nil && i+1 < len(ops) {
			create(own, bound)
		}
		if o.Meter.Gone() || o.Meter.Used()+o.Calls.Units > cost.MaxWork {
			return planning{err: statement.Refused(parse.TooMuchWork(cost.Exhausted{Units: cost.MaxWork}))}
		}
	}
	return planning{work: o.Meter.Used() + o.Calls.Units}
}

// create adds the relation or function that a statement creates to a catalog.
func create(own func() *catalog.Catalog, stmt sql.Statement) {
	var r *catalog.Relation
	switch st := stmt.(type) {
	case *sql.CreateFunction:
		own().CreateFunction(st.Function)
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
	if r != nil && r.ID == 0 && own().IDsLeft() > spareIDs {
		_, _ = own().Create(r) // if it cannot, the block says why
	}
}
