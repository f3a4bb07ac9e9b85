package bench

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"time"

	abci "github.com/cometbft/cometbft/abci/types"

	"weir/app"
	"weir/app/auth"
	"weir/app/tx"
	"weir/internal/cputime"
	"weir/stream/value"
)

// The large-state benchmark measures a view whose operator state exceeds the buffer pool. It runs
// an application with its ledger on disk, without consensus or connections.
//
//	orders, payments ──► the same blocks ─┬─► a node with a memory limit ──► restart
//	                                      └─► its twin with all state in memory
//
// The two nodes execute each block in turn, so other load on the machine affects both equally, and
// they must compute the same app hash. The operating system may cache the store's files unless
// LargeConfig.Uncached is set.

// LargeConfig configures LargeState.
type LargeConfig struct {
	Dir        string // directory for the stores; "" for a temporary one
	StateMiB   int    // size of the buffer pool
	Times      int    // size of the state, as a multiple of StateMiB
	Rate       int    // events per second
	Blocks     int    // blocks measured for each kind of traffic
	Checkpoint int    // blocks between two checkpoints
	Alone      bool   // run without the twin
	Start      bool   // measure only the restart, without twin or traffic
	Uncached   bool   // evict the files from the OS cache before a restart; Linux only
	Progress   func(rows int)

	// Each runs work in parallel, as a node does. If nil, work runs sequentially.
	Each func(n int, f func(i int))
}

// Bounds of a LargeConfig.
const (
	maxMiB  = 1 << 16 // total state
	minRate = 2 * blocksPerSecond
	maxRate = 2 * batchRows * blocksPerSecond
)

const (
	blocksPerSecond = 20
	blockTime       = time.Second / blocksPerSecond
	batchRows       = 4000
	largeNoteBytes  = 88
	rowMemory       = 120    // approximate bytes of state per order
	recentOrders    = 10_000 // number of orders that count as recent
)

// Check validates the configuration.
func (c *LargeConfig) Check() error {
	switch {
	case c.StateMiB < 1 || c.Times < 1 || c.StateMiB > maxMiB/c.Times:
		return fmt.Errorf("a state of %d times %d MiB, but it must be 1 to %d MiB", c.Times, c.StateMiB,
			maxMiB)
	case c.Rate < minRate || c.Rate > maxRate:
		return fmt.Errorf("%d events a second, but there must be %d to %d", c.Rate, minRate, maxRate)
	case c.Blocks < 1 || c.Checkpoint < 1:
		return errors.New("blocks and checkpoint must be at least 1")
	}
	return nil
}

// Rows returns the number of rows that the benchmark sends.
func (c *LargeConfig) Rows() int {
	if c.Start {
		return c.orders()
	}
	return c.orders() + len(traffics)*c.Blocks*c.Rate/blocksPerSecond
}

func (c *LargeConfig) orders() int { return (c.StateMiB << 20) / rowMemory * c.Times }

// largeDDL creates a one-row view whose join keeps every row of both streams as state. The stream
// of orders has a short retention, or each order would be on disk twice.
var largeDDL = []string{
	"CREATE STREAM orders (id bigint NOT NULL, note bytea NOT NULL) WITH (retention_bytes = '1 MB')",
	"CREATE STREAM payments (id bigint NOT NULL, note bytea NOT NULL)",
	"CREATE MATERIALIZED VIEW paid AS SELECT count(*) AS n " +
		"FROM orders o JOIN payments p ON o.id = p.id AND o.note <> p.note",
}

// traffic is a workload of half orders and half payments. The ids of each are either recent or
// uniformly random.
type traffic struct {
	name             string
	orders, payments bool // use uniformly random ids
}

var traffics = []traffic{
	{"recent keys", false, false},
	{"old keys read", false, true},
	{"old keys written", true, true},
}

// largeRun is the state of a running large-state benchmark.
type largeRun struct {
	chain
	cfg   LargeConfig
	bytes *rand.ChaCha8
	rng   *rand.Rand
	next  int64 // id of the next order
	figureList
	// since holds the blocks after the first node's last durable checkpoint.
	since []*abci.RequestFinalizeBlock
}

