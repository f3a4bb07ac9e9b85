package auth

// Lister is replicated state whose keys can be listed.
type Lister interface {
	Reader
	// Keys returns the keys that start with prefix, in ascending order.
	Keys(prefix []byte) [][]byte
}

// Roles returns all roles with their privileges and gateways, sorted by name. Signing keys are
// omitted.
func Roles(r Lister) (out []Role) {
	for _, k := range r.Keys([]byte{kindRole}) {
		e, _, err := load(r, k)
		if err != nil {
			continue
		}
		role := Role{Name: string(k[1:]), Gateways: e.names}
		for i, n := range rightNames {
			if e.rights.Has(1 << i) {
				role.Rights = append(role.Rights, n)
			}
		}
		out = append(out, role)
	}
	return out
}

// Gateways returns the gateway keys with their nodes, sorted by key.
func Gateways(r Lister) (out []Gateway) {
	for _, k := range r.Keys([]byte{kindGateway}) {
		node, _, err := r.Probe(k)
		if err == nil && len(k) == 1+len(Key{}) {
			out = append(out, Gateway{Node: string(node), Key: Key(k[1:])})
		}
	}
	return out
}

// SetRole stores a role with its privileges and gateways.
func SetRole(st State, r Role) {
	rights, err := parseRights(r.Rights)
	if err == nil {
		st.Set(roleKey(r.Name), entry{rights: rights, names: sorted(r.Gateways)}.encode())
	}
}

// MakeAdmin makes key an admin key of role. Its other permissions are unchanged.
func MakeAdmin(st State, role string, key Key) {
	e, _, err := load(st, memberKey(role, key))
	if err == nil {
		e.rights |= Admin
		st.Set(memberKey(role, key), e.encode())
	}
}
