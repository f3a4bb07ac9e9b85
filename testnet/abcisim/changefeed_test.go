package abcisim

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"regexp"
	"slices"
	"strconv"
	"testing"
	"time"

	"weir/app"
	"weir/node/changefeed"
	"weir/node/pgwire"
	"weir/node/subscribe"
	"weir/stream/catalog"
	"weir/stream/plan"
	"weir/stream/value"
)

// seenRelation holds the rows that SELECT returned for a relation at a height.
type seenRelation struct {
	def  *catalog.Relation
	cat  *catalog.Catalog
	live bool
	// failed is set if it lacks a failed row, at which a changefeed ends.
	failed bool
	rows   [][]value.Datum
}

// follower is a subscriber that sums the changes it receives.
type follower struct {
	feed   subscribe.Changefeed
	on     *node
	over   *app.App // the application on which the changefeed was opened
	scan   *plan.Scan
	def    *catalog.Relation
	rows   map[string]int
	height int64 // last complete height
	within int64 // height that has been partly received, or 0
	begun  bool  // the snapshot is complete
	cat    *catalog.Catalog
}

// followers subscribes to the relations of a random walk.
type followers struct {
	*sim
	t       *testing.T
	heights []map[uint32]*seenRelation // starting at height 1
	sources map[*app.App]*changefeed.Source
	open    []*follower

	checked, ended, resumed, logs, gone int
}

// TestFeeds runs a random walk, and subscribes to relations from random heights on nodes that crash
// and that retain much, little or no history. At every height, the snapshot plus the changes must
// equal the result of SELECT, across DDL, backfills, added columns and erasures.
func TestFeeds(t *testing.T) {
	var sum followers
	for seed := range uint64(1) {
		f := &followers{
			t: t, sources: map[*app.App]*changefeed.Source{},
			sim: &sim{opts: Options{Seed: seed}, rng: rand.New(rand.NewPCG(seed, 99)), now: start},
		}
		if err := f.walk(45); err != nil {
			t.Fatalf("seed %d, height %d: %v", seed, len(f.heights), err)
		}
		sum.checked, sum.ended, sum.logs = sum.checked+f.checked, sum.ended+f.ended, sum.logs+f.logs
		sum.resumed, sum.gone = sum.resumed+f.resumed, sum.gone+f.gone
	}
	t.Logf("%d heights and %d of logs checked, %d feeds ended, %d resumed, %d too late", sum.checked,
		sum.logs, sum.ended, sum.resumed, sum.gone)
	if sum.checked < 200 || sum.logs < 150 || sum.resumed < 80 || sum.gone < 8 {
		t.Error("the walks were too tame")
	}
}

func (f *followers) walk(blocks int) (err error) {
	if f.world, err = newWorld(f.rng, f.opts.version()); err != nil {
		return err
	}
	if err := f.govern(); err != nil {
		return err
	}
	for _, window := range []uint64{1000, 6, 0} {
		n := newNode()
		n.versions, n.window = 1+f.rng.IntN(8), window
		if err := f.sim.open(n); err != nil {
			return err
		}
		f.nodes = append(f.nodes, n)
	}
	for range blocks {
		if err := f.step(); err != nil {
			return err
		}
		if err := f.look(); err != nil {
			return err
		}
		for range 3 {
			if err := f.begin(f.nodes[f.rng.IntN(len(f.nodes))]); err != nil {
				return err
			}
		}
		for i := 0; i < len(f.open); i++ {
			if f.rng.IntN(4) > 0 {
				continue
			}
			on, err := f.follow(f.open[i])
			if err != nil {
				return err
			}
			if !on {
				f.open = slices.Delete(f.open, i, i+1)
				i--
			}
		}
	}
	for _, r := range f.open {
		if err := f.finish(r); err != nil {
			return err
		}
	}
	return nil
}

// finish reads up to the last height.
func (f *followers) finish(r *follower) error {
	last := int64(len(f.heights))
	if !r.begun || r.within != 0 || r.height == last {
		return nil
	}
	err := f.reopen(r, subscribe.Request{After: r.height, UpTo: last})
	for err == nil {
		var p *subscribe.Chunk
		if p, err = r.feed.Next(context.Background()); err == nil {
			if err := f.take(r, p); err != nil {
				return fmt.Errorf("%s at height %d: %w", r.def.Name, p.Height, err)
			}
		}
	}
	if errors.Is(err, io.EOF) && r.height == last {
		return nil
	}
	return f.refused(r, err, r.height, false)
}

