package backup

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"weir/ledger"
	"weir/ledger/snapshot"
	"weir/node/home"
)

// Options of Take.
type Options struct {
	Home   string // of a node that does not run
	To     string // folder, or s3://BUCKET/PREFIX
	Window uint64 // the node's ledger.history_blocks: the ledger is opened as the node opens it
	// Progress, if set, is told how many bytes there are and after each part how many are done.
	Progress func(total, done uint64)
	// Blocks makes the folder an archive, which also has all blocks between its backups. A folder that
	// is an archive stays one.
	Blocks bool
	// Erased is KeepErased or DropErased. If it is empty, a new erasure is ErrErased for an archive.
	Erased        string
	BlockProgress func(done, total uint64) // may be nil

	Identity string // file with an age identity; if set, To is an encrypted repository
	Keep     int    // number of backups that remain in a repository; 0: all
	Repair   bool   // read the chunks that the repository has, and replace the damaged ones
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

	LastBlock int64  `json:"last_block,omitempty"`
	Deleted   int    `json:"backups_deleted,omitempty"`
	Repaired  int    `json:"chunks_repaired,omitempty"`
	Warning   string `json:"warning,omitempty"` // of a restore, about erased rows

	Archive *Archived `json:"archive,omitempty"`
}

// storeName is that of the ledger's store in a data folder.
const storeName = "weir"

// Take writes the last checkpoint of a node's ledger to a folder, and of it only the parts that
// the folder has not, with the blocks since. Before the first checkpoint it is blocks alone, as a
// backup of height 0.
func Take(ctx context.Context, o Options) (res *Result, err error) {
	if _, err := os.Stat(filepath.Join(o.Home, "data", storeName+".db")); err != nil {
		return nil, fmt.Errorf("%s: %w, so it has no data to back up: run weir start first. Backups "+
			"never include config/ and keys/, so copy those now", o.Home, home.ErrEmpty)
	}
	switch sealed := encrypted(o.To, o.Identity); {
	case sealed && o.Blocks:
		return nil, errors.New("an archive (--blocks) must be an unencrypted directory")
	case sealed:
		return takeEncrypted(ctx, o)
	case o.Keep != 0 || o.Repair:
		return nil, errors.New("--keep and --repair apply to encrypted backups: add --identity")
	}
	if err := sameGenesis(o.To, o.Home); err != nil {
		return nil, err
	}
	return withExport(o, func(x *export) (*Result, error) { return x.writeFolder(ctx, o) })
}

func (x *export) writeFolder(ctx context.Context, o Options) (res *Result, err error) {
	if err := x.updateTombstone(ctx, o.To); err != nil {
		return nil, err
	}
	m, state, changes := x.manifest, x.state, x.changes
	res = newResult(m, m.Parts())
	if x.parts != nil {
		if err := res.copyParts(ctx, o, x.parts); err != nil {
			return nil, err
		}
	}
	res.Blocks, res.LastBlock = len(state), x.lastBlock()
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
		if res.Archive, err = archive(ctx, o, x); err != nil {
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
