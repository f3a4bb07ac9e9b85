package session

import (
	"context"
	"slices"

	"weir/app/tx"
	"weir/node/pgcatalog"
	"weir/node/pgwire"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/sql"
	"weir/stream/value"
)

// This file turns a long series of INSERT ... VALUES statements into bulk loads, so that a
// transaction can insert more rows than a block holds.
//
// The statements of a series first run like any other. When the transaction approaches a limit, the
// session undoes them and keeps only their rows. Later statements of the series just add rows. Any
// other statement, or COMMIT, first loads the rows and attaches them to their tables. Constraints
// are checked at that point, so that statement reports their violations.

const (
	// minBulkSeriesBytes and minBulkSeriesStatements are the sizes of which a series must reach one to
	// be worth a bulk load.
	minBulkSeriesBytes      = 128 << 10
	minBulkSeriesStatements = 1024
	// maxBulkRowBytes limits the rows that a series holds. Exceeding it fails with SQLSTATE 53200.
	maxBulkRowBytes = 512 << 20
	// maxSeriesWrites is the size of the write set from which a long series is bulk-loaded.
	maxSeriesWrites = 32 << 20
)

// BulkInserter is implemented by a LocalTxn whose INSERT statements can become bulk loads.
type BulkInserter interface {
	// MarkWithWork is like LocalTxn.Mark, but undo also refunds the work of the statements.
	MarkWithWork() (undo func())
	// Evaluate computes rows without changing the transaction. It also returns the last value that
	// they took from each sequence.
	Evaluate(rows [][]expr.Expr, from *VolatileSource) ([][]value.Datum, []tx.Drawn, error)
}

// insertSeries is the series of plain inserts with which the open transaction currently ends.
type insertSeries struct {
	// While its statements run normally:
	local  LocalTxn // the state that undo belongs to; a replay replaces it
	undo   func()
	before txnBuffer // the buffer when the series began; only its counters and lengths are valid
	ran    []seriesInsert
	bytes  int  // estimated size of the statements
	pinned bool // it cannot be bulk-loaded

	// Afterwards:
	tables []*bulkRows
	size   int64
}

// seriesInsert is a statement of a series.
type seriesInsert struct {
	*sql.Insert
	from *VolatileSource // supplied its sequence values; nil unless it has run
}

// bulkRows holds the rows of a series for one table.
type bulkRows struct {
	def     *catalog.Relation
	copy    string // a COPY statement for the columns
	columns []int
	cols    []*value.Vec
}

// plainInsert returns the statement if it only inserts a list of rows into a table.
func plainInsert(stmt sql.Statement) *sql.Insert {
	st, ok := stmt.(*sql.Insert)
	if !ok || st.Kind != catalog.Table || st.Rows == nil || st.Conflict != nil ||
		st.Returning != nil || len(st.Parts) > 0 || st.Sets || st.Routines ||
		st.Through != nil || catalog.IsTemporary(st.Target) {
		return nil
	}
	return st
}

// insertBytes estimates the size of a statement as validators receive it.
func insertBytes(text string, args []value.Datum) int {
	const literalBytes = 16 // a number, or the quotes and the cast of a string
	n := len(text)
	for i := range args {
		n += literalBytes + args[i].VarBytes()
	}
	return n
}

// exceedsTxn reports whether a plain insert of the given size brings a transaction that has used
// the given work close to one of its limits.
func (q *txnBuffer) exceedsTxn(state State, st *sql.Insert, bytes int, work uint64) bool {
	return q.size+bytes > q.Limits.HeaderBytes-headerReserve ||
		q.operations > q.Limits.Operations*3/4 ||
		work+uint64(len(st.Rows))*insertRowWork(state, st.Target) > q.Limits.Work*3/4
}

