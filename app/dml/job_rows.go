package dml

import (
	"bytes"
	"slices"

	"weir/app/replicated"
	"weir/app/table"
	"weir/app/tx"
	"weir/internal/invariant"
	"weir/stream/engine"
	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/value"
)

// This file derives the rows of a load from those of the target table, for patch, rewrite and merge
// jobs. The invariant is that each row up to the cursor is in one of three states:
//
//	in neither log       the load reflects its current value
//	in logPending        the load does not reflect it
//	only in logTarget    the load reflects the value in that log

// outcome is the effect of the statement on one row.
type outcome struct {
	old      []value.Datum // nil if it was not needed
	affected bool
	next     []value.Datum // the new row, if it is affected and not deleted
}

// scanNext processes the rows after the cursor.
func (r *step) scanNext(limit int) *tx.Reject {
	if r.job.scanned {
		return nil
	}
	rows, more := readAfter(r.targetRows(), r.job.cursor, limit)
	if r.job.scanned = !more; len(rows) == 0 {
		return nil
	}
	r.job.cursor = rows[len(rows)-1].key
	if r.job.kind != jobPatch {
		r.staged.ExpectAscending(len(rows))
	}
	r.staged.HintAppend(rows[0].key)
	return r.process(rows)
}

// catchUp processes up to limit rows that were written since the job had read them, and reports
// whether none remain. All outdated rows are retracted before any is added, because they could
// otherwise violate a unique constraint that the table satisfies.
func (r *step) catchUp(limit int) (done bool, rej *tx.Reject) {
	log, pending := r.l.log(r.s, logTarget), r.l.log(r.s, logPending)
	written, more := readAfter(log, nil, limit)
	if rej := r.checkJoined(written); rej != nil {
		return false, rej
	}
	var outdated []stored
	for _, w := range written {
		log.Set(w.key, nil)
		if !r.job.scanned && bytes.Compare(w.key, r.job.cursor) > 0 || pending.Get(w.key) != nil {
			continue
		}
		if pending.Set(w.key, absent); !bytes.Equal(w.entry, absent) {
			outdated = append(outdated, w)
		}
	}
	if rej := r.retract(outdated); rej != nil || more {
		return false, rej
	}
	keys, more := readAfter(pending, nil, limit)
	current, size := r.targetRows(), 0
	var rows []stored
	for _, k := range keys {
		if size >= stepBytes {
			more = true
			break
		}
		pending.Set(k.key, nil)
		if entry := current.Get(k.key); entry != nil {
			rows, size = append(rows, stored{k.key, entry}), size+len(entry)
		}
	}
	return !more, r.process(rows)
}

// process adds to the load what the statement makes of the given rows.
func (r *step) process(rows []stored) *tx.Reject {
	if r.p.stages != nil {
		return r.processScript(rows)
	}
	outcomes, rej := r.evaluate(rows, true)
	for i, o := range outcomes {
		if rej != nil {
			break
		}
		switch {
		case o.affected:
			r.l.Rows++
			r.Affected++
			rej = r.stage(rows[i], o)
		case r.job.kind != jobPatch:
			r.Written++
			rej = r.w.Store(rows[i].key, rows[i].entry, o.old)
		}
	}
	return rej
}

// stage adds the effect on an affected row to the load.
func (r *step) stage(old stored, o outcome) (rej *tx.Reject) {
	key, entry, next := old.key, absent, o.next
	if next == nil && r.job.kind != jobPatch {
		return nil
	}
	if next != nil {
		if c := r.l.Def.RowNumber(); c >= 0 && next[c].IsNull() { // the primary key is being dropped
			next[c] = value.NewInt8(int64(r.l.Next))
			r.l.Next++
		}
		if rej = r.number(next); rej != nil {
			return rej
		}
		if entry, rej = r.w.Encode(next, o.old, r.p.alters); rej != nil {
			return rej
		}
	}
	if r.job.kind == jobRewrite && r.p.movesRows() {
		if key, rej = r.w.Key(next); rej != nil {
			return rej
		}
	}
	r.Written++
	r.grown += uint64(max(0, len(entry)-len(old.entry)))
	return r.w.Store(key, entry, next)
}

// retract removes from the load what process has made of the given rows.
func (r *step) retract(rows []stored) *tx.Reject {
	if len(rows) == 0 {
		return nil
	}
	if r.job.kind == jobPatch {
		for _, row := range rows {
			if r.staged.Get(row.key) != nil {
				r.staged.Set(row.key, nil)
				r.l.Rows--
			}
		}
		return nil
	}
	if r.p.stages != nil {
		return r.retractScript(rows)
	}
	if !r.p.repeatable() {
		return volatileConflict()
	}
	outcomes, rej := r.evaluate(rows, r.p.movesRows())
	if rej != nil {
		return rej
	}
	for i, o := range outcomes {
		key := rows[i].key
		if o.affected {
			if r.l.Rows--; r.p.deletes {
				continue
			}
		}
		if o.affected && r.p.movesRows() {
			if _, rej = r.w.Encode(o.next, o.old, r.p.alters); rej == nil { // computes generated columns
				key, rej = r.w.Key(o.next)
			}
			if rej != nil {
				return rej
			}
		}
		r.w.Discard(key)
	}
	return nil
}

func volatileConflict() *tx.Reject {
	return conflict("a row was updated concurrently, and the statement is volatile")
}

