package members

import (
	"encoding/binary"
	"fmt"
	"slices"
	"time"

	"weir/app/auth"
	"weir/app/tx"
	"weir/internal/invariant"
	"weir/protocol/feature"
	"weir/stream/value"
)

const (
	// MinRepeat is the shortest interval of a recurring script.
	MinRepeat = time.Second
	// RetryDays is for how long a script that runs once is tried again.
	RetryDays = 14
	// The pause before another attempt is a quarter of the delay so far, within these bounds.
	minPause, maxPause = 2 * time.Second, time.Hour
)

// Ended is the state of a recurring script that its members have stopped.
const Ended = "ended"

// Schedule is the next run of a script that has a time. It is stored in this form, big-endian.
// Times are in Unix microseconds.
type Schedule struct {
	Due    int64 // the time for which the run is scheduled
	TryAt  int64 // that of its next attempt, and of its auth.DueKey; never before Due
	Runs   int64 // how many have completed
	Recurs bool
}

// schedule returns the next run of the script that was proposed for the time at.
func (s *State) schedule(id, at int64) Schedule {
	next := Schedule{Due: at, TryAt: at}
	if at == 0 || !s.Rules.Supports(feature.RecurringScripts) {
		return next
	}
	if b := s.Auth.Get(auth.ScheduleKey(id)); b != nil { // it may have been proposed on version 4
		_, err := binary.Decode(b, binary.BigEndian, &next)
		invariant.Check(err == nil, "the schedule of proposal %d is broken: %v", id, err)
	}
	return next
}

// reschedule sets the next run of a script.
func (s *State) reschedule(sc *Script, next Schedule) {
	if s.Rules.Supports(feature.RecurringScripts) {
		s.unschedule(sc.ID, sc.At)
		b, err := binary.Append(nil, binary.BigEndian, next)
		invariant.Check(err == nil, "a schedule cannot be encoded: %v", err)
		s.Auth.Set(auth.ScheduleKey(sc.ID), b)
	}
	s.Auth.Set(auth.DueKey(next.TryAt, sc.ID), []byte{1})
}

func (s *State) unschedule(id, at int64) {
	s.Auth.Delete(auth.DueKey(s.schedule(id, at).TryAt, id))
	if at != 0 && s.Rules.Supports(feature.RecurringScripts) {
		s.Auth.Delete(auth.ScheduleKey(id))
	}
}

// Following returns the time of the run after the next one. It counts from the first run, so a
// short month or a change of the clocks does not shift the later ones.
func (sc *Script) Following(every value.IntervalValue, in value.Settings) (int64, *tx.Reject) {
	longest := value.IntervalValue{Days: MaxScheduleDays}
	if every.Months < 0 || every.Days < 0 || every.Micros < 0 || every.Cmp(longest) > 0 ||
		every.Cmp(value.IntervalValue{Micros: MinRepeat.Microseconds()}) < 0 {
		return 0, tx.RejectSQL("22023",
			fmt.Sprintf("a script can repeat at intervals of 1 second to %d days", MaxScheduleDays))
	}
	n := sc.Runs + 1
	every.Months, every.Days = int32(int64(every.Months)*n), int32(int64(every.Days)*n)
	every.Micros *= n
	next, err := in.AddInterval(sc.At, every)
	if err != nil {
		return 0, tx.RejectSQL(err.SQLState, err.Msg)
	}
	return next, nil
}

// NextDue returns the approved script with the earliest time that has come, or nil. It closes those
// before it that lack approvals. The caller must pass the result to RecordAttempt.
func (s *State) NextDue() *Script {
	for s.has(&Scripts) {
		id := int64(0)
		s.Auth.Scan(auth.DueKey(0, 0), auth.DueKey(s.Now+1, 0), func(key, _ []byte) bool {
			id = int64(binary.BigEndian.Uint64(key[len(key)-8:]))
			return false
		})
		if id == 0 {
			break
		}
		sc := s.Script(id)
		if s.Row(&Proposals, number(id))[proposalState].S == Approved &&
			(sc.Recurs || s.recount(sc, false).passes) {
			return sc
		}
		s.close(id, Expired, "")
	}
	return nil
}

// Attempt is the outcome of executing a script that is due.
type Attempt struct {
	Rejection *tx.Reject
	MayWait   bool  // the rejection may end by itself
	Next      int64 // of a recurring script that has completed: the time of its following run
}

// RecordAttempt closes a script that was due, or schedules its next attempt or run. No run of a
// recurring script is left out: one that fails holds up the later ones, which then catch up.
func (s *State) RecordAttempt(sc *Script, a Attempt) {
	next, code := sc.Schedule, value.Datum{}
	switch delay := s.Now - sc.Due; {
	case a.Rejection == nil && sc.Recurs:
		// It queues behind those that are due now, so that catching up cannot starve them.
		next.Due, next.TryAt, next.Runs = a.Next, max(a.Next, s.Now+1), sc.Runs+1
	case a.Rejection != nil && (sc.Recurs || a.MayWait && delay < days(RetryDays)):
		pause := min(max(delay/4, minPause.Microseconds()), maxPause.Microseconds())
		next.TryAt, code = s.Now+pause, text(a.Rejection.SQLState)
	default:
		s.RecordOutcome(sc.ID, a.Rejection)
		return
	}
	s.reschedule(sc, next)
	p := slices.Clone(s.Row(&Proposals, number(sc.ID)))
	p[proposalCode], p[proposalEnds] = code, value.NewTimestampTZ(next.Due)
	s.Put(&Proposals, p...)
}

// endRecurring ends the recurring scripts of a joint role that is dropped. They must not run as a
// later role of its name.
func (s *State) endRecurring(role string) {
	if !s.Rules.Supports(feature.RecurringScripts) {
		return
	}
	_, open := auth.LoadProposals(s.Auth)
	for _, id := range open {
		if sc := s.Script(id); sc != nil && sc.Recurs && sc.Role == role {
			s.close(id, Ended, "")
		}
	}
}
