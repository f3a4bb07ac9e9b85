package execute

import (
	"fmt"
	"math"

	"weir/app/auth"
	"weir/app/leaf"
	"weir/app/link"
	"weir/app/logrows"
	"weir/app/replicated"
	"weir/app/tx"
	"weir/app/units"
	"weir/internal/invariant"
	"weir/ledger/eventlog"
	"weir/protocol/feature"
	"weir/protocol/legacy"
	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/value"
	"weir/stream/window"
)

// appendEffect is a validated Append, with its rows decoded and classified.
type appendEffect struct {
	rel        *replicated.Relation
	t          *tx.Tx
	batch      *tx.Batch
	payload    []byte // as transmitted, and as stored in the log
	cols       []*value.Vec
	verdict    window.Verdict
	rejected   value.Bitmap // rows rejected for any reason
	from       *link.Link   // set for imported rows
	caller     *auth.Key    // set for the rows of a routine; zero in a script
	onTimeFrom *int64       // see lateHint
	newStream  bool         // the transaction creates the stream
}

// checkAppend validates an Append against the state before its transaction. An invalid row is
// marked as rejected, unless the Append is atomic (whole). In that case it rejects the transaction,
// as an invalid batch always does.
func (b *blockExecutor) checkAppend(t *tx.Tx, in *tx.Batch) (effect, *tx.Reject) {
	rel, rej := b.target(in, catalog.Stream)
	if rej == nil {
		rej = b.chargePadding(rel.Def, in)
	}
	if rej != nil {
		return nil, rej
	}
	// tx.BaseWork covers one new producer, so that full blocks cannot keep it from starting.
	if in.FirstSeq == 1 && in != &t.Batches[0] {
		b.s.Budget.Charge(int64(replicated.ProducerWork*len(rel.Def.Watermarks)), 0)
	}
	d, rej := b.rowsOf(rel, t, in)
	if rej != nil {
		return nil, rej
	}
	e := &appendEffect{rel: rel, t: t, batch: in, payload: t.Payloads[in.Operation], cols: d.cols}
	if !b.x.Rules.Has(legacy.EnumLabelsUnchecked) {
		if rej = b.checkEnumLabels(rel.Def, e.cols); rej != nil {
			return nil, rej
		}
	}
	if rej = e.checkPolicies(b); rej != nil {
		return nil, rej
	}
	e.classify(b)
	e.chargeExcluded(b)
	if rej = e.checkAtomic(b); rej != nil {
		return nil, rej
	}
	e.onTimeFrom = e.lateHint()
	return e, nil
}

// classify marks the rows that are late or rejected.
func (e *appendEffect) classify(b *blockExecutor) {
	n := int(e.batch.Rows)
	if b.x.Rules.Has(legacy.LateByOwnWatermark) {
		e.verdict = e.rel.Producers.ClassifyV2(e.producer(), e.times(), b.now, b.aheadMicros())
	} else {
		e.verdict = e.rel.Producers.Classify(e.times(), b.now, b.aheadMicros())
	}
	e.rejected = append(value.Bitmap(nil), e.verdict.Rejected...)
	env := b.s.Env()
	if b.s.Calls != nil {
		// an expensive call must not reject a row, because the reason could not be reconstructed later
		env.Meter = b.s.NewCalls(math.MaxInt64, b.s.Calls.Left)
		defer func() { b.s.Calls.Spend(env.Meter.Units) }()
	}
	e.rel.Reject(&e.rejected, e.cols, n, e.batch.SchemaVersion, env)
	if !env.Meter.IsDetailed() || !e.rejected.Any() || len(e.rel.Exprs) == 0 {
		return
	}
	// The reasons are found again when the batch is applied or refused, which cannot be aborted.
	before, log := env.Meter.Units, e.rel.Log.SignedBy(e.batch.Lane.Role).Metered(env.Meter)
	for i := 0; i < n && !env.Meter.Out(); i++ {
		if e.rejected.Get(i) {
			log.Fault(e.cols, i, e.batch.SchemaVersion, b.now)
		}
	}
	env.Meter.Spend(env.Meter.Units - before)
}

