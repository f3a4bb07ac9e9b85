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
	"weir/internal/porttest"
	"weir/node/config"
)

// Network is a single-validator network in which the role weir has all privileges.
type Network struct {
	Home    string
	PG      string             // address of the PostgreSQL listener
	HTTP    string             // address of the HTTP API
	Gateway ed25519.PrivateKey // signs for sessions
	// AdmitOnOldVersions is set by StartOld. Without it, such a network takes only an upgrade.
	AdmitOnOldVersions bool

	Budgets
	access *config.Access
	stop   func()
}

// Budgets are a node's limits on memory. A zero field means the default.
type Budgets struct {
	CacheMiB, StateMiB, ColumnsMiB int
	Queries                        config.Queries
}

// Start runs a network until the test ends. Each function in found modifies its genesis state.
func Start(t testing.TB, found ...func(*auth.Genesis)) *Network {
	t.Helper()
	n := prepare(t, found...)
	n.run(t)
	return n
}

// StartSmall is like Start, but limits the memory for operator state to stateMiB.
func StartSmall(t testing.TB, stateMiB int, found ...func(*auth.Genesis)) *Network {
	t.Helper()
	n := prepare(t, found...)
	n.StateMiB = stateMiB
	n.run(t)
	return n
}

// StartWithTokens is like Start, but a client that presents a token acts as its role.
func StartWithTokens(t testing.TB, found ...func(*auth.Genesis)) *Network {
	t.Helper()
	n := prepare(t, found...)
	n.access = &config.Access{TrustLocal: true}
	n.run(t)
	return n
}

// StartWithQueries is like Start, but with the given limits for queries.
func StartWithQueries(t testing.TB, limits config.Queries) *Network {
	t.Helper()
	n := prepare(t)
	n.Queries = limits
	n.run(t)
	return n
}

// prepare creates the home of a network.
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
	port := porttest.Reserve(t)
	n := &Network{Home: t.TempDir(), PG: loopback(port + 2), HTTP: loopback(port + 3), Gateway: key}
	_, err = consensus.InitHome(consensus.InitOptions{
		Home: n.Home, Port: port, ChainID: "test", AppState: state,
	})
	if err != nil {
		t.Fatal(err)
	}
	return n
}

// run starts the node and returns once it accepts connections.
func (n *Network) run(t host) {
	t.Helper()
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan error, 1)
	go func() {
		ended <- n.serve(ctx)
		close(ended)
	}()
	n.stop = func() {
		cancel()
		if err := <-ended; err != nil {
			t.Error(err)
		}
	}
	t.Cleanup(n.stop)
	n.await(t, ended)
}

// Restart stops a node that runs in this process, calls meanwhile, and starts it again at the same
// addresses. meanwhile may change its Home and Gateway.
func (n *Network) Restart(t testing.TB, meanwhile func()) {
	t.Helper()
	n.stop()
	meanwhile()
	n.run(t)
}

// DSN returns the PostgreSQL connection string for a role.
func (n *Network) DSN(role string) string { return "postgres://" + role + "@" + n.PG + "/weir" }

// URL returns the base URL of the HTTP API.
func (n *Network) URL() string { return "http://" + n.HTTP }

// GenesisFile returns the path of the genesis file.
func (n *Network) GenesisFile() string { return filepath.Join(n.Home, "config", "genesis.json") }

// Root returns the trust root against which proofs are verified.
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
