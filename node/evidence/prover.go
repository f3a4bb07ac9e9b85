package evidence

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"time"

	abci "github.com/cometbft/cometbft/abci/types"
	"github.com/cometbft/cometbft/types"

	"weir/app"
	"weir/app/tx"
	"weir/client/api"
	"weir/client/verify"
	"weir/client/verify/comet"
	"weir/client/verify/refusal"
	"weir/consensus"
	"weir/node/memory"
	"weir/stream/catalog"
	"weir/stream/sql"
)

// Prover creates proof files from committed state and this node's stored blocks.
type Prover struct {
	App     *app.App
	Heights Heights
	Chain   Chain
	// Node is nil for a private database, which has Database instead.
	Node     *consensus.Node
	Database *Database
	Domain   tx.Domain
	Initial  int64    // the first height of the chain
	Genesis  []byte   // the contents of genesis.json
	Gateway  [32]byte // the node's public gateway key
	// Owns reports whether the caller acts for the owner of a relation.
	Owns func(ctx context.Context, def *catalog.Relation) bool
	// Memory, if set, accounts for a proof until the context of its request is done.
	Memory *memory.Pool
}

// Chain has the blocks of a network or of a private database. See consensus.Node for its methods.
type Chain interface {
	Status() (consensus.Status, error)
	Block(height int64) (*types.Block, error)
	Results(height int64) (results []*abci.ExecTxResult, kept bool, err error)
	LightBlock(height int64) (*types.LightBlock, error)
	Transitions(from, to int64) ([]consensus.Transition, error)
}

// Heights waits for blocks.
type Heights interface {
	// Reach returns once a height has been committed.
	Reach(ctx context.Context, height int64) error
}

// Prove returns the proof file for a query over committed state. text is the SQL from which st was
// bound; the file includes it, and the verifier binds it again. Prove waits for the next header,
// which signs the state. CometBFT produces that block unprompted whenever the app hash has changed.
func (p *Prover) Prove(ctx context.Context, snap *app.Snapshot, st *sql.Select, text string) (
	file []byte, err error,
) {
	defer app.Recover(&err)
	file, err = p.prove(ctx, snap, st, text, nil, nil)
	return file, tooLarge(err)
}

// prove is Prove for a file that may also have a lineage or blinded ranges.
func (p *Prover) prove(
	ctx context.Context, snap *app.Snapshot, st *sql.Select, text string, l *verify.LineageProof,
	own OwnKeys,
) ([]byte, error) {
	// The parts may reach the limit before a further one, which is as large, exceeds it.
	account, err := p.Memory.Acquire(ctx, 3*verify.MaxFile)
	if err != nil {
		return nil, err
	}
	defer account.CloseAfter(ctx)
	e, err := of(snap, st, text, l, own)
	if err == nil {
		err = p.checkDropped(ctx, snap, st.Plan, e)
	}
	if err != nil {
		return nil, err
	}
	account.Shrink(2 * int64(rowBytes(e))) // the parts, and the file
	e.ChainID, e.GenesisHash = p.Domain.ChainID, comet.Hash(p.Domain.GenesisHash)
	if l != nil && p.Database == nil { // a database keeps its domain in a successor network
		g, err := comet.ParseGenesis(p.Genesis)
		if err != nil {
			return nil, err
		}
		e.Predecessors = verify.PredecessorsOf(g)
	}
	if err := p.awaitHeader(ctx, snap.Height()); err != nil {
		return nil, err
	}
	if e.Chain, err = p.chainFromGenesis(snap.Height() + 1); err != nil {
		return nil, err
	}
	return verify.Build(e)
}

// rowBytes returns the size of the proofs of rows, which make up nearly all of a large file.
func rowBytes(e *verify.Evidence) (n int) {
	for _, r := range e.Ranges {
		n += len(r)
	}
	for i := range e.Logs {
		n += e.Logs[i].Size()
	}
	if e.Failed != nil {
		for _, r := range e.Failed.Rows {
			n += len(r)
		}
	}
	return n
}

// headerWait is how long a proof waits for the header that signs its state.
const headerWait = 20 * time.Second

// awaitHeader waits for the header that signs the state of a height. Without a quorum it never
// comes, but the state before is still provable.
func (p *Prover) awaitHeader(ctx context.Context, height int64) error {
	limited, cancel := context.WithTimeout(ctx, headerWait)
	defer cancel()
	switch err := p.Heights.Reach(limited, height+1); {
	case err == nil:
		return nil
	case ctx.Err() != nil || limited.Err() == nil:
		return fmt.Errorf("waiting for the header that signs height %d: %w", height, err)
	}
	return &api.Error{
		SQLState: "55000",
		Message: fmt.Sprintf("no header has signed height %d within the fixed limit of %s: the "+
			"network may have lost its quorum", height, headerWait),
		Hint: fmt.Sprintf("To prove the last signed state, add AS OF HEIGHT %d to the query.", height-1),
	}
}

// tooLarge converts an error about an oversized proof file into one with a hint for the client.
func tooLarge(err error) error {
	if err == nil || !errors.Is(err, app.ErrProofTooLarge) && refusal.CodeOf(err) != refusal.TooLarge {
		return err
	}
	return &api.Error{
		SQLState: "54000",
		Message: fmt.Sprintf("the proof file is larger than the fixed limit of %d MiB",
			verify.MaxFile>>20),
		Hint: "Select fewer rows: restrict the key of a table or view, columns with an index, " +
			"or weir_offset of a stream.",
	}
}

// linksFromGenesis returns the fewest links that lead from genesis to a header through the
// validator set changes.
func (p *Prover) linksFromGenesis(final *types.Header) ([]comet.Link, error) {
	g, err := comet.ParseGenesis(p.Genesis)
	if err != nil {
		return nil, err
	}
	if first := g.Set.Hash(); bytes.Equal(first[:], final.ValidatorsHash) {
		return nil, nil
	}
	changes, err := p.Chain.Transitions(p.Initial, final.Height)
	if err != nil {
		return nil, err
	}
	list, err := setChanges(changes)
	return link(g.Set, list, final), err
}

// chainFromGenesis is chainFrom for a proof file, with errors for clients.
func (p *Prover) chainFromGenesis(height int64) (_ comet.Chain, err error) {
	defer p.explainPruned(&err)
	return p.chainFrom(0, height)
}

// chainFrom returns the chain of trust from the header at from, or from genesis if that is 0, to
// the one at height. from must not exceed height.
func (p *Prover) chainFrom(from, height int64) (comet.Chain, error) {
	var c comet.Chain
	final, err := p.Chain.LightBlock(height)
	if err != nil {
		return c, err
	}
	c.Final = ConvertSigned(final.SignedHeader)
	if from == 0 && p.Database != nil {
		c.Certificate, err = p.Database.certificate(height)
		return c, err
	}
	if from == 0 {
		c.Links, err = p.linksFromGenesis(final.Header)
		return c, err
	}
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
	list, err := setChanges(changes)
	c.Links = link(set, list, final.Header)
	return c, err
}

// ConvertSigned converts CometBFT's signed header to the verifier's type.
// ConvertSigned returns a header of CometBFT in the verifier's form.
func ConvertSigned(s *types.SignedHeader) comet.SignedHeader {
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
