package pgwire

import (
	"context"
	"encoding/binary"

	"github.com/jackc/pgx/v5/pgproto3"

	"weir/node/pgwire/format"
	"weir/stream/batch"
	"weir/stream/value"
)

// Flusher is what every RowWriter of this package is, too. A statement that streams calls Flush
// before it waits for more rows; others need not, because the end of a result flushes.
type Flusher interface{ Flush() error }

// Suspender is a RowWriter that may suspend a statement until the client asks for more rows.
type Suspender interface {
	// OnResume sets a check that runs whenever the statement goes on; its error ends the statement.
	OnResume(check func() error)
}

// Holder is a RowWriter that may hold the rows of a finished statement until the client asks.
type Holder interface {
	// Holds reports whether it does so.
	Holds() bool
	// OnRelease adds a check that runs before each held row is sent. Rows count from 0.
	OnRelease(check func(row int) error)
}

// resultWriter writes the rows of one result. With a pause it stands still after limit rows
// until the portal is executed again.
type resultWriter struct {
	ctx     context.Context
	out     *output
	columns []Column
	formats []int16
	head    *pgproto3.RowDescription // not nil: it goes ahead of the first row, or of the end
	copy    bool                     // rows are COPY data
	headed  bool                     // the binary header of COPY is sent
	format  CopyFormat
	quoted  []bool          // by column: FORCE_QUOTE applies; nil for none
	charset *format.Charset // of the rows that are being sent; nil for UTF-8
	scratch []byte          // of copyRow and encodeRow
	failed  error           // why head could not be sent

	settings value.Settings // of the session when the result began

	committed *bool // see Connection.Committed; nil for false

	hold          bool   // rows go to held instead of to the client
	held          []byte // DataRow messages
	heldElsewhere int    // by the session's other portals
	holdLimit     int    // on the sum of both

	released  int               // the held rows that have been sent
	onRelease []func(int) error // see Holder

	mute    bool         // rows are passed over
	limit   int          // rows until the next pause, 0 for no limit
	sent    int          // rows since the last pause
	pause   func() bool  // false: the portal is closed
	resumed func() error // see Suspender; nil: no check
}

var (
	_ RowWriter = (*resultWriter)(nil)
	_ Flusher   = (*resultWriter)(nil)
	_ Suspender = (*resultWriter)(nil)
)

// ErrPortalClosed tells a suspended statement that nobody wants its other rows.
var ErrPortalClosed = errorf(stateCancelled, "portal closed")

func (c *conn) newWriter(ctx context.Context, columns []Column, formats []int16) *resultWriter {
	return &resultWriter{
		ctx: ctx, out: c.out, columns: columns, formats: formats, settings: c.settings(),
		committed: &c.committed,
	}
}

func (w *resultWriter) Row(row []value.Datum) error {
	if len(row) != len(w.columns) || w.columns == nil { // an undescribed row would end the connection
		return errorf(stateInternal, "row of %d values for %d columns", len(row), len(w.columns))
	}
	if w.copy {
		return w.copyRow(len(row), func(j int) (value.Datum, bool) {
			want := w.columns[j].Type.Kind
			return row[j], row[j].Kind == want || row[j].IsNull() || want == value.Null
		})
	}
	start := w.begin()
	for j, d := range row {
		if d.Kind == value.Null {
			w.out.buf = append(w.out.buf, 0xff, 0xff, 0xff, 0xff)
			continue
		}
		if want := w.columns[j].Type.Kind; d.Kind != want && want != value.Null {
			w.out.buf = w.out.buf[:start]
			return errorf(stateInternal, "%v in column %d of type %v", d.Kind, j+1, want)
		}
		at := w.open()
		w.out.buf = w.appendValue(w.out.buf, j, d, w.formats[j])
		w.shut(at)
	}
	return w.finish(start)
}

func (w *resultWriter) Batch(b *batch.Batch) error {
	if len(b.Cols) != len(w.columns) || w.columns == nil {
		return errorf(stateInternal, "batch of %d columns for %d", len(b.Cols), len(w.columns))
	}
	for j, c := range b.Cols {
		if want := w.columns[j].Type.Kind; c.Type.Kind != want && want != value.Null {
			return errorf(stateInternal, "%v in column %d of type %v", c.Type.Kind, j+1, want)
		}
	}
	for i := range b.Len {
		n := b.Weight(i)
		if n < 0 {
			return errorf(stateInternal, "row of weight %d in a result", n)
		}
		for range n {
			if err := w.batchRow(b, i); err != nil {
				return err
			}
		}
	}
	return nil
}

func (w *resultWriter) batchRow(b *batch.Batch, i int) error {
	if w.copy {
		return w.copyRow(len(b.Cols), func(j int) (value.Datum, bool) {
			return b.Cols[j].Datum(i), true
		})
	}
	start := w.begin()
	for j, c := range b.Cols {
		if c.IsNull(i) {
			w.out.buf = append(w.out.buf, 0xff, 0xff, 0xff, 0xff)
			continue
		}
		at := w.open()
		if w.columns[j].As != 0 || w.styled(j, w.formats[j]) {
			w.out.buf = w.appendValue(w.out.buf, j, c.Datum(i), w.formats[j])
		} else {
			w.out.buf = format.AppendVec(w.out.buf, c, i, w.formats[j])
		}
		w.shut(at)
	}
	return w.finish(start)
}

