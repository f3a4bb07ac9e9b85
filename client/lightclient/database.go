package lightclient

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"net/http"
	"os"
	"path/filepath"
	"time"

	"weir/client"
	"weir/client/api"
	"weir/client/verify"
	"weir/client/verify/comet"
	"weir/client/verify/refusal"
)

// idleWait is how long a follower waits for the next header of a private database before it asks
// again. Without requests, an idle database makes no blocks.
const idleWait = 2 * time.Second

// errIdle reports that a node has had no newer header of a private database within idleWait.
var errIdle = errors.New("the database is idle")

// Database returns the name of the private database that the nodes are asked for, or "".
func (n *Nodes) Database() string {
	if len(n.All) == 0 {
		return ""
	}
	return n.All[0].Client.Database()
}

// DatabaseDir returns the directory for the nodes' database, given that of the network.
func (n *Nodes) DatabaseDir(dir string) string {
	if n.Database() == "" {
		return dir
	}
	return filepath.Join(dir, "db-"+n.Database())
}

// newDatabaseFollower returns the Follower of a private database. It never trusts a header because
// of an earlier one, whose signers may have been replaced. Each comes with a certificate, which
// must rest on a header that the Follower of the network has accepted.
func newDatabaseFollower(network *Follower) (*Follower, error) {
	o := network.Options
	o.Dir, o.Policy = o.Nodes.DatabaseDir(o.Dir), nil
	f := newFollower(o)
	f.network, f.start = network, comet.Root{}
	f.Members = &client.Members{Genesis: o.Root.Genesis, Confirm: network.CheckFollowed}
	for _, n := range o.Nodes.All {
		n.RequireMembers(f.Members)
	}
	return f, os.MkdirAll(o.Dir, 0o700)
}

// runNetwork follows the network until stop is called. If that fails, so does f.
func (f *Follower) runNetwork(ctx context.Context) (_ context.Context, stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		_ = f.failIfFatal(f.network.Run(ctx)) // Run reports it
		cancel()
	}()
	return ctx, func() { cancel(); <-ended }
}

// fetchNext returns the newest header of the database that is above a height.
func (f *Follower) fetchNext(ctx context.Context, n *Node, after int64) (*Head, error) {
	after = max(after, 1) // the first header signs no state
	st, err := n.Status(ctx)
	if err != nil {
		return nil, err
	}
	if st.Height >= after { // the header that signs a block follows at once
		return f.fetchCertified(ctx, n, st.Height+1)
	}
	limited, cancel := context.WithTimeout(ctx, idleWait)
	defer cancel()
	b, err := askWay(limited, n.Client, 0, after+1)
	if err == nil {
		return f.verifyCertified(ctx, b, after+1)
	} else if limited.Err() != nil && ctx.Err() == nil {
		return nil, errIdle
	}
	return nil, err
}

// wake makes an idle private database produce a recent block, and waits a while for its header.
func (f *Follower) wake(ctx context.Context) {
	if f.network == nil {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, AnswerWait)
	defer cancel()
	var st api.Status
	err := f.Nodes.Ask(ctx, func(ctx context.Context, n *Node) error {
		b, err := n.Ask(ctx, http.MethodGet, api.PathStatus+"?"+api.ParamWake+"=1", nil)
		if err != nil {
			return err
		}
		return json.Unmarshal(b, &st)
	})
	if err == nil {
		_, _ = f.Newest(ctx, st.Height, math.MaxInt64) // the caller checks the age of the newest
	}
}

// fetchCertified is fetch for a private database.
func (f *Follower) fetchCertified(ctx context.Context, n *Node, height int64) (*Head, error) {
	b, err := askWay(ctx, n.Client, 0, height)
	if err != nil {
		return nil, err
	}
	return f.verifyCertified(ctx, b, height)
}

func (f *Follower) verifyCertified(ctx context.Context, b []byte, height int64) (*Head, error) {
	var c *comet.Certificate
	h, err := verifyHead(b, 0, height, func(chain *comet.Chain) (comet.Signed, error) {
		own := verify.OwnRoot(chain)
		if err := verify.VerifyDatabase(chain, &own, f.Nodes.Database()); err != nil {
			return comet.Signed{}, err
		}
		if c = chain.Certificate; !c.Database.BelongsTo(f.Root.Genesis) {
			return comet.Signed{}, refusal.New(refusal.Chain, "the database is of another network")
		}
		return comet.Signed{SignedHeader: chain.Final, Set: c.Database.Set()}, nil
	})
	if err != nil {
		return nil, AsInvalidResponse(err, "headers", height, b)
	}
	if err := f.network.CheckFollowed(ctx, &c.Network.Final.Header); err != nil {
		// Not wrapped: another node may have sent what failed.
		return nil, errors.New("the certificate is not confirmed: " + err.Error())
	}
	h.Database, h.Network = &c.Database, c.Network.Final.Header.ChainID
	f.mu.Lock()
	defer f.mu.Unlock()
	if len(f.heads) > 0 && f.heads[0].Database.Hash != h.Database.Hash {
		return nil, fmt.Errorf("database %q has been dropped and created again: restart to follow the "+
			"new one", h.Database.Name)
	}
	return h, nil
}
