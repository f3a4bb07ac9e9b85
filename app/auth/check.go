package auth

import (
	"slices"

	"weir/app/tx"
)

// Member is a key acting for a role.
type Member struct {
	Role    string
	Rights  Rights   // of the role on the network
	Gateway string   // node name if the key is a gateway's, else empty
	Writers []string // that the key may append as, ascending; "*" alone for any
	Org     string   // whose part the role is, or the role itself; "" under version 1 of the rules
	Admin   bool     // the key acts for the organisation itself
	Network bool     // the network itself acts, by a vote: no key does
	Stamp   uint8    // zero bits that its transactions need, for a key that the role does not have
	// Parties is set only while an approved script runs. It lists Role, and the organisations and
	// joint roles that have lent their rights as owners.
	Parties []string
	// Session is the signer's own role while a statement runs as another, and otherwise empty. Guest
	// is then set if the statement cannot define objects. See As.
	Session string
	Guest   bool
}

// Owns reports whether the member may drop, alter and grant what a role owns: the role itself may,
// and an organisation for its parts. Under version 1 of the rules whoever governs may too.
func (m Member) Owns(r Reader, owner string) (bool, error) {
	if m.Role == owner {
		return true, nil
	}
	if m.Parties != nil {
		of, err := LoadMembership(r, owner)
		return slices.Contains(m.Parties, owner) || slices.Contains(m.Parties, of.Org), err
	}
	if m.Org == "" {
		return !m.Network && m.Rights.Has(Govern), nil
	}
	if m.Org != m.Role {
		return false, nil
	}
	of, err := LoadMembership(r, owner)
	return of.Org == m.Org, err
}

// loadRole returns the entry of a role: its rights and gateways.
func loadRole(r Reader, role string) (entry, error) {
	e, found, err := load(r, roleKey(role))
	if err == nil && !found {
		err = tx.Rejectf(tx.CodeUnknownRole, "role %q does not exist", role)
	}
	return e, err
}

// RoleExists says whether there is such a role.
func RoleExists(r Reader, role string) (bool, error) {
	_, found, err := r.Probe(roleKey(role))
	return found, err
}

// CheckMember returns the member that key is of role, or a *tx.Reject: UNKNOWN_ROLE or
// KEY_NOT_IN_ROLE.
func CheckMember(r Reader, key Key, role string) (Member, error) {
	of, err := loadRole(r, role)
	if err != nil {
		return Member{}, err
	}
	belongs, err := LoadMembership(r, role)
	if err != nil {
		return Member{}, err
	}
	if belongs.Absent {
		rej := tx.Rejectf(tx.CodeKeyNotInRole, "organisation %q was left out of a recovery, so no key "+
			"acts for role %q", belongs.Org, role)
		rej.Hint = "The members can admit it again: weir vote admit."
		return Member{}, rej
	}
	m := Member{Role: role, Rights: of.rights, Org: belongs.Org}
	own, found, err := load(r, memberKey(role, key))
	if err != nil {
		return Member{}, err
	}
	if found {
		m.Writers, m.Admin = own.names, own.rights.Has(Admin)
		return m, nil
	}
	node, found, err := r.Probe(gatewayKey(key))
	if err != nil {
		return Member{}, err
	}
	m.Gateway = string(node)
	acts := of.gateway(m.Gateway)
	if found && !acts && belongs.Org != "" && belongs.Org != role {
		// A node acts for all parts of its organisation.
		org, err := loadRole(r, belongs.Org)
		if err != nil {
			return Member{}, err
		}
		acts = org.gateway(m.Gateway)
	}
	if found && acts {
		m.Writers = []string{GatewayPrefix + m.Gateway}
		return m, nil
	}
	if belongs.StampBits > 0 {
		m.Gateway, m.Stamp, m.Writers = "", belongs.StampBits, []string{tx.VisitorWriter(key[:])}
		return m, nil
	}
	return Member{}, tx.Rejectf(tx.CodeKeyNotInRole, "the key does not belong to role %q", role)
}

