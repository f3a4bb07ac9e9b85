package iceberg

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"regexp"
	"strconv"
	"strings"

	"github.com/google/uuid"

	"weir/internal/objstore"
)

// MaxObjectBytes is the maximum stored size of any file of a table.
const MaxObjectBytes = 256 << 20

const (
	hintFile   = "metadata/version-hint.text"
	listSuffix = ".list.avro"

	// The n-th intermediate snapshot of a commit has n times intermediateIDs more than the commit's
	// ID. The sum is still exact as a float64.
	intermediateIDs = 1_000_000_000_000_000
)

// ErrConflict reports that another process has committed to the table.
var ErrConflict = errors.New("another export is writing to this table: stop one of the two")

var (
	metadataName = regexp.MustCompile(`^metadata/v([1-9][0-9]{0,9})\.metadata\.json$`)
	stemPattern  = regexp.MustCompile(`^[0-9]{10}-[0-9a-f]{16}$`)
)

// Snapshot is a snapshot as the table's metadata lists it.
type Snapshot struct {
	ID           int64             `json:"snapshot-id"`
	Parent       int64             `json:"parent-snapshot-id,omitempty"`
	Sequence     int64             `json:"sequence-number"`
	Millis       int64             `json:"timestamp-ms"`
	ManifestList string            `json:"manifest-list"`
	Summary      map[string]string `json:"summary"`
	SchemaID     int               `json:"schema-id"`
}

// Intermediate reports whether the snapshot is only a step of a Commit. It is never the current
// one.
func (s *Snapshot) Intermediate() bool { return s.ID >= intermediateIDs }

// Stem returns the stem of the snapshot's own files.
func (s *Snapshot) Stem() string { return stemOf(s.ManifestList) }

// stemOf returns the name of a file without its directory and its extensions.
func stemOf(name string) string {
	stem, _, _ := strings.Cut(path.Base(name), ".")
	return stem
}

// IsStem reports whether a text has the form that NewStem returns.
func IsStem(text string) bool { return stemPattern.MatchString(text) }

// Table is one version of a table, in the layout of Iceberg's file system tables.
type Table struct {
	Store     objstore.Store
	Version   int64      // 0 if the table does not exist yet
	Location  string     // the prefix of all paths in the metadata
	Snapshots []Snapshot // oldest first; the last is the current one

	uuid         string
	schema       json.RawMessage // of all snapshots
	schemaID     int
	lastColumnID int
}

// MetadataFile returns the name of the table's metadata file.
func (t *Table) MetadataFile() string {
	return fmt.Sprintf("metadata/v%d.metadata.json", t.Version)
}

// Current returns the current snapshot. The table must exist.
func (t *Table) Current() *Snapshot { return &t.Snapshots[len(t.Snapshots)-1] }

// NewStem returns a unique stem for files of the next version. It begins with that version, which
// lets Sweep tell the files of a failed commit from those of a commit in progress.
func (t *Table) NewStem() string {
	var random [8]byte
	_, _ = rand.Read(random[:]) // it never fails
	return fmt.Sprintf("%s%x", stemPrefix(t.Version+1), random)
}

func stemPrefix(version int64) string { return fmt.Sprintf("%010d-", version) }

// Get reads a file of the table.
func (t *Table) Get(ctx context.Context, name string) ([]byte, error) {
	return t.Store.Get(ctx, name, MaxObjectBytes)
}

// Put writes a file of the table, unless Get would refuse to read it.
func (t *Table) Put(ctx context.Context, name string, data []byte) error {
	if len(data) > MaxObjectBytes {
		return fmt.Errorf("%s exceeds the fixed limit of %d MiB: use larger data files, or export "+
			"to a new location", name, MaxObjectBytes>>20)
	}
	return t.Store.Put(ctx, name, data)
}

// Load reads the newest version of a table.
func Load(ctx context.Context, store objstore.Store) (t *Table, err error) {
	t = &Table{
		Store: store, Location: store.URL(), uuid: uuid.NewString(), lastColumnID: firstLastColumnID,
	}
	if t.Version, err = newestVersion(ctx, store); err != nil || t.Version == 0 {
		return t, err
	}
	b, err := t.Get(ctx, t.MetadataFile())
	if err != nil {
		return nil, err
	}
	if !t.decode(b) {
		return nil, fmt.Errorf("%s was changed, or was not written by weir export", t.MetadataFile())
	}
	return t, nil
}

// versionOf returns the version of a metadata file, or 0 for any other name.
func versionOf(name string) int64 {
	if m := metadataName.FindStringSubmatch(name); m != nil {
		return must(strconv.ParseInt(m[1], 10, 64))
	}
	return 0
}

func newestVersion(ctx context.Context, store objstore.Store) (newest int64, err error) {
	names, err := store.List(ctx, "metadata")
	for _, name := range names {
		version := versionOf(name)
		if version == 0 && strings.HasSuffix(strings.TrimSuffix(name, ".gz"), ".metadata.json") {
			return 0, fmt.Errorf("%q was not written by weir export, and engines might read it", name)
		}
		newest = max(newest, version)
	}
	return newest, err
}