// repeatable reports whether evaluating a row again tells whether it was affected, and under which
// key its result is stored.
func (p *program) repeatable() bool {
	switch {
	case p.source != nil:
		return !plan.Draws(p.source)
	case p.where != nil && expr.Draws(p.where):
		return false
	case !p.movesRows():
		return true
	}
	return p.next.RowNumber() < 0 && p.numbered == nil && !slices.ContainsFunc(p.set, expr.Draws)
}

// evaluate returns the outcome for each row. Without withNext, it may omit the new rows.
func (r *step) evaluate(rows []stored, withNext bool) ([]outcome, *tx.Reject) {
	out, p := make([]outcome, len(rows)), r.p
	if p.kind == jobMerge && r.w.Watch == nil || len(rows) == 0 {
		return out, nil
	}
	for i, row := range rows {
		if out[i].old = r.old.Decode(row.entry); !r.s.Budget.Take(1) {
			return nil, table.BudgetExceeded()
		}
	}
	if p.kind == jobMerge {
		return out, nil
	}
	if p.source != nil {
		return out, r.evaluateSource(rows, out, r.query)
	}
	env := r.s.Env()
	for i := range out {
		o := &out[i]
		if o.affected = true; p.where != nil {
			d, fault := expr.EvalRow(p.where, o.old, env)
			if fault != nil {
				return nil, tx.RejectSQL(fault.SQLState, fault.Msg)
			}
			o.affected = !d.IsNull() && d.Bool()
		}
		if !o.affected || p.deletes || !withNext {
			continue
		}
		var rej *tx.Reject
		if o.next, rej = table.EvalAll(p.set, o.old, env); rej != nil {
			return nil, rej
		}
		if !r.s.Budget.Charge(0, textBytes(o.next)) {
			return nil, table.BudgetExceeded()
		}
	}
	return out, nil
}

func textBytes(vals []value.Datum) (n int64) {
	for i := range vals {
		n += int64(vals[i].VarBytes())
	}
	return n
}

// evaluateSource completes the outcomes by running the source query with the given rows in place of
// the target table.
func (r *step) evaluateSource(
	rows []stored, out []outcome, query func(plan.Node) (*engine.Rows, *tx.Reject),
) *tx.Reject {
	old := make([][]value.Datum, len(out))
	for i := range out {
		old[i] = out[i].old
	}
	found, rej := query(r.replaceScans(old))
	if rej != nil {
		return rej
	}
	width := len(r.p.table.Columns)
	for _, vals := range found.Rows {
		key, rej := r.old.Key(vals)
		if rej != nil {
			return rej
		}
		i, ok := slices.BinarySearchFunc(rows, key, func(row stored, key []byte) int {
			return bytes.Compare(row.key, key)
		})
		invariant.Check(ok, "a query found a row outside its range of table %d", r.p.table.ID)
		if out[i].affected = true; !r.p.deletes {
			out[i].next = vals[width : 2*width : 2*width]
		}
	}
	return nil
}

// query evaluates a plan over the job's inputs as they were at its first step. The rows include the
// hidden columns.
func (r *step) query(source plan.Node) (*engine.Rows, *tx.Reject) {
	read, past := plan.Inputs(source), map[uint32]*replicated.Overlay{}
	for i, id := range r.job.inputs {
		if !slices.Contains(read, id) {
			continue
		}
		written, more := readAfter(r.l.log(r.s, logInputs+i), nil, maxRestoredRows)
		if more {
			return nil, conflict("too many rows of a table that the statement joins were written")
		}
		if len(written) == 0 {
			continue
		}
		past[id] = replicated.NewOverlay(r.s.Overlay(r.s.RowsOf(id)))
		past[id].ChargeTo(&r.s.Budget)
		for _, w := range written {
			if bytes.Equal(w.entry, absent) {
				w.entry = nil
			}
			past[id].Set(w.key, w.entry)
		}
	}
	r.s.Substitutes = past
	defer func() { r.s.Substitutes = nil }()
	return r.s.AnswerAll(source)
}

// maxRestoredRows limits the rows of a joined table that may be written during a job, because every
// step restores their previous values.
const maxRestoredRows = table.StatementRows

// decodeAll decodes rows of a table.
func (r *step) decodeAll(id uint32, rows []stored) [][]value.Datum {
	w := table.NewWriter(r.s.Relation(id), nil, r.s.Now)
	w.Wide = r.s.Budget
	out := make([][]value.Datum, len(rows))
	for i, row := range rows {
		r.s.Budget.Take(1)
		out[i] = w.Decode(row.entry)
	}
	return out
}

// replaceScans returns the source query with the given rows in place of the target. Decorrelation
// repeats the scan for each subquery, and each copy is charged.
func (r *step) replaceScans(rows [][]value.Datum) plan.Node {
	return plan.Transform(r.p.source, func(n plan.Node) plan.Node {
		if scan, ok := n.(*plan.Scan); ok && scan.Relation == r.p.table.ID {
			for _, vals := range rows {
				size := engine.DatumBytes * int64(len(scan.Columns))
				for _, c := range scan.Columns {
					size += int64(vals[c].VarBytes())
				}
				r.s.Budget.Charge(0, size)
			}
			return scanned(scan, rows)
		}
		return n
	})
}

// scanned returns the output of a scan over the given rows of its relation.
func scanned(scan *plan.Scan, rows [][]value.Datum) plan.Node {
	out := &plan.Values{Fields: scan.Fields, Rows: make([][]value.Datum, len(rows))}
	for i, vals := range rows {
		out.Rows[i], _ = pick(vals, scan.Columns)
	}
	return out
}
