package optimistic

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"sync"

	"weir/app/auth"
	"weir/app/ddl"
	"weir/app/dml"
	"weir/app/members"
	"weir/app/replicated"
	"weir/app/routine"
	"weir/app/table"
	"weir/app/tx"
	"weir/app/units"
	"weir/app/writeset"
	"weir/internal/invariant"
	"weir/protocol/legacy"
	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/engine"
	"weir/stream/fn"
	"weir/stream/plan"
	"weir/stream/sql"
	"weir/stream/value"
)

// ReadSnapshot is the immutable replicated state, as of some block, on which a transaction runs.
type ReadSnapshot struct {
	X      *replicated.State
	Base   writeset.Base
	Height int64
	Now    int64 // block time, in Unix microseconds
	// Executor, if set, runs the queries that validators do not repeat.
	Executor engine.VectorizedExecutor
	// Clock, if set, tells the time of the newest block.
	Clock fn.Clock
	// Revoked, if set, reports whether a later block has forbidden a reading.
	Revoked func(plan.Reading) bool
}

// FromSnapshot returns a ReadSnapshot for a snapshot of this node's state.
func FromSnapshot(snap *replicated.Snapshot) ReadSnapshot {
	return ReadSnapshot{
		X: snap.State(), Base: newTrackedSnapshot(snap), Height: snap.Height(), Now: snap.TimeMicros,
		Executor: snap.Executor(), Clock: snap.Clock(),
	}
}

// Txn is an optimistic transaction in progress: a read snapshot plus the write set of its
// statements so far.
type Txn struct {
	on         ReadSnapshot
	s          *writeset.State
	repeatable bool // result digests also cover the rows that UPDATE and DELETE find
	neverSent  bool // see BeginRead
	began      int64
	key        auth.Key

	epochs   map[uint32]uint32 // cache for epoch
	extended uint64            // work before the last call of Extend
	imported uint64            // number of imported loads
	randoms  uint64            // random values of the statements that are not sent
	setvals  []Setval          // see Setvals
}

// Begin starts a transaction for role, to be signed with key. began is the value of now(), or 0 for
// the snapshot's block time. With repeatable, conflict detection also covers the rows that UPDATE
// and DELETE find. temp holds the session's temporary relations, and may be nil.
func Begin(
	on ReadSnapshot, key auth.Key, role string, began int64, repeatable bool,
	temp *writeset.Temporaries,
) (*Txn, error) {
	t := newTxn(on, key, began, repeatable)
	m, err := auth.CheckMember(t.s.System(units.KindAuth), key, role)
	if err != nil {
		return nil, err
	}
	t.s.SetSigner(m, key)
	t.s.Adopt(temp)
	t.s.Budget = t.budget()
	return t, nil
}

// BeginRead starts a transaction that is never sent, so key need not belong to role. It has the
// role's privileges, and none of a key's rights. The empty role has only those of PUBLIC.
func BeginRead(on ReadSnapshot, key auth.Key, role string) (*Txn, error) {
	t := newTxn(on, key, 0, false)
	if role != "" {
		info, err := auth.LoadInfo(t.s.System(units.KindAuth), role)
		if err != nil {
			return nil, err
		}
		t.s.Member = auth.Member{Role: role, Org: info.Org}
	}
	t.s.Adopt(nil)
	t.s.Budget, t.s.MaxRows, t.neverSent = t.localBudget(), localRows, true
	return t, nil
}

func newTxn(on ReadSnapshot, key auth.Key, began int64, repeatable bool) *Txn {
	if began == 0 {
		began = on.Now
	}
	t := &Txn{on: on, repeatable: repeatable, began: began, key: key, epochs: map[uint32]uint32{}}
	t.s = writeset.New(on.X, on.Base, on.Height+1, on.Now)
	t.s.Signer, t.s.Began, t.s.Revoked = key, began, on.Revoked
	return t
}

// budget returns the work budget for all statements of a transaction.
func (t *Txn) budget() *batch.Budget {
	b := &batch.Budget{Left: int64(min(t.on.X.TxLimits().Work, math.MaxInt64))}
	if !t.on.X.Rules.Has(legacy.UnmeteredBytes) {
		b.Meter()
	}
	return b
}

// What validators never run can be cancelled, and delays nobody else. It may do the work of
// localBlocks blocks, and a statement may have localRows rows. The bytes of one block still bound
// its memory.
const (
	localBlocks = 100
	localRows   = 1_000_000
)