// look records the result of SELECT for every relation.
func (f *followers) look() error {
	snap, seen := f.nodes[0].app.Snapshot(), map[uint32]*seenRelation{}
	for _, def := range snap.Catalog.All() {
		if def.Static() {
			continue
		}
		st, _ := snap.Status(def.ID)
		rows, err := contents(snap, def)
		if err != nil {
			return err
		}
		r := &seenRelation{def: def, cat: snap.Catalog, failed: st.Rows == catalog.Unreadable}
		r.live = st.State == catalog.Live || def.Kind == catalog.Errors
		for _, row := range rows {
			r.rows = append(r.rows, row.Vals)
		}
		seen[def.ID] = r
	}
	f.heights = append(f.heights, seen)
	return nil
}

func (f *followers) source(a *app.App) *changefeed.Source {
	if f.sources[a] == nil {
		f.sources[a] = changefeed.New(a, committed{a})
	}
	return f.sources[a]
}

// begin opens a changefeed on a random relation from a random height.
func (f *followers) begin(on *node) error {
	height := int(on.app.Snapshot().Height())
	if f.rng.IntN(2) == 0 {
		height = 1 + f.rng.IntN(height)
	}
	var all []*seenRelation
	for _, r := range f.heights[height-1] {
		if r.def.ID >= f.world.stream {
			all = append(all, r)
		}
	}
	if len(all) == 0 {
		return nil
	}
	slices.SortFunc(all, func(a, b *seenRelation) int { return int(a.def.ID) - int(b.def.ID) })
	seen := all[f.rng.IntN(len(all))]
	r := &follower{
		on: on, def: seen.def, cat: seen.cat, scan: scanOf(seen.def),
		rows: map[string]int{}, height: int64(height) - 1,
	}
	err := f.reopen(r, subscribe.Request{After: int64(height), Snapshot: true})
	if err == nil && seen.live {
		f.open = append(f.open, r)
		return nil
	}
	return f.refused(r, err, int64(height), !seen.live)
}

// scanOf returns a scan of all columns of a relation.
func scanOf(def *catalog.Relation) *plan.Scan {
	scan := &plan.Scan{
		Relation: def.ID, Name: def.Name, Version: def.Version, Key: def.Key,
		AppendOnly: def.AppendOnly, Stored: def.Stored(),
	}
	for i, c := range def.RowSpace() {
		scan.Columns = append(scan.Columns, i)
		scan.Fields = append(scan.Fields, plan.Field{Name: c.Name, Type: c.Type})
	}
	return scan
}

func (f *followers) reopen(r *follower, q subscribe.Request) (err error) {
	r.over = r.on.app
	q.Query, q.Catalog = r.scan, r.cat
	r.feed, err = f.source(r.over).Open(context.Background(), q)
	return err
}

// follow reads the available changes, and reports whether the changefeed is still open.
func (f *followers) follow(r *follower) (bool, error) {
	leaves := r.begun && r.within == 0 && f.rng.IntN(5) == 0
	if r.over != r.on.app || leaves { // the node has crashed or the subscriber disconnects
		if r.within != 0 || !r.begun {
			return false, nil // a snapshot cannot be resumed
		}
		f.resumed++
		if err := f.reopen(r, subscribe.Request{After: r.height}); err != nil {
			return false, f.refused(r, err, r.height, false)
		}
	}
	ctx, cancel := context.WithTimeout(context.Background(), time.Millisecond)
	defer cancel()
	for r.height < r.on.app.Snapshot().Height() {
		p, err := r.feed.Next(ctx)
		if ctx.Err() != nil && errors.Is(err, ctx.Err()) {
			return true, nil
		}
		if err != nil {
			return false, f.refused(r, err, r.height, false)
		}
		if err := f.take(r, p); err != nil {
			return false, fmt.Errorf("%s at height %d: %w", r.def.Name, p.Height, err)
		}
	}
	return true, nil
}

