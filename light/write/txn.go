package write

import (
	"weir/light"
	"weir/node/session"
	"weir/node/writepath"
	"weir/stream/catalog"
	"weir/stream/engine"
	"weir/stream/plan"
)

// txn is a verified state overlaid with the write set of an open transaction.
type txn struct {
	light.Verified
	*writepath.LocalTxn
	base *verifiedBase

	sender *Sender
	start  light.Verified // the state at which the transaction began
}

var _ session.LocalTxn = (*txn)(nil)

// try begins an explicit transaction; see session.OptimisticState.
func (s *Sender) try(
	v light.Verified, role string, began int64, found bool, own session.TempRelations,
) (t session.LocalTxn, err error) {
	defer recoverError(&err)
	if err := s.checkRole(role); err != nil {
		return nil, err
	}
	g, on, err := s.rules.newBase(s.ctx, v)
	if err != nil {
		return nil, err
	}
	on.Clock = newestTime{s, on.Now}
	b, err := writepath.BeginLocalTxn(on, g.guard, s.key(), role, began, found, own)
	if err != nil {
		return nil, withKeyHint(err)
	}
	return &txn{v.WithTime(b.Began()), b, g, s, v}, nil
}

// newestTime is the clock of a transaction whose snapshot has the given time.
type newestTime struct {
	s        *Sender
	snapshot int64
}

// ReadClock implements fn.Clock. Validators bound the reading, so an old one is safe.
func (c newestTime) ReadClock() int64 {
	now, err := c.s.l.Newest(c.s.ctx, 0)
	if err != nil {
		return c.snapshot
	}
	return now.Now()
}

// BeginLocal implements session.OptimisticState.
func (t *txn) BeginLocal(role string, began int64, found bool, own session.TempRelations) (
	session.LocalTxn, error,
) {
	return t.sender.try(t.start, role, began, found, own)
}

// StillValid implements session.LocalTxn. It always returns false, because the transaction's reads
// were fetched from one state and must be repeated on another.
func (t *txn) StillValid(session.State) bool { return false }

// Catalog implements pgcatalog.State.
func (t *txn) Catalog() *catalog.Catalog { return t.Txn.Catalog() }

// Query implements session.State. A query that the write set does not affect takes the normal path,
// which fetches only the rows that it needs.
func (t *txn) Query(p plan.Node, watch func(held int64) error) (a *engine.Answer, err error) {
	if !t.Txn.Changed(p) {
		return t.Verified.Query(p, watch)
	}
	defer recoverError(&err)
	defer t.base.withTimeout()()
	t.base.querying = true
	defer func() { t.base.querying = false }()
	return t.Txn.Answer(p, watch)
}

// ValidateRows implements session.State.
func (t *txn) ValidateRows(r session.Rows) (int, error) {
	if row, rej := t.Txn.ValidateNewRows(r.Relation, r.Cols, r.N); rej != nil {
		return row, rej
	}
	return t.Verified.ValidateRows(r)
}

// Restricting implements sql.RowSecurity.
func (t *txn) Restricting(relation uint32, role string) *catalog.Relation {
	defer t.base.withTimeout()()
	return t.Txn.Restricting(relation, role)
}

// MayRead implements session.State.
func (t *txn) MayRead(role string, p plan.Node) (err error) {
	defer recoverError(&err)
	defer t.base.withTimeout()()
	return t.Txn.MayReadAs(role, p)
}
