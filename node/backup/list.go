package backup

import (
	"context"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"
)

// Info describes a backup.
type Info struct {
	Height    uint64    `json:"height"`     // of the checkpoint; 0 if there was none
	LastBlock int64     `json:"last_block"` // 0 if the backup is too damaged to tell
	Time      time.Time `json:"time"`
	// PredatesErasure is set if the backup can be restored only with AllowErased.
	PredatesErasure bool `json:"predates_erasure,omitempty"`
}

// List returns the backups at a location, oldest first. It fails with ErrNone if there is none.
func List(ctx context.Context, s Source) (all []Info, err error) {
	list := listDirectory
	if encrypted(s.Location, s.Identity) {
		list = listRepository
	}
	all, t, err := list(ctx, s)
	if err == nil && len(all) == 0 {
		err = fmt.Errorf("%w: %s has no backups", ErrNone, s.Location)
	}
	for i := range all {
		all[i].PredatesErasure = all[i].LastBlock < t.Height
	}
	return all, err
}

// ListOwn is List for the backups of the network in a home. It fails at a location that belongs to
// another network, such as its predecessor, because no backup can be added there.
func ListOwn(ctx context.Context, s Source, home string) ([]Info, error) {
	all, err := List(ctx, s)
	if err != nil {
		return nil, err
	}
	if !encrypted(s.Location, s.Identity) {
		return all, sameGenesis(s.Location, home)
	}
	genesis, err := os.ReadFile(filepath.Join(home, "config", genesisFile))
	if err != nil {
		return nil, err
	}
	r, err := newRepository(s.Location, s.Identity)
	if err != nil {
		return nil, err
	}
	return all, r.checkNetwork(ctx, genesis)
}

func listRepository(ctx context.Context, s Source) (all []Info, t tombstone, err error) {
	r, err := newRepository(s.Location, s.Identity)
	if err != nil {
		return nil, t, err
	}
	// A readable tombstone proves the key, so the backups outlive the loss of either object.
	if err = r.getJSON(ctx, tombstoneFile, &t); lost(err) {
		_, err = r.readMarker(ctx)
	}
	if err == nil {
		all, err = r.list(ctx)
	}
	return all, t, err
}

func listDirectory(_ context.Context, s Source) (all []Info, t tombstone, err error) {
	heights, err := Heights(s.Location)
	if err != nil {
		return nil, t, err
	}
	for _, h := range heights {
		manifest, err := os.Stat(heightPath(s.Location, h, manifestExt))
		if err != nil {
			return nil, t, err
		}
		last, _ := lastBlockIn(s.Location, h) // one damaged backup must not hide the others
		all = append(all, Info{Height: h, LastBlock: last, Time: manifest.ModTime().UTC()})
	}
	t, err = readTombstone(s.Location)
	return all, t, err
}

// lastBlockOf reads the count with which the result of consensus.ExportState begins.
func lastBlockOf(state []byte, height uint64, initial int64) int64 {
	return max(int64(height), initial, 1) + int64(binary.BigEndian.Uint32(state)) - 1
}

// lastBlockIn returns the last block of a backup in a directory.
func lastBlockIn(dir string, height uint64) (int64, error) {
	var genesis struct {
		Initial int64 `json:"initial_height,string"`
	}
	b, err := os.ReadFile(filepath.Join(dir, genesisFile))
	if err == nil {
		err = json.Unmarshal(b, &genesis)
	}
	if err != nil {
		return 0, fmt.Errorf("the genesis file of the backup: %w", err)
	}
	f, err := os.Open(heightPath(dir, height, consensusExt))
	if err != nil {
		return 0, err
	}
	defer f.Close()
	var count [4]byte
	if _, err := io.ReadFull(f, count[:]); err != nil {
		return 0, fmt.Errorf("%s is %w: %w", f.Name(), ErrDamaged, err)
	}
	return lastBlockOf(count[:], height, genesis.Initial), nil
}
