package main

import (
	"bytes"
	"fmt"
	"io"
	"log"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"sync/atomic"
	"testing"

	"weir/client/api"
	"weir/cmd/internal/cli"
	"weir/internal/tlspin"
	"weir/node/authn"
	"weir/protocol"
	"weir/testnet"
)

// withDatabases is a node with the private databases ab and cd. A table t has the name of its
// database in its only row.
type withDatabases struct {
	stored
	genesis string
}

// try runs a command in the node's home, and returns its exit status and all that it has printed.
func (n withDatabases) try(input string, args ...string) (int, string) {
	var out, errOut bytes.Buffer
	args = append([]string{"--home", n.dir}, args...)
	status := run(n.Context(), args, strings.NewReader(input), &out, &errOut, assemble())
	return status, out.String() + errOut.String()
}

func (n withDatabases) want(status int, text string, args ...string) {
	n.Helper()
	if got, out := n.try("", args...); got != status || !strings.Contains(out, text) {
		n.Fatalf("weir %s: status %d, want %d and %q in\n%s", args, got, status, text, out)
	}
}

// in returns a command line that addresses a database.
func (n withDatabases) in(database string, args ...string) []string {
	return append(args, "--node", n.url(), "--database", database)
}

func TestCommandsAddressADatabase(t *testing.T) {
	ports, err := testnet.RandomPorts(2)
	n := withDatabases{stored: stored{T: t, dir: t.TempDir(), ports: ports}}
	n.must(err)
	n.genesis = n.path("config/genesis.json")
	n.want(exitDone, "", "init", "--base-port", fmt.Sprint(ports.PG), "--protocol",
		fmt.Sprint(protocol.Newest))
	await := n.background("start", "--home", n.dir)
	await(n.succeeds(n.in("weir", "sql", "--key", "weir", "-c", "CREATE DATABASE ab")...))
	n.want(exitDone, "", n.in("weir", "sql", "--key", "weir", "-c", "CREATE DATABASE cd")...)
	for _, name := range []string{"weir", "ab", "cd"} {
		await(n.succeeds(n.in(name, "sql", "-c", "SELECT 1")...))
		n.want(exitDone, "", n.in(name, "sql", "-c", "CREATE TABLE t (name text PRIMARY KEY)")...)
		n.want(exitDone, "",
			n.in(name, "sql", "--key", "weir", "-c", "INSERT INTO t VALUES ('in "+name+"')")...)
	}
	n.checkNames()
	n.checkProofs()
	n.checkGateway()
	relay := n.startRelay()
	n.checkFallback(relay)
	n.checkLightNode(relay)
}

// startRelay returns the URL of a server that passes for a member's node with the answers of the
// real one. The test fails if it sees more than anybody may.
func (n withDatabases) startRelay() string {
	node, err := url.Parse(n.url())
	n.must(err)
	var asked atomic.Bool
	relay := httptest.NewServer(&httputil.ReverseProxy{
		ErrorLog: log.New(io.Discard, "", 0),
		Rewrite: func(r *httputil.ProxyRequest) {
			r.SetURL(node)
			if path := r.In.URL.Path; path == "/db/ab"+api.PathMembership {
				asked.Store(true)
				r.Out.URL.RawQuery = "address=" + node.Host
			} else if path != api.PathWay {
				n.Errorf("the relay has seen %s", r.In.URL)
			}
			if r.In.Header.Get("Authorization")+r.In.Header.Get(tlspin.OperatorHeader) != "" {
				n.Errorf("the relay has got a token with %s", r.In.URL)
			}
		},
	})
	n.Cleanup(func() {
		if relay.Close(); !asked.Load() {
			n.Error("no client has tried the relay")
		}
	})
	return relay.URL
}

// checkFallback checks that clients pass over a node that is not proven to be a member's.
func (n withDatabases) checkFallback(relay string) {
	sql := func(args ...string) []string {
		return n.in("ab", append([]string{"sql", "--node", relay}, args...)...)
	}
	n.want(exitDone, "in ab", sql("-c", "TABLE t")...)
	n.want(exitDone, "", sql("-c", "CREATE STREAM passed (line text)")...)
	n.want(exitDone, "", sql("--key", "weir", "-c", "CREATE TABLE signed (k int PRIMARY KEY)")...)
	n.want(exitDone, "in ab", n.in("ab", "subscribe", "t", "--snapshot", "--once", "--node", relay)...)

	n.write("passed.toml", fmt.Sprintf("[network.main]\nnodes = [%q, %q]\ntrust = %q\n[[source]]\n"+
		"name = 'passed'\nkey = 'weir'\nfrom = 'stdin:'\nto = ['passed']\n",
		relay+"/db/ab", n.url()+"/db/ab", n.genesis))
	if status, out := n.try("gateway\n", "edge", "run", n.path("passed.toml")); status != exitDone {
		n.Fatal(out)
	}
	n.want(exitDone, "gateway", n.in("ab", "sql", "-c", "TABLE passed")...)

	for _, statement := range []string{"TABLE t", "SET search_path = secret"} {
		n.want(exitFailed, "need a trust root", sql("-c", statement, "--home", n.TempDir())...)
	}
	session := "postgres://" + loopback(n.ports.PG)
	n.want(exitUsage, "cannot prove", sql("-c", "TABLE t", "--node", session)...)
	n.Setenv(cli.GenesisVariable, n.genesis)
	n.want(exitFailed, "no member has signed", "sql", "-c", "TABLE t", "--node", relay+"/db/ab")
	n.Setenv(cli.GenesisVariable, "")
}

