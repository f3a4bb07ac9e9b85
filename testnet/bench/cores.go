package bench

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"runtime"
	"slices"
	"time"

	abci "github.com/cometbft/cometbft/abci/types"

	"weir/app"
	"weir/app/auth"
	"weir/app/tx"
	"weir/internal/cputime"
	"weir/internal/stages"
	"weir/node/config"
	"weir/protocol"
	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/row"
	"weir/stream/value"
	"weir/testnet/nexmark"
)

// CoresConfig configures Cores.
type CoresConfig struct {
	Cores     int
	Events    int      // for one view; see workload
	Workloads []string // Nexmark queries, "all" or "table"

	// Each runs work in parallel, as a node does.
	Each func(n int, f func(i int))
}

const (
	coresBlockRows = 10_000
	allViewsRows   = 5000 // about what back-pressure allows a block with all views
	coresBatchRows = 2500
	coresRounds    = 2
)

// computedCores are the numbers of cores for which Cores computes the speed-up.
var computedCores = []int{4, 8, 32}

// Check validates the configuration.
func (c *CoresConfig) Check() error {
	if c.Cores < 2 {
		return fmt.Errorf("%d cores, but there must be at least 2", c.Cores)
	}
	for _, name := range c.Workloads {
		if _, err := c.workload(name); err != nil {
			return fmt.Errorf("%w, all and table", err)
		}
	}
	return nil
}

// blockLoad is a schema and a sequence of blocks.
type blockLoad struct {
	statements []string
	rows       int // in a block
	// The first warm blocks are not measured.
	warm, blocks int
	// send sends n rows from the one with a number on.
	send func(c *chain, from, n int) error
}

func (c *CoresConfig) workload(name string) (w blockLoad, err error) {
	queries, events := nexmark.Queries(), c.Events
	switch w.rows = coresBlockRows; name {
	case "table":
		return tableWorkload(events), nil
	case "all":
		w.rows, events = allViewsRows, events/5
	default:
		if queries, err = nexmark.Named([]string{name}); err != nil {
			return w, err
		}
	}
	w.statements, w.warm, w.blocks = nexmarkStatements(queries), 1, max(1, events/w.rows)
	g := nexmark.New(nexmark.Config{Seed: 1})
	w.send = func(c *chain, _, n int) (err error) {
		next, streams := g.Next(n), []string{"person", "auction", "bid"}
		for i, rows := range []*batch.Batch{next.Persons, next.Auctions, next.Bids} {
			var s tx.Spec
			s.SetRows(protocol.Rules{}, rows.Cols[:len(rows.Cols)-catalog.NumHidden], rows.Len)
			err = errors.Join(err, c.sendBatch(tx.AppendOp, streams[i], rows.Len, s))
		}
		return err
	}
	return w, nil
}

// tableWorkload fills a table with even keys, and then upserts random keys, of which half exist.
func tableWorkload(rows int) blockLoad {
	w := blockLoad{
		statements: []string{"CREATE TABLE t (id bigint PRIMARY KEY, note bytea NOT NULL)"},
		rows:       coresBlockRows, warm: max(1, rows/coresBlockRows),
	}
	w.blocks, rows = max(1, w.warm/3), w.warm*w.rows
	random := rand.NewChaCha8([32]byte{})
	keys := rand.New(random)
	w.send = func(c *chain, from, n int) error {
		ids, notes := value.NewVec(value.Of(value.Int8), n), value.NewVec(value.Of(value.Bytea), n)
		var note [largeNoteBytes]byte
		for i := from; i < from+n; i++ {
			if i < rows {
				ids.AppendInt(2 * int64(i))
			} else {
				ids.AppendInt(keys.Int64N(2 * int64(rows)))
			}
			_, _ = random.Read(note[:]) // never fails
			notes.AppendBytes(note[:])
		}
		ops := slices.Repeat([]row.Op{row.OpUpsert}, n)
		payload := row.EncodeChanges(ops, []*value.Vec{ids, notes}, n)
		return c.sendBatch(tx.ChangeOp, "t", n, tx.Spec{Payload: payload})
	}
	return w
}

// Cores executes the same blocks on one core and on several, without consensus, and reports how
// much faster that is. It sets GOMAXPROCS, so nothing else should run in the process.
func Cores(ctx context.Context, cfg CoresConfig) ([]Figure, error) {
	var out figureList
	for _, name := range cfg.Workloads {
		one, many, err := cfg.compare(ctx, name)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", name, err)
		}
		on := fmt.Sprintf("%d cores", cfg.Cores)
		out.add(name+": one core", one.perRow(one.took), "us/row")
		out.add(name+": "+on, many.perRow(many.took), "us/row")
		out.add(name+": "+on+", processor time", many.perRow(many.used), "us/row")
		out.add(name+": speed-up on "+on, one.took.Seconds()/many.took.Seconds(), "times")
		out.add(name+": "+on+", starting checkpoints", many.perRow(many.stalled()), "us/row")
		one.describe(name, &out)
	}
	return out, nil
}

