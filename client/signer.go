package client

import (
	"context"
	"crypto/rand"
	"encoding/binary"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"weir/app/tx"
	"weir/client/api"
	"weir/internal/backoff"
	weirv1 "weir/proto/weir/v1"
	"weir/protocol"
)

// validBlocks is how many blocks ahead of the last known one a signature ends. It stays below
// the network's limit by as much as a node may lie behind another.
const validBlocks = 800

// DefaultPatience is how long the same transaction is sent again without a decision.
const DefaultPatience = 2 * time.Minute

// maxSignings is how often one body is signed again because its earlier signature was spent.
const maxSignings = 20

// Signer signs for one key, in the name of one role, on one network.
type Signer struct {
	client *Client
	key    *Key
	role   string
	domain tx.Domain
	rules  protocol.Rules // as the signer began: what they allow, later ones do
	// patience is how long an undecided transaction is sent again.
	patience time.Duration
	callWork uint64       // see SetCallWork
	height   atomic.Int64 // highest block that this signer heard of
	stamp    atomic.Int64 // zero bits that the role asks of visitors
}

// NewSigner asks the node which network it is of, and returns a signer for it.
func (c *Client) NewSigner(ctx context.Context, key *Key, role string) (*Signer, error) {
	st, err := c.Status(ctx)
	if err != nil {
		return nil, err
	}
	s := &Signer{client: c, key: key, role: role, patience: DefaultPatience, callWork: DefaultCallWork}
	s.domain.ChainID, s.rules = st.ChainID, protocol.For(uint32(st.ProtocolVersion))
	if copy(s.domain.GenesisHash[:], st.GenesisHash) != tx.HashSize ||
		len(st.GenesisHash) != tx.HashSize {
		return nil, fmt.Errorf("%s does not report the hash of its genesis file", c.Node())
	}
	s.heard(st.Height)
	return s, nil
}

// SetPatience sets how long a transaction that nobody decides is sent again, before its outcome
// is reported as unknown. Call it before the signer is used.
func (s *Signer) SetPatience(d time.Duration) { s.patience = d }

// heard notes that the chain has reached a height.
func (s *Signer) heard(height int64) {
	for {
		old := s.height.Load()
		if height <= old || s.height.CompareAndSwap(old, height) {
			return
		}
	}
}

// body is what one transaction does: operations, and the payloads of those that have one.
type body struct {
	ops      []*weirv1.Operation
	payloads [][]byte
	work     uint64 // declared for its statements; 0: what a body may do that declares none
}

// add puts an operation behind the others.
func (b *body) add(op *weirv1.Operation, payload []byte) {
	b.ops = append(b.ops, op)
	if len(payload) > 0 {
		b.payloads = append(b.payloads, payload)
	}
}

// sign makes the transaction of a body, with a nonce of its own.
func (s *Signer) sign(ctx context.Context, b body) ([]byte, error) {
	var nonce [8]byte
	if _, err := rand.Read(nonce[:]); err != nil {
		return nil, fmt.Errorf("create a nonce: %w", err)
	}
	header := &weirv1.Header{
		Role:       s.role,
		ValidUntil: uint64(s.height.Load() + validBlocks),
		Nonce:      binary.BigEndian.Uint64(nonce[:]),
		Quota:      b.work,
		Operations: b.ops,
	}
	header.Signer = s.key.Public()
	stopped := func() bool { return ctx.Err() != nil }
	if bits := int(s.stamp.Load()); bits > 0 && !tx.Stamp(header, s.domain, bits, stopped) {
		return nil, context.Cause(ctx)
	}
	return tx.SignWith(s.key.Signer(ctx), s.domain, header, b.payloads)
}

// stamps notes how many zero bits the role asks for, if that is why a transaction was refused.
func (s *Signer) stamps(err error) bool {
	var e *api.Error
	if !errors.As(err, &e) || e.Code != tx.CodeStamp {
		return false
	}
	s.stamp.Store(int64(e.Expected))
	return true
}

