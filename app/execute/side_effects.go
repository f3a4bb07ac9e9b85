package execute

import (
	"cmp"
	"crypto/sha256"
	"math"

	"weir/app/dml"
	"weir/app/link"
	"weir/app/logrows"
	"weir/app/replicated"
	"weir/app/tx"
	"weir/app/writeset"
	"weir/internal/txt"
	"weir/ledger/eventlog"
	"weir/stream/batch"
	"weir/stream/row"
	"weir/stream/sql"
)

// RoutineWriter is the writer name of the rows that routines insert into streams.
const RoutineWriter = "routine"

// leafWork is the work of encoding, hashing and staging one batch of such rows, in addition to a
// unit for each column.
const leafWork = 24

// sideEffects holds the appends and notifications of a transaction's routines. It is nested in
// the effect of the last operation.
type sideEffects struct {
	appends  []*appendEffect
	loads    []attachedLoad
	messages []*tx.Said
}

// checkSideEffects turns the side effects in the write set into an effect, or returns nil if there
// are none. Consecutive rows that one role has inserted into a stream share a batch.
func (b *blockExecutor) checkSideEffects(t *tx.Tx) (*sideEffects, *tx.Reject) {
	list := b.s.TakeSideEffects()
	if list == nil {
		return nil, nil
	}
	out, last := &sideEffects{}, map[*replicated.Relation]*writeset.SideEffect{}
	var runs []*writeset.SideEffect
	for _, e := range list {
		switch run := last[e.Stream]; {
		case e.Stream == nil:
			out.messages = append(out.messages, &tx.Said{Message: e.Message, Signer: b.s.Signer})
		case e.Load:
			out.loads = append(out.loads, b.checkAttached(e))
		case run != nil && run.Role == e.Role && run.Writer == e.Writer && run.Closes == e.Closes:
			run.Rows = append(run.Rows, e.Rows...)
		default:
			run = &writeset.SideEffect{Stream: e.Stream, Role: e.Role, Writer: e.Writer, Closes: e.Closes}
			run.Rows, last[e.Stream], runs = append(run.Rows, e.Rows...), run, append(runs, run)
		}
	}
	for _, run := range runs {
		if rej := out.addRows(b, t, run); rej != nil {
			return nil, rej
		}
	}
	return out, nil
}

// addRows adds the batches for a run of rows, and determines which of those are late.
func (e *sideEffects) addRows(b *blockExecutor, t *tx.Tx, run *writeset.SideEffect) *tx.Reject {
	rel, def := run.Stream, run.Stream.Def
	if b.s.Relation(def.ID) != rel {
		return dml.StreamRedefined(def)
	}
	lane := tx.Lane{Role: run.Role, Writer: cmp.Or(run.Writer, RoutineWriter), Relation: def.ID}
	for _, p := range rel.Producers {
		if _, known := p.Get(logrows.Producer(lane.Role, lane.Writer)); !known {
			b.s.Budget.Charge(replicated.ProducerWork, 0)
		}
	}
	rows := dml.StreamBatch(def, run.Rows).Project(def.ShownColumns())
	return b.unsignedAppends(rel, t, lane, rows, func(a *appendEffect) *tx.Reject {
		b.s.Budget.Charge(leafWork+int64(len(def.Columns)), batch.StoredByteWeight*int64(len(a.payload)))
		a.batch.Operation, a.caller = math.MaxUint8, new(b.s.Signer)
		a.batch.Close, a.newStream = run.Closes, b.x.Relations[def.ID] == nil
		a.verdict = rel.Producers.Classify(a.times(), b.now, b.aheadMicros())
		a.chargeExcluded(b)
		e.appends = append(e.appends, a)
		return a.fits(b)
	})
}

// unsignedAppends turns rows that no producer has signed into as many batches as a log needs, and
// passes each to add. It decodes them again, as it would a producer's, so that whatever the log
// stores is certain to be readable.
func (b *blockExecutor) unsignedAppends(
	rel *replicated.Relation, t *tx.Tx, lane tx.Lane, rows *batch.Batch,
	add func(*appendEffect) *tx.Reject,
) *tx.Reject {
	b.s.Budget.Charge(rel.OpenWork+int64(rows.Len), rows.MeteredBytes())
	if half := rows.Len / 2; half > 0 &&
		(rows.Len > link.MaxRows || rows.MeteredBytes() > eventlog.PayloadMax/4) {
		if rej := b.unsignedAppends(rel, t, lane, rows.Slice(0, half), add); rej != nil {
			return rej
		}
		return b.unsignedAppends(rel, t, lane, rows.Slice(half, rows.Len), add)
	}
	payload := row.EncodePayload(rows.Cols, rows.Len)
	a := &appendEffect{rel: rel, t: t, payload: payload, batch: &tx.Batch{
		Lane: lane, SchemaVersion: rel.Def.Version, Rows: uint32(rows.Len),
		RawLength: uint32(len(payload)), PayloadHash: sha256.Sum256(payload), Whole: true,
	}}
	var err error
	if a.cols, _, err = rel.Log.DecodeUnpacked(rel.Def.Version, payload, rows.Len, nil); err != nil {
		return tx.RejectSQL("22000", txt.Sprintf("the rows for %q are invalid", rel.Def.Name))
	}
	return add(a)
}

func (e *sideEffects) apply(b *blockState, position int) (out tx.OpResult) {
	for _, a := range e.appends {
		if a.newStream { // its definition has been applied, and has the watermarks that last
			a.rel = b.x.Relations[a.rel.Def.ID]
		}
		res := a.apply(b, position)
		if out.Nested = append(out.Nested, res); res.Late > 0 {
			out.Notices = append(out.Notices, tx.Notice{SQLState: "01000", Message: txt.Sprintf(
				"%d of the rows for stream %q are late: results that are already final leave them out",
				res.Late, a.rel.Def.Name)})
		}
	}
	for _, l := range e.loads {
		out.Notices = append(out.Notices, l.apply(b)...)
	}
	for _, m := range e.messages {
		out.Nested = append(out.Nested, tx.OpResult{Height: b.height, Said: m})
	}
	return out
}

// blockLocker implements writeset.Locker for a transaction in a block. Nothing else runs until that
// ends, so it stores no lock, and only respects those of other sessions.
type blockLocker struct {
	b     *blockExecutor
	org   string
	owner LockOwner
}

// newLocker returns the Locker of a transaction. One that a session sends asserts the session's
// locks, and thereby names it.
func (b *blockExecutor) newLocker(t *tx.Tx) *blockLocker {
	l := &blockLocker{b, cmp.Or(b.s.Member.Org, b.s.Member.Role), LockOwner{Signer: t.Signer()}}
	for _, op := range t.Header.GetOperations() {
		l.owner.Session = cmp.Or(l.owner.Session, op.GetLock().GetSession())
	}
	return l
}

// LockAdvisory implements writeset.Locker.
func (l *blockLocker) LockAdvisory(lock tx.Lock, _ bool) bool {
	_, taken := LockHolder(l.b.lanes, l.org, lock, l.owner, l.b.now)
	return !taken
}

// LockTable implements writeset.Locker.
func (*blockLocker) LockTable() {}

// LockRows implements writeset.Locker.
func (*blockLocker) LockRows(sql.Statement, string) {}
