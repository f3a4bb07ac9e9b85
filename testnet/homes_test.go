package testnet_test

import (
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
	"testing"

	"weir/app/auth"
	"weir/node/setup"
	"weir/testnet"
)

// A network's homes hold one genesis file, byte for byte the same, with the application's roles.
func TestMakeHomes(t *testing.T) {
	net, err := testnet.Create(testnet.Options{
		Dir: filepath.Join(t.TempDir(), "net"), ChainID: "c", Nodes: 3,
		Ports: testnet.PortsAt(testPorts), Executable: os.DevNull,
	})
	if err != nil {
		t.Fatal(err)
	}
	first, err := os.ReadFile(net.Genesis())
	if err != nil {
		t.Fatal(err)
	}
	for _, n := range net.Nodes {
		other, err := os.ReadFile(filepath.Join(n.Home, "config", "genesis.json"))
		if err != nil || !bytes.Equal(first, other) {
			t.Errorf("node %d has another genesis file: %v", n.Index, err)
		}
	}
	checkGenesis(t, first, 3)
}

func TestMakeSingleHome(t *testing.T) {
	net, err := testnet.Single(filepath.Join(t.TempDir(), "dev"), "c", testnet.DefaultPorts(),
		testnet.MakeHomes)
	if err != nil {
		t.Fatal(err)
	}
	text, err := os.ReadFile(net.Genesis())
	if err != nil {
		t.Fatal(err)
	}
	checkGenesis(t, text, 1)
}

// checkGenesis reads the application's part of a genesis file.
func checkGenesis(t *testing.T, text []byte, nodes int) {
	t.Helper()
	var doc struct {
		ChainID    string            `json:"chain_id"`
		AppState   json.RawMessage   `json:"app_state"`
		Validators []json.RawMessage `json:"validators"`
	}
	if err := json.Unmarshal(text, &doc); err != nil {
		t.Fatal(err)
	}
	g, err := auth.Parse(doc.AppState)
	if err != nil {
		t.Fatal(err)
	}
	if doc.ChainID != "c" || len(doc.Validators) != nodes || len(g.Gateways) != nodes ||
		g.Roles[0].Name != setup.OwnerRole {
		t.Errorf("%s, %d validators, %+v", doc.ChainID, len(doc.Validators), g)
	}
}
