package home

import (
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strconv"

	"weir/app/members"
	"weir/app/tx"
	"weir/client/verify/comet"
)

// Genesis is what a node needs to know of genesis.json before CometBFT reads it.
type Genesis struct {
	Domain   tx.Domain
	Initial  int64 // the first height of the chain
	AppState json.RawMessage
	File     []byte // genesis.json itself
	Founders []members.Founder
	Origin   []byte // the genesis hash of the oldest predecessor; nil if there is none
}

// nameNodes gives the founders the nodes that files of older releases do not name: those have a
// gateway for each validator, in the same order.
func (g *Genesis) nameNodes() {
	var state struct {
		Gateways []struct {
			Node string `json:"node"`
		} `json:"gateways"`
	}
	err := json.Unmarshal(g.AppState, &state)
	if err != nil || len(state.Gateways) != len(g.Founders) {
		return // whoever begins the chain judges the state
	}
	for i := range g.Founders {
		g.Founders[i].Node = cmp.Or(g.Founders[i].Node, state.Gateways[i].Node)
	}
}

// ReadGenesis reads a home's genesis.json.
func ReadGenesis(home string) (*Genesis, error) {
	b, err := os.ReadFile(filepath.Join(home, "config", "genesis.json"))
	if err != nil {
		return nil, fmt.Errorf("reading the genesis file: %w", err)
	}
	var doc struct {
		ChainID  string          `json:"chain_id"`
		Initial  string          `json:"initial_height"`
		AppState json.RawMessage `json:"app_state"`

		Validators []struct {
			PubKey struct {
				Value []byte `json:"value"`
			} `json:"pub_key"`
			Power string `json:"power"`
			Name  string `json:"name"`
		} `json:"validators"`
	}
	if err := json.Unmarshal(b, &doc); err != nil {
		return nil, fmt.Errorf("reading the genesis file: %w", err)
	}
	g := &Genesis{
		Domain:   tx.Domain{ChainID: doc.ChainID, GenesisHash: sha256.Sum256(b)},
		AppState: doc.AppState, File: b,
	}
	if g.Initial, err = strconv.ParseInt(doc.Initial, 10, 64); err != nil || g.Initial < 1 {
		g.Initial = 1
	}
	for _, v := range doc.Validators {
		f := members.Founder{Node: v.Name}
		copy(f.Key[:], v.PubKey.Value)
		f.Power, err = strconv.ParseInt(v.Power, 10, 64)
		if err != nil || len(v.PubKey.Value) != len(f.Key) {
			return nil, fmt.Errorf("reading the genesis file: the key or power of validator %q is not "+
				"valid", v.Name)
		}
		g.Founders = append(g.Founders, f)
	}
	g.nameNodes()
	if parsed, err := comet.ParseGenesis(b); err == nil && parsed.Predecessor != nil {
		origin := parsed.Origin()
		g.Origin = origin[:]
	}
	return g, nil
}
