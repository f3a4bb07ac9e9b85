package table

import (
	"slices"
	"strconv"

	"weir/app/replicated"
	"weir/app/tx"
	"weir/internal/invariant"
	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/engine"
	"weir/stream/expr"
	"weir/stream/row"
	"weir/stream/sql"
	"weir/stream/value"
)

// Writer applies changes to a table's overlay, one row at a time and in order, and collects the
// rows that left and came as the delta that views see.
type Writer struct {
	rel     *replicated.Relation
	rows    int64 // rows inserted, changed or deleted
	overlay *replicated.Overlay
	delta   *batch.Builder
	history *history // nil: the table keeps none
	env     expr.Env
	scratch []byte // in which rows are encoded
	fill    int64  // the most that a stored row gets from columns that were added later
	// computed are the expressions of columns that are GENERATED ALWAYS AS ... STORED, by their
	// places; nil: there are none.
	computed map[int]expr.Expr

	// Watch judges the constraints of the table beside its key, and of those that refer to it; nil:
	// there are none.
	Watch Watcher
	// Number gives a row of a table without a key of its own its number.
	Number func() int64
	// Lenient: beside a whole key, a condition that fails counts as one that does not hold.
	Lenient bool
	// Budget pays for the entries that statements read, put and remove. When it is gone, a
	// statement ends with a refusal.
	Budget *batch.Budget
	// Wide pays for each full KiB of a row that a typed change or a foreign key replaces or removes,
	// and, without a Budget, of one that is put.
	Wide *batch.Budget
	// LateIndexes is how many indexes store the table's rows again without Watch knowing of them.
	LateIndexes int
	// Touched reports whether another part of the statement has changed a row, which then stays as it
	// is; nil: there is none.
	Touched func(key []byte) bool
	// Ask answers what DO UPDATE asks with subqueries, for rows in conflict.
	Ask func(q *sql.Asked, rows [][]value.Datum) ([][]value.Datum, *tx.Reject)
	// Shown sums up what the statement shows; nil: nobody asks.
	Shown *Shown
	// Conceal removes from the rejection of a row the values that its author may not read; nil: none.
	Conceal func(*tx.Reject) *tx.Reject
	// Unfollowed: rows are only inserted, and nobody takes Deltas.
	Unfollowed bool
}

// Watcher is told of each row that leaves a table or comes.
type Watcher interface {
	// Gone: the row under a key has left; next is the one that comes in its place, nil: none.
	Gone(key []byte, vals, next []value.Datum)
	// Came: a row has come, stored as entry, in the place of old, nil: of none. It is refused if
	// another row has its place in a unique constraint that is judged at once.
	Came(key, entry []byte, vals, old []value.Datum) *tx.Reject
	// Holder is the key of the row that has the place of another in a unique constraint, or, for 0,
	// in any that can decide a conflict; nil: none.
	Holder(constraint uint32, vals []value.Datum) []byte
}

// NewWriter writes to a table through the overlay of its rows, at the time of a block.
func NewWriter(rel *replicated.Relation, rows *replicated.Overlay, now int64) *Writer {
	return &Writer{
		rel: rel, overlay: rows, delta: batch.NewBuilder(rel.Types, 0), env: expr.Env{Now: now},
		computed: computed(rel.Def), fill: engine.FillBytes(rel.Def, 0),
	}
}

// Evaluate says what expressions see: now() may be another time than that of the block.
func (w *Writer) Evaluate(env expr.Env) { w.env = env }

// Rows is how many rows were inserted, changed or deleted.
func (w *Writer) Rows() int64 { return w.rows }

// Deltas hands over which rows of the table, and of its history, left and came.
func (w *Writer) Deltas(stage func(relation uint32, delta *batch.Batch)) {
	stage(w.rel.Def.ID, w.delta.Batch())
	if w.history != nil {
		stage(w.history.rel.Def.ID, w.history.delta.Batch())
	}
}

// Insert adds a row of all visible columns; upsert puts it in the place of one with its key.
func (w *Writer) Insert(vals []value.Datum, upsert bool) *tx.Reject {
	if c := w.rel.Def.RowNumber(); upsert && c >= 0 {
		key, rej := w.named(vals)
		if rej != nil {
			return rej
		}
		if key != nil {
			vals[c] = w.take(w.overlay.Get(key))[c]
			return w.replace(key, vals)
		}
	}
	w.number(vals)
	if rej := w.validate(vals); rej != nil {
		return rej
	}
	key, rej := w.key(vals)
	if rej != nil {
		return rej
	}
	var was []value.Datum
	if old := w.overlay.Get(key); old != nil {
		if !upsert {
			return w.duplicate(key)
		}
		was = w.take(old)
		w.delta.Add(was, -1)
		if w.Watch != nil {
			w.Watch.Gone(key, was, vals)
		}
	}
	return w.put(key, vals, was)
}

