package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
)

// state is what a state file has.
type state struct {
	Feed   string `json:"feed"`   // relation or query
	Format string `json:"format"` // of the output
	Height int64  `json:"height"` // 0: nothing has begun
	// Snapshot: the rows as of Height have yet to come.
	Snapshot bool `json:"snapshot,omitempty"`
	Headed   bool `json:"headed,omitempty"` // the output begins with its header
	// Output is the file that the lines go to, and Bytes its size at Height; "" if it is none.
	Output string `json:"output,omitempty"`
	Bytes  int64  `json:"bytes,omitempty"`

	// Of a feed with proofs: the blocks in a step, the verified header that signs the state of Height
	// and with it the root of the rows, and what that was verified from.
	Every  int64  `json:"every,omitempty"`
	Header string `json:"header,omitempty"`
	Trust  string `json:"trust,omitempty"`

	path string
}

// open reads a state file, or begins one. every is 0 for a feed without proofs.
func open(path, feed, format string, every int64) (*state, error) {
	s := &state{Feed: feed, Format: format, Every: every, path: path}
	b, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return s, nil
	}
	if err != nil {
		return nil, err
	}
	was := &state{path: path}
	if err := json.Unmarshal(b, was); err != nil || was.Height < 1 {
		return nil, fmt.Errorf("%s is no state file of weir subscribe", path)
	}
	if was.Feed != feed || was.Format != format {
		return nil, fmt.Errorf("%s is the state of %q as %s: name another file", path, was.Feed,
			was.Format)
	}
	switch {
	case was.Every == every:
	case was.Every == 0 || every == 0:
		return nil, fmt.Errorf("%s is the state of a feed with --prove, or of one without: name "+
			"another file", path)
	default:
		return nil, fmt.Errorf("%s is the state of a feed with --every %d: go on with that, or name "+
			"another file", path, was.Every)
	}
	return was, nil
}

// begin notes where the lines go, and the height with which a new feed begins.
func (s *state) begin(height int64, snapshot bool) error {
	if s.Height == 0 {
		s.Height, s.Snapshot = height, snapshot
	}
	return s.write()
}

// reach notes that everything up to a height is written.
func (s *state) reach(height, bytes int64) error {
	s.Height, s.Snapshot, s.Headed = height, false, true
	if s.Output != "" {
		s.Bytes = bytes
	}
	return s.write()
}

// write replaces the file, so that it is whole whenever it is read.
func (s *state) write() error {
	b, err := json.Marshal(s)
	if err != nil {
		return err
	}
	tmp, err := os.CreateTemp(filepath.Dir(s.path), filepath.Base(s.path)+"-*.tmp")
	if err != nil {
		return err
	}
	_, err = tmp.Write(append(b, '\n'))
	if err = errors.Join(err, tmp.Close()); err == nil {
		err = os.Rename(tmp.Name(), s.path)
	}
	if err != nil {
		err = errors.Join(err, os.Remove(tmp.Name()))
	}
	return err
}
