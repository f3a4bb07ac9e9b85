package spool

import (
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"path/filepath"
)

// Report is what is found in the folder of a spool.
type Report struct {
	Dir     string    `json:"dir"`
	Files   int       `json:"files"`
	Bytes   int64     `json:"bytes"`
	Records int64     `json:"records"` // that can be read
	Damaged []Damaged `json:"damaged,omitempty"`
}

// Damaged are records that were on disk and cannot be read any more.
type Damaged struct {
	File  string `json:"file"`
	First int64  `json:"first"`
	Last  int64  `json:"last"`
}

// Check reads a whole spool that no gateway uses. To mend it puts a gap in the place of each
// damaged stretch, so that a gateway goes on behind it and says what is missing. The old file stays
// beside the new one, with the ending .damaged.
func Check(dir string, mend bool) (*Report, error) {
	s := &Spool{Options: Options{Dir: dir, Room: new(Room), Log: func(string, ...any) {}}}
	if _, err := os.Stat(filepath.Join(dir, "id")); err != nil {
		return nil, fmt.Errorf("%s is no spool: %w", dir, err)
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
		if err := s.check(i, r, mend); err != nil {
			return nil, err
		}
	}
	return r, nil
}

// check reads one segment.
func (s *Spool) check(i int, r *Report, mend bool) error {
	g, until := s.segments[i], int64(-1)
	if i+1 < len(s.segments) {
		until = s.segments[i+1].first
	}
	text, err := os.ReadFile(g.path)
	if err != nil {
		return fmt.Errorf("read the spool: %w", err)
	}
	r.Bytes += int64(len(text))
	var mended []byte
	var last Stamp
	found, damaged := 0, len(r.Damaged)
	for number, at := g.first, 0; number != until; {
		e, size, err := decode(text[at:])
		if err != nil || !follows(&e, number) {
			if until < 0 && !known(text[at:], number) {
				break // what was being written when the power went
			}
			from := at
			if at, e = next(text[at:], number, until); at < 0 {
				at, e.number = len(text), until // the file has no more of it
			} else {
				at += from
			}
			r.Damaged = append(r.Damaged, Damaged{g.path, number, e.number - 1})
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
			mended, number = hole.append(mended), e.number
			continue
		}
		mended = append(mended, text[at:at+size]...)
		number, at, last = e.number+1, at+size, e.at
		found++
	}
	r.Records += int64(found)
	if !mend || len(r.Damaged) == damaged {
		return nil
	}
	return replaceSegment(g, mended)
}

// next finds the next entry that can be read, -1 if there is none.
func next(b []byte, number, until int64) (at int, e entry) {
	for at := 0; at+headerSize <= len(b); at++ {
		// Most numbers are none, which is known before any sum is made.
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

// replaceSegment gives a segment other bytes, and keeps the old ones beside it.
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
		return fmt.Errorf("mend the spool: %w", err)
	}
	if err := os.Rename(g.path, g.path+".damaged"); err != nil {
		return err
	}
	return errors.Join(os.Rename(path, g.path), syncDir(filepath.Dir(g.path)))
}
