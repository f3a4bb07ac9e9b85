package optimistic

import (
	"math"
	"slices"

	"weir/app/auth"
	"weir/app/ddl"
	"weir/app/dml"
	"weir/app/members"
	"weir/app/replicated"
	"weir/app/table"
	"weir/app/tx"
	"weir/app/units"
	"weir/app/writeset"
	"weir/internal/invariant"
	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/engine"
	"weir/stream/plan"
	"weir/stream/sql"
	"weir/stream/value"
)

// Ground is what a transaction block stands on: agreed state after a block. Nobody changes it.
type Ground struct {
	X      *replicated.State
	Base   writeset.Base
	Height int64
	Now    int64 // the time of the block, microseconds since 1970 UTC
}

// On is a snapshot of this node as a ground.
func On(snap *replicated.Snapshot) Ground {
	return Ground{snap.State(), newSnapshot(snap), snap.Height(), snap.TimeMicros}
}

// Trial is what a transaction block has done so far.
type Trial struct {
	on    Ground
	s     *writeset.State
	found bool // what was shown covers the rows that UPDATE and DELETE found, too
	began int64
	key   auth.Key

	epochs  map[uint32]uint32 // see epoch
	brought uint64            // loads
}

// Begin begins a transaction block of a role, for a key that will sign it, in a session that has
// temporary relations, or nil. now() gives the time
// began, or, if that is 0, that of the ground. With found, rows that UPDATE and DELETE find must be
// the same when the body comes.
func Begin(
	on Ground, key auth.Key, role string, began int64, found bool, own *writeset.Temporaries,
) (*Trial, error) {
	if began == 0 {
		began = on.Now
	}
	t := &Trial{on: on, found: found, began: began, key: key, epochs: map[uint32]uint32{}}
	t.s = writeset.New(on.X, on.Base, on.Height+1, on.Now)
	m, err := auth.CheckMember(t.s.System(units.KindAuth), key, role)
	if err != nil {
		return nil, err
	}
	t.s.Member, t.s.Signer, t.s.Began = m, key, began
	t.s.Adopt(own)
	t.s.Budget = t.budget()
	return t, nil
}

// budget is what all statements of a body may do.
func (t *Trial) budget() *batch.Budget {
	b := &batch.Budget{Left: int64(min(t.on.X.TxLimits().Work, math.MaxInt64))}
	if t.on.X.Rules.MeteredExecution {
		b.Meter()
	}
	return b
}

// Done is what a statement has done.
type Done struct {
	Rows     int64           // inserted, changed or deleted
	Returned [][]value.Datum // what RETURNING gives
	Notices  []tx.Notice
	Shown    []byte   // a digest of what the program sees of it; empty for a definition
	Wrote    []string // names of the rows that it has written
	Needs    []string // names of the rows that have to stay for it
	// Text is the statement as validators can run it; "": nobody else has to run it.
	Text string
	// Untold: it is not for validators, who so never learn what it has read of the network.
	Untold bool
	// Drawn are the last numbers that were drawn of each sequence, the latest one last.
	Drawn []tx.Drawn
}

// Run runs a statement, which may draw if from is not nil. A refused one changes nothing.
func (t *Trial) Run(text string, path []string, from Draws) (done *Done, rej *tx.Reject) {
	m := t.s.Mark()
	var names names
	defer func() {
		if invariant.Contain(recover()) != nil {
			done, rej = nil, tx.Rejectf(tx.CodeInternal, "internal error in the statement")
		}
		if rej != nil {
			t.s.Undo(m)
			of := *rej
			of.Private, rej = len(names.temporary) > 0, &of
		} else {
			done.Wrote, done.Needs = t.s.WrittenSince(m), t.s.NeededSince(m)
		}
	}()
	before := *t.s.Budget
	stmt, rej := t.s.BindTelling(text, path, names.note)
	if rej != nil {
		return nil, rej
	}
	own, rej := names.private(t.s.Catalog(), stmt)
	if rej != nil {
		return nil, rej
	}
	if own {
		defer t.aside(before)()
	}
	if done, rej = t.run(stmt, from); rej != nil {
		if tx.ShownError(rej) == nil { // no body carries it, so it costs validators nothing
			*t.s.Budget = before
		}
		return nil, rej
	}
	if own {
		done.Shown, done.Untold = nil, len(names.network) > 0
		return done, nil
	}
	done.Text, rej = t.given(text, names.temporary)
	return done, rej
}

