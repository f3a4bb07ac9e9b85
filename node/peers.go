package node

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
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
	admitted []string // node IDs from weir.toml
	// configured has the IDs from config.toml that are not known as members' nodes. Those are left to
	// weir_nodes, since config.toml still lists them after they are voted out. mu guards it.
	configured []string
	home       string
	log        *slog.Logger
	mu         sync.Mutex
	logged     map[string]bool // IDs of refused peers that have been logged
	reads      *session.Sessions
}

// memberPeers is a directory in the home with an empty file for each ID from config.toml that has
// been seen as a member's node. The state forgets removed nodes, so a restart would admit them.
const memberPeers = "config/member_peers"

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
		App: a, admitted: p.Admit, reads: &session.Sessions{Node: from},
		home: home, log: log, logged: map[string]bool{},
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
	c.configured = slices.DeleteFunc(configured, func(id string) bool {
		_, err := os.Stat(filepath.Join(home, memberPeers, id))
		return err == nil || containsNode(c.founders, id)
	})
	return c, nil
}

// column returns the only column of a query over the tables of the members, if it can be read.
func (c *peerAllowlist) column(query string) (list []string, ok bool) {
	s := c.Snapshot()
	if s == nil || !s.Rules().Supports(feature.Members) {
		return nil, false
	}
	rows, err := c.reads.Read(context.Background(), query)
	if err != nil {
		return nil, false
	}
	for i := range rows.Len {
		list = append(list, string(value.AppendText(nil, rows.Cols[0].Datum(i))))
	}
	return list, true
}

const addressesQuery = "SELECT address FROM public.weir_nodes WHERE address IS NOT NULL"

// addresses returns the addresses of the members' nodes, as ID@HOST:PORT.
func (c *peerAllowlist) addresses() []string {
	if list, ok := c.column(addressesQuery); ok {
		return list
	}
	return c.founders
}

// admits reports whether a node may connect, given the addresses of the members' nodes. If no
// member has declared an address, there is no allowlist and any node may connect.
func (c *peerAllowlist) admits(members []string, id string) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.configured = slices.DeleteFunc(c.configured, func(id string) bool {
		if !containsNode(members, id) {
			return false
		}
		dir := filepath.Join(c.home, memberPeers)
		err := errors.Join(os.MkdirAll(dir, 0o700), os.WriteFile(filepath.Join(dir, id), nil, 0o600))
		if err != nil {
			c.log.Warn("cannot record that a peer in config.toml is a member's node", "error", err)
		}
		return true
	})
	return len(members) == 0 && len(c.founders) == 0 || slices.Contains(c.admitted, id) ||
		slices.Contains(c.configured, id) || containsNode(members, id)
}

// expelled is consensus.Config.Expelled.
func (c *peerAllowlist) expelled(peers []string) (expelled []string, nodes map[string]string) {
	members, ok := c.column(addressesQuery)
	if !ok {
		return nil, nil
	}
	expelled = slices.DeleteFunc(peers, func(id string) bool { return c.admits(members, id) })
	if len(expelled) == 0 {
		return nil, nil
	}
	rows, _ := c.column("SELECT v.validator || ' ' || n.address " +
		"FROM public.weir_validators v JOIN public.weir_nodes n USING (node, org) " +
		"WHERE n.address IS NOT NULL")
	nodes = map[string]string{}
	for _, row := range rows {
		validator, address, _ := strings.Cut(row, " ")
		nodes[validator], _, _ = strings.Cut(address, "@")
	}
	return expelled, nodes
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
	if !ok || c.admits(c.addresses(), id) { // no filter by address: members may share one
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
