package authn

import (
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"weir/internal/atomicfile"
)

// MaxFileBytes is the largest file of passwords, clients or tokens that is read.
const MaxFileBytes = 4 << 20

// file is a file of a home that is read again when it has changed. One that is not there is
// empty.
type file[T any] struct {
	path string
	load func(path string) ([]T, error)
	log  *slog.Logger

	mu      sync.Mutex
	looked  time.Time // when it was read last; zero: never
	at      time.Time
	size    int64
	wrong   string // why the version that is there cannot be read, empty if it can
	entries []T
}

// retry is after how long a version that cannot be read is tried again: a repaired owner or mode
// shows neither in its time nor in its size.
const retry = time.Second

// read returns the entries as they are now. A version that cannot be read changes nothing.
func (f *file[T]) read() []T {
	f.mu.Lock()
	defer f.mu.Unlock()
	var at time.Time
	size := int64(-1)
	if info, err := os.Stat(f.path); err == nil {
		at, size = info.ModTime(), info.Size()
	}
	same := !f.looked.IsZero() && at.Equal(f.at) && size == f.size
	if same && (f.wrong == "" || time.Since(f.looked) < retry) {
		return f.entries
	}
	f.looked, f.at, f.size = time.Now(), at, size
	entries, err := f.load(f.path)
	if err != nil {
		if f.wrong != err.Error() { // else it has been told
			f.log.Error("a file of credentials cannot be read; what it said before stays", "err", err)
		}
		f.wrong = err.Error()
		return f.entries
	}
	f.wrong, f.entries = "", entries
	return entries
}

// lines makes a file of a line for each entry.
func lines[T any](home, name string, parse func(string) (T, error), log *slog.Logger) *file[T] {
	return &file[T]{path: filepath.Join(home, name), log: log, load: func(path string) ([]T, error) {
		return readFile(path, parse)
	}}
}

// readFile reads the entries of a file, a line each; empty ones and those with # are left out.
func readFile[T any](path string, parse func(line string) (T, error)) (out []T, err error) {
	info, err := os.Stat(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err == nil && info.Size() > MaxFileBytes {
		err = fmt.Errorf("it has %d bytes, but may have only %d", info.Size(), MaxFileBytes)
	}
	if err == nil && info.Mode().Perm()&0o077 != 0 {
		err = fmt.Errorf("other users can read it: run chmod 600 %s", path)
	}
	var text []byte
	if err == nil {
		text, err = os.ReadFile(path)
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	number := 0
	for line := range strings.Lines(string(text)) {
		number++
		line = strings.TrimSpace(line)
		if line == "" || line[0] == '#' {
			continue
		}
		one, err := parse(line)
		if err != nil {
			return nil, fmt.Errorf("%s, line %d: %w", path, number, err)
		}
		out = append(out, one)
	}
	return out, nil
}

// credentials is a kind of file, as commands change it.
type credentials[T any] struct {
	name, head string
	parse      func(line string) (T, error)
	text       func(T) string
}

// change gives a home's file other entries. Commands that run at once take turns: none undoes what
// another has done, least of all that somebody is locked out.
func (c credentials[T]) change(home string, edit func([]T) ([]T, error)) error {
	path := filepath.Join(home, c.name)
	unlock, err := atomicfile.Lock(filepath.Dir(path))
	if err != nil {
		return err
	}
	defer unlock()
	all, err := readFile(path, c.parse)
	if err == nil {
		all, err = edit(all)
	}
	if err != nil {
		return err
	}
	return writeFile(path, c.head, all, c.text)
}

// writeFile puts lines in the place of a file, whole or not at all, for its owner alone.
func writeFile[T any](path, head string, entries []T, text func(T) string) error {
	var b strings.Builder
	b.WriteString(head)
	for _, e := range entries {
		b.WriteString(text(e) + "\n")
	}
	if b.Len() > MaxFileBytes {
		return fmt.Errorf("%s would have %d bytes, but may have only %d", path, b.Len(), MaxFileBytes)
	}
	return atomicfile.File(path, []byte(b.String()))
}
