package auth

import (
	"encoding/binary"
	"slices"
	"strconv"

	"weir/app/tx"
)

// Rights is a set of rights: of a role on the network, or of a role on a relation.
type Rights uint8

// Rights of a role on the network.
const (
	Create  Rights = 1 << iota // create and drop relations, grant on its own
	Govern                     // governance operations
	Modules                    // create functions in WebAssembly, which Govern also allows
	Approve                    // its own keys can propose and approve scripts for its organisation
	NoLogin                    // not a right: nodes open no sessions for the role
)

// Admin is the right of a key to act for its organisation: to vote, and to change roles and keys.
const Admin Rights = 1

// Rights of a role on a relation.
const (
	Insert Rights = 1 << iota
	Update
	Delete
	Select     // only with feature.ReadRights
	References // let foreign keys refer to it; only with feature.PrivilegesByKind
	Retract    // retract its own rows of a stream; only with feature.RetractPrivilege
)

// Owner is what the creator of a relation has.
const Owner = Insert | Update | Delete

// Has says whether all of want are in r.
func (r Rights) Has(want Rights) bool { return r&want == want }

// rightNames are the names in genesis, by bit.
var rightNames = [...]string{"CREATE", "GOVERN"}

func parseRights(names []string) (r Rights, err error) {
	for _, n := range names {
		i := slices.Index(rightNames[:], n)
		if i < 0 || r.Has(1<<i) {
			return 0, bad("right %q is unknown or repeated", n)
		}
		r |= 1 << i
	}
	return r, nil
}

// Grant is what a role may do with a relation.
type Grant struct {
	Rights  Rights
	Writers []string // producers opened by GRANT ... WRITERS, ascending
	Columns Columns
}

// LoadGrant returns the grant of role on a relation, the zero Grant if there is none.
func LoadGrant(r Reader, relation uint32, role string) (Grant, error) {
	e, _, err := load(r, grantKey(relation, role))
	return Grant{e.rights, e.names, e.columns}, err
}

// saveGrant stores a grant, or deletes it if it has no privileges.
func saveGrant(st State, relation uint32, role string, g Grant) {
	if g.Rights|g.Columns.Rights() == 0 {
		st.Delete(grantKey(relation, role))
	} else {
		st.Set(grantKey(relation, role), entry{g.Rights, g.Writers, g.Columns}.encode())
	}
}

// Everybody is the role whose grants are those to PUBLIC. No role can have this name.
const Everybody = "\x00"

// RightsOn are those of a role on a relation, by grants to it, to its groups and to PUBLIC.
func RightsOn(r Reader, relation uint32, role string) (Rights, error) {
	g, err := LoadGrant(r, relation, role)
	if err != nil || g.Rights.Has(Owner|Select|References) {
		return g.Rights, err
	}
	all, err := LoadGrant(r, relation, Everybody)
	if err != nil {
		return 0, err
	}
	rights := g.Rights | all.Rights
	groups, err := Groups(r, role)
	for i := 0; i < len(groups) && err == nil; i++ {
		g, err = LoadGrant(r, relation, groups[i])
		rights |= g.Rights
	}
	return rights, err
}

// May reports whether a role has rights on a relation.
func May(r Reader, relation uint32, role string, want Rights) (bool, error) {
	has, err := RightsOn(r, relation, role)
	return has.Has(want), err
}

// isMarker reports whether the grantee of an entry is a pseudo-role other than Everybody.
func isMarker(role string) bool {
	return role == ownRows || role == restrictedMarker || role == inheritedMarker ||
		role == membersMarker || role == organisationMarker
}

// EachGrant visits all grants of roles, by relation.
func EachGrant(r Scanner, visit func(relation uint32, role string, g Grant)) {
	r.Scan([]byte{kindGrant}, []byte{kindGrant + 1}, func(key, value []byte) bool {
		e, err := decodeEntry(value)
		role := string(key[1+4:])
		if err == nil && !isMarker(role) {
			visit(binary.BigEndian.Uint32(key[1:]), role, Grant{e.rights, e.names, e.columns})
		}
		return true
	})
}

// AddGrant adds rights and opened writers to the grant of role on a relation. opened has the
// writers that were not open before, ascending: their producers open now. It returns a
// *tx.Reject if the role does not exist, a writer may not be named, or there are too many.
func AddGrant(st State, relation uint32, role string, rights Rights, writers []string,
	lim tx.Limits,
) (opened []string, err error) {
	if _, err := loadRole(st, role); err != nil && role != Everybody {
		return nil, err
	}
	g, err := LoadGrant(st, relation, role)
	if err != nil {
		return nil, err
	}
	for _, w := range sorted(writers) {
		if w == AnyWriter {
			return nil, tx.Rejectf(tx.CodeName, "a grant must name its writers: * is not allowed")
		}
		if !slices.Contains(g.Writers, w) {
			opened = append(opened, w)
		}
	}
	all := sorted(append(slices.Clone(g.Writers), opened...))
	if err := checkWriters(all, lim); err != nil {
		return nil, err
	}
	st.Set(grantKey(relation, role), entry{g.Rights | rights, all, g.Columns}.encode())
	return opened, nil
}

// RevokeGrant takes rights away, also from single columns, and closes the writers with the right to
// insert. Without any right left the grant is gone.
func RevokeGrant(st State, relation uint32, role string, rights Rights) error {
	g, err := LoadGrant(st, relation, role)
	if err != nil {
		return err
	}
	if rights.Has(Insert) {
		g.Writers = nil
	}
	if g.Rights|g.Columns.Rights() != 0 {
		g.Rights, g.Columns = g.Rights&^rights, g.Columns.withoutRights(rights)
		saveGrant(st, relation, role, g)
	}
	return nil
}

// ownRows is the role whose grant says that every role writes its own rows of a table. No role has
// this name.
const ownRows = ""

// OpenOwnRows lets every role write to a table. Whoever executes a change judges whose rows it is.
func OpenOwnRows(st State, relation uint32) {
	st.Set(grantKey(relation, ownRows), entry{rights: Owner}.encode())
}

// SystemRole makes a role for the network itself, under a name or the next free one (network_2),
// and returns the name. It has no rights and no keys, so nobody acts for it.
func SystemRole(st State, name string) (string, error) {
	free := name
	for n := 2; ; n++ {
		taken, err := RoleExists(st, free)
		if err != nil {
			return "", err
		}
		if !taken {
			st.Set(roleKey(free), entry{}.encode())
			return free, nil
		}
		free = name + "_" + strconv.Itoa(n)
	}
}
