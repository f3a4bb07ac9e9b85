package execute

import (
	"cmp"
	"crypto/sha256"
	"math"
	"slices"

	"weir/app/dml"
	"weir/app/tx"
	"weir/app/writeset"
	"weir/internal/invariant"
	"weir/internal/txt"
	"weir/protocol/feature"
	"weir/stream/batch"
	"weir/stream/catalog"
)

// This file appends the loads that transactions have attached to streams; see dml.StreamLoad.
// Several blocks can pass until the last part is appended, and they must look like one:
//
//   - The stream and all relations above it have Status.Loading, so nobody reads a part.
//   - Its watermarks are frozen, so exactly those rows are late that were late at the commit.
//
// Other producers are not held up. Their batches can therefore lie between those of a load.

// loadBlockWeight ends a block's appending of parts, as measured by dml.PartWeight.
const loadBlockWeight = 8 << 20

// attachedLoad is the effect of attaching a load to its stream.
type attachedLoad struct {
	stream *catalog.Relation
	marks  []int64 // its watermarks before the transaction
	late   bool    // some of the rows are
}

func (b *blockExecutor) checkAttached(e *writeset.SideEffect) attachedLoad {
	b.s.ChargeCatalog(1) // for markLoading
	a := attachedLoad{stream: e.Stream.Def}
	for k, p := range e.Stream.Producers {
		a.marks = append(a.marks, p.Used(b.now))
		a.late = a.late || e.Earliest[k] < a.marks[k]
	}
	return a
}

func (a attachedLoad) apply(b *blockState) (notices []tx.Notice) {
	rel := b.x.Relations[a.stream.ID]
	if rel == nil { // the transaction has also dropped it
		return nil
	}
	rel.Producers.Freeze(a.marks)
	b.setLoading(a.stream.ID, true)
	b.markLoading()
	if !a.late {
		return nil
	}
	return []tx.Notice{{SQLState: "01000", Message: txt.Sprintf(
		"some of the rows for stream %q are late: results that are already final leave them out",
		a.stream.Name)}}
}

func (b *blockState) setLoading(id uint32, loading bool) {
	if st := b.x.Status[id]; st != nil && st.Loading != loading {
		st.Loading, b.x.Touched[id] = loading, true
	}
}

// markLoading passes Status.Loading from the streams to the relations above them. It must follow
// whatever can create a view or reset its status.
func (b *blockState) markLoading() {
	found := false
	//weir:unordered any one suffices
	for _, st := range b.x.Status {
		found = found || st.Loading
	}
	if !found {
		return
	}
	loading := func(id uint32) bool { return b.x.Status[id] != nil && b.x.Status[id].Loading }
	all, _ := b.x.Catalog.InOrder()
	for _, def := range all {
		if def.Kind != catalog.Stream && def.Kind != catalog.Table { // see periodCopy for tables
			b.setLoading(def.ID, loading(def.Of) || slices.ContainsFunc(def.Inputs, loading))
		}
	}
}

// appendLoads appends parts of the attached loads. The streams take turns, and each receives its
// loads one after the other. A stream whose views cannot keep up gets only one part.
func (b *blockExecutor) appendLoads() {
	if !b.x.Rules.Supports(feature.StreamLoads) {
		return
	}
	streams, queues := b.loadQueues()
	if b.appending = len(streams) > 0; !b.appending {
		return
	}
	first := int(b.height % int64(len(streams)))
	streams = slices.Concat(streams[first:], streams[:first])
	budget := &batch.Budget{Left: loadBlockWeight / batch.UnitBytes}
	for budget.Meter(); len(streams) > 0 && !budget.Gone(); {
		for i := 0; i < len(streams) && !budget.Gone(); i++ {
			id := streams[i]
			if l := queues[id][0]; b.appendPart(l, budget) {
				dropLoadEffect{l}.apply(b.blockState, 0)
				queues[id] = queues[id][1:]
			}
			if len(queues[id]) == 0 {
				b.x.Relations[id].Producers.Thaw()
				b.x.Advanced = append(b.x.Advanced, id)
				b.setLoading(id, false)
			}
		}
		b.flush()
		pressed := b.pressedOrgs()
		streams = slices.DeleteFunc(streams, func(id uint32) bool {
			return len(queues[id]) == 0 || pressed[b.viewWork.Org(b.relation(id).Owner)]
		})
	}
}

// loadQueues returns the streams that have attached loads, and those loads. It drops one load whose
// stream is gone.
func (b *blockExecutor) loadQueues() (streams []uint32, queues map[uint32][]*dml.Load) {
	queues, dropped := map[uint32][]*dml.Load{}, false
	for _, l := range dml.AttachedLoads(b.meta) {
		switch id := l.Def.ID; {
		case b.x.Relations[id] != nil:
			if queues[id] = append(queues[id], l); len(queues[id]) == 1 {
				streams = append(streams, id)
			}
		case !dropped:
			dropLoadEffect{l}.apply(b.blockState, 0)
			dropped = true
		}
	}
	return streams, queues
}

// pressedOrgs returns the organisations with a view that receives a load, and has no headroom left.
// As with back-pressure, a view slows down only the streams of its own organisation.
func (b *blockState) pressedOrgs() map[string]bool {
	orgs := map[string]bool{}
	for id, percent := range b.Headroom() {
		if percent < 100 && b.x.Status[id].Loading {
			orgs[b.viewWork.Org(b.relation(id).Owner)] = true
		}
	}
	return orgs
}

// appendPart appends the next part of a load, and reports whether that was the last. It takes a
// position in the block, like a transaction.
func (b *blockExecutor) appendPart(l *dml.Load, budget *batch.Budget) (last bool) {
	rel := b.x.Relations[l.Def.ID]
	p, last := l.TakePart(b.s)
	cols, _, err := rel.Log.Decode(l.Def.Version, p.Payload, p.Rows)
	invariant.Check(err == nil, "a part of load %d does not decode: %v", l.ID, err)
	weight := max(dml.PartWeight(cols, p.Rows), int64(len(p.Payload)))
	e := &appendEffect{
		rel: rel, t: &tx.Tx{Body: p.Header}, payload: p.Payload, cols: cols, caller: &p.Signer,
		batch: &tx.Batch{
			Lane:      tx.Lane{Role: l.Role, Writer: cmp.Or(l.Stream.Writer, RoutineWriter)},
			Operation: math.MaxUint8, SchemaVersion: l.Def.Version, Rows: uint32(p.Rows),
			RawLength: uint32(weight), PayloadHash: sha256.Sum256(p.Payload), Close: l.Stream.Writer == "",
		},
	}
	e.verdict = rel.Producers.Classify(e.times(), b.now, math.MaxInt64) // staging has checked that
	budget.Charge(e.excludedWork(b.blockState), weight)
	b.recordPastWatermarks([]effect{e}, nil)
	e.apply(b.blockState, int(b.position))
	b.position++
	return last
}
