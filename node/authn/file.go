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

// MaxFileBytes is the maximum size of a file of passwords, clients or tokens.
const MaxFileBytes = 4 << 20

// file caches the entries of a credential file and reloads them when it changes. A missing file is
// empty.
type file[T any] struct {
	path string
	load func(path string) ([]T, error)
	log  *slog.Logger

	mu      sync.Mutex
	loaded  time.Time // time of the last load; zero if never
	at      time.Time
	size    int64
	lastErr string // why the current version is unreadable, or empty
	entries []T
}

// retryInterval is the interval at which an unreadable file is retried, because fixing its owner or
// mode changes neither its modification time nor its size.
const retryInterval = time.Second

// read returns the current entries. If the file has become unreadable, it returns the previous
// ones.
func (f *file[T]) read() []T {
	f.mu.Lock()
	defer f.mu.Unlock()
	var at time.Time
	size := int64(-1)
	if info, err := os.Stat(f.path); err == nil {
		at, size = info.ModTime(), info.Size()
	}
	same := !f.loaded.IsZero() && at.Equal(f.at) && size == f.size
	if same && (f.lastErr == "" || time.Since(f.loaded) < retryInterval) {
		return f.entries
	}
	f.loaded, f.at, f.size = time.Now(), at, size
	entries, err := f.load(f.path)
	if err != nil {
		if f.lastErr != err.Error() { // log each error only once
			f.log.Error("cannot read a credential file; its previous contents stay in effect", "err", err)
		}
		f.lastErr = err.Error()
		return f.entries
	}
	f.lastErr, f.entries = "", entries
	return entries
}

// lineFile returns a file with one entry per line.
func lineFile[T any](home, name string, parse func(string) (T, error), log *slog.Logger) *file[T] {
	return &file[T]{path: filepath.Join(home, name), log: log, load: func(path string) ([]T, error) {
		return readFile(path, parse)
	}}
}

// readFile parses a file with one entry per line, skipping blank lines and comments that start with
// #.
func readFile[T any](path string, parse func(line string) (T, error)) (out []T, err error) {
	info, err := os.Stat(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err == nil && info.Size() > MaxFileBytes {
		err = fmt.Errorf("it has %d bytes, but the fixed limit is %d", info.Size(), MaxFileBytes)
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

// credentials describes the format of a credential file, for the commands that edit it.
type credentials[T any] struct {
	name, head string
	parse      func(line string) (T, error)
	text       func(T) string
}

// change edits the entries of a home's file under a lock, so that concurrent commands cannot undo
// each other's changes, such as a revocation.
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

// writeFile atomically replaces a file with the given entries, readable only by its owner.
func writeFile[T any](path, head string, entries []T, text func(T) string) error {
	var b strings.Builder
	b.WriteString(head)
	for _, e := range entries {
		b.WriteString(text(e) + "\n")
	}
	if b.Len() > MaxFileBytes {
		return fmt.Errorf("%s would have %d bytes, but the fixed limit is %d", path, b.Len(),
			MaxFileBytes)
	}
	return atomicfile.Write(path, []byte(b.String()))
}
