package execute

import (
	"bytes"
	"slices"

	"weir/app/dml"
	"weir/app/replicated"
	"weir/app/tx"
	"weir/app/units"
	"weir/internal/canon"
	"weir/internal/invariant"
	"weir/ledger"
	"weir/protocol/feature"
	"weir/stream/catalog"
	"weir/stream/row"
	"weir/stream/state"
	"weir/stream/value"
)

// A period with too many rows for one block is copied over several, and so are too many
// adjustments. The script decides everything else, and leaves a periodCopy for each of the two. The
// blocks that follow must look like one:
//
//   - A change log has the former entry of each row of the source that is written, and the source's
//     tree outlives its view. So the rows are those that the script would have read.
//   - The table that is filled and all views above it have Status.Loading.
//   - The period is listed as closed with its last closed rows.

// periodCopyRows is the number of the source's rows that a block reads for a periodCopy.
const periodCopyRows = 25_000

// periodCopy is stored in the meta unit, under the id of the table that it fills.
type periodCopy struct {
	table, periods uint32
	source         *catalog.Relation // a view, as the script has found it
	log            uint64            // the storage id of the change log
	settles        bool              // it copies adjustments, and leaves periods as it is
	listed         []byte            // the row for periods, whose first column is the period
	only           []string          // the keys of the periods to copy, ascending; nil for all
	cursor         []byte            // the last key that was read
	rows, limit    int64             // copied so far; to be read in the next step
}

// keyOf returns a key that consists of one value, or begins with it.
func keyOf(d value.Datum) string { return string(row.AppendKeyDatums(nil, []value.Datum{d})) }

func (c *periodCopy) logUnit() ledger.Unit {
	return units.ChangeLog(&catalog.Relation{Storage: c.log}, 0)
}

func (c *periodCopy) save(meta *replicated.Overlay) {
	b := canon.AppendUvarint(canon.AppendU32(nil, c.periods), c.log)
	b = canon.AppendString(canon.AppendString(b, c.listed), c.cursor)
	b = canon.AppendVarint(canon.AppendVarint(b, c.rows), c.limit)
	b = canon.AppendUvarint(canon.AppendBool(b, c.settles), uint64(len(c.only)))
	for _, period := range c.only {
		b = canon.AppendString(b, period)
	}
	meta.Set(units.PeriodCopyKey(c.table), catalog.AppendDefinition(b, c.source))
}

// periodCopies returns those that are in progress, in the order of their tables. It is not metered.
func (b *blockState) periodCopies() (all []*periodCopy) {
	if !b.copying {
		return nil
	}
	budget := b.s.Budget
	b.s.Budget = nil
	defer func() { b.s.Budget = budget }()
	for _, key := range b.meta.Keys(units.PeriodCopyKeys) {
		rd := canon.NewReader(b.meta.Get(key))
		c := &periodCopy{table: canon.NewReader(key[len(units.PeriodCopyKeys):]).U32()}
		c.periods, c.log = rd.U32(), rd.Uvarint()
		c.listed, c.cursor = slices.Clone(rd.Bytes()), slices.Clone(rd.Bytes())
		c.rows, c.limit, c.settles = rd.Varint(), rd.Varint(), rd.Bool()
		for range rd.Uvarint() {
			c.only = append(c.only, string(rd.Bytes()))
		}
		var err error
		c.source, err = catalog.DecodeDefinition(rd.Take(rd.Len()))
		invariant.Check(rd.Err() == nil && err == nil, "the copy into %d is broken: %v", c.table, err)
		all = append(all, c)
	}
	return all
}

// findPeriodCopies sets b.copying at the start of a block.
func (b *blockState) findPeriodCopies() {
	b.copying = b.x.Rules.Supports(feature.FinalPeriods) && len(b.meta.Keys(units.PeriodCopyKeys)) > 0
}

// isCopyingInto reports whether a table has yet to receive rows of a period.
func (b *blockState) isCopyingInto(table uint32) bool {
	return slices.ContainsFunc(b.periodCopies(), func(c *periodCopy) bool { return c.table == table })
}

// logForCopies returns the writes that record the rows of a tree before they change.
func (b *blockState) logForCopies(rows ledger.Unit, net []state.Change) (writes []ledger.Write) {
	for _, c := range b.periodCopies() {
		if units.RowsOf(c.source) != rows {
			continue
		}
		var keys, unlogged [][]byte
		for _, change := range net {
			if bytes.Compare(change.Key, c.cursor) > 0 {
				keys = append(keys, change.Key)
			}
		}
		w := ledger.Write{Unit: c.logUnit()}
		b.ledger.Reader(w.Unit).ProbeSorted(keys, func(i int, logged []byte) {
			if logged == nil {
				unlogged = append(unlogged, keys[i])
			}
		})
		b.ledger.Reader(rows).ProbeSorted(unlogged, func(i int, entry []byte) {
			w.Changes = state.AppendChange(w.Changes, unlogged[i], dml.Logged(slices.Clone(entry)))
		})
		writes = append(writes, w)
	}
	return writes
}

