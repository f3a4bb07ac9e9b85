package columns

import (
	"errors"
	"io"
	"io/fs"
	"log/slog"
	"sync"
	"sync/atomic"
)

// Folder holds the column files. Its methods are called concurrently.
type Folder interface {
	// List visits every file.
	List(visit func(name string, size int64)) error
	Open(name string) (File, error)
	// Write creates or replaces a file. It need not be atomic or durable.
	Write(name string, data []byte) error
	Remove(name string) error
}

// File is an open column file.
type File interface {
	io.ReaderAt
	io.Closer
}

// idleRounds is the number of calls of Retain for which a file must have been unused before it is
// evicted. Without it, a scan that is larger than the limit would rewrite every file in every run.
const idleRounds = 60

// disk is the index of the column files, and keeps them within a limit.
type disk struct {
	folder Folder // nil if there are no files
	log    *slog.Logger
	limit  int64
	round  atomic.Int64
	warned atomic.Bool // of a failed write, since the last one that succeeded

	mu    sync.Mutex
	size  int64 // includes the files that are being written
	files map[Key]*file
	added map[uint32]uint64 // the number of files ever added, by relation
}

type file struct {
	name   string
	size   int64
	height uint64       // of the snapshot that wrote it; 0 if an earlier process did
	used   atomic.Int64 // the last round in which it was read
	header atomic.Pointer[header]
}

// open indexes the files of an earlier process, and deletes those that are foreign or do not fit.
func (d *disk) open() error {
	return d.folder.List(func(name string, size int64) {
		if key, ok := parseName(name); ok && d.size+size <= d.limit {
			d.files[key], d.size = &file{name: name, size: size}, d.size+size
			d.added[key.Relation]++
		} else {
			d.unlink(name)
		}
	})
}

func (d *disk) find(key Key) *file {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.files[key]
}

// read calls use with a chunk's file and its header, and reports whether that succeeded. Otherwise
// it deletes the file.
func (d *disk) read(key Key, columns int, use func(*header, File) error) bool {
	f := d.find(key)
	if f == nil {
		return false
	}
	f.used.Store(d.round.Load())
	err := f.read(d.folder, columns, use)
	if err != nil && d.remove(key, f) {
		d.log.Warn("rebuilding a column file", "file", f.name, "err", err)
	}
	return err == nil
}

func (f *file) read(folder Folder, columns int, use func(*header, File) error) error {
	from, err := folder.Open(f.name)
	if err != nil {
		return err
	}
	defer from.Close()
	h := f.header.Load()
	if h == nil {
		if h, err = readHeader(from, f.name, columns); err != nil {
			return err
		}
		f.header.Store(h)
	}
	return use(h, from)
}

// header returns the header of a chunk's file, or nil.
func (d *disk) header(key Key, columns int) *header {
	f := d.find(key)
	if f == nil {
		return nil
	}
	if f.header.Load() == nil {
		d.read(key, columns, func(*header, File) error { return nil })
	}
	f.used.Store(d.round.Load())
	return f.header.Load()
}

// write adds a file, and reports whether it could. With evict, it may delete idle files for that.
func (d *disk) write(key Key, height uint64, data []byte, evict bool) bool {
	f := &file{name: key.name(), size: int64(len(data)), height: height}
	f.used.Store(d.round.Load())
	for !d.reserve(f.size) {
		if !evict || f.size > d.limit || !d.evictOne() {
			return false
		}
	}
	err := d.folder.Write(f.name, data)
	if err != nil {
		d.unlink(f.name)
	}
	if warned := d.warned.Swap(err != nil); err != nil && !warned {
		d.log.Warn("cannot write column files; scans read the ledger instead", "err", err)
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	if err != nil || d.files[key] != nil {
		d.size -= f.size
		return err == nil
	}
	d.files[key] = f
	d.added[key.Relation]++
	return true
}

func (d *disk) reserve(size int64) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.size+size > d.limit {
		return false
	}
	d.size += size
	return true
}

// evictOne deletes the least recently used file, if it is idle.
func (d *disk) evictOne() bool {
	var key Key
	var oldest *file
	before := d.round.Load() - idleRounds + 1
	d.mu.Lock()
	//weir:unordered any of the oldest files will do, and no result depends on files
	for k, f := range d.files {
		if used := f.used.Load(); used < before {
			key, oldest, before = k, f, used
		}
	}
	d.mu.Unlock()
	if oldest != nil {
		d.remove(key, oldest)
	}
	return oldest != nil
}

// remove deletes a file, and reports whether it was still in the index.
func (d *disk) remove(key Key, f *file) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.files[key] != f {
		return false
	}
	delete(d.files, key)
	d.size -= f.size
	d.unlink(f.name) // under the lock, so that it cannot hit a new file of the same name
	return true
}

func (d *disk) unlink(name string) {
	if err := d.folder.Remove(name); err != nil && !errors.Is(err, fs.ErrNotExist) {
		d.log.Error("cannot delete a column file", "file", name, "err", err)
	}
}
