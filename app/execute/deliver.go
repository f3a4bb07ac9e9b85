package execute

import (
	"fmt"

	"weir/app/auth"
	"weir/app/ddl"
	"weir/app/dml"
	"weir/app/lane"
	"weir/app/replicated"
	"weir/app/tx"
	"weir/app/writeset"
	"weir/internal/invariant"
	weirv1 "weir/proto/weir/v1"
	"weir/stream/value"
)

// effect is an operation that has been checked: applying it cannot fail.
type effect interface {
	apply(b *Block, txIndex int) tx.OpResult
}

// Refuse notes a transaction that has no author: there is nothing to judge.
func (b *Block) Refuse(hash [32]byte, rej *tx.Reject) {
	b.results = append(b.results, tx.Result{Hash: hash, Rejected: rej})
}

// Deliver validates the next transaction and applies it whole, or rejects it and changes nothing
// but the memory of rejected bodies, and sequences. skip is nil unless the block is executed again.
func (b *Block) Deliver(t *tx.Tx, skip *Exclusion) {
	b.results = append(b.results, b.run(t, len(b.results), skip))
}

// run does it for the transaction with an index in the block.
func (b *Block) run(t *tx.Tx, index int, skip *Exclusion) tx.Result {
	res := tx.Result{Hash: t.Hash}
	b.txWork += tx.BaseWork + t.Rows()
	if hasStatement(t) {
		b.flush() // a segment ends before a statement, so that it sees every row before it
	}
	m := b.s.Mark()
	defer b.s.Begin()
	var effects []effect
	var before *lane.Outcome
	rej := b.contain(func() string { return nameOf(t) }, func() (rej *tx.Reject) {
		effects, before, rej = b.check(t, skip)
		return rej
	})
	switch {
	case rej != nil:
		var moved map[uint32]writeset.Counter
		if b.leavesSequences(rej) {
			moved = b.s.Moved()
		}
		b.s.Undo(m)
		b.s.Leave(moved)
		b.remember(t, rej)
		res.Rejected = rej
		return res
	case before != nil:
		res.Ops = Resent(t, before)
		return res
	}
	res.Ops = b.applyAll(effects, index)
	firsts := make([]uint64, len(t.Batches))
	for i := range t.Batches {
		firsts[i] = res.Ops[t.Batches[i].Operation].FirstOffset
	}
	err := lane.RecordBody(b.lanes, t, uint64(b.height), firsts)
	invariant.Check(err == nil, "the lanes of an accepted body cannot move: %v", err)
	b.failpoint(PhaseApply, t.Hash)
	return res
}

// Resent answers a body that applied before with its original receipts.
func Resent(t *tx.Tx, o *lane.Outcome) []tx.OpResult {
	out := make([]tx.OpResult, len(t.Payloads))
	for i := range out {
		out[i] = tx.OpResult{Height: int64(o.Height), Resend: true}
	}
	for i, r := range o.Receipts {
		op := &out[t.Batches[i].Operation]
		op.Rows, op.Height = int64(r.Rows), int64(r.Height)
		if !t.Batches[i].Change {
			op.FirstOffset, op.Relation = r.FirstOffset, t.Batches[i].Lane.Relation
		}
	}
	return out
}

// remember keeps the hash of a refused body until it expires, so that what was refused cannot
// apply later. Bodies that cannot come back, and those of signers without a role, are left out.
func (b *Block) remember(t *tx.Tx, rej *tx.Reject) {
	switch rej.Code {
	case tx.CodeAlreadyRejected, tx.CodeExpired, tx.CodeValidUntilTooFar, tx.CodeNonceUsed,
		tx.CodeTooManyNonces, tx.CodeUnknownRole, tx.CodeKeyNotInRole, tx.CodeStamp:
		return
	}
	err := lane.Remember(b.lanes, t, uint64(b.height))
	invariant.Check(err == nil, "a refused body cannot be remembered: %v", err)
}

// leavesSequences reports whether sequences stay where a rejected body has moved them. A body that
// declared too little work is signed anew, and one that panicked leaves no trace.
func (b *Block) leavesSequences(rej *tx.Reject) bool {
	return rej.Code != tx.CodeBlockWork && (rej.Code != tx.CodeInternal || !b.x.Rules.MeteredExecution)
}

