package postgres

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/jackc/pglogrepl"

	"weir/client"
	"weir/stream/row"
	"weir/stream/value"
)

const (
	// maxBatchBytes and maxBatchRows are the sizes beyond which a Weir transaction is sent. They leave
	// space for the changes of one more replication message.
	maxBatchBytes = 400 << 10
	maxBatchRows  = client.MaxBatchRows - 2
	// positionBytes is the overhead that each table adds to a Weir transaction, including its
	// position.
	positionBytes = 600
	// MaxTables is the maximum number of tables per source. It is limited because a single transaction
	// may change all of them.
	MaxTables = 500
)

// change is an upsert or deletion of one row.
type change struct {
	t    *table
	op   row.Op
	vals []value.Datum
	// missing lists the columns that the database omitted because they are unchanged TOAST values.
	// They are taken from the row that has the key of base.
	missing []int
	base    []value.Datum
	bytes   int // upper bound of the encoded size
}

// rowBytes returns an upper bound for any encoding of a row.
func rowBytes(vals []value.Datum) (n int) {
	for _, v := range vals {
		n += len(v.S) + 9
		switch v.Kind {
		case value.Numeric, value.Interval:
			n += 16 + v.D.WideBytes()
		}
	}
	return n
}

// changeSet is a list of changes, and the tables whose positions advance with them.
type changeSet struct {
	changes []*change
	bytes   int
	touched []*table
}

// add appends a change to the current transaction. Until an incomplete row is completed, it counts
// as the largest possible row.
func (s *session) add(c *change) {
	c.bytes = rowBytes(c.vals)
	if c.missing != nil || c.op != row.OpDelete && c.t.growsByGenerated {
		c.bytes = max(c.bytes, row.MaxRowBytes)
	}
	s.open.changes, s.incomplete = append(s.open.changes, c), append(s.incomplete, c)
	s.open.bytes += c.bytes
	s.open.touch(c.t)
}

func (p *changeSet) touch(t *table) {
	if !slices.Contains(p.touched, t) {
		p.touched = append(p.touched, t)
		p.bytes += positionBytes
	}
}

// full reports whether the change sets together exceed the limits of a Weir transaction.
func full(sets ...*changeSet) bool {
	bytes, rows := 0, 0
	for _, p := range sets {
		bytes, rows = bytes+p.bytes, rows+len(p.changes)
	}
	return bytes > maxBatchBytes || rows > maxBatchRows
}

// batch holds the changes that have been read but not committed to the network: those of complete
// PostgreSQL transactions (done), and those of the current one (open).
type batch struct {
	done      changeSet
	open      changeSet
	first     time.Time     // when the first transaction in done arrived
	end       pglogrepl.LSN // end of the last transaction in done
	final     pglogrepl.LSN // commit LSN of the current transaction; 0 if there is none
	confirmed pglogrepl.LSN // LSN up to which all changes are in the network
	// height is the block in which the last write was committed.
	height int64
	// incomplete holds the latest changes, which complete has not processed. unsent holds the rows
	// of the earlier ones by table.id.
	incomplete []*change
	unsent     map[string][]value.Datum
	net        netChanges
}

// begin handles the start of a PostgreSQL transaction.
func (s *session) begin(final pglogrepl.LSN) {
	s.final = final
	for _, t := range s.tables {
		t.seen = 0
	}
}

// alreadyApplied reports whether the next change to t in the current transaction is already in the
// network, and if so counts it.
func (s *session) alreadyApplied(t *table) bool {
	if int64(s.final) < t.position.Next {
		return true
	}
	if t.seen < t.position.Rows {
		t.seen++
		s.open.touch(t) // its position must advance at the end, even if no other change follows
		return true
	}
	return false
}

// endMessage is called after the last change of a replication message. It counts the message, so
// that a transaction that is too large can be split there.
func (s *session) endMessage(ctx context.Context, t *table) error {
	t.seen++
	return s.flushIfFull(ctx)
}

// flushIfFull keeps the batch within its limits. It first sends the complete transactions, and
// then, if the current one is too large by itself and may be split, its changes so far.
func (s *session) flushIfFull(ctx context.Context) error {
	return s.makeSpace(ctx, &changeSet{})
}

