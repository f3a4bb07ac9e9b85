package consensus

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"os"
	"path/filepath"
	"slices"

	cfg "github.com/cometbft/cometbft/config"
	cs "github.com/cometbft/cometbft/consensus"
	cmtjson "github.com/cometbft/cometbft/libs/json"
	"github.com/cometbft/cometbft/libs/protoio"
	"github.com/cometbft/cometbft/privval"
	cmtproto "github.com/cometbft/cometbft/proto/tendermint/types"
	"github.com/cometbft/cometbft/types"
)

// FORMER PACKAGE signer reads what a validator has signed, and keeps it from signing beside another
// home that has the same key.
//
//	priv_validator_key.json, priv_validator_state.json, cs.wal -> Signer
//	Signer, stored blocks -> Guard -> CometBFT's consensus
//
// What it must never do: let a validator forget what it has signed.

// ErrDamaged is a signing state that is not what the validator wrote. A validator that starts with
// one could sign a height twice.
var ErrDamaged = errors.New("consensus: the signing state is damaged")

// signer is a validator's key with its signing state.
type signer struct {
	key   privval.FilePVKey
	state privval.FilePVLastSignState
}

// Steps of a round as the signing state numbers them.
const (
	stepPropose   = 1
	stepPrevote   = 2
	stepPrecommit = 3
)

// loadSigner reads both files. CometBFT's own reading ends the process where one is damaged, and
// takes a changed digit for a height.
//
// Errors: ErrDamaged, with which the key can be used.
func loadSigner(c *cfg.Config) (*signer, error) {
	s := &signer{}
	path := c.PrivValidatorKeyFile()
	b, err := os.ReadFile(path)
	if err == nil {
		err = cmtjson.Unmarshal(b, &s.key)
	}
	if err == nil && s.key.PrivKey == nil {
		err = errors.New("it has no private key")
	}
	if err == nil && (s.key.PubKey == nil || !s.key.PubKey.Equals(s.key.PrivKey.PubKey())) {
		err = errors.New("the public key does not match the private key")
	}
	if err != nil {
		return nil, fmt.Errorf("consensus: validator key %s: %w", path, err)
	}
	path = c.PrivValidatorStateFile()
	if b, err = os.ReadFile(path); err == nil {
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

// check compares the height, round and step with what was signed there.
func (s *signer) check() error {
	l := &s.state
	if l.Height < 0 || l.Round < 0 || l.Step < 0 || l.Step > stepPrecommit ||
		(l.Signature == nil) != (l.SignBytes == nil) {
		return errors.New("it is incomplete")
	}
	if l.Signature == nil { // nothing is signed yet, or somebody wrote a height by hand
		return nil
	}
	if !s.key.PrivKey.PubKey().VerifySignature(l.SignBytes, l.Signature) {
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

// A record of the consensus log has a checksum and a length before it.
const logHead = 8

var logSum = crc32.MakeTable(crc32.Castagnoli)

// Address is that of the validator.
func (s *signer) Address() types.Address { return s.key.PrivKey.PubKey().Address() }

// Replace writes a signing state in the place of a damaged one.
func (s *signer) Replace(path string, last *privval.FilePVLastSignState) (err error) {
	defer func() { // Save throws what it cannot write
		if p := recover(); p != nil {
			err = fmt.Errorf("consensus: signing state: %v", p)
		}
	}()
	pv := privval.NewFilePV(s.key.PrivKey, "", path)
	to := &pv.LastSignState
	to.Height, to.Round, to.Step = last.Height, last.Round, last.Step
	to.Signature, to.SignBytes = last.Signature, last.SignBytes
	to.Save()
	return nil
}

// LastSigned finds the last thing that the validator signed, in the newest file of the consensus
// log that has one. What a validator signs is there, synced, before any peer gets it.
func (s *signer) LastSigned(wal, chainID string) (*privval.FilePVLastSignState, error) {
	files, err := filepath.Glob(wal + ".[0-9]*")
	if err != nil {
		return nil, err
	}
	slices.Sort(files) // older ones are numbered; the newest has no number
	files = append(files, wal)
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
	return &privval.FilePVLastSignState{}, nil // it has signed nothing yet
}

// lastSignedIn finds the last thing that the validator signed in one file. Damage before that does
// no harm; behind it something signed may be lost, unless it is the end that a crash leaves.
func (s *signer) lastSignedIn(path, chainID string) (last *privval.FilePVLastSignState, err error) {
	b, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	gap, lost := false, false
	for len(b) > logHead {
		n := logHead + int64(binary.BigEndian.Uint32(b[4:]))
		if n == logHead || n > int64(len(b)) ||
			crc32.Checksum(b[logHead:n], logSum) != binary.BigEndian.Uint32(b) {
			b, gap = b[1:], true
			continue
		}
		m, err := cs.NewWALDecoder(bytes.NewReader(b[:n])).Decode()
		if err != nil {
			return nil, err
		}
		b, gap, lost = b[n:], false, lost || gap
		signed, err := s.signed(m, chainID)
		if err != nil {
			return nil, err
		}
		if signed != nil {
			last, lost = signed, false
		}
	}
	if lost {
		return nil, errors.New("it is damaged")
	}
	return last, nil
}

// signed returns what the validator signed if a record of the log is about that.
func (s *signer) signed(m *cs.TimedWALMessage, chainID string) (
	*privval.FilePVLastSignState, error,
) {
	p, err := cs.WALToProto(m.Msg)
	if err != nil {
		return nil, err
	}
	info := p.GetMsgInfo()
	if info == nil || info.PeerID != "" { // of somebody else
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
