package auth

import "weir/app/tx"

// Execute is the only privilege on a function or a procedure.
const Execute Rights = 1

// SetExecute grants or revokes EXECUTE. Everybody has it until it is revoked, so only that is
// stored.
func SetExecute(st State, function uint32, role string, on bool, lim tx.Limits) (err error) {
	switch {
	case role == Everybody && on:
		SetCallers(st, function, AllCallers)
	case role == Everybody:
		SetCallers(st, function, GranteesOnly)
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
	return readsWithoutGrant(r, function, owner, role)
}

// RevokeExecute takes EXECUTE from all roles, including Everybody.
func RevokeExecute(st Directory, function uint32) {
	for _, key := range st.Keys(GrantPrefix(function)) {
		st.Delete(key)
	}
	restrict(st, function)
}

// Callers says who can call a function besides its owner and its grantees.
type Callers uint8

// The kinds of Callers. Only a definer has OwnOrganisation, until a GRANT or REVOKE names PUBLIC.
const (
	AllCallers Callers = iota
	OwnOrganisation
	GranteesOnly
)

// organisationMarker is a pseudo-role whose grant stands for OwnOrganisation. Finding it absent is
// free of charge, so that the work of earlier protocol versions is unchanged.
const organisationMarker = "\x05"

// CallersOf returns the Callers of a function.
func CallersOf(r Reader, function uint32) (Callers, error) {
	if found, err := exists(r, grantKey(function, restrictedMarker)); err != nil || !found {
		return AllCallers, err
	}
	within, err := exists(r, grantKey(function, organisationMarker))
	if within {
		return OwnOrganisation, err
	}
	return GranteesOnly, err
}

// SetCallers changes the Callers of a function.
func SetCallers(st State, function uint32, c Callers) {
	if c == AllCallers {
		st.Delete(grantKey(function, restrictedMarker))
	} else {
		restrict(st, function)
	}
	if key := grantKey(function, organisationMarker); c == OwnOrganisation {
		st.Set(key, entry{rights: Execute}.encode())
	} else if found, _ := exists(st, key); found {
		st.Delete(key)
	}
}

// CallsWithinOrganisation reports whether a role may call a function as part of its owner's
// organisation. A role that takes visitors is no such part, and a joint role has none.
func CallsWithinOrganisation(r Reader, function uint32, owner, role string) (bool, error) {
	if within, err := exists(r, grantKey(function, organisationMarker)); err != nil || !within {
		return false, err
	}
	of, err := LoadMembership(r, owner)
	if err != nil {
		return false, err
	}
	m, err := LoadMembership(r, role)
	return m.Org != "" && m.Org == of.Org && m.StampBits == 0, err
}
