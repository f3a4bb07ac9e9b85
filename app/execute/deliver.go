package execute

import (
	"cmp"
	"fmt"
	"slices"

	"weir/app/auth"
	"weir/app/ddl"
	"weir/app/dml"
	"weir/app/lane"
	"weir/app/outcome"
	"weir/app/replicated"
	"weir/app/tx"
	"weir/app/writeset"
	"weir/app/zstd"
	"weir/internal/invariant"
	weirv1 "weir/proto/weir/v1"
	"weir/protocol/feature"
	"weir/protocol/legacy"
)

// blockExecutor validates and applies the transactions and proposals of a block, one at a time.
type blockExecutor struct {
	*blockState
	// Failpoint, if set, is called in each phase of a transaction, so that tests can inject panics.
	Failpoint func(phase string, hash [32]byte)

	results  []tx.Result              // one for each transaction so far, in block order
	position int32                    // of the current transaction; see writeset.TxState
	txWork   uint64                   // work used by transactions; only reported
	poolUsed int64                    // work taken from the shared pool, even by rejected transactions
	frames   zstd.Decoder             // holds the payload that was decompressed last
	ahead    map[*tx.Batch]decoded    // see DecodeAhead
	unused   int                      // keys that were looked up ahead in vain
	wants    func(hash [32]byte) bool // whose RETURNING rows to keep; may be nil
	appended []effect                 // the appends of the current transaction so far
	outcome  *outcome.Outcome         // of the current transaction, if it is a call
	answers  map[[32]byte]answer      // by the hash of the request; see AnswerRequests

	statements uint32 // that the current transaction has begun
}

// effect is a validated operation. Applying it cannot fail.
type effect interface {
	apply(b *blockState, position int) tx.OpResult
}

// Refuse records the rejection of a transaction that could not be decoded or authenticated. It
// changes no state.
func (b *blockExecutor) Refuse(hash [32]byte, rej *tx.Reject) {
	b.results, b.delivered = append(b.results, tx.Result{Hash: hash, Rejected: rej}), true
	b.position++
}

// Deliver validates the next transaction and applies it atomically. A rejected transaction changes
// only the rejection records and sequences. skip is nil unless the block is being executed again
// after a panic.
func (b *blockExecutor) Deliver(t *tx.Tx, skip *Exclusion) {
	b.results, b.delivered = append(b.results, b.run(t, skip)), true
}

// run implements Deliver.
func (b *blockExecutor) run(t *tx.Tx, skip *Exclusion) tx.Result {
	res := tx.Result{Hash: t.Hash}
	b.txWork += tx.BaseWork + t.Rows()
	if hasStatement(t) {
		b.flush() // end the segment, so that the statement sees all earlier rows
	} else if b.stepsForTriggers(t) {
		b.flush()
		defer func() { b.poolUsed += stepWork }() // the first of a block must find the pool full
	}
	m := b.s.Mark()
	defer b.s.Begin()
	defer func() { b.position++ }()
	var effects []effect
	var before *lane.Outcome
	rej := b.contain(func() string { return nameOf(t) }, func() (rej *tx.Reject) {
		effects, before, rej = b.check(t, skip)
		return rej
	})
	switch {
	case rej != nil:
		b.undoRejected(m, rej)
		res.Rejected, res.Outcome = rej, b.takeOutcome(rej, b.recordRejection(t, rej))
		return res
	case before != nil:
		res.Ops = Resent(t, before)
		return res
	}
	res.Attested = b.answers[t.Hash].attested
	if res.Group = t.Header.GetGroup(); res.Group {
		res.Ops = b.runGroup(t)
	} else {
		res.Ops, res.Outcome = b.applyAll(effects), b.takeOutcome(nil, true)
	}
	firsts := make([]uint64, len(t.Batches))
	for i := range t.Batches {
		firsts[i] = res.Ops[t.Batches[i].Operation].FirstOffset
	}
	err := lane.RecordBody(b.lanes, t, uint64(b.height), firsts)
	invariant.Check(err == nil, "the lanes of an accepted body cannot move: %v", err)
	b.failpoint(PhaseApply, t.Hash)
	return res
}

