package session

import (
	"cmp"
	"context"

	"weir/app/tx"
	"weir/node/authn"
	"weir/node/memory"
	"weir/node/pgwire"
	"weir/stream/catalog"
	"weir/stream/sql"
)

// RoutineReader is a State on which a query can call routines that only read. Unlike a transaction,
// that needs no key that signs for the role.
type RoutineReader interface {
	// BeginRead starts a local transaction that is never sent. The empty role is an anonymous caller.
	BeginRead(ctx context.Context, role string) (ReadTxn, error)
}

// ReadTxn is the part of a LocalTxn that runs statements.
type ReadTxn interface {
	statementRunner
	SetSubject(subject string)
	// Watch sets the function that is told the memory of the following statements.
	Watch(watch func(held int64) error)
}

// readsThroughRoutines reports whether a query calls routines that cannot write, and has no
// transaction to run in: neither earlier writes to see, nor a result for validators to check.
func (s *session) readsThroughRoutines(st *sql.Select, text string) bool {
	return st.CallsRoutines && !st.Sets && (st.AsOf != nil || s.txn.Local == nil &&
		s.txn.Buffer.Empty() && !s.txn.HasTemporaries() && !s.mustValidate(st, text))
}

// callRoutines runs one, which is the text of q, for a session.
func (s *session) callRoutines(ctx context.Context, q *Query, one bufferedStatement) (
	*RunResult, error,
) {
	if s.readsPast {
		return nil, errPastRoutines
	}
	one.Volatile.TxnID = nil // no validator repeats its random values
	if s.ReadOnly != nil || s.vars[transactionReadOnly] == "on" {
		one.Volatile.Cache = &SequenceCache{}
		return s.readRoutines(ctx, q, s.subject, one, noLease)
	}
	return s.readRoutines(ctx, q, s.subject, one, s.Lease)
}

// CallRoutines is Answer for a query from BindQuery that calls routines. text is its SQL.
func (n *Sessions) CallRoutines(ctx context.Context, q *Query, text string) (*RunResult, error) {
	caller := authn.CallerOf(ctx)
	if caller.Relations != nil {
		return nil, &pgwire.Error{
			SQLState: "42501", Hint: "Use a token that was created without --relation.",
			Message: "a token that is limited to some relations cannot call routines that run queries",
		}
	}
	text, err := q.Inlined(text)
	if err != nil {
		return nil, err
	}
	one := bufferedStatement{Text: text, Volatile: &VolatileSource{Cache: &SequenceCache{}}}
	if one.Path = q.Path; one.Path == nil {
		one.Path = []string{catalog.PublicName}
	}
	return n.readRoutines(ctx, q, cmp.Or(caller.Subject, n.Subject), one, noLease)
}

func noLease(context.Context, uint32, uint32) (tx.Numbers, error) {
	return tx.Numbers{}, cannotWrite("nextval()")
}

// readRoutines runs one, which is the text of q, for the role q.login.
func (n *Sessions) readRoutines(
	ctx context.Context, q *Query, subject string, one bufferedStatement,
	lease func(ctx context.Context, sequence, count uint32) (tx.Numbers, error),
) (*RunResult, error) {
	from, ok := q.State.(RoutineReader)
	switch {
	case q.AsOf != nil: // its statements would escape later revocations, policies and erasures
		return nil, errPastRoutines
	case !ok:
		return nil, ErrNoRoutines
	}
	t, err := from.BeginRead(ctx, q.login)
	if err != nil {
		return nil, err
	}
	step := memory.Step{Pool: &n.Queries.Pool}
	defer step.Close()
	t.Watch(func(held int64) error { return cmp.Or(context.Cause(ctx), step.Watch(held)) })
	t.SetSubject(subject)
	done, err := runWithRefill(ctx, t, one, lease)
	if err != nil {
		return nil, cmp.Or(context.Cause(ctx), step.Cause(err))
	}
	return done, nil
}

var errPastRoutines = &pgwire.Error{
	SQLState: "0A000", Message: "a query of a past height cannot call a routine that runs queries",
	Hint: "Query the relations directly, or through a view.",
}

// ErrNoRoutines is the error of a state that cannot run the statements of routines.
var ErrNoRoutines error = &pgwire.Error{
	SQLState: "0A000", Message: "this query cannot call a routine that runs queries",
	Hint: "Call it in a query that reads neither the system catalogs nor several networks.",
}

// cannotCallRoutines returns the error for a way of reading that has no transaction to run them in.
func cannotCallRoutines(way string) error {
	return &pgwire.Error{
		SQLState: "0A000", Hint: "Use a plain SELECT.",
		Message: way + " cannot call a routine that runs queries, itself or through a policy",
	}
}
