package auth

// Subject names whose identity an entry of the state describes: a role, a key of a role, or, if
// Role is empty, a gateway key.
type Subject struct {
	Role string
	Key  Key // zero for a role itself
}

// SubjectOf returns the subject of a key of the state. ok is false if the entry has nothing to do
// with identity.
func SubjectOf(key []byte) (s Subject, ok bool) {
	switch key[0] {
	case kindRole, kindMembership:
		return Subject{Role: string(key[1:])}, true
	case kindKey:
		end := 2 + int(key[1])
		return Subject{Role: string(key[2:end]), Key: Key(key[end:])}, true
	case kindGateway:
		return Subject{Key: Key(key[1:])}, true
	}
	return s, false
}

// PutGateway stores the node of a gateway key, or removes the key if node is empty. Unlike
// SetGateway and RemoveGateway, it changes no role.
func PutGateway(st State, key Key, node string) {
	if node == "" {
		st.Delete(gatewayKey(key))
	} else {
		st.Set(gatewayKey(key), []byte(node))
	}
}
