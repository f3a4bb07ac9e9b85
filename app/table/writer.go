package table

import (
	"cmp"
	"slices"
	"strconv"

	"weir/app/replicated"
	"weir/app/tx"
	"weir/internal/invariant"
	"weir/internal/txt"
	"weir/protocol"
	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/engine"
	"weir/stream/expr"
	"weir/stream/fn"
	"weir/stream/plan"
	"weir/stream/row"
	"weir/stream/sql"
	"weir/stream/value"
)

// Writer applies changes to a table's overlay, one row at a time and in order. It collects the
// removed and added rows as the delta for views.
type Writer struct {
	rel     *replicated.Relation
	rows    int64 // rows inserted, updated or deleted
	overlay *replicated.Overlay
	delta   *batch.Builder
	history *history // nil if the table has none
	env     fn.Env
	scratch []byte // buffer for encoding rows
	fill    int64  // maximum bytes that later columns add to a stored row
	// computed holds the expressions of GENERATED ALWAYS AS ... STORED columns, by column index.
	computed map[int]expr.Expr
	inputs   map[int][]int // see inputsOf
	merging  bool          // a MERGE is running

	// Readable has the columns of found rows that the result digest may cover.
	Readable plan.Named

	// MaxRows, unless it is 0, replaces StatementRows in Matching.
	MaxRows int
	// Watch enforces the table's unique constraints and the foreign keys from and to it. It is nil if
	// there are none.
	Watch Watcher
	// Triggers fires the table's row triggers. It is nil if there are none.
	Triggers Triggers
	// RowByRow is set if routines run between the rows of a statement, and may use the table. Each row
	// is then written before the next is computed, as in PostgreSQL.
	RowByRow bool
	foreign  map[string]bool // keys that BEFORE triggers have written since the rows were found
	// Number returns the next hidden row number, for a table created without a primary key.
	Number func() int64
	// Rules are those of the block.
	Rules protocol.Rules
	// KeptChecks is true for each CHECK constraint that ALTER TABLE does not evaluate again. An old
	// row can fail one that reads current_user, or calls a function that has been replaced.
	KeptChecks []bool
	// ErasedKey is the encoded key whose versions Erase has removed, or nil.
	ErasedKey []byte
	// Named lists the columns that the SET clause of an UPDATE names.
	Named []int
	// Budget is charged for the entries that statements read, write and remove. A statement is
	// rejected when it is exhausted.
	Budget *batch.Budget
	// Wide is charged for each full KiB of a row that a typed change or a referential action replaces
	// or removes. If Budget is nil, it is also charged for rows that are written.
	Wide *batch.Budget
	// LateIndexes is the number of indexes that store the table's rows but are not maintained by
	// Watch.
	LateIndexes int
	// IndexedColumns lists a column of documents or arrays once for each index whose key it is in.
	IndexedColumns []int
	// Touched, if set, reports whether another part of the statement has changed a row. Such a row is
	// not changed again.
	Touched func(key []byte) bool
	// Ask evaluates the subqueries of DO UPDATE for the conflicting rows.
	Ask func(q *sql.Asked, rows [][]value.Datum) ([][]value.Datum, *tx.Reject)
	// Digest, if set, accumulates the statement's result digest.
	Digest *ResultDigest
	// Conceal, if set, removes from a rejection the values that the signer may not read.
	Conceal func(*tx.Reject) *tx.Reject
	// Policies, if set, checks the rows of a signer whom row-level security restricts.
	Policies *Policies
	// Views, if set, checks the rows of a write through views.
	Views ViewChecker
	// NoDeltas disables the collection of the table's delta, if no view can need it.
	NoDeltas bool
	// BeforeWrite, if set, is called before the row with a key is written or removed.
	BeforeWrite func(key []byte)
	// FirstChange, if set, is called when the first existing row is updated or deleted.
	FirstChange func()
}

// Watcher observes each row that is removed from or added to a table.
type Watcher interface {
	// Removed is called after the row with key is removed. next is the row that will replace it, or
	// nil.
	Removed(key []byte, vals, next []value.Datum)
	// Added is called after a row is stored as entry. old is the row that it replaces, or nil. Added
	// rejects a row that violates an immediate unique constraint.
	Added(key, entry []byte, vals, old []value.Datum) *tx.Reject
	// Holder returns the key of the row that conflicts with vals in a unique constraint, or nil. If
	// constraint is 0, it checks all constraints that can arbitrate ON CONFLICT.
	Holder(constraint uint32, vals []value.Datum) []byte
}

