package light

import (
	"cmp"
	"context"
	"math"
	"slices"

	"weir/app/replicated"
	"weir/app/sysunits"
	"weir/client/lightclient"
	"weir/stream/plan"
)

// newestMetadata returns the newest verified header, however old it is, and the metadata of its
// state.
func (s *state) newestMetadata(ctx context.Context) (*metadata, *lightclient.Head, error) {
	head, err := s.l.Follower.Newest(ctx, s.Height(), math.MaxInt64)
	if err != nil {
		return nil, nil, toSQLError(err)
	}
	if head.State() == s.Height() {
		return s.metadata, head, nil
	}
	k, err := s.l.loadMetadata(ctx, head)
	return k, head, err
}

// mayHaveLost reports whether rows of a stream may have been erased after this state. An erasure
// does not change the root of the log, so cached rows would still appear current. The result is
// also true if the stream has since been dropped or truncated by retention, because it then no
// longer lists the erasures of those rows.
func (s *state) mayHaveLost(ctx context.Context, l *streamFetch) (bool, error) {
	k, head, err := s.newestMetadata(ctx)
	if err != nil || k.catalog.ByID(l.Def.ID) == nil {
		return true, err
	}
	now, err := s.l.retentionAt(ctx, head, l.Def.ID)
	if err != nil {
		return true, err
	}
	was, _, _ := l.retained.from()
	is, _, ok := now.from()
	return !ok || is != was || slices.ContainsFunc(now.erased, func(e sysunits.Erased) bool {
		return e.Height > s.Height()
	}), nil
}

// CheckErased returns SQLSTATE 55000 if a plan may have read rows of this state that have since
// been erased.
func (s *state) CheckErased(p plan.Node) error {
	ctx, cancel := context.WithTimeout(context.Background(), requestTimeout)
	defer cancel()
	for _, id := range plan.Inputs(p) {
		def := s.catalog.ByID(id)
		if def == nil {
			continue
		}
		stream := s.catalog.ByID(cmp.Or(def.Of, def.ID))
		if !def.Log() && !stream.Versioned {
			continue
		}
		k, head, err := s.newestMetadata(ctx)
		if err != nil {
			return err
		}
		now := k.catalog.ByID(stream.ID)
		if now != nil && now.ErasedHeight() > s.Height() {
			return replicated.KeyErased(def.Name, s.Height(), now.ErasedHeight())
		}
		if now == nil || !def.Log() {
			continue
		}
		retained, err := s.l.retentionAt(ctx, head, stream.ID)
		if err != nil {
			return err
		}
		for _, e := range retained.erased {
			if e.Height > s.Height() && e.Expired(head.Now.UnixMicro()) &&
				replicated.ReadsOffsets(p, id, e.Offset, e.Last) {
				return replicated.ErasedSince(stream.Name, e.Offset, e.Last)
			}
		}
	}
	return nil
}
