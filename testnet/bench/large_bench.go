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

	"weir/app"
	"weir/app/tx"
	"weir/internal/cputime"
	"weir/stream/value"
)

// FORMER PACKAGE largebench measures a view whose state is larger than the memory that it gets: an
// application with its ledger on disk, without consensus and without connections.
//
//	orders, payments ──► the same blocks ─┬─► a node with a budget ──► restart
//	                                      └─► its twin with all state in memory
//
// The two execute each block one after the other, so their times suffer from the same neighbours,
// and must give the same app hash. The operating system may have the store's files in its cache,
// unless Config.Uncached takes them out.

// LargeConfig says what to measure with.
type LargeConfig struct {
	Dir        string // where the stores go; "": a temporary folder
	StateMiB   int    // the budget
	Times      int    // the state is so many times the budget
	Rate       int    // events a second
	Blocks     int    // that are measured for each kind of traffic
	Checkpoint int    // blocks between two checkpoints
	Alone      bool   // there is no twin
	Start      bool   // only the start is measured, without twin and traffic
	Uncached   bool   // a restart finds no file in the cache of the system; Linux only
	Progress   func(rows int)

	// Each spreads work over processors, as a node does; nil: not.
	Each func(n int, f func(i int))
}

// Bounds of a configuration.
const (
	maxMiB  = 1 << 16 // of the whole state
	minRate = 2 * blocksPerSecond
	maxRate = 2 * batchRows * blocksPerSecond
)

const (
	blocksPerSecond = 20
	blockTime       = time.Second / blocksPerSecond
	batchRows       = 4000
	largeNoteBytes  = 88
	rowMemory       = 120    // what an order takes in the state, about
	recentOrders    = 10_000 // that payments of recent orders are for
)

// Check refuses what cannot be measured.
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

// Rows is how many rows a measurement sends.
func (c *LargeConfig) Rows() int {
	if c.Start {
		return c.orders()
	}
	return c.orders() + len(traffics)*c.Blocks*c.Rate/blocksPerSecond
}

func (c *LargeConfig) orders() int { return (c.StateMiB << 20) / rowMemory * c.Times }

// The view keeps every row of both streams, and has one row itself. Orders are forgotten at once,
// or the disk would have each of them twice.
var definitions = []string{
	"CREATE STREAM orders (id bigint NOT NULL, note bytea NOT NULL) WITH (retention_bytes = '1 MB')",
	"CREATE STREAM payments (id bigint NOT NULL, note bytea NOT NULL)",
	"CREATE MATERIALIZED VIEW paid AS SELECT count(*) AS n " +
		"FROM orders o JOIN payments p ON o.id = p.id AND o.note <> p.note",
}

// traffic is half orders, half payments. Each has its ids among the newest, or anywhere.
type traffic struct {
	name             string
	orders, payments bool // anywhere
}

var traffics = []traffic{
	{"recent keys", false, false},
	{"old keys read", false, true},
	{"old keys written", true, true},
}

// largeRun is one measurement under way.
type largeRun struct {
	largeChain
	cfg   LargeConfig
	bytes *rand.ChaCha8
	rng   *rand.Rand
	next  int64 // id of the next order
	out   []Figure
}

func (r *largeRun) add(name string, value float64, unit string) {
	r.out = append(r.out, Figure{Name: name, Value: value, Unit: unit})
}

