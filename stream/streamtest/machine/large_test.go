package machine_test

import (
	"encoding/binary"
	"fmt"
	"testing"

	"weir/protocol"
	"weir/stream/batch"
	"weir/stream/circuit"
	"weir/stream/engine"
	"weir/stream/state"
	"weir/stream/streamtest/machine"
	"weir/stream/value"
)

// farEntries is a store whose keys, the byte ff followed by a number, collide with no row's key.
type farEntries struct{}

func farKey(i uint64) []byte { return binary.BigEndian.AppendUint64([]byte{0xFF}, i) }

func (farEntries) Read(wants []state.Want, visit func(want int, key, value []byte)) {
	for i, w := range wants {
		for n := range uint64(w.Entries) {
			visit(i, farKey(binary.BigEndian.Uint64(w.From[1:])+n), []byte{2})
		}
	}
}

// fillStates gives each operator of the only view circuit.LargeState entries.
func fillStates(m *machine.Machine) {
	var states []*state.Runs
	m.Eng.Operators(func(_ engine.StreamID, r *state.Runs) { states = append(states, r) })
	for _, r := range states[:len(states)-1] { // the last is the view's backlog
		r.Open(farEntries{}, func(yield func(state.Leaf) bool) {
			for i := uint64(0); i < circuit.LargeState; i += 250 {
				yield(state.Leaf{Key: farKey(i), Entries: 250, Cost: 250 * state.EntryCost})
			}
		})
	}
}

// TestRowsIntoLargeState checks that a row costs eight units when it enters an operator that had
// more than circuit.LargeState entries at the last call of Weigh.
func TestRowsIntoLargeState(t *testing.T) {
	m := machine.New(engine.Limits{})
	err := m.Exec("CREATE TABLE t (k bigint PRIMARY KEY);" +
		"CREATE MATERIALIZED VIEW v AS SELECT DISTINCT k % 10 AS d FROM t")
	if err != nil {
		t.Fatal(err)
	}
	fillStates(m)
	var least int64
	for i, c := range []struct {
		weigh bool
		large int64
	}{
		{true, 0},  // exactly at the limit
		{false, 0}, // over the limit, but Weigh has not been called
		{true, circuit.LargeWork},
	} {
		if c.weigh {
			m.Eng.Weigh()
		}
		k := value.NewVec(value.Of(value.Int8), 1)
		k.AppendInt(int64(i))
		row := &batch.Batch{Cols: []*value.Vec{k}, Len: 1}
		res, err := m.Step(map[string]machine.Input{"t": {Rows: row}})
		if err != nil || len(res.Views) != 1 {
			t.Fatal(res, err)
		}
		got := res.Views[0].Meter
		if i == 0 {
			least = got.Rows
		}
		if got.Large != c.large || got.Rows != least+c.large {
			t.Errorf("step %d: %+v, want %d more than %d", i, got, c.large, least)
		}
	}
}

// One input row makes a recursion probe its state in every round.
func TestRoundsOfLargeRecursionAreSurcharged(t *testing.T) {
	const rounds = 50
	surcharge := func(version uint32) int64 {
		m := machine.New(engine.Limits{})
		err := m.Exec(fmt.Sprintf("CREATE TABLE t (k bigint PRIMARY KEY); CREATE MATERIALIZED VIEW v "+
			"AS WITH RECURSIVE r AS (SELECT k, 0 AS d FROM t UNION SELECT k, d + 1 FROM r WHERE d < %d) "+
			"SELECT * FROM r", rounds))
		if err != nil {
			t.Fatal(err)
		}
		fillStates(m)
		m.Rules, m.CallWork = protocol.For(version), 1000
		m.Configure = func(s *engine.Segment) { s.Budget = ampleBudget{} }
		var costs [2]int64
		for i := range costs {
			k := value.NewVec(value.Of(value.Int8), 1)
			k.AppendInt(int64(i))
			row := &batch.Batch{Cols: []*value.Vec{k}, Len: 1}
			res, err := m.Step(map[string]machine.Input{"t": {Rows: row}})
			if err != nil || len(res.Views) != 1 {
				t.Fatal(res, err)
			}
			costs[i] = res.Views[0].Meter.Cost
			m.Eng.Weigh()
		}
		return costs[1] - costs[0]
	}
	if got, want := surcharge(3), int64((1+rounds)*circuit.LargeWork); got != want {
		t.Errorf("version 3: a surcharge of %d, want %d", got, want)
	}
	if got := surcharge(2); got != circuit.LargeWork {
		t.Errorf("version 2: a surcharge of %d, want %d", got, circuit.LargeWork)
	}
}

type ampleBudget struct{}

func (ampleBudget) Left(uint32) int64   { return 1 << 20 }
func (ampleBudget) Spent(uint32, int64) {}
