package sink

import (
	"errors"
	"fmt"
	"io"
	"math"
	"os"
	"strings"
)

// PositionFile stores the position of a sink whose target cannot store it. The file is locked, so
// that two processes never run the same sink. It has the position, and then Position.Of:
//
//	120,4
//	usage of plant 3f2a9c0d41e8b57a
type PositionFile struct {
	f  *os.File
	of string // the origin stored in the file
}

// positionWidth is the fixed length of the file's first line.
const positionWidth = 40

// Open opens and locks a position file unless f is open, creating an empty one if necessary.
func (f *PositionFile) Open(name string) error {
	if f.f != nil {
		return nil
	}
	file, err := os.OpenFile(name, os.O_CREATE|os.O_RDWR, 0o644)
	if err != nil {
		return Permanent("%w", err)
	}
	if err := lockFile(file); err != nil {
		return errors.Join(err, file.Close())
	}
	f.f = file
	return nil
}

// Load returns the position that was saved last, or the zero Position.
func (f *PositionFile) Load() (Position, error) {
	text, err := io.ReadAll(io.NewSectionReader(f.f, 0, math.MaxInt64))
	if err != nil {
		return Position{}, err
	}
	line := strings.Trim(string(text[:min(positionWidth, len(text))]), " \n\x00")
	if line == "" {
		return Position{}, nil
	}
	at, err := ParsePosition(line)
	if err != nil {
		return at, Permanent("%s: %w", f.f.Name(), err)
	}
	if len(text) > positionWidth {
		at.Of = strings.TrimSpace(string(text[positionWidth:]))
	}
	f.of = at.Of
	return at, nil
}

// Save stores a position durably. The position has a fixed length and is within one sector, so a
// crash leaves either the old or the new value. Position.Of changes only at its end, and is synced
// first so that a position never exists without it.
func (f *PositionFile) Save(at Position) error {
	if f.of != at.Of {
		_, err := f.f.WriteAt([]byte(at.Of+"\n"), positionWidth+1)
		end := int64(positionWidth + 1 + len(at.Of) + 1)
		if err := errors.Join(err, f.f.Truncate(end), f.f.Sync()); err != nil {
			return err
		}
		f.of = at.Of
	}
	_, err := f.f.WriteAt(fmt.Appendf(nil, "%-*s\n", positionWidth, at), 0)
	return errors.Join(err, f.f.Sync())
}

// Close closes the file and releases the lock.
func (f *PositionFile) Close() (err error) {
	if f.f != nil {
		err = f.f.Close()
	}
	*f = PositionFile{}
	return err
}
