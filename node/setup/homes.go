package setup

import (
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"weir/client"
	"weir/consensus"
	"weir/node/authn"
	"weir/node/config"
)

// Node describes a node whose home is to be created. It listens on loopback addresses.
type Node struct {
	Home, Name string
	PG, HTTP   int
	Metrics    int  // 0 disables metrics
	P2P        int  // CometBFT's peer port; its RPC uses the next port
	Quiet      bool // log only warnings and errors
	TrustLocal bool // local clients need no credentials; only for development and tests
}

// Members holds what a joining node needs to know about a network of several organisations.
type Members struct {
	Remote       bool   // the nodes run on separate machines
	Certificates []byte // PEM certificates of the header servers; nil pins none
}

// configure writes weir.toml.
func (n *Node) configure() error {
	c := config.Default()
	c.TLS, c.Access = new(config.TLS), &config.Access{TrustLocal: n.TrustLocal, Reviewed: true}
	c.Name = n.Name
	if n.Quiet {
		c.LogLevel = "warn"
	}
	c.Listen.PG, c.Listen.HTTP = loopback(n.PG), loopback(n.HTTP)
	if c.Listen.Metrics = ""; n.Metrics > 0 {
		c.Listen.Metrics = loopback(n.Metrics)
	}
	return c.Write(n.Home)
}

func loopback(port int) string { return net.JoinHostPort("127.0.0.1", strconv.Itoa(port)) }

// Found creates all the homes of a new network, each with an identical genesis.json. A single home
// is dir itself. Several are node0, node1 and so on within dir, with ports consensus.PortStep
// apart.
func Found(dir, chainID string, nodes []Node, appState []byte) error {
	for i := range nodes {
		if err := nodes[i].configure(); err != nil {
			return err
		}
	}
	if nodes[0].Home == dir {
		_, err := consensus.InitHome(consensus.InitOptions{
			Home: dir, Port: nodes[0].P2P, ChainID: chainID, AppState: appState, Name: nodes[0].Name,
		})
		if err != nil {
			return fmt.Errorf("create the home: %w", err)
		}
		return nil
	}
	_, err := consensus.InitNetwork(dir, len(nodes), nodes[0].P2P, appState, chainID)
	if err != nil {
		return fmt.Errorf("create the homes: %w", err)
	}
	return nil
}

// Join creates the home of an additional node, given the network's exact genesis.json, and returns
// the node's peer address. The node will start with state sync from a trusted header.
func Join(
	n Node, genesis []byte, peers []string, from *consensus.Join, m Members,
) (peer string, err error) {
	if err := checkAddresses(peers, from.RPC); err != nil {
		return "", err
	}
	if consensus.Prepared(n.Home) { // created by weir org new
		if err := consensus.SetGenesis(n.Home, genesis, peers); err != nil {
			return "", err
		}
		if err := errors.Join(consensus.SetJoin(n.Home, from), m.Write(n.Home)); err != nil {
			return "", err
		}
		return consensus.CheckNodeKey(n.Home)
	}
	if list, _ := os.ReadDir(n.Home); len(list) == 0 {
		defer func() {
			if err != nil { // so that the command can be retried
				err = errors.Join(err, os.RemoveAll(n.Home))
			}
		}()
	}
	o := consensus.InitOptions{
		Home: n.Home, Port: n.P2P, Genesis: genesis, Peers: peers, Join: from,
	}
	if m.Remote {
		o.Profile = consensus.Production
	}
	made, err := consensus.InitHome(o)
	if err != nil {
		return "", err
	}
	if err := n.configure(); err != nil {
		return "", err
	}
	if _, err = client.HomeKeys(n.Home).Create(GatewayKey); err != nil {
		return "", err
	}
	if m.Remote { // its loopback address is useless to other machines
		made.Peer = made.NodeID
	}
	return made.Peer, m.Write(n.Home)
}

// Write stores the certificates in a home.
func (m *Members) Write(home string) error {
	if m.Certificates == nil {
		return nil
	}
	if err := authn.Trust(home, m.Certificates); err != nil {
		return err
	}
	own, err := os.ReadFile(filepath.Join(home, authn.CertFile))
	if errors.Is(err, fs.ErrNotExist) { // its HTTP API is local only
		return nil
	}
	if err != nil {
		return fmt.Errorf("the node's own certificate: %w", err)
	}
	return authn.Trust(home, own)
}

// checkAddresses validates the syntax of peer and RPC addresses.
func checkAddresses(peers, rpc []string) error {
	for _, p := range peers {
		id, addr, _ := strings.Cut(p, "@")
		_, port, err := net.SplitHostPort(addr)
		if raw, bad := hex.DecodeString(id); bad != nil || len(raw) != 20 || err != nil || port == "" {
			return fmt.Errorf("%q is not the address of a peer, which is ID@HOST:PORT", p)
		}
	}
	for _, r := range rpc {
		addr := strings.TrimPrefix(strings.TrimPrefix(r, "http://"), "https://")
		if _, port, err := net.SplitHostPort(addr); err != nil || port == "" {
			return fmt.Errorf("%q is neither the HTTP API of a node, https://HOST:PORT, nor the HOST:PORT "+
				"of its CometBFT RPC", r)
		}
	}
	return nil
}