// MeasureLarge fills the state, sends each kind of traffic, and restarts the node with the budget.
func MeasureLarge(ctx context.Context, cfg LargeConfig) (figures []Figure, err error) {
	if err := cfg.Check(); err != nil {
		return nil, err
	}
	cfg.Alone = cfg.Alone || cfg.Start
	dir, err := os.MkdirTemp(cfg.Dir, "weir-large-")
	if err != nil {
		return nil, err
	}
	r := &largeRun{
		cfg: cfg, largeChain: largeChain{lanes: map[string]largeLane{}},
		bytes: rand.NewChaCha8([32]byte{}),
	}
	r.rng = rand.New(r.bytes)
	defer func() {
		for _, n := range r.nodes {
			err = errors.Join(err, n.close())
		}
		err = errors.Join(err, os.RemoveAll(dir))
	}()
	for i, budget := range []int{cfg.StateMiB << 20, 0} {
		if budget == 0 && cfg.Alone {
			break
		}
		n := &node{dir: filepath.Join(dir, fmt.Sprint(i)), cfg: app.Config{
			StateBytes: budget, Each: cfg.Each, Now: func() int64 { return time.Now().UnixMicro() },
		}}
		r.nodes = append(r.nodes, n)
		if err := n.open(); err != nil {
			return nil, err
		}
		if err := n.found(cfg.Checkpoint); err != nil {
			return nil, err
		}
	}
	if err := r.fill(ctx); err != nil {
		return nil, err
	}
	if cfg.Start {
		err := r.restart(ctx, "filling")
		return r.out, err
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
	return r.out, nil
}

// rows sends n rows to a stream.
func (r *largeRun) rows(stream string, n int, id func() int64) error {
	ids, notes := value.NewVec(value.Of(value.Int8), n), value.NewVec(value.Of(value.Bytea), n)
	var note [largeNoteBytes]byte
	for range n {
		_, _ = r.bytes.Read(note[:]) // it never fails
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

// fill sends orders until the state has its size, and small blocks until all of it is packed.
func (r *largeRun) fill(ctx context.Context) error {
	used := cputime.Now()
	for _, sql := range definitions {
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

// traffic measures blocks that come at their pace.
func (r *largeRun) traffic(ctx context.Context, t traffic) error {
	order, payment, half := r.newOrder, r.recentOrder, r.cfg.Rate/blocksPerSecond/2
	if t.orders {
		order = r.anyOrder
	}
	if t.payments {
		payment = r.anyOrder
	}
	for _, n := range r.nodes {
		n.took, n.used, n.most = nil, 0, 0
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
		r.add(name+": block p50", largeQuantile(n.took, 0.50), "us")
		r.add(name+": block p99", largeQuantile(n.took, 0.99), "us")
		r.add(name+": processor time", float64(n.used.Microseconds())/events, "us/event")
	}
	r.add(t.name+": chunks read", 1000*float64(n.app.StateUsage().Reads-before.Reads)/events,
		"/1,000 events")
	r.add(t.name+": most state in memory", mib(n.most), "MiB")
	return nil
}

// restart opens the node with the budget again, and executes the blocks above its checkpoint.
func (r *largeRun) restart(ctx context.Context, after string) error {
	n := r.nodes[0]
	want := n.app.Snapshot().AppHash()
	if err := n.close(); err != nil {
		return err
	}
	if r.cfg.Uncached {
		if err := n.forget(); err != nil {
			return fmt.Errorf("emptying the cache of the system: %w", err)
		}
	}
	start, used := time.Now(), cputime.Now()
	if err := n.open(); err != nil {
		return err
	}
	opened, name := time.Now(), "restart after "+after
	r.add(name+": open", largeMs(opened.Sub(start)), "ms")
	r.add(name+": open, processor time", largeMs(cputime.Now()-used), "ms")
	from := n.app.Durable()
	for _, b := range r.since {
		if b.Height <= from {
			continue
		}
		if _, err := n.execute(ctx, b); err != nil {
			return err
		}
	}
	r.add(fmt.Sprintf("%s: %d blocks again", name, r.height-from), largeMs(time.Since(opened)), "ms")
	if n.app.Snapshot().AppHash() != want {
		return errors.New("the restart gave another app hash")
	}
	return nil
}

func mib(bytes int) float64           { return float64(bytes) / (1 << 20) }
func largeMs(d time.Duration) float64 { return float64(d.Microseconds()) / 1000 }

// largeQuantile of durations in microseconds.
func largeQuantile(d []time.Duration, q float64) float64 {
	d = slices.Sorted(slices.Values(d))
	return float64(d[int(q*float64(len(d)-1))].Microseconds())
}
