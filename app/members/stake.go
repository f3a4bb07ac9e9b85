package members

import (
	"fmt"
	"slices"

	"weir/app/auth"
	"weir/app/tx"
	"weir/internal/txt"
	"weir/protocol/legacy"
	"weir/stream/value"
)

const (
	// MaxBonds is the maximum number of bonds, and separately of unbondings, that a role can have.
	MaxBonds = 64
	// slashDivisor determines the penalty for misbehaviour, which is 1/slashDivisor of the stake.
	slashDivisor = 20
)

// The columns of Bonds and Unbonding.
const (
	bondHolder = iota
	bondValidator
	bondUnits

	unbondingUnits = 3
	unbondingFree  = 4
)

func init() {
	procedures["bond"] = bond
	procedures["unbond"] = unbond
	procedures["transfer"] = transfer
}

// checkStakeCall rejects a stake operation that is signed by a gateway key or has no positive
// amount.
func (s *State) checkStakeCall(who auth.Member, args []value.Datum) *tx.Reject {
	switch {
	case who.Gateway != "":
		return tx.RejectSQL("42501", "permission denied: a gateway cannot move units of its organisation")
	case who.Stamp > 0 && !s.Rules.Has(legacy.StampMovesStake): // anybody can make a stamp
		return tx.RejectSQL("42501", "permission denied: only a key of the role can move its units")
	case args[0].IsNull() || args[1].IsNull() || args[1].I < 1:
		return tx.RejectSQL("22023", "the number of units must be greater than 0")
	}
	return nil
}

// addFreeStake adds units, which may be negative, to a role's free stake.
func (s *State) addFreeStake(holder string, units int64) *tx.Reject {
	balance := int64(0)
	if r := s.Row(&Units, text(holder)); r != nil {
		balance = r[1].I
	}
	switch balance += units; {
	case balance < 0:
		return tx.RejectSQL("22003", txt.Sprintf("role %q has only %d free units", holder, balance-units))
	case balance == 0:
		s.Delete(&Units, text(holder))
	default:
		s.Put(&Units, text(holder), number(balance))
	}
	return nil
}

// bond bonds free stake to a validator.
func bond(s *State, who auth.Member, args []value.Datum) *tx.Reject {
	if rej := s.checkStakeCall(who, args); rej != nil {
		return rej
	}
	v := s.Row(&Validators, args[0])
	if v == nil || v[validatorState].S == Ousted || v[validatorState].S == Gone {
		rej := tx.RejectSQL("22023", "validator "+txt.Quote(args[0].S)+" does not exist")
		return withAddressHint(rej, args[0].S)
	}
	units := args[1].I
	if old := s.Row(&Bonds, text(who.Role), args[0]); old != nil {
		units += old[bondUnits].I
	} else if len(s.Rows(&Bonds, text(who.Role))) >= MaxBonds {
		return tx.RejectSQL("53400", fmt.Sprintf("a role can have bonds for at most %d validators",
			MaxBonds))
	}
	if rej := s.addFreeStake(who.Role, -args[1].I); rej != nil {
		return rej
	}
	s.Put(&Bonds, text(who.Role), args[0], number(units))
	return nil
}

// unbond starts to withdraw bonded stake. The stake keeps its voting power until a validator set
// excludes it, and can be slashed until evidence from that period has expired.
func unbond(s *State, who auth.Member, args []value.Datum) *tx.Reject {
	if rej := s.checkStakeCall(who, args); rej != nil {
		return rej
	}
	old := s.Row(&Bonds, text(who.Role), args[0])
	if old == nil {
		rej := tx.RejectSQL("22003", txt.Sprintf("role %q has no units bonded to validator %q", who.Role,
			args[0].S))
		return withAddressHint(rej, args[0].S)
	}
	if old[bondUnits].I < args[1].I {
		return tx.RejectSQL("22003", txt.Sprintf("role %q has only %d units bonded to validator %q",
			who.Role, old[bondUnits].I, args[0].S))
	}
	if len(s.Rows(&Unbonding, text(who.Role))) >= MaxBonds {
		return tx.RejectSQL("53400", fmt.Sprintf("a role can have at most %d unbondings in progress",
			MaxBonds))
	}
	s.startUnbonding(old, args[1].I)
	return nil
}

// withAddressHint explains why an address in lower case, as the HTTP API has it, matches nothing.
func withAddressHint(rej *tx.Reject, address string) *tx.Reject {
	if address != txt.ToUpper(address) {
		rej.Hint = "Give the validator's address in upper case, as weir_validators has it."
	}
	return rej
}

