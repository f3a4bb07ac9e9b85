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

// How a reader and the node hear of one another.
const (
	// Beat is how often a reader hears up to where he has everything, and has to answer.
	Beat = 10 * time.Second
	// Silence is how long he may say nothing; as wal_sender_timeout of PostgreSQL.
	Silence = time.Minute
	// quiet is after how long he hears of blocks that have nothing for him.
	quiet = time.Second / 2
	// lastWords is how long the node listens to one who has not said that he leaves.
	lastWords = 100 * time.Millisecond
	// stride is how many blocks are read at a time: between them the node listens.
	stride = 1000
)

// stream is a reader of a slot.
type stream struct {
	*connection
	with   pgwire.Peer
	warned map[uint32]*subscribe.Warner // by relation
	slot   *Slot
	of     []string          // publications
	state  session.State     // up to which everything is sent
	last   []member          // as of that; nil: not known
	sent   LSN               // the last position that the reader has heard of
	known  map[uint32]*shape // relations as they were described to him
	buf    []byte
	heard  time.Time
	beat   time.Time // when he was last asked to answer
	told   time.Time // when he last heard up to where he has everything
}

var errSilent = &pgwire.Error{
	Severity: "FATAL", SQLState: "57P05",
	Message: "terminating walsender process due to replication timeout",
}

// follow sends changes until the reader has enough.
func (s *connection) follow(
	ctx context.Context, begin func() (pgwire.Peer, error), slot string, from LSN, of []string,
) error {
	if _, err := s.Store.named(of); err != nil {
		return err
	}
	one, kept, err := s.Store.acquire(slot, s.role, s.pid)
	if err != nil {
		return err
	}
	defer s.Store.release(one)
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	f := &stream{
		connection: s, slot: one, of: of, known: map[uint32]*shape{},
		heard: time.Now(), beat: time.Now(),
	}
	pos := max(kept, from)
	if f.state, err = subscribe.StateAt(ctx, s.Sessions.Node, pos.after()); err != nil {
		return s.removed(ctx, pos, err)
	}
	if f.with, err = begin(); err != nil {
		return err
	}
	f.sent = pos
	reader := Reader(nobody{})
	if s.Reader != nil {
		reader = s.Reader(pos.after())
	}
	err = f.run(ctx, reader)
	f.part()
	if err != nil && ctx.Err() == nil {
		reader.End("refused")
		return s.removed(ctx, End(f.state.Height()), err)
	}
	reader.End("client")
	return err
}

type nobody struct{}

func (nobody) At(int64)   {}
func (nobody) End(string) {}

// removed says that changes are no longer kept in the words by which Debezium knows that it needs a
// new snapshot. A segment of 16 MiB is a block here.
func (s *connection) removed(ctx context.Context, pos LSN, err error) error {
	now, failed := s.Sessions.Node.Newest(ctx, 0)
	if failed != nil || pos.after() > now.Height() {
		return err
	}
	if _, gone := s.Sessions.Node.At(ctx, pos.after()); gone == nil {
		return err
	}
	return &pgwire.Error{
		SQLState: "58P01", Message: fmt.Sprintf(
			"requested WAL segment %08X%08X%08X has already been removed",
			1, uint32(pos>>32), uint32(pos)>>heightShift),
		Detail: fmt.Sprintf("This node no longer has the changes above block %d.", pos.after()),
		Hint:   "Begin with a new slot and a snapshot.",
	}
}

// next waits for the block behind the last one that was sent.
func (s *stream) next(ctx context.Context) <-chan session.State {
	out, node, height := make(chan session.State, 1), s.Sessions.Node, s.state.Height()+1
	go func() {
		if now, err := node.Newest(ctx, height); err == nil {
			out <- now
		}
	}()
	return out
}

func (s *stream) run(ctx context.Context, reader Reader) error {
	stopping := (<-chan struct{})(nil)
	if s.Stopping != nil {
		stopping = s.Stopping.Done()
	}
	ticks := time.NewTicker(Beat)
	defer ticks.Stop()
	for next := s.next(ctx); ; {
		select {
		case now := <-next:
			for s.state.Height() < now.Height() {
				if err := s.advance(ctx, now); err != nil {
					return err
				}
				if over, err := s.listen(); over || err != nil {
					return err
				}
				reader.At(s.state.Height())
			}
			if s.sent < End(s.state.Height()) && time.Since(s.told) > quiet {
				if err := s.tell(false); err != nil {
					return err
				}
			}
			if err := s.with.Flush(); err != nil {
				return err
			}
			next = s.next(ctx)
		case data, ok := <-s.with.Said():
			if !ok {
				return nil
			}
			if err := s.hear(data); err != nil {
				return err
			}
		case <-ticks.C:
			if err := s.tick(); err != nil {
				return err
			}
		case <-stopping:
			return subscribe.ErrStopping
		case <-ctx.Done():
			return context.Cause(ctx)
		}
	}
}

// listen takes what the reader has said meanwhile.
func (s *stream) listen() (over bool, err error) {
	for {
		select {
		case data, ok := <-s.with.Said():
			if !ok {
				return true, nil
			}
			if err := s.hear(data); err != nil {
				return false, err
			}
		default:
			return false, s.tick()
		}
	}
}

