package light

import (
	"context"
	"errors"
	"fmt"
	"net/http"

	"weir/app/lane"
	"weir/app/tx"
	"weir/client/api"
	"weir/client/lightclient"
	"weir/node/answers"
)

// Submit implements httpapi.Submitter. A node's word that a transaction is in counts for nothing:
// the receipt is made of the network's own record of it, which the next header proves. How many of
// its rows were late is not in there.
//
// The same bytes apply once, whoever gets them, so that the next node gets them if one is silent. A
// refusal cannot be proven, and is believed if a second node gives one too, or there is none.
func (d *httpBackend) Submit(ctx context.Context, raw []byte) (*api.Receipt, error) {
	now, err := d.newest(ctx)
	if err != nil {
		return nil, err
	}
	t, err := tx.Decode(raw, now.TxLimits())
	if err != nil {
		return refusedReceipt(err)
	}
	var done, refused *api.Receipt
	err = d.Follower.Nodes.Ask(ctx, func(ctx context.Context, n *lightclient.Node) error {
		said, err := n.Client.Submit(ctx, raw)
		if said == nil {
			return err
		}
		if said.Code != 0 && refused == nil {
			refused = said
			return err
		}
		if said.Code != 0 {
			return nil
		}
		done, err = d.recorded(ctx, t, said.Height)
		return lightclient.Judge(err, "receipts", said.Height, raw)
	})
	switch {
	case done != nil:
		done.Hash = t.Hash[:]
		return done, nil
	case refused != nil:
		refused.Message, refused.Hint = lightclient.Plain(refused.Message),
			lightclient.Plain(refused.Hint)
		return refused, nil
	case errors.Is(err, context.DeadlineExceeded), ctx.Err() != nil:
		return nil, context.DeadlineExceeded
	}
	return nil, answers.Error(d.ClientError(err))
}

// refusedReceipt is the receipt of what no network takes.
func refusedReceipt(err error) (*api.Receipt, error) {
	rej := tx.AsReject(err)
	if rej == nil {
		return nil, err
	}
	return &api.Receipt{
		Code: rej.Code, SQLState: rej.SQLState, Message: rej.Message, Hint: rej.Hint,
	}, nil
}

// recorded returns what the network has recorded of a transaction by a height.
func (d *httpBackend) recorded(ctx context.Context, t *tx.Tx, height int64) (*api.Receipt, error) {
	f, err := TxStatusOf(ctx, d.Node, t, height)
	if err != nil {
		return nil, err
	}
	if f.Applied == 0 {
		return nil, &lightclient.Lie{
			About: "receipts", Height: height, File: t.Raw,
			Why: fmt.Errorf("the network has no record of the transaction at height %d", f.AsOf),
		}
	}
	r := &api.Receipt{Height: f.Applied}
	if len(f.Receipts) == 1 {
		r.FirstOffset = &f.Receipts[0].FirstOffset
	}
	return r, nil
}

// Lane implements httpapi.Inspector.
func (d *httpBackend) Lane(ctx context.Context, id api.LaneID) (*api.Lane, error) {
	s, err := d.newest(ctx)
	if err != nil {
		return nil, err
	}
	def := s.Catalog().Find(id.Relation)
	if def == nil {
		return nil, unknown(id.Relation)
	}
	head, err := lane.Load(s.Lanes(ctx), tx.Lane{
		Role: id.Role, Writer: id.Writer, Relation: def.ID,
	})
	if err != nil {
		return nil, answers.Error(err)
	}
	out := &api.Lane{LastSeq: head.LastSeq, Height: s.Height()}
	if head.LastHash != [32]byte{} {
		out.LastPayloadHash = head.LastHash[:]
	}
	return out, nil
}

func unknown(relation string) error {
	return &api.Error{
		Code: tx.CodeUnknownRelation, SQLState: "42P01",
		Message: fmt.Sprintf("relation %q does not exist", relation), Status: http.StatusNotFound,
	}
}
