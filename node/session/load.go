package session

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"weir/node/pgwire"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/sql"
	"weir/stream/value"
)

// large returns what takes the rows of a COPY in parts, if they are too many for one transaction;
// nil: they cannot come so.
func (s *session) large(ctx context.Context, st *sql.Copy) (*loadBulk, error) {
	to, ok := s.Sender.(BulkSender)
	now, err := s.newest(ctx)
	if err != nil || !ok || s.status == pgwire.TxBlock && !s.ahead ||
		!now.TxLimits().Rules.Programs {
		return nil, err
	}
	agreed, err := s.Latest(ctx)
	if err != nil {
		return nil, err
	}
	filled, fill, ok := s.localDefaults(now, st)
	if !ok {
		return nil, nil
	}
	t := targetOf(filled, now.Catalog(), agreed.Catalog(),
		func(text string) (sql.Statement, error) {
			return s.bindText(agreed, "SET STATEMENT timezone = 'UTC' FOR "+text) // as validators do
		})
	if t == nil {
		return nil, nil
	}
	t.Fill, t.Settings, t.Finite = fill, st.Settings, !now.TxLimits().Rules.SessionZones
	return newBulk(ctx, to, s.role, t, now.Now(), now.TxLimits(), func() error {
		return s.crowded(ctx, now, t)
	}), nil
}

// localDefaults adds to a COPY the columns whose defaults depend on the session's settings, which
// parts do not carry, and returns their values. ok is false if those differ from row to row.
func (s *session) localDefaults(state State, st *sql.Copy) (
	filled *sql.Copy, values []value.Datum, ok bool,
) {
	def := state.Catalog().ByID(st.Table)
	if st.Settings == (value.Settings{}) || def == nil || def.Kind != catalog.Table {
		return st, nil, true
	}
	stmt, err := s.bindText(state, "INSERT INTO "+st.Into+" DEFAULT VALUES")
	if err != nil {
		return nil, nil, false
	}
	out := *st
	for _, use := range stmt.Common().SettingUses {
		if use.Column == "" || slices.Contains(out.Columns, use.Column) {
			continue
		}
		at := slices.IndexFunc(def.Columns, func(c catalog.Column) bool { return c.Name == use.Column })
		d, fault := expr.EvalRow(stmt.(*sql.Insert).Rows[0][at], nil, expr.Env{Now: state.Now()})
		if fault != nil { // also for one that calls a volatile function
			return nil, nil, false
		}
		out.Columns = append(slices.Clip(out.Columns), use.Column)
		out.Types, values = append(slices.Clip(out.Types), def.Columns[at].Type), append(values, d)
	}
	return &out, values, true
}

// crowded refuses more rows than a table takes at once that cannot exchange all of them.
func (s *session) crowded(ctx context.Context, state State, t *target) error {
	stmt, err := s.bindText(state, "SELECT 1 FROM "+t.Into+" LIMIT 1")
	if err != nil {
		return err
	}
	a, err := s.Queries.Answer(ctx, state, stmt.(*sql.Select).Plan)
	if err != nil {
		return ofQuery(err)
	}
	defer a.Free()
	return t.Takes(a.Len() == 0)
}

// load takes the rows of a COPY in parts and gives them to their table.
func (s *session) load(
	ctx context.Context, st *sql.Copy, l *loadBulk, data []byte, more pgwire.CopyData,
	out pgwire.RowWriter,
) (string, error) {
	err := s.loaded(ctx, l, l.Copy(formatOf(st), data, more), out)
	return fmt.Sprintf("COPY %d", l.Rows), inLine(err, st, nil)
}

// loaded attaches a load whose parts were sent without an error, and drops any other.
func (s *session) loaded(ctx context.Context, l *loadBulk, err error, out pgwire.RowWriter) error {
	s.Leases.Loaded(l.Table())
	if s.wrote = max(s.wrote, l.Height); err == nil {
		err = s.attach(ctx, l, out)
	}
	if err != nil {
		l.Drop()
	}
	return err
}

// selected loads the answer of a statement's query, if that was too much for validators. They do
// not see what it has read, so SERIALIZABLE keeps the refusal.
func (s *session) selected(ctx context.Context, b *bound, refused error, out pgwire.RowWriter) (
	tag string, err error,
) {
	sel := selectedOf(b.stmt, b.state.Catalog(), refused)
	if sel == nil || s.vars.Level() == serializable {
		return "", refused
	}
	if s.Open(ctx) {
		defer func() { err = cmp.Or(err, s.End(ctx, err != nil)) }()
	}
	if _, ok := s.Sender.(BulkSender); !ok || !s.inOptimisticTxn() {
		return "", refused
	}
	state, err := s.newest(ctx)
	if err != nil {
		return "", err
	}
	a, err := s.answered(ctx, &Query{&sql.Select{Plan: sel.Source}, state}, out)
	if err != nil {
		return "", err
	}
	defer a.Free()
	if sel.Create != "" {
		if _, err := s.try(ctx, Statement{Text: sel.Create}, &sql.CreateTable{}, out); err != nil {
			return "", err
		}
		state = s.block.Trial
	}
	into, err := s.bindText(state, sel.Copy)
	if err != nil || a.Len() == 0 {
		return Tag(b.stmt, 0), err
	}
	l, err := s.large(ctx, into.(*sql.Copy))
	if l == nil {
		return "", cmp.Or(err, refused)
	}
	return Tag(b.stmt, int64(a.Len())), s.loaded(ctx, l, l.Select(ctx, sel, a), out)
}

// attach gives a table the rows of a load: in a block with what else that does.
func (s *session) attach(ctx context.Context, l *loadBulk, out pgwire.RowWriter) error {
	one := Statement{Text: l.Attach()}
	if s.inOptimisticTxn() {
		if err := s.block.Bring(ctx, l.Number(), l.Drop); err != nil {
			return err
		}
		_, err := s.try(ctx, one, &sql.Attach{}, out)
		return err
	}
	done, err := s.send(ctx, Write{
		Statements: []string{one.Text}, Uncounted: true,
		Ahead: &Ahead{Shown: [][]byte{nil}, Work: l.Work()},
	})
	if err != nil {
		return err
	}
	return tell(done.Notices, out)
}