// check judges everything that a transaction asks for. It may write to overlays, which the
// caller takes back if it is refused. before is set for a body that applied already.
func (b *Block) check(t *tx.Tx, skip *Exclusion) (
	effects []effect, before *lane.Outcome, rej *tx.Reject,
) {
	m, err := auth.CheckBody(b.auth, t)
	if rej := writeset.Refusal(err); rej != nil {
		return nil, nil, rej
	}
	b.s.Begin()
	b.s.Member, b.s.Tx, b.s.Signer = m, int32(len(b.results)), t.Signer()
	o, err := lane.JudgeBody(b.lanes, t, uint64(b.height), b.x.TxLimits())
	if rej := writeset.Refusal(err); rej != nil {
		return nil, nil, rej
	}
	if o.Resend {
		return nil, &o, nil
	}
	if skip != nil {
		if skip.Panic != nil {
			panic(skip.Panic) // to be contained and reported like any other
		}
		return nil, nil, skip.Reject
	}
	if rej := b.begin(t); rej != nil {
		return nil, nil, rej
	}
	b.s.Budget = b.declared(t)
	b.s.Seed = func() ([]byte, *value.Error) {
		return writeset.SeedOf(t.Signer(), t.Header.GetNonce()), nil
	}
	b.s.Calls = b.meter(t)
	may := b.allow(t)
	defer b.drawOn(may)
	rej = b.withinBudget(func() (rej *tx.Reject) {
		effects, rej = b.checkOps(t)
		return rej
	})
	if over := b.overdone(t, may); over != nil {
		return nil, nil, over
	}
	b.failpoint(PhaseValidate, t.Hash)
	if rej == nil && b.x.Rules.Members {
		rej = writeset.Refusal(m.TakeRows(b.auth, written(t, effects), b.now))
	}
	return effects, nil, rej
}

// written is how many rows a body writes, by what its lanes and its statements say.
func written(t *tx.Tx, effects []effect) uint64 {
	n := t.Rows()
	for _, e := range effects {
		if c, ok := e.(changeOf); ok {
			n += uint64(c.Rows())
		}
	}
	return n
}

// hasStatement reports whether a body may change the catalog or read views: it holds statements or
// governance. It is a guess, made before anything is judged: it only decides where a segment
// ends, which changes no row.
func hasStatement(t *tx.Tx) bool { return t.Laneless && t.Stage == nil }

// checkOps judges the operations one by one, in order.
func (b *Block) checkOps(t *tx.Tx) ([]effect, *tx.Reject) {
	effects := make([]effect, 0, len(t.Header.GetOperations()))
	defs, definitions := ddl.New(b.s), 0
	defs.Alone = len(t.Header.GetOperations()) == 1
	lanes := t.Batches
	for i, op := range t.Header.GetOperations() {
		var e effect
		var rej *tx.Reject
		switch k := op.GetKind().(type) {
		case *weirv1.Operation_Append:
			e, rej = b.checkAppend(t, &lanes[0])
			lanes = lanes[1:]
		case *weirv1.Operation_Change:
			e, rej = b.checkChange(t, &lanes[0])
			lanes = lanes[1:]
		case *weirv1.Operation_Statement:
			e, rej = b.operation(t, k.Statement, defs, effects)
		case *weirv1.Operation_Stage:
			e, rej = b.checkStage(t)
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
			return nil, rej
		}
		invariant.Check(e != nil, "operation %d of an accepted body has no effect", i)
		if b.s.Calls.Out() {
			return nil, tx.RejectSQL("54000", fmt.Sprintf(
				"function calls need more than %d units of work, the limit", replicated.BodyCalls))
		}
		if _, ok := e.(*defineEffect); ok {
			definitions++
		}
		effects = append(effects, e)
	}
	if len(defs.Regranted) > 0 {
		b.s.ChargeCatalog(regrantPasses)
	}
	if rej := dml.Settle(b.s); rej != nil {
		return nil, rej
	}
	if definitions > 0 && definitions != len(effects) && !b.x.Rules.Programs {
		return nil, tx.Rejectf(tx.CodeDDLNotAlone,
			"a transaction with DDL can contain only DDL statements")
	}
	return effects, b.fitLogs(effects)
}

// fitLogs refuses a body with a batch that no log can hold. It is judged last, so that a body which
// is refused for another reason has that code under every version of the rules.
func (b *Block) fitLogs(effects []effect) *tx.Reject {
	for _, e := range effects {
		if a, ok := e.(interface{ fits(b *Block) *tx.Reject }); ok {
			if rej := a.fits(b); rej != nil {
				return rej
			}
		}
	}
	return nil
}
