package store

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"

	"github.com/cockroachdb/pebble/vfs"
	dbm "github.com/cosmos/cosmos-db"

	"weir/internal/txt"
)

// Backend names a storage engine.
type Backend string

// The backends. A BackendMemory store begins empty and never touches the disk.
const (
	BackendPebble    Backend = "pebble"
	BackendGoLevelDB Backend = "goleveldb"
	BackendMemory    Backend = "memory"
)

// MismatchError reports a store that was written by a backend other than the requested one.
type MismatchError struct {
	Path             string
	Found, Requested Backend
}

// Error implements error.
func (e *MismatchError) Error() string {
	return fmt.Sprintf("%s is a %s store and cannot be opened with %s", e.Path, e.Found, e.Requested)
}

// FS is the file system on which a store resides.
type FS = vfs.FS

// Options configure a store. Zero values mean the defaults.
type Options struct {
	CacheSize    int64 // bytes of the block cache; CacheSizeDefault
	MemTableSize int64 // bytes of one memtable; MemTableSizeDefault
	OpenFiles    int   // tables that are kept open; OpenFilesDefault
	ReadOnly     bool  // nothing is written, and the store must exist

	// OnFailure, if set, is called with an ErrFailed when the store fails, which a read or background
	// work can also cause. It may be called more than once, and must not block.
	OnFailure func(error)

	FS FS // for Pebble only; nil means the operating system's
}

// Defaults of Options.
const (
	CacheSizeDefault    = 64 << 20
	MemTableSizeDefault = 16 << 20
	OpenFilesDefault    = 1000
)

// Detected makes Open use the backend of the existing store. A new store gets the backend of the
// other stores in its directory, or Pebble if there are none.
const Detected Backend = ""

// Open opens or creates the store in the directory dir/name.db.
//
// Errors: *MismatchError if another backend wrote the store; ErrDamaged; errors of the backend.
func Open(backend Backend, name, dir string, o Options) (*Store, error) {
	if backend == BackendMemory {
		return New(dbm.NewMemDB()), nil
	}
	if o.FS == nil {
		o.FS = vfs.Default
	}
	backend, err := resolve(o.FS, backend, name, dir)
	var db dbm.DB
	switch {
	case err != nil:
	case backend == BackendPebble:
		db, err = openPebble(name, dir, o)
	case backend == BackendGoLevelDB:
		db, err = openLevelDB(name, dir, o)
	default:
		err = txt.Errorf("unknown storage backend %q", backend)
	}
	if err != nil {
		return nil, fmt.Errorf("open store %s in %s: %w", name, dir, err)
	}
	s := New(db)
	s.backend, s.onFailure = backend, o.OnFailure
	return s, nil
}

// OpenPebble is Open with BackendPebble and default options.
func OpenPebble(name, dir string) (*Store, error) { return OpenPebbleWith(name, dir, Options{}) }

// OpenPebbleWith is Open with BackendPebble.
func OpenPebbleWith(name, dir string, o Options) (*Store, error) {
	return Open(BackendPebble, name, dir, o)
}

// resolve returns the backend with which to open a store.
func resolve(files FS, requested Backend, name, dir string) (Backend, error) {
	path := filepath.Join(dir, name+dbm.DBFileSuffix)
	found, err := identify(files, path)
	switch {
	case err != nil:
		return "", err
	case found == "" && requested == Detected:
		found, err = detect(files, dir, Detected)
	case found != "" && requested != Detected && found != requested:
		return "", &MismatchError{path, found, requested}
	}
	return cmp.Or(found, requested, BackendPebble), err
}

// Detect returns the backend of the stores in dir, or "" if there are none. All of them must use
// the backend want or, if that is Detected, the same backend.
//
// Errors: *MismatchError, errors of the file system.
func Detect(dir string, want Backend) (Backend, error) { return detect(vfs.Default, dir, want) }

func detect(files FS, dir string, want Backend) (all Backend, err error) {
	names, err := list(files, dir)
	if err != nil {
		return "", err
	}
	for _, name := range names {
		if !strings.HasSuffix(name, dbm.DBFileSuffix) {
			continue
		}
		path := filepath.Join(dir, name)
		found, err := identify(files, path)
		if err != nil {
			return "", err
		}
		if found == "" {
			continue
		}
		if all, want = found, cmp.Or(want, found); found != want {
			return "", &MismatchError{path, found, want}
		}
	}
	return all, nil
}

// Identify returns the backend that wrote the store in dir/name.db, or "" if there is no store.
func Identify(name, dir string) (Backend, error) {
	return identify(vfs.Default, filepath.Join(dir, name+dbm.DBFileSuffix))
}

func identify(files FS, path string) (Backend, error) {
	names, err := list(files, path)
	var found Backend
	for _, name := range names {
		if name == levelMarker || filepath.Ext(name) == ".ldb" {
			return BackendGoLevelDB, nil
		}
		if name != lockName {
			found = BackendPebble // Pebble stores have no marker, since they predate the other backends
		}
	}
	return found, err
}

// list returns the sorted names in a directory, which need not exist.
func list(files FS, dir string) ([]string, error) {
	names, err := files.List(dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	slices.Sort(names)
	return names, err
}
