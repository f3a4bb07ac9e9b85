package session

import (
	"context"
	"errors"
	"slices"
	"strings"

	"weir/node/pgcatalog"
	"weir/node/pgwire"
	"weir/node/plancache"
	"weir/stream/catalog"
	"weir/stream/plan"
	"weir/stream/sql"
	"weir/stream/value"
)

var _ pgwire.Joiner = (*session)(nil)

// Joins implements pgwire.Joiner: outside of a block, INSERT, UPDATE and DELETE of one message are
// one transaction.
func (s *session) Joins(one pgwire.Statement) bool {
	t, ok := one.(*statement)
	return ok && s.status == 0 && changesRows(t.raw)
}

// changesRows reports whether a text is one of INSERT, UPDATE and DELETE, before it is bound: what
// comes behind DDL may need it.
func changesRows(raw *plancache.Raw) bool {
	word := firstWord(raw)
	return word == "INSERT" || word == "UPDATE" || word == "DELETE"
}

func firstWord(raw *plancache.Raw) string {
	word, _, _ := strings.Cut(raw.Canonical, " ")
	return strings.ToUpper(word)
}

// Together implements pgwire.Joiner: the calls are one body, or several if one cannot carry them.
// So the answers are those of the block that decided it.
func (s *session) Together(ctx context.Context, calls []pgwire.Call) (
	_ []pgwire.Answer, err error,
) {
	ctx, cancel := s.vars.Timed(ctx)
	defer cancel()
	held := s.Locks.Any() // rows for which one of them may have to wait
	if s.status != 0 || len(calls) == 1 && (held || s.alone(calls[0].Prepared.(*prepared).stmt)) {
		return s.oneByOne(ctx, calls)
	}
	var answers []pgwire.Answer
	var said pgwire.Answer
	ok := false
	if held || s.Foretell || s.block.Private() {
		ok, err = s.runImplicitTxn(ctx, func() (err error) {
			answers, err = s.oneByOne(ctx, calls)
			return err
		}, &collected{&said})
	}
	if ok {
		if err == nil {
			answers[0].Notices = append(answers[0].Notices, said.Notices...)
		}
		return answers, Refusal(err)
	}
	defer s.running(calls[0].Prepared.(*prepared).raw.Text)(&err)
	m := &message{s: s}
	for _, c := range calls {
		if err := m.add(ctx, c); err != nil {
			return nil, Refusal(err)
		}
	}
	if err := m.send(ctx); err != nil {
		return nil, Refusal(err)
	}
	return m.answers, nil
}

// alone reports whether an INSERT may need more than validators do for it: numbers of a lease, or
// its query answered here.
func (s *session) alone(stmt sql.Statement) bool {
	st, ok := stmt.(*sql.Insert)
	return ok && st.Kind == catalog.Table && (st.Rows == nil || s.Leases.Serves(st))
}

// message is what becomes one body, and the answers of those that were sent before it.
type message struct {
	s       *session
	queue   body
	stmts   []sql.Statement
	rows    []int64 // that each inserts, if it does nothing else
	at      []int   // its place among the statements of the queue, -1 for one into a stream
	answers []pgwire.Answer
}

// add adds a call, and sends what there is if the body cannot carry it as well.
func (m *message) add(ctx context.Context, c pgwire.Call) error {
	p := c.Prepared.(*prepared)
	b, err := p.again(ctx, c.Args)
	if err == nil && len(m.stmts) > 0 && readsBehind(b) {
		if err = m.send(ctx); err == nil {
			b, err = p.again(ctx, c.Args)
		}
	}
	if err != nil {
		return err
	}
	if err := m.s.writable(b.stmt); err != nil {
		return err
	}
	if m.queue.Limits.Operations == 0 {
		m.queue.Limits = b.state.TxLimits()
	}
	err = m.put(ctx, b, p, c.Args)
	if !errors.Is(err, errFull) || len(m.stmts) == 0 {
		return err
	}
	if err := m.send(ctx); err != nil {
		return err
	}
	m.queue.Limits = b.state.TxLimits()
	return m.put(ctx, b, p, c.Args)
}

// readsBehind reports whether a statement reads what a body does not show of its own writes. Of
// tables it shows all. Streams and views have new rows only after it, and what an INSERT into a
// stream selects is read before it.
func readsBehind(b *bound) bool {
	var p plan.Node
	early := false
	switch st := b.stmt.(type) {
	case *sql.Insert:
		p, early = st.Source, st.Kind == catalog.Stream
	case *sql.Update:
		p = sql.Changed(b.state.Catalog().ByID(st.Target), st)
	case *sql.Delete:
		p = sql.Changed(b.state.Catalog().ByID(st.Target), st)
	}
	return p != nil && slices.ContainsFunc(plan.Inputs(p), func(id uint32) bool {
		return early || b.state.Catalog().ByID(id).Kind != catalog.Table
	})
}

func (m *message) put(ctx context.Context, b *bound, p *prepared, args []value.Datum) error {
	rows, at := int64(0), len(m.queue.Statements)
	if st, ok := b.stmt.(*sql.Insert); ok && st.Kind == catalog.Stream {
		given, err := m.s.insertRows(ctx, b.state, st)
		if err != nil {
			return err
		}
		if rows, at = int64(len(given)), -1; rows > 0 {
			r, err := streamRows(b.state, st, given)
			if err != nil {
				return err
			}
			if err := m.queue.AddRows(r); err != nil {
				return err
			}
		}
	} else {
		text, err := m.s.outgoing(ctx, p, b, args)
		if err != nil {
			return err
		}
		plain := plainInsert(b.stmt, b.state.Catalog())
		err = m.queue.Add(Statement{
			Text: text, Path: b.send, Plain: plain, Known: m.s.recalled(b.stmt),
		}, false)
		if err != nil {
			return err
		}
		if plain != nil {
			rows = plain.N
		}
	}
	m.stmts, m.rows, m.at = append(m.stmts, b.stmt), append(m.rows, rows), append(m.at, at)
	return nil
}

// inlined is the text of a statement with the values of its parameters.
func inlined(p *prepared, args []value.Datum) (string, error) {
	if len(args) == 0 {
		return p.raw.Text, nil
	}
	literals := make([]string, len(args))
	for i, a := range args {
		literals[i] = pgcatalog.Literal(a, p.Params()[i])
	}
	return sql.Inline(p.raw.Text, literals)
}

// send sends the body and takes the answers of its calls.
func (m *message) send(ctx context.Context) error {
	done := &Outcome{}
	list, places := m.queue.Gathered()
	if len(m.queue.Rows)+len(list) > 0 {
		var err error
		if done, err = m.s.send(ctx, writeOf(m.queue.Rows, list)); err != nil {
			return err
		}
	}
	for i, stmt := range m.stmts {
		a := pgwire.Answer{}
		n := m.rows[i]
		if at := m.at[i]; at >= 0 && places[at] >= 0 {
			op := len(m.queue.Rows) + places[at]
			n = done.Changed[op]
			a.Rows, a.Notices = done.returned(op, (&prepared{stmt: stmt}).Columns(), nil)
		}
		if i == 0 {
			a.Notices = append(a.Notices, done.Notices...)
		}
		a.Tag = Tag(stmt, n)
		m.answers = append(m.answers, a)
	}
	*m = message{s: m.s, answers: m.answers}
	return nil
}
