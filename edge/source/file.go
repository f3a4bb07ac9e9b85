package source

import (
	"context"
	"errors"
	"path/filepath"
	"sync/atomic"
	"time"

	"weir/client/fileio"
	"weir/edge/frame"
	"weir/edge/record"
	"weir/edge/settings"
)

// OpenFile implements Open for addresses such as file:/var/log/scale.log. The source tails a
// growing log file, across log rotation. It needs no spool, because the file can be read again.
//
// Complete files with a header, such as CSV from Excel, are better served by weir load, which also
// has --follow.
func OpenFile(
	_ context.Context, s *settings.Source, at settings.Address, _ Env,
) (*Instance, error) {
	if err := at.Only(); err != nil {
		return nil, err
	}
	if at.Target == "" {
		return nil, errors.New("file: names no file: write it as file:/var/log/scale.log")
	}
	rule, err := frame.Parse(s.Frame)
	if err != nil {
		return nil, err
	}
	if rule.Framing != frame.Line {
		return nil,
			errors.New("the records of a file are lines: remove the framing from the frame setting")
	}
	path, err := filepath.Abs(at.Target)
	if err != nil {
		return nil, err
	}
	l := &logReader{path: path}
	return &Instance{Partitions: []Partition{{Reader: l}}, Close: l.close}, nil
}

// logReader implements ingest.Reader for a log file.
type logReader struct {
	path      string
	lines     *fileio.Lines // nil until Seek
	committed atomic.Int64  // position up to which records are committed
}

func (l *logReader) Source() string { return "file:" + l.path }

func (l *logReader) Seek(ctx context.Context, next int64, mark []byte) error {
	if l.lines == nil {
		l.lines = fileio.Open(l.path)
	}
	l.committed.Store(next)
	return l.lines.Seek(ctx, next, mark)
}

func (l *logReader) Read(ctx context.Context, limit int) ([]record.Record, error) {
	l.lines.Committed(l.committed.Load())
	lines, err := l.lines.Read(ctx, limit)
	now := time.Now()
	out := make([]record.Record, 0, len(lines))
	for _, line := range lines {
		r := record.Record{Next: line.Next, At: now, Body: line.Text}
		if line.Cut {
			r.Body, r.Gap = nil, &record.Gap{
				Since: now, Until: now, Missing: 1, Cause: "a line is longer than a row can be",
			}
		}
		if line.Cut || len(line.Text) > 0 {
			out = append(out, r)
		}
	}
	return out, err
}

func (l *logReader) Mark(next int64) []byte { return l.lines.Mark(next) }
func (l *logReader) Committed(next int64)   { l.committed.Store(next) }

func (l *logReader) close() error {
	if l.lines == nil {
		return nil
	}
	return l.lines.Close()
}
