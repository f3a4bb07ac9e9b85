package source

import (
	"context"
	"errors"
	"io"
	"os"
	"time"

	"weir/edge/frame"
)

// readSize is the size of the buffer for reading a byte stream.
const readSize = 32 << 10

// streamConfig specifies how a byte stream becomes records.
type streamConfig struct {
	Rule frame.Rule
	// Ack, if set, is called after the complete records of each read have been added, with their
	// number.
	Ack func(records int) error
	// MayTruncate means that the stream can end in the middle of a record, as a connection can. An
	// unterminated last record is then incomplete. With Ack it is dropped without a gap, because its
	// sender was not acknowledged and will resend it.
	MayTruncate bool
	// Block stops reading while the spool is full, which applies backpressure to the sender.
	Block bool
}

// fullRetryDelay is the delay before a blocked stream tries to add a record again.
const fullRetryDelay = time.Second

// deadlineReader is a reader on which silence can be detected with a deadline.
type deadlineReader interface{ SetReadDeadline(t time.Time) error }

// receiveStream splits a byte stream, such as a pipe or a connection, into records and adds them to
// a Receiver. It returns nil at EOF.
func receiveStream(ctx context.Context, in io.Reader, to Receiver, cfg streamConfig) error {
	records, failed, broken := 0, error(nil), false
	splitter := cfg.Rule.NewSplitter(0, func(f frame.Frame) {
		if failed != nil || broken && cfg.Ack != nil {
			return
		}
		r := f.Record(time.Time{})
		err := to.Add(r)
		for errors.Is(err, ErrFull) && cfg.Block {
			select {
			case <-time.After(fullRetryDelay):
				err = to.Add(r)
			case <-ctx.Done():
				err = ctx.Err()
			}
		}
		if errors.Is(err, ErrFull) {
			err = nil // the spool counts dropped records
		}
		if failed = err; err == nil && !f.Continued {
			records++
		}
	})
	acknowledge := func() error {
		if failed != nil || records == 0 || cfg.Ack == nil {
			return failed
		}
		n := records
		records = 0
		return cfg.Ack(n)
	}
	timed, _ := in.(deadlineReader)
	buf := make([]byte, readSize)
	for {
		if timed != nil && splitter.IdleTimeout() > 0 {
			if timed.SetReadDeadline(time.Now().Add(splitter.IdleTimeout())) != nil {
				timed = nil // a regular file, which is never silent
			}
		}
		n, err := in.Read(buf)
		splitter.Add(buf[:n])
		switch {
		case err == nil:
		case errors.Is(err, os.ErrDeadlineExceeded) && splitter.IdleTimeout() > 0:
			splitter.Idle()
			err = nil
		default:
			ended := errors.Is(err, io.EOF)
			broken = cfg.MayTruncate && (!ended || cfg.Rule.Framing != frame.Idle)
			splitter.End(broken)
			if ended {
				err = nil
			}
			return errors.Join(err, acknowledge())
		}
		if err := acknowledge(); err != nil {
			return err
		}
	}
}
