package link

import (
	"bytes"
	"crypto/ed25519"
	"testing"

	"weir/ledger/comet"
	"weir/stream/catalog"
)

// signedBy returns a header of the database "db-1", and the set whose only key has signed it.
func signedBy(seed byte, height, seconds int64) (*Message, comet.Set) {
	key := ed25519.NewKeyFromSeed(bytes.Repeat([]byte{seed}, ed25519.SeedSize))
	set := comet.Set{{Key: [comet.KeySize]byte(key.Public().(ed25519.PublicKey)), Power: 1}}
	signers := set.Hash()
	h := comet.Header{
		VersionBlock: comet.BlockProtocol, ChainID: "db-1", Height: height,
		Time: comet.Time{Seconds: seconds}, ValidatorsHash: signers[:], NextValidatorsHash: signers[:],
	}
	hash := h.Hash()
	c := comet.Commit{
		Height: height, BlockID: comet.BlockID{Hash: hash[:], PartsTotal: 1, PartsHash: hash[:]},
		Signatures: []comet.CommitSig{{Flag: comet.FlagCommit, Address: set[0].Address()}},
	}
	copy(c.Signatures[0].Signature[:], ed25519.Sign(key, c.SignBytes(h.ChainID, 0)))
	return &Message{Chain: comet.Chain{Final: comet.SignedHeader{Header: h, Commit: c}}}, set
}

func TestHeadersOfADatabase(t *testing.T) {
	const stolen, replaced, year = 1, 2, 365 * 24 * 3600
	i := &Import{
		Server: &Server{Name: "s", Database: "d", DatabaseID: 1}, Link: new(Link), Now: year * 1e6,
	}
	for _, c := range []struct {
		what            string
		signer, present byte
		chainID         string
		height, seconds int64
		accepted        bool
		frozen          string
	}{
		{"a header of a year ago", stolen, stolen, "db-1", 2, 10, true, ""},
		{"a replaced key, dated back", stolen, replaced, "db-1", 4, 11, false, ""},
		{"the same key in another database", replaced, replaced, "db-2", 4, 11, false, ""},
		{"a header too far ahead", replaced, replaced, "db-1", 4, year + 11, false, ""},
		{"new signers", replaced, replaced, "db-1", 6, year + 10, true, ""},
		{"a second header", replaced, replaced, "db-1", 6, year, true, Forked},
	} {
		m, _ := signedBy(c.signer, c.height, c.seconds)
		_, i.Signers = signedBy(c.present, 1, 1)
		i.ChainID = c.chainID
		err := i.verifyHeaders(m)
		i.Server = decodeServer(ServerKey("s"), i.Server.Encode())
		if s := i.Server; c.accepted != (err == nil) || s.Frozen != c.frozen || s.Expired(i.Now) ||
			s.Database != "d" || s.DatabaseID != 1 {
			t.Errorf("%s: %v, and the server is %+v", c.what, err, s)
		}
	}
}

func TestOnlyMaxLagAgesALinkToADatabase(t *testing.T) {
	s, def := &Server{Database: "d"}, new(catalog.Relation)
	if age := s.MaxAge(def); age != 0 {
		t.Errorf("by default: %d", age)
	}
	if def.Options = def.Options.With(catalog.OptionMaxLag, "10000000"); s.MaxAge(def) != 10_000_000 {
		t.Errorf("with max_lag: %d", s.MaxAge(def))
	}
}
