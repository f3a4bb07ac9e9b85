package chaos

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/anishathalye/porcupine"
)

// Check is the verdict on one guarantee.
type Check struct {
	Name      string `json:"name"`
	Cases     int    `json:"cases"`
	Violation string `json:"violation,omitempty"` // the first one
}

// Passed reports whether the guarantee was put to the test, and held.
func (c Check) Passed() bool { return c.Cases > 0 && c.Violation == "" }

func (c *Check) expect(holds bool, format string, args ...any) {
	if c.Cases++; !holds && c.Violation == "" {
		c.Violation = fmt.Sprintf(format, args...)
	}
}

func allPassed(checks []Check) bool {
	return !slices.ContainsFunc(checks, func(c Check) bool { return !c.Passed() })
}

// check verifies a history, in order of completion, and the events that each node has afterwards.
func check(history []Operation, stored [][]int64) []Check {
	return slices.Concat(checkEvents(history, stored),
		[]Check{checkRegisters(history), checkTally(history)}, checkIsolation(history))
}

func checkTally(history []Operation) Check {
	c := Check{Name: "calls and READ COMMITTED additions apply once and as a whole"}
	for _, op := range history {
		if op.Kind == Count && op.Outcome == OK {
			c.expect(op.Value == 0, "the tally differs from its events: %+v", op)
		}
	}
	return c
}

func checkIsolation(history []Operation) []Check {
	snapshot := Check{Name: "REPEATABLE READ: no lost update or read skew, and views match"}
	serial := Check{Name: "SERIALIZABLE: no write skew"}
	for _, op := range history {
		switch {
		case op.Outcome != OK:
		case op.Kind == Audit:
			snapshot.expect(op.Saw == money && op.Value == money, "the sum is not %d: %+v", money, op)
		case op.Kind == Shift:
			serial.expect(op.Saw > 0, "nobody is on call: %+v", op)
		}
	}
	return []Check{snapshot, serial}
}

const storedOnce = "acknowledged writes are stored once, and failed ones never"

func checkEvents(history []Operation, stored [][]int64) []Check {
	once := Check{Name: storedOnce}
	order := Check{Name: "writes have one order, which respects real time"}
	sessions := Check{Name: "sessions read their own writes, and never go back"}
	for _, ids := range stored {
		positions := checkOnce(&once, history, ids)
		common := min(len(ids), len(stored[0])) // writes of unknown outcome may still arrive
		order.expect(slices.Equal(ids[:common], stored[0][:common]), "two nodes have different events")
		checkOrder(&order, history, ids)
		checkSessions(&sessions, history, positions)
	}
	return []Check{once, order, sessions}
}

// checkOnce returns the position of each event, from 1.
func checkOnce(c *Check, history []Operation, ids []int64) map[int64]int64 {
	positions, sent := map[int64]int64{}, 0
	for i, id := range ids {
		positions[id] = int64(i + 1)
	}
	for _, op := range history {
		if found := positions[op.Value] > 0; op.Kind == Append {
			c.expect(op.Outcome == Unknown || found == (op.Outcome == OK), "stored is %t for %+v", found, op)
			if found {
				sent++
			}
		}
	}
	if sent != len(ids) {
		c.expect(false, "%d events are stored twice, or were never sent", len(ids)-sent)
	}
	return positions
}

func checkOrder(c *Check, history []Operation, ids []int64) {
	appends := map[int64]Operation{}
	for _, op := range history {
		if op.Kind == Append {
			appends[op.Value] = op
		}
	}
	var latest Operation // of the events so far, the one that started last
	for _, id := range ids {
		op := appends[id]
		c.expect(op.Outcome != OK || op.End >= latest.Start, "%+v is stored after %+v", op, latest)
		if op.Start > latest.Start {
			latest = op
		}
	}
}

func checkSessions(c *Check, history []Operation, positions map[int64]int64) {
	known := map[int64]int64{} // the number of events that each session must see
	for _, op := range history {
		switch {
		case op.Outcome != OK:
		case op.Kind == Append:
			known[op.Session] = max(known[op.Session], positions[op.Value])
		case op.Kind == Count:
			c.expect(op.Saw >= known[op.Session], "%+v misses event number %d", op, known[op.Session])
			known[op.Session] = op.Saw
		}
	}
}

var register = porcupine.Model{
	Init: func() any { return int64(0) },
	Step: func(state, input, _ any) (bool, any) {
		op := input.(Operation)
		if op.Kind == Write {
			return true, op.Value
		}
		return state == op.Saw, state
	},
}

func checkRegisters(history []Operation) Check {
	seen := map[int64]bool{} // values are unique, so an unknown write that nobody saw can be left out
	for _, op := range history {
		if op.Kind == Read && op.Outcome == OK {
			seen[op.Saw] = true
		}
	}
	c, byKey := Check{Name: "weir.linearizable reads are linearizable"},
		map[int64][]porcupine.Operation{}
	for _, op := range history {
		call := porcupine.Operation{Input: op, Call: int64(op.Start), Return: int64(op.End)}
		switch {
		case op.Kind == Read && op.Outcome == OK:
			c.Cases++
		case op.Kind == Write && op.Outcome == Unknown && seen[op.Value]:
			call.Return = math.MaxInt64
		case op.Kind != Write || op.Outcome != OK:
			continue
		}
		byKey[op.Key] = append(byKey[op.Key], call)
	}
	for _, key := range slices.Sorted(maps.Keys(byKey)) {
		if porcupine.CheckOperationsTimeout(register, byKey[key], time.Minute) != porcupine.Ok {
			c.Violation = fmt.Sprintf("no linearization was found for register %d", key)
			break
		}
	}
	return c
}
