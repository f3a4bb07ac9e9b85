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

// part is the answer to one question, under a header.
type part struct {
	*ranges.Part
	units   []byte
	appHash proof.Hash
}

// ask has a question answered by a node whose answer holds. A *refusal.Error of check makes the
// answer a lie.
func (w *follower) ask(
	ctx context.Context, head *lightclient.Head, q ranges.Request, check func(p *part) error,
) error {
	q.Height = head.State()
	return w.askAll(ctx, &q, func(a *ranges.Answer) error {
		if len(a.Parts) != 1 {
			return refusal.New(refusal.Incomplete, "%d of 1 question are answered", len(a.Parts))
		}
		return check(&part{&a.Parts[0], a.Units, proof.Hash(head.Header.AppHash)})
	})
}

// askAll has a request answered. A *refusal.Error of check makes the answer a lie.
func (w *follower) askAll(
	ctx context.Context, q *ranges.Request, check func(*ranges.Answer) error,
) error {
	body := q.Append(nil)
	return w.Nodes.Ask(ctx, func(ctx context.Context, n *lightclient.Node) error {
		b, err := n.Client.Ask(ctx, http.MethodPost, api.PathRanges, body)
		if err != nil {
			return err
		}
		err = lightclient.Judge(ranges.Check(b, check), "changes of "+w.at.def.Name, q.Height, b)
		if err != nil {
			return fmt.Errorf("%s: %w", n.URL, err)
		}
		return nil
	})
}

// root is the proven root of a unit.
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

// absent verifies that there is no such unit.
func (p *part) absent(u proof.Unit) error {
	if err := proof.VerifyAbsent(p.Proof, p.appHash, u); err != nil {
		return refusal.New(refusal.Proof, "it is not proven that there are no rows: %v", err)
	}
	return nil
}
