package consensus

import (
	cs "github.com/cometbft/cometbft/consensus"
	"github.com/cometbft/cometbft/types"
)

// lazyWAL is a WAL that syncs only before a message of this validator is sent.
//
// CometBFT also syncs before it signs, so that the signing state is never ahead of the inputs from
// which a replay reaches the same vote. lazyWAL keeps that order with one sync less: it saves the
// signing state after the sync of the signed message, which CometBFT awaits before it counts or
// sends the message.
type lazyWAL struct {
	cs.WAL
	record *signingRecord // nil with a remote signer, which saves its own state as it signs
}

// installWAL opens the WAL of a state machine that has not started. The machine stops the WAL
// only if it has run.
func installWAL(state *cs.State, head string, record *signingRecord) (cs.WAL, error) {
	inner, err := state.OpenWAL(head)
	if err != nil {
		return nil, err
	}
	w := &countedVotesWAL{WAL: lazyWAL{inner, record}}
	*privateField(state, "wal").(*cs.WAL) = w
	return w, listenersOf(state).AddListenerForEvent("wal", types.EventVote, w.counted)
}

// Write implements consensus.WAL.
func (w lazyWAL) Write(m cs.WALMessage) error {
	if _, ok := m.(types.EventDataRoundState); ok {
		return nil // a replay only logs the steps
	}
	return w.WAL.Write(m)
}

// FlushAndSync implements consensus.WAL. CometBFT calls it only before it signs.
func (w lazyWAL) FlushAndSync() error {
	if w.record != nil {
		return nil
	}
	return w.WAL.FlushAndSync()
}

// WriteSync implements consensus.WAL.
func (w lazyWAL) WriteSync(m cs.WALMessage) error {
	if _, ok := m.(cs.EndHeightMessage); ok {
		return w.WAL.Write(m) // the block is durable, and repairWAL restores a lost marker
	}
	if err := w.WAL.WriteSync(m); err != nil || w.record == nil {
		return err
	}
	return w.record.flush()
}
