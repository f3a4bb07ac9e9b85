package main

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
	"weir/internal/cli"
	"weir/light/changefeed"
)

// steps is how many blocks a step of a feed with proofs has, 0 for one without.
func (f *subscribeFlags) steps() int64 {
	if !f.prove {
		return 0
	}
	return f.every
}

func (f *subscribeFlags) checkProof(what string) error {
	switch {
	case subscribeIsQuery(what):
		return cli.Usagef("--prove follows a relation by its name: make the query a materialized view")
	case f.trust == "":
		return cli.Usagef("--prove needs --trust: the genesis file or the HEIGHT:HASH that you trust")
	case f.every < 1 || f.every > changefeed.EveryMax:
		return cli.Usagef("--every must be from 1 to %d blocks", changefeed.EveryMax)
	}
	return nil
}

// proof is what a line of JSON says of its proof. Only what is the same at every start may be here.
type proof struct {
	Since    int64  `json:"since"`
	Header   string `json:"header"`
	ReliedOn string `json:"relied_on"`
}

// prove follows a relation, and prints nothing that is not proven.
func (sh *subscribeShell) prove(
	ctx context.Context, what string, f *subscribeFlags, place changes.Place, out *subscribeSink,
) error {
	root, _, dir, err := trust(f.trust, sh.HomeDir)
	if err != nil {
		return err
	}
	relied := trusted(root)
	feed := changefeed.Feed{
		Relation: what, From: place.Height, Snapshot: place.Snapshot, Every: f.every, UpTo: f.to,
	}
	if s := out.state; s != nil {
		if out.skip > 0 && s.Trust != relied && f.output == cli.JSON {
			return fmt.Errorf("the output ends within a block that was verified from %s: go on from "+
				"there once, with --once", s.Trust)
		}
		feed.Header, s.Trust = s.Header, relied
	}
	log := slog.New(slog.NewTextHandler(sh.Err, nil))
	nodes, err := lightclient.Dial(f.nodes, sh.Connect, dir, log)
	if err != nil {
		return cli.Usage(err)
	}
	follower, err := lightclient.New(lightclient.Options{
		Root: root, Nodes: nodes, Dir: dir, Log: log,
		Again: func(root string) string {
			return fmt.Sprintf("weir subscribe %s --prove --trust %s --node %s", what, root,
				strings.Join(f.nodes, " --node "))
		},
	})
	if err != nil {
		return err
	}
	running, stop := context.WithCancel(ctx)
	ended := make(chan error, 1)
	go func() { ended <- follower.Run(running) }()
	err = sh.follow(ctx, follower, feed, f.once, relied, out)
	stop()
	if why := <-ended; why != nil { // a fork, or a root that is too old
		return why
	}
	return err
}

func (sh *subscribeShell) follow(
	ctx context.Context, f *lightclient.Follower, feed changefeed.Feed, once bool, relied string,
	out *subscribeSink,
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
		text, err := json.Marshal(proof{Since: p.Since, Header: p.Header, ReliedOn: relied})
		if err != nil {
			return err
		}
		out.proof = string(text)
		if out.state != nil && (e.Whole || e.Columns != nil) {
			out.state.Header = p.Header
		}
		return out.take(e)
	})
}

// trusted names a root of trust.
func trusted(root comet.Root) string {
	if root.Genesis != nil {
		return fmt.Sprintf("genesis %s", root.Genesis.Hash)
	}
	return fmt.Sprintf("header %d:%s", root.Height, root.Hash)
}
