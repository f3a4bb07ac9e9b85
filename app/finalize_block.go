package app

import (
	"context"
	"crypto/sha256"
	"fmt"
	"strconv"
	"time"

	abci "github.com/cometbft/cometbft/abci/types"
	cmtproto "github.com/cometbft/cometbft/proto/tendermint/types"

	"weir/app/auth"
	"weir/app/execute"
	"weir/app/members"
	"weir/app/replicated"
	"weir/app/tx"
	"weir/internal/invariant"
	"weir/internal/stages"
	"weir/protocol"
	"weir/protocol/feature"
)

// FinalizeBlock executes a decided block: it judges every transaction in order, steps the engine,
// and returns the new app hash. It is a pure function of the committed state and the request;
// nothing is published before Commit.
func (a *App) FinalizeBlock(_ context.Context, r *abci.RequestFinalizeBlock) (
	res *abci.ResponseFinalizeBlock, err error,
) {
	defer replicated.Recover(&err) // a store that fails stops this node, and only it
	a.running.Lock()
	defer a.running.Unlock()
	invariant.Check(a.state != nil, "a block came before InitChain")
	last := a.ledger().Height()
	if last > 0 && uint64(r.Height) != last+1 {
		return nil, fmt.Errorf("block %d came where block %d was expected", r.Height, last+1)
	}
	a.executed = true
	a.beginPacing(r)
	done, err := a.executeContained(r)
	if err != nil {
		return nil, err
	}
	b, changes := done.block, done.updates
	defer b.Task().Pause() // until Commit
	b.Seal()
	a.pending = b
	a.pressure.observe(a.state, b)
	did := b.Summary()
	a.logPanics(did)
	res = &abci.ResponseFinalizeBlock{TxResults: abciResults(did.Txs, r.Txs), AppHash: did.AppHash[:]}
	for _, u := range changes {
		res.ValidatorUpdates = append(res.ValidatorUpdates,
			abci.Ed25519ValidatorUpdate(u.Key[:], u.Power))
	}
	next, moves := b.Next()
	if !moves {
		next = a.state.Rules.Version()
	}
	a.next = uint64(next)
	if moves || b.EvidenceAgeChanged() {
		res.ConsensusParamUpdates = consensusParams(next, &a.state.Params)
	}
	return res, nil
}

// begin does what comes before the first transaction of a block.
func (a *App) begin(b *execute.Block) error {
	if a.ledger().Height() == 0 {
		if err := b.InstallGenesis(a.cfg.Domain, a.genesis); err != nil {
			return err
		}
		b.MakeSystemTables()
		b.SeatFounders(a.genesis)
	}
	if a.atRecovery() {
		b.BindGenesis(a.cfg.Domain)
	}
	if err := b.Upgrade(); err != nil {
		return err
	}
	if a.news != nil {
		b.Mirror(a.news)
	}
	b.RecordAttendance()
	b.Tick()
	b.Retain()
	return nil
}

// headOf is what consensus says of a block beside its transactions.
func headOf(r *abci.RequestFinalizeBlock) members.Head {
	h := members.Head{Height: r.Height, Now: r.Time.UnixMicro(), Hash: r.Hash}
	if len(r.ProposerAddress) > 0 {
		h.Proposer = members.AddressText(r.ProposerAddress)
	}
	for _, v := range r.DecidedLastCommit.Votes {
		h.Votes = append(h.Votes, members.Vote{
			Validator: members.AddressText(v.Validator.Address),
			Present:   v.BlockIdFlag != cmtproto.BlockIDFlagAbsent,
		})
	}
	for _, m := range r.Misbehavior {
		h.Faults = append(h.Faults, members.Fault{
			Validator: members.AddressText(m.Validator.Address), Time: m.Time.UnixMicro(),
		})
	}
	return h
}

// Limits of what consensus takes as evidence of misbehaviour, under rules that know members.
const (
	evidenceBlocks = 100_000 // it is too old only when this and its age in time have passed
	evidenceBytes  = 64 << 10
)

