package backup

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"weir/consensus"
	"weir/ledger"
	"weir/ledger/snapshot"
	"weir/ledger/store"
	"weir/node/home"
)

// Options of Take.
type Options struct {
	Home   string // of a node that does not run
	To     string // folder
	Window uint64 // the node's ledger.history_blocks: the ledger is opened as the node opens it
	// Progress, if set, is told how many bytes there are and after each part how many are done.
	Progress func(total, done uint64)
	// Blocks makes the folder an archive, which also has all blocks between its backups. A folder that
	// is an archive stays one.
	Blocks bool
	// Erased is KeepErased or DropErased. If it is empty, a new erasure is ErrErased.
	Erased        string
	BlockProgress func(done, total uint64) // may be nil
}

// Result says what was done.
type Result struct {
	Height       uint64 `json:"height"` // of the checkpoint, 0: there was none yet
	AppHash      string `json:"app_hash"`
	Parts        int    `json:"parts"`
	Bytes        uint64 `json:"bytes"`
	PartsWritten int    `json:"parts_written"` // of a backup: those that the folder had not
	BytesWritten uint64 `json:"bytes_written"`
	Blocks       int    `json:"block_bytes,omitempty"` // of a backup: what the blocks since take
	Resumed      bool   `json:"resumed,omitempty"`     // of a restore: an earlier one was ended

	Archive *Archived `json:"archive,omitempty"`
}

// storeName is that of the ledger's store in a data folder.
const storeName = "weir"

// Take writes the last checkpoint of a node's ledger to a folder, and of it only the parts that
// the folder has not, with the blocks since. Before the first checkpoint it is blocks alone, as a
// backup of height 0.
func Take(ctx context.Context, o Options) (res *Result, err error) {
	if _, err := os.Stat(filepath.Join(o.Home, "data", storeName+".db")); err != nil {
		return nil, fmt.Errorf("%s: %w", o.Home, home.ErrEmpty)
	}
	if err := sameGenesis(o.To, o.Home); err != nil {
		return nil, err
	}
	kv, err := store.Open(store.Detected, storeName, home.Data(o.Home), store.Options{})
	if store.IsLocked(err) {
		return nil, fmt.Errorf("%s: %w", o.Home, home.ErrRunning)
	}
	if err != nil {
		return nil, fmt.Errorf("opening the ledger's store: %w", err)
	}
	defer func() { err = errors.Join(err, kv.Close()) }()
	l, err := ledger.Open(kv, ledger.Options{Window: o.Window})
	if err != nil {
		return nil, fmt.Errorf("opening the ledger: %w", err)
	}
	x, m := (*ledger.Export)(nil), &snapshot.Manifest{AppHash: l.AppHash()}
	if l.Durable() > 0 {
		if x, err = l.Exporter().Snapshot(); err != nil {
			return nil, fmt.Errorf("describing the checkpoint: %w", err)
		}
		defer x.Release()
		m = x.Manifest
	}
	state, err := consensus.ExportState(o.Home, int64(m.Height))
	if err != nil {
		return nil, fmt.Errorf("the state of consensus at the checkpoint: %w", err)
	}
	changes, err := consensus.ExportChanges(o.Home)
	if err != nil {
		return nil, fmt.Errorf("the changes of the validator set: %w", err)
	}
	res = newResult(m, m.Parts())
	if x != nil {
		if err := res.copyParts(ctx, o, x); err != nil {
			return nil, err
		}
	}
	res.Blocks = len(state)
	if err := saveValidators(o.To, m.Height, changes); err != nil {
		return nil, fmt.Errorf("writing the backup: %w", err)
	}
	if err := write(heightPath(o.To, m.Height, consensusExt), state); err != nil {
		return nil, fmt.Errorf("writing the backup: %w", err)
	}
	if err := write(heightPath(o.To, m.Height, manifestExt), m.Encode()); err != nil {
		return nil, fmt.Errorf("writing the backup: %w", err)
	}
	if o.Blocks || IsArchive(o.To) {
		if res.Archive, err = archive(ctx, o, kv, l.Latest(), changes); err != nil {
			return nil, fmt.Errorf("the state is backed up, but its blocks are not archived: %w", err)
		}
	}
	return res, nil
}

// copyParts writes the parts that the folder has not.
func (res *Result) copyParts(ctx context.Context, o Options, x *ledger.Export) error {
	parts, done := x.Manifest.Parts(), uint64(0)
	for i, p := range parts {
		if err := ctx.Err(); err != nil {
			return err
		}
		there, err := has(o.To, p)
		if err == nil && !there {
			var b []byte
			if b, err = x.Part(i); err == nil {
				err = write(partPath(o.To, p), b)
			}
			res.PartsWritten++
			res.BytesWritten += uint64(p.Size)
		}
		if err != nil {
			return fmt.Errorf("backing up part %d of %d: %w", i+1, len(parts), err)
		}
		if done += uint64(p.Size); o.Progress != nil {
			o.Progress(res.Bytes, done)
		}
	}
	return nil
}

func newResult(m *snapshot.Manifest, parts []snapshot.Part) *Result {
	res := &Result{
		Height: m.Height, AppHash: fmt.Sprintf("%x", m.AppHash), Parts: len(parts),
	}
	for _, p := range parts {
		res.Bytes += uint64(p.Size)
	}
	return res
}
