package bench

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"runtime"
	"slices"
	"sync"
	"time"

	"weir/app"
	"weir/app/auth"
	"weir/app/tx"
	"weir/internal/cputime"
	"weir/node/changefeed"
	"weir/node/submit"
	"weir/node/subscribe"
	"weir/stream/catalog"
	"weir/stream/plan"
	"weir/stream/value"
)

// The changefeed benchmark runs an application with its ledger on disk, without consensus or
// connections. It measures the cost of reading changes near the newest block and far behind it, the
// memory of idle and stalled subscribers, and the effect of subscribers on block execution.

// ChangefeedConfig configures Changefeeds.
type ChangefeedConfig struct {
	Dir      string      // directory for the store; "" for a temporary one
	Keys     int         // number of rows in the subscribed view
	Batch    int         // number of rows that each block changes
	Progress func(n int) // called with the number of rows just written
}

// Check validates the configuration.
func (c *ChangefeedConfig) Check() error {
	if c.Keys < 1000 || c.Keys > 10_000_000 {
		return fmt.Errorf("%d keys, but there must be 1000 to 10000000", c.Keys)
	}
	if c.Batch < 1 || c.Batch > min(c.Keys, 100_000) {
		return fmt.Errorf("a batch of %d, but it must be 1 to %d", c.Batch, min(c.Keys, 100_000))
	}
	return nil
}

// nearBlocks is the number of blocks that a subscriber near the newest block reads. That many
// versions stay in memory.
const nearBlocks = 50

// changefeedRun is the state of a running changefeed benchmark.
type changefeedRun struct {
	chain
	app    *app.App
	source *changefeed.Source
	cfg    ChangefeedConfig
	rng    *rand.Rand
	figureList
}

// Changefeeds runs the changefeed benchmark.
func Changefeeds(ctx context.Context, cfg ChangefeedConfig) (figures []Figure, err error) {
	if err := cfg.Check(); err != nil {
		return nil, err
	}
	dir, err := os.MkdirTemp(cfg.Dir, "weir-feed-")
	if err != nil {
		return nil, err
	}
	hub := submit.NewHub()
	n := &appNode{dir: dir, cfg: app.Config{
		Domain: domainOf("feedbench"), OnCommit: hub.Committed, Window: 100_000, CacheBytes: 256 << 20,
	}}
	defer func() { err = errors.Join(err, n.close(), os.RemoveAll(dir)) }()
	if err := n.open(); err != nil {
		return nil, err
	}
	r := &changefeedRun{
		chain: chain{nodes: []*appNode{n}, lanes: map[string]lane{}, interval: time.Second},
		app:   n.app, source: changefeed.New(n.app, hub), cfg: cfg, rng: rand.New(rand.NewPCG(1, 2)),
	}
	if err := n.initChain(auth.DefaultParameters()); err != nil {
		return nil, err
	}
	for _, step := range []func(context.Context) error{r.fill, r.changes, r.readers, r.blocks} {
		if err := errors.Join(step(ctx), ctx.Err()); err != nil {
			return nil, err
		}
	}
	return r.figureList, nil
}

// fill creates the view and populates it with all keys.
func (r *changefeedRun) fill(ctx context.Context) error {
	for _, sql := range []string{
		"CREATE STREAM events (k bigint, amount bigint)", "CREATE STREAM idle (k bigint, amount bigint)",
		"CREATE MATERIALIZED VIEW totals AS SELECT k, count(*) AS n, sum(amount) AS total " +
			"FROM events GROUP BY k",
	} {
		if err := r.send(tx.StatementOp(sql)); err != nil {
			return err
		}
		if _, err := r.advance(context.Background()); err != nil {
			return err
		}
	}
	next := int64(0)
	for left := r.cfg.Keys; left > 0 && ctx.Err() == nil; {
		n := min(left, 50_000)
		if _, err := r.write("events", n, func() int64 { next++; return next }); err != nil {
			return err
		}
		left -= n
		r.cfg.Progress(n)
	}
	return nil
}

// change commits a block that changes random rows of the view.
func (r *changefeedRun) change() (time.Duration, error) {
	r.cfg.Progress(r.cfg.Batch)
	return r.write("events", r.cfg.Batch, func() int64 { return 1 + r.rng.Int64N(int64(r.cfg.Keys)) })
}

