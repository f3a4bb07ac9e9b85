package bench

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"

	"weir/client"
	"weir/client/api"
	"weir/consensus"
	"weir/internal/term"
	"weir/node/config"
	"weir/node/setup"
	"weir/testnet"
)

// JoinConfig says what Join loads.
type JoinConfig struct {
	Bytes uint64    // of payload
	Weir  string    // the program that nodes run
	Out   io.Writer // takes a progress bar while it loads
}

// Join measures restarts and state sync with much state. It runs a node, loads it, stops, kills and
// starts it again, and lets a second one join. Figures are from the start of a process until it
// answers at the tip, with an app hash that the other has too.
func Join(ctx context.Context, cfg JoinConfig) (figures []Figure, err error) {
	err = temporary(1, cfg.Weir, testnet.Deployment{}, func(net *testnet.Network) error {
		figures, err = join(ctx, cfg, net)
		return err
	})
	return figures, err
}

func join(ctx context.Context, cfg JoinConfig, net *testnet.Network) (figures []Figure, err error) {
	if err := snapshotOften(net.Nodes[0].Home); err != nil {
		return nil, err
	}
	first := &timedNode{net: net, index: 0}
	if _, err := first.start(ctx); err != nil {
		return nil, err
	}
	rows, err := fillOnly(ctx, net, cfg)
	if err != nil {
		return nil, err
	}
	figures = append(figures, Figure{Name: "rows", Value: float64(rows), Unit: "rows"})
	if _, err := first.restart(ctx, net.Stop); err != nil {
		return nil, err
	}
	figures = append(figures, first.took("restart after a stop"))
	st, err := first.restart(ctx, net.Kill)
	if err != nil {
		return nil, err
	}
	figures = append(figures, first.took("restart after a kill"))
	for _, p := range st.Disk {
		figures = append(figures, Figure{
			Name: "on disk: " + p.Part, Value: float64(p.Bytes) / (1 << 20), Unit: "MiB",
		})
	}
	second, err := joinBeside(ctx, net)
	if err != nil {
		return nil, err
	}
	if st, err = second.start(ctx); err != nil {
		return nil, err
	}
	figures = append(figures, second.took("state sync, to the tip"))
	return figures, sameHash(ctx, net, st)
}

// fillOnly loads the network's only node with a progress bar.
func fillOnly(ctx context.Context, net *testnet.Network, cfg JoinConfig) (uint64, error) {
	key, err := client.HomeKeys(net.Dir).Load(setup.OwnerKey)
	if err != nil {
		return 0, err
	}
	bar := term.NewProgress(cfg.Out, "bytes", cfg.Bytes)
	defer bar.Finish()
	return Fill(ctx, FillConfig{
		Nodes: net.URLs(), Key: key, Role: setup.OwnerRole, Bytes: cfg.Bytes, Progress: bar.Add,
	})
}

// snapshotOften makes a node offer each of its checkpoints.
func snapshotOften(home string) error {
	c, err := config.Load(home)
	if err != nil {
		return err
	}
	c.Ledger.SnapshotBlocks = 1
	return c.Write(home)
}

// timedNode is a node whose starts are timed.
type timedNode struct {
	net   *testnet.Network
	index int
	last  time.Duration
}

func (n *timedNode) start(ctx context.Context) (*api.Status, error) {
	begun := time.Now()
	if err := n.net.Start(n.index, true); err != nil {
		return nil, err
	}
	wait, cancel := context.WithTimeout(ctx, 10*time.Minute)
	defer cancel()
	st, err := n.net.WaitFor(wait, n.index, func(st *api.Status) bool {
		return !st.CatchingUp && (n.index == 0 || st.Height > 0)
	})
	n.last = time.Since(begun)
	return st, err
}

func (n *timedNode) restart(ctx context.Context, end func(i int) error) (*api.Status, error) {
	if err := end(n.index); err != nil {
		return nil, err
	}
	return n.start(ctx)
}

func (n *timedNode) took(name string) Figure {
	return Figure{Name: name, Value: n.last.Seconds(), Unit: "s"}
}

// joinBeside makes the home of a second node that trusts what the first says now.
func joinBeside(ctx context.Context, net *testnet.Network) (*timedNode, error) {
	home, ports := filepath.Join(filepath.Dir(net.Dir), "joined"), net.Nodes[0].Ports.Node(1)
	st, err := net.WaitReady(ctx, 0)
	if err != nil {
		return nil, err
	}
	if st.CheckpointHeight < 1 {
		return nil, errors.New("the node has no checkpoint yet")
	}
	rpc := fmt.Sprint("127.0.0.1:", net.Nodes[0].Ports.RPC)
	id, hash, err := trusted(ctx, rpc, st.CheckpointHeight)
	if err != nil {
		return nil, err
	}
	peer := id + "@" + fmt.Sprint("127.0.0.1:", net.Nodes[0].Ports.P2P)
	join := &consensus.Join{RPC: []string{rpc}, Height: st.CheckpointHeight, Hash: hash}
	node := &testnet.Node{Index: 1, Home: home, Ports: ports}
	return &timedNode{net: net, index: 1}, addNode(net, node, "joined", []string{peer}, join)
}

// addNode creates the home of a node that joins a network by state sync.
func addNode(
	net *testnet.Network, node *testnet.Node, name string, peers []string, join *consensus.Join,
) error {
	genesis, err := os.ReadFile(net.Genesis())
	if err != nil {
		return err
	}
	_, err = setup.Join(setup.Node{
		TrustLocal: true,
		Home:       node.Home, Name: name, PG: node.Ports.PG, HTTP: node.Ports.HTTP, P2P: node.Ports.P2P,
		Metrics: node.Ports.Metrics,
	}, genesis, peers, join, setup.Members{})
	if err == nil {
		net.Nodes = append(net.Nodes, node)
	}
	return err
}

// trusted asks a node's CometBFT for its id and the hash of a header.
func trusted(ctx context.Context, rpc string, height int64) (id string, hash []byte, err error) {
	var status struct {
		Result struct {
			Node struct{ ID string } `json:"node_info"`
		}
	}
	if err := getJSON(ctx, "http://"+rpc+"/status", &status); err != nil {
		return "", nil, err
	}
	var answer commitAnswer
	url := fmt.Sprintf("http://%s/commit?height=%d", rpc, height)
	if err := getJSON(ctx, url, &answer); err != nil {
		return "", nil, err
	}
	return status.Result.Node.ID, answer.Result.Header.Commit.ID.Hash, nil
}

func getJSON(ctx context.Context, url string, to any) error {
	text, err := fetch(ctx, url)
	if err == nil {
		err = json.Unmarshal([]byte(text), to)
	}
	if err != nil {
		return fmt.Errorf("ask the node: %w", err)
	}
	return nil
}

// sameHash checks that the first node has the state of the one that joined.
func sameHash(ctx context.Context, net *testnet.Network, joined *api.Status) error {
	c, err := client.New(net.Nodes[0].HTTP())
	if err != nil {
		return err
	}
	defer c.Close()
	want, err := c.AppHash(ctx, joined.Height)
	if err != nil {
		return err
	}
	if string(want.AppHash) != string(joined.AppHash) {
		return fmt.Errorf("at height %d the joined node has %x, the other %x", joined.Height,
			joined.AppHash, want.AppHash)
	}
	return nil
}
