package lightclient

import (
	"bytes"
	"context"
	"fmt"
	"net/http"
	"time"

	"weir/client"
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
	Witnesses int             // number of other nodes that confirmed the header
	Database  *comet.Database // nil unless the header is of a private database
	Network   string          // the chain id of that database's network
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
func (f *Follower) fetch(
	ctx context.Context, n *Node, root comet.Root, height int64,
) (*Head, error) {
	switch {
	case f.network != nil && height == 0:
		return f.fetchNext(ctx, n, root.Height)
	case f.network != nil:
		return f.fetchCertified(ctx, n, height)
	}
	b, err := askWay(ctx, n.Shared(), root.Height, height)
	if err != nil {
		return nil, err
	}
	h, err := verifyChain(b, root, height)
	if g := root.Genesis; g != nil && refusal.CodeOf(err) == refusal.Chain {
		// A node that admits to serving another network has not lied. That happens after a recovery.
		st, failed := n.Shared().Status(ctx)
		if failed == nil && !bytes.Equal(st.GenesisHash, g.Hash[:]) {
			return nil, fmt.Errorf("%s serves another network than the trusted one. If that is its "+
				"successor, verify the new genesis file and pass it as --trust", n.URL)
		}
	}
	return h, AsInvalidResponse(err, "headers", max(height, root.Height), b)
}

func askWay(ctx context.Context, c *client.Client, from, height int64) ([]byte, error) {
	path := fmt.Sprintf("%s?height=%d&trust=%d", api.PathWay, height, from)
	return c.Ask(ctx, http.MethodGet, path, nil)
}

// verifyChain verifies an encoded chain of headers that leads from root to the given height.
func verifyChain(b []byte, root comet.Root, height int64) (*Head, error) {
	return verifyHead(b, root.Height, height, func(c *comet.Chain) (comet.Signed, error) {
		all, err := c.Headers(&root)
		if len(all) == 0 { // the root itself, which is trusted regardless of signatures
			return comet.Signed{SignedHeader: c.Final}, err
		}
		return all[len(all)-1], err
	})
}

// verifyHead returns the final header of an encoded chain that trust accepts. It must have the
// given height or, if that is 0, be above from.
func verifyHead(
	b []byte, from, height int64, trust func(*comet.Chain) (comet.Signed, error),
) (*Head, error) {
	w, err := ranges.DecodeHeaderChain(b)
	if err != nil {
		return nil, err
	}
	h := new(Head)
	if h.Signed, err = trust(&w.Chain); err != nil {
		return nil, err
	}
	top, before := &h.Header, &w.Before
	hash := before.Hash()
	switch {
	case height != 0 && top.Height != height, height == 0 && top.Height <= from:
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
