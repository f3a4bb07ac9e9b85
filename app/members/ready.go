package members

import (
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"time"

	"weir/app/auth"
	"weir/app/tx"
	"weir/internal/txt"
	"weir/protocol/legacy"
	"weir/stream/value"
)

const (
	// MaxValidators is the maximum number of validator keys that an organisation can ever register.
	MaxValidators = 1_000
	// jailTime is how long a jailed validator must wait before it can return.
	jailTime = 10 * time.Minute
	// ReadyChain is appended to the chain id in a validator's readiness vote, so that the vote is
	// valid for no other purpose.
	ReadyChain = "/ready"
)

func init() {
	procedures["ready"] = ready
	procedures["leave"] = leave
}

// ReadyHash returns the block hash in a readiness vote. It binds the key to one organisation of one
// network. Otherwise another member could submit the vote first and claim the key permanently.
func ReadyHash(d tx.Domain, org string) [32]byte {
	return sha256.Sum256(append(append([]byte("weir ready"), d.GenesisHash[:]...), org...))
}

// readyBytes returns the message that a validator signs to show readiness. It is a CometBFT
// precommit (tendermint.types.CanonicalVote) for round 0, for a block with one part, dated
// 1970-01-01.
func readyBytes(d tx.Domain, org string, height int64) []byte {
	hash := ReadyHash(d, org)
	parts := append([]byte{0x08, 1, 0x12, 32}, hash[:]...)
	block := append([]byte{0x0a, 32}, hash[:]...)
	block = append(append(block, 0x12, byte(len(parts))), parts...)
	m := []byte{0x08, 2}
	if height != 0 {
		m = binary.LittleEndian.AppendUint64(append(m, 0x11), uint64(height))
	}
	m = append(append(m, 0x22, byte(len(block))), block...)
	m = append(m, 0x2a, 0)
	chain := d.ChainID + ReadyChain
	m = append(append(m, 0x32, byte(len(chain))), chain...)
	return append(binary.AppendUvarint(nil, uint64(len(m))), m...)
}

// ready executes ready(key, node, height, signature), which registers a validator or brings back a
// jailed one. The signature proves that the organisation controls the key.
func ready(s *State, who auth.Member, args []value.Datum) *tx.Reject {
	if rej := s.checkVoter(who); rej != nil {
		return rej
	}
	key, err := hex.DecodeString(args[0].S)
	sig, err2 := hex.DecodeString(args[3].S)
	if err != nil || err2 != nil || tx.CheckKey(key) != nil {
		return tx.RejectSQL("22023", "the key of the validator or its signature is not valid")
	}
	if args[2].IsNull() || args[2].I > s.Height {
		return tx.RejectSQL("22023", "the vote of a validator that is ready cannot be for a later block")
	}
	if !tx.VerifyBytes(key, readyBytes(s.Domain(), who.Org, args[2].I), sig) {
		return tx.RejectSQL("28000", "the signature of validator "+AddressOf([32]byte(key))+" is wrong")
	}
	node := s.Row(&Nodes, args[1])
	if node == nil || node[1].S != who.Org {
		return tx.RejectSQL("22023", "organisation "+txt.Quote(who.Org)+" has no node "+
			txt.Quote(args[1].S))
	}
	return s.markReady(who.Org, [32]byte(key), args[1])
}

// markReady puts an organisation's validator into the state Ready.
func (s *State) markReady(org string, key [32]byte, node value.Datum) *tx.Reject {
	address := text(AddressOf(key))
	v := s.Row(&Validators, address)
	if v == nil {
		own := 0
		for _, o := range s.Rows(&Validators) {
			if o[validatorOrg].S == org {
				own++
			}
		}
		if own >= MaxValidators {
			return tx.RejectSQL("53400", fmt.Sprintf("an organisation can register at most %d validators",
				MaxValidators))
		}
		s.Put(&Validators, address, text(org), node, text(hex.EncodeToString(key[:])), text(Ready),
			number(0), value.NewBool(false), value.Datum{}, number(s.Height))
		return nil
	}
	moved := !s.Rules.Has(legacy.ValidatorKeepsOldNode) && v[validatorNode].S != node.S
	if moved { // the new node announces its own version
		v[validatorNode], v[validatorVersion] = node, value.Datum{}
	}
	switch state := v[validatorState].S; {
	case v[validatorOrg].S != org:
		return tx.RejectSQL("42501", "the key belongs to a validator of another organisation")
	case state == Ready:
		if moved {
			s.Put(&Validators, v...)
		}
		return nil
	case state != Jailed:
		return tx.RejectSQL("55000", "the validator is "+state+": register one with a new key")
	case s.Now < s.Attendance.Jailed[address.S]+jailTime.Microseconds():
		return tx.RejectSQL("55000", "a jailed validator can return after 10 minutes")
	}
	s.setState(v, Ready)
	return nil
}

// leave executes leave(validator), which removes the validator at the next election.
func leave(s *State, who auth.Member, args []value.Datum) *tx.Reject {
	if rej := s.checkVoter(who); rej != nil {
		return rej
	}
	v := s.Row(&Validators, args[0])
	if v == nil || v[validatorOrg].S != who.Org {
		return tx.RejectSQL("22023", "organisation "+txt.Quote(who.Org)+" has no validator "+
			txt.Quote(args[0].S))
	}
	switch v[validatorState].S {
	case Ousted, Gone, Leaving:
		return tx.RejectSQL("55000", "the validator is "+v[validatorState].S+" already")
	}
	state := Leaving
	if v[validatorPower].I == 0 {
		state = Gone
	}
	s.setState(v, state)
	return nil
}
