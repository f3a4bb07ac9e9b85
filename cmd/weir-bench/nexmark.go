package main

import (
	"context"
	"encoding/json"
	"os"
	"runtime/debug"
	"slices"

	"github.com/spf13/cobra"

	"weir/cmd/internal/cli"
	"weir/internal/term"
	"weir/testnet/nexmark"
)

// nexmarkFlags are the flags of weir bench nexmark.
type nexmarkFlags struct {
	engine           bool
	checkpointed     bool
	checkpointEvents int
	authenticated    bool
	events           []int
	segment          int
	queries          []string
	seed             uint64
	repeat           int
	memoryMB         int64
	plot             string
	from             []string
}

func (sh *shell) nexmarkCommand() *cobra.Command {
	var f nexmarkFlags
	cmd := &cobra.Command{
		Use:   "nexmark",
		Short: "Run the Nexmark benchmark on one core",
		Long: "Generates persons, auctions and bids, and runs each Nexmark query (q0 to q22) over\n" +
			"them in turn, on one goroutine and without consensus. Events are generated step by step,\n" +
			"outside the measured time, and are not stored. Rows and state are in memory, unless\n" +
			"--authenticated and --checkpointed store them in a ledger on disk.\n" +
			"\n" +
			"CPU time per event is the more stable figure, because events/s is affected by other\n" +
			"processes. \"since\" is the CPU time per event since the previous event count. \"x gen\"\n" +
			"is the same time relative to the cost of generating an event, which other processes slow\n" +
			"down equally.",
		Example: "  weir bench nexmark --engine\n" +
			"  weir bench nexmark --query q4,q5 --authenticated --checkpointed --output json\n" +
			"  weir bench nexmark --events 1000000,3000000,10000000 --repeat 3 --plot nexmark.svg\n" +
			"  weir bench nexmark --from monday.json,tuesday.json --plot nexmark.svg",
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error { return sh.nexmark(cmd.Context(), f) },
	}
	cmd.Flags().BoolVar(&f.engine, "engine", true, "measure without consensus")
	cmd.Flags().BoolVar(&f.checkpointed, "checkpointed", false,
		"save all operator state to disk at checkpoints")
	cmd.Flags().IntVar(&f.checkpointEvents, "checkpoint-events", 0,
		"events between two checkpoints; default by work, as on a validator")
	cmd.Flags().BoolVar(&f.authenticated, "authenticated", false,
		"keep the view's rows in a Merkle tree, hashed at each step")
	cmd.Flags().IntSliceVar(&f.events, "events", []int{1_000_000},
		"events per query; give several to get figures at each")
	cmd.Flags().IntVar(&f.segment, "step", nexmark.DefaultSegment, "events in each step of the engine")
	cmd.Flags().StringSliceVar(&f.queries, "query", nil, "queries to run, such as q0,q5; default all")
	cmd.Flags().Uint64Var(&f.seed, "seed", 1, "seed of the generated events")
	cmd.Flags().IntVar(&f.repeat, "repeat", 1, "runs of each query, for a median and a spread")
	cmd.Flags().Int64Var(&f.memoryMB, "memory", 8192,
		"MB of memory that the garbage collector tries to stay below")
	cmd.Flags().StringVar(&f.plot, "plot", "",
		"write a plot of cost per event to this file (.svg, .png)")
	cmd.Flags().StringSliceVar(&f.from, "from", nil,
		"show the results of earlier runs, saved with --output json, and measure nothing")
	return cmd
}

func (f nexmarkFlags) check() error {
	switch {
	case !f.engine:
		return cli.Usagef("--engine is required; to measure a whole network, use weir bench network")
	case len(f.events) == 0 || f.events[0] < 1:
		return cli.Usagef("--events must be at least 1")
	case !slices.IsSorted(f.events):
		return cli.Usagef("--events must be in ascending order")
	case f.checkpointEvents < 0:
		return cli.Usagef("--checkpoint-events must be at least 0")
	case f.segment < 1:
		return cli.Usagef("--step must be at least 1")
	case f.repeat < 1:
		return cli.Usagef("--repeat must be at least 1")
	case f.memoryMB < 1:
		return cli.Usagef("--memory must be at least 1")
	}
	return nil
}

func (sh *shell) nexmark(ctx context.Context, f nexmarkFlags) error {
	if err := f.check(); err != nil {
		return err
	}
	rows, err := nexmarkEarlier(f.from)
	if err != nil {
		return err
	}
	if len(f.from) == 0 {
		if rows, err = nexmarkMeasured(ctx, f); err != nil {
			return err
		}
	}
	if f.plot != "" {
		points := make([]nexmark.Point, len(rows))
		for i, r := range rows {
			points[i] = nexmark.Point{Query: r.Query, Events: r.Events, SinceMicros: r.SinceMicros}
		}
		if err := nexmark.Plot(points, f.plot); err != nil {
			return err
		}
	}
	return sh.Print(rows, func() { nexmark.WriteTable(sh.Out, rows) })
}

// nexmarkEarlier reads the results of earlier runs from files written with --output json.
func nexmarkEarlier(files []string) (rows []nexmark.Row, err error) {
	for _, name := range files {
		b, err := os.ReadFile(name)
		if err != nil {
			return nil, err
		}
		var part []nexmark.Row
		if err := json.Unmarshal(b, &part); err != nil {
			return nil, cli.Usagef("%s was not written by weir bench nexmark --output json: %v", name, err)
		}
		rows = append(rows, part...)
	}
	return rows, nil
}

func nexmarkMeasured(ctx context.Context, f nexmarkFlags) ([]nexmark.Row, error) {
	queries, err := nexmark.Named(f.queries)
	if err != nil {
		return nil, cli.Usage(err)
	}
	defer debug.SetMemoryLimit(debug.SetMemoryLimit(f.memoryMB << 20))
	total := f.events[len(f.events)-1] * len(queries) * f.repeat
	bar := term.NewProgress(os.Stderr, "events", uint64(total))
	results, err := nexmark.BenchAll(queries, f.repeat, nexmark.Options{
		Config: nexmark.Config{Seed: f.seed}, Events: f.events, SegmentEvents: f.segment,
		Checkpointed: f.checkpointed, CheckpointEvents: f.checkpointEvents,
		Authenticated: f.authenticated,
	}, func(query string, events int) error {
		if events == 0 {
			bar.Note(query)
		}
		bar.Add(uint64(events))
		return ctx.Err()
	})
	bar.Finish()
	if err != nil {
		return nil, err
	}
	rows, on := nexmark.Rows(results), machine()
	for i := range rows {
		rows[i].Machine = on
	}
	return rows, nil
}
