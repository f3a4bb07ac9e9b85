package evidence

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/cometbft/cometbft/types"

	"weir/app"
	"weir/app/tx"
	"weir/client/api"
	"weir/client/verify"
	"weir/client/verify/comet"
	"weir/client/verify/refusal"
	"weir/consensus"
	"weir/stream/sql"
)

// Prover makes evidence files from committed state and this node's own blocks.
type Prover struct {
	App     *app.App
	Heights Heights
	Chain   *consensus.Node
	Domain  tx.Domain
	Initial int64    // the first height of the chain
	Genesis []byte   // its genesis.json
	Gateway [32]byte // key of the node's gateway
}

// Heights waits for blocks.
type Heights interface {
	// Reach returns once a height has been committed.
	Reach(ctx context.Context, height int64) error
}

// Prove makes the evidence file of a query's answer over committed state. text is what was bound;
// the file has it, and its reader binds it again. The header that signs a state is the next one,
// which CometBFT makes by itself after a change.
func (p *Prover) Prove(ctx context.Context, snap *app.Snapshot, st *sql.Select, text string) (
	file []byte, err error,
) {
	defer app.Recover(&err)
	if st.Collates {
		return nil, &api.Error{
			SQLState: "0A000", Message: "a query with the collation of a language cannot be proven",
			Hint: "Prove it without COLLATE.",
		}
	}
	e, err := Of(snap, st, text)
	if err != nil {
		return nil, tooLarge(err)
	}
	e.ChainID, e.GenesisHash = p.Domain.ChainID, comet.Hash(p.Domain.GenesisHash)
	if err := p.Heights.Reach(ctx, snap.Height()+1); err != nil {
		return nil, fmt.Errorf("waiting for the header that signs height %d: %w",
			snap.Height(), err)
	}
	if e.Chain, err = p.trust(snap.Height() + 1); err != nil {
		return nil, err
	}
	file, err = verify.Build(e)
	return file, tooLarge(err)
}

// tooLarge says of a file that is larger than evidence may be how to get a smaller one.
func tooLarge(err error) error {
	if err == nil || !errors.Is(err, app.ErrProofTooLarge) && refusal.CodeOf(err) != refusal.TooLarge {
		return err
	}
	return &api.Error{
		SQLState: "54000",
		Message:  fmt.Sprintf("the evidence is larger than %d MiB", verify.MaxFile>>20),
		Hint: "Ask for fewer rows: restrict the key of a table or view, columns with an index, " +
			"or weir_offset of a stream.",
	}
}

// trust is the chain of headers from genesis to one height: the fewest that lead through the
// changes of the validators, and the last.
func (p *Prover) trust(height int64) (comet.Chain, error) {
	var c comet.Chain
	final, err := p.Chain.LightBlock(height)
	if err != nil {
		return c, err
	}
	c.Final = cometSigned(final.SignedHeader)
	changes, err := p.Chain.Transitions(p.Initial, height)
	if errors.Is(err, consensus.ErrNoBlock) && p.founders(final.ValidatorsHash) {
		return c, nil // this node joined later, but whom genesis names has signed this header
	}
	if err != nil {
		return c, err
	}
	g, err := comet.ParseGenesis(p.Genesis)
	if err != nil {
		return c, err
	}
	list, err := steps(changes)
	c.Links = link(g.Set, list, final.Header)
	return c, err
}

// trustFrom is the chain from a header of this node, whose height is not greater.
func (p *Prover) trustFrom(from, height int64) (comet.Chain, error) {
	var c comet.Chain
	final, err := p.Chain.LightBlock(height)
	if err != nil {
		return c, err
	}
	c.Final = cometSigned(final.SignedHeader)
	if from == height {
		return c, nil
	}
	root, err := p.Chain.LightBlock(from)
	if err != nil {
		return c, err
	}
	after, err := p.Chain.LightBlock(from + 1)
	if err != nil {
		return c, err
	}
	set, err := cometSet(after.ValidatorSet)
	if err != nil {
		return c, err
	}
	c.Anchor = &comet.Anchor{Header: cometHeader(root.Header), Next: set}
	changes, err := p.Chain.Transitions(from+1, height)
	if err != nil {
		return c, err
	}
	list, err := steps(changes)
	c.Links = link(set, list, final.Header)
	return c, err
}

// founders reports whether a hash is that of the validators that genesis names.
func (p *Prover) founders(hash []byte) bool {
	g, err := comet.ParseGenesis(p.Genesis)
	if err != nil {
		return false
	}
	set := g.Set.Hash()
	return bytes.Equal(set[:], hash)
}

// cometSigned converts CometBFT's signed header to the verifier's.
func cometSigned(s *types.SignedHeader) comet.SignedHeader {
	return comet.SignedHeader{Header: cometHeader(s.Header), Commit: cometCommit(s.Commit)}
}

func cometHeader(h *types.Header) comet.Header {
	return comet.Header{
		VersionBlock: h.Version.Block, VersionApp: h.Version.App, ChainID: h.ChainID,
		Height: h.Height, Time: cometTime(h.Time), LastBlockID: cometBlockID(h.LastBlockID),
		LastCommitHash: h.LastCommitHash, DataHash: h.DataHash,
		ValidatorsHash: h.ValidatorsHash, NextValidatorsHash: h.NextValidatorsHash,
		ConsensusHash: h.ConsensusHash, AppHash: h.AppHash,
		LastResultsHash: h.LastResultsHash, EvidenceHash: h.EvidenceHash,
		Proposer: comet.Address(h.ProposerAddress),
	}
}

func cometTime(t time.Time) comet.Time {
	return comet.Time{Seconds: t.Unix(), Nanos: int32(t.Nanosecond())}
}

func cometBlockID(id types.BlockID) comet.BlockID {
	return comet.BlockID{
		Hash: id.Hash, PartsTotal: id.PartSetHeader.Total, PartsHash: id.PartSetHeader.Hash,
	}
}

func cometCommit(c *types.Commit) comet.Commit {
	out := comet.Commit{Height: c.Height, Round: c.Round, BlockID: cometBlockID(c.BlockID)}
	for _, s := range c.Signatures {
		sig := comet.CommitSig{Flag: comet.Flag(s.BlockIDFlag)}
		if s.BlockIDFlag != types.BlockIDFlagAbsent {
			copy(sig.Address[:], s.ValidatorAddress)
			copy(sig.Signature[:], s.Signature)
			sig.Time = cometTime(s.Timestamp)
		}
		out.Signatures = append(out.Signatures, sig)
	}
	return out
}

func cometSet(s *types.ValidatorSet) (comet.Set, error) {
	var out comet.Set
	for _, v := range s.Validators {
		b := v.PubKey.Bytes()
		if len(b) != comet.KeySize {
			return nil, errors.New("a validator's key is not Ed25519")
		}
		out = append(out, comet.Validator{Key: [32]byte(b), Power: v.VotingPower})
	}
	return out, nil
}