func (t *Txn) localBudget() *batch.Budget {
	b := t.budget()
	b.Left = min(b.Left, math.MaxInt64/localBlocks) * localBlocks
	return b
}

// localLimit replaces a rejection that would name the limits of a block.
func (t *Txn) localLimit(rej *tx.Reject) *tx.Reject {
	if !t.s.Budget.Gone() && !dml.TooLarge(rej) {
		return rej
	}
	limit := t.localBudget()
	rej = tx.RejectSQL("53400", fmt.Sprintf("the statement exceeds the limit of %d units of work, "+
		"%d MiB or %d rows", limit.Left, limit.Bytes>>20, localRows))
	rej.Hint = "Use an ordinary table, a query without routines, or smaller steps."
	return rej
}

// Result is the result of one statement.
type Result struct {
	Rows     int64           // row count of the command tag
	Returned [][]value.Datum // rows of a query or of RETURNING
	Notices  []tx.Notice
	Digest   []byte   // the result digest; empty for most DDL
	Written  []string // names of the rows that it wrote
	Needed   []string // names of the rows that must continue to exist
	// Text is the statement to send to validators, or "" if they need not run it. It lacks the prefix
	// of statement.WithRole.
	Text string
	// Unvalidated is set if the statement read replicated rows but is not sent to validators, so
	// that conflict detection does not cover it.
	Unvalidated bool
	// Drawn holds the last value taken from each sequence, most recent last.
	Drawn []tx.Drawn
	// Settings holds the changes that its routines have made to the session's settings.
	Settings []*sql.Set
}

// Watch sets the function that is told the memory of the following statements, as in engine.Env. A
// statement for which it fails is rejected, but its caller must report the error of watch instead.
func (t *Txn) Watch(watch func(held int64) error) { t.s.Watch = watch }

// SetSubject sets the customer for whom the following statements act.
func (t *Txn) SetSubject(subject string) { t.s.Subject = subject }

// SetAppended sets the streams for which the session has buffered rows before the following
// statements.
func (t *Txn) SetAppended(streams []uint32) { t.s.Appended = streams }

// Run executes a statement. If from is not nil, it supplies volatile values. A rejected statement
// changes nothing.
func (t *Txn) Run(text string, path []string, from VolatileSource) (res *Result, rej *tx.Reject) {
	t.s.Warnings = nil
	m := t.s.Mark()
	var names names
	defer func() {
		if invariant.Contain(recover()) != nil {
			res, rej = nil, tx.Rejectf(tx.CodeInternal, "internal error in the statement")
		}
		if t.recordSetvals(); rej != nil {
			rej = rej.After(t.s.Warnings)
			rej.Private = rej.Private || len(names.temporary) > 0
			t.s.Undo(m)
		} else {
			res.Written, res.Needed = t.s.WrittenSince(m), t.s.NeededSince(m)
		}
	}()
	before := *t.s.Budget
	defer t.keepSigner()()
	if text, rej = t.s.AssumeRole(text); rej != nil {
		return nil, rej
	}
	defer func() { t.s.Loaded = writeset.Loaded{} }()
	stmt, rej := t.s.BindToRun(text, path, names.note)
	if rej != nil {
		return nil, rej
	}
	local, rej := names.isLocal(t.s.Catalog(), stmt)
	if rej != nil {
		return nil, rej
	}
	_, query := stmt.(*sql.Select)
	if t.s.Unsent = local || query && !stmt.Common().Sets; local {
		defer t.withoutCharge(before)()
		defer t.withLocalRandoms()()
	}
	if res, rej = t.run(stmt, from); rej != nil {
		if local || t.neverSent {
			return nil, t.localLimit(rej)
		}
		if tx.ShownError(rej) == nil { // it will not be sent, so it costs validators nothing
			t.s.Refund(before)
		}
		return nil, rej
	}
	if local {
		res.Digest = nil
		res.Unvalidated = slices.ContainsFunc(names.network,
			func(r *catalog.Relation) bool { return r.Sequence == nil })
		return res, nil
	}
	res.Text, rej = t.inlineTemporaries(text, names.temporary)
	return res, rej
}

// keepSigner returns a function that ends the effect of writeset.State.AssumeRole.
func (t *Txn) keepSigner() (restore func()) {
	signer := t.s.Member
	return func() { t.s.Member = signer }
}

