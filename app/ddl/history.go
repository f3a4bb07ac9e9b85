package ddl

import (
	"fmt"
	"strconv"
	"strings"

	"weir/app/dml"
	"weir/app/statement"
	"weir/app/table"
	"weir/app/tx"
	"weir/app/units"
	"weir/internal/invariant"
	"weir/internal/txt"
	"weir/protocol/feature"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/sql"
)

// Limits on the work that one statement does on a history.
const (
	// SeedRows is the number of rows that get their first version in the statement that adds a
	// history. The following blocks seed the rest.
	SeedRows = 10_000
	// EraseVersions is the maximum number of versions that one ERASE removes.
	EraseVersions = 50_000
	// HistoryBytes limits the bytes that either kind of statement processes.
	HistoryBytes = 16 << 20
)

// rewriteFactor is what each byte of a definition counts towards the quota of maintenance, which
// encodes, validates and hashes the definition to record how far it has pruned.
const rewriteFactor = 4

// beginHistory marks the history of a new table as complete from its creation.
func (d *Runner) beginHistory(def *catalog.Relation) {
	if def.Seeding() {
		def.SetHistorySince(d.s.Now)
	}
}

// scheduleMaintenance records whether a table's history needs background maintenance. A change of
// retention restarts the pruning pass.
func (d *Runner) scheduleMaintenance(def *catalog.Relation) {
	if def.Kind != catalog.Table || def.Schema == catalog.Temporary ||
		!d.s.X.Rules.Supports(feature.Histories) {
		return
	}
	meta, key := d.s.System(units.KindMeta), units.MaintenanceKey(def.ID)
	switch had := meta.Get(key) != nil; {
	case def.Seeding() && had:
	case def.Seeding() || def.Retention.Micros > 0:
		meta.Set(key, (&table.Maintenance{Due: d.s.Now}).Encode())
	case had:
		meta.Set(key, nil)
	}
}

// dropHistory drops the history of a table whose next definition is not versioned.
func (d *Runner) dropHistory(old, next *catalog.Relation) *tx.Reject {
	h := d.s.Catalog().HistoryOf(old)
	if h == nil || next.Versioned {
		return nil
	}
	users := d.s.Catalog().Users(h.ID) // the binder saw only their successors
	for _, user := range users {
		if rej := d.checkNoSuccessor(user); rej != nil {
			return rej
		}
	}
	invariant.Check(len(users) == 0, "history %d is still in use", h.ID)
	d.s.Define().DropHistory(h)
	d.s.Dropped(h.ID)
	d.addStep(func(b Block) { b.Forget(h) })
	return nil
}

// addHistory creates the history relation of a table that has just become versioned.
func (d *Runner) addHistory(def *catalog.Relation) *tx.Reject {
	h, err := d.s.Define().AddHistory(def)
	if err != nil {
		return statement.Refused(err)
	}
	h.Storage = d.s.NextStorage(def.Schema)
	d.s.Defined(h)
	d.addStep(func(b Block) { b.Define(h) })
	return nil
}

// alteredHistory starts the history maintenance that an ALTER TABLE requires.
func (d *Runner) alteredHistory(old, now *catalog.Relation) *tx.Reject {
	if old.Versioned != now.Versioned || old.Retention != now.Retention {
		d.scheduleMaintenance(now)
	}
	if old.Versioned || !now.Versioned {
		return nil
	}
	if _, rej := d.MaintainHistory(now.ID,
		&table.Quota{Rows: SeedRows, Bytes: HistoryBytes}); rej != nil {
		return rej
	}
	if d.s.Catalog().ByID(now.ID).Seeding() {
		d.Notices = append(d.Notices, tx.Notice{
			SQLState: "00000",
			Message:  txt.Sprintf("the rows of %q get their first versions in the next blocks", now.Name),
			Hint:     "The history is complete when weir_histories.since has a value.",
		})
	}
	return nil
}

