package api

import "time"

// PathNetwork tells who validates, and whether blocks come.
const PathNetwork = "/v1/network"

// Network is how a node sees its network.
type Network struct {
	ChainID   string    `json:"chain_id"`
	Height    int64     `json:"height"`
	BlockTime time.Time `json:"block_time"` // of that block
	// Now is the node's own clock, so that a reader with another clock can tell how old a block is.
	Now time.Time `json:"now"`
	// Problem is one sentence about what is wrong, empty if blocks come and all validators sign them:
	// "No block for 40 s: 2 of 4 validators are silent."
	Problem string `json:"problem,omitempty"`
	// SaidBy is the URL of the node whose word all but the addresses and the powers of validators are,
	// from a light node, which has verified those.
	SaidBy     string      `json:"said_by,omitempty"`
	Validators []Validator `json:"validators"`
}

// Validator is one of those who sign blocks now.
type Validator struct {
	Name         string `json:"name"` // empty if the node does not know it
	Organisation string `json:"organisation,omitempty"`
	Address      Hex    `json:"address"`
	Power        int64  `json:"power"`
	// Signed is the last height whose block this node has seen signed by it; 0: none.
	Signed   int64      `json:"signed"`
	LastSeen *time.Time `json:"last_seen,omitempty"` // of that signature
	Silent   bool       `json:"silent,omitempty"`    // it has missed the last blocks, or the round now
}

// Peer is a node that another one is connected to.
type Peer struct {
	ID      string `json:"id"`
	Name    string `json:"name"`
	Inbound bool   `json:"inbound"` // it has dialled the other node, and so can reach it
}
