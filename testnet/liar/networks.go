package liar

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"weir/client"
	"weir/client/api"
	"weir/client/networks"
	"weir/client/verify"
	"weir/node/backup"
	"weir/node/nodetest"
	"weir/node/recovery"
	"weir/node/setup"
)

// StartSuccessor is Start for a successor network. Its node answers from the other chains that have
// the same origin.
func StartSuccessor(t *testing.T) *Node {
	const query = "SELECT n FROM stock"
	network := nodetest.Start(t)
	n := standBefore(t, network)
	// change gives the chain that now runs another answer, and returns its proof.
	change := func(statement string) *verify.Evidence {
		n = standBefore(t, network)
		n.Exec(statement)
		return n.now(query)
	}
	inherited := change("CREATE TABLE stock (n int); INSERT INTO stock VALUES (100)")
	var chosen *backup.Fetched
	network.Restart(t, func() { chosen = n.backUp() })
	abandoned := change("UPDATE stock SET n = 200")

	home := filepath.Join(t.TempDir(), "home")
	org, err := setup.NewOrganisation(home, "founder", "node0",
		fmt.Sprint("127.0.0.1:", nodetest.ReservePorts(t)))
	n.must(err)
	org.Name = "weir" // the member of a test network; NewOrganisation refuses that name
	gateway, err := client.HomeKeys(home).Load(setup.GatewayKey)
	n.must(err)
	found := func(from *backup.Fetched) {
		_, err := recovery.Found(t.Context(), recovery.Options{
			Backup: from, Organisations: []*setup.Organisation{org}, Home: home, Replace: true,
		})
		n.must(err)
		network.Home, network.Gateway = home, gateway.Private
	}
	network.Restart(t, func() { found(n.backUp()) })
	rival := change("UPDATE stock SET n = 300")
	network.Restart(t, func() { found(chosen) })
	current := change("UPDATE stock SET n = 0")
	n.common.From = current.Height

	about := func(name string, kind Kind, e *verify.Evidence) lie {
		return lie{name: name, kind: kind, subject: query, truth: "0", proof: known(e)}
	}
	renamed := *rival
	renamed.ChainID, renamed.GenesisHash = current.ChainID, current.GenesisHash
	n.lies = []lie{
		about("the predecessor's last state", Current, inherited),
		about("an abandoned block of the predecessor", Query, abandoned),
		about("another successor", Query, rival),
		about("another successor under this one's name", Query, &renamed),
	}
	return n
}

// backUp takes a backup of the honest node, which must be stopped.
func (n *Node) backUp() *backup.Fetched {
	dir := n.t.TempDir()
	_, err := backup.Take(n.t.Context(), backup.Options{Home: n.Honest.Home, To: dir})
	n.must(err)
	b, err := backup.Fetch(n.t.Context(), backup.Source{Location: dir}, "")
	n.must(err)
	return b
}

// StartLinked is Start for the source of a link. Questions go to an honest node of the importing
// network, and the client follows the link to this one.
func StartLinked(t *testing.T) *Node {
	n, importer := standBefore(t, nodetest.Start(t)), standBefore(t, nodetest.Start(t))
	for _, node := range []*Node{n, importer} {
		node.Exec("CREATE STREAM sales (item text, n int)",
			"CREATE MATERIALIZED VIEW sums AS SELECT item, sum(n) AS n FROM sales GROUP BY item",
			"CREATE MATERIALIZED VIEW fives AS SELECT item, 5::bigint AS n FROM sales GROUP BY item",
			"INSERT INTO sales VALUES ('tea', 5)")
	}
	older := n.now("SELECT 1").Height
	n.Exec("INSERT INTO sales VALUES ('tea', 900000), ('tea', -900000)")
	importer.link(n)
	n.common = Question{
		URL: importer.URL, Genesis: importer.common.Genesis,
		Links: filepath.Join(t.TempDir(), "links.toml"),
	}
	n.must(networks.File{"shop": {Nodes: []string{n.URL}}}.Write(n.common.Links))

	// The client derives the query from the imported rows, and asks for the height of the import.
	about := func(name string, proof func(query, timeless string) prover) lie {
		reply := func(request []byte, _ func([]byte) []byte) (int, any) {
			var q api.SQL
			decodeErr := json.Unmarshal(request, &q)
			timeless, _, _ := strings.Cut(q.SQL, " AS OF")
			file, err := build(t.Context(), proof(q.SQL, timeless))
			if err := errors.Join(decodeErr, err); err != nil {
				t.Errorf("%s: %v", name, err)
			}
			return http.StatusOK, api.Lineage{Proof: file}
		}
		return lie{name: name, kind: Deep, subject: "TABLE total", truth: "4", reply: reply}
	}
	n.lies = []lie{
		about("another network with the same rows", func(_, timeless string) prover {
			return importer.lineageOf(timeless)
		}),
		about("another view with the same rows", func(query, _ string) prover {
			return n.lineageOf(strings.Replace(query, "sums", "fives", 1))
		}),
		about("a state before the import", func(_, timeless string) prover {
			return n.lineageOf(fmt.Sprint(timeless, " AS OF HEIGHT ", older))
		}),
		about("a batch of the source is omitted", func(query, _ string) prover {
			return n.lineageOf(query, func(e *verify.Evidence) {
				stream := &e.Lineage.Relations[0]
				stream.Batches = stream.Batches[:1]
			})
		}),
		about("no lineage in the source", func(query, _ string) prover { return n.proofOf(query, "") }),
	}
	return n
}

// link imports the view sums of a source, and waits for its row.
func (n *Node) link(source *Node) {
	ctx := n.t.Context()
	n.must(networks.File{"shop": {Nodes: []string{source.Honest.URL()}}}.Write(
		networks.Path(n.Honest.Home)))
	source.now("SELECT 1") // the header of all its rows exists
	root, err := networks.NewestHeader(ctx, source.client)
	n.must(err)
	n.Exec(fmt.Sprintf("CREATE SERVER shop FOREIGN DATA WRAPPER weir OPTIONS (trust '%d:%s')",
		root.Height, root.Hash), "CREATE TABLE parts FROM NETWORK shop VIEW sums",
		"CREATE MATERIALIZED VIEW total AS SELECT item, sum(n) FROM parts GROUP BY item")
	for end := time.Now().Add(2 * time.Minute); ; time.Sleep(20 * time.Millisecond) {
		if r, err := n.client.Query(ctx, "TABLE total"); err == nil && len(r.Rows) > 0 {
			return
		} else if time.Now().After(end) {
			n.t.Fatalf("the link has imported nothing: %v", err)
		}
	}
}
