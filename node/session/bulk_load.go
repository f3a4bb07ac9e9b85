package session

import (
	"context"
	"errors"
	"fmt"
	"time"

	"weir/app/dml"
	"weir/app/table"
	"weir/app/tx"
	"weir/node/pgwire"
	"weir/node/pgwire/format"
	"weir/stream/sql"
	"weir/stream/value"
)

// This file implements bulk loads, whose rows come from a COPY, a series of inserts or a query.
//
// The rows are sent in parts, each in its own transaction. Validators stage the parts (see
// app/dml). Finally the session executes COPY t FROM 'load:...', which attaches them atomically.
//
// The client is read only as fast as parts are committed, so memory use does not grow with the
// data. The first error ends the load and drops it. If the node fails, it drops the load when it
// restarts, and otherwise the load expires.
//
// Rows must never be visible before they are attached, and the node must not retain rows that it
// has sent.

const (
	// maxPartsInFlight is the number of parts of a load that may be uncommitted at a time.
	maxPartsInFlight = 2
	// maxPartsAlone replaces it while no other client writes, so that a block takes several parts.
	maxPartsAlone = 8
	// partBytes is the approximate maximum size of a part before compression.
	partBytes = 1 << 20
	// partReserve is the number of bytes of a transaction that are reserved for fields other than the
	// part's rows.
	partReserve = 16 << 10
	// dropWait is how long a node tries to drop an abandoned load.
	dropWait = time.Minute
)

// BulkSender is a Sender that can submit the parts of a bulk load.
type BulkSender interface {
	// Stage submits a part and returns its result once it is committed. A rejection is
	// returned as a *tx.Reject. began is the value of now() in column defaults.
	Stage(ctx context.Context, role string, p *tx.Part, began int64) (tx.OpResult, error)
	// HasOtherWriters reports whether recent blocks contained transactions other than parts of loads.
	HasOtherWriters() bool
	// NewLoadID returns the ID for a load that this node begins.
	NewLoadID() uint64
	// AwaitRebuild waits until, at or after the given height, the indexes of a table have been
	// backfilled, and with views those over it too, or until ctx ends.
	AwaitRebuild(ctx context.Context, table uint32, views bool, height int64)
	// AwaitLoad waits until, at or after the given height, a load is not being appended to a stream.
	// It returns the number of rows that the load then has, which is 0 if it does not exist.
	AwaitLoad(ctx context.Context, load uint64, height int64) (rows int64, err error)
}

// bulkLoad is a bulk load in progress.
type bulkLoad struct {
	// Height is the height of the last block that committed a part.
	Height int64
	// Rows is the number of rows sent so far.
	Rows int64
	// LastValues holds the last value that defaults have taken from each sequence.
	LastValues []tx.Drawn

	ctx        context.Context
	to         BulkSender
	role       string
	began      int64
	limits     tx.Limits
	target     *bulkTarget
	id         uint64
	checkLarge func() error // called once the load exceeds table.StatementRows

	pace     partSizer
	cols     []*value.Vec // the rows of the next part
	lines    []int32      // the line number of each of those rows, relative to first
	first    int
	hasLines bool // the rows come from a client, whose errors name their lines
	inFlight []bulkPart
	staged   bool      // at least one part has been committed
	attached bool      // to a stream, by a transaction that is about to commit
	stagedAt time.Time // when a transaction has last added rows for a stream
}

// bulkPart is a part that is in flight.
type bulkPart struct {
	done  chan partResult
	first int
	lines []int32
}

type partResult struct {
	tx.OpResult
	took time.Duration
	err  error
}

// lineError is the error of a row, with the line of the COPY data at which the row ends.
type lineError struct {
	Line int
	Err  error
}

func (e *lineError) Error() string { return fmt.Sprintf("line %d: %v", e.Line, e.Err) }
func (e *lineError) Unwrap() error { return e.Err }

// newBulkLoad starts a load for a role. checkLarge is called when the load grows beyond the number
// of rows that a non-empty table accepts, and can refuse it.
func newBulkLoad(
	ctx context.Context, to BulkSender, role string, t *bulkTarget, began int64, lim tx.Limits,
	checkLarge func() error,
) *bulkLoad {
	l := &bulkLoad{
		ctx: ctx, to: to, role: role, began: began, limits: lim, target: t, checkLarge: checkLarge,
		id: to.NewLoadID(), pace: partSizer{rows: min(minPartRows, maxPartRows(t.Def, lim))},
	}
	l.cols = make([]*value.Vec, len(t.types))
	for i, at := range t.payloadIndex {
		l.cols[at] = value.NewVec(t.types[i], 0)
	}
	return l
}

