package backup

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"weir/internal/objstore"
)

// The objects of a repository; see the package comment.
const (
	markerFile = "repository.json"
	recordsDir = "backups"
	chunksDir  = "chunks"
	locksDir   = "locks"

	repositoryFormat = 1
	transfers        = 4 // concurrent requests
)

// Errors of encrypted backups.
var (
	ErrWrongKey   = errors.New("the backups are encrypted with another identity")
	ErrDamaged    = errors.New("damaged")
	ErrIncomplete = errors.New("the backup is incomplete")
)

// repository is a set of encrypted backups in a bucket or a directory.
type repository struct {
	store objstore.Store
	key   *key
}

// marker identifies a repository. It is not encrypted, so that a wrong key can be told from damage.
type marker struct {
	Format    int    `json:"format"`
	Recipient string `json:"recipient"`
	Network   string `json:"network"` // HMAC of the genesis file
}

// record describes one backup as the files of a plain backup directory.
type record struct {
	Purged int64        `json:"purged"` // no bytes remain of rows erased up to this height
	Files  []storedFile `json:"files"`
}

type storedFile struct {
	Path   string   `json:"path"`
	Size   uint64   `json:"size"`
	Chunks []string `json:"chunks"`
}

// encrypted reports whether a location is to be treated as a repository.
func encrypted(location, identity string) bool {
	_, err := os.Stat(filepath.Join(location, markerFile))
	return identity != "" || strings.Contains(location, "://") || err == nil
}

func newRepository(location, identity string) (*repository, error) {
	store, err := objstore.Open(location)
	if err != nil {
		return nil, err
	}
	if identity == "" {
		return nil, fmt.Errorf("backups in %s are encrypted: pass --identity FILE. For new backups, "+
			"weir keys identity creates one", store.URL())
	}
	key, err := readKey(identity)
	return &repository{store, key}, err
}

// readMarker checks that the repository exists and belongs to the key.
func (r *repository) readMarker(ctx context.Context) (m marker, err error) {
	b, err := r.store.Get(ctx, markerFile, maxObjectBytes)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		err = fmt.Errorf("%w: %s has no %s, which marks encrypted backups", ErrNone, r.store.URL(),
			markerFile)
	case err != nil:
	case json.Unmarshal(b, &m) != nil:
		err = fmt.Errorf("%s/%s is %w", r.store.URL(), markerFile, ErrDamaged)
	case m.Format != repositoryFormat:
		err = fmt.Errorf("%s has format %d: use a newer release", r.store.URL(), m.Format)
	case m.Recipient != r.key.identity.Recipient().String():
		err = fmt.Errorf("%s: %w, whose recipient is %.80q", r.store.URL(), ErrWrongKey, m.Recipient)
	}
	return m, err
}

func (r *repository) markerFor(genesis []byte) marker {
	return marker{
		repositoryFormat, r.key.identity.Recipient().String(),
		fmt.Sprintf("%x", r.key.mac("network", genesis)),
	}
}

// checkNetwork checks that the repository belongs to a network.
func (r *repository) checkNetwork(ctx context.Context, genesis []byte) error {
	m, err := r.readMarker(ctx)
	if err == nil && m != r.markerFor(genesis) {
		return fmt.Errorf("%s has backups of a different network: use a new location", r.store.URL())
	}
	return err
}

// claim creates the repository for a network, or checks that it belongs to it.
func (r *repository) claim(ctx context.Context, genesis []byte) error {
	if err := r.checkNetwork(ctx, genesis); !errors.Is(err, ErrNone) {
		return err
	}
	for _, dir := range []string{".", recordsDir, chunksDir, locksDir} { // prune deletes in these
		names, err := r.store.List(ctx, dir)
		if err != nil {
			return err
		}
		if slices.ContainsFunc(names, func(n string) bool { return !strings.HasPrefix(n, markerFile) }) {
			return fmt.Errorf("%s is neither empty nor an encrypted backup: use a new location",
				r.store.URL())
		}
	}
	b, err := json.Marshal(r.markerFor(genesis))
	if err != nil {
		return err
	}
	// Without conditional writes, two first backups can both get here. The marker is therefore
	// checked again before a backup counts as complete.
	if err = r.store.Create(ctx, markerFile, b); errors.Is(err, errors.ErrUnsupported) {
		err = r.store.Put(ctx, markerFile, b)
	}
	return err
}

func (r *repository) put(ctx context.Context, name string, b []byte) error {
	sealed, err := r.key.seal(name, b)
	if err != nil {
		return err
	}
	return r.store.Put(ctx, name, sealed)
}

func (r *repository) get(ctx context.Context, name string) ([]byte, error) {
	b, err := r.store.Get(ctx, name, maxObjectBytes)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("%w: %s/%s is missing", ErrIncomplete, r.store.URL(), name)
	}
	if err != nil {
		return nil, err
	}
	if b, err = r.key.open(name, b); err != nil {
		return nil, fmt.Errorf("%s/%s is %w: %w", r.store.URL(), name, ErrDamaged, err)
	}
	return b, nil
}

// lost reports whether an object is missing or damaged, as opposed to unreachable.
func lost(err error) bool { return errors.Is(err, ErrIncomplete) || errors.Is(err, ErrDamaged) }

func (r *repository) putJSON(ctx context.Context, name string, v any) error {
	b, err := json.Marshal(v)
	if err != nil {
		return err
	}
	return r.put(ctx, name, b)
}

func (r *repository) getJSON(ctx context.Context, name string, v any) error {
	b, err := r.get(ctx, name)
	if err != nil {
		return err
	}
	return json.Unmarshal(b, v)
}

// recordFormat sorts by the last block first, so that a wrong clock cannot reorder backups.
const recordFormat = recordsDir + "/%020d-%020d-%d"

func (b Info) name() string {
	return fmt.Sprintf(recordFormat, b.LastBlock, b.Height, b.Time.UnixMilli())
}

func parseRecordName(name string) (b Info, ok bool) {
	var millis int64
	_, err := fmt.Sscanf(path.Base(name), "%d-%d-%d", &b.LastBlock, &b.Height, &millis)
	b.Time = time.UnixMilli(millis).UTC()
	return b, err == nil && b.name() == name
}

// list returns the backups, oldest first.
func (r *repository) list(ctx context.Context) (all []Info, err error) {
	names, err := r.store.List(ctx, recordsDir)
	for _, name := range names {
		if b, ok := parseRecordName(name); ok {
			all = append(all, b)
		}
	}
	return all, err
}
