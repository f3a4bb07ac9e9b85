package sidecar

import (
	"bytes"
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"sync"
	"time"

	"weir/app/tx"
	"weir/client"
	"weir/client/api"
	"weir/internal/backoff"
	"weir/stream/value"
)

// sender commits the rows of one source exactly once.
//
// Every transaction stores the source's position: how many of its rows are committed, and a
// fingerprint of them. Whenever the sender is unsure what has been committed, because a connection
// broke, an earlier run left transactions in a mempool or another program shares the lane, it reads
// that position and skips the rows below it. It skips rows only if the fingerprint shows that they
// are the same.
type sender struct {
	conn     *connection
	ctx      context.Context
	stop     context.CancelCauseFunc
	watchdog *time.Timer // stops the sender if no batch is acknowledged within the timeout
	config   client.WriterConfig
	source   string
	base     int64 // see writerArgs
	atomic   bool  // see writerArgs
	keepLate bool  // see writerArgs
	schema   *client.Schema

	lane        *client.Writer  // nil if the position has to be read again
	stored      client.Position // as it was when lane was opened
	next        int64           // the number of rows of the source that earlier rounds had
	fingerprint uint64          // of those rows
	width       int             // of the fingerprint: see fingerprints
	candidates  []uint64        // while a replay is below stored: the fingerprint for each width
	reported    int64           // next at the last flush, or the first position if that is higher
	late        int64           // as stored under lateSource

	acks      sync.Mutex // guards the rest
	committed int64
	height    int64
	outcomes  api.RowOutcomes
	newlyLate int64 // not yet part of late
}

// lateSource precedes the name of a source in the position that counts its late rows. They are
// committed like any others, so without it a repeated write would skip them and succeed.
const lateSource = "weir-late:"

const resumeHint = "A write with the same source= resumes after the rows that are committed. " +
	"Without a source, repeating the write can duplicate rows."

// needsSource refuses rows that a failure would leave half written, with no way to resume.
func needsSource() error {
	return fail("54000", "the frame is too large for one transaction, and has no source").
		withHint("Pass source=, such as the name of its file. The rows are then committed in parts, " +
			"and a write with the same source resumes after a failure.")
}

func newSender(c *connection) *sender {
	s := &sender{conn: c}
	s.ctx, s.stop = context.WithCancelCause(c.ctx)
	return s
}

// start reads the position of the source.
func (s *sender) start(a writerArgs) error {
	c := s.conn
	if c.key == nil {
		return errNoKey
	}
	if len(a.Name) > tx.MaxPlacedWriter {
		return fail("42622", "the name of a writer is limited to %d bytes", tx.MaxPlacedWriter)
	}
	opening := time.AfterFunc(c.timeout, func() { s.stop(timedOut(c.timeout)) })
	defer opening.Stop()
	s.source, s.base, s.next, s.atomic = a.Source, a.Base, a.Base, a.Atomic
	s.keepLate = a.KeepLate
	s.config = client.WriterConfig{
		Key: c.key, Role: c.role, Relation: a.Relation, Replace: a.Replace, Patience: c.timeout,
		InFlight: client.DefaultInFlight, Submitter: c.direct, Acknowledged: s.acknowledged,
		Committed: func(p client.Position) { s.advance(p.Next) }, Whole: !a.Divert,
	}
	err := c.catchUp(s.ctx)
	if err == nil {
		s.config.Writer = c.reader.Producer(s.ctx, c.key, c.role, a.Name)
		s.lane, s.stored, err = s.openLane()
	}
	if err == nil {
		err = s.readLate()
	}
	if s.ctx.Err() != nil {
		return context.Cause(s.ctx)
	}
	if err != nil {
		return err
	}
	s.schema, s.reported = s.lane.Schema(), s.stored.Next
	s.width = len(s.schema.Types)
	if a.Replay && s.stored.Next > s.next {
		s.candidates = make([]uint64, s.width)
	}
	if s.schema.Relation.Kind == "view" {
		return fail("42809", "%q is a view: write to a stream or a table", a.Relation)
	}
	if !a.Replay && s.stored.Next > 0 {
		if len(s.stored.Mark) != 8 {
			return s.differs()
		}
		s.next, s.fingerprint = s.stored.Next, binary.BigEndian.Uint64(s.stored.Mark)
	}
	s.watchdog = time.AfterFunc(c.timeout, func() {
		s.stop(fail(stateUnknown, "no rows were acknowledged within the timeout of %v, and some may "+
			"still commit", c.timeout).withHint(resumeHint))
	})
	s.watchdog.Stop()
	return nil
}

// openLane returns a writer for the head of the lane, and the position of the source there.
func (s *sender) openLane() (*client.Writer, client.Position, error) {
	lane, err := s.conn.reader.NewWriter(s.ctx, s.config)
	if err != nil {
		return nil, client.Position{}, err
	}
	at, err := lane.PositionOf(s.source)
	if err == nil && s.schema != nil {
		was, is := s.schema.Relation, lane.Schema().Relation
		if was.ID != is.ID || was.Storage != is.Storage {
			err = fail("55000", "%q was replaced or truncated during the write", was.Name)
		}
	}
	if err != nil {
		_ = lane.Close() // it has taken no rows
		return nil, at, err
	}
	if at.Next < s.base {
		at.Next, at.Mark = s.base, mark(0)
	}
	s.advance(at.Next)
	return lane, at, nil
}

