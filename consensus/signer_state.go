package consensus

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	cfg "github.com/cometbft/cometbft/config"
	cs "github.com/cometbft/cometbft/consensus"
	"github.com/cometbft/cometbft/crypto/ed25519"
	cmtjson "github.com/cometbft/cometbft/libs/json"
	"github.com/cometbft/cometbft/libs/protoio"
	"github.com/cometbft/cometbft/privval"
	cmtproto "github.com/cometbft/cometbft/proto/tendermint/types"
	"github.com/cometbft/cometbft/types"

	"weir/internal/atomicfile"
)

// This file verifies and repairs a validator's signing state, from priv_validator_key.json,
// priv_validator_state.json and the consensus WAL. It must never let a validator forget what it has
// signed.

// ErrDamaged means that the signing state differs from what the validator wrote. A validator that
// started with it could sign twice at one height.
var ErrDamaged = errors.New("consensus: the signing state is damaged")

// signer holds a validator's key and signing state.
type signer struct {
	key   privval.FilePVKey
	state privval.FilePVLastSignState
}

// Steps of a round, as numbered in the signing state.
const (
	stepPropose   = 1
	stepPrevote   = 2
	stepPrecommit = 3
)

// loadSigner reads and verifies the key and the signing state. CometBFT's loader would exit the
// process on a damaged file, and would not notice a corrupted digit in the height.
//
// Errors: ErrDamaged, in which case the signer is also returned and its key is usable.
func loadSigner(c *cfg.Config) (*signer, error) {
	s := &signer{}
	path := c.PrivValidatorKeyFile()
	b, err := os.ReadFile(path)
	if err == nil {
		err = cmtjson.Unmarshal(b, &s.key)
	}
	if err == nil {
		err = s.checkKey(c)
	}
	if err != nil {
		return nil, fmt.Errorf("consensus: validator key %s: %w", path, err)
	}
	path = c.PrivValidatorStateFile()
	if b, err = atomicfile.ReadSector(path); err == nil {
		err = cmtjson.Unmarshal(b, &s.state)
	}
	if err == nil {
		err = s.check()
	}
	if err != nil {
		return s, fmt.Errorf("%w: %s: %w", ErrDamaged, path, err)
	}
	return s, nil
}

// signerOf returns the settings of a home, and the results of loadSigner.
func signerOf(home string) (*cfg.Config, *signer, error) {
	c, err := loadSettings(home)
	if err != nil {
		return nil, nil, err
	}
	s, err := loadSigner(c)
	return c, s, err
}

// checkKey verifies the key file. It has only the public key if the private one is in a remote
// signer or encrypted.
func (s *signer) checkKey(c *cfg.Config) error {
	_, missing := os.Stat(filepath.Join(c.RootDir, "config", EncryptedKey+".json"))
	switch public, private := s.key.PubKey, s.key.PrivKey; {
	case private != nil && (public == nil || !public.Equals(private.PubKey())):
		return errors.New("the public key does not match the private key")
	case private != nil:
	case c.PrivValidatorListenAddr == "" && missing != nil:
		return errors.New("it has no private key, and config.toml names no remote signer")
	case public == nil || len(public.Bytes()) != ed25519.PubKeySize ||
		!bytes.Equal(public.Address(), s.key.Address):
		return errors.New("the public key does not match the address")
	}
	return nil
}

// check verifies the stored signature and that it is for the stored height, round and step.
func (s *signer) check() error {
	l := &s.state
	if l.Height < 0 || l.Round < 0 || l.Step < 0 || l.Step > stepPrecommit ||
		(l.Signature == nil) != (l.SignBytes == nil) {
		return errors.New("it is incomplete")
	}
	if l.Signature == nil { // nothing signed yet, or the height was set by hand
		return nil
	}
	if !s.key.PubKey.VerifySignature(l.SignBytes, l.Signature) {
		return errors.New("the signature is not from this validator")
	}
	height, round, step := int64(0), int64(0), int8(stepPropose)
	if l.Step == stepPropose {
		var p cmtproto.CanonicalProposal
		if err := protoio.UnmarshalDelimited(l.SignBytes, &p); err != nil {
			return err
		}
		height, round = p.Height, p.Round
	} else {
		var v cmtproto.CanonicalVote
		if err := protoio.UnmarshalDelimited(l.SignBytes, &v); err != nil {
			return err
		}
		height, round, step = v.Height, v.Round, voteStep(v.Type)
	}
	if height != l.Height || round != int64(l.Round) || step != l.Step {
		return fmt.Errorf("it names height %d, round %d, step %d, but the signature is for %d, %d, %d",
			l.Height, l.Round, l.Step, height, round, step)
	}
	return nil
}

func voteStep(t cmtproto.SignedMsgType) int8 {
	if t == cmtproto.PrevoteType {
		return stepPrevote
	}
	return stepPrecommit
}

