package config

import "fmt"

// Storage selects the storage engine of the ledger and of CometBFT's stores.
type Storage struct {
	// Backend is BackendPebble or BackendGoLevelDB. It must match the home's existing stores.
	Backend string `toml:"backend"`
	// OpenTables is the number of table files that each store keeps open. 0 means the default.
	OpenTables int `toml:"open_tables"`
}

// The backends that weir.toml can select. The in-memory backend is not among them: a validator that
// lost its blocks at every restart could not continue from the last height that it signed.
const (
	BackendPebble    = "pebble"
	BackendGoLevelDB = "goleveldb"
)

// Check returns an error for an invalid setting.
func (s Storage) Check() error {
	if s.OpenTables < 0 {
		return fmt.Errorf("storage.open_tables is %d, but must be at least 0", s.OpenTables)
	}
	if s.Backend == BackendPebble || s.Backend == BackendGoLevelDB {
		return nil
	}
	return fmt.Errorf("storage.backend is %q, but must be %s or %s; for a network in memory, run "+
		"weir dev --memory", s.Backend, BackendPebble, BackendGoLevelDB)
}
