package spool

import (
	"bufio"
	"bytes"
	"cmp"
	"crypto/rand"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"weir/internal/atomicfile"
)

// ErrDamaged says that a spool has lost what was on disk.
var ErrDamaged = errors.New("the spool is damaged")

// recover finds out where a spool stands, and cuts off what was being written when the power went.
func (s *Spool) recover() error {
	if err := s.identify(); err != nil {
		return err
	}
	if err := s.list(); err != nil {
		return err
	}
	at, err := s.lost.open(filepath.Join(s.Dir, "lost"))
	if err != nil {
		return fmt.Errorf("read what the spool has lost: %w", err)
	}
	if len(s.segments) == 0 {
		s.next = at
	} else if err := s.findEnd(); err != nil {
		return err
	}
	if s.next > at {
		s.lost.gap = gap{}
	}
	s.durable = s.next
	return s.readSeen()
}

// identify reads the name of the spool, or gives it one. A spool that was begun anew is another
// source to the networks.
func (s *Spool) identify() error {
	path := filepath.Join(s.Dir, "id")
	text, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		text = []byte(strings.ToLower(rand.Text()))
		err = atomicfile.File(path, text)
	}
	if err != nil {
		return fmt.Errorf("name the spool: %w", err)
	}
	s.id = strings.TrimSpace(string(text))
	return nil
}

// list finds the segments.
func (s *Spool) list() error {
	files, err := os.ReadDir(s.Dir)
	if err != nil {
		return fmt.Errorf("list the spool: %w", err)
	}
	for _, f := range files {
		name, ok := strings.CutSuffix(f.Name(), ".spool")
		first, err := strconv.ParseInt(name, 10, 64)
		if !ok || err != nil {
			continue
		}
		info, err := f.Info()
		if err != nil {
			return fmt.Errorf("list the spool: %w", err)
		}
		s.segments = append(s.segments, &segment{
			first: first, size: info.Size(), path: filepath.Join(s.Dir, f.Name()),
		})
		s.Room.give(-info.Size())
	}
	slices.SortFunc(s.segments, func(a, b *segment) int { return cmp.Compare(a.first, b.first) })
	return nil
}

// findEnd finds the last entry, and opens its segment for what comes.
func (s *Spool) findEnd() error {
	for {
		i := len(s.segments) - 1
		s.next = s.segments[i].first
		end, err := s.scan(i, func(e *entry, _ int64) { s.next = e.number + 1 })
		if err != nil {
			return err
		}
		if end > 0 || i == 0 {
			s.end = end
			break
		}
		if !s.drop(i) { // made, and not written to when the power went
			return errors.New("the spool has an empty file that cannot be deleted")
		}
	}
	g := s.last()
	f, err := os.OpenFile(g.path, os.O_RDWR, 0)
	if err != nil {
		return fmt.Errorf("open the spool: %w", err)
	}
	g.file = f
	clean, err := zeroBehind(f, s.end)
	if err == nil && !clean {
		// Old bytes behind the end could look like the next entry one day.
		err = errors.Join(f.Truncate(s.end), allocate(f, g.size), f.Sync())
	}
	if err != nil {
		return fmt.Errorf("cut off the end of the spool: %w", err)
	}
	return nil
}

// zeroBehind reports whether a file has nothing behind a place.
func zeroBehind(f *os.File, from int64) (bool, error) {
	r := bufio.NewReaderSize(io.NewSectionReader(f, from, 1<<62), 1<<16)
	for {
		b, err := r.Peek(1 << 16)
		if len(bytes.Trim(b, "\x00")) > 0 {
			return false, nil
		}
		if err != nil && !errors.Is(err, io.EOF) {
			return false, err
		}
		if err != nil {
			return true, nil
		}
		_, _ = r.Discard(len(b)) // they are in the buffer
	}
}

// scan calls visit for each entry of a segment, and returns the place behind the last one.
func (s *Spool) scan(i int, visit func(e *entry, off int64)) (end int64, err error) {
	g := s.segments[i]
	until := int64(-1)
	if i+1 < len(s.segments) {
		until = s.segments[i+1].first
	}
	text, err := os.ReadFile(g.path)
	if err != nil {
		return 0, fmt.Errorf("read the spool: %w", err)
	}
	for number := g.first; number != until; {
		e, size, err := decode(text[end:])
		if err != nil || !follows(&e, number) {
			if until < 0 && !known(text[end:], number) {
				return end, nil
			}
			return end, fmt.Errorf("%w: record %d of %s cannot be read: see weir edge spool check",
				ErrDamaged, number, s.Dir)
		}
		visit(&e, end)
		number, end = e.number+1, end+int64(size)
	}
	return end, nil
}

// follows reports whether an entry may stand where a number is expected. A gap may stand for
// several.
func follows(e *entry, number int64) bool {
	return e.number == number || e.kind == kindGap && e.number > number
}

// known reports whether an entry in b knew that of a number to be on disk.
func known(b []byte, number int64) bool {
	most := int64(len(b)/headerSize) + 1
	for ; len(b) >= headerSize; b = b[1:] {
		if b[0]|b[1]|b[2]|b[3]|b[4]|b[5]|b[6]|b[7] == 0 {
			// Most of a file is empty: go to where an entry could begin.
			n := len(b) - len(bytes.TrimLeft(b, "\x00"))
			if b = b[max(n-7, 0):]; len(b) < headerSize {
				return false
			}
		}
		// Most numbers are none, which is known before any sum is made.
		later := int64(binary.LittleEndian.Uint64(b[8:])) - number
		if later <= 0 || later > most {
			continue
		}
		e, _, err := decode(b)
		if err == nil && e.number-int64(e.unsynced) > number {
			return true
		}
	}
	return false
}