// Address returns the validator's address.
func (s *signer) Address() types.Address { return s.key.PubKey.Address() }

// Replace durably overwrites the signing state with last, in the format of CometBFT.
func (s *signer) Replace(path string, last *privval.FilePVLastSignState) error {
	text, err := cmtjson.MarshalIndent(last, "", "  ")
	if err == nil {
		err = atomicfile.WriteSector(path, text)
	}
	if err != nil {
		return fmt.Errorf("consensus: signing state: %w", err)
	}
	return nil
}

// catchUp advances the signing state to the last message in the WAL. A crash can come between the
// two writes, and a replay would then send a message that the state lacks.
func (s *signer) catchUp(c *cfg.Config, chainID string) error {
	files, err := walFiles(c.Consensus.WalFile())
	if err != nil {
		return err
	}
	if _, err := os.Stat(files[len(files)-1]); err != nil { // the head has just been rotated
		files = files[:len(files)-1]
	}
	// Nothing is logged between the two writes, so damage after the last message rules that out.
	last, err := s.lastSignedAmong(files[max(0, len(files)-2):], chainID)
	if err != nil || bytes.Equal(last.Signature, s.state.Signature) || !s.follows(last, &s.state) {
		return nil
	}
	s.state = *last
	return s.Replace(c.PrivValidatorStateFile(), last)
}

// LastSigned returns the last vote or proposal that the validator signed, searching the WAL files
// from the newest. A validator syncs every signed message to its WAL before it sends the message to
// a peer.
func (s *signer) LastSigned(wal, chainID string) (*privval.FilePVLastSignState, error) {
	files, err := walFiles(wal)
	if err != nil {
		return nil, err
	}
	return s.lastSignedAmong(files, chainID)
}

func (s *signer) lastSignedAmong(files []string, chainID string) (
	*privval.FilePVLastSignState, error,
) {
	for _, path := range slices.Backward(files) {
		last, err := s.lastSignedIn(path, chainID)
		if err != nil {
			return nil, fmt.Errorf("consensus: the log %s does not show what was signed last: %w",
				path, err)
		}
		if last != nil {
			return last, nil
		}
	}
	return &privval.FilePVLastSignState{}, nil // the validator has signed nothing yet
}

// lastSignedIn returns the last vote or proposal that the validator signed in one WAL file. Damage
// before that record is harmless. Damage after it could hide a later signature and is an error,
// unless it is a torn tail left by a crash.
func (s *signer) lastSignedIn(path, chainID string) (last *privval.FilePVLastSignState, err error) {
	b, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	gap, lost, searched := false, false, false
	for len(b) > walHeaderSize {
		record, intact := firstWALRecord(b)
		if !intact {
			b, gap, searched = b[1:], true, true
			continue
		}
		m, err := cs.NewWALDecoder(bytes.NewReader(record)).Decode()
		if err != nil {
			return nil, err
		}
		b, gap, lost = b[len(record):], false, lost || gap
		signed, err := s.signed(m, chainID)
		if err != nil {
			return nil, err
		}
		if signed != nil && (!searched || s.follows(signed, last)) {
			last, lost = signed, false
		}
	}
	if lost {
		return nil, errors.New("it is damaged")
	}
	return last, nil
}

// follows reports whether the validator has signed next, and not before last. A record that was
// found by searching may be an imitation in a transaction, inside a torn record.
func (s *signer) follows(next, last *privval.FilePVLastSignState) bool {
	return (last == nil || cmp.Or(cmp.Compare(next.Height, last.Height),
		cmp.Compare(next.Round, last.Round), cmp.Compare(next.Step, last.Step)) >= 0) &&
		s.key.PubKey.VerifySignature(next.SignBytes, next.Signature)
}

// signed returns the signing state for a WAL record that holds this validator's vote or proposal,
// and nil for any other record.
func (s *signer) signed(m *cs.TimedWALMessage, chainID string) (
	*privval.FilePVLastSignState, error,
) {
	p, err := cs.WALToProto(m.Msg)
	if err != nil {
		return nil, err
	}
	info := p.GetMsgInfo()
	if info == nil || info.PeerID != "" { // not this node's message
		return nil, nil
	}
	if v := info.Msg.GetVote(); v != nil && v.Vote != nil {
		return &privval.FilePVLastSignState{
			Height: v.Vote.Height, Round: v.Vote.Round, Step: voteStep(v.Vote.Type),
			Signature: v.Vote.Signature, SignBytes: types.VoteSignBytes(chainID, v.Vote),
		}, nil
	}
	if p := info.Msg.GetProposal(); p != nil {
		return &privval.FilePVLastSignState{
			Height: p.Proposal.Height, Round: p.Proposal.Round, Step: stepPropose,
			Signature: p.Proposal.Signature, SignBytes: types.ProposalSignBytes(chainID, &p.Proposal),
		}, nil
	}
	return nil, nil
}