// run runs a bound statement.
func (t *Trial) run(stmt sql.Statement, from Draws) (done *Done, rej *tx.Reject) {
	t.s.Shown = table.NewShown(t.found)
	t.s.Calls = t.s.NewCalls(replicated.CallWork(t.s.X.Rules, &t.s.X.Params), t.s.CallsLeft())
	t.draw(from)
	t.s.Warnings = nil
	defer func() {
		if done != nil {
			done.Drawn, done.Notices = t.s.Drew(), append(done.Notices, t.s.Warnings...)
		}
		if t.s.PayCalls(); rej == nil && t.s.Budget.Gone() {
			done, rej = nil, tx.RejectSQL("54000", "the transaction exceeds its limit of work")
		}
	}()
	c, ok, rej := dml.Run(t.s, stmt, true)
	switch {
	case rej != nil:
		return nil, rej
	case ok:
		return &Done{Rows: c.Rows(), Returned: c.Returned(), Shown: t.s.Shown.Sum(c.Rows())}, nil
	case members.Handles(stmt):
		of := t.s.Members()
		rej = members.Run(of, t.s.Member, stmt)
		return &Done{Notices: of.Notices}, rej
	}
	if st, ok := stmt.(*sql.Savepoint); ok { // of a block that runs again
		_, rej = t.s.Savepoint(st, 0)
		return &Done{}, rej
	}
	if q, ok := stmt.(*sql.Select); ok {
		return t.read(q)
	}
	defs := ddl.New(t.s)
	if _, rej = defs.Run(stmt); rej != nil {
		return nil, rej
	}
	t.atCommit(stmt)
	done = &Done{Rows: defs.Rows, Notices: defs.Notices}
	if _, ok := stmt.(*sql.CreateTableAs); ok { // the others show no rows
		done.Shown = t.s.Shown.Sum(defs.Rows)
	}
	return done, nil
}

// read answers a query as validators will.
func (t *Trial) read(q *sql.Select) (*Done, *tx.Reject) {
	rows, rej := t.s.Answer(q.Plan)
	if rej != nil {
		return nil, rej
	}
	for _, r := range rows.Rows {
		t.s.Shown.Row(r)
	}
	n := int64(len(rows.Rows))
	return &Done{Rows: n, Returned: rows.Rows, Shown: t.s.Shown.Sum(n)}, nil
}

// MayRead refuses a query over relations that the role does not read.
func (t *Trial) MayRead(p plan.Node) error {
	if rej := t.s.MayRead(p); rej != nil {
		return rej
	}
	return nil
}

// Answer answers a query over what the block has so far; watch follows it as that of engine.Env
// does.
func (t *Trial) Answer(p plan.Node, watch func(held int64) error) (a *engine.Answer, err error) {
	defer replicated.Recover(&err)
	defer t.unmetered()()
	p, rej := t.s.Readable(p)
	if rej != nil {
		return nil, rej
	}
	env := t.s.QueryEnv(p)
	env.MaxRows, env.Watch = replicated.QueryRows, watch
	a, err = t.s.Engine().Answer(p, env)
	if err == nil && a.Fault != nil {
		return nil, a.Fault
	}
	return a, err
}

// Executors returns the executors that Answer tries for a plan. The environment of a transaction
// offers no point lookups and no column batches.
func (t *Trial) Executors(p plan.Node) []engine.Executor {
	return t.s.Engine().Executors(p, engine.Env{})
}

// unmetered keeps reads that validators will not repeat out of the budget, until restore is called.
func (t *Trial) unmetered() (restore func()) {
	budget := t.s.Budget
	t.s.Budget = nil
	return func() { t.s.Budget = budget }
}

// Mark notes how things stand, for Undo.
func (t *Trial) Mark() writeset.Mark { return t.s.Mark() }

// Undo takes back what came after a mark.
func (t *Trial) Undo(m writeset.Mark) { t.s.Undo(m) }

// Catalog is the catalog with the definitions of the block.
func (t *Trial) Catalog() *catalog.Catalog { return t.s.Catalog() }

// Changed reports whether the block has a say in what a query reads.
func (t *Trial) Changed(p plan.Node) bool {
	return slices.ContainsFunc(plan.Inputs(p), func(id uint32) bool {
		return t.s.Written(id) || t.s.Catalog().ByID(id) != t.on.X.Catalog.ByID(id)
	})
}

// Began is what now() gives in the block.
func (t *Trial) Began() int64 { return t.began }

// Work is how much the statements so far have done, as their body has to declare it.
func (t *Trial) Work() uint64 {
	return t.on.X.TxLimits().Work - uint64(max(t.s.Budget.Remaining(), 0))
}

// Hide takes rows away by their names, as if nobody had written them; a mark from before brings
// them back.
func (t *Trial) Hide(rows []string) { t.s.Hide(rows) }

// Settle judges the constraints that wait for the end of the transaction.
func (t *Trial) Settle() error {
	if rej := dml.Settle(t.s); rej != nil {
		return rej
	}
	return nil
}

// RowName names the row of a table that has a key.
func (t *Trial) RowName(table uint32, key []value.Datum) string { return t.s.RowName(table, key) }

// Size is how much memory the block takes, about.
func (t *Trial) Size() int64 { return t.s.Size() }
