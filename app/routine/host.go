package routine

import (
	"cmp"
	"slices"
	"strings"

	"weir/app/auth"
	"weir/app/ddl"
	"weir/app/dml"
	"weir/app/members"
	"weir/app/table"
	"weir/app/tx"
	"weir/app/units"
	"weir/app/writeset"
	"weir/internal/txt"
	"weir/protocol/feature"
	"weir/protocol/legacy"
	"weir/stream/cost"
	"weir/stream/engine"
	"weir/stream/expr"
	"weir/stream/plan"
	bytecode "weir/stream/routine"
	"weir/stream/sql"
	"weir/stream/sql/template"
	"weir/stream/value"
)

// host is one call of a routine. It implements the interpreter's Host.
type host struct {
	*executor
	*compiled
	bound    []*bound // the binding with which each fragment was last run
	snapshot writeset.Snapshot
	firing   *writeset.Firing // nil unless it is a trigger
	tables   []sql.Transition // the old and the new transition table, or none
	text     string           // the statement that EXECUTE is running
	opening  bool             // the statement is the query of a declared cursor
}

// Definition is the effect of a DDL statement in a routine.
type Definition struct {
	Runner *ddl.Runner
	Steps  []ddl.Step
}

// stepsPerUnit is the number of instructions that cost one unit of work.
const stepsPerUnit = 4

// watchEvery is the number of charges between checks for cancellation in a session.
const watchEvery = 256

// Charge implements Host.
func (h *host) Charge(steps, bytes int) *value.Error {
	s := h.s
	h.steps += steps
	s.Budget.Charge(int64(h.steps/stepsPerUnit), int64(bytes))
	h.steps %= stepsPerUnit
	if h.charges++; h.charges%watchEvery == 0 && s.Watch != nil && s.Watch(0) != nil {
		s.Budget.Spent = true // no handler can catch that, and the session reports the cause
	}
	if s.PayCalls(); s.Budget.Gone() {
		return h.fail(table.BudgetExceeded())
	}
	return nil
}

// Failed implements Host.
func (h *host) Failed() bool { return h.failed || h.s.Budget.Gone() || h.s.LeaseFailed }

// Savepoint implements Host.
func (h *host) Savepoint() (func(rollback bool) *value.Error, *value.Error) {
	undo, defs := h.s.Subtransaction(), h.defs.Copy()
	return func(rollback bool) *value.Error {
		if rollback {
			undo()
			*h.defs = defs
		}
		return nil
	}, nil
}

// MaxNotices limits the notices of one statement. Further ones are dropped, after a warning.
const MaxNotices = 10_000

// Notify implements Host. Levels below NOTICE are dropped, as by PostgreSQL's default.
func (h *host) Notify(level string, e *value.Error) {
	s := h.s
	switch n := len(s.Warnings); {
	case level == "log" || level == "debug" || n > MaxNotices || s.InPolicy():
	case n == MaxNotices:
		s.Warnings = append(s.Warnings, tx.Notice{
			Level: "WARNING", SQLState: "01000", Message: "further notices of this statement are dropped",
		})
	default:
		s.Warnings = append(s.Warnings, tx.Notice{
			Level: txt.ToUpper(level), SQLState: e.SQLState, Message: e.Msg, Detail: e.Fields.Detail,
			Hint: e.Fields.Hint,
		})
	}
}

// Eval implements Host.
func (h *host) Eval(f *bytecode.Frame, i int) (d value.Datum, t bytecode.Type, err *value.Error) {
	defer h.s.Restore(h.s.Rights())
	b, rej := h.bind(f, i)
	if rej != nil {
		return d, t, h.fail(rej)
	}
	row := f.Values
	if b.Statement != nil {
		rows, _, rej := h.execute(f, b, i)
		if rej != nil {
			return d, t, h.fail(rej)
		}
		if len(rows) > 1 {
			return d, t, value.Errorf("21000", "query returned more than one row")
		}
		if len(rows) == 1 {
			d = rows[0][0]
		}
		if !h.s.X.Rules.Has(legacy.SubqueryKeepsRowCount) {
			f.Count = int64(len(rows))
		}
		h.steps += len(row) / 8
		row = append(slices.Clip(row), d)
	}
	d, err = h.evaluate(b, row)
	return d, b.Type, err
}

