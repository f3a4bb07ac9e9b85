package main

import (
	"context"
	"os"

	"github.com/spf13/cobra"

	"weir/cmd/internal/cli"
	"weir/internal/term"
	"weir/testnet/bench"
)

func (sh *shell) lineCommand() *cobra.Command {
	cfg := bench.SerialConfig{}
	cmd := &cobra.Command{
		Use:   "line",
		Short: "Measure serial lines: latency compared with ser2net and socat, cost of recording",
		Long: "The devices are virtual ports with no baud rate, so all latency is the server's.\n" +
			"ser2net and socat are measured if they are installed. Recorded lines send continuously.",
		Example: "  weir bench line\n  weir bench line --messages 10000 --lines 64 --seconds 30",
		Args:    cobra.NoArgs,
	}
	sh.setBenchmark(cmd, func(ctx context.Context) ([]bench.Figure, error) {
		if err := cfg.Check(); err != nil {
			return nil, cli.Usage(err)
		}
		self, err := os.Executable()
		if err != nil {
			return nil, err
		}
		cfg.Self = []string{self, "line", "child"}
		bar := term.NewProgress(sh.Err, "messages", uint64(3*cfg.Messages))
		figures, err := bench.SerialDelays(ctx, cfg, func() { bar.Add(1) })
		bar.Finish()
		if err != nil {
			return nil, err
		}
		records, err := bench.SerialRecording(ctx, cfg)
		return append(figures, records...), err
	})
	cmd.Flags().IntVar(&cfg.Messages, "messages", 2000, "number of 32-byte messages per server")
	cmd.Flags().IntVar(&cfg.Lines, "lines", 64, "number of lines to record")
	cmd.Flags().IntVar(&cfg.Seconds, "seconds", 10, "duration of the recording")
	cmd.AddCommand(&cobra.Command{
		Use: "child", Hidden: true,
		RunE: func(cmd *cobra.Command, args []string) error {
			return bench.SerialChild(cmd.Context(), args)
		},
	})
	return cmd
}