// Appends says that rows with keys behind that of one row are likely to follow it.
func (w *Writer) Appends(vals []value.Datum) {
	if key, rej := w.key(vals); rej == nil {
		w.overlay.Appends(key)
	}
}

// took notes a row that the statement has found, without its number: nobody has seen that.
func (w *Writer) took(vals []value.Datum) {
	if c := w.rel.Def.RowNumber(); c >= 0 && w.Shown != nil {
		vals = slices.Concat(vals[:c], vals[c+1:])
	}
	w.Shown.took(vals)
}

// named is the key of the row that has the primary key of vals, in a table that is kept by the
// numbers of its rows; nil: there is none.
func (w *Writer) named(vals []value.Datum) ([]byte, *tx.Reject) {
	for _, u := range w.rel.Def.Uniques {
		if u.Primary && w.Watch != nil {
			return w.Watch.Holder(u.ID, vals), nil
		}
	}
	return nil, w.keyless()
}

// keyless refuses a change of a row that no key names.
func (w *Writer) keyless() *tx.Reject {
	rej := tx.RejectSQL("55000", "rows of "+strconv.Quote(w.rel.Def.Name)+
		" cannot be replaced or deleted by key: the table has no primary key")
	rej.Hint = "Insert rows only, or use UPDATE and DELETE."
	return rej
}

// number gives a new row its number, if its table has no key of its own.
func (w *Writer) number(vals []value.Datum) {
	if c := w.rel.Def.RowNumber(); c >= 0 {
		vals[c] = value.NewInt8(w.Number())
	}
}

// Delete removes the row with the key of vals, if it is there; other columns are not looked at.
func (w *Writer) Delete(vals []value.Datum) *tx.Reject {
	var key []byte
	var rej *tx.Reject
	if w.rel.Def.RowNumber() >= 0 {
		key, rej = w.named(vals)
	} else {
		key, rej = w.key(vals)
	}
	if rej != nil || key == nil {
		return rej
	}
	if old := w.overlay.Get(key); old != nil {
		w.remove(key, w.take(old), nil)
		w.rows++
	}
	return nil
}

// replace changes the row under oldKey, which exists, to vals; the key may move.
func (w *Writer) replace(oldKey []byte, vals []value.Datum) *tx.Reject {
	if rej := w.validate(vals); rej != nil {
		return rej
	}
	key, rej := w.key(vals)
	if rej != nil {
		return rej
	}
	old := w.decode(w.overlay.Get(oldKey))
	w.remove(oldKey, old, vals)
	if w.overlay.Get(key) != nil {
		return w.duplicate(key)
	}
	return w.put(key, vals, old)
}

// duplicate refuses a row whose key is taken.
func (w *Writer) duplicate(key []byte) *tx.Reject {
	def := w.rel.Def
	vals := w.decode(w.overlay.Get(key))
	return w.conceal(replicated.DuplicateRefused(def, catalog.KeyName(def), def.Key, vals))
}

func (w *Writer) conceal(rej *tx.Reject) *tx.Reject {
	if w.Conceal == nil {
		return rej
	}
	return w.Conceal(rej)
}

// put writes a row under key, which is free, in the place of old; nil: of none.
func (w *Writer) put(key []byte, vals, old []value.Datum) *tx.Reject {
	w.scratch = w.rel.Shape.AppendEntryDatums(w.scratch[:0], w.rel.Def.Version, 1, vals)
	entry := slices.Clone(w.scratch)
	w.pay(entry)
	w.chargeCopies(entry)
	w.overlay.Set(key, entry)
	if !w.Unfollowed {
		w.delta.Add(vals, 1)
	}
	if rej := w.history.add(w.rel.Def, vals, false); rej != nil {
		return rej
	}
	w.rows++
	if w.Watch != nil {
		return w.Watch.Came(key, entry, vals, old)
	}
	return nil
}

// remove takes the row under key, which exists, away; next comes in its place, nil: none does.
func (w *Writer) remove(key []byte, vals, next []value.Datum) {
	w.took(vals)
	w.pay(nil)
	w.Wide.Charge(w.rel.RowWork, 0)
	w.chargeCopies(nil)
	w.delta.Add(vals, -1)
	w.overlay.Set(key, nil)
	w.history.add(w.rel.Def, vals, true)
	if w.Watch != nil {
		w.Watch.Gone(key, vals, next)
	}
}

