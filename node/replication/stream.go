package replication

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"weir/node/pgwire"
	"weir/node/session"
	"weir/node/subscribe"
	"weir/stream/catalog"
)

// Timing of the messages between the node and a replication client.
const (
	// KeepaliveInterval is how often the node sends a keepalive that requests a reply.
	KeepaliveInterval = 10 * time.Second
	// SenderTimeout is how long a client may stay silent, like PostgreSQL's wal_sender_timeout.
	SenderTimeout = time.Minute
	// progressInterval is the minimum time between keepalives that report blocks without changes.
	progressInterval = time.Second / 2
	// drainTimeout is how long the node waits for final status updates from a client that has not
	// announced the end of the stream.
	drainTimeout = 100 * time.Millisecond
	// blocksPerRound is how many blocks are sent before the node checks for client messages.
	blocksPerRound = 1000
)

// stream is the state of one START_REPLICATION command, like PostgreSQL's walsender.
type stream struct {
	*connection
	peer          pgwire.Peer
	warned        map[uint32]*subscribe.Warner // by relation id
	slot          *Slot
	publications  []string                 // names of the publications
	state         session.State            // everything up to this state has been sent
	last          []publishedRelation      // published relations as of state; nil if not yet known
	sent          LSN                      // last position sent to the client
	known         map[uint32]*relationInfo // relations as last described to the client
	buf           []byte
	text          textEncoder
	lastReceived  time.Time
	lastPing      time.Time // when a reply was last requested
	lastKeepalive time.Time // when the last keepalive was sent
}

var errSilent = &pgwire.Error{
	Severity: "FATAL", SQLState: "57P05",
	Message: "terminating walsender process due to replication timeout",
}

// follow streams changes until the client ends the stream.
func (s *connection) follow(
	ctx context.Context, begin func() (pgwire.Peer, error), slot string, from LSN, of []string,
) error {
	if _, err := s.Store.named(of); err != nil {
		return err
	}
	one, confirmed, err := s.Store.acquire(slot, s.role, s.pid)
	if err != nil {
		return err
	}
	defer s.Store.release(one)
	ctx, cancel := context.WithCancel(s.host.WithLag(ctx))
	defer cancel()
	f := &stream{
		connection: s, slot: one, publications: of, known: map[uint32]*relationInfo{},
		lastReceived: time.Now(), lastPing: time.Now(),
	}
	pos := max(confirmed, from)
	if f.state, err = subscribe.StateAt(ctx, s.host.Node, pos.after()); err != nil {
		return s.removed(ctx, pos, err)
	}
	f.noteFirstCopies()
	if f.peer, err = begin(); err != nil {
		return err
	}
	f.sent, f.text.peer = pos, f.peer
	reader := Reader(noopReader{})
	if s.Reader != nil {
		reader = s.Reader(pos.after())
	}
	err = f.run(ctx, reader)
	f.drain()
	if err != nil && ctx.Err() == nil {
		reader.End("refused")
		return s.removed(ctx, End(f.state.Height()), err)
	}
	reader.End("client")
	return err
}

type noopReader struct{}

func (noopReader) At(int64)   {}
func (noopReader) End(string) {}

// removed replaces err, if the changes after pos have been pruned, with PostgreSQL's message for a
// removed WAL segment, from which Debezium concludes that it needs a new snapshot. One block
// corresponds to one WAL segment of 16 MiB.
func (s *connection) removed(ctx context.Context, pos LSN, err error) error {
	now, failed := s.host.Node.Newest(ctx, 0)
	if failed != nil || pos.after() > now.Height() {
		return err
	}
	if _, gone := s.host.Node.At(ctx, pos.after()); gone == nil {
		return err
	}
	return &pgwire.Error{
		SQLState: "58P01", Message: fmt.Sprintf(
			"requested WAL segment %08X%08X%08X has already been removed",
			1, uint32(pos>>32), uint32(pos)>>heightShift),
		Detail: fmt.Sprintf("This node no longer has the changes above block %d.", pos.after()),
		Hint:   "Create a new slot and start with a snapshot.",
	}
}

// next returns a channel that delivers the newest state once a block after the last one sent has
// been committed.
func (s *stream) next(ctx context.Context) <-chan session.State {
	out, node, height := make(chan session.State, 1), s.host.Node, s.state.Height()+1
	go func() {
		if now, err := node.Newest(ctx, height); err == nil {
			out <- now
		}
	}()
	return out
}

