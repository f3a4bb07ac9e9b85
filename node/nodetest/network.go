package nodetest

import (
	"context"
	"crypto/ed25519"
	"encoding/json"
	"os"
	"path/filepath"
	"testing"

	"weir/app/auth"
	"weir/client/verify/comet"
	"weir/consensus"
)

// Network is a network of one validator, in which the role weir may do everything.
type Network struct {
	Home    string
	PG      string             // the address of its PostgreSQL wire
	HTTP    string             // that of its HTTP API
	Gateway ed25519.PrivateKey // signs for sessions

	StateMiB int // memory for the state of views; 0: by the machine's
}

// Start runs a network until the test ends. Each of found changes its genesis.
func Start(t testing.TB, found ...func(*auth.Genesis)) *Network {
	t.Helper()
	n := prepare(t, found...)
	n.run(t)
	return n
}

// StartSmall is Start with so many MiB of memory for the state of views.
func StartSmall(t testing.TB, stateMiB int, found ...func(*auth.Genesis)) *Network {
	t.Helper()
	n := prepare(t, found...)
	n.StateMiB = stateMiB
	n.run(t)
	return n
}

// prepare makes the home of a network.
func prepare(t host, found ...func(*auth.Genesis)) *Network {
	t.Helper()
	pub, key, err := ed25519.GenerateKey(nil)
	if err != nil {
		t.Fatal(err)
	}
	genesis := auth.Genesis{
		ProtocolVersion: auth.ProtocolVersion, Parameters: auth.DefaultParameters(),
		Gateways: []auth.Gateway{{Node: "node0", Key: auth.Key(pub)}},
		Roles: []auth.Role{{
			Name: "weir", Rights: []string{"CREATE", "GOVERN"}, Gateways: []string{auth.AnyWriter},
		}},
	}
	for _, f := range found {
		f(&genesis)
	}
	state, err := json.Marshal(genesis)
	if err != nil {
		t.Fatal(err)
	}
	port := ports(t)
	n := &Network{Home: t.TempDir(), PG: loopback(port + 2), HTTP: loopback(port + 3), Gateway: key}
	_, err = consensus.InitHome(consensus.InitOptions{
		Home: n.Home, Port: port, ChainID: "test", AppState: state,
	})
	if err != nil {
		t.Fatal(err)
	}
	return n
}

// run runs the node, and returns when it answers.
func (n *Network) run(t host) {
	t.Helper()
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan error, 1)
	go func() {
		ended <- n.serve(ctx)
		close(ended)
	}()
	t.Cleanup(func() {
		cancel()
		if err := <-ended; err != nil {
			t.Error(err)
		}
	})
	n.await(t, ended)
}

// DSN is how a role connects to the PostgreSQL wire.
func (n *Network) DSN(role string) string { return "postgres://" + role + "@" + n.PG + "/weir" }

// URL is that of the HTTP API.
func (n *Network) URL() string { return "http://" + n.HTTP }

// GenesisFile is what users of the network trust.
func (n *Network) GenesisFile() string { return filepath.Join(n.Home, "config", "genesis.json") }

// Root is what proofs are checked against.
func (n *Network) Root(t testing.TB) comet.Root {
	t.Helper()
	raw, err := os.ReadFile(n.GenesisFile())
	if err != nil {
		t.Fatal(err)
	}
	g, err := comet.ParseGenesis(raw)
	if err != nil {
		t.Fatal(err)
	}
	return comet.Root{Genesis: g}
}
