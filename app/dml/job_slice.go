package dml

import (
	"cmp"
	"maps"
	"slices"

	"weir/app/table"
	"weir/app/tx"
	"weir/app/units"
	"weir/app/writeset"
	"weir/internal/txt"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/sql"
	"weir/stream/value"
)

// This file executes one large statement as a staged job. Like an insert job, each step evaluates
// the statement's source for a range of its driver, over all tables as they were at the first step.
// The ordinary executor then takes these rows, a slice, for those of the whole statement. Where a
// trigger could tell the difference, the statement is rejected.
//
// The rows of a COPY are in the load itself. Its statement is an INSERT with one row of VALUES,
// whose named columns they replace.

// CanSlice returns a rejection if a staged job cannot execute a statement.
func CanSlice(cat *catalog.Catalog, stmt sql.Statement) *tx.Reject {
	_, rej := compileSlices(cat, stmt)
	return rej
}

// compileSlices returns the program of a statement, or nil for nil. It has no source if the rows
// are in the load.
func compileSlices(cat *catalog.Catalog, stmt sql.Statement) (*program, *tx.Reject) {
	if stmt == nil {
		return nil, nil
	}
	def := cat.ByID(sql.Target(stmt))
	p := &program{kind: jobStaged, stmt: stmt, table: def, next: def}
	reason := "Only INSERT, UPDATE, DELETE, MERGE, ALTER TABLE and CREATE TABLE AS can."
	if def != nil {
		reason = p.checkPlain()
	}
	if reason == "" {
		reason = p.checkSlices(cat)
	}
	if reason != "" {
		return nil, NotInSteps(reason)
	}
	return p, nil
}

// checkSlices sets the source, and its drivers unless the target drives it. It returns the reason
// if slices could have another effect than the whole statement.
func (p *program) checkSlices(cat *catalog.Catalog) string {
	info, def, rescans := p.stmt.Common(), p.table, false
	switch {
	case info.CallsRoutines:
		return "It calls a routine that executes statements."
	case info.Restricted != "" || info.Varying != "":
		return "It is subject to a policy."
	case slices.ContainsFunc(def.References, func(f catalog.Reference) bool {
		return f.Parent == def.ID
	}):
		return txt.Sprintf("Table %q refers to itself.", def.Name)
	}
	switch st := p.stmt.(type) {
	case *sql.Insert:
		if st.Conflict != nil && st.Conflict.Asked != nil {
			return "ON CONFLICT has a subquery."
		}
		if len(st.Rows) == 1 { // it is better refused before its rows are sent
			return statementTriggers(def, catalog.OnInsert|onConflict(st))
		} else if st.Rows != nil {
			return "It has a VALUES list."
		}
		p.source = st.Source
		return p.findDrivers(cat)
	case *sql.Merge:
		p.source = st.Source
		reason := p.findDrivers(cat)
		// The target drives an inner join too, but not in the order of the source.
		if p.drivers = slices.DeleteFunc(p.drivers, func(d driver) bool {
			scan, ok := d.node.(*plan.Scan)
			return ok && scan.Relation == def.ID
		}); len(p.drivers) == 0 {
			return cmp.Or(reason, notLinear)
		}
		return ""
	case *sql.Update:
		rescans = st.Rescans
	case *sql.Delete:
		rescans = st.Rescans
	}
	if p.source = sql.Changed(def, p.stmt); rescans {
		return readsTarget
	}
	return p.checkSource(cat)
}

// beginSlices starts the logs that keep the inputs of a statement as they are now.
func (l *Load) beginSlices(s *writeset.State, p *program) *tx.Reject {
	if p.source == nil {
		return nil
	}
	chooseDriver(s, l.Job, p.drivers)
	inputs := plan.Inputs(p.source)
	if p.drivers == nil && !slices.Contains(inputs, p.table.ID) { // its condition is false
		inputs = append(inputs, p.table.ID)
	}
	return l.logInputs(s, inputs)
}

// nextSlice executes the statement for up to limit rows of its driver.
func (r *step) nextSlice(limit int) *tx.Reject {
	s := r.s
	defer func(began int64) { s.Began = began }(s.Began)
	if s.Began = r.job.began; r.job.scanned {
		return r.l.incomplete()
	}
	rows, rej := r.sourceRows(limit)
	if rej != nil {
		return rej
	}
	if r.job.scanned {
		r.State = JobReady
	}
	patch := r.l.patchOf(s, units.RowsOf(r.p.table))
	run := newRun(s, r.p.stmt)
	run.slice = &slice{rows, func(key []byte) bool { return changes(patch, key) }}
	var early []*writeset.StagedUnit // what BEFORE triggers have used
	st, rej := r.divert(func(st *writeset.Staging) *tx.Reject {
		c, rej := run.one(r.p.stmt, false, false)
		if rej != nil {
			return rej
		}
		r.job.staged.affected += c.Rows()
		early = slices.DeleteFunc(slices.Clone(st.Units),
			func(u *writeset.StagedUnit) bool { return !u.Routine })
		return run.triggers.fire(run.checkBefore)
	})
	if rej != nil {
		return rej
	}
	return r.checkTriggers(&run.triggers, st.Units, early)
}

// slice holds the rows that a statement takes instead of evaluating its source.
type slice struct {
	rows    [][]value.Datum
	touched func(key []byte) bool // reports whether an earlier slice has changed a row of the target
}