// Exec signs one statement (DDL, a grant, DML over tables), submits it and returns its receipt
// once it is committed, or the rejection as an *api.Error. If a connection is lost it sends the
// same bytes again until the network has decided, so the statement applies at most once; when
// its patience ends first the error is ErrOutcomeUnknown. What needs more work than its transaction
// declares is signed anew.
func (s *Signer) Exec(ctx context.Context, sql string) (*api.Receipt, error) {
	return s.ExecAll(ctx, []string{sql})
}

// ExecAll is like Exec for several statements, which apply atomically.
func (s *Signer) ExecAll(ctx context.Context, statements []string) (*api.Receipt, error) {
	if err := s.refresh(ctx); err != nil {
		return nil, err
	}
	var b body
	for _, sql := range statements {
		b.ops = append(b.ops, tx.StatementOp(sql))
	}
	raw, err := s.sign(ctx, b)
	if err != nil {
		return nil, refusal(err)
	}
	wait, end := backoff.New(), time.Now().Add(s.patience)
	for doubt := false; ; {
		r, err := s.client.Submit(ctx, raw)
		switch {
		case err == nil:
			s.heard(r.Height)
			return r, nil
		case doubt && codeOf(err) == tx.CodeNonceUsed:
			// The nonce is 64 random bits, so what used it is this very body.
			return &api.Receipt{Hash: r.Hash, Resend: true}, nil
		case s.stamps(err) && time.Now().Before(end),
			codeOf(err) == tx.CodeBlockWork && tx.DeclareMore(&b.work, tx.DefaultLimits().Work-1):
			if raw, err = s.sign(ctx, b); err != nil {
				return nil, refusal(err)
			}
			continue
		case !transient(err):
			return nil, err
		case time.Now().After(end):
			return nil, undecided(s.patience, err)
		}
		doubt = doubt || errors.Is(err, ErrOutcomeUnknown)
		if err := wait.Wait(ctx); err != nil {
			return nil, errors.Join(ErrOutcomeUnknown, err)
		}
	}
}

// undecided is the error of a transaction that was sent for so long without a decision.
func undecided(patience time.Duration, last error) error {
	return fmt.Errorf("no decision within %v: %w", patience, errors.Join(ErrOutcomeUnknown, last))
}

// refresh learns the chain's present height.
func (s *Signer) refresh(ctx context.Context) error {
	st, err := s.client.Status(ctx)
	if err != nil {
		return err
	}
	s.heard(st.Height)
	return nil
}

// codeOf returns the rejection code that err carries, 0 for none.
func codeOf(err error) uint32 {
	var e *api.Error
	if errors.As(err, &e) {
		return e.Code
	}
	return 0
}

// transient reports whether the same bytes should be sent again after a pause: the outcome is
// unknown, or whoever refused them has no room at the moment.
func transient(err error) bool {
	if errors.Is(err, ErrOutcomeUnknown) {
		return true
	}
	var e *api.Error
	return errors.As(err, &e) && (e.Code == tx.CodePoolFull || e.Code == tx.CodeWaitingFull ||
		e.Status >= 500 || e.Status == 429)
}

// spent reports whether a signature can no longer apply while its rows still may.
func spent(err error) bool {
	code := codeOf(err)
	return code == tx.CodeExpired || code == tx.CodeValidUntilTooFar ||
		code == tx.CodeAlreadyRejected || code == tx.CodeNonceUsed
}

// crowded reports whether rows were refused because others had taken the work of their block.
func crowded(err error) bool {
	var e *api.Error
	return errors.As(err, &e) && e.Code == tx.CodeSQL && e.SQLState == tx.StateCrowded
}

// refusal turns a rejection found before sending into the same error that a node would send.
func refusal(err error) error {
	if r := tx.AsReject(err); r != nil {
		return &api.Error{Code: r.Code, SQLState: r.SQLState, Message: r.Message, Hint: r.Hint}
	}
	return err
}

// outOfTurn reports whether a batch was refused because of what the lane holds before it, which
// says nothing yet while earlier batches are under way.
func outOfTurn(err error) bool {
	code := codeOf(err)
	return code == tx.CodeSeqGap || code == tx.CodePreviousMismatch
}