func (t *Table) encode() []byte {
	current, log := t.Current(), []object{}
	for _, s := range t.Snapshots {
		if !s.Intermediate() { // which a query by time must not find
			log = append(log, object{"snapshot-id": s.ID, "timestamp-ms": s.Millis})
		}
	}
	return must(json.Marshal(object{
		"format-version": 2, "table-uuid": t.uuid, "location": t.Location, "properties": object{},
		"last-sequence-number": current.Sequence, "last-updated-ms": current.Millis,
		"schemas": []any{t.schema}, "current-schema-id": t.schemaID, "last-column-id": t.lastColumnID,
		"partition-specs": []object{{"spec-id": 0, "fields": []any{}}},
		"sort-orders":     []object{{"order-id": 0, "fields": []any{}}},
		"default-spec-id": 0, "last-partition-id": 999, "default-sort-order-id": 0,
		"snapshots": t.Snapshots, "snapshot-log": log, "current-snapshot-id": current.ID,
		"refs": object{"main": object{"snapshot-id": current.ID, "type": "branch"}},
	}))
}

// decode reads a metadata file, and reports whether it is canonical.
func (t *Table) decode(b []byte) bool {
	var m struct {
		UUID         string `json:"table-uuid"`
		SchemaID     int    `json:"current-schema-id"`
		LastColumnID int    `json:"last-column-id"`
		Location     string
		Schemas      []json.RawMessage
		Snapshots    []Snapshot
	}
	if json.Unmarshal(b, &m) != nil || len(m.Schemas) != 1 || len(m.Snapshots) == 0 {
		return false
	}
	t.uuid, t.Location, t.Snapshots = m.UUID, m.Location, m.Snapshots
	t.schema, t.schemaID, t.lastColumnID = m.Schemas[0], m.SchemaID, m.LastColumnID
	var parent Snapshot
	for i, s := range t.Snapshots {
		id, after := s.ID%intermediateIDs, parent.ID%intermediateIDs
		sameCommit := s.ID == after || s.ID == parent.ID+intermediateIDs
		if parent.Intermediate() && !sameCommit || !parent.Intermediate() && id <= after ||
			s.Millis < parent.Millis || s.Parent != parent.ID || s.SchemaID != t.schemaID ||
			s.Sequence < 1 || i > 0 && s.Sequence != parent.Sequence+1 || !IsStem(s.Stem()) ||
			s.ManifestList != t.Location+"/metadata/"+s.Stem()+listSuffix {
			return false
		}
		parent = s
	}
	return !parent.Intermediate() && strings.HasPrefix(parent.Stem(), stemPrefix(t.Version)) &&
		t.schemaID >= 0 && max(t.schemaID, t.lastColumnID) <= maxFieldID && bytes.Equal(b, t.encode())
}

// Hinted reports whether the version hint, which some engines follow, names this version.
func (t *Table) Hinted(ctx context.Context) (bool, error) {
	b, err := t.Get(ctx, hintFile)
	if errors.Is(err, fs.ErrNotExist) {
		return false, nil
	}
	return string(b) == fmt.Sprint(t.Version), err
}

// WriteHint makes the version hint name this version.
func (t *Table) WriteHint(ctx context.Context) error {
	return t.Put(ctx, hintFile, fmt.Append(nil, t.Version))
}

// Entries returns the entries of a snapshot's manifest.
func (t *Table) Entries(ctx context.Context, s *Snapshot) ([]Entry, error) {
	base := "metadata/" + s.Stem()
	manifest, err := t.Get(ctx, base+".avro")
	if err != nil {
		return nil, err
	}
	entries, err := t.decodeManifest(manifest)
	if err != nil {
		return nil, fmt.Errorf("the manifest %s.avro: %w", base, err)
	}
	for _, e := range entries {
		added := e.Status == statusAdded && e.Snapshot == s.ID && e.Sequence == s.Sequence
		existing := e.Status == statusExisting && e.Snapshot != s.ID && e.Sequence < s.Sequence
		deleted := e.Status == statusDeleted && e.Snapshot == s.ID && e.Sequence < s.Sequence
		switch {
		case e.File.Content != 0:
			return nil, fmt.Errorf("the manifest lists the delete file %q", e.File.Path)
		case !added && !existing && !deleted || e.Sequence < 1 || e.FileSequence != e.Sequence:
			return nil, fmt.Errorf("the manifest has a wrong status or sequence number for %q", e.File.Path)
		}
	}
	list, err := t.Get(ctx, base+listSuffix)
	if err != nil {
		return nil, err
	}
	if !bytes.Equal(list, encodeManifestList(s, t.Location+"/"+base+".avro", len(manifest), entries)) {
		return nil, fmt.Errorf("the manifest list %s does not describe exactly the manifest %s.avro",
			base+listSuffix, base)
	}
	return entries, nil
}

// Sweep deletes from dirs the files of this version and of earlier ones whose stems are not live,
// and old metadata files.
func (t *Table) Sweep(ctx context.Context, live map[string]bool, dirs ...string) error {
	for _, dir := range dirs {
		names, err := t.Store.List(ctx, dir)
		if err != nil {
			return err
		}
		for _, name := range names {
			stem, version := stemOf(name), versionOf(name)
			if IsStem(stem) && stem < stemPrefix(t.Version+1) && !live[stem] ||
				version > 0 && stemPrefix(version+1) <= t.Snapshots[0].Stem() {
				if err := t.Store.Delete(ctx, name); err != nil {
					return err
				}
			}
		}
	}
	return nil
}
