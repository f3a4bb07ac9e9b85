package node

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"time"

	"weir/app"
	"weir/app/outcome"
	"weir/app/tx"
	"weir/client/api"
	"weir/node/httpapi"
	"weir/node/httpquery"
	"weir/node/submit"
	"weir/protocol/feature"
)

var _ httpapi.Caller = (*backend)(nil)

// Call implements httpapi.Caller.
func (b *backend) Call(ctx context.Context, raw []byte, proof bool) (*api.Outcome, error) {
	t, err := b.openCall(raw)
	if err != nil {
		return nil, apiError(err)
	}
	if t.AsksAttestation {
		o, err := b.attestSigned(ctx, t)
		return o, apiError(err)
	}
	begun := time.Now()
	x, err := b.sub.Call(ctx, t)
	if errors.Is(err, submit.ErrPruned) {
		return nil, &api.Error{
			Status: http.StatusGone, SQLState: "08007", Message: err.Error(),
			Hint: "Ask a node that retains more blocks. A new signature could apply the call twice.",
		}
	}
	if rej := tx.AsReject(err); rej != nil {
		b.count.decided(begun, rej)
		return nil, apiError(rej)
	}
	if err != nil {
		return nil, err
	}
	o, err := outcomeOf(x)
	if err != nil {
		return nil, fmt.Errorf("result %d of block %d: %w", x.Index, x.Height, err)
	}
	var rej *tx.Reject
	if o.Code != 0 {
		rej = &tx.Reject{Code: o.Code, SQLState: o.SQLState}
	}
	b.count.decided(begun, rej)
	if proof {
		o.Proof, err = b.prover.Call(ctx, x.Raw, x.Height, x.Results, x.Index)
	}
	if e, ok := errors.AsType[*api.Error](err); ok { // it must not look like a refusal of the call
		e.Status = http.StatusGone
	}
	return o, err
}

// openCall decodes a call or a request for an attested answer, and verifies its signature: only who
// has that may learn the outcome.
func (b *backend) openCall(raw []byte) (*tx.Tx, error) {
	s := b.app.Snapshot()
	switch {
	case s == nil:
		return nil, tx.Rejectf(tx.CodePoolFull, "the network has no block yet")
	case !s.Rules().Supports(feature.Routines):
		return nil, tx.NeedsUpgrade(s.Rules())
	}
	t, err := tx.Decode(raw, s.TxLimits())
	if err == nil && !t.AsksAttestation {
		t, err = httpquery.ReadCall(raw, s.TxLimits())
	}
	if err != nil {
		return nil, err
	}
	return t, tx.Verify(t, b.domain)
}

// outcomeOf reads the stored result of a call.
func outcomeOf(x *submit.Executed) (*api.Outcome, error) {
	r := x.Results[x.Index]
	agreed, err := outcome.Decode(r.Data)
	if err != nil {
		return nil, err
	}
	var m tx.CallMessages
	if err := json.Unmarshal([]byte(app.CallMessages(r)), &m); err != nil {
		return nil, err
	}
	o := &api.Outcome{
		Transaction: x.Raw, Hash: agreed.Tx[:], Height: x.Height, Code: r.Code,
		SQLState: agreed.SQLState, Rows: agreed.Rows,
		Message: m.Message, Detail: m.Detail, Hint: m.Hint, Context: m.Context,
	}
	for _, c := range agreed.Columns {
		o.Columns = append(o.Columns, api.Column(c))
	}
	for _, n := range m.Notices {
		o.Notices = append(o.Notices, httpquery.Notice(n))
	}
	return o, nil
}
