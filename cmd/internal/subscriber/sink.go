package subscriber

import (
	"bytes"
	"fmt"
	"io"
	"os"

	"weir/client/api"
	"weir/internal/term"
)

// maxBufferedBytes is how much output of a height is buffered, so that most heights are written
// with a single write.
const maxBufferedBytes = 1 << 20

// sink writes changes as lines, and records its position in the state file.
type sink struct {
	to         io.Writer
	format     lineFormat
	terminal   bool
	warnings   io.Writer
	names      []string
	buf        bytes.Buffer
	proof      string // proofInfo of the next changes as JSON, or empty
	lastHeight int64  // the last height that is completely written

	state    *state // nil without --state
	snapshot bool   // a new feed starts with a snapshot
	size     int64  // size of the output, if it is a file
	skip     int64  // bytes of upcoming output that the file already contains
}

// resume continues from a saved state.
func (s *sink) resume(st *state) error {
	s.state = st
	file, ok := s.to.(*os.File)
	if !ok {
		return nil
	}
	info, err := file.Stat()
	if err != nil {
		return err
	}
	id := fileID(info)
	if !info.Mode().IsRegular() || id == "" {
		return nil
	}
	s.size = info.Size()
	if st.Output == id && s.size >= st.Bytes {
		s.skip, s.size = s.size-st.Bytes, st.Bytes
	} else {
		st.Headed = false // a different or truncated file
	}
	st.Output, st.Bytes = id, s.size
	return nil
}

// handle writes an event.
func (s *sink) handle(e *api.Changes) error {
	for _, w := range e.Warnings {
		fmt.Fprintln(s.warnings, "WARNING:", term.Printable(w))
	}
	if e.Columns != nil {
		s.names = make([]string, len(e.Columns))
		for i, c := range e.Columns {
			s.names[i] = c.Name
		}
		if s.state != nil {
			if err := s.state.begin(e.Height, s.snapshot, s.names); err != nil {
				return err
			}
		}
		if s.state == nil || !s.state.Headed {
			s.format.head(&s.buf, s.names, s.terminal)
		}
		return s.flush()
	}
	for i := range e.Changes {
		s.format.row(&s.buf, s.names, e.Height, &e.Changes[i], s.terminal)
		if s.proof != "" && s.format.proof != nil {
			s.format.proof(&s.buf, s.proof)
		}
	}
	if !e.Whole && s.buf.Len() < maxBufferedBytes {
		return nil
	}
	if err := s.flush(); err != nil || !e.Whole {
		return err
	}
	s.lastHeight = e.Height
	if s.state == nil {
		return nil
	}
	if e.Renamed != nil {
		s.state.Renamed = e.Renamed
	}
	return s.state.advance(e.Height, s.size)
}

// flush writes the buffered lines, skipping bytes that the file already contains.
func (s *sink) flush() error {
	b := s.buf.Bytes()
	s.size += int64(len(b))
	skipped := min(s.skip, int64(len(b)))
	s.skip -= skipped
	_, err := s.to.Write(b[skipped:])
	s.buf.Reset()
	return err
}
