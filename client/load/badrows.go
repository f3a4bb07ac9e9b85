package load

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"weir/internal/atomicfile"
)

// badFile collects the rows that were not sent, in a file next to the input file.
//
// A row is written before the position behind it is committed, so a load that resumes meets some
// rows again. Until a load has finished, a hidden index therefore lists the rows that were written,
// and the next load continues their file.
type badFile struct {
	name       string // name of the input file
	path       string // set at the first bad row
	out, index *os.File
	entries    []badEntry // the rows in the file at path, in order
	// met has the rows that are set aside. It is false for those that only an earlier load has met.
	met map[badRowID]bool
}

// badRowID identifies a bad row by its line number and the checksum of its text.
type badRowID struct {
	Line int
	Text uint32
}

// badEntry is a line of the index. It is written before its row.
type badEntry struct {
	Row        badRowID
	File       string // without its directory
	Start, End int    // offsets of the row; the header precedes the first one
	Sum        uint32 // checksum of the file up to End
}

// indexPath returns a name that matches badFileName, so that patterns leave it out.
func (b *badFile) indexPath() string {
	return filepath.Join(filepath.Dir(b.name), "."+filepath.Base(b.name)+".bad.index")
}

// openBadFile returns the destination for the bad rows of the input file with the given name.
func openBadFile(name string) (*badFile, error) {
	b := &badFile{name: name, met: map[badRowID]bool{}}
	index, err := os.ReadFile(b.indexPath())
	if errors.Is(err, fs.ErrNotExist) {
		return b, nil
	}
	if err != nil {
		return nil, err
	}
	var all []badEntry
	for line := range bytes.Lines(index) {
		var e badEntry
		if json.Unmarshal(line, &e) == nil { // a power failure may have truncated the last line
			all = append(all, e)
		}
	}
	return b, b.resume(all)
}

// resume continues the file of an unfinished load, unless the user has edited or moved it.
func (b *badFile) resume(all []badEntry) (err error) {
	if len(all) == 0 {
		return os.Remove(b.indexPath())
	}
	last := all[len(all)-1]
	path := filepath.Join(filepath.Dir(b.name), last.File)
	text, err := os.ReadFile(path)
	if err == nil && (len(text) == 0 || len(text) == last.Start) {
		all = all[:len(all)-1] // the load was killed before it wrote that row
	}
	var index []byte
	for _, e := range all {
		index, b.met[e.Row] = append(index, e.line()...), false
		if e.File == last.File {
			b.entries = append(b.entries, e)
		}
	}
	untouched := err == nil && crc32.ChecksumIEEE(text) == b.last().Sum
	if err := atomicfile.Write(b.indexPath(), index); err != nil || !untouched {
		b.entries = nil
		return err
	}
	b.path = path
	b.out, err = os.OpenFile(path, os.O_WRONLY|os.O_APPEND, 0)
	return err
}

func (e badEntry) line() []byte {
	text, _ := json.Marshal(e) // numbers and strings cannot fail
	return append(text, '\n')
}

// last returns the entry of the file's last row, or zero if the file is empty.
func (b *badFile) last() badEntry {
	if len(b.entries) == 0 {
		return badEntry{}
	}
	return b.entries[len(b.entries)-1]
}

// add writes a row, preceded by the header if it is the first. It writes each row only once.
func (b *badFile) add(row BadRow) (err error) {
	id := badRowID{row.Cause.Line, crc32.ChecksumIEEE([]byte(row.raw))}
	_, written := b.met[id]
	if b.met[id] = true; written {
		return nil
	}
	if err := b.create(); err != nil {
		return err
	}
	text, last := row.Text+"\n", b.last()
	if last.End == 0 && row.Header != "" {
		text = row.Header + "\n" + text
	}
	end := last.End + len(text)
	e := badEntry{
		Row: id, File: filepath.Base(b.path), Start: end - len(row.Text) - 1, End: end,
		Sum: crc32.Update(last.Sum, crc32.IEEETable, []byte(text)),
	}
	if _, err := b.index.Write(e.line()); err != nil {
		return err
	}
	b.entries = append(b.entries, e)
	_, err = b.out.WriteString(text)
	return err
}

// create opens the index, and creates the file under the first unused name, since the user may
// still be correcting the rows in an older one.
func (b *badFile) create() (err error) {
	if b.index == nil {
		b.index, err = os.OpenFile(b.indexPath(), os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o600)
	}
	if err != nil || b.out != nil {
		return err
	}
	ext := filepath.Ext(b.name)
	start := strings.TrimSuffix(b.name, ext) + ".bad"
	b.path = start + ext
	for n := 2; ; n++ {
		b.out, err = os.OpenFile(b.path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o644)
		if !errors.Is(err, fs.ErrExist) {
			return err
		}
		b.path = fmt.Sprintf("%s%d%s", start, n, ext)
	}
}

// finish ends a load that has committed all lines from the given one on. It removes the rows among
// them that only an earlier load found bad, for example with other flags, because they are loaded.
func (b *badFile) finish(from int) error {
	if err := b.close(); err != nil || b.path == "" && len(b.met) == 0 {
		return err
	}
	var kept []badEntry
	for _, e := range b.entries {
		if b.met[e.Row] || e.Row.Line < from {
			kept = append(kept, e)
		}
	}
	if len(kept) < len(b.entries) {
		old, err := os.ReadFile(b.path)
		if err != nil {
			return err
		}
		if crc32.ChecksumIEEE(old) != b.last().Sum {
			return fmt.Errorf("%s was edited during the load, and has rows that are now loaded", b.path)
		}
		text := bytes.Clone(old[:b.entries[0].Start])
		for _, e := range kept {
			text = append(text, old[e.Start:e.End]...)
		}
		if err := atomicfile.Write(b.path, text); err != nil {
			return err
		}
		b.entries = kept
	}
	return os.Remove(b.indexPath())
}

func (b *badFile) close() (err error) {
	for _, f := range []*os.File{b.out, b.index} {
		if f != nil {
			err = errors.Join(err, f.Close())
		}
	}
	b.out, b.index = nil, nil
	return err
}
