package comet

import (
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"slices"

	"weir/ledger/refusal"
	"weir/ledger/wire"
)

// Limits of a private database.
const (
	MaxDatabaseName = 63  // bytes, as in PostgreSQL
	MaxMembers      = 128 // organisations
	maxOrgName      = 64
)

// Database describes a private database during one epoch, in which its members and their keys do
// not change. The state of the network has one such record for each epoch.
type Database struct {
	ID, Epoch uint32
	Name      string
	// Hash takes the place of a genesis hash; see DatabaseHash.
	Hash Hash
	// Height and Since belong to the network's block that began the epoch, and Until to the one that
	// ended it, or is 0. The times are in Unix microseconds.
	Height, Since, Until int64
	Members              []Member // ascending by Org
}

// Member is an organisation in a private database, with the key that signs headers for it.
type Member struct {
	Org    string
	Signer [KeySize]byte
	// Observer is set if it only reads. Its signer then names its keys, and signs nothing.
	Observer bool
}

// DatabaseHash identifies a database among those of all networks.
func DatabaseHash(network Hash, id uint32, name string) Hash {
	b := binary.BigEndian.AppendUint32(append([]byte("weir/database/1"), network[:]...), id)
	return sha256.Sum256(append(b, name...))
}

// ChainID returns the chain id of the database's headers and transactions.
func (d *Database) ChainID() string { return "db-" + hex.EncodeToString(d.Hash[:16]) }

// Set returns the signers as a validator set, in which all have the same power. That is the epoch's
// height, so that a header, which has the hash of its set, is valid in no other epoch.
func (d *Database) Set() Set {
	var order []*Validator
	for _, m := range d.Members {
		if !m.Observer {
			order = append(order, &Validator{Key: m.Signer, Power: d.Height})
		}
	}
	slices.SortStableFunc(order, compareValidators)
	set := make(Set, len(order))
	for i, v := range order {
		set[i] = *v
	}
	return set
}

// Orgs returns the names of the members that are no observers, ascending.
func (d *Database) Orgs() (orgs []string) {
	for _, m := range d.Members {
		if !m.Observer {
			orgs = append(orgs, m.Org)
		}
	}
	return orgs
}

// Member returns the member or observer of that name, or nil.
func (d *Database) Member(org string) *Member {
	for i := range d.Members {
		if d.Members[i].Org == org {
			return &d.Members[i]
		}
	}
	return nil
}

// Append appends the canonical encoding.
func (d *Database) Append(b []byte) []byte {
	b = binary.BigEndian.AppendUint32(binary.BigEndian.AppendUint32(b, d.ID), d.Epoch)
	b = append(wire.AppendShort(b, []byte(d.Name)), d.Hash[:]...)
	for _, n := range []int64{d.Height, d.Since, d.Until} {
		b = binary.BigEndian.AppendUint64(b, uint64(n))
	}
	b = binary.BigEndian.AppendUint16(b, uint16(len(d.Members)))
	for _, m := range d.Members {
		b = append(wire.AppendShort(b, []byte(m.Org)), m.Signer[:]...)
		if b = append(b, 0); m.Observer {
			b[len(b)-1] = 1
		}
	}
	return b
}

// DecodeDatabase reads what Database.Append wrote.
func DecodeDatabase(r *wire.Reader) (d Database) {
	d.ID, d.Epoch, d.Name = r.U32(), r.U32(), string(r.Short(MaxDatabaseName, "a database name"))
	copy(d.Hash[:], r.Take(HashSize))
	d.Height, d.Since, d.Until = r.I64(), r.I64(), r.I64()
	d.Members = make([]Member, r.Count(MaxMembers, KeySize, "members"))
	for i := range d.Members {
		m := &d.Members[i]
		m.Org = string(r.Short(maxOrgName, "an organisation"))
		copy(m.Signer[:], r.Take(KeySize))
		flag := r.U8()
		if m.Observer = flag == 1; flag > 1 || i > 0 && m.Org <= d.Members[i-1].Org {
			r.Fail(refusal.Malformed, "the members of the database are not in their canonical form")
		}
	}
	return d
}
