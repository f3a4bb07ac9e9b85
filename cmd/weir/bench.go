package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"weir/cmd/internal/cli"
	"weir/testnet"
)

// benchCommand runs weir-bench, from where this program is or from the PATH.
func benchCommand(sh *shell) *cobra.Command {
	return &cobra.Command{
		Use:   "bench [command] [flags]",
		Short: "Benchmark the engine, the ledger or a network",
		Long: "Runs the program weir-bench, which is installed next to weir.\n" +
			"\"weir bench\" without arguments lists the benchmarks.",
		Example: "  weir bench engine\n  weir bench state --keys 1000000\n" +
			"  weir bench network -n 4",
		DisableFlagParsing: true,
		RunE: func(cmd *cobra.Command, args []string) error {
			err := sh.runBench(cmd.Context(), args)
			if errors.Is(err, errNoBench) && (len(args) == 0 || slices.Contains(args, "--help")) {
				return cmd.Help()
			}
			return err
		},
	}
}

// forward has weir-bench run a command that both programs declare, with the flags that were given.
func (sh *shell) forward(cmd *cobra.Command) error {
	args := strings.Fields(cmd.CommandPath())[1:]
	cmd.Flags().Visit(func(f *pflag.Flag) {
		value := f.Value.String()
		if list, ok := f.Value.(pflag.SliceValue); ok {
			value = strings.Join(list.GetSlice(), ",")
		}
		args = append(args, "--"+f.Name+"="+value)
	})
	return sh.runBench(cmd.Context(), args)
}

// runBench runs weir-bench, and has it start validators with this program.
func (sh *shell) runBench(ctx context.Context, args []string) error {
	self, err := os.Executable()
	if err != nil {
		return fmt.Errorf("find this program: %w", err)
	}
	program, err := sh.parts.findBench(self)
	if err != nil {
		return err
	}
	bench := exec.CommandContext(ctx, program, append(args, "--weir", self)...)
	// It ends in order after one signal and at once after two, so Ctrl-C must come from here alone.
	testnet.OwnGroup(bench)
	bench.Cancel = func() error { return bench.Process.Signal(os.Interrupt) }
	bench.Stdin, bench.Stdout, bench.Stderr = sh.in, sh.out, sh.err
	switch err = bench.Run(); {
	case errors.As(err, new(*exec.ExitError)):
		return cli.Silent(err) // it has said why
	case errors.Is(err, context.Canceled) && bench.ProcessState != nil:
		return nil // it has succeeded, although Ctrl-C has ended it early
	}
	return err
}

var errNoBench = errors.New("the program weir-bench is not installed: copy it from the release " +
	"archive, or run in the source tree: go install ./cmd/weir-bench")

// findBench returns the program weir-bench.
func findBench(weir string) (string, error) {
	beside := filepath.Join(filepath.Dir(weir), "weir-bench"+filepath.Ext(weir))
	if _, err := os.Stat(beside); err == nil {
		return beside, nil
	}
	found, err := exec.LookPath("weir-bench")
	if err != nil {
		return "", errNoBench
	}
	return found, nil
}
