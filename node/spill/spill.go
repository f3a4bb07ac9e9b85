package spill

import (
	"errors"
	"fmt"
	"os"
	"sync"
	"sync/atomic"
	"syscall"

	"weir/stream/value"
)

// Dir is a directory for temporary files. It is safe for concurrent use.
type Dir struct {
	Path  string
	Limit int64 // on the total size of the open files, in bytes
	used  atomic.Int64
}

// Used returns the total size of the open files.
func (d *Dir) Used() int64 { return d.used.Load() }

// File is a temporary file. Reads and writes at different offsets may be concurrent.
type File struct {
	dir    *Dir
	file   *os.File
	linked bool // it still has a name

	mu   sync.Mutex
	size int64
}

// Create returns a new, empty file.
func (d *Dir) Create() (*File, error) {
	f, err := os.CreateTemp(d.Path, "spill-")
	if err != nil {
		return nil, diskError(err)
	}
	return &File{dir: d, file: f, linked: os.Remove(f.Name()) != nil}, nil
}

// ReadAt implements io.ReaderAt.
func (f *File) ReadAt(p []byte, offset int64) (int, error) { return f.file.ReadAt(p, offset) }

// WriteAt implements io.WriterAt. It fails with SQLSTATE 53400 beyond the directory's limit.
func (f *File) WriteAt(p []byte, offset int64) (int, error) {
	if err := f.grow(offset + int64(len(p))); err != nil {
		return 0, err
	}
	n, err := f.file.WriteAt(p, offset)
	if err != nil {
		return n, diskError(err)
	}
	return n, nil
}

func (f *File) grow(size int64) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	more := max(size-f.size, 0)
	if f.dir.used.Add(more) > f.dir.Limit && more > 0 {
		f.dir.used.Add(-more)
		return value.Errorf("53400", "the temporary files of queries exceed the limit of %d MiB: "+
			"ask for fewer rows or columns, or raise spill_mib in the node's weir.toml", f.dir.Limit>>20)
	}
	f.size += more
	return nil
}

// Close deletes the file.
func (f *File) Close() error {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.dir.used.Add(-f.size)
	f.size = 0
	err := f.file.Close()
	if f.linked {
		err = errors.Join(err, os.Remove(f.file.Name()))
	}
	return err
}

func diskError(err error) error {
	if errors.Is(err, syscall.ENOSPC) {
		return value.Errorf("53100", "the node's disk has no space for the temporary files of the query")
	}
	return fmt.Errorf("writing a query's temporary file: %w", err)
}
