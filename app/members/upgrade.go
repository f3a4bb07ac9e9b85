package members

import (
	"slices"
	"strconv"
	"time"

	"weir/app/auth"
	"weir/app/protocol"
	"weir/app/tx"
	"weir/stream/value"
)

const (
	// moveOn is by how many blocks an upgrade waits for validators that do not support it.
	moveOn = 600
	// patience is how long an upgrade waits for ready_power from its first height on; more than two
	// thirds are enough then. After twice as long the plan lapses.
	patience = 7 * 24 * time.Hour
)

// MaxUpgradeBytes bounds the name and the binaries of an upgrade together. Its row has to have room
// for what Prepare adds.
const MaxUpgradeBytes = 16 << 10

// The columns of Upgrades.
const (
	upgradeVersion = iota
	upgradeHeight
	upgradeName
	upgradeBinaries
	upgradePlanned
	upgradeDue
)

func init() {
	procedures["upgrade"] = upgrade
	procedures["supports"] = supports
}

// upgrade plans a version of the rules: the network does it, by a vote.
func upgrade(s *State, who auth.Member, args []value.Datum) *tx.Reject {
	if !who.Network {
		rej := tx.RejectSQL("42501", "permission denied: an upgrade needs a vote")
		rej.Hint = "CALL propose($$CALL upgrade(...)$$)."
		return rej
	}
	switch {
	case args[0].IsNull() || args[0].I != int64(s.Rules.Version)+1:
		return tx.RejectSQL("22023", "the network can move only to the next version of the protocol")
	case args[1].IsNull() || args[1].I <= s.Height+1:
		return tx.RejectSQL("22023", "the height of an upgrade must be a later one")
	}
	if len(args[upgradeName].S)+len(args[upgradeBinaries].S) > MaxUpgradeBytes {
		return tx.RejectSQL("54000", "the name and the binaries of an upgrade can have at most "+
			strconv.Itoa(MaxUpgradeBytes)+" bytes together")
	}
	s.Put(&Upgrades, append(args[:upgradePlanned:upgradePlanned], value.NewTimestampTZ(s.Now),
		value.Datum{})...)
	return nil
}

// supports notes the newest version of the rules that a node knows. Its gateway says it.
func supports(s *State, who auth.Member, args []value.Datum) *tx.Reject {
	if who.Gateway == "" || args[0].IsNull() {
		return tx.RejectSQL("42501", "permission denied: only a node says which versions it supports")
	}
	for _, v := range s.Rows(&Validators) {
		if v[validatorNode].S == who.Gateway && v[validatorPower].I > 0 &&
			(v[validatorVersion].IsNull() || v[validatorVersion].I != args[0].I) {
			v[validatorVersion] = args[0]
			s.Put(&Validators, v...)
		}
	}
	return nil
}

// Planned is the height at which a version begins, 0 if no vote has planned it.
func (s *State) Planned(version uint32) int64 {
	if r := s.Row(&Upgrades, value.NewInt4(int32(version))); r != nil {
		return r[upgradeHeight].I
	}
	return 0
}

// PlannedDraft is the draft of a version that the vote named, 0 for the frozen version.
func (s *State) PlannedDraft(version uint32) uint32 {
	if r := s.Row(&Upgrades, value.NewInt4(int32(version))); r != nil {
		return protocol.DraftIn(r[upgradeName].S)
	}
	return 0
}

// Prepare decides at the end of the block before an upgrade whether enough validators support it.
// Else it moves on, and lapses in the end.
func (s *State) Prepare() {
	next := s.Rules.Version + 1
	if s.Planned(next) != s.Height+1 {
		return
	}
	r := slices.Clone(s.Row(&Upgrades, value.NewInt4(int32(next))))
	if r[upgradeDue].IsNull() {
		r[upgradeDue] = value.NewTimestampTZ(s.Now)
	}
	waited := s.Now - r[upgradeDue].I
	sixths := int64(s.Params.ReadyPower)
	if waited >= patience.Microseconds() {
		sixths = 4
	}
	ready, all := s.ready(next)
	if ready*6 > all*4 && ready*6 >= all*sixths {
		return
	}
	r[upgradeHeight] = number(s.Height + 1 + moveOn)
	if waited >= 2*patience.Microseconds() {
		r[upgradeHeight] = number(0)
	}
	s.Put(&Upgrades, r...)
}

// ready is the power of the validators that support a version, and of all.
func (s *State) ready(version uint32) (ready, all int64) {
	for _, v := range s.Rows(&Validators) {
		all += v[validatorPower].I
		if !v[validatorVersion].IsNull() && v[validatorVersion].I >= int64(version) {
			ready += v[validatorPower].I
		}
	}
	return ready, all
}
