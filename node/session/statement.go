package session

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"weir/node/pgcatalog"
	"weir/node/pgwire"
	"weir/node/pgwire/format"
	"weir/node/plancache"
	"weir/stream/catalog"
	"weir/stream/plan"
	"weir/stream/sql"
	"weir/stream/value"
)

// Parse implements pgwire.Session.
func (s *session) Parse(text string) ([]pgwire.Statement, error) {
	raws, err := s.known.Parse(text)
	if err != nil {
		s.fail()
		s.Activity.Ended(0, Refusal(err))
		return nil, Refusal(err)
	}
	out := make([]pgwire.Statement, len(raws))
	for i := range raws {
		out[i] = &statement{s, &raws[i]}
	}
	return out, nil
}

// statement is one parsed statement of a session.
type statement struct {
	s   *session
	raw *plancache.Raw
}

// Prepare implements pgwire.Statement.
func (t *statement) Prepare(ctx context.Context, oids []uint32) (pgwire.Prepared, error) {
	p, err := t.prepare(ctx, oids)
	if err != nil {
		t.s.fail()
		t.s.Activity.Ended(0, Refusal(err))
		return nil, Refusal(err)
	}
	return p, nil
}

func (t *statement) prepare(ctx context.Context, oids []uint32) (*prepared, error) {
	if err := t.s.allowed(t.raw); err != nil {
		return nil, err
	}
	var declared []value.Type
	raw := t.raw
	text, oids := pgcatalog.WithoutVoid(pgcatalog.WithData(raw.Text), oids)
	if text != raw.Text {
		again, err := plancache.Parse(text)
		if err != nil {
			return nil, err
		}
		raw, again[0].Settings = &again[0], raw.Settings
	}
	oids = slices.Clone(oids)
	for i, oid := range pgcatalog.OidParams(t.raw.Text) {
		if i == len(oids) {
			oids = append(oids, 0)
		}
		if oids[i] == 0 {
			oids[i] = oid
		}
	}
	for _, oid := range oids {
		t, _ := format.TypeByOID(oid) // unknown: to be inferred
		declared = append(declared, t)
	}
	b, err := t.s.bind(ctx, raw, sql.Options{ParamTypes: declared})
	if err != nil {
		return nil, err
	}
	p := &prepared{s: t.s, raw: raw, stmt: b.stmt, vectors: b.vectors}
	if !b.system {
		p.cat, p.over = b.state.Catalog(), b
	}
	return p, nil
}

// prepared is one bound statement of a session.
type prepared struct {
	s    *session
	raw  *plancache.Raw
	stmt sql.Statement    // bound for its description
	cat  *catalog.Catalog // that it was bound over; nil: with the system beside it
	over *bound           // with it; nil: the same

	vectors []uint32 // see bound
}

var _ pgwire.CatalogParams = (*prepared)(nil)

// again binds the statement for an execution, since the catalog may have changed and the values of
// its parameters are known only now. One without any stays as it is over the same catalog.
func (p *prepared) again(ctx context.Context, args []value.Datum) (*bound, error) {
	state, err := p.s.stateFor(ctx, p.raw)
	if err != nil {
		return nil, err
	}
	_, query := p.stmt.(*sql.Select)
	if (query || changes(p.stmt)) && len(p.Params()) == 0 && p.cat == state.Catalog() &&
		p.over.text == p.s.vars[searchPath] && p.over.formats == p.s.vars.Formats() {
		b := *p.over
		b.state = state
		return &b, nil
	}
	var asked pgcatalog.Transactions
	if p.raw.Asks() {
		if asked, err = p.s.transactions(ctx, p.raw.Text, args); err != nil {
			return nil, err
		}
	}
	b, err := p.s.bindOver(state, p.raw, sql.Options{ParamTypes: p.Params(), Args: args}, asked)
	if err != nil {
		return nil, err
	}
	if !slices.Equal((&prepared{stmt: b.stmt, vectors: b.vectors}).Columns(), p.Columns()) {
		return nil, &pgwire.Error{
			SQLState: "0A000", Message: "cached plan must not change result type",
			Hint: "Prepare the statement again: a relation that it reads has changed.",
		}
	}
	return b, nil
}

// Params implements pgwire.Prepared.
func (p *prepared) Params() []value.Type { return p.stmt.Common().Params }

// ParamsAs implements pgwire.CatalogParams.
func (p *prepared) ParamsAs() []uint32 { return pgcatalog.OidParams(p.raw.Text) }

// Columns implements pgwire.Prepared.
func (p *prepared) Columns() []pgwire.Column {
	if st := queryOf(p.stmt); st != nil {
		out := fieldColumns(st.Columns)
		for i, as := range p.vectors {
			out[i].As = as
		}
		return out
	}
	switch st := p.stmt.(type) {
	case *sql.Explain:
		return []pgwire.Column{{Name: "QUERY PLAN", Type: value.Of(value.Text)}}
	case *sql.Show:
		if strings.ToLower(st.Name) == erasuresName {
			return columns
		}
		return variablesColumns(st)
	}
	if r := returning(p.stmt); r != nil {
		return fieldColumns(r.Columns)
	}
	return nil
}

func fieldColumns(fields []plan.Field) []pgwire.Column {
	out := make([]pgwire.Column, len(fields))
	for i, f := range fields {
		out[i] = pgwire.Column{Name: f.Name, Type: f.Type}
	}
	return out
}

