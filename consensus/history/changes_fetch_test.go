package history

import (
	"encoding/binary"
	"fmt"
	"slices"
	"strings"
	"testing"

	cmtdb "github.com/cometbft/cometbft-db"
)

// storeOf returns the store of a node that has seen the heights from first to the end of the chain.
func (l *testChain) storeOf(t testing.TB, first int64) *Store {
	t.Helper()
	c := &Changes{From: first, To: l.state.LastBlockHeight, Set: l.state.LastValidators.Hash()}
	for h := (first/70 + 1) * 70; h <= c.To; h += 70 {
		var parts [2][]byte
		for i, b := range l.list[h-2 : h] {
			message, _ := b.ToProto() // a failure shows in every test
			parts[i], _ = message.Marshal()
		}
		size := binary.BigEndian.AppendUint32(nil, uint32(len(parts[0])))
		c.List = append(c.List, Change{h, slices.Concat(size, parts[0], parts[1])})
	}
	s := &Store{db: cmtdb.NewMemDB()}
	if err := s.Add(c); err != nil {
		t.Fatal(err)
	}
	return s
}

func (l *testChain) genesis() Changes {
	return Changes{From: 1, To: 1, Set: l.list[0].ValidatorsHash}
}

func serve(s *Store, limit int) func(int64) ([]byte, error) {
	return func(above int64) ([]byte, error) { return s.encodeChanges(above, limit), nil }
}

func TestFillChanges(t *testing.T) {
	l := newTestChain(t, 300)
	full := l.storeOf(t, 1)
	for _, first := range []int64{2, 69, 70, 71, 209, 210, 290, 300} {
		for _, limit := range []int{9, batchBytes} { // one change in each response, or all
			s := l.storeOf(t, first)
			if err := s.fillChanges("line", l.genesis(), serve(full, limit)); err != nil {
				t.Fatalf("from %d: %v", first, err)
			}
			got, _ := s.Changes()
			err := got.Verify("line")
			if err != nil || got.From != 1 || got.To != 300 || len(got.List) != 4 {
				t.Errorf("from %d: %d changes from %d to %d, %v", first, len(got.List), got.From, got.To, err)
			}
		}
	}
}

func TestFillChangesRefusesAnIncompleteChain(t *testing.T) {
	l := newTestChain(t, 300)
	without := func(height int64) *Store {
		s := l.storeOf(t, 1)
		_ = s.db.Delete(transitionKey(height))
		return s
	}
	altered := l.storeOf(t, 1)
	change, _ := altered.db.Get(transitionKey(70))
	at := strings.Index(string(change), string(l.list[69].Commit.Signatures[0].Signature))
	change[at] ^= 1
	for want, peer := range map[string]*Store{
		"does not have it":              l.storeOf(t, 100),
		"height 140 does not follow":    without(70),
		"do not lead to the validators": without(210),
		"wrong signature":               altered,
		"the peer does not have it":     newTestChain(t, 200).storeOf(t, 1),
	} {
		s := l.storeOf(t, 250)
		err := s.fillChanges("line", l.genesis(), serve(peer, batchBytes))
		if !strings.Contains(fmt.Sprint(err), want) || s.from != 250 {
			t.Errorf("got %v and changes from %d on, want %s", err, s.from, want)
		}
	}
}

func FuzzChanges(f *testing.F) {
	l := newTestChain(f, 150)
	f.Add(l.storeOf(f, 1).encodeChanges(1, batchBytes))
	f.Fuzz(func(t *testing.T, response []byte) {
		c := l.genesis()
		if c.extend("line", response, 145) == nil && (c.To == 1 || c.Verify("line") != nil) {
			t.Errorf("the response leads to %+v", c)
		}
	})
}
