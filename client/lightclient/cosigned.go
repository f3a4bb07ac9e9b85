package lightclient

import (
	"context"
	"fmt"

	"weir/client/verify/comet"
)

// CheckCosigned returns an error unless some node shows that the witnesses of the policy have
// cosigned a header. Without a policy, it accepts any header.
func (f *Follower) CheckCosigned(ctx context.Context, h *comet.Header) error {
	if f.Policy == nil {
		return nil
	}
	err := f.Nodes.Ask(ctx, func(ctx context.Context, n *Node) error {
		proof, err := n.Shared().Cosignatures(ctx, h.Height)
		if err == nil { // a mismatch does not ban this node: the header may be from another one
			_, err = f.Policy.Verify(proof, h)
		}
		return err
	})
	if err != nil { // not wrapped: callers would mistake the node's SQLSTATE for that of the header
		return fmt.Errorf("header %d lacks the cosignatures of the witnesses: %s", h.Height,
			Plain(err.Error()))
	}
	return nil
}