func (s *stream) run(ctx context.Context, reader Reader) error {
	stopping := (<-chan struct{})(nil)
	if s.host.Stopping != nil {
		stopping = s.host.Stopping.Done()
	}
	ticks := time.NewTicker(KeepaliveInterval)
	defer ticks.Stop()
	for next := s.next(ctx); ; {
		select {
		case now := <-next:
			for s.state.Height() < now.Height() {
				if err := s.advance(ctx, now); err != nil {
					return err
				}
				if over, err := s.poll(); over || err != nil {
					return err
				}
				reader.At(s.state.Height())
			}
			if s.sent < End(s.state.Height()) && time.Since(s.lastKeepalive) > progressInterval {
				if err := s.sendKeepalive(false); err != nil {
					return err
				}
			}
			if err := s.peer.Flush(); err != nil {
				return err
			}
			next = s.next(ctx)
		case data, ok := <-s.peer.Messages():
			if !ok {
				return nil
			}
			if err := s.receive(data); err != nil {
				return err
			}
		case <-ticks.C:
			if err := cmp.Or(s.checkFresh(ctx, s.last), s.tick()); err != nil {
				return err
			}
		case <-stopping:
			return subscribe.ErrStopping
		case <-ctx.Done():
			return context.Cause(ctx)
		}
	}
}

// poll handles the client's pending messages without blocking.
func (s *stream) poll() (over bool, err error) {
	for {
		select {
		case data, ok := <-s.peer.Messages():
			if !ok {
				return true, nil
			}
			if err := s.receive(data); err != nil {
				return false, err
			}
		default:
			return false, s.tick()
		}
	}
}

// drain handles the final status updates of a departing client, so that the changes that it has
// confirmed are not sent again.
func (s *stream) drain() {
	late := time.NewTimer(drainTimeout)
	defer late.Stop()
	for {
		select {
		case data, ok := <-s.peer.Messages():
			if !ok {
				return
			}
			if confirmed, _, ok := status(data); ok {
				s.Store.confirm(s.slot, min(confirmed, s.sent))
			}
		case <-late.C:
			return
		}
	}
}

// receive handles a message from the client.
func (s *stream) receive(data []byte) error {
	s.lastReceived = time.Now()
	confirmed, wantsReply, ok := status(data)
	if !ok {
		return nil // hot standby feedback, which is ignored
	}
	s.Store.confirm(s.slot, min(confirmed, s.sent))
	if wantsReply {
		return s.sendKeepalive(false)
	}
	return nil
}

// tick sends a keepalive if one is due, and fails if the client has timed out.
func (s *stream) tick() error {
	now := time.Now()
	switch {
	case now.Sub(s.lastPing) < KeepaliveInterval-KeepaliveInterval/10:
		return nil
	case now.Sub(s.lastReceived) > SenderTimeout:
		return errSilent
	}
	s.lastPing = now
	return s.sendKeepalive(true)
}

// sendKeepalive reports the position up to which everything has been sent, so that the client can
// advance over blocks without changes.
func (s *stream) sendKeepalive(wantsReply bool) error {
	s.sent, s.lastKeepalive = max(s.sent, End(s.state.Height())), time.Now()
	s.buf = keepalive(s.buf[:0], s.sent, s.lastKeepalive.UnixMicro(), wantsReply)
	if err := s.peer.Send(s.buf); err != nil {
		return err
	}
	return s.peer.Flush()
}

// advance sends the next run of blocks, at most up to newest.
func (s *stream) advance(ctx context.Context, newest session.State) error {
	all, err := s.Store.named(s.publications)
	if err != nil {
		return err
	}
	was := s.last
	if was == nil {
		if was, err = publishedRelations(all, s.state, newest, s.role); err != nil {
			return err
		}
	}
	from, to := s.state.Height(), newest
	last, err := s.endOfRun(ctx, was, newest.Height())
	if err != nil {
		return err
	}
	if history, ok := newest.(subscribe.PrivilegeHistory); ok {
		// A privilege may have been revoked and granted again in between.
		changed, err := history.NextPrivilegeChange(from, last-1)
		if err != nil {
			return err
		}
		last = cmp.Or(changed, last)
	}
	if last < newest.Height() {
		if to, err = s.host.Node.At(ctx, last); err != nil {
			return err
		}
	}
	for {
		now, err := publishedRelations(all, to, newest, s.role)
		if err != nil {
			return err
		}
		// A block that changes a definition or rebuilds a relation is sent on its own. Halve the range
		// until that holds.
		if to.Height() == from+1 || slices.EqualFunc(was, now, publishedRelation.same) {
			if err := cmp.Or(s.checkFresh(ctx, now), s.checkCopies(all, now, newest)); err != nil {
				return err
			}
			return s.blocks(ctx, was, now, to)
		}
		if to, err = s.host.Node.At(ctx, from+(to.Height()-from)/2); err != nil {
			return err
		}
	}
}

