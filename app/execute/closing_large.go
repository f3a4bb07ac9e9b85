package execute

import (
	"cmp"
	"slices"

	"weir/app/tx"
	"weir/app/units"
	"weir/internal/invariant"
	"weir/internal/txt"
	"weir/stream/catalog"
	"weir/stream/plan"
	"weir/stream/row"
	"weir/stream/sql"
	"weir/stream/state"
	"weir/stream/value"
)

const (
	// MaxDirectRows is the most rows of its source and of its adjustments that a closing reads within
	// its script. For more, it begins a periodCopy.
	MaxDirectRows = 50_000
	// DirectRowBytes is the size for which an entry counts as one more of those rows. That includes
	// its copies in the indexes of the table, and directEntryBytes for each.
	DirectRowBytes   = 256
	directEntryBytes = 64
)

// copyable returns why a periodCopy cannot read one of the two views of the closing view in place
// of its query, or nil.
func (r *closingRun) copyable(view uint32) *tx.Reject {
	if r.s.Catalog().ByID(catalog.SuccessorOf(view)) != nil {
		rej := tx.RejectSQL("55000", txt.Sprintf("%q is being replaced", r.s.Catalog().ByID(view).Name))
		rej.Hint = "A large closing has to wait for that, in a later script."
		return rej
	}
	return r.s.CheckOwnWrites(&plan.Scan{Relation: view})
}

// insteadOfLimit explains that a statement has read too many rows because no copy was possible.
func insteadOfLimit(rej, obstacle *tx.Reject) *tx.Reject {
	if rej != nil && rej.SQLState == "54000" {
		return cmp.Or(obstacle, rej)
	}
	return rej
}

// count returns the number of rows of a period. If they are too many to be read, it sets r.large,
// and returns only whether there are any, or else nothing if they need not exist.
func (r *closingRun) count(period string, mayBeEmpty bool) (n int64, _ *tx.Reject) {
	c := r.target
	for _, id := range []uint32{c.Closed, c.Periods, c.Settled} { // see checkAfterClosing
		if def := r.s.Catalog().ByID(id); r.next != 0 && def != nil && isConstrained(def) {
			return 0, constrained(def)
		}
	}
	p, rej := r.bind(c.Count(period))
	if rej != nil {
		return 0, rej
	}
	var obstacle *tx.Reject
	if c.Final && r.s.MayRead(p) == nil {
		if _, rej := r.s.Readable(p); rej != nil {
			return 0, rej
		}
		typed, rej := r.query(c.Select(period))
		if rej != nil {
			return 0, rej
		}
		from := c.Source.ID
		// A table is written at the end of the block, too late for the log of a copy. Under a policy,
		// not all entries count. The closing view has the right rows for as long as the period is open.
		if c.Source.Kind == catalog.Table || r.s.Restricting(from, r.sc.Role) != nil {
			from, obstacle = c.View, r.copyable(c.View)
		}
		if rel := r.x.Relations[from]; rel != nil && obstacle == nil {
			if _, rej := r.s.Readable(&plan.Scan{Relation: from}); rej != nil {
				return 0, rej
			}
			if n = r.probe(rel.Def, c.Closed, typed[0][0], mayBeEmpty); r.read > MaxDirectRows {
				r.large, r.read = rel.Def, 0
				return n, nil
			}
		}
	}
	rows, rej := r.s.Answer(p)
	if r.s.PayCalls(); rej != nil {
		return 0, insteadOfLimit(rej, obstacle)
	}
	return rows[0][0].I, nil
}

