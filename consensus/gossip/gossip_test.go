package gossip

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	cfg "github.com/cometbft/cometbft/config"
	"github.com/cometbft/cometbft/p2p"
	ssproto "github.com/cometbft/cometbft/proto/tendermint/statesync"
)

func numbered(n int) (txs []string) {
	for i := range n {
		txs = append(txs, fmt.Sprint("tx", i))
	}
	return txs
}

// TestEachNodeGetsItOnce checks that, in any topology, transactions reach every node in order and
// without waiting for a block.
func TestEachNodeGetsItOnce(t *testing.T) {
	for name, pairs := range map[string][][2]int{
		"all with all":    {{0, 1}, {0, 2}, {0, 3}, {1, 2}, {1, 3}, {2, 3}},
		"line":            {{0, 1}, {1, 2}, {2, 3}},
		"star":            {{0, 1}, {1, 2}, {1, 3}},
		"triangle behind": {{0, 1}, {1, 2}, {1, 3}, {2, 3}},
	} {
		t.Run(name, func(t *testing.T) {
			n, txs := plain(t, 4), numbered(300)
			n.connect(pairs...)
			n.members[0].submit(txs...)
			for _, m := range n.members {
				m.holds(txs...)
			}
			for i, m := range n.members[1:] {
				if got := m.got(); !slices.Equal(got, txs) {
					t.Errorf("member %d got %d transactions for %d", i+1, len(got), len(txs))
				}
			}
			if got := n.members[0].got(); len(got) > 0 {
				t.Errorf("%d transactions came back", len(got))
			}
		})
	}
}

// TestTwoOffersOneRequest checks that a node requests a transaction from only one of two peers that
// offer it.
func TestTwoOffersOneRequest(t *testing.T) {
	n := plain(t, 4)
	n.connect([2]int{0, 1}, [2]int{0, 2}, [2]int{1, 3}, [2]int{2, 3})
	txs := numbered(50)
	for i, tx := range txs {
		n.members[0].submit(tx)
		for _, m := range n.members {
			m.holds(txs[:i+1]...)
		}
	}
	if got := n.members[3].got(); !slices.Equal(got, txs) {
		t.Errorf("it got %v", got)
	}
}

// TestNewPeerGetsPending checks that a new peer receives exactly the pending transactions that it
// lacks.
func TestNewPeerGetsPending(t *testing.T) {
	n, txs := plain(t, 2), numbered(2*maxIDs+1)
	n.members[0].submit(txs...)
	n.members[1].submit(txs[0])
	n.connect([2]int{0, 1})
	n.members[1].holds(txs...)
	if got := n.members[1].got(); !slices.Equal(got, txs[1:]) {
		t.Errorf("it got %d transactions", len(got))
	}
}

// TestEarlierReleases checks that nodes with CometBFT's own reactor can send, receive and relay
// transactions.
func TestEarlierReleases(t *testing.T) {
	n := newNetwork(t, legacyMember(t), newMember(t, nil), newMember(t, nil), legacyMember(t),
		newMember(t, nil))
	n.members[2].submit("before")
	n.connect([2]int{0, 1}, [2]int{1, 2}, [2]int{2, 3}, [2]int{3, 4})
	want := []string{"before"}
	for i, from := range n.members {
		for _, m := range n.members {
			m.holds(want...)
		}
		want = append(want, fmt.Sprint("from", i))
		from.submit(want[i+1])
	}
	n.members[0].holds(want...)
}

// TestPeerThatWasABlockBehind checks that a peer accepts a transaction after its next block, having
// rejected it before.
func TestPeerThatWasABlockBehind(t *testing.T) {
	n := plain(t, 2)
	n.connect([2]int{0, 1})
	behind := n.members[1]
	behind.app.refuses.Store(true)
	n.members[0].submit("a", "b")
	until(t, "two refusals", func() bool { return behind.app.checks.Load() == 2 })
	behind.commit()
	behind.app.refuses.Store(false)
	behind.commit()
	if got := behind.proposes(); !slices.Equal(got, []string{"a", "b"}) || len(behind.got()) != 2 {
		t.Errorf("it has %v, and got %v", got, behind.got())
	}
	<-behind.theirs.TxsAvailable()
}

