package session

import (
	"context"
	"slices"
	"time"

	"weir/app/dml"
	"weir/app/tx"
	"weir/node/pgwire"
	"weir/protocol/feature"
	"weir/stream/value"
)

// This file handles the rows for a stream that are too many to be kept in memory, or to be appended
// by one block. The transaction stages them as they come, in a load that names the stream (see
// dml.StreamLoad). COMMIT attaches the load, and returns once validators have appended all of it.

const (
	// loadingWait is how long a statement waits for a stream that is receiving a load.
	loadingWait = time.Minute
	// stagingInterval is how long rows wait for more, so that the load of a slow client stays alive.
	stagingInterval = time.Second
)

// stagesStreamRows reports whether the session can send such loads.
func (s *session) stagesStreamRows(lim tx.Limits) bool {
	_, ok := s.bulkSender()
	return ok && lim.Rules.Supports(feature.StreamLoads)
}

// bufferRows adds rows for a stream to the open transaction, and stages those that it cannot hold.
func (s *session) bufferRows(ctx context.Context, r Rows) error {
	q := &s.txn.Buffer
	held, err := q.mergeRows(r)
	if err != nil {
		return err
	}
	tooLarge := q.checkStreamSize(held.N, held.size())
	switch {
	case held.ownsLoad && time.Since(held.loads[len(held.loads)-1].stagedAt) > stagingInterval:
	case tooLarge == nil || !s.stagesStreamRows(q.Limits):
		return tooLarge
	case held.created != nil:
		rej := *tx.AsReject(tooLarge)
		rej.Hint = "Create the stream in a separate transaction, which lifts this limit."
		return &rej
	case !held.ownsLoad:
		if err := s.beginStreamLoad(ctx, held); err != nil {
			return err
		}
	}
	return s.stageRows(ctx, held)
}

// beginStreamLoad adds an empty load to those of some buffered rows.
func (s *session) beginStreamLoad(ctx context.Context, r *Rows) error {
	state, err := s.Latest(ctx)
	if err != nil {
		return err
	}
	def := state.Catalog().ByID(r.Relation)
	if def == nil || def.Version != r.Version {
		return errStreamChanged
	}
	t := &bulkTarget{Def: def, Into: qualifiedName(state.Catalog(), def)}
	t.part.Relation, t.part.SchemaVersion = def.ID, def.Version
	for i, v := range r.Cols {
		t.types, t.payloadIndex = append(t.types, v.Type), append(t.payloadIndex, i)
	}
	lim := state.TxLimits()
	lim.TxBytes = min(lim.TxBytes, dml.MaxStreamPartPayload)
	lim.BatchRows = min(lim.BatchRows, uint32(dml.StreamPartRows(def)))
	l := newBulkLoad(ctx, s.Sender.(BulkSender), s.role, t, state.Now(), lim, nil)
	r.loads, r.ownsLoad = append(slices.Clip(r.loads), l), true
	s.txn.cleanups = append(s.txn.cleanups, func() {
		if !l.attached {
			l.Drop()
			return
		}
		// Nothing can cancel a commit, and later rows of the session must not overtake these.
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), rebuildWait)
		defer cancel()
		_, _ = l.to.AwaitLoad(ctx, l.id, s.lastWrite) // the outcome is known
	})
	return nil
}

// stageRows moves buffered rows to the last of their loads.
func (s *session) stageRows(ctx context.Context, r *Rows) error {
	l := r.loads[len(r.loads)-1]
	l.ctx = ctx // an earlier statement may have begun it
	err := l.addColumns(r.Cols, r.N)
	if err == nil {
		err = l.finish()
	}
	s.lastWrite, l.stagedAt = max(s.lastWrite, l.Height), time.Now()
	r.Cols, r.N, r.owned = nil, 0, true
	for _, t := range l.target.types {
		r.Cols = append(r.Cols, value.NewVec(t, 0))
	}
	return err
}

// attachStreamLoads stages the remaining rows for a stream, and attaches its loads in the open
// transaction. It lets the loads of others end first, so that readers get a turn between them.
func (s *session) attachStreamLoads(ctx context.Context, r Rows, out pgwire.RowWriter) error {
	if err := s.stageRows(ctx, &r); err != nil {
		return err
	}
	if err := s.awaitLoads(ctx, []uint32{r.Relation}); err != nil {
		return err
	}
	for _, l := range r.loads {
		j := job{id: l.id, into: l.target.Into}
		if err := s.attachLoad(ctx, l, bufferedStatement{Text: j.statement(0)}, out); err != nil {
			return err
		}
		l.attached = true
	}
	return nil
}

// isLoading reports whether any of the relations has only a part of the rows of a load.
func isLoading(state State, relations []uint32) bool {
	return slices.ContainsFunc(relations, func(id uint32) bool {
		status, _ := state.Status(id)
		return status.Loading
	})
}

// awaitLoads waits while isLoading holds for the newest state, for at most loadingWait.
func (s *session) awaitLoads(ctx context.Context, relations []uint32) error {
	wait, cancel := context.WithTimeout(ctx, loadingWait)
	defer cancel()
	for height := s.lastWrite; ; {
		state, err := s.Node.Newest(wait, height)
		if err != nil || !isLoading(state, relations) {
			return context.Cause(ctx)
		}
		height = state.Height() + 1
	}
}