// block executes the next block, and keeps it until a restart no longer needs it.
func (r *largeRun) block(ctx context.Context) error {
	b, err := r.advance(ctx)
	if err != nil {
		return err
	}
	r.since = append(r.since, b)
	for len(r.since) > 0 && r.since[0].Height <= r.nodes[0].app.Durable() {
		r.since[0], r.since = nil, r.since[1:]
	}
	return nil
}

// LargeState fills the state, sends each kind of traffic, and restarts the node that has the memory
// limit.
func LargeState(ctx context.Context, cfg LargeConfig) (figures []Figure, err error) {
	if err := cfg.Check(); err != nil {
		return nil, err
	}
	cfg.Alone = cfg.Alone || cfg.Start
	dir, err := os.MkdirTemp(cfg.Dir, "weir-large-")
	if err != nil {
		return nil, err
	}
	r := &largeRun{
		cfg: cfg, chain: chain{lanes: map[string]lane{}, interval: blockTime},
		bytes: rand.NewChaCha8([32]byte{}),
	}
	r.rng = rand.New(r.bytes)
	defer func() {
		for _, n := range r.nodes {
			err = errors.Join(err, n.close())
		}
		err = errors.Join(err, os.RemoveAll(dir))
	}()
	params := auth.DefaultParameters()
	params.CheckpointBlocks = uint64(cfg.Checkpoint)
	params.ViewEntries = 2 * (maxMiB << 20) / rowMemory // the default allows only 22 GiB
	for i, budget := range []int{cfg.StateMiB << 20, 0} {
		if budget == 0 && cfg.Alone {
			break
		}
		n := &appNode{dir: filepath.Join(dir, fmt.Sprint(i)), cfg: app.Config{
			StateBytes: budget, Each: cfg.Each, Now: func() int64 { return time.Now().UnixMicro() },
			// The page cache is small, so that it does not hide reads of operator state.
			Domain: domainOf("largebench"), CacheBytes: 16 << 20,
		}}
		r.nodes = append(r.nodes, n)
		if err := n.open(); err != nil {
			return nil, err
		}
		if err := n.initChain(params); err != nil {
			return nil, err
		}
	}
	if err := r.fill(ctx); err != nil {
		return nil, err
	}
	if cfg.Start {
		err := r.restart(ctx, "filling")
		return r.figureList, err
	}
	for i, t := range traffics {
		if err := r.traffic(ctx, t); err != nil {
			return nil, err
		}
		if i == 0 || i == len(traffics)-1 {
			if err := r.restart(ctx, t.name); err != nil {
				return nil, err
			}
		}
	}
	return r.figureList, nil
}

// rows sends n rows to a stream.
func (r *largeRun) rows(stream string, n int, id func() int64) error {
	ids, notes := value.NewVec(value.Of(value.Int8), n), value.NewVec(value.Of(value.Bytea), n)
	var note [largeNoteBytes]byte
	for range n {
		_, _ = r.bytes.Read(note[:]) // never fails
		ids.AppendInt(id())
		notes.AppendBytes(note[:])
	}
	r.cfg.Progress(n)
	return r.insert(stream, n, ids, notes)
}

func (r *largeRun) newOrder() int64 {
	r.next++
	return r.next - 1
}

func (r *largeRun) anyOrder() int64 { return r.rng.Int64N(r.next) }
func (r *largeRun) recentOrder() int64 {
	return r.next - 1 - r.rng.Int64N(min(r.next, recentOrders))
}