// insertInSeries executes a plain insert of an open transaction, by run unless its rows are kept
// for a bulk load. force starts that at once, if it is possible. If stale is set, the statement has
// not been executed, and must be bound again.
func (s *session) insertInSeries(
	ctx context.Context, st *sql.Insert, bytes int, force bool, out pgwire.RowWriter,
	run func() (string, error),
) (tag string, stale bool, err error) {
	local, err := s.txn.localTxn(ctx)
	if err != nil {
		return "", false, err
	}
	t, ok := local.(BulkInserter)
	if _, sends := s.bulkSender(); !ok || !sends || s.insertsByColumn(local, st) {
		tag, err = run()
		return tag, false, err
	}
	series, q := &s.txn.series, &s.txn.Buffer
	if series.local != local && series.tables == nil {
		*series = insertSeries{local: local, undo: t.MarkWithWork(), before: *q}
	}
	series.bytes += bytes
	long := series.bytes >= minBulkSeriesBytes || len(series.ran) >= minBulkSeriesStatements
	full := long && (q.exceedsTxn(local, st, bytes, local.Work()) || local.Size() > maxSeriesWrites)
	switch tag = commandTag(st, int64(len(st.Rows))); {
	case series.tables != nil:
		if kept, err := s.keepRows(ctx, t, series, seriesInsert{Insert: st}); kept || err != nil {
			return tag, false, err
		}
		return "", true, s.endSeries(ctx, out)
	case !series.pinned && (force || full) && !s.txn.needsSteps():
		if kept, err := s.convertSeries(ctx, t, st); kept || err != nil {
			return tag, false, err
		}
		series.pinned, series.ran = true, nil
	}
	if tag, err = run(); err == nil && !series.pinned {
		series.ran = append(series.ran, seriesInsert{st, q.Statements[len(q.Statements)-1].Volatile})
	}
	return tag, false, err
}

// convertSeries replaces the statements of the series by their rows, and adds those of next. It
// changes nothing if one of them cannot be bulk-loaded.
func (s *session) convertSeries(
	ctx context.Context, t BulkInserter, next *sql.Insert,
) (bool, error) {
	old, rows, last := &s.txn.series, insertSeries{}, s.lastValues
	for _, st := range append(old.ran, seriesInsert{Insert: next}) {
		if kept, err := s.keepRows(ctx, t, &rows, st); !kept || err != nil {
			s.lastValues = last
			s.txn.seriesMemory.Release()
			return false, err
		}
	}
	old.undo()
	s.txn.Buffer.truncate(&old.before)
	s.txn.series = rows
	return true, nil
}

// truncate removes the statements that were added since the buffer was copied to before.
func (q *txnBuffer) truncate(before *txnBuffer) {
	q.Statements = slices.Clone(q.Statements[:len(before.Statements)])
	q.size, q.operations, q.lastSize, q.tokens = before.size, before.operations, before.lastSize,
		before.tokens
}

// keepRows adds the rows of a statement to a series. It reports false if they cannot be computed or
// loaded. The statement must then run normally, which also reports its error, if it has one.
func (s *session) keepRows(
	ctx context.Context, t BulkInserter, series *insertSeries, st seriesInsert,
) (bool, error) {
	at := slices.IndexFunc(series.tables, func(r *bulkRows) bool { return r.def.ID == st.Target })
	var into *bulkRows
	if at >= 0 {
		into = series.tables[at]
	} else if into = newBulkRows(s.txn.Local.Catalog(), st.Target); into == nil {
		return false, nil
	} else if l, _ := s.loadFor(ctx, into); l == nil {
		return false, nil
	}
	rows, err := s.evaluateRows(ctx, t, st)
	if rows == nil {
		return false, err
	}
	if at < 0 {
		series.tables = append(series.tables, into)
	}
	for _, r := range rows {
		for i, c := range into.columns {
			into.cols[i].AppendDatum(r[c])
			series.size += 8 + int64(r[c].VarBytes())
		}
	}
	return true, s.txn.seriesMemory.resizeWithin(s.txn.nodeMemory, series.size, maxBulkRowBytes)
}

// evaluateRows returns the rows of a statement, or nil if computing them is rejected.
func (s *session) evaluateRows(
	ctx context.Context, t BulkInserter, st seriesInsert,
) ([][]value.Datum, error) {
	from := s.newVolatileSource(st.Insert)
	if st.from != nil { // nextval and currval must repeat their values: other rows may refer to them
		from = st.from.rewoundCopy()
	}
	from.TxnID = nil // validators do not repeat the random values
	for {
		rows, drawn, err := t.Evaluate(st.Rows, from)
		if tx.AsReject(err) == nil {
			s.recordLastValues(drawn)
			return rows, err
		}
		if more, err := from.Refill(ctx, s.Lease); !more {
			return nil, err
		}
	}
}

// rewoundCopy returns a source that repeats the values of d without changing d.
func (d *VolatileSource) rewoundCopy() *VolatileSource {
	out := *d
	out.order, out.sequences = slices.Clone(d.order), map[uint32]*sequenceValues{}
	for id, s := range d.sequences {
		out.sequences[id] = &sequenceValues{ranges: slices.Clone(s.ranges), step: s.step}
	}
	return &out
}