// gateway reports whether the gateway of a node may act for the role.
func (e entry) gateway(node string) bool {
	return slices.Contains(e.names, AnyWriter) || slices.Contains(e.names, node)
}

// CheckWriter returns WRITER_NOT_GRANTED unless the member may append as writer.
func (m Member) CheckWriter(writer string) error {
	_, named := slices.BinarySearch(m.Writers, writer)
	anyOther := len(m.Writers) == 1 && m.Writers[0] == AnyWriter && !isGatewayWriter(writer)
	if named && writer != AnyWriter || anyOther {
		return nil
	}
	return tx.Rejectf(tx.CodeWriterNotGranted,
		"the key of role %q may not act as writer %q", m.Role, writer)
}

func isGatewayWriter(w string) bool {
	return len(w) >= len(GatewayPrefix) && w[:len(GatewayPrefix)] == GatewayPrefix
}

// CheckStamp returns STAMP unless the transaction of the member has enough leading zero bits.
func (m Member) CheckStamp(bits int) error {
	if bits >= int(m.Stamp) {
		return nil
	}
	rej := tx.Rejectf(tx.CodeStamp,
		"a key that role %q does not have needs a stamp of %d bits, not %d", m.Role, m.Stamp, bits)
	rej.Hint = "Try other nonces until the signing digest begins with so many zero bits."
	rej.Expected = uint64(m.Stamp)
	return rej
}

// CheckCreate returns NO_CREATE_RIGHT unless the role may create.
func (m Member) CheckCreate() error {
	if m.Rights.Has(Create) {
		return nil
	}
	return tx.Rejectf(tx.CodeNoCreateRight, "role %q has no CREATE right", m.Role)
}

// CheckGovern returns NO_GOVERN_RIGHT unless the role may govern.
func (m Member) CheckGovern() error {
	if m.Rights.Has(Govern) {
		return nil
	}
	return tx.Rejectf(tx.CodeNoGovernRight, "role %q has no GOVERN right", m.Role)
}

// Governs reports whether a role exists and may govern.
func Governs(r Reader, role string) (bool, error) {
	e, found, err := load(r, roleKey(role))
	return found && e.rights.Has(Govern), err
}

// CheckInsert returns NO_INSERT_RIGHT unless role may insert into the relation.
func CheckInsert(r Reader, role string, relation uint32) error {
	if may, err := May(r, relation, role, Insert); err != nil || may {
		return err
	}
	return tx.Rejectf(tx.CodeNoInsertRight,
		"role %q may not insert into relation %d", role, relation)
}

// CheckBody returns nil if the signer of t is a member of its role, may append as every writer
// and into every relation of its batches; else a *tx.Reject. Rights that depend on what a
// statement or governance operation says are checked by who runs it.
func CheckBody(r Reader, t *tx.Tx) (Member, error) {
	m, err := CheckMember(r, Key(t.Signer()), t.Header.GetRole())
	if err == nil {
		err = m.CheckStamp(t.Stamp)
	}
	if err != nil {
		return Member{}, err
	}
	for i := range t.Batches {
		if err := m.checkLane(r, t.Batches[i].Lane); err != nil {
			return Member{}, err
		}
	}
	return m, nil
}

// checkLane returns nil if the member may write to a lane of its role. In a table of which each
// role writes its own rows a lane is that of a writer and a relation.
func (m Member) checkLane(r Reader, l tx.Lane) error {
	err := m.CheckWriter(l.Writer)
	if err == nil {
		err = CheckInsert(r, l.Role, l.Relation)
	}
	if tx.AsReject(err) == nil {
		return err
	}
	_, own, fault := r.Probe(grantKey(l.Relation, ownRows))
	if fault != nil {
		return fault
	}
	if !own {
		return err
	}
	writer, _, _ := tx.CutLane(l.Writer)
	return m.CheckWriter(writer)
}
