package changefeed

import (
	"context"
	"fmt"
	"net/http"

	"weir/client/api"
	"weir/client/lightclient"
	"weir/client/ranges"
	"weir/client/verify/refusal"
	"weir/ledger/proof"
)

// part is the response for one range, with the app hash against which it is verified.
type part struct {
	*ranges.Part
	units   []byte
	appHash proof.Hash
}

// request fetches one range at a header, trying nodes until a response passes check. A
// *refusal.Error from check marks the node as dishonest.
func (w *follower) request(
	ctx context.Context, head *lightclient.Head, q ranges.Request, check func(p *part) error,
) error {
	q.Height = head.State()
	return w.requestAll(ctx, &q, func(a *ranges.Answer) error {
		if len(a.Parts) != 1 {
			return refusal.New(refusal.Incomplete, "the response has %d parts for 1 range", len(a.Parts))
		}
		return check(&part{&a.Parts[0], a.Units, proof.Hash(head.Header.AppHash)})
	})
}

// requestAll is like request, for a request with several ranges.
func (w *follower) requestAll(
	ctx context.Context, q *ranges.Request, check func(*ranges.Answer) error,
) error {
	body := q.Append(nil)
	return w.Nodes.Ask(ctx, func(ctx context.Context, n *lightclient.Node) error {
		b, err := n.Client.Ask(ctx, http.MethodPost, api.PathRanges, body)
		if err != nil {
			return err
		}
		err = lightclient.AsInvalidResponse(ranges.Check(b, check), "changes of "+w.at.def.Name, q.Height,
			b)
		if err != nil {
			return fmt.Errorf("%s: %w", n.URL, err)
		}
		return nil
	})
}

// root returns the proven root of a unit.
func (p *part) root(u proof.Unit) (root proof.Hash, err error) {
	all, err := proof.DecodeUnits(p.units)
	if err == nil {
		root, err = all.Root(p.appHash, u)
	}
	if err != nil {
		return root, refusal.New(refusal.Proof, "the root of the rows: %v", err)
	}
	return root, nil
}

// absent verifies that the unit does not exist.
func (p *part) absent(u proof.Unit) error {
	if err := proof.VerifyAbsent(p.Proof, p.appHash, u); err != nil {
		return refusal.New(refusal.Proof, "it is not proven that there are no rows: %v", err)
	}
	return nil
}
