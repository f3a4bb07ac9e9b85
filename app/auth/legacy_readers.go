package auth

import "weir/app/tx"

// Under legacy.NewObjectsArePublic, a relation is public until its owner names its readers.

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

// RestrictRead ends public read access after a grant of SELECT on columns.
func RestrictRead(st State, relation uint32) (ReadAccess, error) {
	open, err := MayRead(st, relation, "", "")
	if err != nil {
		return Same, err
	}
	restrict(st, relation)
	still, err := MayRead(st, relation, "", "")
	if still || !open {
		return Same, err
	}
	return Closed, err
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

// NamesReaders reports whether the owner of a relation has granted or revoked SELECT on it.
func NamesReaders(r Reader, relation uint32) bool {
	_, named, _ := r.Probe(grantKey(relation, restrictedMarker))
	return named
}
