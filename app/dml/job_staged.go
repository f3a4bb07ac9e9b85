package dml

import (
	"crypto/sha256"
	"fmt"
	"slices"

	"weir/app/auth"
	"weir/app/replicated"
	"weir/app/tx"
	"weir/app/units"
	"weir/app/writeset"
	"weir/internal/canon"
	"weir/internal/txt"
	"weir/ledger"
	"weir/stream/catalog"
	"weir/stream/sql"
)

// A staged job executes ordinary statements, with their triggers, routines and constraints, under a
// writeset.Staging. What they write goes to a patch for each unit, which its later steps see. A
// step has either whole statements of a long transaction, or the next slice of one large statement
// (job_slice.go). The last transaction commits all patches (job_commit.go).
//
// The invariant is that everything which the steps have read is still current, so the job is
// serialisable at its commit. The patch of a table's rows marks the keys that were looked up, and
// the table has a change log. Each step first empties the logs, and is rejected with 40001 if one
// has a key of the patch, or any key of a table that was scanned.
//
// The signer chooses when to commit, and privileges and the time are those of the steps. A job can
// therefore write only to the tables of the signer's own organisation.

// stagedJob is the part of a Job of kind jobStaged.
type stagedJob struct {
	tables   []stagedTable
	patched  []ledger.Unit // the units that have patches
	affected int64         // rows that its statement has affected, or else its steps
	randoms  uint64        // as in writeset.TxState
}

// stagedTable is a table that a staged job has used.
type stagedTable struct {
	id          uint32
	fingerprint [sha256.Size]byte
	scanned     bool
	changed     int64  // rows that its patch changes
	merge       uint64 // the load that gets all its rows with the patch applied, or 0
}

// MaxStagedUnits limits the tables, indexes and constraints that a staged job uses.
const MaxStagedUnits = 1024

// The first of the change logs of stagedJob.tables, and of the patches, as in units.ChangeLog.
const logStaged, firstPatch = 0x4000, 0x8000

func (j *stagedJob) append(b []byte) []byte {
	b = canon.AppendUvarint(b, uint64(len(j.tables)))
	for _, t := range j.tables {
		b = canon.AppendBool(append(canon.AppendU32(b, t.id), t.fingerprint[:]...), t.scanned)
		b = canon.AppendUvarint(canon.AppendVarint(b, t.changed), t.merge)
	}
	b = canon.AppendUvarint(b, uint64(len(j.patched)))
	for _, u := range j.patched {
		b = append(b, u[:]...)
	}
	return canon.AppendUvarint(canon.AppendVarint(b, j.affected), j.randoms)
}

func readStagedJob(rd *canon.Reader) *stagedJob {
	j := &stagedJob{tables: make([]stagedTable, rd.Count())}
	for i := range j.tables {
		t := &j.tables[i]
		t.id = rd.U32()
		copy(t.fingerprint[:], rd.Take(sha256.Size))
		t.scanned, t.changed, t.merge = rd.Bool(), rd.Varint(), rd.Uvarint()
	}
	j.patched = make([]ledger.Unit, rd.Count())
	for i := range j.patched {
		copy(j.patched[i][:], rd.Take(len(ledger.Unit{})))
	}
	j.affected, j.randoms = rd.Varint(), rd.Uvarint()
	return j
}

// loggedTables returns the tables for which a job may have change logs, other than its target.
func (j *Job) loggedTables() []uint32 {
	ids := slices.Clone(j.inputs)
	if j.staged != nil {
		for _, t := range j.staged.tables {
			ids = append(ids, t.id)
		}
	}
	return ids
}

// patchOf returns the patch of a unit, or nil.
func (l *Load) patchOf(s *writeset.State, u ledger.Unit) *replicated.Overlay {
	i := slices.Index(l.Job.staged.patched, u)
	if i < 0 {
		return nil
	}
	return l.log(s, firstPatch+i)
}

// RunStaged executes a step of a staged job, and begins the job if this is its first. stmt is the
// bound Statement of st. If there is none, statements executes those of the step.
func RunStaged(
	s *writeset.State, st *sql.Attach, stmt sql.Statement, statements func() *tx.Reject,
) (Progress, *tx.Reject) {
	p, rej := compileSlices(s.Catalog(), stmt)
	if rej != nil {
		return Progress{}, rej
	}
	l, rej := openStaged(s, st, p)
	if rej != nil {
		return Progress{}, rej
	}
	r := &step{s: s, l: l, job: l.Job, p: p, Progress: Progress{State: JobRunning}}
	if stmt == nil {
		l.Job.staged.affected++
		_, rej = r.divert(func(*writeset.Staging) *tx.Reject { return statements() })
	} else {
		rej = r.nextSlice(min(st.Step, MaxStepRows))
	}
	if rej != nil {
		return Progress{}, rej
	}
	r.Total, l.Bytes = l.Job.staged.affected, l.Bytes+r.grown
	rej = checkLoadLimits(s, l.Org, 0, r.grown)
	l.touch(s)
	l.save(s)
	return r.Progress, rej
}

