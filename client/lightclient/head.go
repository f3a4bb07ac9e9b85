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

// ahead is by how much the clock of a network may be ahead of this machine's.
const ahead = time.Minute

// Head is a verified header and the state that it signs: that after the block before it.
type Head struct {
	comet.Signed
	Now       time.Time // of the state's block
	Proposer  comet.Address
	Witnesses int // other nodes that have the same header
}

// State is the height of the state.
func (h *Head) State() int64 { return h.Header.Height - 1 }

// Time is that of the header.
func (h *Head) Time() time.Time { return moment(h.Header.Time) }

// Root names the header.
func (h *Head) Root() comet.Root {
	return comet.Root{Height: h.Header.Height, Hash: h.Header.Hash()}
}

func moment(t comet.Time) time.Time { return time.Unix(t.Seconds, int64(t.Nanos)).UTC() }

// fetch asks a node for the way from a root to a header, 0: the newest, and judges it.
func fetch(ctx context.Context, n *Node, root comet.Root, height int64) (*Head, error) {
	path := fmt.Sprintf("%s?height=%d&trust=%d", api.PathWay, height, root.Height)
	b, err := n.Client.Ask(ctx, http.MethodGet, path, nil)
	if err != nil {
		return nil, err
	}
	h, err := judge(b, root, height)
	return h, Judge(err, "headers", max(height, root.Height), b)
}

// judge verifies an answer that leads from a root to a header.
func judge(b []byte, root comet.Root, height int64) (*Head, error) {
	w, err := ranges.DecodeWay(b)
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
	} else { // the root itself, whoever signed it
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
	case time.Until(h.Time()) > ahead: // no lie: it is this clock that may be wrong
		return nil, fmt.Errorf("header %d is %s ahead of the clock of this machine: set the clock",
			top.Height, time.Until(h.Time()).Round(time.Second))
	}
	h.Now, h.Proposer = moment(before.Time), before.Proposer
	return h, nil
}
