package api

import "time"

// PathNetwork is the endpoint that reports the validators and whether blocks are being committed.
const PathNetwork = "/v1/network"

// Network is the state of the network as one node sees it.
type Network struct {
	ChainID   string    `json:"chain_id"`
	Height    int64     `json:"height"`
	BlockTime time.Time `json:"block_time"` // of the block at Height
	// Now is the node's current time. It lets a client compute the age of a block regardless of clock
	// skew.
	Now time.Time `json:"now"`
	// Problem describes in one sentence what is wrong, for example "No block for 40 s: 2 of 4
	// validators are silent." It is empty if blocks are being committed and all validators sign them.
	Problem string `json:"problem,omitempty"`
	// SaidBy is set by a light node, which verifies only the addresses and voting powers of the
	// validators. It is the URL of the node that reported the other, unverified fields.
	SaidBy     string      `json:"said_by,omitempty"`
	Validators []Validator `json:"validators"`
}

// Validator is a member of the current validator set.
type Validator struct {
	Name         string `json:"name"` // empty if the node does not know it
	Organisation string `json:"organisation,omitempty"`
	Address      Hex    `json:"address"`
	Power        int64  `json:"power"`
	// Signed is the last height for which this node has seen the validator's signature, or 0.
	Signed   int64      `json:"signed"`
	LastSeen *time.Time `json:"last_seen,omitempty"` // time of that signature
	Silent   bool       `json:"silent,omitempty"`    // missed the latest blocks or the current round
}

// Peer is a node to which the reporting node is connected.
type Peer struct {
	ID      string `json:"id"`
	Name    string `json:"name"`
	Inbound bool   `json:"inbound"` // the peer dialled this node, so it can reach it
}