// Copy adds the data of a COPY. keep is its copyFilter, head is the data that the session has
// already read, and more returns the rest.
func (l *bulkLoad) Copy(
	f pgwire.CopyFormat, keep func([]*string) (bool, error), head []byte, more pgwire.CopyData,
) error {
	n := len(l.target.columns) - len(l.target.Fill)
	parsed := make([]*value.Vec, n)
	for i := range parsed {
		parsed[i] = l.cols[l.target.payloadIndex[i]]
	}
	l.hasLines = true
	rows := format.NewCopyStream(f, l.target.columns[:n], parsed)
	rows.Settings, rows.Keep = l.target.Settings, keep
	return readCopy(rows, head, more, func() error { return l.add(l.target.Fill, rows.Line) })
}

// readCopy parses head and then the rest of the data, and calls add after each row.
func readCopy(rows *format.CopyStream, head []byte, more pgwire.CopyData, add func() error) error {
	for last := false; ; {
		if err := rows.Read(head, last, add); err != nil {
			if _, ok := errors.AsType[*lineError](err); !ok && !isAbort(err) {
				err = &lineError{rows.Line, err}
			}
			return err
		}
		if last {
			return nil
		}
		var err error
		if head, err = more(); errors.Is(err, pgwire.ErrCopyDone) {
			last = true
		} else if err != nil {
			return err
		}
	}
}

// isAbort reports whether an error was caused by something other than an invalid row.
func isAbort(err error) bool {
	_, bad := errors.AsType[*value.Error](err)
	_, wrong := errors.AsType[*pgwire.Error](err)
	return !bad && !wrong
}

// addColumns adds n rows, given as the columns of the target.
func (l *bulkLoad) addColumns(cols []*value.Vec, n int) error {
	vals := make([]value.Datum, len(cols))
	for r := range n {
		for i, v := range cols {
			vals[i] = v.Datum(r)
		}
		if err := l.add(vals, 0); err != nil {
			return err
		}
	}
	return nil
}

// add completes a row with the values of its last columns, and sends the part if it is full.
func (l *bulkLoad) add(vals []value.Datum, line int) error {
	for i, at := range l.target.payloadIndex[len(l.cols)-len(vals):] {
		l.cols[at].AppendDatum(vals[i])
	}
	size := 0
	for _, v := range l.cols {
		size += 8*v.Len() + len(v.Bytes)
	}
	if len(l.lines) == 0 {
		l.first = line
	}
	l.lines = append(l.lines, int32(line-l.first))
	if size < partBytes && len(l.lines) < l.pace.rows {
		return nil
	}
	return l.flush()
}

// flush sends the buffered rows.
func (l *bulkLoad) flush() error {
	n := len(l.lines)
	if n == 0 {
		return nil
	}
	if err := l.send(l.cols, l.lines); err != nil {
		return err
	}
	l.lines = make([]int32, 0, n+n/8) // the next part will be much like this one
	for _, v := range l.cols {
		if cap(v.Bytes) > 2*len(v.Bytes) { // or every column could keep the memory of a whole part
			v.Bytes = nil
		}
		v.Reset()
	}
	if l.checkLarge != nil && l.Rows > table.StatementRows {
		if err := l.checkLarge(); err != nil {
			return err
		}
		l.checkLarge = nil
	}
	return nil
}

// send sends rows as one part, or splits them recursively if they are too large for one.
func (l *bulkLoad) send(cols []*value.Vec, lines []int32) error {
	p, n := l.target.part, len(lines)
	p.Load, p.First, p.Rows = l.id, uint64(l.Rows)+1, uint32(n)
	p.Payload = tx.RowFormat(l.limits.Rules).Payload(tx.AcceptedNumbers(l.limits.Rules, cols), n)
	long := len(p.Payload) > int(l.limits.RawPayload)
	if !long {
		p.Pack()
	}
	if (long || len(p.Payload) > l.limits.TxBytes-partReserve-len(p.Table)) && n > 1 {
		for _, half := range [2][2]int{{0, n / 2}, {n / 2, n}} {
			some := make([]*value.Vec, len(cols))
			for i, v := range cols {
				some[i] = v.Slice(half[0], half[1])
			}
			if err := l.send(some, lines[half[0]:half[1]]); err != nil {
				return err
			}
		}
		return nil
	}
	for len(l.inFlight) >= l.window() {
		if err := l.await(); err != nil {
			return err
		}
	}
	one := bulkPart{make(chan partResult, 1), l.first, lines}
	go func() {
		begun := time.Now()
		result, err := l.to.Stage(l.ctx, l.role, &p, l.began)
		one.done <- partResult{result, time.Since(begun), err}
	}()
	l.inFlight, l.Rows = append(l.inFlight, one), l.Rows+int64(n)
	return nil
}

