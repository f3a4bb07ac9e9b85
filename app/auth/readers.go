package auth

import "weir/app/tx"

// chosen is the role whose grant says that not everybody reads a relation any more. No role can
// have this name.
const chosen = "\x01"

// inherited is the role whose grant says that a view is read by the roles that read its inputs,
// until its readers are chosen. No role can have this name.
const inherited = "\x02"

// Reading is who reads a relation, as a statement has changed it.
type Reading uint8

// What became of the readers of a relation.
const (
	Same   Reading = iota
	Closed         // everybody read it; now only the owner and those with the right do
	Open           // nothing was taken away: everybody reads it
)

// GrantRead gives a role the right to read a relation. The first such grant ends that everybody
// reads it.
func GrantRead(st State, relation uint32, role string, lim tx.Limits) (Reading, error) {
	open, err := MayRead(st, relation, "", "")
	if err != nil {
		return Same, err
	}
	if _, err := AddGrant(st, relation, role, Select, nil, lim); err != nil {
		return Same, err
	}
	choose(st, relation)
	still, err := MayRead(st, relation, "", "")
	if err != nil || still || !open {
		return Same, err
	}
	return Closed, nil
}

// RevokeRead takes the right to read from a role. Taking it from everybody leaves the owner and
// those with a grant, whether or not everybody had been given it.
func RevokeRead(st State, relation uint32, role string) (Reading, error) {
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
	choose(st, relation)
	return Closed, nil
}

// choose notes that grants say who reads a relation.
func choose(st State, relation uint32) {
	st.Set(grantKey(relation, chosen), entry{rights: Select}.encode())
}

// InheritReaders makes a new view readable only by its owner and the roles that read its inputs.
func InheritReaders(st State, view uint32) {
	st.Set(grantKey(view, inherited), entry{rights: Select}.encode())
}

// InheritsReaders reports whether the readers of a view are those of its inputs.
func InheritsReaders(r Reader, view uint32) (bool, error) {
	_, inherits, err := r.Probe(grantKey(view, inherited))
	if err != nil || !inherits {
		return false, err
	}
	_, explicit, err := r.Probe(grantKey(view, chosen))
	return !explicit, err
}

// MayRead reports whether the grants on a relation let a role read it; "" is nobody, who reads what
// everybody does. It does not follow InheritsReaders: entries.Readers does.
func MayRead(r Reader, relation uint32, owner, role string) (bool, error) {
	_, found, err := r.Probe(grantKey(relation, chosen))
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

// ReadsAsOwner reports whether a role reads all that an owner has: it is the owner, or the
// organisation that the owner is a part of.
func ReadsAsOwner(r Reader, owner, role string) (bool, error) {
	if role == "" {
		return false, nil
	}
	m, err := LoadMembership(r, role)
	if err != nil {
		return false, err
	}
	return Member{Role: role, Org: m.Org}.Owns(r, owner)
}
