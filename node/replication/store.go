package replication

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"sync"

	"weir/internal/atomicfile"
	"weir/node/pgwire"
)

// Limits per node. Exceeding MaxSlots or MaxPublications is SQLSTATE 53400.
const (
	MaxSlots             = 100
	MaxPublications      = 100
	MaxPublicationTables = 1000 // tables named by one publication
)

// Publication is a named set of relations.
type Publication struct {
	Name       string
	Owner      string
	All        bool     // all tables and streams, including future ones
	Relations  []uint32 `json:",omitempty"` // ids, ascending
	NoTruncate bool     `json:",omitempty"` // the parameter publish omits truncate
}

// Slot is a replication slot, which records the position of a client.
type Slot struct {
	Name      string
	Owner     string
	Temporary bool `json:"-"`
	Kept      LSN  // the client has confirmed everything up to here
	// Copied has the ids of the published relations that the client has been able to read, ascending.
	Copied []uint32 `json:",omitempty"`

	user uint32 // PID of the session that uses the slot or owns it as a temporary slot, or 0
	busy bool   // a session is using the slot
}

// Store keeps the publications and slots of a node in a file.
type Store struct {
	path string
	log  *slog.Logger

	changes sync.Mutex // serialises changes of the lists and writes of the file
	mu      sync.Mutex
	all     stored
	locks   map[string]publicationLock // by name
	dirty   bool                       // some positions have not been written to the file yet
	saves   bool                       // a goroutine is writing the file
	saving  sync.WaitGroup
}

// stored is the content of the file. Both lists are sorted by name.
type stored struct {
	Publications []Publication
	Slots        []*Slot
}

// FileName is the name of the file in a node's home.
const FileName = "replication.json"

// Open loads the store from a node's home.
func Open(home string, log *slog.Logger) (*Store, error) {
	s := &Store{path: filepath.Join(home, FileName), log: log, locks: map[string]publicationLock{}}
	text, err := os.ReadFile(s.path)
	if errors.Is(err, fs.ErrNotExist) {
		return s, nil
	}
	if err == nil {
		err = json.Unmarshal(text, &s.all)
	}
	if err != nil {
		return nil, fmt.Errorf("publications and replication slots: read %s: %w", s.path, err)
	}
	return s, nil
}

// Close waits until the latest positions have been written to the file.
func (s *Store) Close() { s.saving.Wait() }

// write replaces the file atomically.
func (s *Store) write() error {
	s.mu.Lock()
	now := stored{Publications: s.committed()}
	for _, one := range s.all.Slots {
		if !one.Temporary {
			kept := *one
			now.Slots = append(now.Slots, &kept)
		}
	}
	s.dirty = false
	s.mu.Unlock()
	text, err := json.MarshalIndent(now, "", "  ")
	if err != nil {
		return fmt.Errorf("write %s: %w", s.path, err)
	}
	return atomicfile.Write(s.path, append(text, '\n'))
}

// change applies f to the lists, and rewrites the file if inFile is set. On error, it leaves both
// unchanged.
func (s *Store) change(inFile bool, f func(*stored) error) error {
	s.changes.Lock()
	defer s.changes.Unlock()
	s.mu.Lock()
	old := s.all
	s.all = stored{slices.Clone(old.Publications), slices.Clone(old.Slots)}
	err := f(&s.all)
	s.mu.Unlock()
	if err == nil && inFile {
		err = s.write()
	}
	if err != nil {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.all = old
	}
	return err
}

// save writes the positions in the background. Updates that arrive during a write are coalesced
// into the next one.
func (s *Store) save() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.dirty = true; s.saves {
		return
	}
	s.saves = true
	s.saving.Go(func() {
		for {
			s.changes.Lock()
			err := s.write()
			s.changes.Unlock()
			if err != nil {
				s.log.Warn("cannot save the positions of replication slots", "err", err)
			}
			s.mu.Lock()
			if !s.dirty {
				s.saves = false
				s.mu.Unlock()
				return
			}
			s.mu.Unlock()
		}
	})
}

func notOwner(what, name, owner string) error {
	return &pgwire.Error{
		SQLState: "42501", Message: fmt.Sprintf("must be owner of %s %s", what, name),
		Detail: "It belongs to " + owner + ".",
	}
}

func tooMany(what string, most int) error {
	return &pgwire.Error{
		SQLState: "53400", Message: fmt.Sprintf("this node has reached the fixed limit of %d %s", most,
			what),
		Hint: "Drop those that are no longer used.",
	}
}
