package client

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"math"
	"net/http"
	"time"

	"weir/app/outcome"
	"weir/app/tx"
	"weir/client/api"
	"weir/internal/backoff"
	"weir/ledger/wire"
	weirv1 "weir/proto/weir/v1"
	"weir/protocol/feature"
)

// DefaultCallWork is the work that a call declares at first.
const DefaultCallWork = 16_000

// maxCallWork is the most that a block with the default block_work has room for.
var maxCallWork = tx.DefaultLimits().Work - 1

// SetCallWork sets the work that calls declare at first. A block takes as many calls as its
// block_work has room for, and a call that needs more than it declares takes a further block. Call
// it before the signer is used.
func (s *Signer) SetCallWork(units uint64) { s.callWork = units }

// Call signs a call of a procedure, and waits until a block has executed it. See CallText for the
// name and the arguments. A rejected call returns its outcome together with an *api.Error. After a
// lost connection, Call asks the nodes again, and the call is still executed only once. If the
// error is ErrOutcomeUnknown, only a request from PrepareCall could have been resumed.
func (s *Signer) Call(ctx context.Context, procedure string, args ...any) (*api.Outcome, error) {
	sql, err := CallText(procedure, args...)
	if err != nil {
		return nil, err
	}
	return s.ExecOutcome(ctx, sql)
}

// ExecOutcome is like Call for any one statement, such as a SELECT of a function that writes.
func (s *Signer) ExecOutcome(ctx context.Context, sql string) (*api.Outcome, error) {
	request, err := s.prepare(ctx, sql)
	if err != nil {
		return nil, err
	}
	return s.submitCall(ctx, request, false)
}

// PrepareCall signs a call without sending it. A program that saves the request before it passes it
// to SubmitCall can resume after a crash. The request expires after 800 blocks.
func (s *Signer) PrepareCall(ctx context.Context, procedure string, args ...any) ([]byte, error) {
	sql, err := CallText(procedure, args...)
	if err != nil {
		return nil, err
	}
	return s.prepare(ctx, sql)
}

// SubmitCall is Call for a request from PrepareCall. However often it is submitted, the call is
// executed once, and the outcome is the same for as long as a node retains its block. SQLSTATE
// WE001 means that the request has expired without being applied.
func (s *Signer) SubmitCall(ctx context.Context, request []byte) (*api.Outcome, error) {
	return s.submitCall(ctx, request, true)
}

// SupportsCalls reports whether the network's protocol version has procedures.
func (s *Signer) SupportsCalls() bool { return s.rules.Supports(feature.Routines) }

func (s *Signer) prepare(ctx context.Context, sql string) ([]byte, error) {
	if !s.SupportsCalls() {
		return nil, refusal(tx.NeedsUpgrade(s.rules))
	}
	if err := s.refresh(ctx); err != nil {
		return nil, err
	}
	ops := []*weirv1.Operation{tx.StatementOp(outcome.Marker + sql)}
	raw, err := s.sign(ctx, body{ops: ops, work: s.callWork})
	return raw, refusal(err)
}

// submitCall gets a request decided. sent says that it may have reached a node before.
//
// A call that has declared too little work is signed again with the same nonce and expiry, so at
// most one of its transactions applies, even if a node lies. These follow from the request alone,
// so a program that resumes arrives at the same one.
func (s *Signer) submitCall(ctx context.Context, request []byte, sent bool) (*api.Outcome, error) {
	t, err := tx.Decode(request, tx.DefaultLimits())
	if err != nil || !t.IsCall() || !bytes.Equal(t.Header.GetSigner(), s.key.Public()) ||
		tx.Verify(t, s.domain) != nil {
		return nil, &api.Error{
			SQLState: "22023",
			Message:  "the request is not a call that this key has signed for this network",
		}
	}
	for {
		o, err := s.client.awaitOutcome(ctx, request, false, sent, s.patience)
		if err != nil {
			return nil, err
		}
		s.heard(o.Height)
		if o.Code != tx.CodeBlockWork || !tx.DeclareMore(&t.Header.Quota, maxCallWork) {
			return o, o.Err()
		}
		if request, err = tx.SignWith(s.key.Signer(ctx), s.domain, t.Header, nil); err != nil {
			return nil, errors.Join(ErrOutcomeUnknown, err)
		}
	}
}

// ProveCall fetches the proof file of an outcome. It checks that the file is about that very call,
// but does not verify it; see verdict.VerifyCall.
func (c *Client) ProveCall(ctx context.Context, o *api.Outcome) ([]byte, error) {
	proven, err := c.awaitOutcome(ctx, o.Transaction, true, true, DefaultPatience)
	if err != nil {
		return nil, err
	}
	return proven.Proof, nil
}

// awaitOutcome sends a signed call until a node knows its outcome. sent is as in submitCall.
func (c *Client) awaitOutcome(
	ctx context.Context, raw []byte, proof, sent bool, patience time.Duration,
) (*api.Outcome, error) {
	wait, end := backoff.New(), time.Now().Add(patience)
	for pruned := 0; ; {
		at := c.next.Load()
		o, err := c.SendCall(ctx, raw, proof)
		if err == nil && !(sameCall(o.Transaction, raw) && (!proof || sameCall(callIn(o.Proof), raw))) {
			// The genuine proof of an earlier call with the same text would pass for this one's.
			return nil, errors.Join(ErrOutcomeUnknown, errors.New("the node has answered for another call"))
		}
		if err == nil || codeOf(err) == tx.CodeExpired { // a node says so only if no block has it
			return o, err
		}
		e, answered := errors.AsType[*api.Error](err)
		switch {
		case !answered || e.Status >= http.StatusInternalServerError:
			sent = true
		case e.Status == http.StatusGone:
			c.next.CompareAndSwap(at, at+1)
			if sent, pruned = true, pruned+1; pruned >= len(c.nodes) {
				return nil, errors.Join(ErrOutcomeUnknown, err)
			}
		case transient(err), e.Code == tx.CodeValidUntilTooFar: // the node is busy, or behind
		case sent: // another node may still get it into a block
			return nil, errors.Join(ErrOutcomeUnknown, err)
		default:
			return nil, err
		}
		if time.Now().After(end) {
			return nil, undecided(patience, err)
		}
		if err := wait.Wait(ctx); err != nil {
			return nil, errors.Join(ErrOutcomeUnknown, err)
		}
	}
}

// sameCall reports whether two signed calls differ at most in their signatures.
func sameCall(a, b []byte) bool {
	const headerAt = 70 // see docs/spec/envelope.md
	return len(a) > headerAt && len(a) == len(b) && bytes.Equal(a[headerAt:], b[headerAt:])
}

// callIn returns the transaction in the proof file of a call, or nil if that is malformed.
func callIn(file []byte) []byte {
	r := wire.NewReader(file)
	r.Take(len("WEIRCALL\x00"))
	r.Short(math.MaxUint8, "the chain id")
	r.Take(sha256.Size) // the genesis hash
	return r.Blob(len(file), "the transaction")
}

// SendCall sends a signed call once, to one node. It returns the outcome even of a rejected call
// without an error.
func (c *Client) SendCall(ctx context.Context, raw []byte, proof bool) (*api.Outcome, error) {
	body, err := c.call(ctx, http.MethodPost, fmt.Sprintf("%s?proof=%t", api.PathCall, proof), raw)
	if err != nil {
		return nil, err
	}
	return decode[api.Outcome](body)
}
