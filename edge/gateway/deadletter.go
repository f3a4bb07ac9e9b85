package gateway

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"sync"
	"time"
	"unicode/utf8"

	"weir/edge/record"
)

// FORMER PACKAGE aside keeps the records that are no rows, with their bytes and the cause, so that
// somebody can look at them, mend the settings and send them again.
//
// A record that was read twice, because the gateway was killed, stands there once. A file is
// bounded: when it is full it replaces the older one beside it.

// maxFile is how long a file may become. There are two for each source.
const maxFile = 32 << 20

// entry is a line of the file.
type entry struct {
	To     string    `json:"to"`     // the relation
	Source string    `json:"source"` // what was read, as positions name it
	Next   int64     `json:"next"`   // the place behind the record there
	At     time.Time `json:"at"`
	Cause  string    `json:"cause"`
	Text   string    `json:"text,omitempty"`
	Bytes  []byte    `json:"base64,omitempty"` // instead of Text if that is none
	Key    []byte    `json:"key_base64,omitempty"`
}

// place is a relation and what is read for it.
type place struct{ to, source string }

// file keeps the bad records of a source. Several goroutines may use it.
type file struct {
	path string
	max  int64

	mu   sync.Mutex
	file *os.File
	size int64
	last map[place]int64 // Next of the last record of each
}

// openDeadLetter opens the file NAME.ndjson of a folder. There is none before the first bad record.
func openDeadLetter(dir, name string) (*file, error) {
	f := &file{path: filepath.Join(dir, name+".ndjson"), max: maxFile, last: map[place]int64{}}
	for _, path := range []string{f.older(), f.path} {
		if _, err := f.read(path); err != nil {
			return nil, fmt.Errorf("read the bad records of %s: %w", name, err)
		}
	}
	return f, nil
}

// Path is where the records stand.
func (f *file) Path() string { return f.path }

func (f *file) older() string { return f.path + ".old" }

// read finds the last records of a file, and returns where its last whole line ends.
func (f *file) read(path string) (end int64, err error) {
	in, err := os.Open(path)
	if errors.Is(err, os.ErrNotExist) {
		return 0, nil
	}
	if err != nil {
		return 0, err
	}
	defer in.Close()
	lines := bufio.NewReader(in)
	for {
		line, err := lines.ReadBytes('\n')
		if errors.Is(err, io.EOF) {
			return end, nil // a line without its end was cut off by a power cut
		}
		if err != nil {
			return end, err
		}
		end += int64(len(line))
		var e entry
		if json.Unmarshal(line, &e) == nil {
			f.last[place{e.To, e.Source}] = e.Next
		}
	}
}

// Add keeps a record that is no row of a relation.
func (f *file) Add(to, source string, r *record.Record, cause error) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	if last, ok := f.last[place{to, source}]; ok && r.Next <= last {
		return nil
	}
	e := entry{
		To: to, Source: source, Next: r.Next, At: r.At, Cause: cause.Error(), Key: r.Key,
	}
	if utf8.Valid(r.Body) {
		e.Text = string(r.Body)
	} else {
		e.Bytes = r.Body
	}
	line, err := json.Marshal(e)
	if err == nil {
		err = f.write(append(line, '\n'))
	}
	if err != nil {
		return fmt.Errorf("put a bad record aside: %w", err)
	}
	f.last[place{to, source}] = r.Next
	return nil
}

func (f *file) write(line []byte) error {
	if f.file != nil && f.size+int64(len(line)) > f.max {
		if err := errors.Join(f.file.Sync(), f.file.Close()); err != nil {
			return err
		}
		f.file = nil
		if err := os.Rename(f.path, f.older()); err != nil {
			return err
		}
	}
	if f.file == nil {
		if err := f.open(); err != nil {
			return err
		}
	}
	_, err := f.file.WriteAt(line, f.size)
	if err == nil {
		f.size += int64(len(line))
	}
	return err
}

// open goes on behind the last whole line.
func (f *file) open() error {
	if err := os.MkdirAll(filepath.Dir(f.path), 0o700); err != nil {
		return err
	}
	end, err := f.read(f.path)
	if err != nil {
		return err
	}
	file, err := os.OpenFile(f.path, os.O_RDWR|os.O_CREATE, 0o600)
	if err != nil {
		return err
	}
	if err := file.Truncate(end); err != nil {
		return errors.Join(err, file.Close())
	}
	f.file, f.size = file, end
	return nil
}

// Sync returns when all that was added is on disk.
func (f *file) Sync() error {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.file == nil {
		return nil
	}
	return f.file.Sync()
}

// Close closes the file.
func (f *file) Close() error {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.file == nil {
		return nil
	}
	err := errors.Join(f.file.Sync(), f.file.Close())
	f.file = nil
	return err
}
