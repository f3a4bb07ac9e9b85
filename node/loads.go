package node

import (
	"context"
	"slices"

	"weir/app"
	"weir/app/dml"
	"weir/app/replicated"
	"weir/app/units"
	"weir/node/session"
	"weir/stream/catalog"
)

// NewLoadID implements session.BulkSender.
func (s sender) NewLoadID() uint64 { return s.gate.NewLoadID() }

// AwaitRebuild implements session.BulkSender.
func (s sender) AwaitRebuild(ctx context.Context, table uint32, views bool, height int64) {
	for s.hub.Reach(ctx, height) == nil {
		snap := s.app.Snapshot()
		backfilling := func(view *catalog.Relation) bool {
			status, _ := snap.Status(view.ID)
			return status.State == catalog.Backfilling
		}
		if len(snap.Indexes(table)) == len(snap.Catalog.Indexes(table)) &&
			!(views && slices.ContainsFunc(snap.Catalog.Dependents(table), backfilling)) {
			return
		}
		height = snap.Height() + 1
	}
}

// AwaitLoad implements session.BulkSender.
func (s sender) AwaitLoad(ctx context.Context, load uint64, height int64) (int64, error) {
	for {
		if err := s.hub.Reach(ctx, height); err != nil {
			return 0, err
		}
		snap := s.app.Snapshot()
		loads, err := loadsOf(snap)
		switch i := slices.IndexFunc(loads, func(l *dml.Load) bool { return l.ID == load }); {
		case i < 0:
			return 0, err
		case !loads[i].Attached():
			return int64(loads[i].Rows), nil
		}
		height = snap.Height() + 1
	}
}

// IsEmpty implements session.TableProber.
func (s *state) IsEmpty(table uint32) (_ bool, err error) {
	defer app.Recover(&err)
	def := s.Catalog().ByID(table)
	if def == nil {
		return true, nil
	}
	return dml.IsEmpty(replicated.NewOverlay(s.Version.Reader(units.RowsOf(def)))), nil
}

// abandonedCheckBlocks is the number of blocks between two searches for abandoned loads.
const abandonedCheckBlocks = 8

// dropAbandonedLoads drops the loads that this node began before it was restarted, so that they do
// not count towards open_loads until they expire. It keeps looking, because the node may be behind,
// and a transaction of its earlier run may still be committed.
func dropAbandonedLoads(ctx context.Context, to sender) {
	for height := int64(1); to.hub.Reach(ctx, height) == nil; {
		snap := to.app.Snapshot()
		if snap == nil {
			height++
			continue
		}
		loads, _ := loadsOf(snap) // a storage fault also stops block execution, which reports it
		for _, l := range loads {
			if to.gate.Abandoned(l.ID, l.Signer) && !l.Attached() {
				session.DropLoad(ctx, to, l.Role, l.ID)
			}
		}
		height = to.app.Snapshot().Height() + abandonedCheckBlocks
	}
}

func loadsOf(snap *app.Snapshot) (_ []*dml.Load, err error) {
	defer app.Recover(&err)
	return dml.Loads(snap.Reader(units.KindMeta)), nil
}
