package light

import (
	"bytes"
	"context"

	"weir/app/units"
	"weir/client/lightclient"
	"weir/internal/invariant"
	"weir/ledger/proof"
	"weir/stream/access"
	"weir/stream/catalog"
	"weir/stream/engine"
	"weir/stream/plan"
	stored "weir/stream/state"
)

// systemReader reads individual keys of a system unit, each with a proof of its presence or
// absence.
type systemReader struct {
	ctx   context.Context
	s     *state
	kind  byte
	about string
}

// Probe implements lane.Reader.
func (e systemReader) Probe(key []byte) (value []byte, found bool, err error) {
	w := &rangeFetch{about: e.about, id: rangeID{
		unit: units.System(e.kind), lo: string(key), hi: string(append(bytes.Clone(key), 0)),
	}}
	if err := e.s.l.fetch(e.ctx, e.s.at, []*rangeFetch{w}); err != nil {
		return nil, false, err
	}
	return w.got.rows.Probe(key)
}

// StateReader fetches parts of a state on demand, up to StatementMax bytes in total. The reader
// interfaces cannot return errors, so a failure panics with an invariant.Fault.
type StateReader struct {
	Ctx context.Context // the context of the current statement
	s   *state
	fetcher
}

// NewReader returns a StateReader for the state.
func (v Verified) NewReader(ctx context.Context) *StateReader {
	return &StateReader{Ctx: ctx, s: v.state, fetcher: fetcher{l: v.l, at: v.at}}
}

func (r *StateReader) get(wants []*rangeFetch) {
	ctx := lightclient.OnInvalidResponse(r.Ctx, r.s.notices.warn)
	if err := r.fetch(ctx, wants); err != nil {
		invariant.Raise(err)
	}
}

// Unit returns a reader of a unit. def is the relation to which the unit belongs, or nil.
func (r *StateReader) Unit(u proof.Unit, def *catalog.Relation) *Rows {
	out := &Rows{reader: r, unit: u, def: def, about: "the state", keys: map[string][]byte{}}
	if def != nil {
		out.about = def.Name
	}
	for _, system := range systemUnits { // these are already cached in full
		if units.System(system.kind) == u {
			out.about = system.about
			out.Scan(nil, nil, func([]byte, []byte) bool { return false })
		}
	}
	return out
}

// History fetches the stream rows that a plan reads.
func (r *StateReader) History(p plan.Node) engine.History {
	var wants []*rangeFetch
	for _, span := range access.Spans(p) {
		w, err := r.s.newLogFetch(r.Ctx, span)
		if err != nil {
			invariant.Raise(err)
		}
		wants = append(wants, w)
	}
	r.get(wants)
	out, err := r.s.history(r.Ctx, wants)
	if err != nil {
		invariant.Raise(err)
	}
	return out
}

// ErrorRows fetches the rows of an error relation, or returns nil if no node proves them.
func (r *StateReader) ErrorRows(def *catalog.Relation) stored.Reader {
	return r.s.errorRows(r.Ctx, def)
}

// Rows reads one unit of a state, fetching ranges on demand.
type Rows struct {
	reader *StateReader
	unit   proof.Unit
	def    *catalog.Relation
	about  string
	have   rangeSet
	keys   map[string][]byte // results of point lookups; a nil value means absent
}

var _ stored.Reader = (*Rows)(nil)

func (r *Rows) newFetch(lo, hi []byte) *rangeFetch {
	return &rangeFetch{
		id: rangeID{unit: r.unit, lo: string(lo), hi: string(hi)}, about: r.about, def: r.def,
	}
}

// Scan implements stream/state.Reader.
func (r *Rows) Scan(lo, hi []byte, visit func(key, value []byte) bool) {
	if lo == nil {
		lo = []byte{proof.SentinelLow + 1}
	}
	if hi == nil {
		hi = []byte{proof.SentinelHigh}
	}
	if !r.have.has(lo, hi) {
		w := r.newFetch(lo, hi)
		r.reader.get([]*rangeFetch{w})
		r.have = r.have.add(lo, hi, w.got.rows)
	}
	r.have.Scan(lo, hi, visit)
}

// ProbeSorted implements stream/state.Reader. It fetches all missing keys in one request.
func (r *Rows) ProbeSorted(keys [][]byte, visit func(i int, value []byte)) {
	var wants []*rangeFetch
	for _, key := range keys {
		end := append(bytes.Clone(key), 0)
		if _, ok := r.keys[string(key)]; !ok && !r.have.has(key, end) {
			wants = append(wants, r.newFetch(key, end))
		}
	}
	r.reader.get(wants)
	for _, w := range wants {
		value, _, _ := w.got.rows.Probe([]byte(w.id.lo)) // probing in memory never fails
		r.keys[w.id.lo] = value
	}
	for i, key := range keys {
		value, ok := r.keys[string(key)]
		if !ok {
			r.have.ProbeSorted([][]byte{key}, func(_ int, v []byte) { value = v })
		}
		visit(i, value)
	}
}
