package bench

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"runtime"
	"slices"
	"sync"
	"time"

	"weir/internal/cputime"
	"weir/node/subscribe"
	"weir/stream/catalog"
	"weir/stream/plan"
)

// FORMER PACKAGE feedbench measures change feeds on an application with its ledger on disk, without
// consensus and without connections: what reading changes costs, near the tip and far behind it,
// what idle and stopped readers hold, and what blocks feel of them.

// FeedConfig says what to measure with.
type FeedConfig struct {
	Dir      string      // where the store goes; "": a temporary folder
	Keys     int         // rows of the view that is followed
	Batch    int         // rows that a block changes
	Progress func(n int) // is called with the rows that were written
}

// Check refuses what cannot be measured.
func (c *FeedConfig) Check() error {
	if c.Keys < 1000 || c.Keys > 10_000_000 {
		return fmt.Errorf("%d keys, but there must be 1000 to 10000000", c.Keys)
	}
	if c.Batch < 1 || c.Batch > min(c.Keys, 100_000) {
		return fmt.Errorf("a batch of %d, but it must be 1 to %d", c.Batch, min(c.Keys, 100_000))
	}
	return nil
}

// nearBlocks is how many blocks a reader at the tip reads: fewer than stay in memory.
const nearBlocks = 50

// run is one measurement under way.
type run struct {
	*chain
	cfg          FeedConfig
	rng          *rand.Rand
	events, idle uint32 // streams
	out          []Figure
}

func (r *run) add(name string, value float64, unit string) {
	r.out = append(r.out, Figure{Name: name, Value: value, Unit: unit})
}

// Feeds measures them.
func Feeds(ctx context.Context, cfg FeedConfig) (figures []Figure, err error) {
	if err := cfg.Check(); err != nil {
		return nil, err
	}
	c, err := newChain(cfg.Dir)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, c.close()) }()
	r := &run{chain: c, cfg: cfg, rng: rand.New(rand.NewPCG(1, 2))}
	for _, step := range []func(context.Context) error{r.fill, r.changes, r.readers, r.blocks} {
		if err := errors.Join(step(ctx), ctx.Err()); err != nil {
			return nil, err
		}
	}
	return r.out, nil
}

// fill makes a view with all keys.
func (r *run) fill(ctx context.Context) error {
	for _, sql := range []string{
		"CREATE STREAM events (k bigint, amount bigint)", "CREATE STREAM idle (k bigint, amount bigint)",
		"CREATE MATERIALIZED VIEW totals AS SELECT k, count(*) AS n, sum(amount) AS total " +
			"FROM events GROUP BY k",
	} {
		if err := r.exec(sql); err != nil {
			return err
		}
	}
	cat := r.app.Snapshot().Catalog
	r.events, r.idle = cat.Lookup("events").ID, cat.Lookup("idle").ID
	next := int64(0)
	for left := r.cfg.Keys; left > 0 && ctx.Err() == nil; {
		n := min(left, 50_000)
		if _, err := r.insert(r.events, n, func() int64 { next++; return next }); err != nil {
			return err
		}
		left -= n
		r.cfg.Progress(n)
	}
	return nil
}

// change changes rows of the view in one block.
func (r *run) change() (time.Duration, error) {
	r.cfg.Progress(r.cfg.Batch)
	return r.insert(r.events, r.cfg.Batch, func() int64 { return 1 + r.rng.Int64N(int64(r.cfg.Keys)) })
}

// open begins a feed of all columns of a relation.
func (r *run) open(name string, after, upTo int64) (subscribe.Feed, error) {
	cat := r.app.Snapshot().Catalog
	return r.source.Open(context.Background(), subscribe.Request{
		Query: scan(cat.Lookup(name)), Catalog: cat, After: after, UpTo: upTo,
	})
}

func scan(def *catalog.Relation) plan.Node {
	n := &plan.Scan{Relation: def.ID, Name: def.Name, Version: def.Version, Stored: def.Stored()}
	for i, c := range def.Columns {
		n.Columns = append(n.Columns, i)
		n.Fields = append(n.Fields, plan.Field{Name: c.Name, Type: c.Type, Hidden: c.Hidden})
	}
	return n
}

