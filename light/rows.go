package light

import (
	"bytes"
	"context"
	"slices"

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

// entriesOf reads a system unit key by key, each proven to be there or not.
type entriesOf struct {
	ctx   context.Context
	s     *state
	kind  byte
	about string
}

// Probe implements lane.Reader.
func (e entriesOf) Probe(key []byte) (value []byte, found bool, err error) {
	w := &rangeFetch{about: e.about, id: rangeID{
		unit: units.System(e.kind), lo: string(key), hi: string(append(bytes.Clone(key), 0)),
	}}
	if err := e.s.l.fetch(e.ctx, e.s.at, []*rangeFetch{w}); err != nil {
		return nil, false, err
	}
	return w.got.rows.Probe(key)
}

// Reading fetches what somebody reads of a state, as he reads it: up to StatementMax bytes. Who
// reads has no way to return an error: one is raised as an invariant.Fault.
type Reading struct {
	Ctx context.Context // of what reads now
	s   *state
	fetcher
}

// Reading begins to read.
func (v Verified) Reading(ctx context.Context) *Reading {
	return &Reading{Ctx: ctx, s: v.state, fetcher: fetcher{l: v.l, at: v.at}}
}

func (r *Reading) get(wants []*rangeFetch) {
	ctx := lightclient.Hearing(r.Ctx, r.s.voice.hear)
	if err := r.fetch(ctx, wants); err != nil {
		invariant.Raise(err)
	}
}

// Unit returns a reader of a unit; def is the relation that it belongs to, nil: none.
func (r *Reading) Unit(u proof.Unit, def *catalog.Relation) *Rows {
	out := &Rows{of: r, unit: u, def: def, about: "the state", keys: map[string][]byte{}}
	if def != nil {
		out.about = def.Name
	}
	for _, whole := range systemUnits { // they are at hand
		if units.System(whole.kind) == u {
			out.about = whole.about
			out.Scan(nil, nil, func([]byte, []byte) bool { return false })
		}
	}
	return out
}

// History has the rows of streams that a query reads.
func (r *Reading) History(p plan.Node) engine.History {
	var wants []*rangeFetch
	for _, span := range access.Spans(p) {
		w, err := r.s.wantLog(span)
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

// Rows reads a unit as a state has it.
type Rows struct {
	of    *Reading
	unit  proof.Unit
	def   *catalog.Relation
	about string
	have  rangeSet
	keys  map[string][]byte // single ones; nil: there is no such row
}

var _ stored.Reader = (*Rows)(nil)

// Rows returns a reader of a table.
func (v Verified) Rows(ctx context.Context, def *catalog.Relation) *Rows {
	return v.Reading(ctx).Unit(units.RowsOf(def), def)
}

func (r *Rows) want(lo, hi []byte) *rangeFetch {
	return &rangeFetch{
		id: rangeID{unit: r.unit, lo: string(lo), hi: string(hi)}, about: r.about, def: r.def,
	}
}

func (r *Rows) covers(lo, hi []byte) bool {
	return slices.ContainsFunc(r.have, func(o keyRange) bool {
		return bytes.Compare(o.lo, lo) <= 0 && bytes.Compare(hi, o.hi) <= 0
	})
}

// Scan implements stream/state.Reader.
func (r *Rows) Scan(lo, hi []byte, visit func(key, value []byte) bool) {
	if lo == nil {
		lo = []byte{proof.SentinelLow + 1}
	}
	if hi == nil {
		hi = []byte{proof.SentinelHigh}
	}
	if !r.covers(lo, hi) {
		w := r.want(lo, hi)
		r.of.get([]*rangeFetch{w})
		r.have = r.have.add(lo, hi, w.got.rows)
	}
	r.have.Scan(lo, hi, visit)
}

// ProbeSorted implements stream/state.Reader. Keys that are fetched together cost one request.
func (r *Rows) ProbeSorted(keys [][]byte, visit func(i int, value []byte)) {
	var wants []*rangeFetch
	for _, key := range keys {
		behind := append(bytes.Clone(key), 0)
		if _, ok := r.keys[string(key)]; !ok && !r.covers(key, behind) {
			wants = append(wants, r.want(key, behind))
		}
	}
	r.of.get(wants)
	for _, w := range wants {
		value, _, _ := w.got.rows.Probe([]byte(w.id.lo)) // of what is there it never fails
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
