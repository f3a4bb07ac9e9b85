package auth

import (
	"encoding/binary"

	"weir/app/tx"
	"weir/internal/txt"
)

// Membership holds the attributes that protocol version 2 adds to a role.
type Membership struct {
	// Org is the organisation that the role belongs to. For an organisation or a joint role it is
	// its own name, and for a role of the network itself it is empty.
	Org string
	// RowsPerMinute is the role's write quota; 0 means unlimited.
	RowsPerMinute uint64
	// StampBits is the number of leading zero bits required in the signing digest of the role's
	// transactions.
	StampBits uint8
	// Shares is an organisation's weight when network-wide limits are divided; 0 means 1.
	Shares uint8
	// Absent is set while the role's organisation is left out after a recovery. No key acts for it.
	Absent bool
}

// absentBit encodes Membership.Absent in the byte of StampBits.
const absentBit = 0x80

// Maximum values of role attributes.
const (
	MaxRowsPerMinute = 1 << 36
	MaxStampBits     = 40 // about a day on a hundred cores
	MaxShares        = 100
)

// IsOrganisation reports whether role, to which m belongs, is an organisation rather than a
// sub-role or a joint role.
func (m Membership) IsOrganisation(role string) bool { return m.Org == role && !m.Joint() }

func membershipKey(role string) []byte { return append([]byte{kindMembership}, role...) }

// LoadMembership returns the membership of a role, or the zero value if the protocol version has
// none.
func LoadMembership(r Reader, role string) (m Membership, err error) {
	v, found, err := r.Probe(membershipKey(role))
	if err != nil || !found {
		return m, err
	}
	return decodeMembership(v)
}

func decodeMembership(v []byte) (m Membership, err error) {
	if len(v) < 10 {
		return m, errCodec
	}
	return Membership{
		RowsPerMinute: binary.BigEndian.Uint64(v), StampBits: v[8] &^ absentBit, Shares: v[9],
		Org: string(v[10:]), Absent: v[8]&absentBit != 0,
	}, nil
}

// SetMembership stores the membership of a role.
func SetMembership(st State, role string, m Membership) {
	v := binary.BigEndian.AppendUint64(nil, m.RowsPerMinute)
	if m.Absent {
		m.StampBits |= absentBit
	}
	st.Set(membershipKey(role), append(append(v, m.StampBits, m.Shares), m.Org...))
}

// Organise assigns each genesis role to an organisation: the one that it names, or itself if it may
// govern. The remaining roles belong to the only organisation, or to none if there are several.
func Organise(st State, g *Genesis) {
	only, several := "", false
	for i := range g.Roles {
		if g.Roles[i].Governs() {
			only, several = g.Roles[i].Name, only != ""
		}
	}
	if several {
		only = ""
	}
	for i := range g.Roles {
		r, m := &g.Roles[i], Membership{Org: only}
		switch {
		case r.In != "":
			m.Org = r.In
		case r.Governs():
			m.Org = r.Name
		}
		SetMembership(st, r.Name, m)
	}
}

// CheckAdmin returns a rejection unless the member signed with an admin key of its organisation. A
// gateway key never qualifies.
func (m Member) CheckAdmin() error {
	if m.Admin {
		return nil
	}
	rej := tx.RejectSQL("42501", txt.Sprintf(
		"permission denied: the statement must be signed with an admin key of organisation %q", m.Org))
	rej.Hint = "Sign it yourself: weir sql --key NAME --role " + m.Org + "."
	return rej
}