// readLate reads how many late rows the source has that no writer has accepted.
func (s *sender) readLate() error {
	watermarked := func(c api.RelationColumn) bool { return c.Watermark }
	if s.stored.Next == 0 || !slices.ContainsFunc(s.lane.Schema().Relation.Columns, watermarked) {
		return nil
	}
	// Reading a position moves a lane to its head, so s.lane would miss rows committed since stored.
	lane, err := s.conn.reader.NewWriter(s.ctx, s.config)
	if err != nil {
		return err
	}
	at, err := lane.PositionOf(lateSource + s.source)
	s.late = at.Rows
	return errors.Join(err, lane.Close())
}

// storeLate adds the late rows of the last round to the stored count, or clears it if they are
// accepted.
func (s *sender) storeLate() error {
	s.acks.Lock()
	late := s.late + s.newlyLate
	s.newlyLate = 0
	s.acks.Unlock()
	if s.keepLate {
		late = 0
	}
	if late == s.late {
		return nil
	}
	s.late = late
	return s.retry(func() error {
		if err := s.reopen(); err != nil {
			return err
		}
		err := s.lane.WritePosition(client.Position{Source: lateSource + s.source, Rows: late})
		return cmp.Or(err, s.lane.Flush())
	})
}

func (s *sender) advance(committed int64) {
	s.acks.Lock()
	defer s.acks.Unlock()
	s.committed = max(s.committed, committed)
}

func (s *sender) acknowledged(r *api.Receipt, _ int) {
	s.watchdog.Reset(s.conn.timeout)
	s.acks.Lock()
	defer s.acks.Unlock()
	s.height = max(s.height, r.Height)
	s.outcomes.Add(r)
	s.newlyLate += int64(r.Late)
}

// failed returns the error that has stopped the sender, with its progress.
func (s *sender) failed() error {
	cause := context.Cause(s.ctx)
	out := describe(cause)
	if client.IsRowError(cause) && s.config.Whole && !s.schema.IsTable() {
		out.Hint = fmt.Sprintf("The other rows were not written. Correct the invalid one, or pass "+
			`on_invalid="divert" to move such rows to %s_rejected. `, s.schema.Relation.Name) +
			resumeHint
	}
	s.acks.Lock()
	defer s.acks.Unlock()
	out.Committed = new(s.committed)
	return out
}

func (s *sender) differs() error {
	return fail(stateConflict, "source %q of writer %q already has %d rows, which differ from these",
		s.source, s.config.Writer, s.stored.Next-s.base).
		withHint("Pass the committed rows first, in the same order, with no values in columns that " +
			"were added since. Another source adds all of its rows, and so duplicates any that are " +
			"committed. Let only one program at a time write a source.")
}

// send commits a round.
func (s *sender) send(r *round) error {
	s.watchdog.Reset(s.conn.timeout)
	defer s.watchdog.Stop()
	if s.candidates != nil {
		s.findWidth(r.cols)
	}
	prints := fingerprints(s.fingerprint, r.cols, s.width)
	if err := s.retry(func() error { return s.attempt(r, prints) }); err != nil {
		if client.IsRowError(err) { // the batches before the invalid one may have had late rows
			s.dropLane()
			err = cmp.Or(s.storeLate(), err)
		}
		return err
	}
	s.next, s.fingerprint = s.next+int64(r.cols[0].Len()), prints[len(prints)-1]
	if err := s.storeLate(); err != nil {
		return err
	}
	if r.flushed == nil {
		return nil
	}
	if s.stored.Next > s.next {
		return s.differs()
	}
	if s.conn.verifier != nil {
		if err := s.retry(s.confirm); err != nil {
			return err
		}
	}
	r.flushed <- s.totals()
	return nil
}

// findWidth follows a replay up to the stored position, and there adopts the width that gives the
// stored fingerprint. Columns may have been added since the source was first written.
func (s *sender) findWidth(cols []*value.Vec) {
	left := max(s.stored.Next-s.next, 0)
	after := fingerprintsByWidth(s.candidates, cols, int(min(left, int64(cols[0].Len()))))
	if left > int64(cols[0].Len()) {
		s.candidates = after
		return
	}
	for i, fingerprint := range after {
		if bytes.Equal(s.stored.Mark, mark(fingerprint)) {
			s.width, s.fingerprint = i+1, s.candidates[i]
		}
	}
	s.candidates = nil
}

// retry repeats a step after lane conflicts and lost connections, until the watchdog fires.
func (s *sender) retry(step func() error) error {
	for wait := backoff.New(); ; {
		err := step()
		if err == nil || !retryable(err) {
			return err
		}
		s.dropLane()
		if wait.Wait(s.ctx) != nil {
			return context.Cause(s.ctx)
		}
	}
}

