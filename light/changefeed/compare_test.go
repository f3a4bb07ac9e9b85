package changefeed

import (
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"

	"weir/client/api"
	"weir/ledger/proof"
)

// TestMerge checks that the changes transform one state into the other, however the states are
// split into pieces.
func TestMerge(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	for range 300 {
		var states [2]map[string]string
		for i := range states {
			states[i] = map[string]string{}
			for range r.IntN(30) {
				states[i][fmt.Sprintf("%02d", r.IntN(40))] = fmt.Sprint(r.IntN(3))
			}
		}
		old, now := &side{}, &side{}
		got := map[string]string{}
		for k, v := range states[0] {
			got[k] = v
		}
		last := ""
		for at := 0; at < 40; {
			for i, s := range [...]*side{old, now} {
				if len(s.rows) > 0 || at > 0 && string(s.end) > fmt.Sprintf("%02d", at) {
					continue
				}
				to := at + 1 + r.IntN(40-at)
				s.rows, s.end = piece(states[i], at, to), fmt.Appendf(nil, "%02d", to)
			}
			end := min(string(old.end), string(now.end))
			err := merge(old, now, []byte(end), func(c *proof.Change) error {
				if string(c.Key) <= last || string(c.Old) != got[string(c.Key)] {
					t.Fatalf("%s from %s follows %s", c.Key, c.Old, last)
				}
				last = string(c.Key)
				if got[last] = string(c.New); c.New == nil {
					delete(got, last)
				}
				return nil
			})
			if err != nil {
				t.Fatal(err)
			}
			_, _ = fmt.Sscan(strings.TrimPrefix(end, "0"), &at)
		}
		if !reflect.DeepEqual(got, states[1]) {
			t.Fatalf("%v, want %v", got, states[1])
		}
	}
}

func piece(state map[string]string, from, to int) (out []proof.Entry) {
	for i := from; i < to; i++ {
		key := fmt.Sprintf("%02d", i)
		if v, ok := state[key]; ok {
			out = append(out, proof.Entry{Key: []byte(key), Value: []byte(v)})
		}
	}
	return out
}

// TestChangeBuffer checks that a retried step delivers exactly the changes that were not delivered
// before.
func TestChangeBuffer(t *testing.T) {
	for _, skip := range []int64{0, 1, pieceRows, pieceRows + 2} {
		var sizes []int
		l := &changeBuffer{skip: skip, deliver: func(rows []api.RowChange, _ bool) error {
			sizes = append(sizes, len(rows))
			return nil
		}}
		for range 3 {
			if err := l.add(1, pieceRows/2+1, nil); err != nil {
				t.Fatal(err)
			}
		}
		if err := l.flush(true); err != nil {
			t.Fatal(err)
		}
		left := int(3*(pieceRows/2+1) - skip)
		want := append(slices.Repeat([]int{pieceRows}, left/pieceRows), left%pieceRows)
		if !slices.Equal(sizes, want) {
			t.Errorf("after %d: %v, want %v", skip, sizes, want)
		}
	}
}
