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

// FORMER PACKAGE file is the source file: the lines of a log that goes on growing, also when a
// program turns to a new file. It needs no spool, since the file can be read again.
//
//	file:/var/log/scale.log --> client/fileio --> records --> pump
//
// Whole files with a header, such as CSV from Excel, are for weir load, which has --follow too.

// OpenFile implements source.Open.
func OpenFile(
	_ context.Context, s *settings.Source, at settings.Address, _ Env,
) (*Opened, error) {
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
		return nil, errors.New("the records of a file are lines: leave out how to cut them")
	}
	path, err := filepath.Abs(at.Target)
	if err != nil {
		return nil, err
	}
	l := &log{path: path}
	return &Opened{Parts: []Part{{Reader: l}}, Close: l.close}, nil
}

// log is a file as a pump reads it.
type log struct {
	path  string
	lines *fileio.Lines // nil until Seek
	in    atomic.Int64  // the place up to which all is in the network
}

func (l *log) Source() string { return "file:" + l.path }

func (l *log) Seek(ctx context.Context, next int64, mark []byte) error {
	if l.lines == nil {
		l.lines = fileio.Open(l.path)
	}
	l.in.Store(next)
	return l.lines.Seek(ctx, next, mark)
}

func (l *log) Read(ctx context.Context, most int) ([]record.Record, error) {
	l.lines.Committed(l.in.Load())
	lines, err := l.lines.Read(ctx, most)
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

func (l *log) Mark(next int64) []byte { return l.lines.Mark(next) }
func (l *log) Committed(next int64)   { l.in.Store(next) }

func (l *log) close() error {
	if l.lines == nil {
		return nil
	}
	return l.lines.Close()
}
