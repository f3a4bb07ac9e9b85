package dml

import (
	"encoding/binary"
	"slices"

	"weir/app/replicated"
	"weir/app/table"
	"weir/app/tx"
	"weir/app/units"
	"weir/app/writeset"
	"weir/stream/catalog"
	"weir/stream/plan"
	"weir/stream/value"
)

// chooseDriver selects the largest driver for an insert job, because every step reads the other
// inputs again. Tables count only up to the number of rows that a statement can read.
func chooseDriver(s *writeset.State, job *Job, drivers []driver) {
	most := int64(-1)
	for i, d := range drivers {
		var first, end, size int64
		if d.series != nil {
			end, size = d.series.count, d.series.count
		} else if def := s.Catalog().ByID(d.node.(*plan.Scan).Relation); def.Log() {
			first, end = logRange(s, def)
			size = end - first
		} else if len(drivers) > 1 {
			s.Overlay(units.RowsOf(def)).Scan(nil, nil, func(_, _ []byte) bool {
				size++
				return size <= table.StatementRows
			})
		}
		if size > most {
			most, job.driver, job.position, job.end = size, i, first, end
		}
	}
}

// logRange returns the range of offsets that a stream retains.
func logRange(s *writeset.State, def *catalog.Relation) (first, end int64) {
	id := def.ID
	if def.Of != 0 {
		id = def.Of
	}
	log := s.Base.Log(units.Log(id))
	if log == nil {
		return 0, 0
	}
	return int64(log.Kept().Offset), int64(log.Next())
}

// insertNext evaluates the query for the next range of its driver, and adds the result to the load.
func (r *step) insertNext(limit int) *tx.Reject {
	if r.job.scanned {
		return nil
	}
	source, rej := r.nextSource(limit)
	if rej != nil {
		return rej
	}
	answer, rej := r.query(source)
	if rej != nil {
		return rej
	}
	r.staged.ExpectAscending(len(answer.Rows))
	for i, vals := range answer.Rows {
		vals = vals[:len(answer.Visible)]
		if r.p.table == nil { // CREATE TABLE AS: the query has no column for the row number
			vals = append(slices.Clip(vals), value.Datum{})
		}
		if c := r.l.Def.RowNumber(); c >= 0 {
			vals[c] = value.NewInt8(int64(r.l.Next))
		}
		if rej := r.insertRow(vals, i == 0); rej != nil {
			return rej
		}
		r.l.Next++
		r.l.Rows++
		r.Affected++
	}
	if r.job.scanned {
		r.l.stopLogging(r.s)
	}
	return nil
}

func (r *step) insertRow(vals []value.Datum, first bool) *tx.Reject {
	entry, rej := r.w.Encode(vals, nil, false)
	if rej != nil {
		return rej
	}
	key, rej := r.w.Key(vals)
	if rej != nil {
		return rej
	}
	if first {
		r.staged.HintAppend(key)
	}
	r.Written++
	r.grown += uint64(len(entry))
	return r.w.Store(key, entry, vals)
}

// readDriver returns the next rows of the driver, as a node to put in its place.
func (r *step) readDriver(d *driver, limit int) (plan.Node, *tx.Reject) {
	job := r.job
	if d.series != nil {
		n := min(int64(limit), job.end-job.position)
		if !r.s.Budget.Take(n) {
			return nil, table.BudgetExceeded()
		}
		rows := d.series.rows(job.position, n, d.node.(*plan.Flatten).Ordinality)
		job.position += n
		job.scanned = job.position == job.end
		return &plan.Values{Fields: d.node.Schema(), Rows: rows}, nil
	}
	scan := d.node.(*plan.Scan)
	def := r.s.Catalog().ByID(scan.Relation)
	if def.Log() {
		rows, rej := r.readLog(def, limit)
		return scanned(scan, rows), rej
	}
	return scanned(scan, r.readTable(def, limit)), nil
}

// readTable returns the next rows of an input, as they were at the job's first step.
func (r *step) readTable(def *catalog.Relation, limit int) [][]value.Datum {
	log := r.l.log(r.s, logInputs+slices.Index(r.job.inputs, def.ID))
	rows, last, more := readSnapshot(r.s.Overlay(units.RowsOf(def)), log, r.job.cursor, limit)
	r.job.cursor, r.job.scanned = last, !more
	return r.decodeAll(def.ID, rows)
}

// readLog returns the next rows of a stream, among those that it had at the job's first step.
func (r *step) readLog(def *catalog.Relation, limit int) (rows [][]value.Datum, _ *tx.Reject) {
	job := r.job
	if first, _ := logRange(r.s, def); first > job.position {
		return nil, conflict("rows of the stream expired before the statement had read them")
	}
	history, offset, size := r.s.QueryEnv(nil).History, offsetColumn(def), int64(0)
	for stop := min(job.end, job.position+int64(limit)); job.position < stop && size < stepBytes; {
		b, last, more, err := history.Rows(def.ID, job.position-1, int(stop-job.position))
		replicated.OrFault(err)
		for i := range b.Len {
			if vals := b.Row(i); vals[offset].I < stop {
				rows = append(rows, vals)
			}
		}
		if job.position, size = min(last+1, stop), size+b.MeteredBytes(); !more {
			job.position = stop
		}
	}
	if job.scanned = job.position == job.end; !r.s.Budget.Take(int64(len(rows))) {
		return nil, table.BudgetExceeded()
	}
	return rows, nil
}

// beginMerge begins to add the rows of a table to a load with new rows for it.
func beginMerge(s *writeset.State, l *Load, p *program) *tx.Reject {
	def := p.table
	if l.Job != nil && (l.Job.kind != jobInsert || !l.Job.scanned) {
		return l.incomplete()
	}
	if !l.isFor(def) {
		return DefinitionChanged(def.Name)
	}
	if def.Versioned {
		return NotInSteps("The table has a history.")
	}
	job := &Job{kind: jobMerge, fingerprint: p.fingerprint(s), began: s.Began}
	if l.Job != nil {
		job.inputs = l.Job.inputs // their logs are dropped with the load
		if l.Job.parents != nil {
			l.stopLogging(s)
		}
	}
	if def.RowNumber() >= 0 { // reserve numbers that neither the table nor the load uses yet
		job.shift = max(s.NumberRow(def.ID), int64(l.Next)) - 1
		l.Next += uint64(job.shift)
		s.System(units.KindMeta).Set(units.RowNumberKey(def.ID),
			binary.BigEndian.AppendUint64(nil, l.Next))
	}
	l.Job, l.Signer = job, s.Signer
	return l.startLogging(s, def.ID, logTarget)
}

// renumber moves up to limit rows of a load to the row numbers that beginMerge has reserved, and
// reports whether all have been moved.
func (r *step) renumber(limit int) (done bool, rej *tx.Reject) {
	if r.job.shift == 0 {
		return true, nil
	}
	rows, more := readAfter(r.staged, nil, limit)
	c := r.l.Def.RowNumber()
	for _, row := range rows {
		if r.w.Decode(row.entry)[c].I > r.job.shift {
			more = false
			break
		}
		vals := r.w.Discard(row.key)
		vals[c].I += r.job.shift
		if rej := r.insertRow(vals, false); rej != nil {
			return false, rej
		}
	}
	if r.grown = 0; !more { // the rows were counted when they were added
		r.job.shift = 0
	}
	return !more, nil
}
