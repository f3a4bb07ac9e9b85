package light

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"

	"weir/app/auth"
	"weir/app/lane"
	"weir/app/tx"
	"weir/client/api"
	"weir/client/lightclient"
	"weir/node/httpquery"
)

// Submit implements httpapi.Submitter. It does not trust a node's claim that the transaction was
// committed: it builds the receipt from the network's record of the transaction, which the next
// header proves. That record does not include the number of late rows.
//
// A transaction applies at most once, so it is safe to resend it to another node if one does not
// respond. A rejection is accepted if a second node gives the same reason, if there is no other
// node, or if a block has recorded it. A rejection that needsProof is never accepted unverified.
func (d *httpBackend) Submit(ctx context.Context, raw []byte) (*api.Receipt, error) {
	now, err := d.newest(ctx)
	if err != nil {
		return nil, err
	}
	t, err := tx.Decode(raw, now.TxLimits())
	if err != nil {
		return rejectionReceipt(err)
	}
	var done, rejected *api.Receipt
	byCode := map[uint32]*api.Receipt{}
	err = d.Follower.Nodes.Ask(ctx, func(ctx context.Context, n *lightclient.Node) error {
		reported, err := n.Client.Submit(ctx, raw)
		if reported == nil {
			return err
		}
		if reported.Code != 0 {
			reported.Message = lightclient.Plain(reported.Message)
			reported.Hint = lightclient.Plain(reported.Hint)
			if same := byCode[reported.Code]; same != nil {
				rejected = same
				return nil
			}
			byCode[reported.Code], rejected = reported, cmp.Or(rejected, reported)
			if d.recordedAsRejected(ctx, t, reported) {
				return nil
			}
			return reported.Err()
		}
		done, err = d.recorded(ctx, t, reported.Height)
		return lightclient.AsInvalidResponse(err, "receipts", reported.Height, raw)
	})
	switch {
	case done != nil:
		return done, nil
	case rejected != nil && needsProof(t, rejected.Code):
		return d.verifyRejection(ctx, t, rejected)
	case rejected != nil && err != nil && len(d.Follower.Nodes.All) > 1:
		return nil, outcomeUnknown("no second node confirms this rejection: "+rejected.Message,
			"Send the same bytes again when a second node is available.")
	case rejected != nil:
		return rejected, nil
	case errors.Is(err, context.DeadlineExceeded), ctx.Err() != nil:
		return nil, context.DeadlineExceeded
	}
	return nil, httpError(err)
}

func outcomeUnknown(why, hint string) error {
	return &api.Error{
		Status: http.StatusUnprocessableEntity, SQLState: "08007",
		Message: "outcome unknown: " + why, Hint: hint,
	}
}

// needsProof reports whether clients respond to a rejection by signing again with a new nonce, or
// by reporting success. Batches need no proof: their lanes apply them once under any signature.
func needsProof(t *tx.Tx, code uint32) bool {
	return t.Laneless &&
		(code == tx.CodeBlockWork || code == tx.CodeStamp || code == tx.CodeNonceUsed)
}

// rejectionStates is the number of successive states that are searched for a reported rejection.
// Its receipt has no height, and arrives before the header that proves it.
const rejectionStates = 4

// verifyRejection returns the proven outcome of a transaction that a node reports as rejected.
func (d *httpBackend) verifyRejection(ctx context.Context, t *tx.Tx, reported *api.Receipt) (
	*api.Receipt, error,
) {
	from := int64(0)
	for range rejectionStates {
		f, err := TxStatusOf(ctx, d.Node, t, from)
		if err != nil {
			break
		}
		switch {
		case f.Applied > 0:
			return appliedReceipt(t, f), nil
		case reported.Code == tx.CodeBlockWork && f.Rejected > 0,
			f.Next != nil && f.Next.Code == reported.Code:
			return reported, nil
		case reported.Code == tx.CodeStamp: // no block records this rejection
			if rej := tx.AsReject(d.checkStamp(ctx, t)); rej != nil && rej.Code == tx.CodeStamp {
				reported.Expected = rej.Expected
				return reported, nil
			}
		}
		from = f.AsOf + 1
	}
	return nil, outcomeUnknown("the verified state does not confirm this rejection: "+
		reported.Message, "Send the same bytes again.")
}

// checkStamp checks the stamp of a transaction against the verified roles.
func (d *httpBackend) checkStamp(ctx context.Context, t *tx.Tx) error {
	s, err := d.newest(ctx)
	if err != nil {
		return err
	}
	v := Verified{s}
	domain, err := v.Domain(ctx)
	if err != nil {
		return err
	}
	m, err := auth.CheckMember(v.Roles(), t.Signer(), t.Header.GetRole())
	if err != nil {
		return err
	}
	return m.CheckStamp(tx.StampOf(t.Raw, domain, v.TxLimits()))
}

// rejectionReceipt returns the receipt for a transaction that failed to decode, which every node
// would reject.
func rejectionReceipt(err error) (*api.Receipt, error) {
	rej := tx.AsReject(err)
	if rej == nil {
		return nil, err
	}
	return &api.Receipt{
		Code: rej.Code, SQLState: rej.SQLState, Message: rej.Message, Hint: rej.Hint,
	}, nil
}

// recorded builds a receipt from the network's record of a transaction as of height or later.
func (d *httpBackend) recorded(ctx context.Context, t *tx.Tx, height int64) (*api.Receipt, error) {
	f, err := TxStatusOf(ctx, d.Node, t, height)
	if err != nil {
		return nil, err
	}
	if f.Applied == 0 {
		return nil, &lightclient.InvalidResponse{
			About: "receipts", Height: height, File: t.Raw,
			Why: fmt.Errorf("the network has no record of the transaction at height %d", f.AsOf),
		}
	}
	return appliedReceipt(t, f), nil
}

func appliedReceipt(t *tx.Tx, f *TxStatus) *api.Receipt {
	r := &api.Receipt{Hash: t.Hash[:], Height: f.Applied}
	if len(f.Receipts) == 1 {
		r.FirstOffset = &f.Receipts[0].FirstOffset
	}
	return r
}

func (d *httpBackend) recordedAsRejected(ctx context.Context, t *tx.Tx, r *api.Receipt) bool {
	f, err := TxStatusOf(ctx, d.Node, t, r.Height)
	return err == nil && f.Rejected > 0
}

// Lane implements httpapi.Inspector.
func (d *httpBackend) Lane(ctx context.Context, id api.LaneID) (*api.Lane, error) {
	s, def, err := d.find(ctx, id.Relation)
	if err != nil {
		return nil, err
	}
	head, err := lane.Load(s.Lanes(ctx), tx.Lane{
		Role: id.Role, Writer: id.Writer, Relation: def.ID,
	})
	if err != nil {
		return nil, httpquery.Error(err)
	}
	out := &api.Lane{LastSeq: head.LastSeq, Height: s.Height()}
	if head.LastHash != [32]byte{} {
		out.LastPayloadHash = head.LastHash[:]
	}
	return out, nil
}
