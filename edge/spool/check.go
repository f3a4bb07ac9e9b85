package spool

import (
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"weir/internal/atomicfile"
)

// Report is the result of checking a spool directory.
type Report struct {
	Dir     string         `json:"dir"`
	Files   int            `json:"files"`
	Bytes   int64          `json:"bytes"`
	Records int64          `json:"records"` // readable records
	Damaged []DamagedRange `json:"damaged,omitempty"`
}

// DamagedRange is a range of records that were durable but can no longer be read.
type DamagedRange struct {
	File  string `json:"file"`
	First int64  `json:"first"`
	Last  int64  `json:"last"`
}

// Check reads an entire spool, which must not be in use. With repair, it replaces each damaged
// range with a gap, so that a gateway can continue after it and report the loss. The original file
// is kept with the suffix .damaged.
func Check(dir string, repair bool) (*Report, error) {
	s := &Spool{Options: Options{Dir: dir, Capacity: new(Capacity), Log: func(string, ...any) {}}}
	if _, err := os.Stat(filepath.Join(dir, "id")); err != nil {
		return nil, fmt.Errorf("%s is not a spool: %w", dir, err)
	}
	unlock, err := lock(dir)
	if err != nil {
		return nil, err
	}
	defer unlock()
	if err := s.list(); err != nil {
		return nil, err
	}
	r := &Report{Dir: dir, Files: len(s.segments)}
	for i := range s.segments {
		if err := s.check(i, r, repair); err != nil {
			return nil, err
		}
	}
	return r, nil
}

// check checks, and optionally repairs, segment i.
func (s *Spool) check(i int, r *Report, repair bool) error {
	g, until := s.segments[i], int64(-1)
	if i+1 < len(s.segments) {
		until = s.segments[i+1].first
	}
	text, err := os.ReadFile(g.path)
	if err != nil {
		return fmt.Errorf("read the spool: %w", err)
	}
	r.Bytes += int64(len(text))
	var repaired []byte
	var last Stamp
	found, damaged := 0, len(r.Damaged)
	for number, at := g.first, 0; number != until; {
		e, size, err := decode(text[at:])
		if err != nil || !follows(&e, number) {
			if until < 0 && !knownDurable(text[at:], number) {
				break // a write torn by a power failure
			}
			from := at
			if at, e = nextValid(text[at:], number, until); at < 0 {
				at, e.number = len(text), until // the damage extends to the end of the segment
			} else {
				at += from
			}
			r.Damaged = append(r.Damaged, DamagedRange{g.path, number, e.number - 1})
			lost := gap{
				since: last, until: e.at, missing: e.number - number, cause: "the spool was damaged",
			}
			if found == 0 {
				lost.since = e.at
			}
			if lost.until == (Stamp{}) {
				lost.until = last
			}
			hole := entry{number: e.number - 1, at: lost.until, kind: kindGap, body: lost.append(nil)}
			repaired, number = hole.append(repaired), e.number
			continue
		}
		repaired = append(repaired, text[at:at+size]...)
		number, at, last = e.number+1, at+size, e.at
		found++
	}
	r.Records += int64(found)
	if !repair || len(r.Damaged) == damaged {
		return nil
	}
	return replaceSegment(g, repaired)
}

// nextValid finds the first valid entry in b with a greater number. It returns offset -1 if there
// is none.
func nextValid(b []byte, number, until int64) (at int, e entry) {
	for at := 0; at+headerSize <= len(b); at++ {
		// Reject implausible entry numbers before computing a checksum.
		later := int64(binary.LittleEndian.Uint64(b[at+8:])) - number
		if later <= 0 || later > int64(len(b)/headerSize)+1 {
			continue
		}
		e, _, err := decode(b[at:])
		if err == nil && e.number > number && (until < 0 || e.number < until) {
			return at, e
		}
	}
	return -1, entry{}
}

// replaceSegment replaces the contents of a segment, and keeps the original file with the suffix
// .damaged.
func replaceSegment(g *segment, text []byte) error {
	path := g.path + ".mended"
	f, err := os.OpenFile(path, os.O_RDWR|os.O_CREATE|os.O_TRUNC, 0o600)
	if err != nil {
		return err
	}
	_, err = f.Write(text)
	if err == nil {
		err = allocate(f, max(g.size, int64(len(text))))
	}
	if err := errors.Join(err, f.Sync(), f.Close()); err != nil {
		return fmt.Errorf("repair the spool: %w", err)
	}
	if err := os.Rename(g.path, g.path+".damaged"); err != nil {
		return err
	}
	return errors.Join(os.Rename(path, g.path), atomicfile.SyncDir(filepath.Dir(g.path)))
}
