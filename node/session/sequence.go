package session

import (
	"context"
	"slices"

	"weir/app/statement"
	"weir/app/tx"
	"weir/node/pgwire"
	"weir/stream/catalog"
	"weir/stream/plan"
	"weir/stream/sql"
	"weir/stream/value"
)

// This file supplies statements with the values of volatile functions: sequence values and random
// numbers. For a write outside a transaction, validators generate them and return them with the
// result. For queries and inside a transaction, they come from this node; see VolatileSource.

// newVolatileSource returns the source of volatile values for a statement. Inside a transaction,
// random values are derived from the transaction ID, so that validators compute the same ones.
func (s *session) newVolatileSource(stmt sql.Statement) *VolatileSource {
	d := &VolatileSource{
		Cache: &s.Sequences, Last: s.lastValues, readOnly: s.vars[transactionReadOnly] == "on",
	}
	if st, ok := stmt.(*sql.Insert); ok {
		d.Rows = uint32(len(st.Rows))
	}
	if s.status == pgwire.TxBlock {
		d.lastClock = &s.clock
		d.TxnID = func() uint64 {
			if s.txnID == 0 {
				s.txnID = s.Sender.NewTxnID(true)
			}
			return s.txnID
		}
	}
	return d
}

// recordLastValues records the values that currval and lastval return from now on.
func (s *session) recordLastValues(list []tx.Drawn) {
	if len(list) == 0 {
		return
	}
	all := slices.DeleteFunc(slices.Clone(s.lastValues), func(n tx.Numbers) bool {
		return slices.ContainsFunc(list, func(d tx.Drawn) bool { return d.Sequence == n.Sequence })
	})
	for _, d := range list {
		all = append(all, tx.Numbers{Sequence: d.Sequence, First: d.Last})
	}
	s.lastValues = all[max(0, len(all)-maxLastValues):]
}

// maxLastValues limits the sequences for which a session remembers currval. A statement carries
// these values together with its leases.
const maxLastValues = tx.MaxRanges / 2

// lastValuesFor returns the session's last sequence values if the statement calls currval or
// lastval, because validators then need them. setval needs them to leave lastval as it is.
func (s *session) lastValuesFor(stmt sql.Statement) []tx.Numbers {
	if stmt.Common().Recalls || stmt.Common().Sets {
		return s.lastValues
	}
	return nil
}

// readVolatile executes a query in modeVolatileRead. Nothing is sent to validators, except for a
// request for more sequence values if the cache of this node runs out.
func (s *session) readVolatile(
	ctx context.Context, p *prepared, b *bound, args []value.Datum, out pgwire.RowWriter,
) (string, error) {
	q := &Query{Select: b.stmt.(*sql.Select), State: b.state, login: s.role}
	if !q.CallsRoutines && onlyRandom(q.Plan) {
		return s.selectRandom(ctx, q, out)
	}
	if err := s.checkPastRead(q); err != nil {
		return "", err
	}
	text, err := s.validatorText(p, b, args)
	if err != nil {
		return "", err
	}
	one := bufferedStatement{
		Text: text, Role: s.assumedRole(), Path: b.validatorPath, Volatile: s.newVolatileSource(b.stmt),
	}
	var done *RunResult
	if q.CallsRoutines {
		done, err = s.callRoutines(ctx, q, one)
		if one.Volatile.rows && s.inOptimisticTxn() { // its locks last beyond the statement
			return p.writeInTxn(ctx, b, args, out)
		}
	} else {
		done, err = s.readSequences(ctx, q, one)
	}
	if err == nil {
		err = s.keepResults(done)
	}
	if err != nil {
		return "", err
	}
	return commandTag(b.stmt, done.Count), deliver(done.Notices, done.Returned, out)
}

func (s *session) readSequences(ctx context.Context, q *Query, one bufferedStatement) (
	*RunResult, error,
) {
	// A local run has the network's rules, which must not compute with stored rows if they are old.
	if rules := q.State.TxLimits().Rules; !rules.Writable() && len(plan.Inputs(q.Plan)) > 0 {
		return nil, tx.NeedsUpgrade(rules)
	}
	from, ok := asOptimistic(q.State)
	if !ok {
		return nil, errNoSequences
	}
	t, err := from.BeginLocal(s.role, 0, false, nil)
	if err != nil {
		return nil, err
	}
	t.SetSubject(s.subject)
	one.Volatile.Local = true
	return runWithRefill(ctx, t, one, s.Lease)
}

// sequenceReader returns the function with which the system catalogs read a sequence's state. It
// returns nil if state cannot run statements locally. A sequence that the role may not read counts
// as unused, as in PostgreSQL's pg_sequences.
func (s *session) sequenceReader(state State) func(*catalog.Relation) (int64, bool) {
	from, ok := asOptimistic(state)
	if !ok {
		return nil
	}
	return func(r *catalog.Relation) (last int64, called bool) {
		local, err := from.BeginLocal(s.role, 0, false, nil)
		if err != nil {
			return 0, false
		}
		query := "SELECT last_value, is_called FROM " + sql.Written(state.Catalog(), r)
		result, err := local.Run(statement.WithRole(query, s.assumedRole()), nil,
			&VolatileSource{Cache: &s.Sequences, Local: true})
		if err != nil {
			return 0, false
		}
		return result.Returned[0][0].I, result.Returned[0][1].I != 0
	}
}