// Execute implements Host.
func (h *host) Execute(f *bytecode.Frame, i int) (bytecode.Result, *value.Error) {
	if h.Fragments[i].Dynamic {
		return h.executeDynamic(f, i)
	}
	return h.executeOne(f, i)
}

// textOf returns the SQL of a fragment that is running.
func (h *host) textOf(i int) string { return cmp.Or(h.Fragments[i].SQL, h.text) }

func (h *host) executeOne(f *bytecode.Frame, i int) (res bytecode.Result, err *value.Error) {
	defer h.s.Restore(h.s.Rights())
	b, rej := h.bind(f, i)
	var rows [][]value.Datum
	if rej == nil && b.Statement == nil {
		before := h.s.LastEffect()
		d, err := h.evaluate(b, f.Values)
		if err == nil {
			err = h.fail(h.checkLazy(i, before))
		}
		return bytecode.Result{Kind: bytecode.Query, Type: b.rows, Rows: []value.Datum{d}, Count: 1}, err
	}
	if rej == nil && h.opensLockingCursor(b) {
		rows, res.Check, rej = h.executeLocking(f, b, i)
		res.Count = int64(len(rows))
	} else if rej == nil {
		rows, res.Count, rej = h.execute(f, b, i)
	}
	if rej != nil {
		text := h.textOf(i)
		return res, bytecode.WithContext(h.fail(rej),
			"SQL statement \""+strings.ToValidUTF8(text[:min(len(text), 1024)], "")+"\"")
	}
	if q, ok := b.Statement.(*sql.Select); ok && q.Command == "" {
		res.Kind = bytecode.Query
	} else if !ok && isData(b.Statement) {
		res.Kind = bytecode.Change
	}
	res.Type, res.Rows = b.rows, make([]value.Datum, len(rows))
	for k, r := range rows {
		if value.TextBytes(r) > h.s.Env().Limits.MaxValue() {
			return res, h.s.Env().Limits.TooLong()
		}
		res.Rows[k] = value.NewRecord(r)
		if err := h.Charge(1, engine.DatumBytes+len(res.Rows[k].S)); err != nil {
			return res, err
		}
	}
	return res, nil
}

func (h *host) evaluate(b *bound, variables []value.Datum) (value.Datum, *value.Error) {
	if b.CallsRoutines {
		defer h.s.UseSnapshot(h.snapshot)()
		if h.snapshot == (writeset.Snapshot{}) && !h.s.X.Rules.Has(legacy.StableCallSeesOwnExpression) {
			defer h.s.PinSnapshot()()
		}
	}
	h.s.Calls.Calls(b.calls)
	d, err := expr.EvalRow(b.value, variables, h.s.Env())
	if h.s.Calls.Out() { // report the limit of the transaction
		err = h.Charge(0, 0)
	}
	return d, err
}