// Execute implements pgwire.Prepared.
func (p *prepared) Execute(ctx context.Context, args []value.Datum, out pgwire.RowWriter) (
	tag string, err error,
) {
	defer p.s.running(p.raw.Text)(&err)
	if tag, err = p.run(ctx, args, out); err != nil {
		p.s.fail()
		return "", Refusal(err)
	}
	return tag, nil
}

func (p *prepared) run(ctx context.Context, args []value.Datum, out pgwire.RowWriter) (
	string, error,
) {
	s := p.s
	if err := s.allowed(p.raw); err != nil {
		return "", err
	}
	if err := s.writable(p.stmt); err != nil {
		return "", err
	}
	ctx, cancel := s.vars.Timed(ctx)
	defer cancel()
	b, err := p.again(ctx, args)
	if err != nil {
		return "", err
	}
	if err := s.beginResult(p.raw, b, out); err != nil {
		return "", err
	}
	if b.system && pgcatalog.CallsSetConfig(p.raw.Text) {
		out = &variablesRows{RowWriter: out, Place: s.changing()}
	}
	query, _ := b.stmt.(*sql.Select)
	var write writeFunc
	switch s.chooseMode(b, p.raw.Text) {
	case modeUtility:
		return s.runUtility(ctx, b, out)
	case modeRead:
		tag, err := s.selectRows(ctx, &Query{query, b.state}, out)
		return tag, aboutRows(p.raw.Text, err)
	case modeSessionCall:
		n, err := s.calls(ctx, &Query{query, b.state}, out)
		return fmt.Sprintf("SELECT %d", n), err
	case modeCommitThenRead:
		if err := s.next(ctx); err != nil {
			return "", err
		}
		return p.run(ctx, args, out)
	case modeVolatileRead:
		return s.readVolatile(ctx, p, b, args, out)
	case modeLockingRead:
		return s.hold(ctx, query, out)
	case modeAppend:
		return s.append(ctx, b.state, b.stmt.(*sql.Insert), out)
	case modeDirect:
		write = (*session).writeDirect
	case modeOptimistic:
		write = (*session).writeOptimistic
	case modeImplicitTxn:
		write = (*session).writeImplicitTxn
	case modeBuffered:
		write = (*session).writeBuffered
	}
	return p.write(ctx, write, b, args, out)
}

// runUtility executes a statement in modeUtility.
func (s *session) runUtility(ctx context.Context, b *bound, out pgwire.RowWriter) (string, error) {
	switch st := b.stmt.(type) {
	case *sql.Copy:
		if st.Query != nil {
			tag, err := s.selectRows(ctx, &Query{st.Query, b.state}, out)
			return strings.Replace(tag, "SELECT", "COPY", 1), err
		}
	case *sql.Explain:
		return s.explain(ctx, b.state, st, out)
	case *sql.SetConstraints:
		return st.Tag(), out.Notice(&pgwire.Error{
			Severity: "WARNING", SQLState: "25P01",
			Message: "SET CONSTRAINTS can only be used in transaction blocks",
		})
	}
	return s.control(ctx, b.stmt, out)
}

// send sends what a session changes, and remembers the height of it.
func (s *session) send(ctx context.Context, w Write) (*Outcome, error) {
	w.Role, w.Wait = s.role, s.vars.Duration(commitWait)
	if w.Beside.Locks == nil {
		w.Beside.Locks = s.own.Steps(false)
	}
	done, err := s.Sender.Send(ctx, w)
	if err != nil {
		return nil, s.own.Sent(err)
	}
	s.wrote = max(s.wrote, done.Height)
	s.drew(done.Drawn)
	if w.Ahead == nil {
		s.Leases.Passed(done.Drawn)
	}
	return done, nil
}

// writeOf is what sends rows and statements.
func writeOf(rows []Rows, list []Statement) Write {
	w := Write{Rows: rows}
	for _, one := range list {
		w.Statements, w.Paths = append(w.Statements, one.Text), append(w.Paths, one.Path)
		numbers := one.Known
		if one.Draw != nil {
			numbers = append(numbers[:len(numbers):len(numbers)], one.Draw.Took()...)
		}
		w.Numbers = append(w.Numbers, numbers)
	}
	return w
}

// beginResult gives the notices that come before a statement runs, and guards the rows of a query.
func (s *session) beginResult(raw *plancache.Raw, b *bound, out pgwire.RowWriter) error {
	q := queryOf(b.stmt)
	if err := tellBound(b.stmt, out); err != nil || q == nil {
		return err
	}
	checkOnResume(b.state, q, out)
	return tell(s.lagNotices(raw), out)
}

// tellBound gives the notices that binding a statement has made.
func tellBound(stmt sql.Statement, out pgwire.RowWriter) error {
	for _, n := range stmt.Common().Notices {
		err := out.Notice(&pgwire.Error{
			Severity: "NOTICE", SQLState: n.SQLState, Message: n.Message, Detail: n.Detail,
			Hint: n.Hint,
		})
		if err != nil {
			return err
		}
	}
	return nil
}

func tell(notices []*pgwire.Error, out pgwire.RowWriter) error {
	for _, n := range notices {
		if err := out.Notice(n); err != nil {
			return err
		}
	}
	return nil
}
