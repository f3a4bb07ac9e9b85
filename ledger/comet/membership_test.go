package comet_test

import (
	"testing"

	"weir/internal/fuzztest"
	"weir/ledger/comet"
)

// FuzzMembership also covers the certificates in the proofs of private databases.
func FuzzMembership(f *testing.F) {
	seed := comet.Membership{Org: "alpha", Certificate: comet.Certificate{
		Network: newHistory(f).chain, Units: []byte{1}, Key: []byte{2},
		Database: comet.Database{
			ID: 1, Epoch: 2, Name: "db",
			Members: []comet.Member{{Org: "alpha"}, {Org: "b", Observer: true}},
		},
	}}
	fuzztest.Canonical(f, func(b []byte) ([]byte, bool) {
		m, err := comet.DecodeMembership(b)
		if err != nil {
			return nil, false
		}
		if m.Verify("db", "node:9348") == nil {
			panic("an address is accepted that nobody has signed")
		}
		return m.Append(nil), true
	}, seed.Append(nil))
}
