package registry

import (
	"encoding/binary"
	"math"

	"weir/internal/canon"
	"weir/ledger/comet"
	"weir/ledger/wire"
)

// kindSigners begins the keys name, inverted u64 height -> Signers. The newest record of a name is
// its first, and none is ever deleted.
const kindSigners = 0x4f

// SharedName is the name under which a server finds the network's own database.
const SharedName = "weir"

// Signers says whose signatures a link accepts for the headers of a database.
type Signers struct {
	ID      uint32 // 0 for the shared database
	ChainID string
	Set     comet.Set // empty once the database is dropped
}

func signersKey(name string, height int64) []byte {
	prefix := canon.AppendString([]byte{kindSigners}, name)
	return binary.BigEndian.AppendUint64(prefix, ^uint64(height))
}

// PutSigners records the signers that the block at a height has given a database.
func (r Registry) PutSigners(name string, height int64, s Signers) {
	b := wire.AppendShort(binary.BigEndian.AppendUint32(nil, s.ID), []byte(s.ChainID))
	if len(s.Set) > 0 {
		b = comet.AppendSet(b, s.Set)
	}
	r.Set(signersKey(name, height), b)
}

// HasNamed reports whether a private database of a name has ever begun.
func (r Registry) HasNamed(name string) (found bool) {
	r.Scan(signersKey(name, math.MaxInt64), signersKey(name, 0), func(_, _ []byte) bool {
		found = name != SharedName
		return false
	})
	return found
}

// AsOf is a registry after one block of its network. Every later state gives the same answers, so
// the blocks of a private database can depend on them.
type AsOf struct {
	Registry Registry
	Height   int64
}

// Signers returns those of the database that has a name, or nil if none has.
func (a AsOf) Signers(name string) (s *Signers) {
	a.Registry.Scan(signersKey(name, a.Height), signersKey(name, 0), func(_, value []byte) bool {
		in := wire.NewReader(value)
		id, chainID := in.U32(), string(in.Short(255, "a chain id"))
		if in.Len() > 0 {
			s = &Signers{id, chainID, comet.DecodeSet(in)}
		}
		return false
	})
	return s
}
