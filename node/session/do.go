package session

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"weir/app/tx"
	"weir/internal/sqlquote"
	"weir/node/memory"
	"weir/node/pgcatalog"
	"weir/node/pgcatalog/deparse"
	"weir/node/pgwire"
	"weir/node/plancache"
	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/cost"
	"weir/stream/expr"
	"weir/stream/fn"
	"weir/stream/routine"
	"weir/stream/sql"
	"weir/stream/sql/plpgsql"
	"weir/stream/value"
)

// Validators have no system catalogs, temporary tables or session functions. The session therefore
// interprets a DO block that names one. It runs the block's statements in one transaction, with the
// values of the variables inlined, as if the client had sent them. That needs no further checks,
// because DO has only the rights of its caller.

// MaxDoSteps limits the instructions of such a block. Exceeding it fails with SQLSTATE 54000.
const MaxDoSteps = 100_000

// sessionBlock returns the compiled code of a DO statement that the session must interpret, or nil.
func (s *session) sessionBlock(raw *plancache.Raw, state State) *plpgsql.Unit {
	source := pgcatalog.BlockSource(&raw.Raw)
	if source == "" || s.vars == nil {
		return nil
	}
	r := sql.DoRoutine(source, state.TxLimits().Rules)
	u, err := plpgsql.Compile(&catalog.Function{}, r, cost.New(cost.MaxWork))
	if err != nil || !pgcatalog.NeedsSession(source, u, s.catalogSource(state)) {
		return nil // the binder has compiled it before
	}
	return u
}

// runBlock executes a DO block in the open transaction, or else in one of its own.
func (s *session) runBlock(ctx context.Context, u *plpgsql.Unit, out pgwire.RowWriter) error {
	var result pgwire.Answer // of the last attempt
	own, err := s.runImplicitTxn(ctx, func() error {
		result = pgwire.Answer{}
		return s.interpret(ctx, u, &resultCollector{&result})
	}, &resultCollector{&result})
	if !own {
		return s.interpret(ctx, u, out)
	}
	return cmp.Or(sendNotices(result.Notices, out), err)
}

func (s *session) interpret(ctx context.Context, u *plpgsql.Unit, out pgwire.RowWriter) error {
	h := &blockHost{s: s, ctx: ctx, unit: u, out: out, memory: s.Queries.Pool.Open()}
	implicit, savepoints := s.implicit, len(s.txn.savepoints)
	s.implicit = false // its handlers can roll back, as the client of a transaction block can
	defer func() {
		s.implicit, s.txn.savepoints = implicit, s.txn.savepoints[:savepoints]
		h.memory.Close()
	}()
	if err := routine.Run(u.Program, routine.NewFrame(u.Program), h); err != nil && h.failure == nil {
		return err
	}
	return h.failure
}

// blockHost is the routine.Host of a session.
type blockHost struct {
	s       *session
	ctx     context.Context
	unit    *plpgsql.Unit
	out     pgwire.RowWriter // receives only notices
	memory  *memory.Account
	steps   int
	bytes   int64 // of all values so far
	failure error // an error of the node or the connection, which ends the block
}

// fail converts the error of a statement to one that the block's handlers can see.
func (h *blockHost) fail(err error) *value.Error {
	if err == nil {
		return nil
	}
	e, ok := errors.AsType[*pgwire.Error](ClientError(err))
	if !ok {
		h.failure = err
		return value.Errorf("XX000", "internal error")
	}
	return &value.Error{SQLState: e.SQLState, Msg: e.Message, Fields: &value.ErrorFields{
		Detail: e.Detail, Hint: e.Hint, Context: e.Where, Schema: e.Schema, Table: e.Table,
		Column: e.Column, DataType: e.DataType, Constraint: e.Constraint,
	}}
}

// Failed implements routine.Host.
func (h *blockHost) Failed() bool { return h.failure != nil }

// Charge implements routine.Host.
func (h *blockHost) Charge(steps, bytes int) *value.Error {
	if h.steps += steps; h.steps > MaxDoSteps {
		return value.Errorf(value.StateTooLarge,
			"a DO block that the session runs exceeds the fixed limit of %d steps", MaxDoSteps)
	}
	h.bytes += int64(bytes)
	return h.fail(cmp.Or(h.failure, context.Cause(h.ctx), h.memory.Set(h.ctx, h.bytes)))
}