// dropRows drops the tree of a relation's rows, unless a copy still reads it.
func (b *blockState) dropRows(def *catalog.Relation) {
	reads := func(c *periodCopy) bool { return units.RowsOf(c.source) == units.RowsOf(def) }
	if !slices.ContainsFunc(b.periodCopies(), reads) {
		b.ledger.Drop(units.RowsOf(def))
	}
}

// copyPeriods advances one of the copies. They take turns, and share the work of the proposals.
func (b *blockExecutor) copyPeriods() {
	all := b.periodCopies()
	if b.appending = b.appending || all != nil; all == nil {
		return
	}
	for _, c := range all {
		b.setLoading(c.table, true)
	}
	if b.proposalWork >= int64(b.x.Params.BlockWork/8) {
		return
	}
	c := all[b.height%int64(len(all))]
	done := b.x.Relations[c.table] == nil || b.x.Relations[c.periods] == nil
	if !done {
		done = b.stepCopy(c)
	}
	if !done {
		c.save(b.meta)
		return
	}
	b.meta.Set(units.PeriodCopyKey(c.table), nil)
	b.setLoading(c.table, false)
	b.ledger.Drop(c.logUnit())
	if id := c.source.ID; b.x.Relations[id] == nil || b.x.RowsOf(id) != units.RowsOf(c.source) {
		b.dropRows(c.source)
	}
}

// stepCopy copies the next rows, and reports whether they were the last.
func (b *blockExecutor) stepCopy(c *periodCopy) (done bool) {
	b.flush() // the log must be complete
	entries, last, more := dml.ReadSnapshot(
		replicated.NewOverlay(b.ledger.Reader(units.RowsOf(c.source))),
		replicated.NewOverlay(b.ledger.Reader(c.logUnit())), c.cursor, int(c.limit))
	periods := b.relation(c.periods)
	listed := row.DecodePrefix(typesOf(periods), c.listed)
	rows := c.selectRows(entries, listed[0], periods.Columns[0].Name, b.relation(c.table))
	if b.insertRows(c.table, rows) == nil {
		c.rows, c.limit = c.rows+int64(len(rows)), min(2*c.limit, periodCopyRows)
	} else if c.limit > 1 { // they need more work than a block has
		c.limit /= 2
		return false
	} // a row that no table can hold remains an adjustment
	if c.cursor = last; more || c.settles {
		return !more
	}
	all := make([]value.Datum, len(periods.Columns))
	copy(all, listed)
	all[columnNamed(periods, "row_count")] = value.NewInt8(c.rows)
	return b.insertRows(c.periods, [][]value.Datum{all}) == nil
}

// selectRows returns the rows to copy among some entries of the source, with the columns of the
// table into which they go. period is the one that is being closed, and column has such values.
func (c *periodCopy) selectRows(
	entries [][]byte, period value.Datum, column string, into *catalog.Relation,
) (rows [][]value.Datum) {
	at, from := columnNamed(c.source, column), make([]int, len(into.Columns))
	for i, col := range into.Columns {
		from[i] = columnNamed(c.source, col.Name)
	}
	types := typesOf(c.source)
	change, with := columnNamed(into, "row_change"), columnNamed(into, "settled_with")
	for _, entry := range entries {
		_, vals, err := row.DecodeEntry(types, entry)
		invariant.Check(err == nil, "a row of view %d is broken: %v", c.source.ID, err)
		if _, found := slices.BinarySearch(c.only, keyOf(vals[at])); !found && c.only != nil {
			continue
		}
		out := make([]value.Datum, len(from))
		for i := range out {
			switch {
			case c.settles && i == with:
				out[i] = period
			case from[i] < 0 || into.Columns[i].Hidden:
			case c.settles && i == change: // the view has a sum, and thus a wider type
				out[i] = value.NewInt(value.Int4, vals[from[i]].I)
			default:
				out[i] = vals[from[i]]
			}
		}
		rows = append(rows, out)
	}
	return rows
}

func typesOf(def *catalog.Relation) (types []value.Type) {
	for _, c := range def.Columns {
		types = append(types, c.Type)
	}
	return types
}

func columnNamed(def *catalog.Relation, name string) int {
	return slices.IndexFunc(def.Columns, func(c catalog.Column) bool {
		return c.Name == name && !c.Hidden
	})
}

// insertRows inserts into a table without triggers, as a transaction of its own.
func (b *blockExecutor) insertRows(table uint32, rows [][]value.Datum) *tx.Reject {
	return b.runProposal(int64(b.x.Params.BlockWork), func(*tx.Tx) (effect, *tx.Reject) {
		change := dml.Open(b.s, b.s.Relation(table), b.s.Budget, false)
		if rej := change.Writer().InsertRows(rows, nil, nil); rej != nil {
			return nil, rej
		}
		return dmlEffect{Change: change}, change.Done()
	})
}
