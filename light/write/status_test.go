package write

import (
	"context"
	"testing"

	"weir/app/lane"
	"weir/app/replicated"
	"weir/app/tx"
	"weir/light"
	"weir/node/session"
	"weir/node/writepath"
)

// TestIssuedIDs checks that the status of exactly the last issuedKept IDs is remembered.
func TestIssuedIDs(t *testing.T) {
	var n issuedIDs
	n.add(1)
	n.end(1, writepath.Aborted)
	for id := uint64(2); id <= issuedKept; id++ {
		n.add(id)
	}
	if got := n.of(1); got != writepath.Aborted {
		t.Errorf("the first of %d IDs: %q", issuedKept, got)
	}
	n.add(issuedKept + 1)
	if got := n.of(1); got != "" || len(n.status) != issuedKept {
		t.Errorf("after one more: %q, %d IDs", got, len(n.status))
	}
}

type lanesState struct {
	session.State
	lanes lane.Reader
}

func (lanesState) Height() int64                       { return 500 }
func (lanesState) TxLimits() tx.Limits                 { return tx.DefaultLimits() }
func (s lanesState) Lanes(context.Context) lane.Reader { return s.lanes }

type lanesNode struct {
	session.Node
	state lanesState
}

func (n lanesNode) Newest(context.Context, int64) (session.State, error) { return n.state, nil }

func TestPrunedReceiptIsNoRejection(t *testing.T) {
	lanes := replicated.NewOverlay(emptyUnit{})
	at := func(seq, until uint64) *entry {
		one := batch{Role: "r", Writer: "w", Relation: 7, First: seq, Rows: 1}
		return &entry{Until: until, Signer: make([]byte, tx.KeySize), Batches: []batch{one}}
	}
	for i := range uint64(lane.Receipts + 1) {
		if err := lane.RecordBody(lanes, at(i+1, 0).tx(), i+1, []uint64{i}); err != nil {
			t.Fatal(err)
		}
	}
	for _, e := range []*entry{at(1, 100), at(1, 600)} { // expired and not
		f, err := light.TxStatusOf(t.Context(), lanesNode{state: lanesState{lanes: lanes}}, e.tx(), 0)
		if err != nil {
			t.Fatal(err)
		}
		_, err = new(Sender).resolve(t.Context(), &body{entry: e}, f, nil)
		if err == nil || tx.AsReject(err) != nil {
			t.Errorf("valid until %d: %v, want an unknown outcome", e.Until, err)
		}
	}
}
