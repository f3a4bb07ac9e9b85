package bench

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"weir/client"
	"weir/node/setup"
	"weir/testnet"
)

// upWait is how long a network may take to become ready.
const upWait = time.Minute

// temporary lays out a network of weir processes on this machine, calls use, and removes the
// network. The network's parent directory is available for further homes, and the ports of one more
// node are free above its own.
func temporary(
	nodes int, weir string, d testnet.Deployment, use func(*testnet.Network) error,
) (err error) {
	dir, err := os.MkdirTemp("", "weir-bench-")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	ports, err := testnet.RandomPorts(nodes + 1)
	if err != nil {
		return err
	}
	net, err := testnet.Create(testnet.Options{
		Dir: filepath.Join(dir, "network"), ChainID: "weir-bench", Nodes: nodes, Ports: ports,
		Executable: weir, Deployment: d,
	})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, net.Down()) }()
	return use(net)
}

// start starts all nodes and waits until they are ready.
func start(ctx context.Context, net *testnet.Network) error {
	for i := range net.Nodes {
		if err := net.Start(i, true); err != nil {
			return err
		}
	}
	wait, cancel := context.WithTimeout(ctx, upWait)
	defer cancel()
	for i := range net.Nodes {
		if _, err := net.WaitReady(wait, i); err != nil {
			return err
		}
	}
	return nil
}

// Local runs a benchmark on a temporary network, whose nodes, key and role it sets in cfg.
func Local[T any](ctx context.Context, nodes int, weir string, cfg Config,
	measure func(context.Context, Config) (T, error),
) (figures T, err error) {
	if cfg.Down < 0 || cfg.Down > max(nodes-1, 0)/3 {
		return figures, fmt.Errorf("%d validators are to be down, but a network of %d tolerates 0 to %d",
			cfg.Down, nodes, max(nodes-1, 0)/3)
	}
	err = temporary(nodes, weir, cfg.Deployment, func(net *testnet.Network) error {
		if err := start(ctx, net); err != nil {
			return err
		}
		up := nodes - cfg.Down
		for i := up; i < nodes; i++ {
			if err := net.Kill(i); err != nil {
				return err
			}
		}
		cfg.Nodes, cfg.Role, cfg.processes = net.URLs()[:up], setup.OwnerRole, net.Nodes[:up]
		cfg.SQL = fmt.Sprintf("postgresql://%s@127.0.0.1:%d/weir?sslmode=disable", cfg.Role,
			net.Nodes[0].Ports.PG)
		for _, n := range net.Nodes[:up] {
			cfg.Metrics = append(cfg.Metrics, fmt.Sprintf("http://127.0.0.1:%d/metrics", n.Ports.Metrics))
		}
		if cfg.Key, err = client.HomeKeys(net.Dir).Load(setup.OwnerKey); err != nil {
			return err
		}
		figures, err = measure(ctx, cfg)
		return err
	})
	return figures, err
}