// styled reports whether the session's settings change how column j is written.
func (w *resultWriter) styled(j int, code int16) bool {
	return w.settings != value.Settings{} && code == format.Text &&
		w.columns[j].Type.OutputAspects() != 0
}

// appendValue appends a value of column j, not NULL.
func (w *resultWriter) appendValue(dst []byte, j int, d value.Datum, code int16) []byte {
	if w.styled(j, code) {
		return w.settings.AppendText(dst, d)
	}
	return format.AppendColumn(dst, w.columns[j], d, code)
}

// begin opens a DataRow and returns where it starts.
func (w *resultWriter) begin() int {
	_ = w.describe() // finish reports the error
	start := len(w.out.buf)
	w.out.buf = append(w.out.buf, 'D', 0, 0, 0, 0)
	w.out.buf = binary.BigEndian.AppendUint16(w.out.buf, uint16(len(w.columns)))
	return start
}

// open leaves room for a length that shut fills in.
func (w *resultWriter) open() int {
	w.out.buf = append(w.out.buf, 0, 0, 0, 0)
	return len(w.out.buf)
}

func (w *resultWriter) shut(at int) {
	binary.BigEndian.PutUint32(w.out.buf[at-4:], uint32(len(w.out.buf)-at))
}

// finish closes the DataRow, writes when enough has come together, and pauses at the limit.
func (w *resultWriter) finish(start int) error {
	if w.failed != nil {
		w.out.buf = w.out.buf[:start]
		return w.failed
	}
	binary.BigEndian.PutUint32(w.out.buf[start+1:], uint32(len(w.out.buf)-start-1))
	if err := w.ctx.Err(); err != nil && (w.committed == nil || !*w.committed) {
		w.out.buf = w.out.buf[:start]
		return err
	}
	if w.hold {
		w.held, w.out.buf = append(w.held, w.out.buf[start:]...), w.out.buf[:start]
		if w.heldElsewhere+len(w.held) > w.holdLimit {
			e := errorf(stateTooLarge, "the rows of suspended portals exceed the limit of %d bytes",
				w.holdLimit)
			e.Hint = "Fetch the result of this statement without a row limit."
			return e
		}
	}
	if err := w.emit(start); err != nil {
		return err
	}
	if w.pause != nil && w.full() && !w.pause() {
		return ErrPortalClosed
	}
	return nil
}

// emit counts the row that begins at start, and writes when enough has come together. Rows are
// converted only here, since client_encoding can change while a portal holds them.
func (w *resultWriter) emit(start int) error {
	if w.sent == 0 && !w.copy {
		w.charset = w.out.charset()
	}
	if w.sent++; w.mute {
		w.out.buf = w.out.buf[:start]
	}
	if w.charset != nil && !w.copy && len(w.out.buf) > start {
		if err := w.encodeRow(start); err != nil {
			return err
		}
	}
	if len(w.out.buf) >= flushBytes {
		return w.out.flush()
	}
	return nil
}

// full reports whether the row limit has been reached.
func (w *resultWriter) full() bool { return w.limit > 0 && w.sent >= w.limit }

// sendHeld sends held rows, up to the limit.
func (w *resultWriter) sendHeld() error {
	for ; len(w.held) > 0 && !w.full(); w.released++ {
		for _, check := range w.onRelease {
			if err := check(w.released); err != nil {
				return err
			}
		}
		start, size := len(w.out.buf), 1+int(binary.BigEndian.Uint32(w.held[1:]))
		w.out.buf, w.held = append(w.out.buf, w.held[:size]...), w.held[size:]
		if err := w.emit(start); err != nil {
			return err
		}
	}
	if len(w.held) == 0 {
		w.held = nil
	}
	return nil
}

// OnResume implements Suspender.
func (w *resultWriter) OnResume(check func() error) { w.resumed = check }

// Holds implements Holder.
func (w *resultWriter) Holds() bool { return w.hold }

// OnRelease implements Holder.
func (w *resultWriter) OnRelease(check func(row int) error) {
	w.onRelease = append(w.onRelease, check)
}

// Notice sends a notice ahead of the rows that follow.
func (w *resultWriter) Notice(n *Error) error {
	if w.out.variables != nil && isBelow(n.Severity, w.out.variables("client_min_messages")) {
		return nil
	}
	return w.out.send((*pgproto3.NoticeResponse)(errorResponse(n, "NOTICE")))
}

// Flush sends what has been written so far.
func (w *resultWriter) Flush() error {
	if err := w.describe(); err != nil {
		return err
	}
	return w.out.flushStream()
}

// describe sends the description that is due. See Constant for what waits.
func (w *resultWriter) describe() error {
	if w.head != nil {
		w.head, w.failed = nil, w.out.send(w.head)
	}
	return w.failed
}

// Redescribe implements Redescriber.
func (w *resultWriter) Redescribe(columns []Column) bool {
	if w.head == nil {
		return false
	}
	w.columns, w.formats = columns, make([]int16, len(columns))
	w.head = rowDescription(nil, columns, w.formats)
	return true
}
