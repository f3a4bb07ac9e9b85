package comet

import (
	"bytes"
	"encoding/binary"

	"weir/ledger/proof"
	"weir/ledger/refusal"
	"weir/ledger/wire"
)

const (
	// The unit that has the records of epochs, and the first byte of their keys. See package auth.
	epochUnit, epochKind = 0x02, 0x40
	// MaxSkew is how many microseconds the time of a database may be ahead of the network's. It
	// advances by one in each block.
	MaxSkew = 1_000_000
	// maxPath bounds the two Merkle proofs of a certificate, in bytes.
	maxPath = 1 << 20
)

// EpochKey returns the key of a Database in the state of its network.
func EpochKey(id, epoch uint32) []byte {
	return binary.BigEndian.AppendUint32(binary.BigEndian.AppendUint32([]byte{epochKind}, id), epoch)
}

// Certificate proves from the state of a network who signs for a private database.
type Certificate struct {
	GenesisHash Hash  // of the network
	Network     Chain // to a header of the network
	Database    Database
	Units, Key  []byte // prove Database under that header's app hash
}

// verify checks the certificate, and returns the root that it yields for a header of the database.
//
// The header must be dated within the epoch, and not after the certificate. A key that has been
// replaced can therefore sign nothing that claims to be later than its replacement.
func (c *Certificate) verify(network *Root, h *Header) (*Root, []Relied, error) {
	relied, err := c.Network.Verify(network)
	if err != nil {
		return nil, nil, err
	}
	if err := c.verifyRecord(); err != nil {
		return nil, nil, err
	}
	d, top := &c.Database, &c.Network.Final.Header
	until := d.Until
	if until == 0 {
		until = top.Time.Micros()
	}
	if at := h.Time.Micros(); at < d.Since || at > until+MaxSkew {
		return nil, nil, refusal.New(refusal.Set,
			"the network does not prove who signed for the database at the time of header %d", h.Height)
	}
	return &Root{Genesis: &Genesis{
		Hash: d.Hash, ChainID: d.ChainID(), InitialHeight: 1, Set: d.Set(),
	}}, relied, nil
}

// verifyRecord checks that the network's final header proves Database.
func (c *Certificate) verifyRecord() error {
	top := &c.Network.Final.Header
	if value, err := c.provenRecord(top); err != nil || !bytes.Equal(value, c.Database.Append(nil)) {
		return refusal.New(refusal.Proof,
			"header %d of the network does not prove the members of the database", top.Height)
	}
	return nil
}

func (c *Certificate) provenRecord(top *Header) ([]byte, error) {
	if len(top.AppHash) != HashSize {
		return nil, refusal.New(refusal.Malformed, "the header has no app hash")
	}
	units, err := proof.DecodeUnits(c.Units)
	if err != nil {
		return nil, err
	}
	root, err := units.TreeRoot(proof.Hash(top.AppHash), proof.NewUnit(epochUnit, 0, 0))
	if err != nil {
		return nil, err
	}
	key, err := proof.DecodeKey(c.Key)
	if err != nil {
		return nil, err
	}
	return key.Verify(root, EpochKey(c.Database.ID, c.Database.Epoch))
}

// VerifyDatabase is Verify for the chain of a private database, from a trust root of its network.
// The sets that it returns are the network's, and are not nil if the certificate holds. Any
// member can create a database and sign what it likes in it, so the caller must check that
// Certificate.Database is the one that it wants.
func (c *Chain) VerifyDatabase(network *Root) ([]Relied, error) {
	root, relied, err := c.Certificate.verify(network, &c.Final.Header)
	if err != nil {
		return nil, err
	}
	_, err = (&Chain{Final: c.Final}).Verify(root)
	return append([]Relied{}, relied...), err
}

func (c *Certificate) append(b []byte) []byte {
	b = c.Database.Append(c.Network.Append(append(b, c.GenesisHash[:]...)))
	return wire.AppendBlob(wire.AppendBlob(b, c.Units), c.Key)
}

func decodeCertificate(r *wire.Reader) *Certificate {
	c := new(Certificate)
	copy(c.GenesisHash[:], r.Take(HashSize))
	c.Network = decodeNetworkChain(r, r.U8())
	c.Database = DecodeDatabase(r)
	c.Units, c.Key = r.Blob(maxPath, "a proof of units"), r.Blob(maxPath, "a proof of members")
	return c
}
