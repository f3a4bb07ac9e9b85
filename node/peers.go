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
	"weir/stream/value"
)

// circle knows the nodes of the network's members. CometBFT asks it who may connect, if
// filter_peers in config.toml is true, and where to find them.
type circle struct {
	*app.App
	founders []string // ID@HOST:PORT, from the genesis file
	admitted []string // ids that weir.toml has, and config.toml beside the founders
	log      *slog.Logger
	mu       sync.Mutex
	told     map[string]bool // ids of strangers that are in the log
	reads    *session.Sessions
}

// newCircle reads the members of the genesis file, which hold until there is a first block.
func newCircle(
	a *app.App, from session.Node, appState []byte, home string, p config.Peers, log *slog.Logger,
) (*circle, error) {
	configured, err := consensus.Peers(home)
	if err != nil {
		return nil, err
	}
	c := &circle{
		App: a, admitted: slices.Clone(p.Admit), reads: &session.Sessions{Node: from},
		log: log, told: map[string]bool{},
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
	for _, id := range configured { // a founder who is voted out stands there for ever
		if !has(c.founders, id) {
			c.admitted = append(c.admitted, id)
		}
	}
	return c, nil
}

// addresses are those of the members' nodes, as ID@HOST:PORT.
func (c *circle) addresses() []string {
	s := c.Snapshot()
	if s == nil || !s.Rules().Members {
		return c.founders
	}
	ctx := context.Background()
	q, err := c.reads.Ask(ctx, "SELECT address FROM weir_nodes WHERE address IS NOT NULL")
	if err != nil {
		return c.founders
	}
	a, _, err := c.reads.Answer(ctx, q)
	if err != nil {
		return c.founders
	}
	defer a.Free()
	rows := a.Batch(0, a.Len())
	list := make([]string, rows.Len)
	for i := range list {
		list[i] = string(value.AppendText(nil, rows.Cols[0].Datum(i)))
	}
	return list
}

// admits reports whether a node may connect. A network whose members have said no address has no
// list of them: everybody may.
func (c *circle) admits(id string) bool {
	list := c.addresses()
	return len(list) == 0 && len(c.founders) == 0 || slices.Contains(c.admitted, id) ||
		has(list, id)
}

// has reports whether one of the addresses is that of a node.
func has(addresses []string, id string) bool {
	return slices.ContainsFunc(addresses, func(a string) bool { return strings.HasPrefix(a, id+"@") })
}

const (
	codeStranger = 1   // refuses a peer
	maxTold      = 100 // strangers in the log: anyone can make up ids
)

// Query implements abci.Application. CometBFT asks nothing else.
func (c *circle) Query(_ context.Context, r *abci.RequestQuery) (*abci.ResponseQuery, error) {
	id, ok := strings.CutPrefix(r.Path, "/p2p/filter/id/")
	if !ok || c.admits(id) { // addresses say nothing: several members may share one
		return &abci.ResponseQuery{}, nil
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(c.told) < maxTold && !c.told[id] {
		c.told[id] = true
		c.log.Warn("refused a node that belongs to no member; [peers] in weir.toml can admit it",
			"id", id)
	}
	return &abci.ResponseQuery{Code: codeStranger, Log: "it belongs to no member"}, nil
}
