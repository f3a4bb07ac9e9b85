package subscriber

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"strings"

	"weir/client"
	"weir/client/api"
	"weir/client/changes"
	"weir/client/lightclient"
	"weir/client/verify/comet"
	"weir/cmd/internal/cli"
	"weir/internal/term"
	"weir/light/changefeed"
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
		if err := s.belongTo(f.Nodes); err != nil {
			return err
		}
		if s.Height > 0 {
			position = changes.Position{Height: s.Height, Snapshot: s.Snapshot}
			feed.Columns, feed.Renamed = s.Columns, s.Renamed
		}
		if err := out.resume(s); err != nil {
			return err
		}
	}
	if f.Prove {
		return f.finish(ctx, f.followWithProofs(ctx, position, out), out)
	}
	feed.From, feed.Stale = position, func(err error) { f.Shell.Logf("%v; waiting", err) }
	c, err := f.Connect(f.Nodes...)
	if err != nil {
		return cli.Usage(err)
	}
	defer c.Close()
	return f.follow(ctx, c, feed, out)
}

// follow writes the changes as a node reports them, without proofs.
func (f *Subscription) follow(
	ctx context.Context, c *client.Client, feed changes.Feed, out *sink,
) error {
	if s := out.state; s != nil && s.Database != "" {
		if s.Genesis == nil {
			st, err := c.Status(ctx)
			if err != nil {
				return err
			}
			s.Genesis = st.History()
		}
		feed.Network = s.Genesis
	}
	if f.Once {
		if err := changes.CheckFresh(ctx, c, feed); err != nil {
			return err
		}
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
	if errors.Is(err, changes.ErrColumns) && out.state != nil {
		return fmt.Errorf("%w, in a new file, with --from-height %d, a new --state and no --snapshot",
			err, out.state.Height)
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

// blocksPerProof returns the number of blocks that each proof covers, or 0 without --prove.
func (f *Subscription) blocksPerProof() int64 {
	if !f.Prove {
		return 0
	}
	return f.Every
}

func (f *Subscription) checkProof() error {
	switch {
	case cli.IsQuery(f.Source):
		return cli.Usagef("--prove requires a relation, not a query: create a materialized view for " +
			"the query")
	case f.Trust == "":
		return cli.Usagef("--prove needs --trust: the genesis file or the HEIGHT:HASH that you trust")
	case f.Every < 1 || f.Every > changefeed.EveryMax:
		return cli.Usagef("--blocks-per-proof must be from 1 to %d blocks", changefeed.EveryMax)
	}
	return nil
}

// proofInfo is the member "proof" of a JSON line. It may contain only values that are the same
// after a restart, so that the output stays deterministic.
type proofInfo struct {
	Since    int64  `json:"since"`
	Header   string `json:"header"`
	ReliedOn string `json:"relied_on"`
}

// followWithProofs follows a relation, and prints only verified changes.
func (f *Subscription) followWithProofs(
	ctx context.Context, position changes.Position, out *sink,
) error {
	root, _, dir, err := f.OpenTrustRoot(f.Trust)
	if err != nil {
		return err
	}
	relied := describeRoot(root)
	feed := changefeed.Feed{
		Relation: f.Source, From: position.Height, Snapshot: position.Snapshot, Every: f.Every,
		UpTo: f.To,
	}
	if s := out.state; s != nil {
		if out.skip > 0 && s.Trust != relied && f.Output == cli.JSON {
			return fmt.Errorf("the output ends within a block that was verified from %s: first resume "+
				"with that trust root and --once", s.Trust)
		}
		feed.Header, s.Trust = s.Header, relied
		feed.Columns, feed.Renamed = s.Columns, s.Renamed
	}
	log := slog.New(slog.NewTextHandler(f.Shell.Err, nil))
	nodes, err := lightclient.Dial(f.Nodes, f.Connect, dir, log)
	if err != nil {
		return cli.Usage(err)
	}
	follower, err := lightclient.New(lightclient.Options{
		Root: root, Nodes: nodes, Dir: dir, Log: log,
		Again: func(root string) string {
			return fmt.Sprintf("weir subscribe %s --prove --trust %s --node %s", f.Source, root,
				strings.Join(f.Nodes, " --node "))
		},
	})
	if err != nil {
		return err
	}
	running, stop := context.WithCancel(ctx)
	ended := make(chan error, 1)
	go func() { ended <- follower.Run(running) }()
	err = followVerified(ctx, follower, feed, f.Once, relied, out)
	stop()
	if why := <-ended; why != nil { // a fork or an expired trust root
		return why
	}
	return err
}

func followVerified(
	ctx context.Context, f *lightclient.Follower, feed changefeed.Feed, once bool, relied string,
	out *sink,
) error {
	if once {
		newest, err := f.Newest(ctx, 0, 0)
		if err != nil {
			return err
		}
		feed.From = cmp.Or(feed.From, newest.State())
		feed.UpTo = max(newest.State(), feed.From)
	}
	return changefeed.Follow(ctx, f, feed, func(e *api.Changes, p *changefeed.Proof) error {
		// Encoding strings and a number cannot fail.
		text, _ := json.Marshal(proofInfo{Since: p.Since, Header: p.Header, ReliedOn: relied})
		out.proof = string(text)
		if out.state != nil && (e.Whole || e.Columns != nil) {
			out.state.Header = p.Header
		}
		return out.handle(e)
	})
}

// describeRoot returns a description of a trust root.
func describeRoot(root comet.Root) string {
	if root.Genesis != nil {
		return fmt.Sprintf("genesis %s", root.Genesis.Hash)
	}
	return fmt.Sprintf("header %d:%s", root.Height, root.Hash)
}
