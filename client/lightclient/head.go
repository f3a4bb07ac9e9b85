package lightclient

import (
	"bytes"
	"context"
	"fmt"
	"net/http"
	"time"

	"weir/client/api"
	"weir/client/ranges"
	"weir/client/verify/comet"
	"weir/client/verify/refusal"
)

// maxClockDrift is how far the network's clock may be ahead of the local clock.
const maxClockDrift = time.Minute

// Head is a verified header. Its app hash commits to the state after the preceding block.
type Head struct {
	comet.Signed
	Now       time.Time // block time of that state
	Proposer  comet.Address
	Witnesses int // number of other nodes that confirmed the header
}

// State returns the height of the state that the header commits to.
func (h *Head) State() int64 { return h.Header.Height - 1 }

// Time returns the timestamp of the header.
func (h *Head) Time() time.Time { return toTime(h.Header.Time) }

// Root returns the header as a trust root.
func (h *Head) Root() comet.Root {
	return comet.Root{Height: h.Header.Height, Hash: h.Header.Hash()}
}

func toTime(t comet.Time) time.Time { return time.Unix(t.Seconds, int64(t.Nanos)).UTC() }

// fetch requests the chain of headers from root to the given height, or to the latest if height is
// 0, and verifies it.
func fetch(ctx context.Context, n *Node, root comet.Root, height int64) (*Head, error) {
	path := fmt.Sprintf("%s?height=%d&trust=%d", api.PathWay, height, root.Height)
	b, err := n.Client.Ask(ctx, http.MethodGet, path, nil)
	if err != nil {
		return nil, err
	}
	h, err := verifyChain(b, root, height)
	if g := root.Genesis; g != nil && refusal.CodeOf(err) == refusal.Chain {
		// A node that admits to serving another network has not lied. That happens after a recovery.
		if st, failed := n.Status(ctx); failed == nil && !bytes.Equal(st.GenesisHash, g.Hash[:]) {
			return nil, fmt.Errorf("%s serves another network than the trusted one. If that is its "+
				"successor, verify the new genesis file and pass it as --trust", n.URL)
		}
	}
	return h, AsInvalidResponse(err, "headers", max(height, root.Height), b)
}

// verifyChain verifies an encoded chain of headers that leads from root to the given height.
func verifyChain(b []byte, root comet.Root, height int64) (*Head, error) {
	w, err := ranges.DecodeHeaderChain(b)
	if err != nil {
		return nil, err
	}
	all, err := w.Chain.Headers(&root)
	if err != nil {
		return nil, err
	}
	h := &Head{}
	if len(all) > 0 {
		h.Signed = all[len(all)-1]
	} else { // the root itself, which is trusted regardless of signatures
		h.SignedHeader = w.Chain.Final
	}
	top, before := &h.Header, &w.Before
	hash := before.Hash()
	switch {
	case height != 0 && top.Height != height, height == 0 && top.Height <= root.Height:
		return nil, refusal.New(refusal.Height, "header %d is not the one that was asked for", top.Height)
	case before.Height != top.Height-1 || !bytes.Equal(hash[:], top.LastBlockID.Hash):
		return nil, refusal.New(refusal.Height, "header %d does not follow header %d", top.Height,
			before.Height)
	case len(top.AppHash) != comet.HashSize:
		return nil, refusal.New(refusal.Height, "header %d signs no state", top.Height)
	case time.Until(h.Time()) > maxClockDrift: // not the node's fault: the local clock may be wrong
		return nil, fmt.Errorf("header %d is %s ahead of the clock of this machine: set the clock",
			top.Height, time.Until(h.Time()).Round(time.Second))
	}
	h.Now, h.Proposer = toTime(before.Time), before.Proposer
	return h, nil
}
