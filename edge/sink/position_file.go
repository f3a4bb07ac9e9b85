package sink

import (
	"errors"
	"fmt"
	"io"
	"math"
	"os"
	"strings"
)

// FORMER PACKAGE kept keeps the place of a sink in a file, for targets that cannot. One process has
// the file at a time, so two programs never write as one sink.
//
//	.usage.place: height,index
//	              usage of plant 3f2a9c0d41e8b57a

// File has a place.
type File struct {
	f  *os.File
	of string // there
}

// placeBytes is how long the first line is. The second one says what the place is of.
const placeBytes = 40

// OpenPosition opens the file, or makes one without a place.
func OpenPosition(name string) (*File, error) {
	f, err := os.OpenFile(name, os.O_CREATE|os.O_RDWR, 0o644)
	if err != nil {
		return nil, Refuse("%w", err)
	}
	if err := hold(f); err != nil {
		return nil, errors.Join(err, f.Close())
	}
	return &File{f: f}, nil
}

// Place returns what Keep has kept last.
func (f *File) Place() (Place, error) {
	text, err := io.ReadAll(io.NewSectionReader(f.f, 0, math.MaxInt64))
	if err != nil {
		return Place{}, err
	}
	place := strings.Trim(string(text[:min(placeBytes, len(text))]), " \n\x00")
	if place == "" {
		return Place{}, nil
	}
	at, err := ParsePlace(place)
	if err != nil {
		return at, Refuse("%s: %w", f.f.Name(), err)
	}
	if len(text) > placeBytes {
		at.Of = strings.TrimSpace(string(text[placeBytes:]))
	}
	f.of = at.Of
	return at, nil
}

// Keep keeps a place. The text has a fixed length within one sector: a crash leaves the old one or
// the new one. What it is of comes first, and does not change: there is no place without it.
func (f *File) Keep(at Place) error {
	if f.of != at.Of {
		_, err := f.f.WriteAt([]byte(at.Of+"\n"), placeBytes+1)
		if err := errors.Join(err, f.f.Sync()); err != nil {
			return err
		}
		f.of = at.Of
	}
	_, err := f.f.WriteAt(fmt.Appendf(nil, "%-*s\n", placeBytes, at), 0)
	return errors.Join(err, f.f.Sync())
}

// Close lets go of the file.
func (f *File) Close() error { return f.f.Close() }