// times returns the event-time column for each watermark of the stream.
func (e *appendEffect) times() []*value.Vec {
	out := make([]*value.Vec, len(e.rel.Def.Watermarks))
	for i, wm := range e.rel.Def.Watermarks {
		out[i] = e.cols[wm.Column]
	}
	return out
}

func (e *appendEffect) producer() string {
	return logrows.Producer(e.batch.Lane.Role, e.batch.Lane.Writer)
}

// leaf returns the log leaf for the batch.
func (e *appendEffect) leaf(b *blockState, position int) leaf.Leaf {
	id, n := e.rel.Def.ID, int(e.batch.Rows)
	lf := leaf.Leaf{
		Relation: id, Schema: e.batch.SchemaVersion,
		Role: e.batch.Lane.Role, Writer: e.batch.Lane.Writer,
		Height: b.height, Tx: uint32(position), Op: uint8(e.batch.Operation), TimeMicros: b.now,
		FirstOffset: b.ledger.Log(units.Log(id)).Next(), Rows: e.batch.Rows,
		StreamMark: leaf.NoWatermark, ProducerMark: leaf.NoWatermark,
		HeaderHash: e.t.Body, PayloadHash: e.batch.PayloadHash,
	}
	if e.verdict.Late.Any() {
		lf.Late = leaf.NewBitmap(n, func(i int) bool {
			return e.verdict.Late.Get(i) &&
				!e.rejected.Get(i)
		})
	}
	if e.rejected.Any() {
		lf.Rejected = leaf.NewBitmap(n, e.rejected.Get)
	}
	for i, m := range e.verdict.StreamBefore {
		lf.SetMark(i, leaf.Marks{Stream: m, Producer: e.verdict.ProducerBefore[i]})
	}
	if e.from != nil {
		lf.HeaderHash = e.from.Header
		return lf
	}
	if e.caller != nil {
		if e.rel.Def.KeepsSigners() && *e.caller != (auth.Key{}) {
			lf.Signer = e.caller[:]
		}
		return lf
	}
	copy(lf.Signature[:], e.t.Signature())
	if e.rel.Def.KeepsSigners() {
		lf.Signer = e.t.Header.GetSigner()
		if header := e.t.HeaderBytes(); len(header) <= leaf.MaxHeader && tx.OnlyBatches(e.t.Header) {
			lf.Header = header
		}
	}
	return lf
}

// fewRows is the number of rows up to which a leaf fits, whichever rows are late or rejected.
const fewRows = 2 * eventlog.LeafMax

// firstPayloadBytes limits the stored payload of a batch without feature.LargeValues.
const firstPayloadBytes = 1 << 20

// fits rejects a batch that is too large for a log, although tx_bytes and batch_rows allow it.
func (e *appendEffect) fits(b *blockExecutor) *tx.Reject {
	limit := eventlog.PayloadMax
	if !b.x.Rules.Supports(feature.LargeValues) {
		limit = firstPayloadBytes
	}
	if len(e.payload) > limit {
		return tx.Rejectf(tx.CodePayloadTooLarge, "the payload has %d bytes, but a stream keeps only %d",
			len(e.payload), limit)
	}
	if e.batch.Rows <= fewRows {
		return nil
	}
	if lf := e.leaf(b.blockState, 0); len(lf.Append(nil)) <= eventlog.LeafMax {
		return nil
	}
	rej := tx.Rejectf(tx.CodeBatchRows, "a batch with late or rejected rows cannot have %d rows",
		e.batch.Rows)
	rej.Hint = fmt.Sprintf("Send at most %d rows in one batch.", fewRows)
	return rej
}

