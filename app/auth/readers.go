package auth

import "slices"

// Pseudo-roles, whose grants mark an object. No real role can have these names.
const (
	// restrictedMarker makes grants determine who can read an object. System tables and types lack it.
	restrictedMarker = "\x01"
	// membersMarker lets the members of a joint role read an object while that role owns it.
	membersMarker = "\x03"
)

// MakePrivate leaves a relation, a sequence or a model to its owner and its grantees.
func MakePrivate(st State, id uint32) { restrict(st, id) }

// ShareWithMembers lets the members of a joint role read an object whenever that role owns it.
func ShareWithMembers(st State, id uint32) {
	st.Set(grantKey(id, membersMarker), entry{rights: Select}.encode())
}

// ReadingMembers returns the organisations that read an object as members of its owner. It is free
// if there are none, so that the work of earlier protocol versions is unchanged.
func ReadingMembers(r Reader, id uint32, owner string) ([]string, error) {
	key := grantKey(id, membersMarker)
	if p, ok := r.(Peeker); ok && !(p.Peek(key) && p.Peek(jointKey(owner))) {
		return nil, nil
	}
	if _, shared, err := r.Probe(key); err != nil || !shared {
		return nil, err
	}
	j, err := LoadJoint(r, owner)
	if j == nil {
		return nil, err
	}
	return j.Members, err
}

// ReadsOnlyAsMember reports whether membership in its owner is all that lets role read a relation.
func ReadsOnlyAsMember(r Reader, relation uint32, owner, role string) (bool, error) {
	members, err := ReadingMembers(r, relation, owner)
	if !slices.Contains(members, role) {
		return false, err
	}
	granted, err := May(r, relation, role, Select)
	return !granted, err
}

// restrict records that grants determine who can read a relation.
func restrict(st State, relation uint32) {
	st.Set(grantKey(relation, restrictedMarker), entry{rights: Select}.encode())
}

// MayRead reports whether the grants on a relation let role read it. The empty role is anonymous
// and can read only public relations. MayRead ignores InheritsReaders; sysunits.Readers handles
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
	return readsWithoutGrant(r, relation, owner, role)
}

// readsWithoutGrant reports whether role has an object through its owner.
func readsWithoutGrant(r Reader, id uint32, owner, role string) (bool, error) {
	if owns, err := ReadsAsOwner(r, owner, role); err != nil || owns {
		return owns, err
	}
	members, err := ReadingMembers(r, id, owner)
	return slices.Contains(members, role), err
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