// execute runs the statement of a fragment, and returns its rows and its row count.
func (h *host) execute(f *bytecode.Frame, b *bound, i int) ([][]value.Datum, int64, *tx.Reject) {
	s := h.s
	s.ChargeStatement()
	defer func(outer writeset.Loaded) { s.Loaded = outer }(s.Loaded)
	stmt, rej := h.instantiate(f, b)
	if rej != nil {
		return nil, 0, rej
	}
	if rej := cmp.Or(h.checkAllowed(stmt), h.checkDynamicBlock(stmt, i)); rej != nil {
		return nil, 0, rej
	}
	if s.Locker != nil {
		s.Locker.LockRows(stmt, h.textOf(i))
	}
	if h.r.Volatility == "volatile" {
		for _, id := range b.reads {
			if h.reads == nil {
				h.reads = map[uint32]int{}
			}
			h.reads[id]++
		}
	}
	defer s.UseSnapshot(h.snapshot)()
	defer func(digest *table.ResultDigest) { s.Digest = digest }(s.Digest)
	s.Digest = nil // only what the client sees is compared
	defer h.attach(usesRelations(stmt))()
	if q, ok := stmt.(*sql.Select); ok && len(q.Parts) == 0 {
		before := s.LastEffect()
		rows, rej := s.Select(q)
		if rej == nil && len(rows) > 1 && h.Fragments[i].FirstRow && s.LastEffect() != before {
			rej = tx.RejectSQL("0A000", "taking the first of several rows from a query that calls a "+
				"function that writes is not supported")
			rej.Hint = "Add LIMIT 1, or use PERFORM or a loop to call it for all rows."
		}
		if rej == nil {
			rej = h.checkLazy(i, before)
		}
		return rows, int64(len(rows)), rej
	}
	effect := s.AddEffect()
	if c, ok, rej := dml.Run(s, stmt, true); ok {
		if rej != nil {
			return nil, 0, rej
		}
		effect.Value = c
		return c.Returned(), c.Rows(), nil
	}
	count, rej := h.define(stmt, h.textOf(i), effect)
	return nil, count, rej
}

// checkLazy rejects a query that has written since an effect, if its rows may never be fetched.
func (h *host) checkLazy(fragment int, before *writeset.Effect) *tx.Reject {
	if !h.Fragments[fragment].Lazy || h.s.LastEffect() == before ||
		h.s.X.Rules.Has(legacy.SurplusWritingCalls) {
		return nil
	}
	rej := tx.RejectSQL("0A000", "calling a function that writes in the query of a cursor, or of a "+
		"loop that can be left early, is not supported")
	rej.Hint = "Call it for each row after that has been fetched."
	return rej
}

// checkAllowed rejects a statement that the routine, or the statement that has called it, cannot
// run.
func (h *host) checkAllowed(stmt sql.Statement) *tx.Reject {
	q, query := stmt.(*sql.Select)
	if h.s.InPolicy() && (!query || len(q.Parts) > 0 || q.Lock != nil) {
		return h.s.RefuseInPolicy("write or lock")
	}
	if _, timing := stmt.(*sql.SetConstraints); !timing && !isData(stmt) {
		if rej := h.s.MayAct("run " + stmt.Tag()); rej != nil {
			return rej
		}
	}
	switch stmt.(type) {
	case *sql.Begin, *sql.Commit, *sql.Rollback, *sql.Savepoint:
		return tx.RejectSQL("0A000", "a routine cannot control transactions")
	case *sql.Set, *sql.Show, *sql.Discard, *sql.Deallocate, *sql.Explain, *sql.Copy, *sql.Attach:
		return tx.RejectSQL("0A000", stmt.Tag()+" in a routine is not supported")
	}
	switch volatile := h.r.Volatility == "volatile"; {
	case members.Handles(stmt) && !h.mayManage(stmt):
		return tx.RejectSQL("0A000", "a routine cannot change roles, keys or the network, or vote")
	case query && q.Lock != nil && !volatile:
		return tx.RejectSQL("0A000", "SELECT FOR UPDATE is not allowed in a non-volatile function")
	case query && len(q.Parts) == 0:
	case !volatile:
		return tx.RejectSQL("0A000", stmt.Tag()+" is not allowed in a non-volatile function")
	case !h.writable:
		return tx.RejectSQL("0A000", stmt.Tag()+" in a function that this kind of statement calls is "+
			"not supported")
	}
	return nil
}

