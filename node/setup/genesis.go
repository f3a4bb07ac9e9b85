package setup

import (
	"encoding/json"
	"fmt"

	"weir/app/auth"
	"weir/client"
	"weir/node/home"
	"weir/protocol"
)

// The names that new networks give.
const (
	// OwnerRole may create relations; OwnerKey is its key, in the network's own keys/.
	OwnerRole = "weir"
	OwnerKey  = "weir"
	// GatewayKey is the key with which a node signs for sessions that hold none, in the node's
	// own keys/.
	GatewayKey = "gateway"
)

// NodeName is the name of node i: its moniker, and in genesis the name of its gateway.
func NodeName(i int) string { return fmt.Sprintf("node%d", i) }

// Member is a key that genesis admits to a role beside the owner's.
type Member struct {
	Role    string
	Key     *client.Key
	Writers []string // the producers that it may append as
}

// Genesis makes the keys of a new network and its application state: the role weir with
// CREATE, whose key lies in keyHome, a gateway key in every node's home, and the members' roles.
// The network begins with the newest frozen version.
func Genesis(keyHome string, nodeHomes []string, members []Member) (json.RawMessage, error) {
	return GenesisOf(protocol.Stable, keyHome, nodeHomes, members)
}

// GenesisOf is Genesis for a network that begins with a version of the rules.
func GenesisOf(version uint32, keyHome string, nodeHomes []string, members []Member) (
	json.RawMessage, error,
) {
	if err := CheckNewVersion(version); err != nil {
		return nil, err
	}
	g := auth.Genesis{ProtocolVersion: version, Parameters: auth.ParametersOf(version)}
	owner, err := ownKey(keyHome, OwnerKey)
	if err != nil {
		return nil, err
	}
	for i, home := range nodeHomes {
		k, err := ownKey(home, GatewayKey)
		if err != nil {
			return nil, err
		}
		g.Gateways = append(g.Gateways, auth.Gateway{
			Node: NodeName(i), Key: auth.Key(k.Public()),
		})
	}
	if err := shareDatabaseKey(nodeHomes); err != nil {
		return nil, err
	}
	roles := []*auth.Role{{
		Name: OwnerRole, Rights: []string{"CREATE", "GOVERN"}, Gateways: []string{auth.AnyWriter},
		Keys: []auth.RoleKey{{
			Key: auth.Key(owner.Public()), Writers: []string{auth.AnyWriter}, Admin: true,
		}},
	}}
	for _, m := range members {
		role := roles[len(roles)-1]
		if role.Name != m.Role { // members of a role stand together
			role = &auth.Role{Name: m.Role, Rights: []string{}, Gateways: []string{}}
			roles = append(roles, role)
		}
		role.Keys = append(role.Keys, auth.RoleKey{
			Key: auth.Key(m.Key.Public()), Writers: m.Writers,
		})
	}
	for _, r := range roles {
		g.Roles = append(g.Roles, *r)
	}
	if err := g.Check(); err != nil {
		return nil, fmt.Errorf("make the genesis state: %w", err)
	}
	text, err := json.Marshal(g)
	if err != nil {
		return nil, fmt.Errorf("encode the genesis state: %w", err)
	}
	return text, nil
}

// CheckNewVersion returns an error unless a new network may begin with a protocol version: the
// newest frozen one, or a draft.
func CheckNewVersion(version uint32) error {
	switch {
	case version >= protocol.Stable && version <= protocol.Newest:
		return nil
	case protocol.Newest == protocol.Stable:
		return fmt.Errorf("the protocol version must be %d, not %d", protocol.Stable, version)
	}
	return fmt.Errorf("the protocol version must be %d, or %d for the draft, not %d",
		protocol.Stable, protocol.Newest, version)
}

// ownKey loads a key of a home, or makes it.
func ownKey(home, name string) (*client.Key, error) {
	ks := client.HomeKeys(home)
	if ks.Has(name) {
		return ks.Load(name)
	}
	return ks.Create(name)
}

// shareDatabaseKey gives the same database key to all nodes of a local network, which belong to one
// organisation. A single node creates its key when it needs one.
func shareDatabaseKey(homes []string) error {
	if len(homes) < 2 {
		return nil
	}
	k, err := ownKey(homes[0], home.DatabaseKey)
	for _, dir := range homes[1:] {
		if ks := client.HomeKeys(dir); err == nil && !ks.Has(k.Name) {
			err = ks.Save(k)
		}
	}
	return err
}
