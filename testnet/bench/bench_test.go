package bench

import (
	"testing"
	"time"

	"weir/client"
	"weir/client/api"
	"weir/node/nodetest"
)

// served starts a node, and returns a configuration that measures it.
func served(t *testing.T) Config {
	key, err := client.GenerateKey("bench")
	if err != nil {
		t.Fatal(err)
	}
	n := nodetest.Start(t, nodetest.Signs(key.Private))
	return Config{
		Nodes: []string{n.URL()}, Key: key, Role: "weir", Phase: MinPhase, Writers: 2, Batch: 10,
	}
}

// rowsOf returns the number of rows that some writers have committed to the benchmark's streams.
func rowsOf(t *testing.T, cfg Config, writers ...string) (rows int) {
	c, err := client.New(cfg.Nodes...)
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	streams, err := c.Query(t.Context(),
		`SELECT relname FROM pg_class WHERE relname ~ '^bench_\d+(`+viewed+`)?$'`)
	if err != nil {
		t.Fatal(err)
	}
	for _, stream := range streams.Rows {
		for _, w := range writers {
			lane, err := c.Lane(t.Context(), api.LaneID{Role: cfg.Role, Writer: w, Relation: *stream[0]})
			if err != nil {
				t.Fatal(err)
			}
			rows += int(lane.LastSeq)
		}
	}
	return rows
}

// TestSteadyKeepsItsRate has ten batches due in each part: no more may be sent.
func TestSteadyKeepsItsRate(t *testing.T) {
	cfg := served(t)
	cfg.Phase, cfg.Rate = time.Second, 1000
	told := 0
	parts, err := Steady(t.Context(), cfg, false, func() { told++ })
	if err != nil || len(parts) != SteadyParts || told != SteadyParts {
		t.Fatal(parts, told, err)
	}
	sent := rowsOf(t, cfg, "bench-0", "bench-1")
	if sent == 0 || sent > cfg.Rate || parts[SteadyParts-1].Seconds < 1 {
		t.Errorf("%d rows were sent in %.1f s", sent, parts[SteadyParts-1].Seconds)
	}
}

func TestNetwork(t *testing.T) {
	cfg := served(t)
	figures, err := Network(t.Context(), cfg)
	if err != nil || len(figures) != 14 {
		t.Fatal(figures, err)
	}
	sent := float64(rowsOf(t, cfg, "bench-0", "bench-1"))
	for _, f := range figures {
		t.Logf("%s: %.1f %s", f.Name, f.Value, f.Unit)
		if f.Name == "throughput" && (f.Value <= 0 || f.Value > sent/MinPhase.Seconds()) {
			t.Errorf("%.0f events/s, but %.0f rows are in", f.Value, sent)
		}
		if f.Name == "commit latency p50" && f.Value <= 0 {
			t.Errorf("latency of %f ms", f.Value)
		}
	}
	if rowsOf(t, cfg, "bench-latency") == 0 {
		t.Error("the latency phase wrote nothing")
	}
}

func TestMedians(t *testing.T) {
	got := MediansOf([][]Figure{{{"a", 9, "s"}}, {{"a", 1, "s"}}, {{"a", 2, "s"}}, {{"a", 4, "s"}}})
	if want := (Median{Figure{"a", 3, "s"}, 1, 9}); len(got) != 1 || got[0] != want {
		t.Errorf("%v, want %v", got, want)
	}
}

// Batches of bids have as many rows as are asked for, with all columns of Nexmark's.
func TestBids(t *testing.T) {
	next := bids.source(0, nil)
	for _, n := range []int{1, 46, 47, 8192} {
		if cols := next(n); len(cols) != 7 || cols[4].Len() != n || len(cols[4].Text(0)) < 30 {
			t.Errorf("%d rows: %d columns of %d", n, len(cols), cols[0].Len())
		}
	}
}

func TestQuantile(t *testing.T) {
	hundred := make([]time.Duration, 100)
	for i := range hundred {
		hundred[i] = time.Duration(i + 1)
	}
	for _, c := range []struct {
		of   []time.Duration
		q    float64
		want time.Duration
	}{
		{hundred, 0.5, 50},
		{hundred, 0.99, 99},
		{hundred, 1, 100},
		{hundred[:1], 0.99, 1},
		{hundred[:2], 0.5, 1},
		{nil, 0.5, 0},
	} {
		if got := quantile(c.of, c.q); got != c.want {
			t.Errorf("%v of %d: got %d, want %d", c.q, len(c.of), got, c.want)
		}
	}
}

func TestConfigLimits(t *testing.T) {
	good := Config{Phase: time.Second, Writers: 1, Batch: 1}
	for _, c := range []struct {
		name string
		edit func(*Config)
		ok   bool
	}{
		{"good", func(*Config) {}, true},
		{"MinPhase", func(c *Config) { c.Phase = MinPhase }, true},
		{"MinPhase-1", func(c *Config) { c.Phase = MinPhase - 1 }, false},
		{"MaxPhase", func(c *Config) { c.Phase = MaxPhase }, true},
		{"MaxPhase+1", func(c *Config) { c.Phase = MaxPhase + 1 }, false},
		{"no writer", func(c *Config) { c.Writers = 0 }, false},
		{"MaxWriters", func(c *Config) { c.Writers = MaxWriters }, true},
		{"MaxWriters+1", func(c *Config) { c.Writers = MaxWriters + 1 }, false},
		{"MaxBatchRows", func(c *Config) { c.Batch = 8192 }, true},
		{"MaxBatchRows+1", func(c *Config) { c.Batch = 8193 }, false},
	} {
		cfg := good
		c.edit(&cfg)
		if err := cfg.Check(); (err == nil) != c.ok {
			t.Errorf("%s: %v", c.name, err)
		}
	}
}