// run executes a bound statement.
func (t *Txn) run(stmt sql.Statement, from VolatileSource) (res *Result, rej *tx.Reject) {
	t.s.Digest = table.NewResultDigest(t.repeatable)
	t.s.Calls = t.s.NewCalls(replicated.CallWork(t.s.X.Rules, &t.s.X.Params), t.s.CallsLeft())
	t.setVolatile(from)
	t.s.Warnings, t.s.LeaseFailed, t.s.HasSession = nil, false, true
	defs := ddl.New(t.s)
	defer routine.Attach(t.s, defs, stmt)()
	defer func() {
		if t.s.TakeEffects(); res != nil {
			res.Drawn, res.Notices = t.s.LastValues(), append(res.Notices, t.s.Warnings...)
			res.Settings = t.s.Assignments()
		}
		if t.s.PayCalls(); rej == nil && t.s.Budget.Gone() {
			res, rej = nil, dml.WorkExceeded()
		}
	}()
	if rej := ddl.CheckImmediate(t.s, stmt); rej != nil {
		return nil, rej
	}
	c, ok, rej := dml.Run(t.s, stmt, true)
	switch {
	case rej != nil:
		return nil, rej
	case ok:
		return &Result{Rows: c.Rows(), Returned: c.Returned(), Digest: t.s.SumDigest(c.Rows())}, nil
	case members.Handles(stmt):
		of := t.s.Members()
		rej = members.Run(of, t.s.Member, stmt)
		return &Result{Notices: of.Notices}, rej
	}
	if st, ok := stmt.(*sql.Savepoint); ok { // only when a transaction is replayed
		_, rej = t.s.Savepoint(st, 0)
		return &Result{}, rej
	}
	if q, ok := stmt.(*sql.Select); ok {
		return t.read(q)
	}
	if _, rej = defs.Run(stmt); rej != nil {
		return nil, rej
	}
	t.atCommit(stmt)
	res = &Result{Rows: defs.Rows, Notices: defs.Notices}
	_, counted := stmt.(*sql.CreateTableAs) // other DDL has no row count
	if st, ok := stmt.(*sql.Attach); counted || ok && st.Statement != "" {
		res.Digest = t.s.SumDigest(defs.Rows)
	}
	return res, nil
}

// read executes a query as validators will, and computes its result digest.
func (t *Txn) read(q *sql.Select) (*Result, *tx.Reject) {
	rows, rej := dml.Read(t.s, q)
	if rej != nil {
		return nil, rej
	}
	n := int64(len(rows))
	return &Result{Rows: n, Returned: rows, Digest: t.s.SumDigest(n)}, nil
}

// Restricting implements sql.RowSecurity.
func (t *Txn) Restricting(relation uint32, role string) *catalog.Relation {
	return t.s.Restricting(relation, role)
}

// MayReadAs is MayRead for the transaction's role or one of its groups.
func (t *Txn) MayReadAs(role string, p plan.Node) (err error) {
	defer t.keepSigner()()
	if role != t.s.Member.Role {
		if t.s.Member, err = t.s.Member.As(t.s.System(units.KindAuth), role); err != nil {
			return err
		}
	}
	return t.MayRead(p)
}

// MayRead returns an error unless the role may read all relations in p.
func (t *Txn) MayRead(p plan.Node) error {
	if rej := t.s.MayRead(p); rej != nil {
		return rej
	}
	return nil
}

// Answer evaluates a query over the snapshot and the write set, without a result digest. watch is
// called as described for engine.Env.
func (t *Txn) Answer(p plan.Node, watch func(held int64) error) (a *engine.Answer, err error) {
	defer replicated.Recover(&err)
	defer t.unmetered()()
	p, rej := t.s.Readable(p)
	if rej != nil {
		return nil, rej
	}
	env := t.s.QueryEnv(p)
	env.MaxRows, env.Watch, env.Vectorized = replicated.QueryRows, watch, t.on.Executor
	if env.Pieces = t.pieces(); t.on.Clock != nil {
		env.Clock = reading(sync.OnceValue(t.on.Clock.ReadClock)) // a light node may have to fetch it
	}
	a, err = t.s.Engine().Answer(p, env)
	if err == nil && a.Fault != nil {
		return nil, a.Fault
	}
	return a, err
}