// newBulkRows returns an empty bulkRows for a table, or nil if it has no columns to load.
func newBulkRows(cat *catalog.Catalog, table uint32) *bulkRows {
	r := &bulkRows{def: cat.ByID(table)}
	if r.columns = insertableColumns(r.def); len(r.columns) == 0 {
		return nil
	}
	for _, at := range r.columns {
		r.cols = append(r.cols, value.NewVec(r.def.Columns[at].Type, 0))
	}
	r.copy = "COPY " + qualifiedName(cat, r.def) + " " + pgcatalog.Columns(r.def, r.columns) +
		" FROM STDIN"
	return r
}

// loadFor returns a bulk load for the rows, or nil if none is possible.
func (s *session) loadFor(ctx context.Context, r *bulkRows) (*bulkLoad, error) {
	stmt, err := s.bindText(s.txn.Local, r.copy)
	if err != nil {
		return nil, err
	}
	return s.prepareBulkLoad(ctx, stmt.(*sql.Copy))
}

// endSeries ends the series of inserts. If it holds rows, it loads and attaches them, those of
// referenced tables first. Everything that reads or extends the transaction must call it before.
func (s *session) endSeries(ctx context.Context, out pgwire.RowWriter) error {
	tables := s.txn.series.tables
	s.txn.series = insertSeries{}
	defer s.txn.seriesMemory.Release()
	for len(tables) > 0 && s.status == pgwire.TxBlock {
		at := max(0, slices.IndexFunc(tables, func(r *bulkRows) bool { return !r.refersTo(tables) }))
		if err := s.loadRows(ctx, tables[at], out); err != nil {
			return err
		}
		tables = slices.Delete(tables, at, at+1)
	}
	return nil
}

// refersTo reports whether the table has a foreign key to another one of the list.
func (r *bulkRows) refersTo(list []*bulkRows) bool {
	return slices.ContainsFunc(list, func(o *bulkRows) bool {
		return o != r && hasReference(r.def, o.def.ID)
	})
}

func hasReference(def *catalog.Relation, parent uint32) bool {
	return slices.ContainsFunc(def.References,
		func(ref catalog.Reference) bool { return ref.Parent == parent })
}

// loadRows loads the rows of one table and attaches them.
func (s *session) loadRows(ctx context.Context, r *bulkRows, out pgwire.RowWriter) error {
	l, err := s.loadFor(ctx, r)
	if err != nil {
		return err
	}
	if l == nil { // a concurrent transaction has changed the table
		return tx.ShownDiffers()
	}
	return s.finishLoad(ctx, l, l.addColumns(r.cols, r.cols[0].Len()), out)
}

// endsSeries reports whether a statement needs the rows of the series to be in their tables. The
// statements that end a transaction or roll it back deal with the series themselves.
func endsSeries(stmt sql.Statement) bool {
	switch st := stmt.(type) {
	case *sql.Commit, *sql.Rollback:
		return false
	case *sql.Savepoint:
		return st.Do != sql.SavepointRollback
	}
	return plainInsert(stmt) == nil
}

// discardSeries forgets the series, whose statements are being rolled back.
func (txn *transaction) discardSeries() {
	txn.series = insertSeries{}
	txn.seriesMemory.Release()
}

// writeInTxn executes a statement in modeOptimistic.
func (p *prepared) writeInTxn(
	ctx context.Context, b *bound, args []value.Datum, out pgwire.RowWriter,
) (string, error) {
	run := func() (string, error) { return p.write(ctx, (*session).writeOptimistic, b, args, out) }
	st := plainInsert(b.stmt)
	if st == nil {
		if p.s.txn.series.tables == nil {
			p.s.txn.discardSeries()
			return run()
		}
		// It was a plain insert only before it was bound again.
		if err := p.s.endSeries(ctx, out); err != nil {
			return "", err
		}
		return p.run(ctx, args, out)
	}
	// A row may refer to one in a later part of its statement.
	force := p.partial && hasReference(b.state.Catalog().ByID(st.Target), st.Target)
	tag, stale, err := p.s.insertInSeries(ctx, st, insertBytes(p.raw.Text, args), force, out, run)
	if stale && err == nil {
		return p.run(ctx, args, out)
	}
	return tag, err
}
