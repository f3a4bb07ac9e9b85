package bench

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"weir/client"
	"weir/client/api"
	"weir/node/config"
	"weir/testnet"
)

// churnUpWait is how long a node may take until it has all blocks.
const churnUpWait = 3 * time.Minute

// churnNetwork is a network of processes whose validators change. Its methods are for one
// goroutine.
type churnNetwork struct {
	*testnet.Network
	Client *client.Client // of node 0
	Key    *client.Key    // of the organisation that runs all nodes, its admin key too
	signer *client.Signer
	ports  testnet.Ports // of node 0
}

// startChurn founds a network of n validators in a new directory, and waits until all of them
// answer. ports are those of node 0.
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
	defer func() {
		if err != nil {
			err = errors.Join(err, net.End())
		}
	}()
	for i, node := range net.Nodes {
		if err := churnSnapshotOften(node.Home); err != nil {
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
	if net.Key, err = client.HomeKeys(net.Dir).Load(testnet.OwnerKey); err != nil {
		return nil, err
	}
	if net.Client, err = client.New(net.Nodes[0].HTTP()); err != nil {
		return nil, err
	}
	net.signer, err = net.Client.NewSigner(ctx, net.Key, testnet.OwnerRole)
	return net, err
}

// End stops all nodes.
func (n *churnNetwork) End() error {
	if n.Client != nil {
		n.Client.Close()
	}
	return n.Down()
}

// churnSnapshotOften makes a node offer each of its checkpoints.
func churnSnapshotOften(home string) error {
	c, err := config.Load(home)
	if err != nil {
		return err
	}
	c.Ledger.SnapshotBlocks = 1
	return c.Write(home)
}

// synced waits until a node has all blocks.
func (n *churnNetwork) synced(ctx context.Context, i int) error {
	ctx, cancel := context.WithTimeout(ctx, churnUpWait)
	defer cancel()
	_, err := n.WaitFor(ctx, i, func(st *api.Status) bool { return !st.CatchingUp && st.Height > 0 })
	return err
}

// Exec runs a statement that the organisation signs.
func (n *churnNetwork) Exec(ctx context.Context, sql string) error {
	_, err := n.signer.Exec(ctx, sql)
	return err
}

// Decide runs a statement in the name of the network, by a vote.
func (n *churnNetwork) Decide(ctx context.Context, sql string) error {
	if err := n.Exec(ctx, "CALL propose("+quoted(sql)+")"); err != nil {
		return err
	}
	rows, err := n.table(ctx, "SELECT state FROM weir_proposals ORDER BY id DESC LIMIT 1")
	if err == nil && (len(rows) != 1 || rows[0][0] != "passed") {
		err = fmt.Errorf("the network did not decide %s: %v", sql, rows)
	}
	return err
}

// quoted writes a text as a constant of SQL.
func quoted(s string) string { return "'" + strings.ReplaceAll(s, "'", "''") + "'" }

// table asks for rows and returns their texts, empty for NULL.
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

// validator is what the network has about one.
type validator struct {
	State string
	Power int64
}

// Validators returns them by address.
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

// Until waits until the validators are as somebody wants them, which what says.
func (n *churnNetwork) Until(
	ctx context.Context, what string, will func(map[string]validator) bool,
) error {
	ctx, cancel := context.WithTimeout(ctx, churnUpWait)
	defer cancel()
	for {
		all, err := n.Validators(ctx)
		if err == nil && will(all) {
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

// equal reports whether so many validators have power, and all the same.
func equal(count int) func(map[string]validator) bool {
	return func(all map[string]validator) bool {
		powers, have := map[int64]bool{}, 0
		for _, v := range all {
			if v.Power > 0 {
				powers[v.Power] = true
				have++
			}
		}
		return have == count && len(powers) == 1
	}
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

// Pass waits until so many further blocks are there.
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