// part takes the last words of a reader who has left: what he has kept, he does not want again.
func (s *stream) part() {
	late := time.NewTimer(lastWords)
	defer late.Stop()
	for {
		select {
		case data, ok := <-s.with.Said():
			if !ok {
				return
			}
			if kept, _, ok := status(data); ok {
				s.Store.keep(s.slot, min(kept, s.sent))
			}
		case <-late.C:
			return
		}
	}
}

// hear takes a message of the reader.
func (s *stream) hear(data []byte) error {
	s.heard = time.Now()
	kept, asks, ok := status(data)
	if !ok {
		return nil // feedback for standbys that answer queries
	}
	s.Store.keep(s.slot, min(kept, s.sent))
	if asks {
		return s.tell(false)
	}
	return nil
}

// tick sends a keepalive when it is time.
func (s *stream) tick() error {
	now := time.Now()
	switch {
	case now.Sub(s.beat) < Beat-Beat/10:
		return nil
	case now.Sub(s.heard) > Silence:
		return errSilent
	}
	s.beat = now
	return s.tell(true)
}

// tell says up to where the reader has everything, so that his place moves on over blocks that
// change nothing.
func (s *stream) tell(asks bool) error {
	s.sent, s.told = max(s.sent, End(s.state.Height())), time.Now()
	s.buf = keepalive(s.buf[:0], s.sent, s.told.UnixMicro(), asks)
	if err := s.with.Send(s.buf); err != nil {
		return err
	}
	return s.with.Flush()
}

// advance sends the next blocks, up to a newer state.
func (s *stream) advance(ctx context.Context, newest session.State) error {
	all, err := s.Store.named(s.of)
	if err != nil {
		return err
	}
	was := s.last
	if was == nil {
		if was, err = members(all, s.state, s.role); err != nil {
			return err
		}
	}
	from, to := s.state.Height(), newest
	if to.Height() > from+stride {
		if to, err = s.Sessions.Node.At(ctx, from+stride); err != nil {
			return err
		}
	}
	for {
		now, err := members(all, to, s.role)
		if err != nil {
			return err
		}
		// A block that does more to relations than to change their rows comes alone.
		if to.Height() == from+1 || slices.EqualFunc(was, now, member.same) {
			return s.blocks(ctx, was, now, to)
		}
		if to, err = s.Sessions.Node.At(ctx, from+(to.Height()-from)/2); err != nil {
			return err
		}
	}
}

// blocks sends what the blocks up to a state have done to relations.
func (s *stream) blocks(ctx context.Context, was, now []member, to session.State) (err error) {
	var all []*changes
	defer func() {
		for _, c := range all {
			c.feed.Close()
		}
	}()
	for _, m := range now {
		i, found := slices.BinarySearchFunc(was, m.ID, func(o member, id uint32) int {
			return cmp.Compare(o.ID, id)
		})
		if !m.live || found && m.same(was[i]) && s.still(m.Relation, to.Height()) {
			continue
		}
		c := &changes{shape: s.shape(to.Catalog(), m.Relation), warn: s.warner(m.ID)}
		open := subscribe.Request{
			Query: scan(m.Relation), Catalog: to.Catalog(), After: s.state.Height(), UpTo: to.Height(),
		}
		if !found && s.state.Catalog().ByID(m.ID) == nil || found && m.anew(was[i]) {
			open.After, open.Snapshot, c.anew = to.Height(), true, found
		}
		if c.feed, err = s.Changes.Open(ctx, open); err != nil {
			return err
		}
		all = append(all, c)
		if err = c.next(ctx); err != nil {
			return err
		}
		if c.anew && c.piece == nil { // it is empty now
			c.piece = &subscribe.Piece{Height: to.Height(), Rows: none, Whole: true}
		}
	}
	for {
		height := int64(-1)
		for _, c := range all {
			if c.piece != nil && (height < 0 || c.piece.Height < height) {
				height = c.piece.Height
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

// warner returns what sends the warnings of a relation. Its feed is opened again for each run of
// blocks, and would repeat them.
func (s *stream) warner(relation uint32) func([]*pgwire.Error) error {
	return func(list []*pgwire.Error) error {
		to, ok := s.with.(interface{ Notice(*pgwire.Error) error })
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

// still reports whether the next block, which goes up to a height, has left a relation alone. At
// the tip most blocks leave most tables alone, and a feed for each would cost more than the rest.
func (s *stream) still(r *catalog.Relation, height int64) bool {
	source, ok := s.Changes.(interface {
		Still(def *catalog.Relation, height int64) bool
	})
	return ok && height == s.state.Height()+1 && source.Still(r, height)
}

// shape returns how a relation looks now: the same one until that changes.
func (s *stream) shape(cat *catalog.Catalog, r *catalog.Relation) *shape {
	made := shapeOf(cat, r)
	if old := s.known[r.ID]; old != nil && old.equal(made) {
		return old
	}
	return made
}

// made is when a block was made.
func (s *stream) made(ctx context.Context, height int64, to session.State) (int64, error) {
	if height == to.Height() {
		return to.Now(), nil
	}
	if s.Time != nil {
		return s.Time(height)
	}
	at, err := s.Sessions.Node.At(ctx, height)
	if err != nil {
		return 0, err
	}
	return at.Now(), nil
}