// apply appends the batch to the log, adds its rows to the segment and advances the watermarks.
func (e *appendEffect) apply(b *blockState, position int) tx.OpResult {
	id, n, lf := e.rel.Def.ID, int(e.batch.Rows), e.leaf(b, position)
	index, _, err := b.ledger.Append(units.Log(id), lf.Append(nil), e.batch.Rows, e.payload)
	invariant.Check(err == nil, "the log of stream %d refused an append: %v", id, err)
	b.retention.Grow(id, index, lf.FirstOffset, len(e.payload))
	b.lapses.logged[id] = true
	if _, ok := b.unstepped[id]; !ok {
		b.unstepped[id] = lf.FirstOffset
	}
	b.payload += int(e.batch.RawLength) // a replay must decompress and decode all of it
	b.rows += uint64(n)
	b.changed = true
	e.stageRows(b, &lf)
	e.countExcluded(b, &lf)
	if e.from == nil { // links have their own watermarks
		e.advance(b)
	}
	return tx.OpResult{
		Rows: int64(n), Relation: id, FirstOffset: lf.FirstOffset, Height: b.height,
		Late: int64(lf.Late.Count()), Rejected: int64(lf.Rejected.Count()), OnTimeFrom: e.onTimeFrom,
	}
}

// stageRows adds the batch's rows to the segment, for the stream and for each relation derived from
// it.
func (e *appendEffect) stageRows(b *blockState, lf *leaf.Leaf) {
	def := e.rel.Def
	if lf.Late.Count()+lf.Rejected.Count() < int(lf.Rows) && !hasStatement(e.t) && !b.isRead(def.ID) {
		b.stageUnread(def.ID)
		return
	}
	rows := e.rows(b, lf, def.Shown())
	b.stage(def.ID, rows)
	if len(lf.Late) > 0 || len(lf.Rejected) > 0 {
		for _, d := range b.edges().derived[def.ID] {
			if d.Log() {
				b.stage(d.ID, e.rows(b, lf, d.Kind))
			}
		}
	} else if e.rel.Marked != def.ID {
		b.stage(e.rel.Marked, rows) // all rows are on time
	}
}

// rows returns the rows of the batch that belong to a relation of the given kind.
func (e *appendEffect) rows(b *blockState, lf *leaf.Leaf, kind catalog.Kind) *batch.Batch {
	sel := logrows.Select(lf, kind, -1, int(lf.Rows))
	if len(sel) == 0 {
		return &batch.Batch{}
	}
	log := e.rel.Log
	if kind == catalog.Rejected && !b.x.Rules.Has(legacy.UnmeteredBytes) {
		log = log.Metered(b.s.NewCalls(math.MaxInt64, math.MaxInt64)) // compiles each pattern once
	}
	return log.Rows(e.cols, lf, kind, sel)
}

// advance advances the watermarks of the producer and the stream.
func (e *appendEffect) advance(b *blockState) {
	b.x.Advanced = append(b.x.Advanced, e.rel.Def.ID)
	a := window.Append{
		Producer: e.producer(), Times: e.times(), Rejected: e.rejected, BlockTime: b.now,
		IdleMicros: b.x.IdleMicros(e.batch.Lane.Writer), Hold: e.batch.Hold, Closes: e.batch.Close,
	}
	if b.x.Rules.Has(legacy.LateByOwnWatermark) {
		e.rel.Producers.AcceptV2(a)
		return
	}
	e.rel.Producers.Accept(a)
}

// checkPolicies rejects an Append with a row that the signer's policies do not allow. Marking the
// row as rejected would show it to another role, in <stream>_rejected.
func (e *appendEffect) checkPolicies(b *blockExecutor) *tx.Reject {
	p := b.s.Policies(e.rel.Def.ID, false)
	for i := 0; p != nil && i < int(e.batch.Rows); i++ {
		if rej := p.CheckNew(catalog.ForInsert, logrows.Values(e.cols, i)); rej != nil {
			return rej
		}
	}
	return nil
}
