package node

import (
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync"

	abci "github.com/cometbft/cometbft/abci/types"

	"weir/app"
	"weir/consensus"
	"weir/node/config"
	"weir/node/session"
	"weir/protocol/feature"
	"weir/stream/value"
)

// peerAllowlist wraps the application and knows the nodes of the network's members. It supplies
// their addresses, and if filter_peers is set in config.toml, CometBFT asks it whether a peer may
// connect.
type peerAllowlist struct {
	*app.App
	founders []string // ID@HOST:PORT, from the genesis file
	admitted []string // node IDs from weir.toml, and those from config.toml that are not founders
	log      *slog.Logger
	mu       sync.Mutex
	logged   map[string]bool // IDs of refused peers that have been logged
	reads    *session.Sessions
}

// newPeerAllowlist returns an allowlist that uses the members of the genesis file until the first
// block is committed.
func newPeerAllowlist(
	a *app.App, from session.Node, appState []byte, home string, p config.Peers, log *slog.Logger,
) (*peerAllowlist, error) {
	configured, err := consensus.Peers(home)
	if err != nil {
		return nil, err
	}
	c := &peerAllowlist{
		App: a, admitted: slices.Clone(p.Admit), reads: &session.Sessions{Node: from},
		log: log, logged: map[string]bool{},
	}
	var g struct {
		Gateways []struct {
			Address string `json:"address"`
		} `json:"gateways"`
	}
	if err := json.Unmarshal(appState, &g); err != nil {
		return nil, fmt.Errorf("the application state of the genesis file: %w", err)
	}
	for _, gw := range g.Gateways {
		if gw.Address != "" {
			c.founders = append(c.founders, gw.Address)
		}
	}
	for _, id := range configured { // config.toml still lists founders that were voted out
		if !containsNode(c.founders, id) {
			c.admitted = append(c.admitted, id)
		}
	}
	return c, nil
}

// addresses returns the addresses of the members' nodes, as ID@HOST:PORT.
func (c *peerAllowlist) addresses() []string {
	s := c.Snapshot()
	if s == nil || !s.Rules().Supports(feature.Members) {
		return c.founders
	}
	rows, err := c.reads.Read(context.Background(),
		"SELECT address FROM weir_nodes WHERE address IS NOT NULL")
	if err != nil {
		return c.founders
	}
	list := make([]string, rows.Len)
	for i := range list {
		list[i] = string(value.AppendText(nil, rows.Cols[0].Datum(i)))
	}
	return list
}

// admits reports whether a node may connect. If no member has declared an address, there is no
// allowlist and any node may connect.
func (c *peerAllowlist) admits(id string) bool {
	list := c.addresses()
	return len(list) == 0 && len(c.founders) == 0 || slices.Contains(c.admitted, id) ||
		containsNode(list, id)
}

// containsNode reports whether one of the addresses belongs to the node with the given ID.
func containsNode(addresses []string, id string) bool {
	return slices.ContainsFunc(addresses, func(a string) bool { return strings.HasPrefix(a, id+"@") })
}

const (
	codeUnknownPeer = 1   // the ABCI code that refuses a peer
	maxLoggedPeers  = 100 // bounds the log, since anyone can generate node IDs
)

// Query implements abci.Application. CometBFT uses it only to filter peers.
func (c *peerAllowlist) Query(
	_ context.Context, r *abci.RequestQuery,
) (*abci.ResponseQuery, error) {
	id, ok := strings.CutPrefix(r.Path, "/p2p/filter/id/")
	if !ok || c.admits(id) { // no filter by address: members may share one
		return &abci.ResponseQuery{}, nil
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(c.logged) < maxLoggedPeers && !c.logged[id] {
		c.logged[id] = true
		c.log.Warn("refused a node that belongs to no member; [peers] in weir.toml can admit it",
			"id", id)
	}
	return &abci.ResponseQuery{Code: codeUnknownPeer, Log: "it belongs to no member"}, nil
}
