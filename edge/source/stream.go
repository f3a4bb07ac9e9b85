package source

import (
	"context"
	"errors"
	"io"
	"os"
	"time"

	"weir/edge/frame"
)

// FORMER PACKAGE stream brings bytes that come in a row, from a pipe or a connection, to a
// receiver.
//
//	Read --> frame.Cutter --> records --> source.Receiver
//	   '--- quiet for a while: a frame may end there

// pieceSize is how many bytes are read at once.
const pieceSize = 32 << 10

// streamConfig says how bytes become records.
type streamConfig struct {
	Rule frame.Rule
	// Char is how long a character takes on a line, 0 where there is none.
	Char time.Duration
	// Taken, if set, is called when all whole records of what was read were added, with their number.
	Taken func(records int) error
	// Breaks says that a stream may end in the middle of a record, as connections do: what has no end
	// is no record then. With Taken its sender was not told that it is kept, and sends it again.
	Breaks bool
	// Hold reads on only when there is room for what was read: the sender has to wait.
	Hold bool
}

// fullWait is how long a stream that is held waits before it tries again.
const fullWait = time.Second

// quieter can tell that nothing comes.
type quieter interface{ SetReadDeadline(t time.Time) error }

// pass adds the records of a stream until it ends. That is nil; what else ends it is an error.
func pass(ctx context.Context, in io.Reader, to Receiver, cfg streamConfig) error {
	records, failed, broken := 0, error(nil), false
	cut := cfg.Rule.NewSplitter(cfg.Char, func(f frame.Frame) {
		if failed != nil || broken && cfg.Taken != nil {
			return
		}
		r := f.Record(time.Time{})
		err := to.Add(r)
		for errors.Is(err, ErrFull) && cfg.Hold {
			select {
			case <-time.After(fullWait):
				err = to.Add(r)
			case <-ctx.Done():
				err = ctx.Err()
			}
		}
		if errors.Is(err, ErrFull) {
			err = nil // the spool counts what is lost
		}
		if failed = err; err == nil {
			records++
		}
	})
	settle := func() error {
		if failed != nil || records == 0 || cfg.Taken == nil {
			return failed
		}
		n := records
		records = 0
		return cfg.Taken(n)
	}
	line, _ := in.(quieter)
	piece := make([]byte, pieceSize)
	for {
		if line != nil && cut.IdleTimeout() > 0 {
			if line.SetReadDeadline(time.Now().Add(cut.IdleTimeout())) != nil {
				line = nil // a file, which is never quiet
			}
		}
		n, err := in.Read(piece)
		cut.Add(piece[:n])
		switch {
		case err == nil:
		case errors.Is(err, os.ErrDeadlineExceeded) && cut.IdleTimeout() > 0:
			cut.Idle()
			err = nil
		default:
			ended := errors.Is(err, io.EOF)
			broken = cfg.Breaks && (!ended || cfg.Rule.Framing != frame.Idle)
			cut.End(broken)
			if ended {
				err = nil
			}
			return errors.Join(err, settle())
		}
		if err := settle(); err != nil {
			return err
		}
	}
}
