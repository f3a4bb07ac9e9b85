package members

import (
	"slices"
	"strconv"
	"time"

	"weir/app/auth"
	"weir/app/tx"
	"weir/protocol"
	"weir/protocol/legacy"
	"weir/stream/value"
)

const (
	// postponeBlocks is the number of blocks by which an upgrade is postponed if too few validators
	// support it.
	postponeBlocks = 600
	// upgradeGrace is how long after its original height an upgrade requires the support of
	// ready_power. After that, more than two thirds is enough. After twice as long, the plan lapses.
	upgradeGrace = 7 * 24 * time.Hour
)

// MaxUpgradeBytes limits the combined size of an upgrade's name and binaries. Its row must have
// space for the values that PrepareUpgrade adds.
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

// upgrade schedules the next protocol version. Only the network can call it, by vote.
func upgrade(s *State, who auth.Member, args []value.Datum) *tx.Reject {
	if !who.Network {
		rej := tx.RejectSQL("42501", "permission denied: an upgrade needs a vote")
		rej.Hint = "CALL propose($$CALL upgrade(...)$$)."
		return rej
	}
	switch {
	case args[0].IsNull() || args[0].I != int64(s.Rules.Version())+1:
		return tx.RejectSQL("22023", "the network can move only to the next version of the protocol")
	case args[1].IsNull() || args[1].I <= s.Height+1:
		return tx.RejectSQL("22023", "the height of an upgrade must be after the next block")
	}
	if len(args[upgradeName].S)+len(args[upgradeBinaries].S) > MaxUpgradeBytes {
		return tx.RejectSQL("54000", "the name and the binaries of an upgrade can have at most "+
			strconv.Itoa(MaxUpgradeBytes)+" bytes together")
	}
	s.Put(&Upgrades, append(args[:upgradePlanned:upgradePlanned], value.NewTimestampTZ(s.Now),
		value.Datum{})...)
	return nil
}

// supports records the newest protocol version that a node supports. It must be signed with the
// node's gateway key.
func supports(s *State, who auth.Member, args []value.Datum) *tx.Reject {
	if who.Gateway == "" || args[0].IsNull() {
		return tx.RejectSQL("42501", "permission denied: only a node can announce its protocol version")
	}
	for _, v := range s.Rows(&Validators) {
		if v[validatorNode].S == who.Gateway && v[validatorPower].I > 0 &&
			(v[validatorOrg].S == who.Org || s.Rules.Has(legacy.NodeNameSpeaksForValidator)) &&
			(v[validatorVersion].IsNull() || v[validatorVersion].I != args[0].I) {
			v[validatorVersion] = args[0]
			s.Put(&Validators, v...)
		}
	}
	return nil
}

// Planned returns the height at which a protocol version begins, or 0 if no vote has scheduled it.
func (s *State) Planned(version uint32) int64 {
	if r := s.Row(&Upgrades, value.NewInt4(int32(version))); r != nil {
		return r[upgradeHeight].I
	}
	return 0
}

// PlannedDraft returns the draft of a version that the vote named, or 0 for the frozen version.
func (s *State) PlannedDraft(version uint32) uint32 {
	if r := s.Row(&Upgrades, value.NewInt4(int32(version))); r != nil {
		return protocol.DraftIn(r[upgradeName].S)
	}
	return 0
}

// PrepareUpgrade checks, at the end of the block before an upgrade, that enough validators support
// it. If not, it postpones the upgrade, and eventually cancels it.
func (s *State) PrepareUpgrade() {
	next := s.Rules.Version() + 1
	if s.Planned(next) != s.Height+1 {
		return
	}
	r := slices.Clone(s.Row(&Upgrades, value.NewInt4(int32(next))))
	if r[upgradeDue].IsNull() {
		r[upgradeDue] = value.NewTimestampTZ(s.Now)
	}
	waited := s.Now - r[upgradeDue].I
	sixths := int64(s.Params.ReadyPower)
	if waited >= upgradeGrace.Microseconds() {
		sixths = 4
	}
	ready, all := s.supportingPower(next)
	if ready*6 > all*4 && ready*6 >= all*sixths {
		return
	}
	r[upgradeHeight] = number(s.Height + 1 + postponeBlocks)
	if waited >= 2*upgradeGrace.Microseconds() {
		r[upgradeHeight] = number(0)
	}
	s.Put(&Upgrades, r...)
}

// supportingPower returns the power of the validators that support a version, and the total power.
func (s *State) supportingPower(version uint32) (ready, all int64) {
	for _, v := range s.Rows(&Validators) {
		all += v[validatorPower].I
		if !v[validatorVersion].IsNull() && v[validatorVersion].I >= int64(version) {
			ready += v[validatorPower].I
		}
	}
	return ready, all
}
