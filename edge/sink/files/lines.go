package files

import (
	"context"
	"errors"
	"io"

	"weir/client/api"
	"weir/edge/sink"
	"weir/edge/sink/format"
)

// Lines is a target that writes a continuous stream of lines. Each line carries its position, so
// that the consumer can specify where to resume.
type Lines struct {
	Out    io.Writer
	Format string
	format.Options
	At sink.Position // position after the last line written

	w format.Writer
}

// Position implements sink.Target.
func (l *Lines) Position(context.Context) (sink.Position, error) { return l.At, nil }

// CommitPolicy implements sink.Target.
func (l *Lines) CommitPolicy() sink.CommitPolicy { return sink.CommitPolicy{} }

// Begin implements sink.Target. It omits the header when resuming.
func (l *Lines) Begin(_ context.Context, rel *api.Relation) (err error) {
	l.Changes = true
	l.NoHeader = l.At.Height > 0
	if l.w, err = format.New(l.Format, l.Out, rel.Columns, l.Options); err != nil {
		return sink.Permanent("%w", err)
	}
	return nil
}

// Write implements sink.Target. Errors are permanent, because a partly written line cannot be taken
// back and nothing may follow it.
func (l *Lines) Write(_ context.Context, p *sink.Chunk) error {
	if err := errors.Join(write(l.w, p, true), l.w.Flush()); err != nil {
		return sink.Permanent("%w", err)
	}
	if n := len(p.Changes.Changes); n > 0 {
		l.At = p.PositionAfter(n - 1)
	}
	return nil
}

// Commit implements sink.Target. The lines have already been written.
func (l *Lines) Commit(_ context.Context, at sink.Position) error {
	l.At = at
	return nil
}

// Close implements sink.Target.
func (l *Lines) Close() error { return nil }
