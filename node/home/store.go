package home

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"weir/ledger/store"
)

// StoreName is the name of the ledger's store in a home's data folder.
const StoreName = "weir"

// ErrRunning is a home whose stores somebody holds: its node, or a command that works on it.
var ErrRunning = errors.New("the home is in use: stop its node first")

// ErrEmpty is a home whose node has never run.
var ErrEmpty = errors.New("no node has run in this home yet")

// SigningWay is the way back if nothing in a home says any more what its validator signed last.
const SigningWay = `Write {"height":"H","round":0,"step":3} into it, where H is a height that ` +
	"the network has not reached yet: the validator then signs only blocks above H, and none twice"

// ErasureFile names the record of the last ERASE, in a home and beside backups.
const ErasureFile = "last-erasure.json"

// ColumnsName is the directory of the column files in the data directory.
const ColumnsName = "columns"

// Data is a home's folder of data.
func Data(home string) string { return filepath.Join(home, "data") }

// DatabaseKey is the name of a home's first key for private databases. Those of later ones begin
// with it.
const DatabaseKey = "private-databases"

// OpenStore opens the ledger's store of a stopped node, with the backend that wrote it.
//
// Errors: ErrRunning, ErrEmpty, those of the store.
func OpenStore(home string, o store.Options) (*store.Store, error) {
	if _, err := os.Stat(filepath.Join(Data(home), StoreName+".db")); err != nil {
		return nil, fmt.Errorf("%s: %w", home, ErrEmpty)
	}
	kv, err := store.Open(store.Detected, StoreName, Data(home), o)
	return kv, Running(home, err)
}

// CheckBackend verifies that the existing stores of a home were written by the given backend.
//
// Errors: a *store.MismatchError with advice, those of the file system.
func CheckBackend(home string, backend store.Backend) error {
	_, err := store.Detect(Data(home), backend)
	if e, ok := errors.AsType[*store.MismatchError](err); ok {
		return fmt.Errorf("%w: set storage.backend to %q in weir.toml, or convert the home with "+
			"weir backup and weir restore --replace", err, e.Found)
	}
	return err
}

// Running tells when a store could not be opened because somebody holds it.
func Running(home string, err error) error {
	if err == nil {
		return nil
	}
	if store.IsLocked(err) {
		return fmt.Errorf("%s: %w", home, ErrRunning)
	}
	return err
}