func (s *sender) dropLane() {
	if s.lane != nil {
		_ = s.lane.Close() // it has failed, or has nothing in flight
		s.lane = nil
	}
}

func retryable(err error) bool {
	if e, ok := errors.AsType[*api.Error](err); ok && e.Status >= http.StatusInternalServerError {
		return true
	}
	switch describe(err).SQLState {
	case stateUnreachable, stateUnknown, stateTimeout:
		return true
	}
	return client.IsLaneConflict(err)
}

// attempt sends the rows of a round that lie above the stored position, and waits for them.
func (s *sender) attempt(r *round, prints []uint64) error {
	if err := s.reopen(); err != nil {
		return err
	}
	rows, skip := r.cols[0].Len(), s.stored.Next-s.next
	if skip > int64(rows) {
		return nil // a later round reaches the position, and compares the fingerprint
	}
	if skip >= 0 && s.stored.Next > 0 && !bytes.Equal(s.stored.Mark, mark(prints[skip])) {
		return s.differs()
	}
	holds, part := holds(r.hold, eventTimes(s.schema, r.cols), rows), slices.Clone(r.cols)
	for lo, hi := int(max(skip, 0)), 0; lo < rows; lo = hi {
		if hi = rows; !s.atomic {
			hi = min(rows, lo+s.lane.Fitting(client.MaxBatchRows))
		}
		for i, c := range r.cols {
			part[i] = c.Slice(lo, hi)
		}
		err := s.lane.WriteAt(part, func(n int) (client.Position, error) {
			if s.atomic && lo+n < rows {
				return client.Position{}, needsSource()
			}
			s.lane.Hold(holds[lo+n])
			next := s.next + int64(lo+n)
			return client.Position{
				Source: s.source, Next: next, Rows: next - s.base, Mark: mark(prints[lo+n]),
			}, nil
		})
		if err != nil {
			return err
		}
	}
	if r.final {
		if err := s.lane.WriteClose(); err != nil {
			return err
		}
	}
	return s.lane.Flush()
}

// reopen reads the position again if the lane has failed.
func (s *sender) reopen() error {
	if s.lane != nil {
		return nil
	}
	if err := s.conn.catchUp(s.ctx); err != nil {
		return err
	}
	lane, at, err := s.openLane()
	if err != nil {
		return err
	}
	s.lane = lane
	switch {
	case !slices.Equal(lane.Schema().Relation.Columns, s.schema.Relation.Columns):
		return fail("55000", "the columns of %q have changed during the write", s.config.Relation)
	case at.Next < s.next: // this node has yet to commit what another has acknowledged
		return fail(stateUnreachable, "the node lacks acknowledged rows")
	}
	s.stored = at
	return nil
}

// confirm verifies that the network has the rows that a node has acknowledged.
func (s *sender) confirm() error {
	s.acks.Lock()
	height := s.height
	s.acks.Unlock()
	if _, err := s.conn.verifier.Newest(s.ctx, height, anyAge); err != nil {
		return err
	}
	lane, at, err := s.openLane()
	if err != nil {
		return err
	}
	_ = lane.Close() // it has taken no rows
	if at.Next > s.next {
		s.stored = at
		return s.differs()
	}
	if at.Next < s.next || at.Next > 0 && !bytes.Equal(at.Mark, mark(s.fingerprint)) {
		out := fail(stateUnverified, "a node has acknowledged %d rows of source %q, but block %d proves "+
			"%d rows, or other ones", s.next, s.source, height, at.Next)
		out.Reason = "receipt"
		s.acks.Lock()
		s.committed = at.Next
		s.acks.Unlock()
		return out.withHint("Connect to another node. " + resumeHint)
	}
	return nil
}

// totals returns what has been committed since the last call.
func (s *sender) totals() fields {
	s.acks.Lock()
	defer s.acks.Unlock()
	name := s.schema.Relation.Name
	notices := s.outcomes.LateRows(name)
	if rejected := s.outcomes.RejectedRows(name); rejected != "" {
		notices = append(notices, rejected)
	}
	out := fields{
		"rows": s.next - s.reported, "position": s.next, "height": s.height,
		"late": s.outcomes.Late, "rejected": s.outcomes.Rejected, "notices": notices,
		"unaccepted": s.late,
	}
	s.reported, s.outcomes = s.next, api.RowOutcomes{}
	return out
}

// holds returns, for each n, the watermark hold of a batch that ends after n rows: the lowest event
// time that follows. It keeps the rows of a frame from making each other late.
func holds(last int64, times []*value.Vec, rows int) []int64 {
	out := make([]int64, rows+1)
	out[rows] = last
	for i := rows - 1; i >= 0; i-- {
		out[i] = out[i+1]
		for _, c := range times {
			// 0 means no hold, so it is treated as in tx.HoldFor.
			if t := cmp.Or(c.Ints[i], -1); !c.IsNull(i) && (out[i] == 0 || t < out[i]) {
				out[i] = t
			}
		}
	}
	return out
}
