package witness

import (
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/transparency-dev/formats/log"
	cosignature "github.com/transparency-dev/formats/note"
	"github.com/transparency-dev/formats/proof"
	"golang.org/x/mod/sumdb/note"
	"golang.org/x/mod/sumdb/tlog"

	"weir/client/verify/comet"
)

// ErrRewritten means that the witnesses have cosigned another history.
var ErrRewritten = errors.New("the history has been rewritten, or a proof is forged")

// Cosignature says when a witness saw a checkpoint, by its own clock.
type Cosignature struct {
	Witness string    `json:"witness"`
	Time    time.Time `json:"time"`
}

// Checkpoint is a state of the log that satisfies a policy.
type Checkpoint struct {
	tlog.Tree
	Cosignatures []Cosignature
	Note         []byte // the signed text
}

// Text returns the unsigned checkpoint of a tree.
func (o Origin) Text(t tlog.Tree) string {
	return string(log.Checkpoint{Origin: o.String(), Size: uint64(t.N), Hash: t.Hash[:]}.Marshal())
}

// Open verifies a signed checkpoint.
func (p *Policy) Open(signed []byte) (*Checkpoint, error) {
	n, err := note.Open(signed, note.VerifierList(p.Logs...))
	if err != nil {
		return nil, fmt.Errorf("no log of the policy has signed the checkpoint: %w", err)
	}
	var body log.Checkpoint
	if _, err := body.Unmarshal([]byte(n.Text)); err != nil || body.Origin != p.Origin.String() ||
		len(body.Hash) != tlog.HashSize || body.Size >= 1<<62 {
		return nil, fmt.Errorf("the text is not a checkpoint of %s", p.Origin)
	}
	c := &Checkpoint{Tree: tlog.Tree{N: int64(body.Size), Hash: tlog.Hash(body.Hash)}, Note: signed}
	var missing []string
	for _, w := range p.Witnesses {
		n, err := note.Open(signed, note.VerifierList(w.Key))
		if err != nil {
			missing = append(missing, w.Name)
			continue
		}
		at, err := cosignature.CoSigV1Timestamp(n.Sigs[0])
		if err != nil {
			return nil, err
		}
		c.Cosignatures = append(c.Cosignatures, Cosignature{w.Name, at.UTC()})
	}
	if !p.quorum.Satisfied(signed) {
		return nil, fmt.Errorf("too few witnesses have cosigned: missing are %s",
			strings.Join(missing, ", "))
	}
	return c, nil
}

// Verify checks that a tlog-proof includes a header, at the index of its height, in a checkpoint
// that satisfies the policy.
func (p *Policy) Verify(text []byte, h *comet.Header) (*Checkpoint, error) {
	if h.ChainID != p.Origin.ChainID || h.Height < p.Origin.First {
		return nil, fmt.Errorf("the policy's log %s does not cover header %d of chain %s", p.Origin,
			h.Height, h.ChainID)
	}
	var inclusion proof.TLogProof
	if err := inclusion.Unmarshal(text); err != nil {
		return nil, err
	}
	c, err := p.Open(inclusion.Checkpoint)
	if err != nil {
		return nil, err
	}
	index, hash := h.Height-p.Origin.First, h.Hash()
	if inclusion.Index != uint64(index) {
		return nil, fmt.Errorf("the cosignatures are for another height than %d", h.Height)
	}
	path := make(tlog.RecordProof, len(inclusion.Hashes))
	for i := range path {
		path[i] = inclusion.Hashes[i]
	}
	if tlog.CheckRecord(path, c.N, c.Hash, index, tlog.RecordHash(hash[:])) != nil {
		return nil, fmt.Errorf("the witnesses have not seen header %d:%s: %w", h.Height, hash,
			ErrRewritten)
	}
	return c, nil
}

// Prove returns the tlog-proof of the leaf at an index.
func (c *Checkpoint) Prove(index int64, hashes tlog.HashReader) ([]byte, error) {
	path, err := tlog.ProveRecord(c.N, index, hashes)
	p := proof.TLogProof{Index: uint64(index), Checkpoint: c.Note}
	for _, h := range path {
		p.Hashes = append(p.Hashes, h)
	}
	return p.Marshal(), err
}