// openStaged returns the load of a staged job that may take another step. p is nil for one with
// whole statements.
func openStaged(s *writeset.State, st *sql.Attach, p *program) (l *Load, rej *tx.Reject) {
	id, fingerprint := st.Load, [sha256.Size]byte{}
	if p != nil {
		fingerprint = p.fingerprint(s) // of its source and its tables
		fingerprint = sha256.Sum256(append(fingerprint[:], st.Statement...))
	}
	if l = lookupLoad(s, id); l != nil {
		rej = l.checkOwner(s)
	} else if p != nil && p.source == nil {
		_, rej = FindLoad(s, id)
	} else {
		l, rej = newLoad(s, id, withoutColumns())
	}
	if rej != nil {
		return nil, rej
	}
	if l.Job == nil && l.Def.ID == 0 {
		l.Signer = s.Signer
		l.Job = &Job{kind: jobStaged, fingerprint: fingerprint, began: s.Began, staged: &stagedJob{}}
		if p != nil {
			rej = l.beginSlices(s, p)
		}
		return l, rej
	}
	switch rej = l.validateStaged(s); {
	case rej != nil:
	case slices.ContainsFunc(l.Job.staged.tables, func(t stagedTable) bool { return t.merge != 0 }):
		rej = tx.RejectSQL("55000", fmt.Sprintf("load %d is being committed", id))
	case l.Job.fingerprint != fingerprint:
		rej = redefined()
	}
	return l, rej
}

// withoutColumns returns the definition of a load that has no rows of its own.
func withoutColumns() *catalog.Relation {
	def := &catalog.Relation{Kind: catalog.Table, Name: "staged writes", Version: 1}
	def.NumberRows()
	return def
}

// validateStaged empties the change logs of a staged job, unless it has read what they hold.
func (l *Load) validateStaged(s *writeset.State) *tx.Reject {
	if l.Job == nil || l.Job.staged == nil {
		return tx.RejectSQL("55000", fmt.Sprintf("load %d is for another statement", l.ID))
	}
	for i, t := range l.Job.staged.tables {
		def := s.Catalog().ByID(t.id)
		if def == nil || fingerprintOf(s, def) != t.fingerprint {
			return redefined()
		}
		log, patch := l.log(s, logStaged+i), l.patchOf(s, units.RowsOf(def))
		for _, key := range log.Keys(nil) {
			if log.Set(key, nil); t.scanned || patch != nil && patch.Get(key) != nil {
				return writtenMeanwhile(def)
			}
		}
	}
	return nil
}

func writtenMeanwhile(def *catalog.Relation) *tx.Reject {
	return conflict(txt.Sprintf("rows of %q that a large write has used were written concurrently",
		def.Name))
}

// fingerprintOf hashes all that decides what a write to a table does, and who may use it.
func fingerprintOf(s *writeset.State, def *catalog.Relation) [sha256.Size]byte {
	var b []byte
	for _, r := range append([]*catalog.Relation{def}, s.Catalog().ReferredBy(def.ID)...) {
		b = canon.AppendString(canon.AppendU32(b, r.ID), catalog.AppendDefinition(nil, r))
	}
	for _, x := range s.Indexes(def.ID) { // one that is complete only now lacks a patch
		b = canon.AppendU32(b, x.ID)
	}
	grants := auth.GrantPrefix(def.ID)
	s.System(units.KindAuth).Scan(grants, prefixEnd(grants), func(key, value []byte) bool {
		b = canon.AppendString(canon.AppendString(b, key), value)
		return true
	})
	s.ChargeDefinition(len(b))
	return sha256.Sum256(b)
}

// divert calls run under a Staging, and then adds what it has done to the patches.
func (r *step) divert(run func(*writeset.Staging) *tx.Reject) (*writeset.Staging, *tx.Reject) {
	s := r.s
	st := &writeset.Staging{
		PatchOf: func(u ledger.Unit) *replicated.Overlay { return r.l.patchOf(s, u) },
	}
	rej := func() *tx.Reject {
		defer s.Stage(st)()
		s.Randoms = r.job.staged.randoms
		if rej := run(st); rej != nil {
			return rej
		}
		return endStaged(s)
	}()
	r.job.staged.randoms = s.Randoms
	for i := 0; i < len(st.Units) && rej == nil; i++ {
		rej = r.keep(st.Units[i])
	}
	return st, rej
}

