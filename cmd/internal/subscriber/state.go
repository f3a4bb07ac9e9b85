package subscriber

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"weir/client"
	"weir/client/api"
)

// state is the content of the state file of weir subscribe.
type state struct {
	Feed     string `json:"feed"`               // relation or query
	Format   string `json:"format"`             // of the output
	Database string `json:"database,omitempty"` // private, in which Height counts
	Height   int64  `json:"height"`             // 0 if the feed has not started
	// Genesis is api.Status.History of the private database. With --prove, Header identifies it.
	Genesis api.Hex `json:"genesis,omitempty"`
	// Snapshot is set if the rows as of Height are still to be written.
	Snapshot bool `json:"snapshot,omitempty"`
	Headed   bool `json:"headed,omitempty"` // the header line has been written
	// Columns are the names in the output so far. Files of release 0.2.0 and before lack them.
	Columns []string `json:"columns,omitempty"`
	// Renamed has the names of the relation and of those columns at Height, if one has changed.
	Renamed *api.Names `json:"renamed,omitempty"`
	// Output is the fileID of the output, or empty if that is not a file. Bytes is its size at Height.
	Output string `json:"output,omitempty"`
	Bytes  int64  `json:"bytes,omitempty"`

	// These fields are set only with --prove. Every is the number of blocks per proof. Header is the
	// verified header that commits to the state at Height, and thus to the rows. Trust is the root
	// from which it was verified.
	Every  int64  `json:"every,omitempty"`
	Header string `json:"header,omitempty"`
	Trust  string `json:"trust,omitempty"`

	path string
}

// loadState reads a state file, or returns a new state if there is none. every is 0
// without --prove.
func loadState(path, feed, format string, every int64) (*state, error) {
	s := &state{Feed: feed, Format: format, Every: every, path: path}
	b, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return s, nil
	}
	if err != nil {
		return nil, err
	}
	saved := &state{path: path}
	if err := json.Unmarshal(b, saved); err != nil || saved.Height < 1 {
		return nil, fmt.Errorf("%s is not a state file of weir subscribe", path)
	}
	if saved.Feed != feed || saved.Format != format {
		return nil, fmt.Errorf("%s is the state of %q as %s: name another file", path, saved.Feed,
			saved.Format)
	}
	switch {
	case saved.Every == every:
	case saved.Every == 0 || every == 0:
		return nil, fmt.Errorf("%s was written with a different setting of --prove: name another "+
			"file", path)
	default:
		return nil, fmt.Errorf("%s was written with --blocks-per-proof %d: use that value, or "+
			"name another file", path, saved.Every)
	}
	return saved, nil
}

// belongTo records the database of some nodes, and refuses a position in another.
func (s *state) belongTo(nodes []string) error {
	database, err := client.DatabaseOf(nodes)
	if err == nil && s.Height > 0 && s.Database != database {
		return fmt.Errorf("%s is the state of a feed in %s: name another file", s.path,
			client.DescribeDatabase(s.Database))
	}
	s.Database = database
	return err
}

// begin saves the output file, the columns and, for a new feed, the starting height.
func (s *state) begin(height int64, snapshot bool, columns []string) error {
	s.Columns = columns
	if s.Height == 0 {
		s.Height, s.Snapshot = height, snapshot
	}
	return s.write()
}

// advance records that all changes up to a height have been written.
func (s *state) advance(height, bytes int64) error {
	s.Height, s.Snapshot, s.Headed = height, false, true
	if s.Output != "" {
		s.Bytes = bytes
	}
	return s.write()
}

// write replaces the state file atomically.
func (s *state) write() error {
	b, _ := json.Marshal(s) // cannot fail
	tmp, err := os.CreateTemp(filepath.Dir(s.path), filepath.Base(s.path)+"-*.tmp")
	if err != nil {
		return err
	}
	_, err = tmp.Write(append(b, '\n'))
	if err = errors.Join(err, tmp.Close()); err == nil {
		err = os.Rename(tmp.Name(), s.path)
	}
	if err != nil {
		err = errors.Join(err, os.Remove(tmp.Name()))
	}
	return err
}
