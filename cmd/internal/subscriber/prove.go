package subscriber

import (
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"strings"

	"weir/client/api"
	"weir/client/changes"
	"weir/client/lightclient"
	"weir/client/verify/comet"
	"weir/cmd/internal/cli"
	"weir/light/changefeed"
)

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
		if feed.From == 0 {
			feed.From = newest.State()
		}
		feed.UpTo = max(newest.State(), feed.From)
	}
	return changefeed.Follow(ctx, f, feed, func(e *api.Changes, p *changefeed.Proof) error {
		text, err := json.Marshal(proofInfo{Since: p.Since, Header: p.Header, ReliedOn: relied})
		if err != nil {
			return err
		}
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
