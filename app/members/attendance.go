package members

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"weir/stream/value"
)

const (
	// maxBlockGap is the longest gap between two blocks that does not restart the attendance count.
	// After a longer halt, validators that are slow to return would otherwise count as absent.
	maxBlockGap = 10 * time.Minute
	// minEpochBlocks is the minimum number of blocks in an epoch, however much time has passed.
	minEpochBlocks = 10
)

// The columns of Validators.
const (
	validatorAddress = iota
	validatorOrg
	validatorNode
	validatorKey
	validatorState
	validatorPower
	validatorProven
	validatorVersion
	validatorSince
)

// Attend processes what consensus reports at the start of a block: the votes for the previous
// block, and evidence of misbehaviour.
func (s *State) Attend(h *Head) {
	a := &s.Attendance
	if a.Last == 0 || s.Now-a.Last > maxBlockGap.Microseconds() {
		s.restartCount()
	}
	a.Last = s.Now
	for _, f := range h.Faults {
		s.punish(f)
	}
	if len(h.Votes) == 0 {
		return
	}
	a.Blocks++
	for _, v := range h.Votes {
		if v.Present || v.Validator == h.Proposer {
			a.Present[v.Validator]++
		}
	}
}

// restartCount restarts the attendance count.
func (s *State) restartCount() {
	a := &s.Attendance
	a.Begun, a.Blocks, a.Present = s.Now, 0, map[string]uint64{}
}

// epochOf returns the number of the epoch that contains a time.
func (s *State) epochOf(micros int64) int64 { return micros / (int64(s.Params.EpochMS) * 1000) }

// countCoversEpoch reports whether the attendance count covers a full epoch. The count starts with
// an epoch's first block, and an epoch has at least ten, so up to a tenth may be missing. It covers
// less after a halt or at the start of the network, when a late validator must not count as absent.
func (s *State) countCoversEpoch() bool {
	return 10*(s.Now-s.Attendance.Begun) >= 9*int64(s.Params.EpochMS)*1000
}

// punish ousts and slashes a validator that signed two blocks at one height, or a header of a
// forked chain. It ignores repeated evidence and unknown validators.
func (s *State) punish(f Fault) {
	v := s.Row(&Validators, text(f.Validator))
	if v == nil || v[validatorState].S == Ousted {
		return
	}
	s.setState(v, Ousted)
	s.slash(f)
	s.Agenda.Ousted = true
}

// setState changes the state of a validator.
func (s *State) setState(v []value.Datum, state string) {
	v = slices.Clone(v)
	v[validatorState], v[validatorSince] = text(state), number(s.Height)
	s.Put(&Validators, v...)
}

// reviewAttendance updates which validators are proven at the end of an epoch, and jails the absent
// ones if that improves fault tolerance.
func (s *State) reviewAttendance() {
	a := &s.Attendance
	maps.DeleteFunc(a.Jailed, func(_ string, at int64) bool {
		return s.Now >= at+jailTime.Microseconds()
	})
	if !s.countCoversEpoch() {
		return
	}
	var live []int64
	var silent [][]value.Datum
	silentPower := int64(0)
	for _, v := range s.Rows(&Validators) {
		if v[validatorPower].I == 0 || v[validatorState].S == Ousted {
			continue
		}
		n, proven := a.Present[v[validatorAddress].S], v[validatorProven].Bool()
		switch {
		case n == 0:
			proven, silent, silentPower = false, append(silent, v), silentPower+v[validatorPower].I
		case 2*n >= a.Blocks:
			proven = true
		}
		if n > 0 {
			live = append(live, v[validatorPower].I)
		}
		if proven != v[validatorProven].Bool() {
			v[validatorProven] = value.NewBool(proven)
			s.Put(&Validators, v...)
		}
	}
	if !jailingHelps(live, silentPower) {
		return
	}
	for _, v := range silent {
		if v[validatorState].S == Ready {
			s.setState(v, Jailed)
			a.Jailed[v[validatorAddress].S] = s.Now
		}
	}
}

// jailingHelps reports whether the network would tolerate more failures among its live validators
// if the silent ones lost their power. With three of four equal validators live it would not, and
// jailing would only make it harder for the fourth to return.
func jailingHelps(live []int64, silent int64) bool {
	if silent == 0 || len(live) < 3 {
		return false
	}
	total := int64(0)
	for _, p := range live {
		total += p
	}
	return tolerableFailures(live, total) > tolerableFailures(live, total+silent)
}

// tolerableFailures returns how many of the largest live validators can fail while the others keep
// more than two thirds of all power.
func tolerableFailures(live []int64, all int64) (n int) {
	live = slices.SortedFunc(slices.Values(live), func(a, b int64) int { return cmp.Compare(b, a) })
	left := int64(0)
	for _, p := range live {
		left += p
	}
	for n < len(live) && (left-live[n])*3 > all*2 {
		left -= live[n]
		n++
	}
	return n
}
