package checks

import (
	"time"

	"github.com/spf13/cobra"

	"weir/cmd/internal/cli"
	"weir/protocol"
)

const needsBench = "\nIt needs the program weir-bench, which is installed next to weir."

// Chaos holds the flags of weir testnet chaos.
type Chaos struct {
	Faults   int
	Kinds    []string
	Longest  time.Duration
	Seed     uint64
	Protocol uint32
	Plot     string
}

// Command returns the command, which calls run once it has checked the flags.
func (f *Chaos) Command(run func(*cobra.Command) error) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "chaos",
		Short: "Inject faults into a new network under load, and check its guarantees",
		Long: "Runs four validators in a temporary directory, or in --dir, with PostgreSQL clients at\n" +
			"each. It kills nodes, cuts and delays their links, and damages and repairs their\n" +
			"files; on Linux it also stops and pauses them, fills their disks, and fails their\n" +
			"writes and syncs. Some faults overlap. Then it checks what the clients saw. Exit\n" +
			"status 0 means that all guarantees held. Otherwise the homes, logs and history are\n" +
			"kept. Ctrl-C ends it early." +
			needsBench,
		Example: "  weir testnet chaos\n  weir testnet chaos --faults 500 --seed 7\n" +
			"  weir testnet chaos --kinds kill,partition,damage",
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if f.Faults < 1 || f.Longest <= 0 || f.Protocol < protocol.Stable {
				return cli.Usagef("--faults and --longest must be positive, and --protocol at least %d",
					protocol.Stable)
			}
			return run(cmd)
		},
	}
	cmd.Flags().IntVar(&f.Faults, "faults", 12, "number of faults")
	cmd.Flags().StringSliceVar(&f.Kinds, "kinds", nil, "kinds of faults (default: all)")
	cmd.Flags().DurationVar(&f.Longest, "longest", 6*time.Second, "longest duration of a fault")
	cmd.Flags().Uint64Var(&f.Seed, "seed", 1, "selects the faults")
	cmd.Flags().Uint32Var(&f.Protocol, "protocol", protocol.Stable, "protocol version of the network")
	cmd.Flags().StringVar(&f.Plot, "plot", "chaos.svg", "file for the timeline")
	return cmd
}

// Corrupt holds the flags of weir testnet corrupt.
type Corrupt struct {
	Cases int
	Seed  uint64
}

// Command returns the command, which calls run once it has checked the flags.
func (f *Corrupt) Command(run func(*cobra.Command) error) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "corrupt",
		Short: "Damage the files of a node one at a time, and check its answers",
		Long: "Fills the home of a sole validator in --dir (default: ./weir-corrupt). Each case flips\n" +
			"a bit, zeroes a sector or truncates one file in a copy of its data, starts the node,\n" +
			"and compares its answers and hashes with the original ones. If the node fails, it is\n" +
			"repaired with weir doctor --mend or weir restore, and asked again. Exit status 0 means\n" +
			"that no answer was wrong and every repair worked. Ctrl-C stops the search, and the\n" +
			"same command resumes it and repeats the cases that failed." +
			needsBench,
		Example: "  weir testnet corrupt\n  weir testnet corrupt --cases 500 --seed 7",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if f.Cases < 1 {
				return cli.Usagef("--cases must be positive")
			}
			return run(cmd)
		},
	}
	cmd.Flags().IntVar(&f.Cases, "cases", 50, "total number of damaged files")
	cmd.Flags().Uint64Var(&f.Seed, "seed", 1, "selects the files and the damage")
	return cmd
}

// Overload holds the flags of weir testnet overload.
type Overload struct {
	Duration, Patience time.Duration
	Plot               string
}

// Command returns the command, which calls run once it has checked the flags.
func (f *Overload) Command(run func(*cobra.Command) error) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "overload",
		Short: "Offer a new network three times the load that it can take, and check that it recovers",
		Long: "Runs four validators of the newest protocol version in a temporary directory, or in\n" +
			"--dir. It finds the rate of SQL inserts and signed batches that saturates them, and\n" +
			"then sends three times as many, prepared in advance and without waiting for answers.\n" +
			"Exit status 0 means that producers waited or were told to retry, no outcome was\n" +
			"unknown, memory stayed bounded, blocks kept coming, no acknowledged write was lost, and\n" +
			"latency and goroutines returned to normal. Otherwise the homes and logs are kept." +
			needsBench,
		Example: "  weir testnet overload\n  weir testnet overload --duration 2m",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if f.Duration < time.Second {
				return cli.Usagef("--duration must be at least 1s")
			}
			if f.Patience < time.Millisecond {
				return cli.Usagef("--patience must be at least 1ms")
			}
			return run(cmd)
		},
	}
	cmd.Flags().DurationVar(&f.Duration, "duration", 30*time.Second, "duration of the overload")
	cmd.Flags().DurationVar(&f.Patience, "patience", 500*time.Millisecond,
		"how long a producer tries to get a request admitted during the overload")
	cmd.Flags().StringVar(&f.Plot, "plot", "overload.svg", "file for the plot")
	return cmd
}

// Soak holds the flags of weir testnet soak.
type Soak struct {
	Duration time.Duration
	Plot     string
}

// Command returns the command, which calls run once it has checked the flags.
func (f *Soak) Command(run func(*cobra.Command) error) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "soak",
		Short: "Run a network under a steady load, and check that it leaks nothing",
		Long: "Runs four validators of the newest protocol in --dir (default: ./weir-soak), under a\n" +
			"light load of writes, views, changefeeds and proofs whose state is bounded. Their\n" +
			"caches and history are small, so that they fill in the first half of the run. Exit\n" +
			"status 0 means that memory, goroutines and open files were flat in the second half,\n" +
			"which is unlikely in a run of less than an hour. The samples, logs and profiles stay\n" +
			"in the directory. Ctrl-C stops the load but not the nodes, because a restart would\n" +
			"hide a leak. The same command then resumes the run, and weir testnet down abandons it." +
			needsBench,
		Example: "  weir testnet soak\n  weir testnet soak --duration 12h --dir /var/tmp/soak",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if f.Duration < time.Second {
				return cli.Usagef("--duration must be at least 1s")
			}
			return run(cmd)
		},
	}
	cmd.Flags().DurationVar(&f.Duration, "duration", 2*time.Hour, "total time under load")
	cmd.Flags().StringVar(&f.Plot, "plot", "soak.svg", "file for the plot")
	return cmd
}