// Find answers a query of a table by a point lookup. It returns nil if the query needs Answer.
func (t *Txn) Find(p plan.Node) (a *engine.Answer, err error) {
	defer replicated.Recover(&err)
	defer t.unmetered()()
	env := t.s.QueryEnv(p)
	q, ok := t.s.Engine().Lookup(p, env.Indexes)
	switch {
	case !ok, t.s.Catalog() != t.on.X.Catalog,
		t.s.Catalog().ByID(q.Scan.Relation).Kind != catalog.Table:
		return nil, nil
	case q.Index != nil:
		return t.s.Engine().LookupStored(q, env.Indexes.Index(q.Index.ID)), nil
	}
	return t.s.Engine().LookupStored(q, env.Relations.Relation(q.Scan.Relation)), nil
}

// Executors returns the executors that Answer tries for a plan.
func (t *Txn) Executors(p plan.Node) []engine.Executor {
	return t.s.Engine().Executors(p, engine.Env{Vectorized: t.on.Executor})
}

// unmetered stops charging the budget until restore is called. It is for reads that validators will
// not repeat.
func (t *Txn) unmetered() (restore func()) {
	budget := t.s.Budget
	t.s.Budget = nil
	return func() { t.s.Budget = budget }
}

// Mark returns a savepoint for Undo.
func (t *Txn) Mark() writeset.Mark { return t.s.Mark() }

// Undo rolls back to a savepoint.
func (t *Txn) Undo(m writeset.Mark) { t.s.Undo(m) }

// Catalog returns the catalog, including the transaction's DDL.
func (t *Txn) Catalog() *catalog.Catalog { return t.s.Catalog() }

// Changed reports whether the transaction has written to or redefined a relation that p reads, or
// has written to the inputs of one.
func (t *Txn) Changed(p plan.Node) bool {
	defer t.unmetered()()
	return t.s.CheckOwnWrites(p) != nil || slices.ContainsFunc(plan.Inputs(p), func(id uint32) bool {
		return t.s.Written(id) || t.s.Catalog().ByID(id) != t.on.X.Catalog.ByID(id)
	})
}

// ValidateNewRows is replicated.Relation.ValidateRows for a stream that the transaction has
// created. It accepts the rows of any other.
func (t *Txn) ValidateNewRows(stream uint32, cols []*value.Vec, n int) (int, *tx.Reject) {
	r := t.s.Relation(stream)
	if r == nil || t.on.X.Relations[stream] != nil {
		return 0, nil
	}
	return r.ValidateRows(cols, n, t.on.Now, int64(t.on.X.Params.MaxAheadMS)*1000)
}

// Began returns the value of now() in the transaction.
func (t *Txn) Began() int64 { return t.began }

// ChangesRows is as in writeset.State.
func (t *Txn) ChangesRows() bool { return t.s.ChangesRows() }

// Work returns the work of the statements so far, which the transaction must declare.
func (t *Txn) Work() uint64 {
	return t.extended + t.on.X.TxLimits().Work - uint64(max(t.s.Budget.Remaining(), 0))
}

// Extend gives the following statements the budget of another block, for a transaction that will be
// sent in steps. It returns nil if that would not help, or after localBlocks blocks.
func (t *Txn) Extend() (undo func()) {
	budget, extended := *t.s.Budget, t.extended
	if t.Work() == extended || t.Work()/localBlocks >= t.on.X.TxLimits().Work {
		return nil
	}
	t.extended = t.Work()
	t.s.Refund(*t.budget())
	return func() {
		t.extended = extended
		t.s.Refund(budget)
	}
}

// Hide makes the named rows invisible, as if they did not exist. Undo to an earlier mark restores
// them.
func (t *Txn) Hide(rows []string) { t.s.Hide(rows) }

// CheckDeferred runs the deferred constraint checks.
func (t *Txn) CheckDeferred() error {
	t.s.Warnings = nil // validators report those of the triggers, unless one fails here
	if rej := cmp.Or(dml.CheckDeferred(t.s), ddl.CheckReaders(t.s)); rej != nil {
		return rej.After(t.s.Warnings)
	}
	return nil
}

// RowName returns the name, for locking, of the table row with the given key.
func (t *Txn) RowName(table uint32, key []value.Datum) string { return t.s.RowName(table, key) }

// OwnWrites returns how many writes the transaction has made to the rows of a table.
func (t *Txn) OwnWrites(table uint32) int { return t.s.OwnWrites(table) }

// OwnVersion returns a checksum of the transaction's last write to the named row, or 0.
func (t *Txn) OwnVersion(name string) uint64 { return t.s.OwnVersion(name) }

// Size returns the approximate memory use of the transaction, in bytes.
func (t *Txn) Size() int64 { return t.s.Size() }
