package backup

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"sync"

	"golang.org/x/sync/errgroup"
)

// Source selects a backup.
type Source struct {
	Location string // a directory, or s3://BUCKET/PREFIX
	Identity string // file with the age identity of encrypted backups
	// Height is the backup's last block or, failing that, its checkpoint. 0 selects the newest.
	Height      uint64
	AllowErased bool                     // accept a backup that predates an ERASE
	Progress    func(total, done uint64) // in bytes; may be nil
}

// Fetched is a backup in a plain local directory.
type Fetched struct {
	Info
	Dir     string // for RestoreOptions.From, with Info.Height
	Warning string // about erased rows; to be shown to the user
}

// Fetch makes a backup available as a plain directory. One that is already plain is used in place.
// Any other is downloaded, decrypted and authenticated into scratch, which must be empty or
// missing, and which the caller removes afterwards, also after an error.
//
// Errors: ErrNone, ErrWrongKey, ErrDamaged, ErrIncomplete, ErrPredatesErasure.
func Fetch(ctx context.Context, s Source, scratch string) (*Fetched, error) {
	all, err := List(ctx, s)
	if err != nil {
		return nil, err
	}
	f, plain := &Fetched{Dir: scratch}, !encrypted(s.Location, s.Identity)
	if f.Info, err = s.choose(all, plain); err != nil {
		return nil, err
	}
	if plain {
		f.Dir = s.Location
		f.Warning, err = checkErasures(f.Dir, f.Height, Erasure{}, s.AllowErased)
		return f, err
	}
	r, err := newRepository(s.Location, s.Identity)
	if err != nil {
		return nil, err
	}
	var t tombstone
	switch err = r.getJSON(ctx, tombstoneFile, &t); {
	case err == nil:
		f.Warning, err = t.check(f.LastBlock, s.AllowErased)
	case lost(err) && s.AllowErased:
		f.Warning, err = "the backup may have erased rows: "+err.Error(), nil
	case lost(err):
		err = fmt.Errorf("%w. It records erasures; --allow-erased goes on without it", err)
	}
	if err != nil {
		return nil, err
	}
	return f, r.download(ctx, f, s.Progress)
}

// choose returns the newest backup that matches Height. In a plain directory, the checkpoint is a
// backup's name, and takes precedence.
func (s Source) choose(all []Info, plain bool) (Info, error) {
	for _, byCheckpoint := range []bool{plain, !plain} {
		for _, b := range slices.Backward(all) {
			if s.Height == 0 || byCheckpoint && b.Height == s.Height ||
				!byCheckpoint && uint64(b.LastBlock) == s.Height {
				return b, nil
			}
		}
	}
	var heights []uint64
	for _, b := range all {
		heights = append(heights, b.Height)
	}
	return Info{}, fmt.Errorf("%w: %s has backups of heights %v", ErrNone, s.Location,
		slices.Compact(heights))
}

func (r *repository) download(
	ctx context.Context, to *Fetched, progress func(total, done uint64),
) error {
	var rec record
	if err := r.getJSON(ctx, to.name(), &rec); err != nil {
		return err
	}
	var total, done uint64
	files := map[string]storedFile{} // a manifest may list a part twice
	for _, f := range rec.Files {
		total += f.Size - files[f.Path].Size
		files[f.Path] = f
	}
	var mu sync.Mutex
	downloads, ctx := errgroup.WithContext(ctx)
	downloads.SetLimit(transfers)
	for _, f := range files {
		downloads.Go(func() error {
			err := r.downloadFile(ctx, f, to.Dir)
			mu.Lock()
			defer mu.Unlock()
			if done += f.Size; err == nil && progress != nil {
				progress(total, done)
			}
			return err
		})
	}
	err := downloads.Wait()
	if lost(err) {
		err = fmt.Errorf("%w. Choose another backup with --height, or run weir backup --repair on a node",
			err)
	}
	return err
}

func (r *repository) downloadFile(ctx context.Context, f storedFile, dir string) (err error) {
	path, err := filepath.Localize(f.Path)
	if err != nil {
		return fmt.Errorf("the backup is %w: it has a file named %q", ErrDamaged, f.Path)
	}
	path = filepath.Join(dir, path)
	if err := errors.Join(ctx.Err(), os.MkdirAll(filepath.Dir(path), 0o700)); err != nil {
		return err
	}
	out, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, out.Close()) }()
	for _, name := range f.Chunks {
		b, err := r.get(ctx, name)
		if err == nil {
			_, err = out.Write(b)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// Restore is the function Restore for this backup. It ignores From and Height.
func (f *Fetched) Restore(ctx context.Context, o RestoreOptions) (*Result, error) {
	o.From, o.Height, o.exact = f.Dir, f.Height, true
	res, err := Restore(ctx, o)
	if err == nil && !res.Resumed {
		res.LastBlock, res.Warning = f.LastBlock, cmp.Or(res.Warning, f.Warning)
	}
	return res, err
}
