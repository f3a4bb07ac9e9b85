package comet

import (
	"weir/ledger/refusal"
	"weir/ledger/wire"
)

// Membership shows that the node at an address belongs to a member or an observer of a private
// database. A node signs only its own addresses, so another gains nothing by relaying it.
type Membership struct {
	Certificate
	Org       string
	Signature [SignatureSize]byte // of AddressClaim, by the signer of Org
}

// AddressClaim returns what an organisation signs for an address of its node.
func AddressClaim(database Hash, address string) []byte {
	return append(append([]byte("weir/database/address/1"), database[:]...), address...)
}

// Append appends the canonical encoding.
func (m *Membership) Append(b []byte) []byte {
	return append(wire.AppendShort(m.append(b), []byte(m.Org)), m.Signature[:]...)
}

// DecodeMembership reads what Membership.Append wrote.
func DecodeMembership(b []byte) (*Membership, error) {
	r := wire.NewReader(b)
	m := &Membership{Certificate: *decodeCertificate(r)}
	m.Org = string(r.Short(maxOrgName, "an organisation"))
	copy(m.Signature[:], r.Take(SignatureSize))
	return m, r.Done()
}

// Verify checks that the address was a member's at the time of the network's final header. The
// caller must check that this header is authentic and recent.
func (m *Membership) Verify(database, address string) error {
	if err := m.verifyRecord(); err != nil {
		return err
	}
	d := &m.Database
	switch member := d.Member(m.Org); {
	case d.Name != database:
		return refusal.New(refusal.Chain, "the certificate is for the database %q", d.Name)
	case d.Until != 0:
		return refusal.New(refusal.Set, "the certificate lists former members")
	case member == nil ||
		!VerifySignature(&member.Signer, AddressClaim(d.Hash, address), &m.Signature):
		return refusal.New(refusal.Set, "no member has signed the address %s", address)
	}
	return nil
}

// BelongsTo reports whether a database was created in a network or in one of its predecessors. The
// header of a certificate does not show that, since two networks can have the same validators. g is
// nil if the trust root is a header.
func (d *Database) BelongsTo(g *Genesis) bool {
	return g == nil || d.Hash == DatabaseHash(g.Hash, d.ID, d.Name) ||
		g.Predecessor != nil && d.BelongsTo(g.Predecessor.Genesis)
}
