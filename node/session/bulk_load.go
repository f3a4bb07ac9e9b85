package session

import (
	"context"
	"crypto/rand"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"time"

	"weir/app/dml"
	"weir/app/table"
	"weir/app/tx"
	"weir/node/pgwire"
	"weir/node/pgwire/format"
	"weir/stream/catalog"
	"weir/stream/value"
)

// FORMER PACKAGE bulk takes a COPY into a table that is more than one transaction can carry.
//
//	COPY data, piece by piece ─> rows, typed ─> parts ── some under way ──> validators (app/dml)
//	                                              └ the session's COPY t FROM 'load:...' ──┘
//
// The client is read only as fast as parts are taken, so memory does not grow with the data. The
// first error ends a load, and it is dropped; if its node goes away, validators do that themselves.
//
// What it must never do: show a row before it is attached; keep rows that have been sent.

const (
	// underWay is how many parts of a load are under way at a time.
	underWay = 2
	// partBytes is about how long a part is at most, before it is packed.
	partBytes = 1 << 20
	// partRoom is how many bytes of a transaction a part leaves to the rest.
	partRoom = 16 << 10
	// dropWait bounds how long a node tries to drop a load that nobody wants any more.
	dropWait = time.Minute
)

// BulkSender takes parts to the validators.
type BulkSender interface {
	// Stage returns after the block that has taken a part. A refusal is a *tx.Reject. began is what
	// now() gives in defaults.
	Stage(ctx context.Context, role string, p *tx.Part, began int64) (height int64, err error)
	// Shared reports whether the last blocks had other transactions than parts.
	Shared() bool
}

// loadBulk is a load of one session.
type loadBulk struct {
	// Height is that of the last block that has taken a part.
	Height int64
	// Rows is how many rows it has.
	Rows int64

	ctx    context.Context
	to     BulkSender
	role   string
	began  int64
	limits tx.Limits
	target *target
	id     uint64
	crowd  func() error // refuses more rows than a table takes that is not empty

	pace  pace
	cols  []*value.Vec // of the next part
	size  int          // bytes of its data
	lines []int32      // of each of its rows, behind first
	first int
	sent  []bulkPart
	taken bool // some part
}

// bulkPart is one that is under way.
type bulkPart struct {
	done  chan outcome
	first int
	lines []int32
}

type outcome struct {
	height int64
	took   time.Duration
	err    error
}

// rowError is an error of a row that ends in a line of the data.
type rowError struct {
	Line int
	Err  error
}

func (e *rowError) Error() string { return fmt.Sprintf("line %d: %v", e.Line, e.Err) }
func (e *rowError) Unwrap() error { return e.Err }

// newBulk begins a load of a role. crowd is asked before the table gets more rows than one that has
// rows already can take.
func newBulk(
	ctx context.Context, to BulkSender, role string, t *target, began int64, lim tx.Limits,
	crowd func() error,
) *loadBulk {
	var id [8]byte
	_, _ = rand.Read(id[:]) // it never fails
	l := &loadBulk{
		ctx: ctx, to: to, role: role, began: began, limits: lim, target: t, crowd: crowd,
		id: binary.BigEndian.Uint64(id[:])>>1 | 1, pace: pace{rows: leastRows},
	}
	l.begin()
	return l
}

// begin begins the next part.
func (l *loadBulk) begin() {
	l.cols, l.size, l.lines = make([]*value.Vec, len(l.target.types)), 0, nil
	for i, at := range l.target.place {
		l.cols[at] = value.NewVec(l.target.types[i], 0)
	}
}

// Copy takes the data of a COPY, of which the session has read the first already.
func (l *loadBulk) Copy(f pgwire.CopyFormat, head []byte, more pgwire.CopyData) error {
	n := len(l.target.columns) - len(l.target.Fill)
	rows := format.NewCopyStream(f, l.target.columns[:n], l.target.types[:n])
	rows.Settings = l.target.Settings
	add := func(vals []value.Datum) error { return l.add(vals, rows.Line) }
	for last := false; ; {
		if err := rows.Read(head, last, add); err != nil {
			if _, ok := errors.AsType[*rowError](err); !ok && !l.stopped(err) {
				err = &rowError{rows.Line, err}
			}
			return err
		}
		if last {
			return l.end()
		}
		var err error
		if head, err = more(); errors.Is(err, pgwire.ErrCopyDone) {
			last = true
		} else if err != nil {
			return err
		}
	}
}

// stopped reports whether an error is none of a row's.
func (l *loadBulk) stopped(err error) bool {
	_, bad := errors.AsType[*value.Error](err)
	_, wrong := errors.AsType[*pgwire.Error](err)
	return !bad && !wrong
}

