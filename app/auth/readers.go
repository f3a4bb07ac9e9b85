package auth

import (
	"slices"

	"weir/app/tx"
)

// restrictedMarker is a pseudo-role whose grant marks a relation as no longer readable by
// everybody. No real role can have this name.
const restrictedMarker = "\x01"

// inheritedMarker is a pseudo-role whose grant marks a view as readable by the roles that can read
// its inputs, until its readers are set explicitly. No real role can have this name.
const inheritedMarker = "\x02"

// ReadAccess describes how a GRANT or REVOKE affected public read access to a relation.
type ReadAccess uint8

// The effects on public read access.
const (
	Same   ReadAccess = iota
	Closed            // was public; now only the owner and grantees can read
	Open              // the REVOKE had no effect, because the relation is public
)

// GrantRead grants SELECT on a relation to a role. The first such grant ends public read access.
func GrantRead(st State, relation uint32, role string, lim tx.Limits) (ReadAccess, error) {
	open, err := MayRead(st, relation, "", "")
	if err != nil {
		return Same, err
	}
	if _, err := AddGrant(st, relation, role, Select, nil, lim); err != nil {
		return Same, err
	}
	restrict(st, relation)
	still, err := MayRead(st, relation, "", "")
	if err != nil || still || !open {
		return Same, err
	}
	return Closed, nil
}

// RevokeRead revokes SELECT from a role. Revoking it from Everybody leaves only the owner and the
// grantees, whether or not Everybody had an explicit grant.
func RevokeRead(st State, relation uint32, role string) (ReadAccess, error) {
	open, err := MayRead(st, relation, "", "")
	if err != nil {
		return Same, err
	}
	if err := RevokeGrant(st, relation, role, Select); err != nil || !open {
		return Same, err
	}
	if role != Everybody {
		return Open, nil
	}
	restrict(st, relation)
	return Closed, nil
}

// restrict records that grants determine who can read a relation.
func restrict(st State, relation uint32) {
	st.Set(grantKey(relation, restrictedMarker), entry{rights: Select}.encode())
}

// InheritReaders makes a new view readable only by its owner and the roles that can read its
// inputs.
func InheritReaders(st State, view uint32) {
	st.Set(grantKey(view, inheritedMarker), entry{rights: Select}.encode())
}

// InheritsReaders reports whether a view inherits its readers from its inputs.
func InheritsReaders(r Reader, view uint32) (bool, error) {
	_, inherits, err := r.Probe(grantKey(view, inheritedMarker))
	if err != nil || !inherits {
		return false, err
	}
	_, explicit, err := r.Probe(grantKey(view, restrictedMarker))
	return !explicit, err
}

// MayRead reports whether the grants on a relation let role read it. The empty role is anonymous
// and can read only public relations. MayRead ignores InheritsReaders; entries.Readers handles
// that.
func MayRead(r Reader, relation uint32, owner, role string) (bool, error) {
	_, found, err := r.Probe(grantKey(relation, restrictedMarker))
	if err != nil || !found {
		return err == nil, err
	}
	if role == "" {
		return May(r, relation, Everybody, Select)
	}
	if may, err := May(r, relation, role, Select); err != nil || may {
		return may, err
	}
	return ReadsAsOwner(r, owner, role)
}

// ReadsAsOwner reports whether role can read everything that owner owns, because it is the owner,
// the owner's organisation or a member of the owner.
func ReadsAsOwner(r Reader, owner, role string) (bool, error) {
	if role == "" {
		return false, nil
	}
	m, err := LoadMembership(r, role)
	if err != nil {
		return false, err
	}
	if owns, err := (Member{Role: role, Org: m.Org}).Owns(r, owner); owns || err != nil {
		return owns, err
	}
	groups, err := Groups(r, role)
	return slices.Contains(groups, owner), err
}