// endStaged does for a step what the end of a transaction does.
func endStaged(s *writeset.State) *tx.Reject {
	for c := s.DeferredChecks; c != nil; c = c.Prev {
		if c.Fire != nil {
			return NotInSteps("It fires a deferred trigger.")
		}
	}
	if s.TakeEffects(); s.TakeSideEffects() != nil {
		return NotInSteps("A routine inserts into a stream, or sends a notification.")
	}
	rej := CheckDeferred(s)
	if rej != nil && rej.Hint == "" {
		rej.Hint = "A write that takes several blocks checks its deferred constraints after each."
	}
	return rej
}

// keep adds what a step has done with a unit to the job.
func (r *step) keep(u *writeset.StagedUnit) *tx.Reject {
	s, job, rows := r.s, r.job.staged, u.Unit[0] == units.KindRows
	writes := u.Writes.Writes()
	if !rows { // the commit checks unique keys again, and a parent's row is read with its entry
		u.Read = nil
	}
	if len(writes)+len(u.Read) == 0 && !u.Scanned {
		return nil
	}
	def := tableOf(s, u.Unit)
	t, rej := r.l.use(s, def, len(writes) > 0)
	if rej != nil {
		return rej
	}
	if u.Patch == nil && len(writes)+len(u.Read) > 0 {
		job.patched = append(job.patched, u.Unit)
		u.Patch = r.l.patchOf(s, u.Unit)
	}
	if len(job.patched)+len(job.tables) > MaxStagedUnits {
		return NotInSteps(fmt.Sprintf("It uses more than %d tables, indexes and constraints.",
			MaxStagedUnits))
	}
	s.Budget.Charge(keptWork*int64(len(writes)+len(u.Read)), 0)
	unseen := map[string]bool{} // keys that the patch does not have
	for _, key := range u.Read {
		unseen[string(key)] = true
	}
	for _, w := range writes {
		if rows && (unseen[string(w.Key)] || !changes(u.Patch, w.Key)) {
			t.changed++
		}
		delete(unseen, string(w.Key))
		u.Patch.SetOwned(w.Key, replicated.PatchValue(w.Value))
		r.grown += uint64(len(w.Key) + len(w.Value))
	}
	for _, key := range u.Read {
		if unseen[string(key)] {
			u.Patch.SetOwned(key, replicated.ReadMark)
			r.grown += uint64(len(key))
		}
	}
	if r.Written += int64(len(writes)); rows {
		r.Affected += int64(len(writes))
	}
	// A conflict would tell when hidden rows have changed.
	if t.scanned = t.scanned || u.Scanned; (u.Scanned || len(unseen) > 0) && !s.Reads(def) {
		return NotInSteps(txt.Sprintf("It reads %q, of which the role may not read all.", def.Name))
	}
	return nil
}

// keptWork is the work of sorting and comparing a key that a step has written or looked up.
const keptWork = 2

// changes reports whether a patch, which may be nil, writes or deletes a key.
func changes(patch *replicated.Overlay, key []byte) (changed bool) {
	if patch != nil {
		_, changed = replicated.Unpatch(patch.Get(key))
	}
	return changed
}

// tableOf returns the relation to which a unit of rows, index entries or constraint entries
// belongs.
func tableOf(s *writeset.State, u ledger.Unit) *catalog.Relation {
	if u[0] == units.KindIndex {
		return s.Catalog().ByID(s.Catalog().IndexByID(uint32(u.ID())).Of)
	}
	all := s.Catalog().All()
	s.Budget.Charge(int64(len(all)/relationsPerUnit), 0)
	return all[slices.IndexFunc(all, func(def *catalog.Relation) bool {
		return def.Stored() && def.StorageID() == u.ID()
	})]
}

// relationsPerUnit is the number of relations that tableOf passes for one unit of work.
const relationsPerUnit = 64

// use returns the entry of a table in a staged job, which it adds if necessary.
func (l *Load) use(s *writeset.State, def *catalog.Relation, writes bool) (
	*stagedTable, *tx.Reject,
) {
	job, name := l.Job.staged, txt.Quote(def.Name)
	switch {
	case writes && (def.Versioned || def.Kind == catalog.History):
		return nil, NotInSteps("It writes to " + name + ", and histories need a single block.")
	case !isUserTable(def):
		return nil, NotInSteps("It uses " + name + ", which is not a user table.")
	case writes && s.IsForeign(def):
		return nil, NotInSteps("It writes to " + name + ", which is not its organisation's own.")
	}
	i := slices.IndexFunc(job.tables, func(t stagedTable) bool { return t.id == def.ID })
	if i >= 0 {
		return &job.tables[i], nil
	}
	if rej := RequireValidated(s, def); rej != nil {
		return nil, rej
	}
	i = len(job.tables)
	job.tables = append(job.tables, stagedTable{id: def.ID, fingerprint: fingerprintOf(s, def)})
	return &job.tables[i], l.startLogging(s, def.ID, logStaged+i)
}
