package wide

import (
	"context"
	"fmt"
	"math"
	"math/rand/v2"
	"regexp"
	"strconv"
	"strings"
	"time"
)

// Config says what to measure.
type Config struct {
	Weir     *Server
	Postgres *Server // nil: Weir is measured alone
	Via      string  // Simple, Prepared, HTTP or Library
	Seed     uint64
	Scale    float64        // a factor for all sizes
	Only     *regexp.Regexp // selects workloads by name
	Progress func()         // called before each run of a workload
}

// Line is the result of one workload at the larger of its sizes. Times are in milliseconds.
type Line struct {
	Name     string  `json:"name"`
	Size     int     `json:"size"`
	Weir     float64 `json:"weir_ms"`
	Postgres float64 `json:"postgres_ms,omitempty"`
	Ratio    float64 `json:"ratio,omitempty"`
	Growth   float64 `json:"growth,omitempty"`  // of Weir's time, from a tenth of the size
	Due      float64 `json:"growth_due"`        // 1 or 10, by how the job grows
	Refused  string  `json:"refused,omitempty"` // Weir's error
	Differs  bool    `json:"differs,omitempty"` // the two servers answer differently
}

// Superlinear reports whether the time has grown three times as much as it should.
func (l Line) Superlinear() bool { return l.Growth > 3*l.Due }

// schema is where the data sets are created. It must not exist. It has the name of the role, so
// that commands and libraries search it by default.
const schema = "weir"

// shortest is the time that a quicker workload counts as. Less cannot be told from background work.
const shortest = 5 * time.Millisecond

// Count returns how often Run will call Progress.
func Count(only *regexp.Regexp) (n int, err error) {
	sets, err := dataSets(only.MatchString)
	for _, set := range sets {
		n += 2 * len(set.workloads)
	}
	return n, err
}

// Run measures the workloads. It creates schema for each data set, and drops it afterwards.
func Run(ctx context.Context, cfg Config) ([]Line, error) {
	sets, err := dataSets(cfg.Only.MatchString)
	if err != nil {
		return nil, err
	}
	var all []Line
	for i, set := range sets {
		rng := rand.New(rand.NewPCG(cfg.Seed, uint64(i)))
		n := max(int(float64(set.rows)*cfg.Scale*(0.8+0.4*rng.Float64())), 20)
		small, err := cfg.runAt(ctx, set, n, rng)
		if err != nil {
			return nil, fmt.Errorf("%s at size %d: %w", set.name, n, err)
		}
		large, err := cfg.runAt(ctx, set, 10*n, rng)
		if err != nil {
			return nil, fmt.Errorf("%s at size %d: %w", set.name, 10*n, err)
		}
		for k, l := range large {
			if l.Differs = l.Differs || small[k].Differs; l.Refused == "" {
				l.Growth = l.Weir / small[k].Weir
			}
			if l.Due = 1; set.workloads[k].linear {
				l.Due = 10
			}
			all = append(all, l)
		}
	}
	return all, nil
}

func (cfg Config) runAt(ctx context.Context, set dataSet, n int, rng *rand.Rand) ([]Line, error) {
	servers := []*Server{cfg.Weir}
	if cfg.Postgres != nil && !set.weirOnly {
		servers = append(servers, cfg.Postgres)
	}
	// No size is a multiple of these primes, so i * salt % n is a permutation.
	salts := []string{"1000003", "15485863", "32452843", "49979687", "86028121"}
	fill := strings.NewReplacer("{n}", strconv.Itoa(n), "{salt}", salts[rng.IntN(len(salts))]+"::int8")
	for _, s := range servers {
		if err := s.exec(ctx, "CREATE SCHEMA "+schema+"; SET search_path = "+schema); err != nil {
			return nil, err
		}
		// After an error the connection may be gone. Otherwise the next CREATE SCHEMA reports a failure.
		defer func() { _ = s.exec(ctx, "DROP SCHEMA "+schema+" CASCADE") }()
		for _, text := range set.setup {
			if err := s.exec(ctx, fill.Replace(text)); err != nil {
				return nil, fmt.Errorf("%.60s: %w", text, err)
			}
		}
	}
	var lines []Line
	for _, w := range set.workloads {
		cfg.Progress()
		w.text = fill.Replace(w.text)
		keys := make([]int, w.times)
		if w.times == 0 {
			keys = make([]int, n)
		}
		for i := range keys {
			keys[i] = 1 + rng.IntN(n)
		}
		l, err := compare(ctx, servers, cfg.Via, w, keys)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", w.name, err)
		}
		l.Size = n
		lines = append(lines, l)
	}
	return lines, nil
}

// compare runs a workload on Weir, and then on the second server if there is one.
func compare(ctx context.Context, servers []*Server, via string, w workload, keys []int) (
	Line, error,
) {
	end := ""
	if w.transaction {
		end = "COMMIT"
	}
	ours, err := servers[0].measure(ctx, via, w.text, keys, end)
	l := Line{Name: w.name, Weir: milliseconds(ours.used)}
	if ours.refused != nil {
		l.Weir, l.Refused = 0, ours.refused.Code+" "+ours.refused.Message
		end = "ROLLBACK" // both servers must keep the same data
	}
	if err != nil || len(servers) == 1 {
		return l, err
	}
	theirs, err := servers[1].measure(ctx, via, w.text, keys, end)
	if theirs.refused != nil {
		return l, fmt.Errorf("PostgreSQL refuses it: %w", theirs.refused)
	}
	l.Postgres = milliseconds(theirs.used)
	l.Ratio, l.Differs = l.Weir/l.Postgres, ours.refused == nil && ours.answers != theirs.answers
	return l, err
}

func milliseconds(d time.Duration) float64 { return max(d, shortest).Seconds() * 1000 }

// Mean returns the geometric mean of the ratios, or 0 if no line has one.
func Mean(lines []Line) float64 {
	sum, n := 0.0, 0.0
	for _, l := range lines {
		if l.Ratio > 0 {
			sum, n = sum+math.Log(l.Ratio), n+1
		}
	}
	if n == 0 {
		return 0
	}
	return math.Exp(sum / n)
}