// startUnbonding moves units from a row of Bonds to Unbonding.
func (s *State) startUnbonding(bonded []value.Datum, units int64) {
	holder, validator := bonded[bondHolder], bonded[bondValidator]
	if left := bonded[bondUnits].I - units; left > 0 {
		s.Put(&Bonds, holder, validator, number(left))
	} else {
		s.Delete(&Bonds, holder, validator)
	}
	if r := s.Row(&Unbonding, holder, validator, number(s.Height)); r != nil {
		units += r[unbondingUnits].I
	}
	s.Put(&Unbonding, holder, validator, number(s.Height), number(units), value.Datum{})
}

// unbondAll withdraws the stake of removed roles, which would otherwise give power forever.
func (s *State) unbondAll(roles []string) {
	for _, role := range roles {
		for _, bonded := range s.Rows(&Bonds, text(role)) {
			s.startUnbonding(bonded, bonded[bondUnits].I)
		}
	}
}

// transfer moves free stake to another role.
func transfer(s *State, who auth.Member, args []value.Datum) *tx.Reject {
	if rej := s.checkStakeCall(who, args); rej != nil {
		return rej
	}
	if ok, err := auth.RoleExists(s.Auth, args[0].S); err != nil || !ok {
		return tx.RejectSQL("42704", "role "+txt.Quote(args[0].S)+" does not exist")
	}
	if rej := s.addFreeStake(who.Role, -args[1].I); rej != nil {
		return rej
	}
	return s.addFreeStake(args[0].S, args[1].I)
}

// advanceUnbonding frees the stake whose unbonding period has ended, and starts that period for
// stake that the validator set no longer includes.
func (s *State) advanceUnbonding(wanted []Candidate, o ElectionOptions) {
	var arrived func(Key) bool
	if len(wanted) == 0 && !s.Rules.Has(legacy.FailedPolicyFreesStake) {
		arrived = func(Key) bool { return false } // all validators keep their power
	}
	for _, r := range s.Rows(&Unbonding) {
		switch free := r[unbondingFree]; {
		case free.IsNull():
			if arrived == nil {
				arrived = Arrived(s.present(), wanted, o)
			}
			if v := s.Row(&Validators, r[bondValidator]); v[validatorPower].I > 0 && !arrived(keyOf(v)) {
				continue
			}
			r = slices.Clone(r)
			r[unbondingFree] = value.NewTimestampTZ(s.Now + int64(s.Params.EvidenceMS)*1000)
			s.Put(&Unbonding, r...)
		case free.I <= s.Now:
			s.Delete(&Unbonding, r[:unbondingUnits]...)
			rej := s.addFreeStake(r[bondHolder].S, r[unbondingUnits].I)
			s.mustSucceed(rej)
		}
	}
}

// slash confiscates a fraction of the stake behind a validator that misbehaved. The stake
// goes to the network, so the total never changes.
func (s *State) slash(f Fault) {
	taken := int64(0)
	for _, r := range s.Rows(&Bonds) {
		if r[bondValidator].S == f.Validator {
			part := r[bondUnits].I / slashDivisor
			taken += part
			s.Put(&Bonds, r[bondHolder], r[bondValidator], number(r[bondUnits].I-part))
		}
	}
	for _, r := range s.Rows(&Unbonding) {
		if r[bondValidator].S == f.Validator &&
			(!s.Rules.Has(legacy.SecondOffenceSavesStake) || s.legacyLiable(r, f.Time)) {
			part := r[unbondingUnits].I / slashDivisor
			taken += part
			r = slices.Clone(r)
			r[unbondingUnits] = number(r[unbondingUnits].I - part)
			s.Put(&Unbonding, r...)
		}
	}
	if taken > 0 {
		s.mustSucceed(s.addFreeStake(s.Catalog.Lookup(Units.Name).Owner, taken))
	}
}

// returnStake moves the free stake of a sub-role that is being dropped to its organisation. It
// rejects a role with other stake, which nobody could withdraw any more.
func (s *State) returnStake(role, org string) *tx.Reject {
	if s.Rules.Has(legacy.DroppedRoleStrandsStake) {
		return nil
	}
	if len(s.Rows(&Bonds, text(role)))+len(s.Rows(&Unbonding, text(role))) > 0 {
		rej := tx.RejectSQL("2BP01", txt.Sprintf("role %q has bonded or unbonding units", role))
		rej.Hint = "Unbond them, and wait until they are free."
		return rej
	}
	free := s.Row(&Units, text(role))
	if free == nil {
		return nil
	}
	s.Delete(&Units, text(role))
	return s.addFreeStake(org, free[1].I)
}
