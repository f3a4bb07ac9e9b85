package main

import (
	"bytes"
	"fmt"
	"io"
	"os"

	"weir/client/api"
	"weir/internal/term"
)

// heldBytes is how much of a height is collected before it is written, so that most heights are
// written whole.
const heldBytes = 1 << 20

// subscribeSink writes changes as lines, and keeps the place in a state.
type subscribeSink struct {
	to       io.Writer
	format   subscribeFormat
	terminal bool
	warnings io.Writer
	names    []string
	buf      bytes.Buffer
	proof    string // of the changes that come next, as JSON; "": none
	whole    int64  // the last height of which everything is written

	state    *state // nil: none
	snapshot bool   // a new state begins with one
	size     int64  // of the output, if it is a file
	skip     int64  // bytes of the next lines that are there already
}

// resume goes on with a state.
func (s *subscribeSink) resume(st *state) error {
	s.state = st
	file, ok := s.to.(*os.File)
	if !ok {
		return nil
	}
	info, err := file.Stat()
	if err != nil {
		return err
	}
	id := identity(info)
	if !info.Mode().IsRegular() || id == "" {
		return nil
	}
	s.size = info.Size()
	if st.Output == id && s.size >= st.Bytes {
		s.skip, s.size = s.size-st.Bytes, st.Bytes
	} else {
		st.Headed = false // another file, or one that was emptied
	}
	st.Output, st.Bytes = id, s.size
	return nil
}

// take writes an event.
func (s *subscribeSink) take(e *api.Changes) error {
	for _, w := range e.Warnings {
		fmt.Fprintln(s.warnings, "WARNING:", term.Printable(w))
	}
	if e.Columns != nil {
		s.names = columnsOf(e)
		if s.state != nil {
			if err := s.state.begin(e.Height, s.snapshot); err != nil {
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
	if !e.Whole && s.buf.Len() < heldBytes {
		return nil
	}
	if err := s.flush(); err != nil || !e.Whole {
		return err
	}
	s.whole = e.Height
	if s.state == nil {
		return nil
	}
	return s.state.reach(e.Height, s.size)
}

// flush writes the lines, but for what is there already.
func (s *subscribeSink) flush() error {
	b := s.buf.Bytes()
	s.size += int64(len(b))
	there := min(s.skip, int64(len(b)))
	s.skip -= there
	_, err := s.to.Write(b[there:])
	s.buf.Reset()
	return err
}