// compare returns the fastest runs of a workload on one core and on several. They alternate,
// because the speed of a machine varies, and the first pays for the growth of the heap.
func (c *CoresConfig) compare(ctx context.Context, name string) (one, many *coresRun, err error) {
	var best [2]*coresRun
	for i := range 2 * coresRounds {
		w, err := c.workload(name)
		r := new(coresRun)
		if err == nil {
			err = r.run(ctx, w, []int{1, c.Cores}[i%2], c.Each)
		}
		if err != nil {
			return nil, nil, err
		}
		if i > 0 && !bytes.Equal(r.appHash, best[0].appHash) {
			return nil, nil, errors.New("the app hash depends on the number of cores")
		}
		if best[i%2] == nil || r.took < best[i%2].took {
			best[i%2] = r
		}
	}
	return best[0], best[1], nil
}

// coresRun is the execution of a workload on some number of cores.
type coresRun struct {
	rows       int           // of the measured blocks
	took, used time.Duration // elapsed and processor time
	times      []stages.Times
	appHash    []byte
}

func (r *coresRun) perRow(d time.Duration) float64 { return 1e6 * d.Seconds() / float64(r.rows) }

// stalled returns the time that blocks took to start checkpoints and to wait for earlier ones.
func (r *coresRun) stalled() (d time.Duration) {
	for i := range r.times {
		d += time.Duration(r.times[i].Path[stages.Checkpoint])
	}
	return d
}

func (r *coresRun) run(
	ctx context.Context, w blockLoad, cores int, each func(int, func(int)),
) (err error) {
	dir, err := os.MkdirTemp("", "weir-cores-")
	if err != nil {
		return err
	}
	born, settings := time.Now(), config.DefaultLedger()
	n := &appNode{dir: dir, cfg: app.Config{
		Domain: domainOf("coresbench"), Window: settings.HistoryBlocks,
		CacheBytes: settings.CacheMiB << 20, Each: each,
		Clock:   func() int64 { return int64(time.Since(born)) },
		OnTimed: func(t *stages.Times) { r.times = append(r.times, *t) },
	}}
	defer func() { err = errors.Join(err, n.close(), os.RemoveAll(dir)) }()
	if err := n.open(); err != nil {
		return err
	}
	blocks, err := w.prepare(ctx, n)
	if err != nil {
		return err
	}
	runtime.GC()
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(cores))
	r.times, r.rows = nil, w.blocks*w.rows
	start, used := time.Now(), cputime.Now()
	for _, b := range blocks {
		if r.appHash, err = n.execute(ctx, b); err != nil {
			return err
		}
	}
	r.took, r.used = time.Since(start), cputime.Now()-used
	s := n.app.Snapshot()
	for _, def := range s.Catalog.All() { // a suspended view would have cost nothing
		if st, ok := s.Status(def.ID); ok && st.State != catalog.Live {
			return fmt.Errorf("view %s is not live", def.Name)
		}
	}
	return nil
}

// prepare executes the statements and the warm blocks, and returns the other blocks.
func (w *blockLoad) prepare(ctx context.Context, n *appNode) (
	blocks []*abci.RequestFinalizeBlock, err error,
) {
	c := &chain{nodes: []*appNode{n}, lanes: map[string]lane{}, interval: blockTime}
	if err := n.initChain(auth.DefaultParameters()); err != nil {
		return nil, err
	}
	for _, sql := range w.statements {
		if err = c.send(tx.StatementOp(sql)); err == nil {
			_, err = c.advance(ctx)
		}
		if err != nil {
			return nil, err
		}
	}
	for i := range w.warm + w.blocks {
		for at := 0; at < w.rows && err == nil; at += coresBatchRows {
			err = w.send(c, i*w.rows+at, coresBatchRows)
		}
		if b := c.next(); i >= w.warm {
			blocks = append(blocks, b)
		} else if err == nil {
			_, err = n.execute(ctx, b)
		}
	}
	return blocks, errors.Join(err, n.app.Ledger().Wait())
}

// describe reports the stages of a run on one core. Each is the median over the blocks, because the
// garbage collector and the checkpoints interrupt some of them.
func (r *coresRun) describe(name string, out *figureList) {
	median := func(of func(*stages.Times) int64) int64 {
		var all []int64
		for i := range r.times {
			all = append(all, of(&r.times[i]))
		}
		slices.Sort(all)
		return all[len(all)/2]
	}
	var m stages.Times
	for s := range stages.Count {
		m.Work[s] = median(func(t *stages.Times) int64 { return t.Work[s] })
		m.Path[s] = median(func(t *stages.Times) int64 { return t.Path[s] })
		m.Serial[s] = median(func(t *stages.Times) int64 { return t.Serial[s] })
		if s != stages.Checkpoint { // which few blocks have
			stage := fmt.Sprintf("%s: %v", name, s)
			out.add(stage+", work", ms(time.Duration(m.Work[s])), "ms/block")
			out.add(stage+", critical path", ms(time.Duration(m.Path[s])), "ms/block")
		}
	}
	work := float64(m.Work.Total())
	out.add(name+": serial share", 100*float64(m.Serial.Total())/work, "%")
	out.add(name+": critical path", 100*float64(m.Path.Total())/work, "%")
	for _, cores := range computedCores {
		out.add(fmt.Sprintf("%s: computed speed-up on %d cores", name, cores), m.SpeedUp(cores), "times")
	}
}
