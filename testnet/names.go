package testnet

import (
	"encoding/json"

	"weir/node/setup"
)

// Aliases of constants that have moved to node/setup, kept for external programs.
const (
	OwnerRole  = setup.OwnerRole
	OwnerKey   = setup.OwnerKey
	GatewayKey = setup.GatewayKey
)

// Member is a key that the genesis file adds to a role, in addition to the owner's.
type Member = setup.Member

// NodeName returns the name of node i.
func NodeName(i int) string { return setup.NodeName(i) }

// MakeGenesis calls setup.Genesis.
func MakeGenesis(keyHome string, nodeHomes []string, members []Member) (json.RawMessage, error) {
	return setup.Genesis(keyHome, nodeHomes, members)
}
