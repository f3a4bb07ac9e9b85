package consensus

import (
	"errors"
	"fmt"
	"slices"

	"github.com/cometbft/cometbft/evidence"
	sm "github.com/cometbft/cometbft/state"
	"github.com/cometbft/cometbft/types"
)

// evidencePool makes the validity of a block independent of what is pending at a node.
//
// CometBFT proposes and accepts pending evidence without checking it again, although it prunes
// expired evidence late, and can queue evidence while that is being committed. One validator could
// thus make all proposals invalid, or get a block committed at which some nodes stop.
type evidencePool struct {
	*evidence.Pool
	store evidenceStore
}

// installEvidencePool must precede pinValidatedBlocks.
func (n *Node) installEvidencePool(executor *sm.BlockExecutor, pool *evidence.Pool) {
	*privateField(executor, "evpool").(*sm.EvidencePool) = evidencePool{pool, n.evidence}
}

// CheckEvidence implements state.EvidencePool.
func (p evidencePool) CheckEvidence(list types.EvidenceList) error {
	if i := slices.IndexFunc(list, p.stale); i >= 0 {
		return types.NewErrInvalidEvidence(list[i], errors.New("it is expired or already committed"))
	}
	return p.Pool.CheckEvidence(list)
}

// PendingEvidence implements state.EvidencePool.
func (p evidencePool) PendingEvidence(maxBytes int64) (fresh []types.Evidence, size int64) {
	pending, _ := p.Pool.PendingEvidence(maxBytes)
	for _, e := range pending {
		if p.stale(e) {
			_ = p.store.Delete(evidenceKey(pendingPrefix, e)) // a failed store stops the node
		} else {
			fresh = append(fresh, e)
		}
	}
	return fresh, (&types.EvidenceData{Evidence: fresh}).ByteSize()
}

func (p evidencePool) stale(e types.Evidence) bool {
	st := p.State()
	committed, _ := p.store.Has(evidenceKey(committedPrefix, e)) // a failed store stops the node
	return committed || evidence.IsEvidenceExpired(st.LastBlockHeight, st.LastBlockTime, e.Height(),
		e.Time(), st.ConsensusParams.Evidence)
}

// evidenceKey returns the key under which CometBFT stores evidence.
func evidenceKey(prefix byte, e types.Evidence) []byte {
	return fmt.Appendf([]byte{prefix}, "%016X/%X", e.Height(), e.Hash())
}
