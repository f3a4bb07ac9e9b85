package app

import (
	abci "github.com/cometbft/cometbft/abci/types"

	"weir/app/execute"
	"weir/app/members"
	"weir/app/tx"
	"weir/internal/invariant"
)

// A panic while a transaction is validated, or in a view, is contained where it occurs. One that
// comes later, while an accepted transaction is applied or the block is finished, leaves the state
// half changed. The block is then rolled back and executed again without the transaction that
// causes it. The search for that one is deterministic, so all validators reject the same.
// docs/design/failures.md describes the boundary.

// maxCulprits is how many such transactions are searched for in one block. If there are more, all
// transactions after the last one found are rejected too, which bounds the time of the block.
const maxCulprits = 4

// attempt is one execution of a block, up to but not including Seal.
type attempt struct {
	block    *execute.Block
	updates  []members.Update
	panicked *invariant.Panic
	begun    int // transactions that had begun when it panicked
}

// culprits are the transactions of a block that are rejected without being executed.
type culprits struct {
	found map[int]*invariant.Panic // by index
	from  int                      // and all from this index on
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
		if c.from == 0 || res.begun == 0 { // no transaction is the cause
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
		// Bisect: the first good transactions are known to pass, the first bad ones to panic. The last
		// one that began is the most likely cause.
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
	if err := a.begin(b); err != nil {
		return res, err
	}
	defer func() { res.panicked = invariant.Contain(recover()) }()
	for i, raw := range r.Txs {
		res.begun = i + 1
		a.deliver(b, raw, c.rejection(i))
	}
	res.updates = b.Agree()
	b.Finish()
	return res, nil
}

// rejection says why the transaction with an index is not executed; nil if it is.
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

// logPanics tells the operator of the panics that a block has contained.
func (a *App) logPanics(did *tx.Committed) {
	for _, p := range did.Panics {
		a.cfg.Log.Error("contained an internal error; please report it", "height", did.Height,
			"in", p.In, "name", p.Name, "err", p.Message, "stack", p.Stack)
	}
}
