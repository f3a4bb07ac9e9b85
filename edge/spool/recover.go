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

// ErrDamaged reports that records that were durable can no longer be read.
var ErrDamaged = errors.New("the spool is damaged")

// recover restores the spool's state from its files, and truncates a write that a power failure has
// torn.
func (s *Spool) recover() error {
	if err := s.identify(); err != nil {
		return err
	}
	if err := s.list(); err != nil {
		return err
	}
	at, err := s.lost.open(filepath.Join(s.Dir, "lost"))
	if err != nil {
		return fmt.Errorf("read the pending gap of the spool: %w", err)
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
	return errors.Join(s.loadSeen(), s.loadReceipts())
}

// identify reads the spool's ID, or creates one. A new spool has a new ID, so the networks treat it
// as a different source.
func (s *Spool) identify() error {
	path := filepath.Join(s.Dir, "id")
	text, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		text = []byte(strings.ToLower(rand.Text()))
		err = atomicfile.Write(path, text)
	}
	if err != nil {
		return fmt.Errorf("read or create the ID of the spool: %w", err)
	}
	s.id = strings.TrimSpace(string(text))
	return nil
}

// list loads the list of segments.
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
		s.Capacity.release(-info.Size())
	}
	slices.SortFunc(s.segments, func(a, b *segment) int { return cmp.Compare(a.first, b.first) })
	return nil
}

// findEnd finds the last valid entry, and opens its segment for appending.
func (s *Spool) findEnd() error {
	for {
		i := len(s.segments) - 1
		s.next = s.segments[i].first
		end, err := s.scan(i, func(e *entry, _ int64) { s.next, s.recoveredAt = e.number+1, e.at })
		if err != nil {
			return err
		}
		if end > 0 || i == 0 {
			s.end = end
			break
		}
		if !s.drop(i) { // created but not yet written before the crash
			return errors.New("the spool has an empty file that cannot be deleted")
		}
	}
	g := s.last()
	f, err := os.OpenFile(g.path, os.O_RDWR, 0)
	if err != nil {
		return fmt.Errorf("open the spool: %w", err)
	}
	g.file = f
	clean, err := zeroFrom(f, s.end)
	if err == nil && !clean {
		// Stale bytes after the end could later be mistaken for the next entry.
		err = errors.Join(f.Truncate(s.end), allocate(f, g.size))
	}
	// A killed process may have left entries in the page cache, which from now on count as durable.
	if err = errors.Join(err, f.Sync()); err != nil {
		return fmt.Errorf("recover the spool: %w", err)
	}
	return nil
}

// zeroFrom reports whether a file contains only zeros from the given offset on.
func zeroFrom(f *os.File, from int64) (bool, error) {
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
		_, _ = r.Discard(len(b)) // cannot fail: the bytes are buffered
	}
}

// scan calls visit for each entry of segment i, and returns the offset after the last one.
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
			if until < 0 && !knownDurable(text[end:], number) {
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

// follows reports whether e is valid where the given entry number is expected. One gap entry may
// replace several entries.
func follows(e *entry, number int64) bool {
	return e.number == number || e.kind == kindGap && e.number > number
}

// knownDurable reports whether some entry in b proves that the entry with the given number had been
// durable.
func knownDurable(b []byte, number int64) bool {
	maxEntries := int64(len(b)/headerSize) + 1
	for ; len(b) >= headerSize; b = b[1:] {
		if b[0]|b[1]|b[2]|b[3]|b[4]|b[5]|b[6]|b[7] == 0 {
			// Most of a preallocated file is zeros, so skip to where an entry could start.
			n := len(b) - len(bytes.TrimLeft(b, "\x00"))
			if b = b[max(n-7, 0):]; len(b) < headerSize {
				return false
			}
		}
		// Reject implausible entry numbers before computing a checksum.
		later := int64(binary.LittleEndian.Uint64(b[8:])) - number
		if later <= 0 || later > maxEntries {
			continue
		}
		e, _, err := decode(b)
		if err == nil && e.number-int64(e.unsynced) > number {
			return true
		}
	}
	return false
}
