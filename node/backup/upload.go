package backup

import (
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"
	"path/filepath"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"
)

// chunkBytes is the size of the pieces of a file that is not a part. Between checkpoints, the file
// of blocks grows at its end, so most of its pieces are shared with the previous backup.
const chunkBytes = 1 << 20

// takeEncrypted is Take for a repository.
func takeEncrypted(ctx context.Context, o Options) (*Result, error) {
	r, err := newRepository(o.To, o.Identity)
	if err != nil {
		return nil, err
	}
	return withExport(o, func(x *export) (*Result, error) {
		if err := r.claim(ctx, x.genesis.File); err != nil {
			return nil, err
		}
		u := &uploader{repository: r, Options: o, x: x, result: newResult(x.manifest, x.manifest.Parts())}
		if err := r.withLease(ctx, u.run); err != nil {
			return nil, err
		}
		return u.result, nil
	})
}

// uploader adds one backup to a repository.
type uploader struct {
	*repository
	Options
	x      *export
	result *Result

	record    record
	tombstone tombstone
	stored    []string        // the chunks that were there before, sorted
	sent      map[string]bool // and those that were added
	uploads   *errgroup.Group
}

// run writes the tombstone, the chunks and then the record, and only then deletes anything.
func (u *uploader) run(ctx context.Context) error {
	info := Info{Height: u.x.manifest.Height, LastBlock: u.x.lastBlock(), Time: time.Now()}
	u.result.LastBlock, u.result.Blocks = info.LastBlock, len(u.x.state)
	earlier, err := u.list(ctx)
	if err != nil {
		return err
	}
	if n := len(earlier); n > 0 && earlier[n-1].LastBlock > info.LastBlock {
		return fmt.Errorf("the node is at block %d, behind the backup of block %d: try later, or use a "+
			"new location if the network was rolled back", info.LastBlock, earlier[n-1].LastBlock)
	}
	if err := u.recordErasures(ctx, earlier); err != nil {
		return err
	}
	if u.stored, err = u.store.List(ctx, chunksDir); err != nil {
		return err
	}
	uploads, uploading := errgroup.WithContext(ctx)
	uploads.SetLimit(transfers)
	u.uploads, u.sent = uploads, map[string]bool{}
	if err = u.addParts(uploading); err == nil {
		err = u.addMetadata(uploading)
	}
	if err := cmp.Or(uploads.Wait(), err); err != nil {
		return err
	}
	if err := u.checkNetwork(ctx, u.x.genesis.File); err != nil { // see claim
		return err
	}
	if err := u.putJSON(ctx, info.name(), u.record); err != nil {
		return err
	}
	if err := u.prune(ctx, earlier); err != nil {
		return fmt.Errorf("the backup is complete, but old data was not deleted: %w", err)
	}
	return nil
}

// recordErasures updates the tombstone, and determines record.Purged.
func (u *uploader) recordErasures(ctx context.Context, earlier []Info) error {
	var heights []uint64
	for _, b := range earlier {
		heights = append(heights, b.Height)
	}
	// A checkpoint has the operator state of the one before it, so that must follow an erasure too.
	since, err := u.x.previousCheckpoint(heights)
	if err != nil {
		return err
	}
	pending, err := pendingErasures(u.x.version)
	if err != nil {
		return err
	}
	u.record.Purged = since
	for _, e := range pending {
		u.record.Purged = min(u.record.Purged, e.Height-1)
	}
	if len(earlier) > 0 {
		since = earlier[len(earlier)-1].LastBlock
		if err := u.getJSON(ctx, tombstoneFile, &u.tombstone); lost(err) {
			since = earlier[0].LastBlock
		} else if err != nil {
			return err
		}
	}
	if err := u.x.findErasures(ctx, &u.tombstone, since); err != nil {
		return err
	}
	return u.putJSON(ctx, tombstoneFile, u.tombstone)
}

// addParts stores each part as one chunk. Its name follows from the part's, so a part that the
// repository has is not read.
func (u *uploader) addParts(ctx context.Context) error {
	done := uint64(0)
	for i, p := range u.x.manifest.Parts() {
		name, err := u.addChunk(ctx, u.key.mac("part", []byte(p.Name())), func() ([]byte, error) {
			u.result.PartsWritten++
			u.result.BytesWritten += uint64(p.Size)
			return u.x.parts.Part(i)
		})
		if err != nil {
			return fmt.Errorf("backing up part %d of %d: %w", i+1, u.result.Parts, err)
		}
		u.record.Files = append(u.record.Files,
			storedFile{filepath.ToSlash(partPath("", p)), uint64(p.Size), []string{name}})
		if done += uint64(p.Size); u.Progress != nil {
			u.Progress(u.result.Bytes, done)
		}
	}
	return nil
}

// addMetadata stores all other files of a backup.
func (u *uploader) addMetadata(ctx context.Context) error {
	x, height := u.x, u.x.manifest.Height
	files := map[string][]byte{
		genesisFile:                          x.genesis.File,
		heightPath("", height, consensusExt): x.state,
		heightPath("", height, manifestExt):  x.manifest.Encode(),
	}
	ids := make([][32]byte, len(x.changes.List))
	for i, change := range x.changes.List {
		ids[i] = sha256.Sum256(change.Bytes)
		files[changePath("", ids[i])] = change.Bytes
	}
	files[heightPath("", height, validatorsExt)] = encodeValidators(x.changes, ids)
	for path, b := range files {
		f := storedFile{Path: filepath.ToSlash(path), Size: uint64(len(b))}
		for piece := range slices.Chunk(b, chunkBytes) {
			name, err := u.addChunk(ctx, u.key.mac("piece", piece),
				func() ([]byte, error) { return piece, nil })
			if err != nil {
				return err
			}
			f.Chunks = append(f.Chunks, name)
		}
		u.record.Files = append(u.record.Files, f)
	}
	return nil
}

// addChunk starts the upload of a chunk unless the repository has it, and returns its name.
func (u *uploader) addChunk(
	ctx context.Context, id []byte, read func() ([]byte, error),
) (string, error) {
	name := fmt.Sprintf("%s/%x", chunksDir, id)
	_, have := slices.BinarySearch(u.stored, name)
	if u.sent[name] || have && !u.Repair || ctx.Err() != nil {
		return name, ctx.Err()
	}
	if have {
		if _, err := u.get(ctx, name); !lost(err) {
			return name, err
		}
		u.result.Repaired++
	}
	b, err := read()
	if err == nil {
		u.sent[name] = true
		u.uploads.Go(func() error { return u.put(ctx, name, b) })
	}
	return name, err
}
