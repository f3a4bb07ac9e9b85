package bench

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"time"

	"weir/app/members"
	"weir/client"
	"weir/client/api"
	"weir/internal/sqlquote"
	"weir/node/setup"
	"weir/testnet"
)

// churnUpWait is how long a node may take to catch up.
const churnUpWait = 3 * time.Minute

// churnNetwork is a network of processes whose validator set changes. It is not safe for concurrent
// use.
type churnNetwork struct {
	*testnet.Network
	Client *client.Client // connected to node 0
	Key    *client.Key    // key and admin key of the organisation that runs all nodes
	signer *client.Signer
	ports  testnet.Ports // ports of node 0
}

// startChurn creates a network of n validators in a new directory, and waits until all are ready.
// ports are the ports of node 0.
func startChurn(
	ctx context.Context, dir, weir string, n int, ports testnet.Ports,
) (net *churnNetwork, err error) {
	processes, err := testnet.Create(testnet.Options{
		Dir: dir, ChainID: "weir-churn", Nodes: n, Ports: ports, Executable: weir,
	})
	if err != nil {
		return nil, err
	}
	net = &churnNetwork{Network: processes, ports: ports}
	defer func(net *churnNetwork) { // the result is nil on failure
		if err != nil {
			err = errors.Join(err, net.End())
		}
	}(net)
	for i, node := range net.Nodes {
		if err := snapshotOften(node.Home); err != nil {
			return nil, err
		}
		if err := net.Start(i, true); err != nil {
			return nil, err
		}
	}
	for i := range net.Nodes {
		if err := net.synced(ctx, i); err != nil {
			return nil, err
		}
	}
	if net.Key, err = client.HomeKeys(net.Dir).Load(setup.OwnerKey); err != nil {
		return nil, err
	}
	if net.Client, err = client.New(net.Nodes[0].HTTP()); err != nil {
		return nil, err
	}
	net.signer, err = net.Client.NewSigner(ctx, net.Key, setup.OwnerRole)
	return net, err
}

// End stops all nodes.
func (n *churnNetwork) End() error {
	if n.Client != nil {
		n.Client.Close()
	}
	return n.Down()
}

// synced waits until a node has caught up.
func (n *churnNetwork) synced(ctx context.Context, i int) error {
	ctx, cancel := context.WithTimeout(ctx, churnUpWait)
	defer cancel()
	_, err := n.WaitFor(ctx, i, func(st *api.Status) bool { return !st.CatchingUp && st.Height > 0 })
	return err
}

// Exec runs a statement signed by the organisation.
func (n *churnNetwork) Exec(ctx context.Context, sql string) error {
	_, err := n.signer.Exec(ctx, sql)
	return err
}

// Decide proposes a governance statement, and checks that the vote has passed.
func (n *churnNetwork) Decide(ctx context.Context, sql string) error {
	if err := n.Exec(ctx, "CALL propose("+sqlquote.Literal(sql)+")"); err != nil {
		return err
	}
	rows, err := n.table(ctx, "SELECT state FROM weir_proposals ORDER BY id DESC LIMIT 1")
	if err == nil && (len(rows) != 1 || rows[0][0] != "passed") {
		err = fmt.Errorf("the network did not decide %s: %v", sql, rows)
	}
	return err
}

// table runs a query and returns its values as text, with "" for NULL.
func (n *churnNetwork) table(ctx context.Context, query string) (out [][]string, err error) {
	res, err := n.Client.Query(ctx, query)
	if err != nil {
		return nil, err
	}
	for _, r := range res.Rows {
		line := make([]string, len(r))
		for i, t := range r {
			if t != nil {
				line[i] = *t
			}
		}
		out = append(out, line)
	}
	return out, nil
}

// validator holds the state and voting power of a validator.
type validator struct {
	State string
	Power int64
}

// Validators returns the validators by address.
func (n *churnNetwork) Validators(ctx context.Context) (map[string]validator, error) {
	rows, err := n.table(ctx, "SELECT validator, state, power FROM weir_validators")
	if err != nil {
		return nil, err
	}
	out := map[string]validator{}
	for _, r := range rows {
		power, err := strconv.ParseInt(r[2], 10, 64)
		if err != nil {
			return nil, fmt.Errorf("the power of a validator: %w", err)
		}
		out[r[0]] = validator{r[1], power}
	}
	return out, nil
}

// Until waits until the validator set satisfies a predicate. what describes the condition for the
// error message.
func (n *churnNetwork) Until(
	ctx context.Context, what string, done func(map[string]validator) bool,
) error {
	ctx, cancel := context.WithTimeout(ctx, churnUpWait)
	defer cancel()
	for {
		all, err := n.Validators(ctx)
		if err == nil && done(all) {
			return nil
		}
		select {
		case <-ctx.Done():
			return fmt.Errorf("waited until %s, but there are %v: %w", what, all,
				errors.Join(ctx.Err(), err))
		case <-time.After(200 * time.Millisecond):
		}
	}
}

// equalPower reports whether exactly the ready validators have power, and all have the same.
func equalPower(all map[string]validator) bool {
	powers := map[int64]bool{}
	for _, v := range all {
		if (v.State == members.Ready) != (v.Power > 0) {
			return false
		}
		if v.Power > 0 {
			powers[v.Power] = true
		}
	}
	return len(powers) == 1
}

// Remove stops a node and deletes its home.
func (n *churnNetwork) Remove(i int) error {
	if err := n.Stop(i); err != nil {
		return err
	}
	if err := os.RemoveAll(filepath.Clean(n.Nodes[i].Home)); err != nil {
		return fmt.Errorf("remove a node that has left: %w", err)
	}
	return nil
}

// Pass waits for the given number of further blocks.
func (n *churnNetwork) Pass(ctx context.Context, blocks int64) error {
	ctx, cancel := context.WithTimeout(ctx, churnUpWait)
	defer cancel()
	st, err := n.Client.Status(ctx)
	if err != nil {
		return err
	}
	_, err = n.WaitFor(ctx, 0, func(now *api.Status) bool { return now.Height >= st.Height+blocks })
	return err
}
