package backup

import (
	"context"
	"fmt"

	"golang.org/x/sync/errgroup"
)

// prune applies Options.Keep and Options.Erased to the backups before the new one, by mark and
// sweep. Records go before chunks, so an interruption leaves only garbage for the next run.
func (u *uploader) prune(ctx context.Context, earlier []Info) error {
	if u.Keep == 0 && u.Erased != DropErased {
		return nil
	}
	used := map[string]bool{}
	u.record.mark(used)
	for i, b := range earlier {
		expired := u.Keep > 0 && len(earlier)-i >= u.Keep || u.supersedes(b.LastBlock, u.result.LastBlock)
		if !expired {
			var r record
			if err := u.getJSON(ctx, b.name(), &r); lost(err) {
				return fmt.Errorf("%w. Restore that object, or delete it and lose that backup", err)
			} else if err != nil {
				return err
			}
			if !u.supersedes(r.Purged, u.record.Purged) {
				r.mark(used)
				continue
			}
		}
		if err := u.store.Delete(ctx, b.name()); err != nil {
			return err
		}
		u.result.Deleted++
	}
	deletes, ctx := errgroup.WithContext(ctx)
	deletes.SetLimit(transfers)
	for _, name := range u.stored {
		if !used[name] {
			deletes.Go(func() error { return u.store.Delete(ctx, name) })
		}
	}
	return deletes.Wait()
}

// supersedes reports whether an old backup must go because the last erasure lies between a height
// of it and the corresponding height of the new one.
func (u *uploader) supersedes(old, now int64) bool {
	return u.Erased == DropErased && old < u.tombstone.Height && u.tombstone.Height <= now
}

func (r *record) mark(used map[string]bool) {
	for _, f := range r.Files {
		for _, name := range f.Chunks {
			used[name] = true
		}
	}
}
