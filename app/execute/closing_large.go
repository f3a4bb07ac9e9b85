package execute

import (
	"slices"

	"weir/app/tx"
	"weir/app/units"
	"weir/internal/invariant"
	"weir/internal/txt"
	"weir/stream/catalog"
	"weir/stream/row"
	"weir/stream/state"
	"weir/stream/value"
)

// MaxDirectRows is the most rows of its source that a closing reads within its script. With more,
// it begins a periodCopy.
const MaxDirectRows = 50_000

// count returns the number of rows of a period. If they are too many to be read, it sets r.large,
// and returns only whether there are any, or else nothing if they need not exist.
func (r *closingRun) count(period string, mayBeEmpty bool) (n int64, _ *tx.Reject) {
	c := r.target
	p, rej := r.bind(c.Count(period))
	if rej != nil {
		return 0, rej
	}
	// A table's rows are written at the end of the block, too late for the log of a copy.
	if rel := r.x.Relations[c.Source.ID]; c.Final && rel != nil && rel.Def.Kind == catalog.View &&
		r.s.Restricting(c.Source.ID, r.sc.Role) == nil && r.s.MayRead(p) == nil {
		if _, rej := r.s.Readable(p); rej != nil {
			return 0, rej
		}
		typed, rej := r.query(c.Select(period))
		if rej != nil {
			return 0, rej
		}
		if n, r.large = r.probe(rel.Def, typed[0][0], mayBeEmpty); r.large {
			return n, nil
		}
	}
	rows, rej := r.s.Answer(p)
	if r.s.PayCalls(); rej != nil {
		return 0, rej
	}
	return rows[0][0].I, nil
}

// probe reports whether more than MaxDirectRows of a view must be read for a period. It then goes
// on until it has found one of the period, which n tells.
func (r *closingRun) probe(view *catalog.Relation, period value.Datum, mayBeEmpty bool) (
	n int64, large bool,
) {
	at, types := columnNamed(view, r.target.Column()), typesOf(view)
	var lo, hi []byte
	if len(view.Key) > 0 && view.Key[0] == at {
		lo = row.AppendKeyDatums(nil, []value.Datum{period})
		hi = state.Successor(lo)
	}
	read := 0
	r.s.Overlay(r.x.RowsOf(view.ID)).Scan(lo, hi, func(_, entry []byte) bool {
		if n == 0 {
			_, vals, err := row.DecodeEntry(types, entry)
			invariant.Check(err == nil, "a row of view %d is broken: %v", view.ID, err)
			if value.Equal(vals[at], period) {
				n = 1
			}
		}
		read++
		return r.s.Budget.Take(1) && (read <= MaxDirectRows || n == 0 && !mayBeEmpty)
	})
	return n, read > MaxDirectRows
}

// beginCopy leaves the rows of a period to later blocks. values are the rest of its row in the
// table of periods.
func (r *closingRun) beginCopy(period string, values []string) *tx.Reject {
	c := r.target
	listed, rej := r.query(c.Select(period, values...))
	if rej != nil {
		return rej
	}
	taken, rej := r.query(c.CountListed(period))
	if rej != nil {
		return rej
	} else if taken[0][0].I > 0 {
		return tx.RejectSQL("23505", txt.Sprintf("the period %q is already closed", period))
	}
	job := &periodCopy{
		closed: c.Parts[2], periods: c.Parts[3], source: r.x.Relations[c.Source.ID].Def,
		log: r.s.NextStorage(c.Source.Schema), listed: row.AppendRowDatums(nil, listed[0]),
		limit: periodCopyRows,
	}
	invariant.Check(units.RowsOf(job.source) == r.x.RowsOf(c.Source.ID), "a view has two trees")
	job.save(r.meta)
	r.copying, r.deferred = true, true
	r.effects = append(r.effects, copyEffect{job.closed})
	return nil
}

// copyEffect keeps the later transactions of its block from reading a table that lacks a period.
type copyEffect struct{ closed uint32 }

func (e copyEffect) apply(b *blockState, _ int) tx.OpResult {
	b.setLoading(e.closed, true)
	b.markLoading()
	return tx.OpResult{Height: b.height}
}

// checkCopies rejects a script after which a table could refuse, or react to, the rows of a copy.
func (r *scriptRun) checkCopies() *tx.Reject {
	for _, c := range r.periodCopies() {
		for _, id := range []uint32{c.closed, c.periods} {
			def := r.s.Catalog().ByID(id)
			if def != nil && (isConstrained(def) || id == c.closed && requiresValue(def)) {
				rej := tx.RejectSQL("0A000", txt.Sprintf("%q cannot have triggers or constraints while it "+
					"receives a period of more than %d rows", def.Name, MaxDirectRows))
				rej.Hint = "Drop them, and let a script of its own do their work."
				return rej
			}
		}
	}
	return nil
}

func isConstrained(def *catalog.Relation) bool {
	return def.HasTriggers() || len(def.Checks)+len(def.Uniques)+len(def.References) > 0
}

func requiresValue(def *catalog.Relation) bool {
	required := func(c catalog.Column) bool { return c.NotNull && !c.Hidden }
	return slices.ContainsFunc(def.Columns, required)
}

// afterCopy rejects a statement behind the closing of a large period, which would find it open.
func afterCopy() *tx.Reject {
	rej := tx.RejectSQL("0A000", txt.Sprintf("only close_period can follow the closing of a period "+
		"with more than %d rows", MaxDirectRows))
	rej.Hint = "Its rows are copied after the script. Use them in another scheduled script."
	return rej
}