// Notify implements routine.Host.
func (h *blockHost) Notify(level string, message *value.Error) {
	if slices.Contains([]string{"warning", "notice", "info"}, level) {
		notice := ClientError(message).(*pgwire.Error)
		notice.Severity = strings.ToUpper(level)
		h.failure = cmp.Or(h.failure, h.out.Notice(notice))
	}
}

// Savepoint implements routine.Host.
func (h *blockHost) Savepoint() (func(rollback bool) *value.Error, *value.Error) {
	name := fmt.Sprint("weir do ", len(h.s.txn.savepoints))
	do := func(action sql.SavepointAction) *value.Error {
		return h.fail(h.s.savepoint(h.ctx, &sql.Savepoint{Do: action, Name: name}))
	}
	return func(rollback bool) (err *value.Error) {
		if rollback {
			err = do(sql.SavepointRollback)
		}
		return cmp.Or(err, do(sql.SavepointRelease))
	}, do(sql.SavepointSet)
}

// Execute implements routine.Host.
func (h *blockHost) Execute(f *routine.Frame, fragment int) (routine.Result, *value.Error) {
	if h.unit.Fragments[fragment].Dynamic {
		result, err := h.runDynamic(f, fragment)
		result.Kind = routine.Dynamic
		return result, h.fail(err)
	}
	result, err := h.run(f, fragment, h.unit.Fragments[fragment].SQL)
	return result, h.fail(err)
}

// runDynamic runs the statements of EXECUTE, with literals in place of its parameters.
func (h *blockHost) runDynamic(f *routine.Frame, i int) (r routine.Result, _ error) {
	fragment := &h.unit.Fragments[i]
	text, err := fragment.Text(f)
	if err != nil {
		return r, err
	}
	state, err := h.s.newest(h.ctx)
	if err != nil {
		return r, err
	}
	var literals []string
	for _, v := range fragment.Parameters() {
		literals = append(literals,
			"("+deparse.Literal(f.Values[v], f.Types[v].Type, state.Catalog().Along([]string{}))+")")
	}
	list, err := sql.DynamicStatements(text, sql.Options{Rules: state.TxLimits().Rules})
	for k := 0; err == nil && k < len(list); k++ {
		if text = list[k]; literals != nil {
			text, err = sql.Inline(text, literals)
		}
		if err == nil {
			r, err = h.run(f, i, text)
		}
	}
	return r, err
}

// Eval implements routine.Host.
func (h *blockHost) Eval(f *routine.Frame, fragment int) (value.Datum, routine.Type, *value.Error) {
	d, t, err := h.eval(f, fragment)
	if err != nil {
		return d, t, h.fail(err)
	}
	return d, t, h.Charge(0, d.VarBytes())
}

// eval runs an expression as a query. It then converts the value as validators do, by binding the
// fragment as if it read a further variable.
func (h *blockHost) eval(f *routine.Frame, i int) (d value.Datum, t routine.Type, _ error) {
	fragment, in := h.unit.Fragments[i], sql.Frame{Types: f.Types, Values: f.Values}
	fragment.TypeName = cmp.Or(pgcatalog.VariableTypes[fragment.TypeName], fragment.TypeName)
	if strings.EqualFold(fragment.SQL, "null") { // a query would give it the type text
		fragment.SQL, fragment.Source = "", -1
	} else if fragment.SQL != "" {
		result, err := h.run(f, i, "SELECT "+fragment.SQL)
		fields := result.Type.RecordFields()
		switch {
		case err != nil:
			return d, t, err
		case len(fields) != 1:
			return d, t, value.Errorf("42601", "query returned %d columns", len(fields))
		case len(result.Rows) > 1:
			return d, t, value.Errorf("21000", "query returned more than one row")
		case len(result.Rows) == 1:
			d = value.RecordValues(result.Rows[0])[0]
		}
		fragment.SQL, fragment.Source, fragment.Part = "", len(f.Types), plpgsql.Whole
		in.Types = append(slices.Clip(f.Types), routine.Type{Type: fields[0].Type})
		in.Values = append(slices.Clip(f.Values), d)
	}
	state, err := h.s.newest(h.ctx)
	if err != nil {
		return d, t, err
	}
	rolePath, err := resolvePath(state, h.s.currentRole(), h.s.askedPath)
	if err != nil {
		return d, t, err
	}
	u := *h.unit
	u.Fragments = []plpgsql.Fragment{fragment}
	bound, err := sql.BindFragment(&u, 0, in, state.Catalog(), sql.Options{
		Role: h.s.currentRole(), Rules: state.TxLimits().Rules, Path: h.s.vars.Path(rolePath),
		Settings: h.s.vars.Formats(), Temporary: true,
	})
	if err != nil {
		return d, t, err
	}
	e, regclass := bound.Expr, expr.RoutineOf(bound.Expr) == sql.IdentifierRoutine
	if regclass { // the session looks it up, since validators do not run this block
		e = e.(*expr.Call).Args[3]
	}
	d, fault := expr.EvalRow(e, nil, fn.Env{Now: state.Now(), Draws: randomOnly{}})
	if fault != nil {
		return d, t, fault
	}
	if regclass && !d.IsNull() {
		name, err := h.run(f, i, "SELECT "+sqlquote.Literal(d.S)+"::text::regclass::text")
		if err != nil {
			return d, t, err
		}
		d = value.RecordValues(name.Rows[0])[0]
	}
	return d, bound.Type, nil
}