// add adds a row, and sends a part that is full.
func (l *loadBulk) add(vals []value.Datum, line int) error {
	size := 0
	if len(l.target.Fill) > 0 {
		vals = slices.Concat(vals, l.target.Fill)
	}
	if l.target.Finite && slices.ContainsFunc(vals, value.Datum.HasInfinite) {
		return value.ErrInfinite
	}
	for i, d := range vals {
		l.cols[l.target.place[i]].AppendDatum(d)
		size += 8 + len(d.S)
	}
	l.size += size
	if len(l.lines) == 0 {
		l.first = line
	}
	l.lines = append(l.lines, int32(line-l.first))
	if l.size < partBytes && len(l.lines) < l.pace.rows {
		return nil
	}
	return l.flush()
}

// flush sends the rows that wait.
func (l *loadBulk) flush() error {
	n := len(l.lines)
	if n == 0 {
		return nil
	}
	if err := l.send(l.cols, l.lines); err != nil {
		return err
	}
	l.begin()
	if l.crowd != nil && l.Rows > table.StatementRows {
		if err := l.crowd(); err != nil {
			return err
		}
		l.crowd = nil
	}
	return nil
}

// send sends rows as a part, or as several if they are too long for one.
func (l *loadBulk) send(cols []*value.Vec, lines []int32) error {
	p, n := l.target.part, len(lines)
	p.Load, p.First, p.Rows = l.id, uint64(l.Rows)+1, uint32(n)
	p.Payload = tx.RowFormat(l.limits.Rules).Payload(tx.AcceptedNumbers(l.limits.Rules, cols), n)
	long := len(p.Payload) > int(l.limits.RawPayload)
	if !long {
		p.Pack()
	}
	if (long || len(p.Payload) > l.limits.TxBytes-partRoom-len(p.Table)) && n > 1 {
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
	if len(l.sent) == underWay || l.target.inTurn && len(l.sent) > 0 {
		if err := l.await(); err != nil {
			return err
		}
	}
	one := bulkPart{make(chan outcome, 1), l.first, lines}
	go func() {
		begun := time.Now()
		height, err := l.to.Stage(l.ctx, l.role, &p, l.began)
		one.done <- outcome{height, time.Since(begun), err}
	}()
	l.sent, l.Rows = append(l.sent, one), l.Rows+int64(n)
	return nil
}

// await waits for the first part that is under way.
func (l *loadBulk) await() error {
	one := l.sent[0]
	l.sent = l.sent[1:]
	done := <-one.done
	l.Height = max(l.Height, done.height)
	l.pace.took(done.took, l.to.Shared(), int(l.limits.BatchRows))
	err := done.err
	if rej := tx.AsReject(err); rej != nil && rej.Row > 0 && int(rej.Row) <= len(one.lines) {
		return &rowError{one.first + int(one.lines[rej.Row-1]), err}
	}
	l.taken = l.taken || err == nil
	return err
}

// end waits until all parts are taken.
func (l *loadBulk) end() error {
	err := l.flush()
	for err == nil && len(l.sent) > 0 {
		err = l.await()
	}
	return err
}

// Attach is the statement that gives the table the rows.
func (l *loadBulk) Attach() string {
	return fmt.Sprintf("COPY %s FROM 'load:%d'", l.target.Into, l.id)
}

// Work is what that statement does at most: it inserts few rows, and judges the parents of many.
func (l *loadBulk) Work() uint64 {
	if l.Rows > table.StatementRows {
		parents := len(l.target.Def.References) * (dml.MaxParents + 1)
		return min(uint64(parents*dml.ParentWork), l.limits.Work)
	}
	perRow := 4 + 2*len(l.target.Def.Uniques) + 2*len(l.target.Def.References)
	if l.limits.Rules.MeteredExecution {
		perRow *= 4
	}
	return uint64(l.Rows) * uint64(perRow)
}

// Table is the one that the rows are for.
func (l *loadBulk) Table() *catalog.Relation { return l.target.Def }

// Number is that of the load.
func (l *loadBulk) Number() uint64 { return l.id }

// Drop drops a load that has failed. It returns at once; what is under way must be decided first,
// or it would begin the load again.
func (l *loadBulk) Drop() {
	go func() {
		for len(l.sent) > 0 {
			_ = l.await() // the session has its error
		}
		if !l.taken {
			return
		}
		ctx, cancel := context.WithTimeout(context.WithoutCancel(l.ctx), dropWait)
		defer cancel()
		_, _ = l.to.Stage(ctx, l.role, &tx.Part{Load: l.id}, 0) // else validators drop it in time
	}()
}