// read reads the changes of some blocks, and returns how many there are a second of one processor.
func (r *run) read(name string, after, upTo int64) (float64, error) {
	runtime.GC()
	start, rows := cputime.Now(), 0
	f, err := r.open(name, after, upTo)
	if err != nil {
		return 0, err
	}
	defer f.Close()
	for {
		p, err := f.Next(context.Background())
		if errors.Is(err, io.EOF) {
			return float64(rows) / (cputime.Now() - start).Seconds(), nil
		}
		if err != nil {
			return 0, err
		}
		for i := range p.Rows.Len {
			if p.Rows.Weight(i) > 0 {
				rows++
			}
		}
	}
}

// changes measures one reader near the tip, and one far behind.
func (r *run) changes(context.Context) error {
	from := r.height
	for range nearBlocks {
		if _, err := r.change(); err != nil {
			return err
		}
	}
	if err := r.app.Drain(); err != nil { // a checkpoint beside would count
		return err
	}
	for _, m := range []struct{ name, relation string }{{"view", "totals"}, {"stream", "events"}} {
		rate, err := r.read(m.relation, from, from+nearBlocks)
		if err != nil {
			return err
		}
		r.add("one reader at the tip, "+m.name, rate, "changes/s")
	}
	for range 2 * nearBlocks {
		if _, err := r.change(); err != nil {
			return err
		}
	}
	rate, err := r.read("totals", from, from+nearBlocks)
	r.add("one reader from far back, view", rate, "changes/s")
	return err
}

// readers measures the memory of those who wait, and of one who has stopped in the midst.
func (r *run) readers(ctx context.Context) error {
	for _, n := range []int{200, 1000} {
		ctx, cancel := context.WithCancel(ctx)
		wait, err := r.wait(ctx, "totals", n)
		for i := 0; i < 3 && err == nil; i++ {
			_, err = r.insert(r.idle, 1, func() int64 { return 0 })
		}
		with := held()
		cancel()
		wait()
		if err != nil {
			return err
		}
		// What the blocks let go of would hide what the readers take: see who has left.
		r.add(fmt.Sprintf("memory of %d idle readers", n), float64(with-held())/(1<<20), "MiB")
	}
	for _, name := range []string{"", "memory of a stopped reader"} { // the first warms the cache
		before := settled()
		f, err := r.open("totals", r.height-100, 0)
		if err == nil {
			_, err = f.Next(ctx)
		}
		if err != nil {
			return err
		}
		if name != "" {
			r.add(name, float64(settled()-before)/(1<<20), "MiB")
		}
		runtime.KeepAlive(f)
	}
	return nil
}

// settled is the memory in use once it no longer falls: a reader who stands still loses his walk.
func settled() int64 {
	low := held()
	for i := range 20 {
		time.Sleep(time.Second)
		now := held()
		if i >= 5 && now > low-100_000 {
			break
		}
		low = min(low, now)
	}
	return low
}

// wait makes readers of a relation who take all that comes.
func (r *run) wait(ctx context.Context, relation string, n int) (done func(), err error) {
	var all sync.WaitGroup
	for range n {
		f, err := r.open(relation, r.height, 0)
		if err != nil {
			return all.Wait, err
		}
		all.Go(func() {
			defer f.Close()
			for {
				if _, err := f.Next(ctx); err != nil {
					return
				}
			}
		})
	}
	time.Sleep(100 * time.Millisecond)
	return all.Wait, nil
}

// held is the memory in use.
func held() int64 {
	var m runtime.MemStats
	runtime.GC()
	runtime.GC()
	runtime.ReadMemStats(&m)
	return int64(m.HeapAlloc + m.StackInuse)
}

// blocks compares how long they take without readers, with one that reads all and with many that
// wait. They take turns, as a checkpoint or a busy machine would fall on one of them.
func (r *run) blocks(ctx context.Context) error {
	took := map[string][]time.Duration{}
	for range 4 {
		for _, who := range []string{"without readers", "with one reader", "with 1000 idle readers"} {
			ctx, cancel := context.WithCancel(ctx)
			done, err := func() {}, error(nil)
			switch who {
			case "with one reader":
				done, err = r.wait(ctx, "totals", 1)
			case "with 1000 idle readers":
				done, err = r.wait(ctx, "idle", 1000)
			}
			for i := 0; i < 8 && err == nil; i++ {
				var one time.Duration
				one, err = r.change()
				took[who] = append(took[who], one)
			}
			cancel()
			done()
			if err != nil {
				return err
			}
		}
	}
	for _, who := range []string{"without readers", "with one reader", "with 1000 idle readers"} {
		slices.Sort(took[who])
		r.add("block "+who, float64(took[who][len(took[who])/2].Microseconds())/1000, "ms")
	}
	return nil
}