// TestRefusedByPeersIsSentAgain checks that a transaction eventually reaches peers whose pools were
// full at first.
func TestRefusedByPeersIsSentAgain(t *testing.T) {
	for _, peer := range []*member{newMember(t, nil), legacyMember(t)} {
		n := newNetwork(t, newMember(t, nil), peer)
		n.connect([2]int{0, 1})
		peer.app.refuses.Store(true)
		n.members[0].submit("a")
		until(t, "a refusal", func() bool { return peer.app.checks.Load() == 1 })
		if peer.pool != nil {
			for range retries + 1 {
				peer.commit()
			}
			if checks := peer.app.checks.Load(); checks != 1+retries {
				t.Errorf("it was checked %d times", checks)
			}
		} else { // CometBFT forgets the transaction after responding, under this lock
			peer.theirs.Lock()
			peer.theirs.Unlock() //lint:ignore SA2001 only the wait counts
		}
		peer.app.refuses.Store(false)
		for range lateAfter {
			n.members[0].commit()
		}
		peer.holds("a")
	}
}

// TestAppliedIsNotFetchedAgain has a lagging peer offer a transaction that was already applied.
func TestAppliedIsNotFetchedAgain(t *testing.T) {
	n := plain(t, 2)
	n.members[0].submit("a", "b")
	n.members[1].submit("a")
	n.members[1].commit("a")
	n.connect([2]int{0, 1})
	n.members[1].holds("b")
	if got := n.members[1].got(); !slices.Equal(got, []string{"b"}) {
		t.Errorf("it got %v", got)
	}
}

// TestNodeThatDoesNotBroadcast checks that such a node receives transactions, and that its peers do
// not rely on it to forward them.
func TestNodeThatDoesNotBroadcast(t *testing.T) {
	quiet := newMember(t, func(c *cfg.MempoolConfig) { c.Broadcast = false })
	n := newNetwork(t, quiet, newMember(t, nil))
	n.connect([2]int{0, 1})
	quiet.submit("own")
	n.members[1].submit("other")
	quiet.holds("own", "other")
	if got := n.members[1].got(); len(got) > 0 {
		t.Errorf("it has sent %v", got)
	}
}

// TestBadListEndsTheConnection also checks that an unknown kind of message does not close the
// connection.
func TestBadListEndsTheConnection(t *testing.T) {
	n := plain(t, 2)
	n.connect([2]int{0, 1})
	peer := n.switches[0].Peers().Copy()[0]
	tell := func(kind uint32, list string) {
		peer.Send(p2p.Envelope{
			ChannelID: control, Message: &ssproto.ChunkResponse{Format: kind, Chunk: []byte(list)},
		})
	}
	tell(99, "later")
	n.members[0].submit("a")
	n.members[1].holds("a")
	tell(kindWant, "short")
	until(t, "the end", func() bool { return n.switches[1].Peers().Size() == 0 })
}

// TestLimitsOfLists tests each limit at n and n+1, and checks that a peer's requests and offers are
// bounded by the pool size.
func TestLimitsOfLists(t *testing.T) {
	m := newMember(t, func(c *cfg.MempoolConfig) { c.Size = 10 })
	m.submit("a")
	l, held := &link{}, m.pool.entries()[0].id
	for over := range 2 {
		var unknown strings.Builder
		for i := range maxIDs + over {
			fmt.Fprintf(&unknown, "%-32d", i)
		}
		for kind, list := range map[uint32]string{
			kindPeers: strings.Repeat("p,", maxPeers+over-1) + "p",
			kindHave:  unknown.String(),
			kindWant:  strings.Repeat(string(held[:]), maxIDs+over),
		} {
			if err := m.pool.handleControl(l, kind, []byte(list)); (err != nil) != (over == 1) {
				t.Errorf("kind %d, %d over the limit: %v", kind, over, err)
			}
		}
	}
	if len(l.wanted) != 10 || len(l.missing) != 9 { // the pool has space for nine more
		t.Errorf("the link keeps %d and %d ids", len(l.wanted), len(l.missing))
	}
	if longest := maxPeers * (2*p2p.IDByteLength + 1); max(longest, maxIDs*len(id{}))+32 > maxControl {
		t.Error("a list does not fit its message")
	}
}