// open opens a changefeed on all columns of a relation.
func (r *changefeedRun) open(name string, after, upTo int64) (subscribe.Changefeed, error) {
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

// read reads the changes of a range of blocks, and returns the changes per CPU second.
func (r *changefeedRun) read(name string, after, upTo int64) (float64, error) {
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

// changes measures one subscriber near the newest block, and one far behind.
func (r *changefeedRun) changes(context.Context) error {
	from := r.height
	for range nearBlocks {
		if _, err := r.change(); err != nil {
			return err
		}
	}
	if err := r.app.Drain(); err != nil { // a background checkpoint would add to the CPU time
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

// readers measures the memory of idle subscribers, and of one that stalls in the middle of reading.
func (r *changefeedRun) readers(ctx context.Context) error {
	for _, n := range []int{200, 1000} {
		ctx, cancel := context.WithCancel(ctx)
		wait, err := r.subscribe(ctx, "totals", n)
		for i := 0; i < 3 && err == nil; i++ {
			_, err = r.write("idle", 1, func() int64 { return 0 })
		}
		with := memoryInUse()
		cancel()
		wait()
		if err != nil {
			return err
		}
		// Compare with the memory after the subscribers have left. Memory freed by the blocks would
		// distort a comparison with the start.
		r.add(fmt.Sprintf("memory of %d idle readers", n), float64(with-memoryInUse())/(1<<20), "MiB")
	}
	for _, name := range []string{"", "memory of a stopped reader"} { // the first pass warms the cache
		before := settledMemory()
		f, err := r.open("totals", r.height-100, 0)
		if err == nil {
			_, err = f.Next(ctx)
		}
		if err != nil {
			return err
		}
		if name != "" {
			r.add(name, float64(settledMemory()-before)/(1<<20), "MiB")
		}
		runtime.KeepAlive(f)
	}
	return nil
}

// settledMemory waits until memory use stops falling, which it does when a stalled subscriber's
// ledger walk is evicted, and returns it.
func settledMemory() int64 {
	low := memoryInUse()
	for i := range 20 {
		time.Sleep(time.Second)
		now := memoryInUse()
		if i >= 5 && now > low-100_000 {
			break
		}
		low = min(low, now)
	}
	return low
}

// subscribe starts n subscribers that consume all changes of a relation.
func (r *changefeedRun) subscribe(
	ctx context.Context, relation string, n int,
) (done func(), err error) {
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

// memoryInUse returns the live heap and stack memory.
func memoryInUse() int64 {
	var m runtime.MemStats
	runtime.GC()
	runtime.GC()
	runtime.ReadMemStats(&m)
	return int64(m.HeapAlloc + m.StackInuse)
}

// blocks compares block execution times with no subscriber, one active subscriber and many idle
// ones. The cases are interleaved, so that a checkpoint or a busy machine does not affect only one
// of them.
func (r *changefeedRun) blocks(ctx context.Context) error {
	took := map[string][]time.Duration{}
	for range 4 {
		for _, who := range []string{"without readers", "with one reader", "with 1000 idle readers"} {
			ctx, cancel := context.WithCancel(ctx)
			done, err := func() {}, error(nil)
			switch who {
			case "with one reader":
				done, err = r.subscribe(ctx, "totals", 1)
			case "with 1000 idle readers":
				done, err = r.subscribe(ctx, "idle", 1000)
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

// write executes a block with n rows for a stream, and returns how long the block took.
func (r *changefeedRun) write(stream string, n int, next func() int64) (time.Duration, error) {
	for n > 0 {
		part := min(n, 8000)
		n -= part
		key, amount := value.NewVec(value.Of(value.Int8), part), value.NewVec(value.Of(value.Int8), part)
		for range part {
			key.AppendInt(next())
			amount.AppendInt(1)
		}
		if err := r.insert(stream, part, key, amount); err != nil {
			return 0, err
		}
	}
	if _, err := r.advance(context.Background()); err != nil {
		return 0, err
	}
	took := r.nodes[0].took
	return took[len(took)-1], nil
}