// undoRejected rolls back a rejected transaction to its start, except for its sequence advances.
func (b *blockExecutor) undoRejected(start writeset.Mark, rej *tx.Reject) {
	var moved map[uint32]writeset.Advance
	if b.leavesSequences(rej) {
		moved = b.s.AdvancedSequences()
	}
	b.s.Undo(start)
	b.s.RestoreSequences(moved)
}

// Resent returns the original receipts of a transaction that was already applied.
func Resent(t *tx.Tx, o *lane.Outcome) []tx.OpResult {
	out := make([]tx.OpResult, len(t.Payloads))
	for i := range out {
		out[i] = tx.OpResult{Height: int64(o.Height), Resend: true}
	}
	for i := range t.Batches {
		in := &t.Batches[i]
		op := &out[in.Operation]
		if op.Rows = int64(in.Rows); o.Receipts == nil || o.Receipts[i] == (lane.Receipt{}) {
			continue // the nonce has outlived the receipt
		}
		if op.Height = int64(o.Receipts[i].Height); !in.Change {
			op.FirstOffset, op.Relation = o.Receipts[i].FirstOffset, in.Lane.Relation
		}
	}
	return out
}

// recordRejection records the hash of a rejected body until it expires, so that it cannot be
// applied later. It skips bodies that can never be replayed, and those of unauthorised signers.
func (b *blockExecutor) recordRejection(t *tx.Tx, rej *tx.Reject) (recorded bool) {
	switch rej.Code {
	case tx.CodeAlreadyRejected, tx.CodeExpired, tx.CodeValidUntilTooFar, tx.CodeNonceUsed,
		tx.CodeTooManyNonces, tx.CodeUnknownRole, tx.CodeKeyNotInRole, tx.CodeStamp,
		tx.CodeImportEarly:
		return false
	}
	err := lane.Remember(b.lanes, t, uint64(b.height))
	invariant.Check(err == nil, "a refused body cannot be remembered: %v", err)
	return true
}

// leavesSequences reports whether a rejected transaction keeps its sequence advances. It does not
// if it declared too little work, because it will be signed and sent again, or if it panicked.
func (b *blockExecutor) leavesSequences(rej *tx.Reject) bool {
	return rej.Code != tx.CodeBlockWork &&
		(rej.Code != tx.CodeInternal || b.x.Rules.Has(legacy.PanicAdvancesSequences))
}

// check validates an entire transaction. It may write to the write set, which the caller rolls back
// on rejection. before is set if the transaction was already applied.
func (b *blockExecutor) check(t *tx.Tx, skip *Exclusion) (
	effects []effect, before *lane.Outcome, rej *tx.Reject,
) {
	m, rej := b.checkSigner(t)
	if rej != nil {
		return nil, nil, rej
	}
	b.beginTx(t, m)
	o, err := lane.JudgeBody(b.lanes, t, uint64(b.height), b.x.TxLimits())
	if rej := writeset.Refusal(err); rej != nil {
		return nil, nil, rej
	}
	if o.Resend {
		return nil, &o, nil
	}
	if b.beginOutcome(t); skip != nil {
		if skip.Panic != nil {
			panic(skip.Panic) // recovered and logged like any other panic
		}
		return nil, nil, skip.Reject
	}
	if t.AsksAttestation {
		return []effect{queryEffect{}}, nil, b.checkAnswered(t)
	}
	if !t.Header.GetGroup() {
		effects, rej = b.checkBody(t, 0)
	}
	return effects, nil, rej
}

// beginTx starts a transaction of a member in the write set.
func (b *blockExecutor) beginTx(t *tx.Tx, m auth.Member) {
	b.s.Begin()
	b.s.SetSigner(m, t.Signer())
	b.s.Position = b.position
}