// run executes a statement that can refer to the variables of a fragment.
func (h *blockHost) run(f *routine.Frame, fragment int, text string) (r routine.Result, _ error) {
	raws, err := plancache.ParseWithin(text, h.s.Private, &h.s.Queries.Pool)
	if err != nil {
		return r, err
	}
	if name, ifNotExists, ok := pgcatalog.CreatedExtension(&raws[0].Raw); ok {
		return r, pgcatalog.CreateExtension(name, ifNotExists, h.out)
	}
	deparse.LocateVariables(text, raws[0].Tree, h.unit.Variables)
	state, err := h.s.stateFor(h.ctx, &raws[0])
	if err != nil {
		return r, err
	}
	variables := &sql.Variables{
		Unit: h.unit, Fragment: fragment, Frame: sql.Frame{Types: f.Types, Values: f.Values},
	}
	b, err := h.s.bindOver(state, &raws[0], sql.Options{Variables: variables},
		pgcatalog.Transactions{})
	if err == nil {
		r, err = emptyResult(b.stmt) // the columns would lose the names of variables below
	}
	if err == nil {
		text, err = deparse.InlineVariables(text, variables.References, state.Catalog().Along([]string{}))
	}
	if err != nil {
		return r, err
	}
	rows := &blockRows{blockHost: h}
	tag, err := h.s.runTagged(h.ctx, text, rows)
	if rej := tx.AsReject(err); rej != nil {
		err = cmp.Or(sendNotices(Notices(rej.Notices), h.out), err)
	}
	r.Rows = rows.rows
	r.Count, _ = strconv.ParseInt(tag[strings.LastIndex(tag, " ")+1:], 10, 64) // 0 if it has none
	return r, err
}

// emptyResult returns the kind of a statement and the type of its rows.
func emptyResult(stmt sql.Statement) (r routine.Result, _ error) {
	switch st := stmt.(type) {
	case *sql.Select:
		if st.Command == "" {
			r.Kind = routine.Query
		}
	case *sql.Insert, *sql.Update, *sql.Delete, *sql.Merge:
		r.Kind = routine.Change
	case *sql.Begin, *sql.Commit, *sql.Rollback, *sql.Savepoint, *sql.Copy, *sql.Discard:
		return r, value.Errorf("0A000", "%s is not supported in a DO block", stmt.Tag()).
			WithHint("Run it as a statement of its own.")
	}
	var fields []value.Field
	for _, c := range (&prepared{stmt: stmt}).Columns() {
		fields = append(fields, value.Field{Name: c.Name, Type: c.Type})
	}
	if fields == nil && r.Kind != routine.Query {
		return r, nil
	}
	t, fault := value.RecordOf(fields)
	if r.Type = t; fault != nil {
		return r, fault
	}
	return r, nil
}

// blockRows is the row writer of a block's statement.
type blockRows struct {
	*blockHost
	rows []value.Datum
}

// rowOverhead estimates the memory of a row apart from its values.
const rowOverhead = 128

// Row implements pgwire.RowWriter.
func (w *blockRows) Row(row []value.Datum) error {
	record := value.NewRecord(row)
	w.rows, w.bytes = append(w.rows, record), w.bytes+int64(rowOverhead+len(record.S))
	return w.memory.Set(w.ctx, w.bytes)
}

// Batch implements pgwire.RowWriter.
func (w *blockRows) Batch(b *batch.Batch) (err error) {
	for i := 0; i < b.Len && err == nil; i++ {
		err = w.Row(b.Row(i))
	}
	return err
}

// Notice implements pgwire.RowWriter.
func (w *blockRows) Notice(n *pgwire.Error) error { return w.out.Notice(n) }
