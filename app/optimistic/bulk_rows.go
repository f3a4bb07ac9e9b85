package optimistic

import (
	"weir/app/replicated"
	"weir/app/tx"
	"weir/app/writeset"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/value"
)

// MarkWithWork returns a function that undoes all later statements and refunds their work. It is
// for statements that will not be sent, because their rows are bulk-loaded instead.
func (t *Txn) MarkWithWork() (undo func()) {
	m, budget := t.s.Mark(), *t.s.Budget
	return func() {
		t.s.Undo(m)
		t.s.Refund(budget)
	}
}

// Evaluate computes the rows of a VALUES list for a bulk load, and returns the last value that they
// took from each sequence. Validators never see the expressions, so this leaves the transaction
// unchanged, and fails if a sequence cannot take its values from a lease.
func (t *Txn) Evaluate(rows [][]expr.Expr, from VolatileSource) (
	out [][]value.Datum, drawn []tx.Drawn, err error,
) {
	apart, err := Begin(t.on, t.key, t.s.Member.Role, t.began, false, nil)
	if err != nil {
		return nil, nil, err
	}
	s := apart.s
	apart.setVolatile(from)
	s.Leases = onlyLeases{t, s.Leases}
	s.Calls = s.NewCalls(replicated.CallWork(s.X.Rules, &s.X.Params), s.CallsLeft())
	out = make([][]value.Datum, len(rows))
	for i, list := range rows {
		var rej *tx.Reject
		if out[i], rej = s.Eval(list); rej != nil {
			return nil, nil, rej
		}
	}
	return out, s.LastValues(), nil
}

// onlyLeases refuses the sequences that a transaction has set or altered.
type onlyLeases struct {
	t *Txn
	writeset.Leases
}

// Take implements writeset.Leases.
func (l onlyLeases) Take(id uint32, def *catalog.Sequence, at writeset.Counter) (
	int64, bool, *value.Error,
) {
	now := l.t.s.Catalog().ByID(id)
	if now == nil || now.Sequence == nil || l.t.s.Counter(now).Epoch != at.Epoch {
		return 0, true, value.Errorf("55000", "the transaction has changed sequence %d", id)
	}
	return l.Leases.Take(id, def, at)
}