// checkBody validates the operations of a transaction whose signer and nonce have been accepted.
// inGroup is the index of a statement in its group.
func (b *blockExecutor) checkBody(t *tx.Tx, inGroup int) (effects []effect, rej *tx.Reject) {
	m := b.s.Member
	if rej := b.setStartTime(t); rej != nil {
		return nil, rej
	}
	if b.s.Subject = t.Header.GetSubject(); b.s.Subject != "" {
		if rej := b.s.Members().CheckSubject(m, b.s.Subject); rej != nil {
			return nil, rej
		}
	}
	b.s.Budget = b.newBudget(t)
	b.s.Seed = b.seedOf(t, t.Header.GetNonce(), inGroup)
	b.s.Calls, b.s.Locker = b.meter(t), b.newLocker(t)
	allowed := b.limitToPool(t)
	defer b.chargePool(allowed)
	crowded := b.withinPages(m.Org, func() {
		rej = b.withinBudget(func() (rej *tx.Reject) {
			effects, rej = b.checkOps(t)
			return rej
		})
	})
	if crowded != nil {
		return nil, crowded
	}
	if over := b.checkOverrun(t, allowed); over != nil {
		return nil, over
	}
	b.failpoint(PhaseValidate, t.Hash)
	if rej == nil && b.x.Rules.Supports(feature.Members) {
		rej = writeset.Refusal(m.TakeRows(b.auth, b.rowsWritten(t, effects), b.now))
	}
	if rej == nil {
		b.renewSecret(t)
	}
	return effects, rej
}

// checkSigner checks the privileges that a transaction's batches need. The rejection of a member is
// recorded, so the limits on records take precedence.
func (b *blockExecutor) checkSigner(t *tx.Tx) (auth.Member, *tx.Reject) {
	m, err := auth.CheckBody(b.auth, t)
	rej := writeset.Refusal(err)
	if rej == nil || b.x.Rules.Has(legacy.UnlimitedRejectionRecords) ||
		rej.Code != tx.CodeNoInsertRight && rej.Code != tx.CodeWriterNotGranted {
		return m, rej
	}
	if err = t.CheckHeight(uint64(b.height), b.x.TxLimits()); err == nil {
		err = lane.CheckRoom(b.lanes, t, b.x.TxLimits())
	}
	return m, cmp.Or(writeset.Refusal(err), rej)
}

// rowsWritten returns the number of rows that a transaction's batches and statements write.
func (b *blockExecutor) rowsWritten(t *tx.Tx, effects []effect) uint64 {
	n := t.QuotaRows(b.x.Rules)
	for e := range parts(effects...) {
		switch e := e.(type) {
		case nestedChange:
			n += uint64(e.Rows())
		case dmlEffect:
			n += uint64(e.Rows())
		case *sideEffects:
			for _, a := range e.appends {
				n += uint64(a.batch.Rows)
			}
		case *importEffect:
			n += uint64(e.Rows())
		case stepEffect:
			n += uint64(e.Affected)
		}
	}
	return n
}

// hasStatement reports whether a transaction may change the catalog or read views, because it
// contains an operation without a lane. This is a conservative guess made before validation. It
// only decides where a segment ends, which does not affect any row.
func hasStatement(t *tx.Tx) bool { return t.Laneless && t.Stage == nil && t.Import == nil }

