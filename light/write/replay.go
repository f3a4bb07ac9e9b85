package write

import (
	"context"
	"slices"

	"weir/app/auth"
	"weir/app/replicated"
	"weir/app/statement"
	"weir/app/table"
	"weir/app/tx"
	"weir/light"
	"weir/node/session"
	"weir/protocol/feature"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/fn"
	"weir/stream/plan"
	"weir/stream/row"
	"weir/stream/sql"
	stored "weir/stream/state"
	"weir/stream/value"
)

// Protocol version 1 has no conflict detection for the results that a client saw. On such networks,
// this file determines a statement's result by executing it again over the state that preceded its
// block.

// effects holds the row counts and RETURNING rows of a transaction's statements on one state.
type effects struct {
	changed  []int64
	returned [][][]value.Datum
	fixed    bool            // determined by the SQL text alone, so nothing is evaluated
	reads    map[uint32]bool // otherwise, the relations on which they depend
	tables   bool            // all of those are user tables, which only transactions change
	refused  *tx.Reject      // set if the statements fail on this state
}

// statementText is a statement of a transaction, with its search path.
type statementText struct {
	sql  string
	path []string
}

// predict runs the statements of a write on the newest state before it is sent. If their row counts
// cannot be determined locally, the write fails without changing anything.
func (s *Sender) predict(ctx context.Context, w session.Write) (*effects, error) {
	v, err := s.l.Verified(ctx, s.wrote.Load())
	if err != nil {
		return nil, err
	}
	texts := make([]statementText, len(w.Statements))
	for i, t := range w.Statements {
		if texts[i].sql = t; i < len(w.Paths) {
			texts[i].path = w.Paths[i]
		}
	}
	e, err := s.run(ctx, v, w.Role, texts, false)
	if rej := tx.AsReject(err); rej != nil { // the validators decide
		return &effects{refused: rej}, nil
	}
	return e, err
}

// rerun runs the statements of a transaction on the state that preceded its block. A *tx.Reject is
// the reason why they fail there.
func (s *Sender) rerun(ctx context.Context, t *tx.Tx, height int64) (*effects, error) {
	v, err := s.l.StateBefore(ctx, height)
	if err != nil {
		return nil, err
	}
	var texts []statementText
	for _, op := range t.Header.GetOperations() {
		if st := op.GetStatement(); st != nil {
			texts = append(texts, statementText{st.GetSql(), st.GetPath()})
		}
	}
	if v.Rules().Supports(feature.ConflictDetection) {
		return nil, s.retrace(ctx, v, t.Header.GetRole(), texts)
	}
	return s.run(ctx, v, t.Header.GetRole(), texts, true)
}

// run runs a role's statements in order on a state. If all their effects are fixed they are only
// counted, unless all is set.
func (s *Sender) run(
	ctx context.Context, v light.Verified, role string, texts []statementText, all bool,
) (e *effects, err error) {
	defer recoverError(&err)
	e = &effects{fixed: !all, tables: true, reads: map[uint32]bool{}}
	stmts := make([]sql.Statement, len(texts))
	for i, t := range texts {
		stmt, rej := bind(v, role, t)
		if rej != nil {
			return nil, rej
		}
		stmts[i] = stmt
		e.fixed = e.fixed && fixed(stmt)
	}
	r := &replay{
		ctx: ctx, v: v, s: s, role: role, effects: e,
		env: expr.Env{
			Now: v.Now(), Role: role,
			Limits: fn.LimitsFor(v.TxLimits().Rules.Supports(feature.LargeValues)),
		},
		over: map[uint32]*replicated.Overlay{}, base: map[uint32]*light.Rows{},
	}
	for _, stmt := range stmts {
		n, rows, err := r.statement(stmt)
		if err != nil {
			return nil, err
		}
		e.changed, e.returned = append(e.changed, n), append(e.returned, rows)
	}
	return e, nil
}

// bind binds a statement as validators do.
func bind(v light.Verified, role string, t statementText) (sql.Statement, *tx.Reject) {
	rules, path := v.Rules(), t.path
	if len(path) == 0 && rules.Supports(feature.Schemas) {
		var err error
		if path, err = v.Path(role); err != nil {
			return nil, tx.Rejectf(tx.CodeInternal, "the search path of role %q: %v", role, err)
		}
	}
	o := sql.Options{Rules: rules, Role: role}
	o.Path = path
	return statement.Bind(t.sql, v.Catalog(), o)
}

// fixed reports whether a statement's row count follows from its text, provided that it applies.
func fixed(stmt sql.Statement) bool {
	switch st := stmt.(type) {
	case *sql.Insert:
		return st.Rows != nil && st.Conflict == nil && st.Returning == nil
	case *sql.Update, *sql.Delete, *sql.Merge:
		return false
	}
	return true
}

// replay executes the statements of one transaction.
type replay struct {
	*effects
	ctx  context.Context
	v    light.Verified
	s    *Sender
	role string
	env  expr.Env
	over map[uint32]*replicated.Overlay // the write set, by table
	base map[uint32]*light.Rows         // the same tables before the transaction
}

