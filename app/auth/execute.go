package auth

import "weir/app/tx"

// Execute is the only privilege on a function or a procedure.
const Execute Rights = 1

// SetExecute grants or revokes EXECUTE. Everybody has it until it is revoked, so only that is
// stored.
func SetExecute(st State, function uint32, role string, on bool, lim tx.Limits) (err error) {
	switch {
	case role == Everybody && on:
		st.Delete(grantKey(function, restrictedMarker))
	case role == Everybody:
		restrict(st, function)
	case on:
		_, err = AddGrant(st, function, role, Execute, nil, lim)
	default:
		err = RevokeGrant(st, function, role, Execute)
	}
	return err
}

// MayExecute reports whether a role may call a function. The empty role is anonymous. The check is
// free while Everybody may, so that the work of earlier protocol versions is unchanged.
func MayExecute(r Reader, function uint32, owner, role string) (bool, error) {
	key := grantKey(function, restrictedMarker)
	if p, ok := r.(Peeker); ok && !p.Peek(key) {
		return true, nil
	}
	if _, restricted, err := r.Probe(key); err != nil || !restricted || role == "" {
		return err == nil && !restricted, err
	}
	if may, err := May(r, function, role, Execute); err != nil || may {
		return may, err
	}
	return ReadsAsOwner(r, owner, role)
}

// RevokeExecute takes EXECUTE from all roles, including Everybody.
func RevokeExecute(st Directory, function uint32) {
	for _, key := range st.Keys(GrantPrefix(function)) {
		st.Delete(key)
	}
	restrict(st, function)
}