// makeSpace is like flushIfFull, but also leaves space for further changes.
func (s *session) makeSpace(ctx context.Context, further *changeSet) error {
	if !full(&s.done, &s.open, further) {
		return nil
	}
	if err := s.complete(ctx); err != nil || !full(&s.done, &s.open, further) {
		return err
	}
	if err := s.send(ctx); err != nil || !full(&s.open, further) || len(s.open.changes) == 0 {
		return err
	}
	if !s.split {
		return tooLarge(s.open.touched)
	}
	touched := s.open.touched
	err := s.write(ctx, &s.open, func(t *table) (int64, int64) {
		return t.position.Next, max(t.seen, t.position.Rows)
	})
	// These tables' positions must advance again when the transaction ends.
	s.open, s.unsent = changeSet{touched: touched, bytes: positionBytes * len(touched)}, nil
	return err
}

// tooLarge refuses a transaction that cannot be applied atomically.
func tooLarge(tables []*table) error {
	return fmt.Errorf("a transaction that changes %s is too large to be applied atomically. "+
		"Add the option split to the address if readers may see such a transaction in part",
		describeTables(tables))
}

// commit handles the end of the current PostgreSQL transaction.
func (s *session) commit(ctx context.Context, end pglogrepl.LSN) error {
	if err := s.addNetChanges(ctx); err != nil {
		return err
	}
	if err := s.flushIfFull(ctx); err != nil {
		return err
	}
	// Transactions are combined only up to the batch size that their tables advise.
	rows := len(s.done.changes) + len(s.open.changes)
	tooMany := func(t *table) bool { return t.w.Fitting(rows) < rows }
	if slices.ContainsFunc(s.done.touched, tooMany) || slices.ContainsFunc(s.open.touched, tooMany) {
		if err := s.send(ctx); err != nil {
			return err
		}
	}
	if len(s.open.touched) > 0 && len(s.done.touched) == 0 {
		s.first = time.Now()
	}
	s.done.changes = append(s.done.changes, s.open.changes...)
	s.done.bytes += s.open.bytes // overestimates for tables that are in both sets
	for _, t := range s.open.touched {
		s.done.touch(t)
		t.position.Rows = 0 // the count does not apply to the next transaction
	}
	s.open, s.end = changeSet{}, end
	if len(s.done.touched) == 0 {
		s.confirmed = end
	}
	return nil
}

// send commits the complete transactions to the network.
func (s *session) send(ctx context.Context) error {
	if len(s.done.touched) == 0 {
		return nil
	}
	if err := s.complete(ctx); err != nil {
		return err
	}
	err := s.write(ctx, &s.done, func(*table) (int64, int64) { return int64(s.end), 0 })
	if err != nil {
		return err
	}
	s.done, s.confirmed, s.unsent = changeSet{}, s.end, nil
	for _, c := range s.open.changes {
		s.remember(c)
	}
	return nil
}

// write commits a change set in one Weir transaction, with the new position of each table that it
// touches.
func (s *session) write(
	ctx context.Context, p *changeSet, position func(t *table) (next, applied int64),
) error {
	if err := s.awaitVisible(ctx); err != nil {
		return err
	}
	if err := s.checkLayouts(ctx, p.touched); err != nil {
		return err
	}
	parts, index := make([]client.TableChange, len(p.touched)), map[*table]int{}
	for i, t := range p.touched {
		at := t.position
		at.Next, at.Rows = position(t)
		parts[i] = client.TableChange{Writer: t.w, At: at}
		index[t] = i
	}
	for _, c := range p.changes {
		to := &parts[index[c.t]]
		if to.Cols == nil {
			to.Cols = c.t.schema.NewColumns(0)
		}
		to.Ops = append(to.Ops, c.op)
		for i, col := range to.Cols {
			col.AppendDatum(c.vals[i])
		}
	}
	receipt, err := client.ChangeTogether(parts)
	for i := 0; err != nil && i < len(p.touched); i++ {
		if altered := s.checkReplica(ctx, p.touched[i]); altered != nil {
			return altered
		}
	}
	if client.IsRowError(err) {
		return s.recompare(fmt.Errorf("the network has rejected a change: %w", err), p.touched...)
	}
	if err != nil {
		return fmt.Errorf("change %s: %w", describeTables(p.touched), err)
	}
	for i, t := range p.touched {
		t.position = parts[i].At
	}
	s.height = max(s.height, receipt.Height)
	s.dest.Committed(len(p.changes))
	return nil
}

func describeTables(tables []*table) string {
	text := "table " + tables[0].name
	if len(tables) > 1 {
		text += fmt.Sprintf(" and %d more", len(tables)-1)
	}
	return text
}