// statement executes one statement and returns its row count and RETURNING rows.
func (r *replay) statement(stmt sql.Statement) (int64, [][]value.Datum, error) {
	if st, ok := stmt.(*sql.Insert); ok && r.fixed {
		return int64(len(st.Rows)), nil, nil
	}
	var target uint32
	var returning *sql.Returning
	right := auth.Insert
	switch st := stmt.(type) {
	case *sql.Insert:
		target, returning = st.Target, st.Returning
	case *sql.Update:
		target, returning, right = st.Target, st.Returning, auth.Update
	case *sql.Delete:
		target, returning, right = st.Target, st.Returning, auth.Delete
	default:
		return 0, nil, nil
	}
	may, err := auth.May(r.v.Roles(), target, r.role, right)
	if err == nil && !may {
		err = tx.RejectSQL("42501", "permission denied for "+r.v.Catalog().ByID(target).Name)
	}
	if err != nil {
		return 0, nil, err
	}
	w, err := r.writer(target)
	if err != nil {
		return 0, nil, err
	}
	var out *table.Returned
	if returning != nil {
		out = table.Returning(returning, true)
	}
	if st, ok := stmt.(*sql.Insert); ok {
		err = r.insert(w, st, out)
	} else {
		err = r.change(w, stmt, target, out)
	}
	return w.Rows(), out.Take(), err
}

// writer returns a writer for a table that includes the effects of the earlier statements.
func (r *replay) writer(id uint32) (*table.Writer, error) {
	def := r.v.Catalog().ByID(id)
	if def.Kind != catalog.Table {
		return nil, tx.RejectSQL("0A000",
			"rows are added to a stream by an append operation, not by a signed statement")
	}
	if err := writable(r.v, session.Rows{Relation: id}); err != nil {
		return nil, err
	}
	rel, err := r.s.rules.get(r.v, def)
	if err != nil {
		return nil, err
	}
	if r.over[id] == nil {
		r.base[id] = r.v.Rows(r.ctx, def)
		r.over[id] = replicated.NewOverlay(r.base[id])
	}
	r.read(id)
	w := table.NewWriter(rel, r.over[id], r.v.Now())
	w.Rules = r.v.Rules()
	w.SetEnv(r.env)
	return w, nil
}

// read records that the effects depend on a relation.
func (r *replay) read(id uint32) {
	def := r.v.Catalog().ByID(id)
	r.reads[id] = true
	r.tables = r.tables && def != nil && def.Kind == catalog.Table && !def.System()
}

func (r *replay) insert(w *table.Writer, st *sql.Insert, out *table.Returned) error {
	rows := make([][]value.Datum, len(st.Rows))
	for i, list := range st.Rows {
		var rej *tx.Reject
		if rows[i], rej = table.EvalAll(list, nil, r.env); rej != nil {
			return rej
		}
	}
	if st.Rows == nil {
		var err error
		if rows, err = r.answer(st.Source); err != nil {
			return err
		}
	}
	r.prefetch(st.Target, rows)
	return rejectError(w.InsertRows(rows, st.Conflict, out))
}

func (r *replay) change(
	w *table.Writer, stmt sql.Statement, target uint32, out *table.Returned,
) error {
	rows, err := r.answer(sql.Changed(r.v.Catalog().ByID(target), stmt))
	if err != nil {
		return err
	}
	r.prefetch(target, rows)
	old, rej := w.Found(rows)
	if rej != nil {
		return rej
	}
	if st, ok := stmt.(*sql.Update); ok {
		return rejectError(w.UpdateRows(old, st.Set, out))
	}
	return rejectError(w.DeleteRows(old, out))
}

func rejectError(rej *tx.Reject) error {
	if rej == nil {
		return nil
	}
	return rej
}

// answer evaluates a query over the tables including the write set, and strips hidden columns.
func (r *replay) answer(p plan.Node) ([][]value.Datum, error) {
	for _, id := range plan.Inputs(p) {
		r.read(id)
	}
	changed := map[uint32]stored.Reader{}
	for id, o := range r.over {
		if o.Mark() > 0 {
			changed[id] = o
		}
	}
	a, err := r.v.Answer(r.ctx, p, changed, r.base)
	if err != nil {
		if e, ok := err.(*value.Error); ok {
			return nil, statement.QueryRefused(e)
		}
		return nil, err
	}
	rows := a.Rows()
	for i, one := range rows.Rows {
		rows.Rows[i] = one[:len(rows.Visible)]
	}
	return rows.Rows, nil
}

// prefetch fetches a table's existing rows for the keys of rows, in one request.
func (r *replay) prefetch(id uint32, rows [][]value.Datum) {
	def := r.v.Catalog().ByID(id)
	keys := make([][]byte, len(rows))
	for i, one := range rows {
		parts := make([]value.Datum, len(def.Key))
		for k, col := range def.Key {
			parts[k] = one[col]
		}
		keys[i] = row.AppendKeyDatums(nil, parts)
	}
	slices.SortFunc(keys, slices.Compare)
	r.base[id].ProbeSorted(slices.CompactFunc(keys, slices.Equal), func(int, []byte) {})
}
