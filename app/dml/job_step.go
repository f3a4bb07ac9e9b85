package dml

import (
	"fmt"

	"weir/app/replicated"
	"weir/app/table"
	"weir/app/tx"
	"weir/app/units"
	"weir/app/writeset"
	"weir/internal/txt"
	"weir/protocol/feature"
	"weir/stream/catalog"
	"weir/stream/sql"
)

// step is the execution of a job in one transaction.
type step struct {
	Progress

	s      *writeset.State
	l      *Load
	job    *Job
	p      *program
	rows   *replicated.Overlay // see targetRows
	staged *replicated.Overlay
	w      *table.Writer // of staged
	old    *table.Writer // decodes the rows of the target
	grown  uint64        // bytes to count towards load_bytes
}

// Advance executes the next step of a load's job, and begins the job if this is its first.
func Advance(s *writeset.State, st *sql.Attach) (Progress, *tx.Reject) {
	if st.Step > MaxStepRows {
		return Progress{}, tx.RejectSQL("22023",
			fmt.Sprintf("a step can process at most %d rows", MaxStepRows))
	}
	if st.Parents {
		return advanceParents(s, st)
	}
	open := openStep
	if st.Merge != 0 {
		open = openPatchMerge
	}
	r, rej := open(s, st)
	if rej != nil {
		return Progress{}, rej
	}
	if rej := r.run(func() *tx.Reject { return r.advance(st.Step) }); rej != nil {
		return Progress{}, rej
	}
	r.l.touch(s)
	r.Total, r.Table = int64(r.l.Rows), r.l.Def.ID
	r.l.save(s)
	return r.Progress, nil
}

// targetRows returns the rows that the step reads. Opening them costs work, so it happens on first
// use, as in every protocol version.
func (r *step) targetRows() *replicated.Overlay {
	if r.rows == nil {
		r.rows = r.s.Overlay(units.RowsOf(r.p.table))
	}
	return r.rows
}

func openStep(s *writeset.State, st *sql.Attach) (*step, *tx.Reject) {
	p, rej := bindJob(s, st)
	if rej != nil {
		return nil, rej
	}
	l, began, rej := openJob(s, st.Load, p)
	if rej != nil {
		return nil, rej
	}
	r, rej := newStep(s, l, p)
	if rej == nil && began && l.HasTableRows() && !p.alters {
		r.Replaces = p.table.ID
	}
	return r, rej
}

// bindJob returns the program of a step or of the statement that attaches its load, and checks the
// signer's privileges.
func bindJob(s *writeset.State, st *sql.Attach) (*program, *tx.Reject) {
	if st.Statement == "" {
		p := mergeProgram(s.Catalog().ByID(st.Table))
		return p, p.authorize(s)
	}
	p, rej := bindProgram(s, st)
	if rej != nil {
		return nil, rej
	}
	if p.numbered != nil && !s.X.Rules.Supports(feature.StagedJobs) {
		return nil, NotInSteps("It creates a sequence.")
	}
	if p.table != nil && p.table.Name != st.Name || p.table == nil && p.next.Name != st.Name {
		return nil, tx.RejectSQL("42601", "the statement does not write to "+txt.Quote(st.Name))
	}
	if p.stages != nil { // each has been authorized
		return p, nil
	}
	return p, p.authorize(s)
}

func bindProgram(s *writeset.State, st *sql.Attach) (*program, *tx.Reject) {
	if st.Next != nil {
		return bindScript(s, append([]string{st.Statement}, st.Next...))
	}
	stmt, rej := s.Bind(st.Statement, s.Path)
	if rej != nil {
		return nil, rej
	}
	return compileJob(s.Catalog(), stmt, st.Patch)
}

func mergeProgram(def *catalog.Relation) *program {
	return &program{kind: jobMerge, table: def, next: def}
}

