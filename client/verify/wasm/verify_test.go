package main

import (
	"bytes"
	"os"
	"testing"
	"time"

	"weir/client/verdict"
	"weir/client/verify/refusal"
)

// A verifier that is older than the network reports that it is outdated, rather than that the proof
// is forged.
func TestOutdatedVerifier(t *testing.T) {
	read := func(name string) []byte {
		b, err := os.ReadFile("../../../" + name)
		if err != nil {
			t.Fatal(err)
		}
		return b
	}
	proof := read("node/testdata/v1/bills.weir") // of protocol version 1
	unknownSQL := bytes.Replace(proof, []byte("SELECT * FROM"), []byte("CHOOSE * FROM"), 1)
	genesis := read("web/verify/testdata/genesis.json")
	for _, c := range []struct {
		name          string
		file, genesis []byte
		newest        uint32
		want          refusal.Code
	}{
		{"unknown SQL, old verifier", unknownSQL, genesis, 0, refusal.Version},
		{"unknown SQL, current verifier", unknownSQL, genesis, 1, refusal.SQL},
		{"valid proof, old verifier", proof, genesis, 0, 0},
		{"other network, old verifier", proof, append(bytes.Clone(genesis), ' '), 0, refusal.Chain},
	} {
		_, err := verdict.Verify(c.file, verdict.Options{Genesis: c.genesis, Now: time.Now()})
		if err = blameAge(err, c.file, c.newest); refusal.CodeOf(err) != c.want {
			t.Errorf("%s: %v, want %v", c.name, err, c.want)
		}
	}
}

// The committed module must be rebuilt when a protocol version is frozen, and only then. A new plan
// codec or function library comes with a protocol version.
func TestCommittedVerifierHasTheNewestFrozenVersion(t *testing.T) {
	built, err := os.ReadFile("../../../web/verify/version.txt")
	if err != nil {
		t.Fatal(err)
	}
	if string(built) != frozenVersion() {
		t.Errorf("the committed verifier supports %sbut the source has frozen %srun: make verifier",
			built, frozenVersion())
	}
}