// window returns the number of parts that may be in flight.
func (l *bulkLoad) window() int {
	switch {
	case l.target.sequential:
		return 1
	case !l.staged || l.to.HasOtherWriters():
		return maxPartsInFlight
	}
	return maxPartsAlone
}

// await waits for the oldest part in flight.
func (l *bulkLoad) await() error {
	one := l.inFlight[0]
	l.inFlight = l.inFlight[1:]
	done := <-one.done
	if l.Height = max(l.Height, done.Height); done.Drawn != nil {
		l.LastValues = done.Drawn
	}
	l.pace.observe(done.took, l.to.HasOtherWriters(), maxPartRows(l.target.Def, l.limits))
	err := done.err
	if rej := tx.AsReject(err); l.hasLines && rej != nil && rej.Row > 0 &&
		int(rej.Row) <= len(one.lines) {
		return &lineError{one.first + int(one.lines[rej.Row-1]), err}
	}
	l.staged = l.staged || err == nil
	return err
}

// finish sends the remaining rows and waits until all parts are committed.
func (l *bulkLoad) finish() error {
	err := l.flush()
	for err == nil && len(l.inFlight) > 0 {
		err = l.await()
	}
	if err != nil {
		return err
	}
	// The part that follows the expiry of a load begins it again, without the earlier rows.
	rows, err := l.to.AwaitLoad(l.ctx, l.id, l.Height)
	if err == nil && rows != l.Rows {
		return errLoadExpired
	}
	return err
}

var errLoadExpired = &pgwire.Error{
	SQLState: "55000", Message: "the first rows have expired before the last ones arrived",
	Hint: "Send the rows again without long pauses, or use weir load.",
}

// finishLoad sends the remaining rows of a load and attaches it, unless adding its rows has failed
// with err. If anything fails, it drops the load.
func (s *session) finishLoad(
	ctx context.Context, l *bulkLoad, err error, out pgwire.RowWriter,
) error {
	if err == nil {
		err = l.finish()
	}
	s.Sequences.DiscardForTable(l.target.Def)
	s.recordLastValues(l.LastValues)
	if s.lastWrite = max(s.lastWrite, l.Height); err == nil {
		j := &job{s: s, to: l.to, id: l.id, def: l.target.Def, into: l.target.Into, opened: true}
		err = j.attachOrMerge(ctx, l.Rows, l.target.part.Relation != 0, out, func() error {
			return s.attachLoad(ctx, l, bufferedStatement{Text: j.statement(0)}, out)
		})
	}
	if err != nil {
		l.Drop()
	}
	return err
}

// attachLoad executes the statement that attaches a load, in the open transaction if there is one.
// Unlike job.attach, it leaves that transaction on its snapshot: the rows depend on no state.
func (s *session) attachLoad(
	ctx context.Context, l *bulkLoad, one bufferedStatement, out pgwire.RowWriter,
) error {
	if s.inOptimisticTxn() {
		if err := s.txn.ImportLoad(ctx, l.id, l.Drop); err != nil {
			return err
		}
		_, err := s.runInTxn(ctx, one, &sql.Attach{}, out)
		return err
	}
	done, err := s.send(ctx, Write{
		Statements: []string{one.Text}, IgnoreCounts: true,
		LocalRun: &LocalRun{Digests: [][]byte{nil}, Work: l.Work()},
	})
	if err != nil {
		return err
	}
	return sendNotices(done.Notices, out)
}

// Work returns an upper bound on the work of that statement. A small load is inserted row by row.
// For a large one, only the parents of its foreign keys are checked.
func (l *bulkLoad) Work() uint64 {
	if l.Rows > table.StatementRows {
		parents := len(l.target.Def.References) * (dml.MaxParents + 1)
		return min(uint64(parents*dml.ParentWork), l.limits.Work)
	}
	perRow := 16 + 8*len(l.target.Def.Uniques) + 8*len(l.target.Def.References)
	return uint64(l.Rows) * uint64(perRow)
}

// Drop discards a failed load in the background. It first waits for the parts in flight, because a
// part that committed later would start the load again.
func (l *bulkLoad) Drop() {
	go func() {
		for len(l.inFlight) > 0 {
			_ = l.await() // the session already has an error
		}
		if l.staged || l.ctx.Err() != nil { // a cancelled part may have been committed
			DropLoad(context.WithoutCancel(l.ctx), l.to, l.role, l.id)
		}
	}()
}

// DropLoad drops a load of a role. If that fails, the load expires.
func DropLoad(ctx context.Context, to BulkSender, role string, id uint64) {
	ctx, cancel := context.WithTimeout(ctx, dropWait)
	defer cancel()
	_, _ = to.Stage(ctx, role, &tx.Part{Load: id}, 0)
}
