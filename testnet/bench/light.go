package bench

import (
	"context"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"weir/client"
	"weir/internal/term"
	"weir/node/setup"
	"weir/testnet"
)

// LightConfig configures Light.
type LightConfig struct {
	Rows   int       // rows in the table
	Panels int       // range queries that are repeated every second, like dashboard panels
	Runs   int       // light nodes to start, one after another
	Weir   string    // path of the weir executable
	Out    io.Writer // receives a progress bar
}

// Bounds of a LightConfig, and the size of each run.
const (
	MaxLightRows = 1_000_000
	MaxPanels    = 100
	MaxRuns      = 1000

	panelRows   = 100
	panelRounds = 2 // seconds during which the panels follow changes
	fromNode    = 100
	fromCopy    = 500
)

// Check validates the configuration.
func (c *LightConfig) Check() error {
	switch {
	case c.Panels < 1 || c.Panels > MaxPanels:
		return fmt.Errorf("%d panels, but there must be 1 to %d", c.Panels, MaxPanels)
	case c.Rows < c.Panels*panelRows || c.Rows > MaxLightRows:
		return fmt.Errorf("%d rows, but there must be %d for each panel, and up to %d", c.Rows,
			panelRows, MaxLightRows)
	case c.Runs < 1 || c.Runs > MaxRuns:
		return fmt.Errorf("%d runs, but there must be 1 to %d", c.Runs, MaxRuns)
	}
	return nil
}

// Spread summarises the distribution of repeated measurements.
type Spread struct {
	Name    string  `json:"name"`
	Least   float64 `json:"least"`
	P50     float64 `json:"p50"`
	P99     float64 `json:"p99"`
	Unit    string  `json:"unit"`
	Samples int     `json:"samples"`
}

// lightBench is the state of a running light node benchmark.
type lightBench struct {
	LightConfig
	signer  *client.Signer
	genesis string
	proxy   *countingProxy
	bar     *term.Progress
	changes int // number of updates so far to one row of each panel

	first, far, near, follow, anew, kept []float64 // samples; see spreads
}

// Light measures light nodes against a temporary single-node network on this machine.
func Light(ctx context.Context, cfg LightConfig) (all []Spread, err error) {
	if err := cfg.Check(); err != nil {
		return nil, err
	}
	err = temporary(1, cfg.Weir, testnet.Deployment{}, func(net *testnet.Network) error {
		if err := start(ctx, net); err != nil {
			return err
		}
		b := &lightBench{LightConfig: cfg, genesis: net.Genesis()}
		if b.proxy, err = newCountingProxy(strings.TrimPrefix(net.Nodes[0].HTTP(),
			"http://")); err != nil {
			return err
		}
		defer b.proxy.Close()
		c, err := client.New(net.URLs()...)
		if err != nil {
			return err
		}
		defer c.Close()
		key, err := client.HomeKeys(net.Dir).Load(setup.OwnerKey)
		if err != nil {
			return err
		}
		if b.signer, err = c.NewSigner(ctx, key, setup.OwnerRole); err != nil {
			return err
		}
		if err := b.fill(ctx); err != nil {
			return err
		}
		if err := b.measure(ctx); err != nil {
			return err
		}
		all = b.spreads()
		return nil
	})
	return all, err
}

// fill creates and populates the table.
func (b *lightBench) fill(ctx context.Context) error {
	_, err := b.signer.Exec(ctx, "CREATE TABLE bench (id bigint PRIMARY KEY, note text, n bigint)")
	if err != nil {
		return err
	}
	bar := term.NewProgress(b.Out, "rows", uint64(b.Rows))
	defer bar.Finish()
	for from := 1; from <= b.Rows; {
		to := min(from+9999, b.Rows)
		_, err := b.signer.Exec(ctx, fmt.Sprintf("INSERT INTO bench SELECT g, "+
			"'the reading of the electricity meter, number ' || g, 0 "+
			"FROM generate_series(%d, %d) g", from, to))
		if err != nil {
			return err
		}
		bar.Add(uint64(to - from + 1))
		from = to + 1
	}
	return nil
}

func (b *lightBench) measure(ctx context.Context) error {
	each := 1 + fromNode + fromCopy + b.Panels*(1+panelRounds) + 1
	b.bar = term.NewProgress(b.Out, "answers", uint64(b.Runs*each))
	defer b.bar.Finish()
	args := []string{"--trust", b.genesis, "--node", "http://" + b.proxy.Addr().String()}
	for range b.Runs {
		if err := withLight(ctx, b.Weir, args, func(n *lightNode) error {
			if err := b.byKey(ctx, n); err != nil {
				return err
			}
			return b.panels(ctx, n)
		}); err != nil {
			return err
		}
		if err := withLight(ctx, b.Weir, append(args, "--replicate", "bench"), func(n *lightNode) error {
			return b.keep(ctx, n)
		}); err != nil {
			return err
		}
	}
	return nil
}