// endOfRun returns the last block of the next run. It avoids one in which a view has failed rows,
// because a changefeed can pass such blocks but cannot end in them.
func (s *stream) endOfRun(ctx context.Context, published []publishedRelation, newest int64) (
	int64, error,
) {
	for last := s.state.Height() + blocksPerRound; last < newest; last += blocksPerRound {
		at, err := s.host.Node.At(ctx, last)
		if err != nil || !slices.ContainsFunc(published, func(m publishedRelation) bool {
			return m.live && hasFailedRows(at, m.ID)
		}) {
			return last, err
		}
	}
	return newest, nil
}

func hasFailedRows(at session.State, view uint32) bool {
	status, _ := at.Status(view)
	return status.State == catalog.Live && status.Rows == catalog.Unreadable
}

// checkFresh returns an error while the node, or the link of a published relation, is stale.
func (s *stream) checkFresh(ctx context.Context, published []publishedRelation) error {
	var ids []uint32
	for _, m := range published {
		if m.live {
			ids = append(ids, m.ID)
		}
	}
	return s.host.CheckFeed(ctx, ids)
}

// blocks sends the changes of the published relations in the blocks up to the state to.
func (s *stream) blocks(
	ctx context.Context, was, now []publishedRelation, to session.State,
) (err error) {
	var all []*changes
	defer func() {
		for _, c := range all {
			c.feed.Close()
		}
	}()
	for _, m := range now {
		i, found := slices.BinarySearchFunc(was, m.ID, func(o publishedRelation, id uint32) int {
			return cmp.Compare(o.ID, id)
		})
		if !m.live || found && m.same(was[i]) && s.unchanged(m.Relation, to.Height()) {
			continue
		}
		c := &changes{relationInfo: s.infoOf(to.Catalog(), m.Relation), warn: s.warner(m.ID)}
		open := subscribe.Request{
			Query: scan(m.Relation), Catalog: to.Catalog(), After: s.state.Height(), UpTo: to.Height(),
		}
		if !found && s.state.Catalog().ByID(m.ID) == nil || found && m.rebuilt(was[i]) {
			open.After, open.Snapshot, c.snapshot = to.Height(), true, true
			c.rebuilt = found && (m.truncate || !m.truncated(was[i]))
		}
		if c.feed, err = s.Changes.Open(ctx, open); err != nil {
			return err
		}
		all = append(all, c)
		if err = c.next(ctx); err != nil {
			return err
		}
		if c.rebuilt && c.chunk == nil { // the rebuilt relation is empty
			c.chunk = &subscribe.Chunk{Height: to.Height(), Rows: noRows, Complete: true}
		}
	}
	for {
		height := int64(-1)
		for _, c := range all {
			if c.chunk != nil && (height < 0 || c.chunk.Height < height) {
				height = c.chunk.Height
			}
		}
		if height < 0 {
			s.state, s.last = to, now
			return nil
		}
		if err := s.transaction(ctx, all, height, to); err != nil {
			return err
		}
	}
}

// warner returns a function that sends the warnings of a relation. It suppresses the repetitions
// that result from reopening the changefeed for each run of blocks.
func (s *stream) warner(relation uint32) func([]*pgwire.Error) error {
	return func(list []*pgwire.Error) error {
		to, ok := s.peer.(interface{ Notice(*pgwire.Error) error })
		if !ok {
			return nil
		}
		if s.warned == nil {
			s.warned = map[uint32]*subscribe.Warner{}
		}
		if s.warned[relation] == nil {
			s.warned[relation] = &subscribe.Warner{}
		}
		for _, w := range s.warned[relation].Changed(list) {
			if err := to.Notice(w); err != nil {
				return err
			}
		}
		return nil
	}
}

// unchanged reports whether height is that of the next block and that block did not change r. When
// a client has caught up, most blocks leave most tables unchanged, and opening a changefeed for
// each table would dominate the cost.
func (s *stream) unchanged(r *catalog.Relation, height int64) bool {
	source, ok := s.Changes.(interface {
		Still(def *catalog.Relation, height int64) bool
	})
	return ok && height == s.state.Height()+1 && !hasFailedRows(s.state, r.ID) &&
		source.Still(r, height)
}

// infoOf returns the current description of a relation. It returns the same pointer until the
// description changes.
func (s *stream) infoOf(cat *catalog.Catalog, r *catalog.Relation) *relationInfo {
	made := relationInfoOf(cat, r)
	made.text = &s.text
	if old := s.known[r.ID]; old != nil && old.equal(made) {
		*old = *made // its constraints may have changed
		return old
	}
	return made
}

// blockTime returns the time of the block at height.
func (s *stream) blockTime(ctx context.Context, height int64, to session.State) (int64, error) {
	if height == to.Height() {
		return to.Now(), nil
	}
	if s.Time != nil {
		return s.Time(height)
	}
	at, err := s.host.Node.At(ctx, height)
	if err != nil {
		return 0, err
	}
	return at.Now(), nil
}