// openJob returns the load with the given id. It begins a job for p unless the load has one.
func openJob(s *writeset.State, id uint64, p *program) (l *Load, began bool, rej *tx.Reject) {
	if p.kind == jobMerge {
		if l, rej = FindLoad(s, id); rej != nil || l.Job != nil && l.Job.kind == jobMerge {
			return l, false, rej
		}
		return l, true, beginMerge(s, l, p)
	}
	if l = lookupLoad(s, id); l != nil {
		return l, false, l.checkOwner(s)
	}
	if l, rej = newLoad(s, id, p.next); rej != nil {
		return nil, false, rej
	}
	l.Job = &Job{kind: p.kind, fingerprint: p.fingerprint(s), began: s.Began}
	if rej := l.logInputs(s, p.inputs()); rej != nil {
		return nil, false, rej
	}
	if p.kind == jobInsert {
		chooseDriver(s, l.Job, p.drivers)
		return l, true, nil
	}
	return l, true, l.startLogging(s, p.table.ID, logTarget)
}

// newStep prepares a step, unless the program is not the one with which the job began.
func newStep(s *writeset.State, l *Load, p *program) (*step, *tx.Reject) {
	if l.Job == nil || l.Job.kind != p.kind {
		return nil, tx.RejectSQL("55000", fmt.Sprintf("load %d is for another statement", l.ID))
	}
	if l.Job.fingerprint != p.fingerprint(s) {
		return nil, redefined()
	}
	rel := l.relation(s)
	r := &step{s: s, l: l, job: l.Job, p: p, staged: s.Overlay(units.RowsOf(l.Def))}
	r.w = table.NewWriter(rel, r.staged, s.Now)
	r.w.Rules, r.w.Named = s.X.Rules, p.named
	r.w.NoDeltas, r.w.Budget, r.w.Wide = true, s.Budget, s.Budget
	if st, ok := p.stmt.(*sql.Alter); ok {
		r.w.KeptChecks = st.KeptChecks
	}
	if p.kind != jobPatch { // a patch is checked when it is applied
		r.w.Watch = loadWatcher(s, l.Def)
	}
	if p.table != nil {
		r.w.Conceal = func(rej *tx.Reject) *tx.Reject { return s.Conceal(p.table, rej) }
		r.old = table.NewWriter(s.Relation(p.table.ID), nil, s.Now)
		r.old.Wide = s.Budget
	}
	return r, nil
}

// run calls do with the now() of the job, and then checks the size of the load.
func (r *step) run(do func() *tx.Reject) *tx.Reject {
	defer func(began int64) { r.s.Began = began }(r.s.Began)
	r.s.Began = r.job.began
	r.w.SetEnv(r.s.Env())
	if rej := do(); rej != nil {
		if rej.Table != "" && rej.Schema == "" {
			rej.Schema = r.s.Catalog().SchemaName(r.l.Def.Schema)
		}
		return rej
	}
	if r.grown == 0 {
		return nil
	}
	r.l.Bytes += r.grown
	return checkLoadLimits(r.s, r.l.Org, 0, r.grown)
}

// advance processes about limit rows, and sets State.
func (r *step) advance(limit int) (rej *tx.Reject) {
	r.State = JobRunning
	switch done := false; r.job.kind {
	case jobInsert:
		rej = r.insertNext(limit)
	case jobMerge:
		if done, rej = r.renumber(limit); !done || rej != nil {
			return rej
		}
		fallthrough
	default:
		if done, rej = r.catchUp(limit); !done || rej != nil {
			r.State = JobBehind
			return rej
		}
		rej = r.scanNext(limit)
	}
	if r.job.scanned {
		r.State = JobReady
	}
	return rej
}

// finish processes the remaining writes to the target, before the load is attached.
func (r *step) finish() *tx.Reject {
	if !r.job.scanned {
		return r.l.incomplete()
	}
	return r.run(func() (rej *tx.Reject) {
		for done := r.job.kind == jobInsert; !done && rej == nil; {
			if done, rej = r.catchUp(MaxStepRows); r.s.Budget.Gone() {
				return table.BudgetExceeded()
			}
		}
		return rej
	})
}

func (l *Load) incomplete() *tx.Reject {
	return tx.RejectSQL("55000",
		fmt.Sprintf("load %d does not hold complete rows for its table", l.ID))
}