// checkOps validates the operations in order.
func (b *blockExecutor) checkOps(t *tx.Tx) ([]effect, *tx.Reject) {
	effects := make([]effect, 0, len(t.Header.GetOperations()))
	defs := ddl.New(b.s)
	defs.Alone = len(t.Header.GetOperations()) == 1
	lanes, snapshot := t.Batches, newSnapshotCheck(t)
	defer func() { b.appended = nil }() // a script that follows must not take them for its own
	for i, op := range t.Header.GetOperations() {
		var e effect
		var rej *tx.Reject
		b.s.ResetSettings() // those of a statement do not apply to a batch after it
		switch k := op.GetKind().(type) {
		case *weirv1.Operation_Append:
			e, rej = b.checkAppend(t, &lanes[0])
			b.s.Batches = append(b.s.Batches, lanes[0].Lane.Relation)
			if t.Header.GetBegan() == 0 { // a session sends its rows first, and has checked the order
				b.s.Appended = b.s.Batches
			}
			lanes, b.appended = lanes[1:], append(b.appended, e)
		case *weirv1.Operation_Change:
			e, rej = b.checkChange(t, &lanes[0], defs)
			lanes = lanes[1:]
		case *weirv1.Operation_Statement:
			if i > 0 && isStep(effects[0]) { // it has run the statement
				e = queryEffect{}
			} else if snapshot.queries > 0 {
				e, rej = b.checkSnapshotQuery(t, k.Statement, defs, &snapshot)
			} else if e, rej = b.checkWithSavepoints(t, k.Statement, defs, effects); rej == nil {
				rej = b.recordRows(e)
			}
		case *weirv1.Operation_Stage:
			e, rej = b.checkStage(t)
		case *weirv1.Operation_Import:
			e, rej = b.checkImport(t)
		case *weirv1.Operation_Lease:
			e, rej = b.checkLease(k.Lease)
		case *weirv1.Operation_Notify:
			e, rej = b.checkNotify(t, k.Notify)
		case *weirv1.Operation_Lock:
			e, rej = b.checkLock(t, k.Lock)
		case *weirv1.Operation_Govern:
			e, rej = b.checkGovern(k.Govern)
		}
		if hasStatement(t) || b.s.Budget.Meters() {
			b.s.PayCalls()
		}
		if rej != nil {
			return nil, rej.At(i, len(t.Header.GetOperations()))
		}
		invariant.Check(e != nil, "operation %d of an accepted body has no effect", i)
		if b.s.Calls.Out() {
			return nil, tx.RejectSQL("54000", fmt.Sprintf(
				"function calls exceed the fixed limit of %d units of work", replicated.BodyCalls))
		}
		effects = append(effects, e)
	}
	if rej := b.checkEnd(t, effects, defs); rej != nil { // deferred triggers can change rows too
		return effects, rej
	}
	return effects, snapshot.verdict(b.s)
}

// checkEnd makes the checks that follow the last operation of a transaction or a script.
func (b *blockExecutor) checkEnd(t *tx.Tx, effects []effect, defs *ddl.Runner) *tx.Reject {
	ddl.ChargeRegrants(b.s, defs.Regranted)
	unreported := b.warnings()
	b.s.Warnings = nil
	if rej := cmp.Or(dml.CheckDeferred(b.s), ddl.CheckReaders(b.s)); rej != nil {
		return rej.After(slices.Concat(unreported, b.s.Warnings))
	}
	if last := len(effects) - 1; b.x.Rules.Supports(feature.Triggers) && last >= 0 { // deferred ones
		side, rej := b.checkSideEffects(t)
		if rej != nil {
			return rej
		}
		if effects[last] = b.withNested(effects[last]); side != nil {
			effects[last] = &callEffect{main: effects[last], nested: []effect{side}}
		}
		if len(b.s.Warnings) > 0 {
			effects[last] = &callEffect{main: effects[last], notices: b.s.Warnings}
		}
		effects = slices.AppendSeq(make([]effect, 0, 8), parts(effects...))
	}
	definitions := 0
	for _, e := range effects {
		if _, ok := e.(*defineEffect); ok {
			definitions++
		}
	}
	mixed := definitions > 0 && definitions != len(effects)
	if mixed && !b.x.Rules.Supports(feature.MixedTransactions) {
		return tx.Rejectf(tx.CodeDDLNotAlone, "a transaction with DDL can contain only DDL statements")
	}
	b.recordPastWatermarks(effects, defs.Comparisons)
	if rej := b.checkComparisons(defs.Comparisons); rej != nil {
		return rej
	}
	return b.checkLogLimits(effects)
}

// checkLogLimits rejects a transaction with a batch that is too large for a log. It runs last, so
// that a transaction that also fails another check gets the same code in every protocol version.
func (b *blockExecutor) checkLogLimits(effects []effect) *tx.Reject {
	for _, e := range effects {
		if a, ok := e.(interface {
			fits(b *blockExecutor) *tx.Reject
		}); ok {
			if rej := a.fits(b); rej != nil {
				return rej
			}
		}
	}
	return nil
}