// MaintainHistory seeds or prunes one chunk of a table's history, and returns the steps queued so
// far. It updates the table's definition, which records the time since which the history is
// complete.
func (d *Runner) MaintainHistory(id uint32, q *table.Quota) ([]Step, *tx.Reject) {
	meta, key := d.s.System(units.KindMeta), units.MaintenanceKey(id)
	u, next := table.DecodeMaintenance(meta.Get(key)), *d.s.Catalog().ByID(id)
	w := dml.Writer(d.s, d.s.Relation(id), d.s.Budget)
	if !next.Seeding() {
		pruned := w.Prune(u, q)
		meta.Set(key, u.Encode())
		since, ok := next.HistorySince()
		noted := since >= u.Horizon && next.Options.Get(catalog.OptionGap) == catalog.GapPruned
		if !pruned || noted {
			return d.steps, nil
		}
		if !ok || since < u.Horizon {
			next.SetHistorySince(u.Horizon)
		}
		next.Options = next.Options.With(catalog.OptionGap, catalog.GapPruned)
		if !d.s.X.Rules.Has(legacy.PruningRewritesForFree) {
			q.Bytes -= rewriteFactor * int64(DefinitionBytes(&next))
		}
		rej := d.change(&next)
		return d.steps, rej
	}
	done := w.Seed(u, q)
	d.addStep(func(b Block) { w.Deltas(b.Stage) })
	if u.Due = d.s.Now; !done {
		meta.Set(key, u.Encode())
		return d.steps, nil
	}
	next.SetHistorySince(d.s.Now)
	next.Options = next.Options.With(catalog.OptionGap, catalog.GapAdded)
	d.scheduleMaintenance(&next)
	rej := d.change(&next)
	return d.steps, rej
}

// eraseKey deletes the row with a given key, as DELETE does, and then removes its versions.
func (d *Runner) eraseKey(s *sql.Delete) *tx.Reject {
	def := d.s.Catalog().ByID(s.Target)
	if rej := d.mayErase(def); rej != nil {
		return rej
	}
	if def.Final() {
		defer d.s.Unseal()()
	}
	// A trigger could keep the row, or copy what is to be erased.
	if rej := dml.RefuseTriggers(def, catalog.OnDelete, "ERASE"); rej != nil {
		return rej
	}
	c, _, rej := dml.Run(d.s, s, false)
	if rej != nil {
		return rej
	}
	d.addStep(func(b Block) { c.Deltas(b.Stage) })
	quota := &table.Quota{Rows: EraseVersions, Bytes: HistoryBytes}
	w := dml.Writer(d.s, d.s.Relation(def.ID), d.s.Budget)
	n, more, rej := w.Erase(s.Key, s.Where, quota)
	if rej != nil {
		return rej
	}
	if history := d.s.Catalog().HistoryOf(def).ID; w.ErasedKey != nil {
		d.addStep(func(b Block) { b.EraseKey(history, w.ErasedKey) })
	}
	d.Notices = append(d.Notices, d.erasedNotice(def, n, more))
	if n == 0 {
		return nil
	}
	if def.ErasedHeight() != d.s.Height {
		next := *def
		next.Options = def.Options.With(catalog.OptionErased, strconv.FormatInt(d.s.Height, 10))
		if rej := d.change(&next); rej != nil {
			return rej
		}
	}
	return d.purgeViews(d.s.Catalog().HistoryOf(def), nil)
}

// erasedNotice reports the result of an ERASE, and which views may still hold the versions.
func (d *Runner) erasedNotice(def *catalog.Relation, n int, more bool) tx.Notice {
	out := tx.Notice{
		SQLState: "00000", Message: txt.Sprintf("versions erased from %q: %d", def.Name, n),
	}
	if more {
		out.SQLState = "01000"
		out.Message += fmt.Sprintf("; more remain, since one statement erases at most %d or %d MiB",
			EraseVersions, HistoryBytes>>20)
		out.Hint = "Run the statement again."
		return out
	}
	var views []string
	for _, v := range d.readers(d.s.Catalog().HistoryOf(def).ID) {
		views = append(views, txt.Quote(v.Name))
	}
	if n > 0 && len(views) > 0 && d.s.X.Rules.Has(legacy.ViewsKeepErasedRows) {
		out.Hint = "These views keep rows derived from the erased versions until they are rebuilt: " +
			strings.Join(views, ", ") + "."
	}
	return out
}
