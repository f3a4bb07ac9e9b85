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
	"weir/stream/catalog"
	"weir/stream/sql"
)

// Limits of the work of one statement on a history.
const (
	// SeedRows is how many rows get their first version with the statement that adds a history. The
	// blocks that follow do the rest.
	SeedRows = 10_000
	// EraseVersions is how many versions one ERASE removes.
	EraseVersions = 50_000
	// HistoryBytes bounds the bytes of both.
	HistoryBytes = 16 << 20
)

// beginHistory completes the definition of a new table: its history is complete from the start.
func (d *Body) beginHistory(def *catalog.Relation) {
	if def.Seeding() {
		def.SetHistorySince(d.s.Now)
	}
}

// scheduleUpkeep notes whether the history of a table has background work. A pass for another
// retention starts over.
func (d *Body) scheduleUpkeep(def *catalog.Relation) {
	if def.Kind != catalog.Table || def.Schema == catalog.Temporary || !d.s.X.Rules.Histories {
		return
	}
	meta, key := d.s.System(units.KindMeta), units.UpkeepKey(def.ID)
	switch had := meta.Get(key) != nil; {
	case def.Seeding() && had:
	case def.Seeding() || def.Retention.Micros > 0:
		meta.Set(key, (&table.Upkeep{Due: d.s.Now}).Encode())
	case had:
		meta.Set(key, nil)
	}
}

// dropHistory removes the history of a table whose next definition has none.
func (d *Body) dropHistory(old, next *catalog.Relation) *tx.Reject {
	h := d.s.Catalog().HistoryOf(old)
	if h == nil || next.Versioned {
		return nil
	}
	if users := d.s.Catalog().Users(h.ID); len(users) > 0 { // the binder saw their next definitions
		return d.unreplaced(users[0])
	}
	d.s.Define().DropHistory(h)
	d.s.Dropped(h.ID)
	d.then(func(b Block) { b.Forget(h) })
	return nil
}

// addHistory makes the history of a table whose definition has just got one.
func (d *Body) addHistory(def *catalog.Relation) *tx.Reject {
	h, err := d.s.Define().AddHistory(def)
	if err != nil {
		return statement.Refused(err)
	}
	h.Storage = d.s.NextStorage(def.Schema)
	d.s.Defined(h)
	d.then(func(b Block) { b.Define(h) })
	return nil
}

// alteredHistory starts the background work that an ALTER TABLE asks for.
func (d *Body) alteredHistory(old, now *catalog.Relation) *tx.Reject {
	if old.Versioned != now.Versioned || old.Retention != now.Retention {
		d.scheduleUpkeep(now)
	}
	if old.Versioned || !now.Versioned {
		return nil
	}
	if _, rej := d.Upkeep(now.ID, &table.Quota{Rows: SeedRows, Bytes: HistoryBytes}); rej != nil {
		return rej
	}
	if d.s.Catalog().ByID(now.ID).Seeding() {
		d.Notices = append(d.Notices, tx.Notice{
			SQLState: "00000",
			Message:  fmt.Sprintf("the rows of %q get their first versions in the next blocks", now.Name),
			Hint:     "The history is complete when weir_histories.since has a value.",
		})
	}
	return nil
}

// Upkeep does a piece of the background work on the history of a table, and returns the steps of
// the body so far. The definition of the table follows: it says since when the history is complete.
func (d *Body) Upkeep(id uint32, q *table.Quota) ([]Step, *tx.Reject) {
	meta, key := d.s.System(units.KindMeta), units.UpkeepKey(id)
	u, next := table.DecodeUpkeep(meta.Get(key)), *d.s.Catalog().ByID(id)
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
		rej := d.change(&next)
		return d.steps, rej
	}
	done := w.Seed(u, q)
	d.then(func(b Block) { w.Deltas(b.Stage) })
	if u.Due = d.s.Now; !done {
		meta.Set(key, u.Encode())
		return d.steps, nil
	}
	next.SetHistorySince(d.s.Now)
	next.Options = next.Options.With(catalog.OptionGap, catalog.GapAdded)
	d.scheduleUpkeep(&next)
	rej := d.change(&next)
	return d.steps, rej
}

// eraseKey deletes the row of a key, as DELETE does, and then removes its versions.
func (d *Body) eraseKey(s *sql.Delete) *tx.Reject {
	def := d.s.Catalog().ByID(s.Target)
	if rej := d.s.MayOwn(def); rej != nil {
		return rej
	}
	c, _, rej := dml.Run(d.s, s, false)
	if rej != nil {
		return rej
	}
	d.then(func(b Block) { c.Deltas(b.Stage) })
	quota := &table.Quota{Rows: EraseVersions, Bytes: HistoryBytes}
	n, more, rej := dml.Writer(d.s, d.s.Relation(def.ID), d.s.Budget).Erase(s.Key, s.Where, quota)
	if rej != nil {
		return rej
	}
	d.Notices = append(d.Notices, d.erasedNotice(def, n, more))
	if n == 0 || def.ErasedHeight() == d.s.Height {
		return nil
	}
	next := *def
	next.Options = def.Options.With(catalog.OptionErased, strconv.FormatInt(d.s.Height, 10))
	return d.change(&next)
}

// erasedNotice says what an ERASE has done, and which views may still have the versions.
func (d *Body) erasedNotice(def *catalog.Relation, n int, more bool) tx.Notice {
	out := tx.Notice{
		SQLState: "00000", Message: fmt.Sprintf("versions erased from %q: %d", def.Name, n),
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
		views = append(views, strconv.Quote(v.Name))
	}
	if n > 0 && len(views) > 0 {
		out.Hint = "These views keep what they made of the versions until they are rebuilt: " +
			strings.Join(views, ", ") + "."
	}
	return out
}