// sourceRows returns the rows of the next slice.
func (r *step) sourceRows(limit int) ([][]value.Datum, *tx.Reject) {
	if r.p.source == nil {
		return r.loadedRows(limit)
	}
	if rej := r.s.MayRead(r.p.source); rej != nil { // the query below lacks the scan of the driver
		return nil, rej
	}
	source, rej := r.nextSource(limit)
	if rej != nil {
		return nil, rej
	}
	found, rej := r.query(source)
	if rej != nil {
		return nil, rej
	}
	if _, inserts := r.p.stmt.(*sql.Insert); !inserts {
		return found.Rows, r.checkCurrent(found.Rows)
	}
	for i, vals := range found.Rows {
		found.Rows[i] = vals[:len(found.Visible)]
	}
	return found.Rows, nil
}

// nextSource returns the source over the next rows of its driver.
func (r *step) nextSource(limit int) (plan.Node, *tx.Reject) {
	if r.p.drivers == nil {
		return r.replaceScans(r.readTable(r.p.table, limit)), nil
	}
	d := &r.p.drivers[r.job.driver]
	rows, rej := r.readDriver(d, limit)
	return replaceAt(r.p.source, d.path, rows), rej
}

// checkCurrent rejects the rows of a source if those of the target, with which they begin, have
// been written since the first step.
func (r *step) checkCurrent(rows [][]value.Datum) *tx.Reject {
	def := r.p.table
	i := slices.Index(r.job.inputs, def.ID)
	if i < 0 || IsEmpty(r.l.log(r.s, logInputs+i)) {
		return nil
	}
	w := table.NewWriter(r.s.Relation(def.ID), nil, r.s.Now)
	w.Wide = r.s.Budget
	for _, vals := range rows {
		if vals[def.Key[0]].IsNull() { // a MERGE has found no match
			continue
		}
		if key, rej := w.Key(vals); rej != nil {
			return rej
		} else if r.l.log(r.s, logInputs+i).Get(key) != nil {
			return writtenMeanwhile(def)
		}
	}
	return nil
}

// loadedRows returns the next rows of the load, completed by the statement's VALUES.
func (r *step) loadedRows(limit int) (out [][]value.Datum, rej *tx.Reject) {
	st := r.p.stmt.(*sql.Insert)
	named, given := slices.Sorted(slices.Values(st.Named)), r.l.Def.ShownColumns()
	if !slices.Equal(typesOf(r.p.table, named), typesOf(r.l.Def, given)) {
		return nil, DefinitionChanged(st.Name)
	}
	list := slices.Clone(st.Rows[0])
	for _, c := range named {
		list[c] = expr.Const{D: value.NullDatum, T: list[c].Type()}
	}
	rows, more := readAfter(r.s.Overlay(units.RowsOf(r.l.Def)), r.job.cursor, limit)
	w := table.NewWriter(r.l.relation(r.s), nil, r.s.Now)
	w.Wide, r.job.scanned = r.s.Budget, !more
	for _, row := range rows {
		vals, rej := r.s.Eval(list)
		if rej != nil {
			return nil, rej
		}
		loaded := w.Decode(row.entry)
		for i, c := range named {
			vals[c] = loaded[given[i]]
		}
		out, r.job.cursor = append(out, vals), row.key
	}
	return out, nil
}

// checkTriggers rejects a slice whose triggers may have noticed that it is one. In a whole
// statement, all BEFORE triggers fire and all rows are written before the first AFTER trigger or
// referential action.
func (r *step) checkTriggers(q *triggerQueue, used, early []*writeset.StagedUnit) *tx.Reject {
	s, target := r.s, r.p.table
	reject := func(reason string) *tx.Reject {
		rej := NotInSteps(reason)
		rej.Hint += " " + HintTriggers
		return rej
	}
	for _, id := range slices.Sorted(maps.Keys(q.tables)) {
		if fired := q.tables[id]; fired != nil {
			if reason := statementTriggers(fired.def, fired.begun); reason != "" {
				return reject(reason)
			}
		}
	}
	for _, u := range used {
		if u.Routine && tableOf(s, u.Unit) == target {
			return reject(txt.Sprintf("A trigger uses %q, which the statement changes.", target.Name))
		}
	}
	if !q.tables[target.ID].has(false, true, ^catalog.Event(0)) &&
		len(s.Catalog().ReferredBy(target.ID)) == 0 {
		return nil
	}
	for _, u := range early {
		def := tableOf(s, u.Unit)
		if slices.ContainsFunc(r.job.staged.tables, func(t stagedTable) bool {
			return t.id == def.ID && t.changed > 0
		}) {
			return reject(txt.Sprintf("A BEFORE trigger uses %q, which triggers or actions change.",
				def.Name))
		}
	}
	return nil
}

// statementTriggers returns the reason if a trigger for some events depends on where a statement
// ends.
func statementTriggers(def *catalog.Relation, events catalog.Event) string {
	if !slices.ContainsFunc(def.Triggers(), func(t catalog.Trigger) bool {
		return t.Fires(events) && (!t.ForEachRow || t.OldTable+t.NewTable != "")
	}) {
		return ""
	}
	return txt.Sprintf("Table %q has a trigger for each statement, or with a transition table.",
		def.Name)
}

// onConflict returns the event of an INSERT's ON CONFLICT, or 0.
func onConflict(st *sql.Insert) catalog.Event {
	if st.Conflict == nil || st.Conflict.Set == nil {
		return 0
	}
	return catalog.OnUpdate
}