// probe adds the rows of a view that must be read to copy a period into a table to r.read. Beyond
// MaxDirectRows it goes on only until it has found one of the period, which n tells. A NULL period
// stands for all.
func (r *closingRun) probe(
	view *catalog.Relation, table uint32, period value.Datum, mayBeEmpty bool,
) (n int64) {
	copies := 1 + len(r.s.Catalog().Indexes(table))
	at, types := columnNamed(view, r.target.Column()), typesOf(view)
	var lo, hi []byte
	if len(view.Key) > 0 && view.Key[0] == at && !period.IsNull() {
		lo = []byte(keyOf(period))
		hi = state.Successor(lo)
	}
	r.s.Overlay(r.x.RowsOf(view.ID)).Scan(lo, hi, func(_, entry []byte) bool {
		if n == 0 && !period.IsNull() {
			_, vals, err := row.DecodeEntry(types, entry)
			invariant.Check(err == nil, "a row of view %d is broken: %v", view.ID, err)
			if value.Equal(vals[at], period) {
				n = 1
			}
		}
		r.read += 1 + copies*(directEntryBytes+len(entry))/DirectRowBytes
		return r.s.Budget.Take(1) && (r.read <= MaxDirectRows || n == 0 && !mayBeEmpty)
	})
	return n
}

// beginCopy leaves the rows of c.source to later blocks. values are the rest of the period's row in
// the table of periods.
func (r *closingRun) beginCopy(c *periodCopy, period string, values ...string) *tx.Reject {
	listed, rej := r.query(r.target.Select(period, values...))
	if rej != nil {
		return rej
	}
	taken, rej := r.query(r.target.CountListed(period))
	if rej != nil {
		return rej
	} else if taken[0][0].I > 0 {
		return tx.RejectSQL("23505", txt.Sprintf("the period %q is already closed", period))
	}
	c.periods, c.listed = r.target.Periods, row.AppendRowDatums(nil, listed[0])
	c.log, c.limit = r.s.NextStorage(c.source.Schema), periodCopyRows
	if slices.Sort(c.only); !c.settles {
		c.only = []string{keyOf(listed[0][0])}
	}
	invariant.Check(units.RowsOf(c.source) == r.x.RowsOf(c.source.ID), "a view has two trees")
	c.save(r.meta)
	r.copying, r.deferred = true, true
	r.effects = append(r.effects, copyEffect{c.table})
	return nil
}

// copyEffect keeps the later transactions of its block from reading a table that lacks rows.
type copyEffect struct{ table uint32 }

func (e copyEffect) apply(b *blockState, _ int) tx.OpResult {
	b.setLoading(e.table, true)
	b.markLoading()
	return tx.OpResult{Height: b.height}
}

// checkCopies rejects a script after which a table could refuse, or react to, the rows of a copy.
func (r *scriptRun) checkCopies() *tx.Reject {
	for _, c := range r.periodCopies() {
		for _, id := range []uint32{c.table, c.periods} {
			def := r.s.Catalog().ByID(id)
			if def == nil || id == c.periods && c.settles {
				continue
			}
			if isConstrained(def) || id == c.table && requiresValue(def) {
				return constrained(def)
			}
		}
	}
	return nil
}

func constrained(def *catalog.Relation) *tx.Reject {
	rej := tx.RejectSQL("0A000", txt.Sprintf("%q cannot have triggers or constraints while it "+
		"receives a closing that recurs, or has more than %d rows", def.Name, MaxDirectRows))
	rej.Hint = "Drop them, and let a script of its own do their work."
	return rej
}

func isConstrained(def *catalog.Relation) bool {
	return def.HasTriggers() || len(def.Checks)+len(def.Uniques)+len(def.References) > 0
}

func requiresValue(def *catalog.Relation) bool {
	required := func(c catalog.Column) bool { return c.NotNull && !c.Hidden }
	return slices.ContainsFunc(def.Columns, required)
}

// checkAfterClosing rejects a statement that would not find the rows of a large closing. Any
// party's rows can make a closing large, so a recurring script is held to that from its proposal
// on.
func (r *scriptRun) checkAfterClosing(stmt sql.Statement) *tx.Reject {
	if c, ok := stmt.(*sql.Call); ok && c.Name == "close_period" {
		r.deferred = r.deferred || r.next != 0
		return nil
	}
	if !r.deferred || r.s.Unsealed() {
		return nil
	}
	r.unbound = r.next != 0 // an error in the text, which no trial excuses
	rej := tx.RejectSQL("0A000", txt.Sprintf("only close_period can follow a closing that recurs, or "+
		"has more than %d rows and adjustments", MaxDirectRows))
	rej.Hint = "Its rows may be copied after the script. Use them in another scheduled script."
	return rej
}
