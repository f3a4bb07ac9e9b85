package main

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"weir/client/api"
	"weir/client/changes"
	"weir/cmd/internal/cli"
	"weir/internal/term"
)

// weir subscribe prints the changes of a relation as they are committed.
//
//	client/changes ─────────────> one line of text, CSV or JSON per row ─> standard output
//	light/changefeed (--prove) ─'       └─ after each height: the state file
//
// The output for a height is deterministic. If the command is killed between writing output and
// updating the state file, it can therefore tell from the size of the output file how many of the
// following bytes it has already written.

// subscribeFlags holds the flags of weir subscribe.
type subscribeFlags struct {
	nodes        []string
	from, to     int64
	snapshot     bool
	once         bool
	output, file string
	prove        bool
	trust        string
	every        int64
}

// subscribeCommand returns weir subscribe.
func (sh *shell) subscribeCommand() *cobra.Command {
	var f subscribeFlags
	cmd := &cobra.Command{
		Use:   "subscribe RELATION|QUERY",
		Short: "Print the changes of a relation as they are committed",
		Long: "Prints every inserted (+) and retracted (-) row with its block, until Ctrl-C. An\n" +
			"update appears as both. A query may filter and project the rows of one relation. With\n" +
			"--state, a restarted command resumes where it stopped; if you append its output to a\n" +
			"file, each change is written exactly once, even after a kill.\n" +
			"With --prove no node is trusted: the changes are verified locally to be correct and\n" +
			"complete.",
		Example: "  weir subscribe usage\n" +
			"  weir subscribe \"SELECT meter, total FROM usage WHERE total > 100\" --snapshot\n" +
			"  weir subscribe usage --snapshot --output csv --state usage.state >> usage.csv\n" +
			"  weir subscribe usage --prove --trust genesis.json",
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			changed := cmd.Flags().Changed
			if !f.prove && (changed("trust") || changed("blocks-per-proof")) {
				return cli.Usagef("--trust and --blocks-per-proof can only be used with --prove")
			}
			return sh.runSubscribe(cmd.Context(), args[0], &f, changed("from-height"))
		},
	}
	sh.nodeFlag(cmd, &f.nodes)
	cmd.Flags().Int64Var(&f.from, "from-height", 0,
		"print the changes after this block (default: the newest)")
	cmd.Flags().Int64Var(&f.to, "to-height", 0, "stop after this block (default: never)")
	cmd.Flags().BoolVar(&f.once, "once", false,
		"stop after the newest block instead of waiting for more")
	cmd.Flags().BoolVar(&f.snapshot, "snapshot", false, "print the existing rows first")
	cmd.Flags().StringVar(&f.output, "output", cli.Text, "output format: text, csv or json")
	cmd.Flags().StringVar(&f.file, "state", "", "file that stores the position from which to resume")
	cmd.Flags().BoolVar(&f.prove, "prove", false,
		"verify locally that the changes are correct and complete")
	cmd.Flags().StringVar(&f.trust, "trust", "",
		"with --prove: genesis.json that you trust, or HEIGHT:HASH of a header")
	cmd.Flags().Int64Var(&f.every, "blocks-per-proof", 1,
		"with --prove: prove the net change of this many blocks at a time")
	cli.Formerly(cmd, "from-height", "from")
	cli.Formerly(cmd, "to-height", "to")
	cli.Formerly(cmd, "blocks-per-proof", "every")
	cli.Heading(cmd, "Verification", "prove", "trust", "blocks-per-proof")
	return cmd
}

func (sh *shell) runSubscribe(
	ctx context.Context, what string, f *subscribeFlags, from bool,
) error {
	print, known := subscribeFormats[f.output]
	switch {
	case !known:
		return cli.Usagef("--output must be text, csv or json, not %q", f.output)
	case strings.TrimSpace(what) == "":
		return cli.Usagef("a relation or a query is required")
	case from && f.from < 1 || f.to < 0:
		return cli.Usagef("--from-height and --to-height must be block heights of at least 1")
	case f.to > 0 && f.to < f.from:
		return cli.Usagef("--to-height is below --from-height")
	case f.to > 0 && f.once:
		return cli.Usagef("--to-height and --once cannot be used together")
	case f.prove:
		if err := f.checkProof(what); err != nil {
			return err
		}
	}
	feed := changes.Feed{Relation: what, UpTo: f.to}
	if isSubscribeQuery(what) {
		feed.Relation, feed.Query = "", what
	}
	out := &subscribeSink{
		to: sh.out, format: print, terminal: term.IsTerminal(sh.out), snapshot: f.snapshot,
		warnings: sh.err,
	}
	position := changes.Position{Height: f.from, Snapshot: f.snapshot}
	if f.file != "" {
		s, err := loadSubscribeState(f.file, what, f.output, f.blocksPerProof())
		if err != nil {
			return err
		}
		if s.Height > 0 {
			position = changes.Position{Height: s.Height, Snapshot: s.Snapshot}
		}
		if err := out.resume(s); err != nil {
			return err
		}
	}
	if f.prove {
		return sh.finishSubscribe(ctx, sh.subscribeWithProofs(ctx, what, f, position, out), f, out)
	}
	feed.From = position
	c, err := sh.connect(f.nodes...)
	if err != nil {
		return cli.Usage(err)
	}
	defer c.Close()
	if f.once {
		st, err := c.Status(ctx)
		if err != nil {
			return err
		}
		if feed.From.Height == 0 {
			// Left to itself, the node would start at its newest block, which may be past the end by then.
			feed.From.Height = st.Height
		}
		feed.UpTo = max(st.Height, feed.From.Height)
	}
	return sh.finishSubscribe(ctx, changes.Follow(ctx, c, feed, out.handle), f, out)
}

// finishSubscribe treats Ctrl-C as success, and prints how to resume.
func (sh *shell) finishSubscribe(
	ctx context.Context, err error, f *subscribeFlags, out *subscribeSink,
) error {
	// The state file overrides --snapshot, so a node's advice to restart with one is not enough.
	if e, ok := errors.AsType[*api.Error](err); ok && out.state != nil && out.state.Height > 0 &&
		strings.Contains(e.Hint, "with a snapshot") {
		e.Hint += fmt.Sprintf(" %s resumes after block %d, even with --snapshot: use a new --state and "+
			"a new output, because the snapshot repeats the rows that you have.", f.file, out.state.Height)
	}
	if ctx.Err() == nil || !errors.Is(err, ctx.Err()) {
		return err
	}
	if f.file == "" && out.lastHeight > 0 {
		fmt.Fprintf(sh.err, "stopped after block %d; resume with --from-height %d\n", out.lastHeight,
			out.lastHeight)
	}
	return nil
}

// isSubscribeQuery distinguishes a query from the name of a relation. Unlike isQuery, it does not
// accept VALUES.
func isSubscribeQuery(what string) bool {
	words := strings.Fields(what)
	if len(words) < 2 {
		return false
	}
	switch strings.ToUpper(strings.TrimLeft(words[0], "(")) {
	case "SELECT", "WITH", "TABLE":
		return true
	}
	return false
}

// columnsOf returns the column names of a changefeed.
func columnsOf(e *api.Changes) []string {
	out := make([]string, len(e.Columns))
	for i, c := range e.Columns {
		out[i] = c.Name
	}
	return out
}