func (n withDatabases) succeeds(args ...string) func() bool {
	return func() bool {
		status, _ := n.try("", args...)
		return status == exitDone
	}
}

func (n withDatabases) checkLightNode(relay string) {
	pg, http := loopback(n.ports.Node(1).PG), loopback(n.ports.Node(1).HTTP)
	await := n.background(n.in("ab", "light", "--home", n.dir, "--trust", n.genesis,
		"--node", relay, "--pg", pg, "--http", http)...)
	token := n.path(authn.LightPasswordFile)
	await(n.succeeds("status", "--node", "http://"+http+"/db/ab", "--token", token))
	n.Setenv("PGPASSWORD", strings.TrimSpace(n.read(authn.LightPasswordFile)))
	for _, node := range []string{"http://" + http, "postgres://" + pg} {
		query := []string{"sql", "-c", "TABLE t", "--node", node, "--token", token, "-d"}
		n.want(exitDone, "in ab", append(query, "ab")...)
		n.want(exitFailed, "serves only", append(query, "weir")...)
	}
}

func (n withDatabases) checkNames() {
	query := []string{"sql", "-c", "TABLE t", "--node"}
	n.want(exitDone, "in cd", append(query, n.url()+"/db/cd")...)
	n.want(exitDone, "in cd", append(query, "postgres://"+loopback(n.ports.PG)+"/cd")...)
	n.want(exitUsage, "not the private", append(query, n.url()+"/db/cd", "-d", "ab")...)
	n.want(exitUsage, "addresses both", append(query, n.url()+"/db/cd", "--node", n.url())...)
	n.want(exitUsage, "not the name", append(query, n.url(), "-d", "")...)
	n.want(exitUsage, "concerns the network", n.in("ab", "stake", "list")...)
	n.want(exitDone, "", n.in("weir", "sql", "-c", "CREATE ROLE ann")...)
	n.want(exitFailed, "3D000", n.in("ann", "sql", "--role", "ann", "-c", "SET search_path = x")...)

	feed := []string{"subscribe", "t", "--snapshot", "--once", "--state", n.path("feed")}
	n.want(exitDone, "in ab", n.in("ab", append(feed, "--prove", "--trust", n.genesis)...)...)
	n.want(exitFailed, "a feed in", n.in("cd", append(feed, "--prove", "--trust", n.genesis)...)...)
}

// checkProofs checks that each kind of proof is accepted only for its own database.
func (n withDatabases) checkProofs() {
	for _, from := range []string{"weir", "ab"} {
		for kind, command := range map[string][]string{
			"attested":       {"prove", "TABLE t", "--attested", "-o"},
			"self-contained": {"prove", "TABLE t", "--self-contained", "-o"},
			"export":         {"export", "public.t", "--format", "iceberg", "--to"},
		} {
			file := n.path(from + kind)
			n.want(exitDone, "", n.in(from, append(command, file)...)...)
			verify := []string{"verify", file, "--trust", n.genesis}
			n.want(exitDone, "", append(verify, "-d", from)...)
			n.want(exitFailed, "private database", append(verify, "-d", "cd")...)
			if from != "weir" {
				n.want(exitFailed, "private database", verify...)
			}
		}
	}
}

// checkGateway checks that a spool is never sent to another database.
func (n withDatabases) checkGateway() {
	file := n.path("edge.toml")
	configure := func(database string) {
		n.write("edge.toml", fmt.Sprintf("[network.main]\nnodes = [%q]\n[[source]]\nname = 'lines'\n"+
			"key = 'weir'\nfrom = 'stdin:'\nto = ['notes']\n", n.url()+"/db/"+database))
		n.want(exitDone, "", n.in(database, "sql", "-c", "CREATE STREAM notes (line text)")...)
	}
	configure("ab")
	if status, out := n.try("secret\n", "edge", "run", file); status != exitDone {
		n.Fatal(out)
	}
	n.want(exitDone, "secret", n.in("ab", "sql", "-c", "TABLE notes")...)
	configure("cd")
	n.want(exitUsage, "the file addresses", "edge", "run", file, "-d", "ab")
	n.want(exitFailed, `belongs to the private database "ab"`, "edge", "run", file)
}
