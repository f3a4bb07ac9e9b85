package node

import (
	"encoding/binary"
	"testing"

	"pgregory.net/rapid"

	"weir/app"
	"weir/app/leaf"
	_ "weir/internal/fixedseed"
	"weir/ledger/eventlog"
	"weir/ledger/tree"
	"weir/stream/row"
	"weir/stream/value"
)

// TestTreeCount counts a tree through random changes with a small budget. Every reported count must
// equal the sum of the row weights.
func TestTreeCount(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		now, weights := tree.New(), map[int64]uint64{}
		now.Root()
		c := &treeCount{tree: now, next: []byte{}}
		for range rapid.IntRange(1, 12).Draw(t, "blocks") {
			batch := map[int64]uint64{}
			for range rapid.IntRange(0, 20).Draw(t, "changes") {
				batch[rapid.Int64Range(0, 30).Draw(t, "key")] = rapid.Uint64Range(0, 3).Draw(t, "weight")
			}
			var changes []tree.Change
			for k := range int64(31) {
				w, in := batch[k]
				if !in || w == weights[k] {
					continue
				}
				one := tree.Change{Key: row.AppendKeyDatums(nil, []value.Datum{value.NewInt8(k)})}
				if w > 0 {
					one.Value = append(binary.AppendUvarint(nil, w), 0)
				}
				changes, weights[k] = append(changes, one), w
			}
			next, err := now.Apply(changes)
			if err != nil {
				t.Fatal(err)
			}
			now = next
			now.Root() // Diff compares hashes
			left := &countBudget{rows: rapid.IntRange(1, 40).Draw(t, "rows")}
			if c.next != nil && !c.scan(left) {
				continue
			}
			if !c.applyDiff(now, left) {
				c = &treeCount{tree: now, next: []byte{}} // restart the scan, as rowCounter does
				continue
			}
			want := uint64(0)
			for _, w := range weights {
				want += w
			}
			if c.rows != want {
				t.Fatalf("counted %d of %d rows", c.rows, want)
			}
		}
	})
}

// Batches that retention removes while a log is being counted are subtracted without restarting the
// count. A request for an older state does not corrupt the count, and the count of a dropped stream
// is removed.
func TestRetention(t *testing.T) {
	l, c, u := eventlog.New(nil), &rowCounter{}, app.LogUnit(1)
	grow := func(late, rejected int) {
		t.Helper()
		lf := leaf.Leaf{
			Relation: 1, Role: "a", Writer: "w", FirstOffset: l.Next(), Rows: 4,
			Late:     leaf.NewBitmap(4, func(i int) bool { return i < late }),
			Rejected: leaf.NewBitmap(4, func(i int) bool { return i >= 4-rejected }),
		}
		next, err := l.Append(lf.Append(nil), 4, []byte("x"))
		if err != nil {
			t.Fatal(err)
		}
		l = next
	}
	count := func(l *eventlog.Log, batches int, late, rejected uint64, want bool) {
		t.Helper()
		c.begin()
		defer c.end()
		j, all, err := c.countLog(l, u, &countBudget{batches: batches})
		if err != nil || all != want || all && (j.late != late || j.rejected != rejected) {
			t.Errorf("%+v, %v, %v", j, all, err)
		}
		c.sweep()
	}
	grow(1, 0)
	grow(0, 2)
	grow(0, 0)
	old := l
	grow(3, 1)
	count(l, 3, 0, 0, false)
	count(l, 1, 4, 3, true)
	forgotten, err := l.Forget(1)
	if err != nil {
		t.Fatal(err)
	}
	l = forgotten
	grow(1, 0)
	count(l, 1, 4, 3, true)
	count(old, 4, 0, 0, false)
	count(l, 0, 4, 3, true)
	c.begin()
	c.sweep()
	c.end()
	if len(c.logs) > 0 {
		t.Error("a dropped stream is remembered")
	}
}

// A request reads as many rows as its budget allows, and the next request continues from there.
func TestCountBudget(t *testing.T) {
	var changes []tree.Change
	for k := range int64(11) {
		changes = append(changes, tree.Change{
			Key:   row.AppendKeyDatums(nil, []value.Datum{value.NewInt8(k)}),
			Value: []byte{1, 0},
		})
	}
	all, err := tree.New().Apply(changes)
	if err != nil {
		t.Fatal(err)
	}
	for rows, want := range map[int]bool{10: false, 11: true} {
		c := &treeCount{tree: all, next: []byte{}}
		if done := c.scan(&countBudget{rows: rows}); done != want || c.rows != uint64(rows) {
			t.Errorf("a step of %d rows: %v after %d", rows, done, c.rows)
		}
		if !want && (!c.scan(&countBudget{rows: 1}) || c.rows != 11) {
			t.Errorf("the next step: %d rows", c.rows)
		}
	}
}