// ViewChecker tests rows against the conditions of the views that a statement writes through.
type ViewChecker interface {
	// CheckNew is called after a row is stored.
	CheckNew(vals []value.Datum) *tx.Reject
	// CheckConflict is called for an existing row before ON CONFLICT DO UPDATE reads it.
	CheckConflict(old []value.Datum) *tx.Reject
}

// NewWriter returns a Writer for a table, whose rows are in the given overlay. now is the block
// time.
func NewWriter(rel *replicated.Relation, rows *replicated.Overlay, now int64) *Writer {
	w := &Writer{}
	w.Init(rel, rows, now, nil)
	return w
}

// Hooks holds the callbacks and the buffer that all Writers of a table on one goroutine share.
type Hooks struct {
	Conceal     func(*tx.Reject) *tx.Reject
	Number      func() int64
	FirstChange func()
	scratch     [256]byte
}

// Init is NewWriter for a zero Writer. h may be nil.
func (w *Writer) Init(rel *replicated.Relation, rows *replicated.Overlay, now int64, h *Hooks) {
	w.rel, w.overlay, w.env.Now = rel, rows, now
	if w.computed, w.fill = computed(rel.Def), engine.FillBytes(rel.Def, 0); h != nil {
		w.Conceal, w.Number, w.FirstChange, w.scratch = h.Conceal, h.Number, h.FirstChange, h.scratch[:]
	}
}

// SetEnv sets the environment of expressions, in which now() may differ from block time.
func (w *Writer) SetEnv(env fn.Env) { w.env = env }

// Rows returns the number of rows inserted, updated or deleted.
func (w *Writer) Rows() int64 { return w.rows }

// Deltas passes the deltas of the table and of its history to stage.
func (w *Writer) Deltas(stage func(relation uint32, delta *batch.Batch)) {
	if w.delta != nil {
		stage(w.rel.Def.ID, w.delta.Batch())
	}
	if w.history != nil {
		stage(w.history.rel.Def.ID, w.history.delta.Batch())
	}
}

func (w *Writer) addDelta(vals []value.Datum, weight int64) {
	if w.NoDeltas {
		return
	}
	if w.delta == nil {
		w.delta = batch.NewBuilder(w.rel.Types, 2)
	}
	w.delta.Add(vals, weight)
}

