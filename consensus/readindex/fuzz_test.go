package readindex

import (
	"bytes"
	"testing"

	"github.com/cometbft/cometbft/crypto/ed25519"
)

// FuzzVote checks that a vote has one encoding, and that no altered vote verifies under its key.
func FuzzVote(f *testing.F) {
	signed, err := signVote(ed25519.GenPrivKeyFromSecret(nil), "test", nonce{1}, 10)
	if err != nil {
		f.Fatal(err)
	}
	f.Add(signed.encode())
	f.Fuzz(func(t *testing.T, b []byte) {
		v, ok := decodeVote(b)
		if !ok {
			return
		}
		if !bytes.Equal(v.encode(), b) {
			t.Error("the vote encodes to other bytes")
		}
		if (v.verify("test") && v.key.Equals(signed.key)) != bytes.Equal(b, signed.encode()) {
			t.Errorf("the verdict on %+v is wrong", v)
		}
	})
}