// take adds a chunk, and compares the sum whenever a height is complete.
func (f *followers) take(r *follower, p *subscribe.Chunk) error {
	if p.Height <= r.height || p.Height < r.within {
		return fmt.Errorf("a piece after height %d", r.height)
	}
	p.Rows.Check()
	for i := range p.Rows.Len {
		w := p.Rows.Weight(i)
		if w != 1 && w != -1 {
			return fmt.Errorf("weight %d", w)
		}
		key := printRow(p.Rows.Row(i))
		if r.rows[key] += int(w); r.rows[key] == 0 {
			delete(r.rows, key)
		}
	}
	if r.within = p.Height; !p.Complete {
		return nil
	}
	r.within, r.height, r.begun = 0, p.Height, true
	seen := f.heights[p.Height-1][r.def.ID]
	if seen == nil || !seen.live || seen.failed {
		return errors.New("it does not answer then")
	}
	if r.def.Log() {
		f.logs++
		return f.sameLog(r, seen)
	}
	f.checked++
	want := map[string]int{}
	for _, row := range seen.rows {
		want[printRow(known(r.scan, seen.def, row))]++
	}
	for key := range r.rows {
		if r.rows[key] != want[key] {
			return fmt.Errorf("%d x %s, want %d", r.rows[key], key, want[key])
		}
	}
	if len(want) != len(r.rows) {
		return fmt.Errorf("%d rows, want %d", len(r.rows), len(want))
	}
	return nil
}

// sameLog compares the rows of a stream. A changefeed never retracts rows that retention or erasure
// removes, so it only requires that each row of SELECT was received exactly once.
func (f *followers) sameLog(r *follower, seen *seenRelation) error {
	now := f.nodes[0].app.Snapshot()
	for _, row := range seen.rows {
		key := printRow(known(r.scan, seen.def, row))
		if n := r.rows[key]; n == 1 || n > 1 && seen.def.Kind == catalog.Rejected {
			continue
		}
		gone := now.KeptFrom(f.world.stream) > 0 || len(now.Erasures()) > 0
		if at := offsetColumn(seen.def); at >= 0 {
			gone = f.forgot(now, uint64(row[at].I))
		}
		if !gone {
			return fmt.Errorf("%d x %s", r.rows[key], key)
		}
	}
	return nil
}

// forgot reports whether retention has removed the row at offset.
func (f *followers) forgot(now *app.Snapshot, offset uint64) bool {
	return offset < now.KeptFrom(f.world.stream) ||
		slices.ContainsFunc(now.Erasures(), func(e app.Erasure) bool {
			return e.First <= offset && offset <= e.Last
		})
}

// known projects a row onto the columns with which the changefeed was opened.
func known(scan *plan.Scan, def *catalog.Relation, row []value.Datum) (out []value.Datum) {
	for i, c := range def.RowSpace() {
		if slices.ContainsFunc(scan.Fields, func(x plan.Field) bool { return x.Name == c.Name }) {
			out = append(out, row[i])
		}
	}
	return out
}

var atHeight = regexp.MustCompile(`height (\d+)`)

// refused checks that there was a valid reason for a changefeed to end, or fail to open, after a
// height.
func (f *followers) refused(r *follower, err error, after int64, must bool) error {
	e, ok := errors.AsType[*pgwire.Error](err)
	if !ok || errors.Is(err, io.EOF) {
		return fmt.Errorf("%s ends behind height %d: %w (%v)", r.def.Name, after, err, must)
	}
	at := atHeight.FindStringSubmatch(e.Message)
	if at == nil {
		return fmt.Errorf("no height: %w", err)
	}
	height, _ := strconv.ParseInt(at[1], 10, 64)
	if e.Hint == "Start with a snapshot." {
		f.gone++
		if r.on.window == 1000 && !r.def.Log() {
			return fmt.Errorf("height %d is kept: %w", after, err)
		}
		return nil
	}
	f.ended++
	seen := f.heights[height-1][r.def.ID]
	if height < after || seen != nil && seen.live && !seen.failed && seen.def.SQL == r.def.SQL {
		return fmt.Errorf("%s answers at height %d, behind %d: %w", r.def.Name, height, after, err)
	}
	return nil
}