// mayManage reports whether a statement is about roles, and its signer has signed the code too.
func (h *host) mayManage(stmt sql.Statement) bool {
	switch stmt.(type) {
	case *sql.CreateRole, *sql.AlterRole, *sql.GrantRole, *sql.DropRole:
		return !h.stored && h.s.X.Rules.Supports(feature.RolesInDo)
	}
	return false
}

// runDefinition runs DDL or a statement about roles.
func (h *host) runDefinition(stmt sql.Statement) ([]ddl.Step, *tx.Reject) {
	if !members.Handles(stmt) {
		return h.defs.Run(stmt)
	}
	// An installation script that catches this error then needs an admin key only once.
	if c, ok := stmt.(*sql.CreateRole); ok {
		if exists, _ := auth.RoleExists(h.s.System(units.KindAuth), c.Name); exists {
			return nil, tx.RejectSQL("42710", txt.Sprintf("role %q already exists", c.Name))
		}
	}
	m := h.s.Members()
	if rej := members.Run(m, h.s.Member, stmt); rej != nil {
		return nil, rej
	}
	return h.defs.Regrouped(m), nil
}

// define runs DDL.
func (h *host) define(
	stmt sql.Statement, text string, effect *writeset.Effect,
) (int64, *tx.Reject) {
	s, defs := h.s, h.defs
	if _, noop := stmt.(*sql.Release); noop {
		return 0, nil
	}
	if s.NeedsStep = true; s.Subject != "" {
		return 0, tx.NotForCustomers(stmt.Tag())
	}
	if s.Active > 1 { // this one is among them
		rej := tx.RejectSQL("0A000", stmt.Tag()+" in a trigger, or in a function that is called for "+
			"the rows of a relation, is not supported")
		rej.Hint = "Use CALL or DO."
		return 0, rej
	}
	for _, n := range stmt.Common().Notices {
		h.Notify("notice", &value.Error{
			SQLState: n.SQLState, Msg: n.Message, Fields: &value.ErrorFields{Detail: n.Detail, Hint: n.Hint},
		})
	}
	defer func(alone bool, text string) { defs.Alone, defs.Text = alone, text }(defs.Alone, defs.Text)
	defs.Alone, defs.Text = false, text
	if rej := ddl.CheckImmediate(s, stmt); rej != nil {
		return 0, rej
	}
	steps, rej := h.runDefinition(stmt)
	if rej == nil && defs.Validating != 0 {
		rej = tx.RejectSQL("0A000",
			"a routine cannot add a constraint that takes several blocks to validate")
	}
	if rej != nil {
		return 0, rej
	}
	effect.Value = &Definition{defs, steps}
	h.cached = nil // a GRANT changes what plans mean, but not the catalog
	clear(h.bound)
	return defs.Rows, nil
}

// instantiate replaces the placeholders of a cached statement with the values of the variables and
// the rows of the transition tables, or else loads its program.
func (h *host) instantiate(f *bytecode.Frame, b *bound) (sql.Statement, *tx.Reject) {
	if stmt := h.s.Load(b.program, f.Values, h.s.Env()); stmt != nil {
		return stmt, nil
	}
	return h.fill(f, b.Statement)
}

func (h *host) fill(f *bytecode.Frame, stmt sql.Statement) (out sql.Statement, rej *tx.Reject) {
	env := h.s.Env()
	rej = h.s.Planning(func(m *cost.Meter) {
		out, _ = template.Fill(stmt, f.Values, env, m, h.fillTransition)
		for _, p := range dml.Plans(out) {
			m.PayCompile(p)
		}
	})
	return out, rej
}

// fillTransition returns the rows of a leaf that is a transition table, and any other unchanged.
func (h *host) fillTransition(n plan.Node) plan.Node {
	g, ok := n.(*plan.Given)
	if !ok || g.Number < sql.FirstTransition {
		return n
	}
	rows := h.firing.Transition
	return plan.Fill(g, func(number int) [][]value.Datum {
		return [][][]value.Datum{rows.Old, rows.New}[number-sql.FirstTransition]
	})
}