// consensusParams puts a version of the rules into the headers from the next block on, and says how
// long misbehaviour can be punished. The version has to be there each time, or headers lose it.
func consensusParams(version uint32, p *auth.Parameters) *cmtproto.ConsensusParams {
	out := &cmtproto.ConsensusParams{Version: &cmtproto.VersionParams{App: uint64(version)}}
	if protocol.For(version).Supports(feature.Members) {
		out.Evidence = &cmtproto.EvidenceParams{
			MaxAgeNumBlocks: evidenceBlocks, MaxBytes: evidenceBytes,
			MaxAgeDuration: time.Duration(p.EvidenceMS) * time.Millisecond,
		}
	}
	return out
}

// maxOpenTasks limits the tasks of openAhead. One for each transaction would cost more than finding
// it in the verifier's cache, which has most of them unless the block is being replayed.
const maxOpenTasks = 64

// openAhead decodes and verifies the transactions of a block in parallel. An element of the result
// is nil if that fails or panics, which deliver repeats in the transaction's turn.
func (a *App) openAhead(b *execute.Block, raws [][]byte) []*tx.Tx {
	verifier, opened := a.verifier(a.state.TxLimits()), make([]*tx.Tx, len(raws))
	tasks := min(maxOpenTasks, len(raws))
	b.Task().Run(tasks, func(_ *stages.Task, first int) {
		defer func() { invariant.Contain(recover()) }()
		for i := first; i < len(raws); i += tasks {
			if t, err := verifier.Open(raws[i]); err == nil {
				opened[i] = t
			}
		}
	})
	return opened
}

// deliver executes a transaction. t is its result of openAhead. A transaction that does not decode,
// or is not signed, has no author and leaves no trace.
func (a *App) deliver(b *execute.Block, raw []byte, t *tx.Tx, skip *execute.Exclusion) {
	var err error
	if t == nil {
		t, err = a.verifier(a.state.TxLimits()).Open(raw)
	}
	if err != nil {
		rej := tx.AsReject(err)
		invariant.Check(rej != nil, "decoding a transaction failed with %v", err)
		b.Refuse(sha256.Sum256(raw), rej)
		return
	}
	a.cfg.Executing(raw)
	b.Deliver(t, skip)
	a.cfg.Executing(nil)
	if a.cfg.Delivered != nil {
		a.cfg.Delivered(t)
	}
}

// ResentLog is the log of the result of a transaction that applied nothing, because a block before
// it had applied the same.
const ResentLog = "resent"

// NonceInfo is the info of the result of a transaction with a nonce, by which it is found without
// its block.
func NonceInfo(nonce uint64) string { return strconv.FormatUint(nonce, 36) }

// CallMessages returns the JSON form of the tx.CallMessages in the result of a call.
func CallMessages(r *abci.ExecTxResult) string { return r.Events[0].Attributes[0].Value }

// abciResults keeps of each result what is agreed: the code, and as data the outcome of a call or
// the digest of an attested answer. The message is in the log field, the nonce in the info field,
// and the messages of a call in an event, none of which is hashed. There is no gas.
func abciResults(results []tx.Result, raws [][]byte) []*abci.ExecTxResult {
	out := make([]*abci.ExecTxResult, len(results))
	for i, r := range results {
		out[i] = &abci.ExecTxResult{Data: r.Outcome}
		if r.Outcome != nil {
			messages := []abci.EventAttribute{{Key: "messages", Value: r.CallMessages()}}
			out[i].Events = []abci.Event{{Type: "call", Attributes: messages}}
		}
		if r.Attested != nil {
			out[i].Data = r.Attested.Digest[:]
		}
		if _, nonce, ok := tx.NonceOf(raws[i]); ok {
			out[i].Info = NonceInfo(nonce)
		}
		if r.Rejected != nil {
			out[i].Code, out[i].Log = r.Rejected.Code, r.Rejected.Error()
		} else if len(r.Ops) > 0 && r.Ops[0].Resend {
			out[i].Log = ResentLog
		} else if r.Group {
			out[i].Log = groupLog(r.Ops)
		}
	}
	return out
}
