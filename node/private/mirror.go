package private

import (
	"bytes"
	"crypto/ed25519"
	"time"

	cmted25519 "github.com/cometbft/cometbft/crypto/ed25519"
	cmtversion "github.com/cometbft/cometbft/proto/tendermint/version"
	"github.com/cometbft/cometbft/types"

	"weir/app"
	"weir/app/registry"
	"weir/ledger"
	"weir/ledger/comet"
)

// Mirror yields the news for a database whose blocks do not come from its stream, as in a test
// network. The zero value is that of a new database, and a copy continues independently.
type Mirror struct{ at Position }

// News returns what the next block must learn from a state of the network.
func (m *Mirror) News(network *app.Snapshot, db *registry.Database) (*registry.News, error) {
	src, err := newSource(network, db.Stream)
	if err != nil {
		return nil, err
	}
	f, epoch := &Follower{db: db, at: &m.at}, src.Epoch(db.ID, db.Epoch)
	f.enter(epoch) // which replaces the map that copies share
	m.at.Mirrored, m.at.Network = m.at.Network, network.Height()
	return f.news(src, epoch), nil
}

// SignState returns a header for a state of such a database, with the signatures of keys.
func SignState(
	s *registry.Signers, keys []ed25519.PrivateKey, v *ledger.Version, protocol uint32,
) *types.SignedHeader {
	height, set, appHash := int64(v.Height())+1, s.Set.Hash(), v.AppHash()
	h := &types.Header{
		Version: cmtversion.Consensus{Block: comet.BlockProtocol, App: uint64(protocol)},
		ChainID: s.ChainID, Height: height, AppHash: appHash[:],
		// The clock of a test stands still, but the times of headers must grow.
		Time:           time.UnixMicro(v.Time()).Add(time.Duration(height) * time.Nanosecond).UTC(),
		ValidatorsHash: set[:], NextValidatorsHash: set[:],
		ProposerAddress: make([]byte, comet.AddressSize),
	}
	commit := &types.Commit{Height: height, BlockID: blockID(h)}
	for _, signer := range s.Set {
		vote := types.NewCommitSigAbsent()
		for _, key := range keys {
			if bytes.Equal(key.Public().(ed25519.PublicKey), signer.Key[:]) {
				vote = types.CommitSig{
					BlockIDFlag: types.BlockIDFlagCommit, Timestamp: h.Time,
					ValidatorAddress: cmted25519.PubKey(signer.Key[:]).Address(),
					Signature:        ed25519.Sign(key, signBytes(h)),
				}
			}
		}
		commit.Signatures = append(commit.Signatures, vote)
	}
	return &types.SignedHeader{Header: h, Commit: commit}
}
