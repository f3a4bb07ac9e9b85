package light

import (
	"bytes"
	"context"
	"errors"
	"net/http"

	"weir/app/tx"
	"weir/client/api"
	"weir/client/lightclient"
	"weir/client/verdict"
	"weir/client/verify"
	"weir/node/httpapi"
	"weir/node/httpquery"
)

var _ httpapi.Caller = (*httpBackend)(nil)

// Call implements httpapi.Caller. It returns only an outcome whose proof it has verified, with the
// node's messages. It passes on a refusal, but reports expiry only if the state proves it.
func (d *httpBackend) Call(ctx context.Context, raw []byte, _ bool) (o *api.Outcome, err error) {
	now, err := d.newest(ctx)
	if err != nil {
		return nil, err
	}
	t, err := httpquery.ReadCall(raw, now.TxLimits())
	if err != nil {
		return nil, httpquery.Error(err)
	}
	var refused *api.Error
	sent := false // a node may have accepted the call
	err = d.Follower.Nodes.Ask(ctx, func(request context.Context, n *lightclient.Node) error {
		reported, err := n.Client.SendCall(request, raw, true)
		if e, ok := errors.AsType[*api.Error](err); ok && e.Status < http.StatusInternalServerError {
			refused = e
			return err
		}
		if sent = true; err != nil {
			return err
		}
		o, err = d.verifyOutcome(ctx, t, reported)
		return err
	})
	switch {
	case err == nil:
		return o, nil
	case refused != nil && refused.Code == tx.CodeExpired:
		return nil, d.verifyExpiry(ctx, t)
	case refused != nil && (!sent || refused.Status == http.StatusGone):
		refused.Message = lightclient.Plain(refused.Message)
		refused.Hint, refused.Detail, refused.Context = lightclient.Plain(refused.Hint), "", ""
		return nil, refused
	}
	return nil, &api.Error{
		Status: http.StatusServiceUnavailable, SQLState: "08007", Hint: "Send the same bytes again.",
		Message: "outcome unknown: " + lightclient.Plain(err.Error()),
	}
}

// verifyOutcome returns what the proof in a reported outcome proves about t.
func (d *httpBackend) verifyOutcome(ctx context.Context, t *tx.Tx, reported *api.Outcome) (
	*api.Outcome, error,
) {
	invalid := func(why error) error {
		return &lightclient.InvalidResponse{About: "outcomes", File: reported.Proof, Why: why}
	}
	p, err := verify.DecodeCall(reported.Proof)
	if err != nil {
		return nil, invalid(err)
	}
	// The file's chain starts at genesis, which need not be the trust root. CheckFollowed decides.
	header, root := &p.Chain.Final.Header, d.Follower.Root
	if root.Genesis == nil {
		root = verify.OwnRoot(&p.Chain)
	}
	checks := verify.Options{Database: d.Node.Database()}
	c, err := verdict.VerifyCallWithRoot(reported.Proof, root, checks)
	if err != nil {
		return nil, invalid(err)
	}
	o := &c.Outcome
	if len(o.Transaction) != len(t.Raw) || !bytes.HasSuffix(o.Transaction, t.HeaderBytes()) {
		return nil, invalid(errors.New("the proof is for another call"))
	}
	ctx, cancel := context.WithTimeout(ctx, requestTimeout) // a forged height may never be reached
	defer cancel()
	if err := d.Follower.CheckFollowed(ctx, header); err != nil {
		return nil, err
	}
	o.Proof, o.Notices = reported.Proof, reported.Notices
	if o.Code != 0 {
		o.Message, o.Detail = reported.Message, reported.Detail
		o.Hint, o.Context = reported.Hint, reported.Context
	}
	return o, nil
}

// verifyExpiry returns the error for an expired call, if the state has no record of its execution.
func (d *httpBackend) verifyExpiry(ctx context.Context, t *tx.Tx) error {
	f, err := TxStatusOf(ctx, d.Node, t, 0)
	if err == nil && f.Applied == 0 && f.Rejected == 0 && f.Next != nil &&
		f.Next.Code == tx.CodeExpired {
		return httpquery.Error(f.Next)
	}
	return &api.Error{
		Status: http.StatusGone, SQLState: "08007", Hint: "A new signature could apply the call twice.",
		Message: "outcome unknown: the verified state does not confirm that the call has expired",
	}
}