// pay pays for an entry: 1, and 1 more for each full KiB.
func (w *Writer) pay(entry []byte) {
	if w.Budget == nil {
		w.Wide.Take(KiBWork * int64(len(entry)>>10))
	}
	w.Budget.Take(1 + int64(len(entry)>>10))
}

// chargeCopies charges a metered budget for the copies of an entry that the overlays do not see.
func (w *Writer) chargeCopies(entry []byte) {
	late := int64(w.LateIndexes)
	w.Wide.Charge(late*replicated.IndexWork, (1+late*batch.KeptWeight)*int64(len(entry)))
}

// KiBWork is what a full KiB costs of a row that a payload brings: defaults make rows far longer
// than what was sent. It is as much as a body without SQL has for a row, so such bodies fill about
// as much memory in a block as statements can.
const KiBWork = 16

// spent refuses to go on when the budget is gone.
func (w *Writer) spent() *tx.Reject {
	if !w.Budget.Gone() && !w.Wide.Gone() {
		return nil
	}
	return Overworked()
}

// Overworked refuses a statement whose budget is gone.
func Overworked() *tx.Reject {
	return tx.RejectSQL("54000", "the statement exceeds its limit of work")
}

// take reads an entry that was found by its key, and pays for its length.
func (w *Writer) take(entry []byte) []value.Datum {
	w.Wide.Take(int64(len(entry) >> 10))
	return w.decode(entry)
}

// decode reads a stored entry of the table.
func (w *Writer) decode(entry []byte) []value.Datum {
	w.Wide.Charge(0, engine.DatumBytes*int64(len(w.rel.Types))+w.fill)
	weight, vals, err := w.rel.Shape.DecodeEntry(entry)
	invariant.Check(err == nil && weight == 1, "a row of table %d is broken: %v",
		w.rel.Def.ID, err)
	return vals
}

// validate gives a row the values that are computed from it, and judges NOT NULL, CHECK and its
// size.
func (w *Writer) validate(vals []value.Datum) *tx.Reject {
	if rej := w.compute(vals); rej != nil {
		return w.conceal(rej)
	}
	for c, def := range w.rel.Def.Columns {
		if vals[c].IsNull() && (def.NotNull || w.isKey(c)) {
			return w.conceal(replicated.NullRefused(w.rel.Def, c, vals))
		}
	}
	size := w.size(vals)
	if size > row.MaxRowBytes {
		return replicated.SizeRefused()
	}
	if !w.Wide.Charge(w.rel.RowWork, int64(size)) {
		return Overworked()
	}
	for i := range w.rel.Def.Checks {
		ok, err := checkRow(w.rel.Exprs[i], vals, w.env)
		if err != nil {
			return w.conceal(tx.RejectSQL(err.SQLState, err.Msg))
		}
		if !ok {
			return w.conceal(replicated.CheckRefused(w.rel.Def, i, vals))
		}
	}
	return nil
}

// limitsVersions reports whether the limits of rows and keys apply to their versions. A history
// that can be added to a table must take every row of it.
func (w *Writer) limitsVersions() bool { return w.history != nil && !w.rel.Def.PerTransaction() }

// size is the length of a row as its limit counts it.
func (w *Writer) size(vals []value.Datum) int {
	if w.limitsVersions() {
		vals = w.rel.Def.VersionOf(vals, w.history.by.Time, false)
	}
	w.scratch = row.AppendRowDatums(w.scratch[:0], vals)
	return len(w.scratch)
}

func (w *Writer) isKey(col int) bool {
	for _, k := range w.rel.Def.Key {
		if k == col {
			return true
		}
	}
	return false
}

// key encodes the primary key of a row.
func (w *Writer) key(vals []value.Datum) ([]byte, *tx.Reject) {
	w.scratch = append(w.scratch[:0], row.KeyTag)
	for _, k := range w.rel.Def.Key {
		w.scratch = row.AppendKeyDatum(w.scratch, vals[k])
	}
	n := len(w.scratch)
	if w.limitsVersions() { // whose keys have the time too
		w.scratch = row.AppendKeyDatum(w.scratch, value.NewTimestampTZ(w.history.by.Time))
	}
	return slices.Clone(w.scratch[:n]), checkKey(w.scratch)
}

func checkKey(key []byte) *tx.Reject {
	if len(key) > row.MaxKeyBytes {
		return tx.RejectSQL("54000", "a key exceeds the length limit")
	}
	return nil
}

// checkRow judges a CHECK constraint over a row: NULL passes, as in PostgreSQL.
func checkRow(check expr.Expr, vals []value.Datum, env expr.Env) (bool, *value.Error) {
	d, fault := expr.EvalRow(check, vals, env)
	return fault == nil && (d.IsNull() || d.Bool()), fault
}
