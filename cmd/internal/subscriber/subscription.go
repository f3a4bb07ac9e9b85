package subscriber

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"weir/client"
	"weir/client/api"
	"weir/client/changes"
	"weir/client/verify/comet"
	"weir/cmd/internal/cli"
	"weir/internal/term"
)

// Subscription is one run of weir subscribe. Most fields are the values of flags.
type Subscription struct {
	Source         string // a relation or a query
	Nodes          []string
	From, To       int64
	Snapshot, Once bool
	Output, State  string
	Prove          bool
	Trust          string
	Every          int64 // blocks per proof

	Shell   *cli.Shell
	Connect func(nodes ...string) (*client.Client, error)
	// OpenTrustRoot parses Trust, and returns the directory that keeps its verified headers.
	OpenTrustRoot func(flag string) (root comet.Root, genesis []byte, dir string, err error)
}

// Run validates the flags and prints changes. changed reports whether a flag was given.
func (f *Subscription) Run(ctx context.Context, changed func(flag string) bool) error {
	print, known := lineFormats[f.Output]
	switch {
	case !f.Prove && (changed("trust") || changed("blocks-per-proof")):
		return cli.Usagef("--trust and --blocks-per-proof can only be used with --prove")
	case !known:
		return cli.Usagef("--output must be text, csv or json, not %q", f.Output)
	case strings.TrimSpace(f.Source) == "":
		return cli.Usagef("a relation or a query is required")
	case changed("from-height") && f.From < 1 || f.To < 0:
		return cli.Usagef("--from-height and --to-height must be block heights of at least 1")
	case f.To > 0 && f.To < f.From:
		return cli.Usagef("--to-height is below --from-height")
	case f.To > 0 && f.Once:
		return cli.Usagef("--to-height and --once cannot be used together")
	case f.Prove:
		if err := f.checkProof(); err != nil {
			return err
		}
	}
	feed := changes.Feed{Relation: f.Source, UpTo: f.To}
	if cli.IsQuery(f.Source) {
		feed.Relation, feed.Query = "", f.Source
	}
	out := &sink{
		to: f.Shell.Out, format: print, terminal: term.IsTerminal(f.Shell.Out), snapshot: f.Snapshot,
		warnings: f.Shell.Err,
	}
	position := changes.Position{Height: f.From, Snapshot: f.Snapshot}
	if f.State != "" {
		s, err := loadState(f.State, f.Source, f.Output, f.blocksPerProof())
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
	if f.Prove {
		return f.finish(ctx, f.followWithProofs(ctx, position, out), out)
	}
	feed.From = position
	c, err := f.Connect(f.Nodes...)
	if err != nil {
		return cli.Usage(err)
	}
	defer c.Close()
	if f.Once {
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
	return f.finish(ctx, changes.Follow(ctx, c, feed, out.handle), out)
}

// finish treats Ctrl-C as success, and prints how to resume.
func (f *Subscription) finish(ctx context.Context, err error, out *sink) error {
	// The state file overrides --snapshot, so a node's advice to restart with one is not enough.
	if e, ok := errors.AsType[*api.Error](err); ok && out.state != nil && out.state.Height > 0 &&
		strings.Contains(e.Hint, "with a snapshot") {
		e.Hint += fmt.Sprintf(" %s resumes after block %d, even with --snapshot: use a new --state and "+
			"a new output, because the snapshot repeats the rows that you have.", f.State, out.state.Height)
	}
	if ctx.Err() == nil || !errors.Is(err, ctx.Err()) {
		return err
	}
	if f.State == "" && out.lastHeight > 0 {
		f.Shell.Logf("stopped after block %d; resume with --from-height %d", out.lastHeight,
			out.lastHeight)
	}
	return nil
}

// columnsOf returns the column names of a changefeed.
func columnsOf(e *api.Changes) []string {
	out := make([]string, len(e.Columns))
	for i, c := range e.Columns {
		out[i] = c.Name
	}
	return out
}