// fill sends orders until the state has the configured size, and then small blocks until a
// checkpoint covers all of it.
func (r *largeRun) fill(ctx context.Context) error {
	used := cputime.Now()
	for _, sql := range largeDDL {
		if err := errors.Join(r.send(tx.StatementOp(sql)), r.block(ctx)); err != nil {
			return err
		}
	}
	for left := r.cfg.orders(); left > 0; left -= batchRows {
		if err := r.rows("orders", min(left, batchRows), r.newOrder); err != nil {
			return err
		}
		if err := r.block(ctx); err != nil {
			return err
		}
	}
	n := r.nodes[0].app
	for filled := uint64(r.height); n.Ledger().Checkpointed() < filled; {
		if err := errors.Join(r.rows("orders", 1, r.newOrder), r.block(ctx)); err != nil {
			return err
		}
	}
	for _, n := range r.nodes {
		if err := n.app.Ledger().Wait(); err != nil {
			return err
		}
	}
	if err := r.block(ctx); err != nil {
		return err
	}
	u := n.StateUsage()
	r.add("state", mib(u.Memory+u.Disk), "MiB")
	r.add("state in memory", mib(u.Memory), "MiB")
	r.add("filling: processor time", (cputime.Now() - used).Seconds(), "s")
	disk, err := r.nodes[0].kv.Totals()
	if err != nil {
		return err
	}
	r.add("store", mib(int(disk.Disk)), "MiB")
	if r.cfg.Alone {
		var m runtime.MemStats
		runtime.GC()
		runtime.ReadMemStats(&m)
		r.add("heap of the process", mib(int(m.HeapAlloc)), "MiB")
	}
	return nil
}

// traffic measures blocks that arrive at a fixed rate.
func (r *largeRun) traffic(ctx context.Context, t traffic) error {
	order, payment, half := r.newOrder, r.recentOrder, r.cfg.Rate/blocksPerSecond/2
	if t.orders {
		order = r.anyOrder
	}
	if t.payments {
		payment = r.anyOrder
	}
	for _, n := range r.nodes {
		n.took, n.used, n.peak = nil, 0, 0
	}
	n := r.nodes[0]
	before, start := n.app.StateUsage(), time.Now()
	for i := range r.cfg.Blocks {
		time.Sleep(time.Until(start.Add(time.Duration(i) * blockTime)))
		err := errors.Join(r.rows("orders", half, order), r.rows("payments", half, payment))
		if err = errors.Join(err, r.block(ctx)); err != nil {
			return err
		}
	}
	events := float64(2 * half * r.cfg.Blocks)
	for i, n := range r.nodes {
		name := t.name + []string{"", ", all in memory"}[i]
		r.add(name+": block p50", quantileMicros(n.took, 0.50), "us")
		r.add(name+": block p99", quantileMicros(n.took, 0.99), "us")
		r.add(name+": processor time", float64(n.used.Microseconds())/events, "us/event")
	}
	r.add(t.name+": chunks read", 1000*float64(n.app.StateUsage().Reads-before.Reads)/events,
		"/1,000 events")
	r.add(t.name+": most state in memory", mib(n.peak), "MiB")
	return nil
}

// restart reopens the node that has the memory limit, and replays the blocks after its checkpoint.
func (r *largeRun) restart(ctx context.Context, after string) error {
	n := r.nodes[0]
	want := n.app.Snapshot().AppHash()
	if err := n.close(); err != nil {
		return err
	}
	if r.cfg.Uncached {
		if err := n.evictFiles(); err != nil {
			return fmt.Errorf("evict files from the OS cache: %w", err)
		}
	}
	start, used := time.Now(), cputime.Now()
	if err := n.open(); err != nil {
		return err
	}
	opened, name := time.Now(), "restart after "+after
	r.add(name+": open", ms(opened.Sub(start)), "ms")
	r.add(name+": open, processor time", ms(cputime.Now()-used), "ms")
	from := n.app.Durable()
	for _, b := range r.since {
		if b.Height <= from {
			continue
		}
		if _, err := n.execute(ctx, b); err != nil {
			return err
		}
	}
	r.add(fmt.Sprintf("%s: %d blocks again", name, r.height-from), ms(time.Since(opened)), "ms")
	if n.app.Snapshot().AppHash() != want {
		return errors.New("the app hash differs after the restart")
	}
	return nil
}

func mib(bytes int) float64 { return float64(bytes) / (1 << 20) }

// quantileMicros returns a quantile of the durations, in microseconds.
func quantileMicros(d []time.Duration, q float64) float64 {
	d = slices.Sorted(slices.Values(d))
	return float64(d[int(q*float64(len(d)-1))].Microseconds())
}
