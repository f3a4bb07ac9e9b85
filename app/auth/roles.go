package auth

import (
	"encoding/binary"
	"slices"

	"weir/app/tx"
)

// Directory is replicated state that can be listed and written.
type Directory interface {
	Lister
	State
}

// Info is the stored description of a role.
type Info struct {
	Name     string
	Rights   Rights
	Gateways []string // node names, sorted; only AnyWriter means all nodes
	Membership
}

// List returns all roles, sorted by name.
func List(r Lister) ([]Info, error) {
	var out []Info
	for _, k := range r.Keys([]byte{kindRole}) {
		info, err := LoadInfo(r, string(k[1:]))
		if err != nil {
			return nil, err
		}
		out = append(out, info)
	}
	return out, nil
}

// LoadInfo returns the description of a role, or an UNKNOWN_ROLE rejection.
func LoadInfo(r Reader, role string) (Info, error) {
	e, err := loadRole(r, role)
	if err != nil {
		return Info{}, err
	}
	m, err := LoadMembership(r, role)
	return Info{Name: role, Rights: e.rights, Gateways: e.names, Membership: m}, err
}

// Organisation reports whether the role is an organisation, rather than a sub-role, a joint role or
// a role of the network.
func (i *Info) Organisation() bool { return i.Org != "" && i.IsOrganisation(i.Name) }

// NameTaken reports whether a role has or once had the name. Role names are never reused, because
// lanes, logs and receipts refer to them.
func NameTaken(r Reader, name string) (bool, error) {
	exists, err := RoleExists(r, name)
	if exists || err != nil {
		return exists, err
	}
	_, was, err := r.Probe(membershipKey(name))
	return was, err
}

// SaveInfo stores a role. The caller must have validated its name with CheckRoleName.
func SaveInfo(st State, i Info) {
	st.Set(roleKey(i.Name), entry{rights: i.Rights, names: sorted(i.Gateways)}.encode())
	SetMembership(st, i.Name, i.Membership)
}

// CheckRoleName returns a *tx.Reject unless name is a valid role name.
func CheckRoleName(name string, lim tx.Limits) error { return tx.CheckName("role", name, lim) }

// RemoveRoles deletes roles with their keys, grants and quota buckets. Their names stay taken.
func RemoveRoles(st Directory, roles []string) {
	removed := map[string]bool{}
	for _, role := range roles {
		removed[role] = true
		for _, k := range st.Keys(memberPrefix(role)) {
			st.Delete(k)
		}
		removeRole(st, role)
	}
	for _, k := range st.Keys([]byte{kindGrant}) {
		if removed[string(k[1+4:])] {
			st.Delete(k)
		}
	}
}

func removeRole(st State, role string) {
	st.Delete(bucketKey(role))
	for _, key := range [][]byte{defaultsKey(role), offersKey(role)} {
		if found, _ := exists(st, key); found {
			st.Delete(key)
		}
	}
	SetMembership(st, role, Membership{})
	st.Delete(roleKey(role))
}

// SubjectKey returns the key of the record of what an open proposal refers to.
func SubjectKey(proposal int64) []byte {
	return binary.BigEndian.AppendUint64([]byte{kindSubject}, uint64(proposal))
}

// IDsKey returns the key of the number of ids that an organisation has taken from its share.
func IDsKey(org string) []byte { return append([]byte{kindIDs}, org...) }

// memberPrefix returns the common prefix of the state entries for a role's signing keys.
func memberPrefix(role string) []byte {
	return append([]byte{kindKey, byte(len(role))}, role...)
}

// LoadKey returns a signing key of a role. found is false if the role does not have that key.
func LoadKey(r Reader, role string, key Key) (k RoleKey, found bool, err error) {
	e, found, err := load(r, memberKey(role, key))
	return RoleKey{Key: key, Writers: e.names, Admin: e.rights.Has(Admin)}, found, err
}

// KeysOf returns the signing keys of a role.
func KeysOf(st Directory, role string) (out []RoleKey, err error) {
	prefix := memberPrefix(role)
	for _, k := range st.Keys(prefix) {
		one, _, err := LoadKey(st, role, Key(k[len(prefix):]))
		if err != nil {
			return nil, err
		}
		out = append(out, one)
	}
	return out, nil
}

// GatewayOf returns the node with the given gateway key, or "" if there is none.
func GatewayOf(r Reader, key Key) (string, error) {
	node, _, err := r.Probe(gatewayKey(key))
	return string(node), err
}

// SetGateway registers a node's gateway key, with which it signs for an organisation and its
// sub-roles.
func SetGateway(st State, org, node string, key Key) error {
	e, err := loadRole(st, org)
	if err != nil {
		return err
	}
	st.Set(gatewayKey(key), []byte(node))
	if !e.gateway(node) {
		e.names = sorted(append(slices.Clone(e.names), node))
		st.Set(roleKey(org), e.encode())
	}
	return nil
}

// RemoveGateway unregisters a node's gateway key and removes the node from all roles.
func RemoveGateway(st Directory, node string, key Key) error {
	st.Delete(gatewayKey(key))
	roles, err := List(st)
	if err != nil {
		return err
	}
	for _, r := range roles {
		if i := slices.Index(r.Gateways, node); i >= 0 {
			r.Gateways = slices.Delete(slices.Clone(r.Gateways), i, i+1)
			st.Set(roleKey(r.Name), entry{rights: r.Rights, names: r.Gateways}.encode())
		}
	}
	return nil
}

// ExpandGateways replaces AnyWriter in the gateways of each role with the nodes of the role's
// organisation. Otherwise the nodes of a second organisation could act for the first.
func ExpandGateways(st Directory, nodesOf func(org string) []string) error {
	roles, err := List(st)
	if err != nil {
		return err
	}
	for _, r := range roles {
		if slices.Contains(r.Gateways, AnyWriter) {
			st.Set(roleKey(r.Name), entry{rights: r.Rights, names: sorted(nodesOf(r.Org))}.encode())
		}
	}
	return nil
}
