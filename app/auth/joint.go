package auth

import (
	"encoding/binary"

	"weir/app/tx"
	"weir/internal/invariant"
	"weir/internal/txt"
)

// Joint defines a joint role. Such a role has no keys and no gateways, so it acts only through
// scripts that its members have approved.
type Joint struct {
	Members   []string // current organisations, ascending; never empty
	Approvals int      // from 1 to len(Members)
	Share     int      // the percentage of each member's resources that it gets
}

// jointMark is the value of Membership.Shares for a joint role, which has no shares of its own.
const jointMark = 255

// Joint reports whether m belongs to a joint role.
func (m Membership) Joint() bool { return m.Shares == jointMark }

func jointKey(role string) []byte { return append([]byte{kindJoint}, role...) }

// SaveJoint creates or redefines a joint role.
func SaveJoint(st State, role string, j Joint) {
	m := Membership{Org: role, Shares: jointMark}
	SaveInfo(st, Info{Name: role, Rights: Create, Membership: m})
	v := append(binary.BigEndian.AppendUint16(nil, uint16(j.Approvals)), byte(j.Share))
	st.Set(jointKey(role), append(v, entry{names: j.Members}.encode()...))
}

// DeleteJoint deletes what a joint role has beyond other roles.
func DeleteJoint(st State, role string) {
	st.Delete(jointKey(role))
	st.Delete(PinsKey(role))
}

// LoadJoint returns the definition of a joint role, or nil for any other name.
func LoadJoint(r Reader, role string) (*Joint, error) {
	v, found, err := r.Probe(jointKey(role))
	if err != nil || !found {
		return nil, err
	}
	j, err := decodeJoint(v)
	return &j, err
}

func decodeJoint(v []byte) (Joint, error) {
	if len(v) < 3 {
		return Joint{}, errCodec
	}
	e, err := decodeEntry(v[3:])
	return Joint{e.names, int(binary.BigEndian.Uint16(v)), int(v[2])}, err
}

// JointRoles returns all joint roles by name.
func JointRoles(r Scanner) map[string]Joint {
	out := map[string]Joint{}
	r.Scan([]byte{kindJoint}, []byte{kindJoint + 1}, func(key, value []byte) bool {
		j, err := decodeJoint(value)
		invariant.Check(err == nil, "joint role %q cannot be read: %v", key[1:], err)
		out[string(key[1:])] = j
		return true
	})
	return out
}

// CheckApprover returns a rejection unless the member can propose and approve scripts. A gateway
// key never can, since a node acts for all sub-roles of its organisation.
func (m Member) CheckApprover() error {
	if m.Admin || m.Rights.Has(Approve) && m.Gateway == "" && m.Stamp == 0 {
		return nil
	}
	rej := tx.RejectSQL("42501", txt.Sprintf("permission denied: the statement must be signed with "+
		"an admin key of organisation %q, or with a key of a sub-role that has may_approve", m.Org))
	rej.Hint = "Sign it yourself: weir vote --key NAME."
	return rej
}

// RevokeFromOthers takes the privileges to change a relation or a schema from all roles but its
// owner, and returns those that had any.
func RevokeFromOthers(st Directory, relation uint32, owner string, writes Rights) (
	roles []string, err error,
) {
	prefix := GrantPrefix(relation)
	for _, key := range st.Keys(prefix) {
		role := string(key[len(prefix):])
		g, err := LoadGrant(st, relation, role)
		if err == nil && role != owner && (g.Rights|g.Columns.Rights())&writes != 0 {
			roles, err = append(roles, role), RevokeGrant(st, relation, role, writes)
		}
		if err != nil {
			return nil, err
		}
	}
	return roles, nil
}

// PinsKey returns the key of the objects that a joint role or the network has pinned. With the
// empty name, it is the prefix of all such keys.
func PinsKey(role string) []byte { return append([]byte{kindPins}, role...) }

// DueKey returns the key that schedules a proposal. Keys sort by time, which is not negative.
func DueKey(at, proposal int64) []byte {
	b := binary.BigEndian.AppendUint64([]byte{kindDue}, uint64(at))
	return binary.BigEndian.AppendUint64(b, uint64(proposal))
}

// ScheduleKey returns the key of the next run of a scheduled proposal.
func ScheduleKey(proposal int64) []byte {
	return binary.BigEndian.AppendUint64([]byte{kindSchedule}, uint64(proposal))
}

// ReadersKey returns the key of the readers that a proposal has found on what it hands over.
func ReadersKey(proposal int64) []byte {
	return binary.BigEndian.AppendUint64([]byte{kindReaders}, uint64(proposal))
}

// EachReader visits the roles that have been granted SELECT on a relation or on some of its
// columns, with an encoding of that privilege.
func EachReader(st Directory, relation uint32, visit func(role string, privilege []byte)) error {
	return eachGrant(st, relation, func(role string, g Grant) {
		e := entry{rights: g.Rights & Select, names: []string{role}}
		if e.columns.Select = g.Columns.Select; e.rights|e.columns.Rights() != 0 && !isMarker(role) {
			visit(role, append(GrantPrefix(relation), e.encode()...))
		}
	})
}

// WatchPrefix begins the keys of all proposals that lapse when the rows of a table change.
func WatchPrefix(table uint32) []byte {
	return binary.BigEndian.AppendUint32([]byte{kindWatch}, table)
}

// WatchKey returns one of those keys.
func WatchKey(table uint32, proposal int64) []byte {
	return binary.BigEndian.AppendUint64(WatchPrefix(table), uint64(proposal))
}

// LapseKey returns the key of the cause for which a proposal has lapsed.
func LapseKey(proposal int64) []byte {
	return binary.BigEndian.AppendUint64([]byte{kindLapse}, uint64(proposal))
}

// DependsKey returns the key of the definitions on which an open proposal depends.
func DependsKey(proposal int64) []byte {
	return binary.BigEndian.AppendUint64([]byte{kindDepends}, uint64(proposal))
}
