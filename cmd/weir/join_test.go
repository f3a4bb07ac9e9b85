package main

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"weir/consensus"
	"weir/node/authn"
	"weir/node/setup"
	"weir/testnet"
)

// A joining home has an exact copy of the genesis file and its own keys, and requests state sync
// from the trusted header.
func TestMakeJoiningHome(t *testing.T) {
	net, err := testnet.Single(filepath.Join(t.TempDir(), "one"), "c", testnet.DefaultPorts(),
		testnet.MakeHomes)
	if err != nil {
		t.Fatal(err)
	}
	home := filepath.Join(t.TempDir(), "joined")
	f := joinFlags{
		genesis: net.Genesis(), trust: "7:" + strings.Repeat("ab", 32), name: "j", slot: 3,
		peers: []string{strings.Repeat("ab", 20) + "@127.0.0.1:26656"}, rpc: []string{"127.0.0.1:26657"},
	}
	// A failed join must leave no partial home, so that the command can be corrected and repeated.
	wrong, peer := f, f
	wrong.genesis = filepath.Join(net.Dir, "config", "config.toml")
	peer.peers = []string{"127.0.0.1:26656"}
	for _, mistyped := range []joinFlags{wrong, peer} {
		if _, err := mistyped.makeHome(t.Context(), home); err == nil {
			t.Error("a home is made of what is no genesis file, or no peer")
		}
	}
	if _, err := f.makeHome(t.Context(), home); err != nil {
		t.Fatal(err)
	}
	want, err1 := os.ReadFile(net.Genesis())
	got, err2 := os.ReadFile(filepath.Join(home, "config", "genesis.json"))
	if err1 != nil || err2 != nil || !bytes.Equal(want, got) {
		t.Errorf("another genesis file: %v %v", err1, err2)
	}
	text, err := os.ReadFile(filepath.Join(home, "config", "config.toml"))
	if err != nil {
		t.Fatal(err)
	}
	for _, line := range []string{
		`rpc_servers = "127.0.0.1:26657,127.0.0.1:26657"`, "trust_height = 7",
		`trust_hash = "` + strings.Repeat("ab", 32) + `"`, `laddr = "tcp://127.0.0.1:26686"`,
	} {
		if !strings.Contains(string(text), line) {
			t.Errorf("config.toml lacks %s", line)
		}
	}
	if _, err := f.makeHome(t.Context(), home); err == nil {
		t.Error("a home is made twice")
	}
}

// TestJoinPreparedHome joins with the home and keys that weir org new created. The network has
// several organisations, so the genesis file lists its nodes.
func TestJoinPreparedHome(t *testing.T) {
	home := filepath.Join(t.TempDir(), "omega")
	if _, err := setup.NewOrganisation(home, "omega", "omega", "omega.example:26656"); err != nil {
		t.Fatal(err)
	}
	if !consensus.Prepared(home) {
		t.Error("a home without a network is not known for one")
	}
	keyFile := filepath.Join(home, "config", "priv_validator_key.json")
	key, err := os.ReadFile(keyFile)
	if err != nil {
		t.Fatal(err)
	}
	f := joinFlags{
		genesis: "../../node/setup/testdata/genesis.json", trust: "7:" + strings.Repeat("ab", 32),
		rpc:          []string{"https://alpha.example:9348"},
		certificates: filepath.Join(home, authn.CertFile),
	}
	if _, err := f.makeHome(t.Context(), home); err != nil {
		t.Fatal(err)
	}
	after, err := os.ReadFile(keyFile)
	if err != nil || !bytes.Equal(key, after) || consensus.Prepared(home) {
		t.Errorf("the validator has another key, or no network: %v", err)
	}
	text, err := os.ReadFile(filepath.Join(home, "config", "config.toml"))
	if err != nil {
		t.Fatal(err)
	}
	for _, line := range []string{
		`@alpha.example:26656,`, `rpc_servers = "https://alpha.example:9348,https`,
		`trust_period = "24h0m0s"`, "filter_peers = true", `laddr = "tcp://0.0.0.0:26656"`,
	} {
		if !strings.Contains(string(text), line) {
			t.Errorf("config.toml lacks %s", line)
		}
	}
	if _, err := authn.Members(home); err != nil {
		t.Error(err)
	}
}

// Only a node that belongs to no member needs an entry in the allowlists of its peers.
func TestJoinAsksForPeersOnlyWithoutOrganisation(t *testing.T) {
	member, other := filepath.Join(t.TempDir(), "omega"), filepath.Join(t.TempDir(), "reader")
	if _, err := setup.NewOrganisation(member, "omega", "omega", "omega.example:26656"); err != nil {
		t.Fatal(err)
	}
	for home, want := range map[string]bool{member: false, other: true} {
		out := printed(t, "join", "--home", home, "--genesis", "../../node/setup/testdata/genesis.json",
			"--trust", "7:"+strings.Repeat("ab", 32), "--rpc", "127.0.0.1:26657")
		if strings.Contains(out, "[peers]") != want {
			t.Errorf("weir join prints:\n%s", out)
		}
	}
}
