package app

import (
	abci "github.com/cometbft/cometbft/abci/types"

	"weir/app/execute"
	"weir/app/members"
	"weir/app/tx"
	"weir/internal/invariant"
	"weir/internal/stages"
)

// This file contains panics during block execution. A panic during the validation of a transaction,
// or in a view, is recovered where it occurs. A later one, while an accepted transaction is applied
// or the block is finished, leaves the state half modified. The block is then rolled back and
// executed again without the offending transaction. The search for that transaction is
// deterministic, so all validators reject the same one. See docs/design/failures.md.

// maxCulprits limits how many panicking transactions are searched for in one block, which bounds
// its execution time. If there are more, all transactions after the last one found are rejected as
// well.
const maxCulprits = 4

// attempt is one execution of a block, up to but not including Seal.
type attempt struct {
	block    *execute.Block
	updates  []members.Update
	panicked *invariant.Panic
	begun    int // number of transactions started before the panic
}

// culprits are the transactions of a block that are rejected without being executed.
type culprits struct {
	found map[int]*invariant.Panic // by index in the block
	from  int                      // all transactions from this index on are rejected too
}

// executeContained executes a block, rejecting the transactions that make it panic.
func (a *App) executeContained(r *abci.RequestFinalizeBlock) (attempt, error) {
	c := culprits{found: map[int]*invariant.Panic{}, from: len(r.Txs)}
	start := a.state.Savepoint()
	res, err := a.attempt(r, c)
	retry := func(from int) {
		res.block.Abort()
		if err = a.state.Rewind(start, a.cfg.Domain, a.ledger().Latest()); err == nil {
			c.from = from
			res, err = a.attempt(r, c)
		}
	}
	for good := 0; err == nil && res.panicked != nil; {
		if c.from == 0 || res.begun == 0 { // no transaction caused the panic
			panic(res.panicked)
		}
		if res.begun <= good {
			retry(0)
			continue
		}
		if len(c.found) == maxCulprits {
			if retry(good); err == nil && res.panicked != nil {
				retry(0)
			}
			continue
		}
		// Bisect. The prefix of length good is known to succeed, and the prefix of length bad to panic.
		// The first probe tests the last transaction started, which is the most likely cause.
		bad, cause := res.begun, res.panicked
		for probe := bad - 1; err == nil && bad-good > 1; probe = (good + bad) / 2 {
			if retry(probe); res.panicked != nil {
				bad, cause = probe, res.panicked
			} else {
				good = probe
			}
		}
		if c.found[bad-1], good = cause, bad; err == nil {
			retry(len(r.Txs))
		}
	}
	return res, err
}

// attempt executes a block once.
func (a *App) attempt(r *abci.RequestFinalizeBlock, c culprits) (res attempt, err error) {
	b := execute.Begin(a.state, a.ledger(), headOf(r), a.cfg.Wants)
	b.Failpoint, res.block = a.cfg.Failpoint, b
	limits, stage := a.state.TxLimits(), b.Task().Enter(stages.Decode)
	opened := a.openAhead(b, r.Txs)
	b.Task().Enter(stages.Transactions)
	b.AnswerRequests(opened)
	b.Task().Enter(stage)
	if err := a.begin(b); err != nil {
		return res, err
	}
	defer func() { res.panicked = invariant.Contain(recover()) }()
	b.Task().Enter(stages.Decode)
	if a.state.TxLimits() != limits { // an upgrade has taken effect
		opened = a.openAhead(b, r.Txs)
	}
	b.DecodeAhead(opened)
	b.Task().Enter(stages.Transactions)
	for i, raw := range r.Txs {
		res.begun = i + 1
		a.deliver(b, raw, opened[i], c.rejection(i))
	}
	b.Task().Enter(stages.Maintenance)
	res.updates = b.RunGovernance()
	b.Finish()
	return res, nil
}

// rejection returns the reason why the transaction at index is excluded from execution, or nil if
// it is to be executed.
func (c culprits) rejection(index int) *execute.Exclusion {
	if p := c.found[index]; p != nil {
		return &execute.Exclusion{Reject: execute.InternalError(), Panic: p}
	}
	if index < c.from {
		return nil
	}
	rej := tx.RejectSQL(tx.StateCrowded,
		"the transaction was not executed: too many others in its block met an internal error")
	rej.Hint = "Send it again."
	return &execute.Exclusion{Reject: rej}
}

// logPanics logs the panics that were recovered during a block.
func (a *App) logPanics(committed *tx.Committed) {
	for _, p := range committed.Panics {
		a.cfg.Log.Error("contained an internal error; please report it", "height", committed.Height,
			"in", p.In, "name", p.Name, "err", p.Message, "stack", p.Stack)
	}
}