// byKey measures point lookups: the first one, lookups of rows that the light node has not cached,
// and repeated lookups of one row.
func (b *lightBench) byKey(ctx context.Context, n *lightNode) error {
	ask := func(id int) error {
		var note string
		err := n.sql.QueryRow(ctx, "SELECT note FROM bench WHERE id = $1", id).Scan(&note)
		if err == nil && !strings.HasSuffix(note, fmt.Sprint(" ", id)) {
			err = fmt.Errorf("row %d is %q", id, note)
		}
		b.bar.Add(1)
		return err
	}
	if err := ask(b.Rows); err != nil {
		return err
	}
	b.first = append(b.first, ms(time.Since(n.began)))
	for i := range fromNode + fromCopy {
		id, to := 1+i*b.Rows/fromNode, &b.far
		if i >= fromNode {
			id, to = 1, &b.near
		}
		began := time.Now()
		if err := ask(id); err != nil {
			return err
		}
		*to = append(*to, ms(time.Since(began)))
	}
	return nil
}

// panels reads all panels once a second, after changing one row in each. In the first round, the
// rows are not cached yet.
func (b *lightBench) panels(ctx context.Context, n *lightNode) error {
	for round := range 1 + panelRounds {
		next, before := time.After(time.Second), b.proxy.bytes.Load()
		r, err := b.signer.Exec(ctx, b.change())
		if err != nil {
			return err
		}
		b.changes++
		if err := n.reach(ctx, r.Height); err != nil {
			return err
		}
		for p := range b.Panels {
			if err := b.panel(ctx, n, p); err != nil {
				return err
			}
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-next:
		}
		to := &b.follow
		if round == 0 {
			to = &b.anew
		}
		*to = append(*to, float64(b.proxy.bytes.Load()-before)/1000)
	}
	return nil
}

// from returns the key of the first row of a panel.
func (b *lightBench) from(panel int) int { return 1 + panel*(b.Rows/b.Panels) }

// change returns an upsert of the middle row of each panel. An UPDATE of these keys would scan the
// entire table.
func (b *lightBench) change() string {
	rows := make([]string, b.Panels)
	for p := range rows {
		rows[p] = fmt.Sprintf("(%d, '', 0)", b.from(p)+panelRows/2)
	}
	return "INSERT INTO bench VALUES " + strings.Join(rows, ", ") +
		" ON CONFLICT (id) DO UPDATE SET n = bench.n + 1"
}

// panel reads the rows of one panel, and checks that they include the latest change.
func (b *lightBench) panel(ctx context.Context, n *lightNode, p int) error {
	from := b.from(p)
	rows, err := n.sql.Query(ctx, "SELECT id, note, n FROM bench WHERE id BETWEEN $1 AND $2", from,
		from+panelRows-1)
	if err != nil {
		return err
	}
	defer rows.Close()
	count, changes := 0, 0
	for rows.Next() {
		var changed int
		if err := rows.Scan(nil, nil, &changed); err != nil {
			return err
		}
		count, changes = count+1, changes+changed
	}
	if rows.Err() == nil && (count != panelRows || changes != b.changes) {
		return fmt.Errorf("panel %d has %d rows with %d changes, not %d with %d", p, count, changes,
			panelRows, b.changes)
	}
	b.bar.Add(1)
	return rows.Err()
}

// keep waits until the light node has a replica of the table, and reads it.
func (b *lightBench) keep(ctx context.Context, n *lightNode) error {
	// An earlier query would fetch the rows a second time. The replica's file gets its final name once
	// it is complete.
	if err := poll(ctx, func() (bool, error) {
		files, err := filepath.Glob(filepath.Join(n.home, "light", "*", "keep", "*"))
		return slices.ContainsFunc(files, func(name string) bool {
			return !strings.HasSuffix(name, ".new")
		}), err
	}); err != nil {
		return fmt.Errorf("wait for the copy of all rows: %w", err)
	}
	var rows, changes int
	err := n.sql.QueryRow(ctx, "SELECT count(*), sum(n) FROM bench").Scan(&rows, &changes)
	if err != nil {
		return err
	}
	if rows != b.Rows || changes != b.changes*b.Panels {
		return fmt.Errorf("the copy has %d rows with %d changes, not %d with %d", rows, changes, b.Rows,
			b.changes*b.Panels)
	}
	b.kept = append(b.kept, ms(time.Since(n.began)))
	b.bar.Add(1)
	return nil
}

func (b *lightBench) spreads() []Spread {
	panels := fmt.Sprintf("%d panels of %d rows each second, ", b.Panels, panelRows)
	return []Spread{
		spread("first verified answer after the start", "ms", b.first),
		spread("one row by its key, from the node", "ms", b.far),
		spread("one row by its key, from a copy", "ms", b.near),
		spread(panels+"one changed in each", "kB", b.follow),
		spread(panels+"fetched anew", "kB", b.anew),
		spread("a copy of all rows, from the start until it answers", "ms", b.kept),
	}
}

func spread(name, unit string, samples []float64) Spread {
	slices.Sort(samples)
	return Spread{
		Name: name, Unit: unit, Samples: len(samples), Least: samples[0],
		P50: quantile(samples, 0.50), P99: quantile(samples, 0.99),
	}
}