// Insert adds a row with all visible columns. With upsert, it replaces a row with the same key.
func (w *Writer) Insert(vals []value.Datum, upsert bool) *tx.Reject {
	if c := w.rel.Def.RowNumber(); upsert && c >= 0 {
		key, rej := w.findByPrimaryKey(vals)
		if rej != nil {
			return rej
		}
		if key != nil {
			old := w.take(w.overlay.Get(key))
			if rej := w.Policies.checkConflict(old); rej != nil {
				return rej
			}
			vals[c] = old[c]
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
		rej := cmp.Or(w.Policies.checkConflict(was), w.Policies.CheckNew(catalog.ForUpdate, vals))
		if rej != nil {
			return rej
		}
		w.noteChange()
		w.addDelta(was, -1)
		if w.Watch != nil {
			w.Watch.Removed(key, was, vals)
		}
	}
	return w.put(key, vals, was)
}

// HintAppend announces that rows with keys from that of vals on are likely to follow.
func (w *Writer) HintAppend(vals []value.Datum) {
	if key, rej := w.key(vals); rej == nil {
		w.overlay.HintAppend(key)
	}
}

// digestFound adds a row that the statement found to the result digest, without its hidden row
// number.
func (w *Writer) digestFound(vals []value.Datum) {
	if w.Readable.Partial { // a signer could otherwise have its guess of a hidden value confirmed
		vals = slices.Clone(vals)
		for i := range vals {
			if !w.Readable.Columns.Has(i) {
				vals[i] = value.NullDatum
			}
		}
	}
	if c := w.rel.Def.RowNumber(); c >= 0 && w.Digest != nil {
		vals = slices.Concat(vals[:c], vals[c+1:])
	}
	w.Digest.foundRow(vals)
}

// findByPrimaryKey returns the storage key of the row with the primary key in vals, or nil. It is
// for tables that are stored by row number.
func (w *Writer) findByPrimaryKey(vals []value.Datum) ([]byte, *tx.Reject) {
	for _, u := range w.rel.Def.Uniques {
		if u.Primary && w.Watch != nil {
			return w.Watch.Holder(u.ID, vals), nil
		}
	}
	return nil, w.keyless()
}

// keyless returns the rejection for a change by key to a table without a primary key.
func (w *Writer) keyless() *tx.Reject {
	rej := tx.RejectSQL("55000", "rows of "+txt.Quote(w.rel.Def.Name)+
		" cannot be replaced or deleted by key: the table has no primary key")
	rej.Hint = "Insert rows only, or use UPDATE and DELETE."
	return rej
}

// number assigns the hidden row number of a new row, if the table has one.
func (w *Writer) number(vals []value.Datum) {
	if c := w.rel.Def.RowNumber(); c >= 0 {
		vals[c] = value.NewInt8(w.Number())
	}
}

// Delete removes the row with the key in vals, if it exists. Other columns are ignored.
func (w *Writer) Delete(vals []value.Datum) *tx.Reject {
	old, rej := w.rowWithKey(vals)
	if old.vals == nil {
		return rej
	}
	if ok, rej := w.Policies.mayDelete(old.vals); !ok {
		return rej
	}
	if w.RowByRow {
		return w.DeleteRows([]Row{old}, nil)
	}
	w.remove(old.key, old.vals, nil)
	w.rows++
	return w.after(catalog.OnDelete, old.vals, nil)
}

// replace updates the existing row with oldKey to vals. The key may change.
func (w *Writer) replace(oldKey []byte, vals []value.Datum) *tx.Reject {
	if rej := w.validateFor(catalog.ForUpdate, vals, nil); rej != nil {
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

// duplicate returns the rejection for a duplicate primary key.
func (w *Writer) duplicate(key []byte) *tx.Reject {
	def := w.rel.Def
	vals := w.decode(w.overlay.Get(key))
	return w.conceal(replicated.UniqueViolation(def, catalog.KeyName(def), def.Key, vals))
}

func (w *Writer) conceal(rej *tx.Reject) *tx.Reject {
	if w.Conceal == nil {
		return rej
	}
	return w.Conceal(rej)
}

// put writes a row under key, which must be free. old is the row that it replaces, or nil.
func (w *Writer) put(key []byte, vals, old []value.Datum) *tx.Reject {
	w.scratch = w.rel.Shape.AppendEntryDatums(w.scratch[:0], w.rel.Def.Version, 1, vals)
	entry := slices.Clone(w.scratch)
	w.pay(entry)
	w.chargeCopies(entry)
	w.chargeKeys(vals)
	w.set(key, entry)
	w.addDelta(vals, 1)
	if rej := w.history.add(w.rel.Def, vals, false); rej != nil {
		return rej
	}
	w.rows++
	if w.Watch != nil {
		if rej := w.Watch.Added(key, entry, vals, old); rej != nil {
			return rej
		}
	}
	if w.Views != nil {
		if rej := w.Views.CheckNew(vals); rej != nil {
			return rej
		}
	}
	if old == nil {
		w.overlay.Counts.Inserted++
		return w.after(catalog.OnInsert, nil, vals)
	}
	w.overlay.Counts.Updated++
	return w.after(catalog.OnUpdate, old, vals)
}

// remove deletes the existing row with key. next is the row that will replace it, or nil.
func (w *Writer) remove(key []byte, vals, next []value.Datum) {
	w.digestFound(vals)
	w.noteChange()
	w.pay(nil)
	w.Wide.Charge(w.rel.RowWork, 0)
	w.chargeCopies(nil)
	w.chargeKeys(vals)
	w.addDelta(vals, -1)
	if w.set(key, nil); next == nil {
		w.overlay.Counts.Deleted++
	}
	w.history.add(w.rel.Def, vals, true)
	if w.Watch != nil {
		w.Watch.Removed(key, vals, next)
	}
}

func (w *Writer) noteChange() {
	if w.FirstChange != nil {
		w.FirstChange()
		w.FirstChange = nil
	}
}

// set stores an entry, or deletes it if entry is nil.
func (w *Writer) set(key, entry []byte) {
	if w.BeforeWrite != nil {
		w.BeforeWrite(key)
	}
	w.overlay.Set(key, entry)
}

// pay charges one unit for an entry, plus one for each full KiB.
func (w *Writer) pay(entry []byte) {
	if w.Budget == nil {
		w.Wide.Take(KiBWork * int64(len(entry)>>10))
	}
	w.Budget.Take(1 + int64(len(entry)>>10))
}

// chargeCopies charges a metered budget for the copies of an entry that are made outside the
// overlays.
func (w *Writer) chargeCopies(entry []byte) {
	late := int64(w.LateIndexes)
	w.Wide.Charge(late*replicated.IndexWork, (1+late*batch.StoredByteWeight)*int64(len(entry)))
}

// KiBWork is the work for each full KiB of a row from a payload, which defaults can make far larger
// than what was sent. It equals the allowance per row of a transaction without SQL, so such
// transactions can fill about as much memory in a block as statements can.
const KiBWork = 16

// spent returns a rejection if a budget is exhausted.
func (w *Writer) spent() *tx.Reject {
	if !w.Budget.Gone() && !w.Wide.Gone() {
		return nil
	}
	return BudgetExceeded()
}

// BudgetExceeded returns the rejection for a statement that has exhausted its budget.
func BudgetExceeded() *tx.Reject {
	rej := tx.RejectSQL("54000", "the statement exceeds its work budget")
	rej.Hint = "A transaction may use at most block_work units (2,000,000 by default). " +
		"Change fewer rows at a time, or raise the parameter by a vote."
	return rej
}

// take decodes an entry that was looked up by key, and charges for its size.
func (w *Writer) take(entry []byte) []value.Datum {
	w.Wide.Take(int64(len(entry) >> 10))
	return w.decode(entry)
}

// decode decodes a stored entry of the table.
func (w *Writer) decode(entry []byte) []value.Datum {
	w.Wide.Charge(0, engine.DatumBytes*int64(len(w.rel.Types))+w.fill)
	weight, vals, err := w.rel.Shape.DecodeEntry(entry)
	invariant.Check(err == nil && weight == 1, "a row of table %d is broken: %v",
		w.rel.Def.ID, err)
	w.Wide.ChargeElements(1, batch.ReadElements, vals...)
	return vals
}

// validate is validateFor an inserted row.
func (w *Writer) validate(vals []value.Datum) *tx.Reject {
	return w.validateFor(catalog.ForInsert, vals, nil)
}

// validateFor computes a row's generated columns, and checks the row for a command. old is the row
// before an UPDATE, or nil to compute all generated columns.
func (w *Writer) validateFor(command catalog.Command, vals, old []value.Datum) *tx.Reject {
	if rej := w.recompute(vals, old); rej != nil {
		return w.conceal(rej)
	}
	return w.check(command, vals, false)
}

// check checks the policies for a command, NOT NULL, the size of a row and the CHECK constraints.
// An existing row is exempt from those that are NOT VALID.
func (w *Writer) check(command catalog.Command, vals []value.Datum, existing bool) *tx.Reject {
	if rej := w.Policies.CheckNew(command, vals); rej != nil {
		return w.conceal(rej)
	}
	for c := range w.rel.Def.Columns {
		if vals[c].IsNull() && (w.rel.Def.Columns[c].NotNull || w.isKey(c)) {
			return w.conceal(replicated.NotNullViolation(w.rel.Def, c, vals))
		}
	}
	size := w.size(vals)
	if limit := w.env.Limits.MaxValue(); size > limit {
		return replicated.RowTooLarge(limit)
	}
	if !w.Wide.Charge(w.rel.RowWork, int64(size)) {
		return BudgetExceeded()
	}
	for i := range w.rel.Def.Checks {
		if w.KeptChecks != nil && w.KeptChecks[i] || existing && w.rel.Def.Checks[i].NotValid {
			continue
		}
		ok, err := checkRow(w.rel.Exprs[i], vals, w.env)
		if err != nil {
			return w.conceal(tx.RejectError(err))
		}
		if !ok {
			return w.conceal(replicated.CheckViolation(w.rel.Def, i, vals))
		}
	}
	return nil
}

// limitsVersions reports whether the size limits of rows and keys apply to their history versions.
// They do not for a history that can be added to an existing table, which must accept every row.
func (w *Writer) limitsVersions() bool { return w.history != nil && !w.rel.Def.PerTransaction() }

// size returns the size of a row as counted against the limit.
func (w *Writer) size(vals []value.Datum) int {
	if w.limitsVersions() {
		vals = w.rel.Def.VersionOf(vals, w.history.by.Time, false)
	}
	if n := value.TextBytes(vals); n > w.env.Limits.MaxValue() {
		return n // too large already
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
		w.Wide.ChargeElements(1, batch.KeyElements, vals[k])
		w.scratch = row.AppendKeyDatum(w.scratch, vals[k])
	}
	n := len(w.scratch)
	if w.limitsVersions() { // history keys also include the time
		w.scratch = row.AppendKeyDatum(w.scratch, value.NewTimestampTZ(w.history.by.Time))
	}
	return slices.Clone(w.scratch[:n]), checkKey(w.scratch)
}

func checkKey(key []byte) *tx.Reject {
	if len(key) > row.MaxKeyBytes {
		return tx.RejectSQL("54000",
			"a key exceeds the fixed limit of "+strconv.Itoa(row.MaxKeyBytes)+" bytes")
	}
	return nil
}

// checkRow evaluates a CHECK constraint for a row. NULL passes, as in PostgreSQL.
func checkRow(check expr.Expr, vals []value.Datum, env fn.Env) (bool, *value.Error) {
	d, fault := expr.EvalRow(check, vals, env)
	return fault == nil && (d.IsNull() || d.Bool()), fault
}
