package node_test

import (
	"crypto/ed25519"
	"encoding/json"
	"fmt"
	"log/slog"
	"net"
	"strings"
	"testing"
	"time"

	"weir/app/auth"
	"weir/app/units"
	"weir/client"
	"weir/client/api"
	"weir/client/lightclient"
	wire "weir/client/ranges"
	"weir/client/verify"
	"weir/ledger/proof"
	"weir/light"
	"weir/node/authn"
	"weir/node/config"
	"weir/node/nodetest"
	"weir/protocol"
	"weir/protocol/legacy"
)

// onWritableVersions runs a test on a node of each version that takes writes. The organisation weir
// has an admin key, and its sub-role alice signs with key.
func onWritableVersions(
	t *testing.T, test func(t *testing.T, w *leakProbe, key *client.Key, version uint32),
) {
	for _, version := range []uint32{protocol.Newest - 1, protocol.Newest} {
		t.Run(fmt.Sprint("version", version), func(t *testing.T) {
			public, private, _ := ed25519.GenerateKey(nil)
			w := &leakProbe{tokens: map[string]string{}}
			w.network = makeNetworkOf(t, version, func(*parameters) {}, withCustomers,
				func(g *auth.Genesis) {
					g.ProtocolVersion, g.Parameters = version, auth.ParametersOf(version)
					g.Roles[0].Keys[0].Admin = true
					g.Roles[1].Keys = []auth.RoleKey{{Key: auth.Key(public), Writers: []string{auth.AnyWriter}}}
				})
			w.serve(t, &config.Access{TrustLocal: true})
			w.owner = w.connect(t)
			for _, role := range []string{"weir", "alice", "bob"} {
				token, _, err := authn.CreateToken(w.home, authn.Token{Role: role})
				w.tokens[role] = sure(token, err)
			}
			test(t, w, &client.Key{Name: "alice", Private: private}, version)
		})
	}
}

func TestAGrantDoesNotOpenThePast(t *testing.T) {
	onWritableVersions(t, func(t *testing.T, w *leakProbe, _ *client.Key, _ uint32) {
		var heights []int64
		for _, text := range []string{
			`CREATE TABLE staff (id int PRIMARY KEY, v text); CREATE TABLE given (LIKE staff);
			CREATE TABLE lapsed (LIKE staff INCLUDING ALL); CREATE TABLE narrow (LIKE staff);
			CREATE STREAM events (v text); CREATE STREAM cut (id int, v text);
			REVOKE SELECT ON staff, given, events, cut FROM PUBLIC;
			GRANT SELECT ON lapsed, narrow TO alice; ALTER TABLE narrow ENABLE ROW LEVEL SECURITY;
			CREATE POLICY p ON narrow USING (id < 3)`,
			`INSERT INTO staff VALUES (1, '` + marker + `'), (2, '2'); INSERT INTO given TABLE staff;
			INSERT INTO narrow VALUES (1), (2), (3); INSERT INTO events VALUES ('first');
			INSERT INTO cut TABLE staff; REVOKE SELECT ON lapsed FROM alice`,
			"INSERT INTO lapsed TABLE staff",
			"DELETE FROM staff WHERE id = 1; DELETE FROM given; DELETE FROM lapsed",
			`ALTER STREAM cut DROP COLUMN v; GRANT SELECT ON staff, lapsed, events, cut TO alice;
			ALTER TABLE given OWNER TO alice; ALTER POLICY p ON narrow USING (id > 1)`,
		} {
			w.exec(t, text)
			heights = append(heights, newest(t, w.network))
		}
		alice, now := nodetest.Connect(t, roleDSN("alice", w.pg)), heights[4]
		for name, want := range map[string]string{
			"staff": "42501", "given": "42501", "lapsed": "42501", "cut": "42501",
			"events": "SELECT 1 [[1]]", "narrow": "SELECT 1 [[1]]",
		} {
			expectOutcome(t, alice, fmt.Sprint("SELECT count(*) FROM ", name, " AS OF HEIGHT ", heights[2]),
				want)
		}
		expectOutcome(t, alice, fmt.Sprint("SELECT id FROM staff AS OF HEIGHT ", now), "SELECT 1 [[2]]")
		for query, want := range map[string]string{
			"TABLE events": "first", "TABLE staff": "42501", "TABLE lapsed": "42501",
			"SELECT v::int FROM lapsed": "42501", "SELECT id FROM lapsed WHERE id > 9": "42501",
		} {
			got := w.get(t, "alice", "http://"+w.http+changesPath(query, heights[0], now), nil)
			if shows(got) || !strings.Contains(string(got), want) {
				t.Errorf("the changefeed of %s: %s", query, got)
			}
		}
		w.pastRanges(t, heights)
	})
}

// pastRanges sends the requests of a light node that span the heights of
// TestAGrantDoesNotOpenThePast.
func (w *leakProbe) pastRanges(t *testing.T, heights []int64) {
	rowsOf := func(name string) wire.Tree {
		u := proof.NewUnit(units.KindRows, w.relation(t, name).Storage, 0)
		return wire.Tree{Unit: u, Lo: []byte{1}, Hi: []byte{0xff}}
	}
	ask := func(role string, height int64, further uint8, tree wire.Tree) []byte {
		q := wire.Request{Height: height, Further: further, Trees: []wire.Tree{tree}}
		return w.get(t, role, "http://"+w.http+api.PathRanges, q.Append(nil))
	}
	knowing := func(tree wire.Tree, height int64) wire.Tree {
		var state api.AppHash
		address := fmt.Sprint("http://", w.http, api.PathAppHash, "?height=", height)
		sure(0, json.Unmarshal(w.get(t, "weir", address, nil), &state))
		roots := sure(proof.DecodeUnits(sure(wire.DecodeAnswer(ask("weir", height, 0, tree))).Units))
		tree.Known = &wire.Known{
			Height: height, Root: sure(roots.Root(proof.Hash(state.AppHash), tree.Unit)),
		}
		return tree
	}
	staff, lapsed := rowsOf("staff"), rowsOf("lapsed")
	for what, request := range map[string]func(role string) []byte{
		"past rows": func(role string) []byte { return ask(role, heights[2], 0, staff) },
		"a difference": func(role string) []byte {
			return ask(role, heights[4], 1, knowing(staff, heights[2]))
		},
		"further heights": func(role string) []byte {
			return ask(role, heights[0], 100, knowing(lapsed, heights[0]))
		},
	} {
		if shows(request("alice")) || !shows(request("weir")) {
			t.Errorf("%s: alice gets %q, and the owner %q", what, request("alice"), request("weir"))
		}
	}
	// The newest header may sign a state from before the grant.
	if got := ask("alice", heights[3], 0, staff); strings.Contains(string(got), "42501") {
		t.Errorf("rows that have not changed since: %s", got)
	}
}

func TestScriptsAndPositionsArePrivate(t *testing.T) {
	onWritableVersions(t, func(t *testing.T, w *leakProbe, key *client.Key, version uint32) {
		w.exec(t, `CREATE STREAM loaded (id int, v text); REVOKE SELECT ON loaded FROM PUBLIC;
			GRANT INSERT ON loaded TO alice`)
		w.operator(t).Exec("CALL propose($$CREATE TABLE tariff AS SELECT 1 AS n$$)")
		c := sure(client.New("http://" + w.http))
		defer c.Close()
		sure(0, c.Authorize(w.tokens["alice"]))
		loadWithPosition(t, c, key, "alice", "a.csv", 3)
		if found := loadWithPosition(t, c, key, "alice", "b.csv", 1); len(found) != 1 ||
			found[0].Rows != 3 {
			t.Errorf("the producer resumes from %+v", found)
		}
		verified := sure(client.New(w.lightAPI(t, "alice")))
		defer verified.Close()
		for height := newest(t, w.network); ; time.Sleep(10 * time.Millisecond) {
			if st, err := verified.Status(t.Context()); err == nil && st.Height >= height {
				break
			}
		}
		if found := loadWithPosition(t, verified, key, "alice", "c.csv", 1); len(found) != 2 {
			t.Errorf("through a light node, the producer resumes from %+v", found)
		}
		for role, n := range map[string]int{"weir": 3, "alice": 3, "bob": 0} {
			expectOutcome(t, nodetest.Connect(t, roleDSN(role, w.pg)),
				"SELECT count(*) FROM weir_positions", fmt.Sprintf("SELECT 1 [[%d]]", n))
		}
		token, _, err := authn.CreateToken(w.home, authn.Token{Role: "alice", Relations: []string{"x"}})
		w.tokens["scoped"] = sure(token, err)
		for role, denied := range map[string]bool{"alice": false, "bob": true, "scoped": true} {
			got := w.get(t, role, "http://"+w.http+api.PathLane+"?role=alice&writer=loader&relation=loaded",
				nil)
			if strings.Contains(string(got), "42501") != denied {
				t.Errorf("the lane for %s: %s", role, got)
			}
		}
		bob := nodetest.Connect(t, roleDSN("bob", w.pg))
		expectOutcome(t, bob, "SELECT count(script) FROM weir_scripts", "42501")
		expectOutcome(t, bob, "SELECT count(statement) FROM weir_proposals", "42501")
		expectOutcome(t, bob, "SELECT state FROM weir_proposals", "SELECT 1 [[passed]]")
		w.operator(t).Exec("ALTER ROLE bob SET may_approve = on")
		expectOutcome(t, bob, "SELECT count(script) FROM weir_scripts", "SELECT 1 [[1]]")

		signer := sure(c.NewSigner(t.Context(), key, "alice"))
		_, err = signer.Exec(t.Context(), "CREATE TABLE copied AS SELECT script FROM weir_scripts")
		if (err == nil) != protocol.For(version).Has(legacy.EverybodyReadsScripts) {
			t.Errorf("a signed copy of the scripts: %v", err)
		}
	})
}

// lightAPI starts a light node with the token of a role, and returns the URL of its HTTP API.
func (w *leakProbe) lightAPI(t *testing.T, role string) string {
	log, dir := slog.New(slog.DiscardHandler), t.TempDir()
	nodes := sure(lightclient.Dial([]string{"http://" + w.http}, client.New, dir, log))
	sure(0, nodes.All[0].Client.Authorize(w.tokens[role]))
	root := sure(verify.ParseTrust("", w.get(t, "", "http://"+w.http+api.PathGenesis, nil)))
	at, ended := sure(net.Listen("tcp", "127.0.0.1:0")), make(chan error, 1)
	go func() {
		ended <- light.Run(t.Context(), light.Options{
			Follow: lightclient.Options{Root: root, Nodes: nodes, Dir: dir, Log: log}, HTTP: at, Log: log,
		})
	}()
	t.Cleanup(func() { <-ended })
	return "http://" + at.Addr().String()
}

func TestLimitedTokenGetsNoCountsOfOtherRelations(t *testing.T) {
	onWritableVersions(t, func(t *testing.T, w *leakProbe, _ *client.Key, _ uint32) {
		w.exec(t, "CREATE TABLE a AS SELECT generate_series(1, 321)",
			"CREATE TABLE b AS SELECT generate_series(1, 654)")
		token, _, err := authn.CreateToken(w.home, authn.Token{Role: "weir", Relations: []string{"a"}})
		w.tokens["scoped"] = sure(token, err)
		got := string(billing{leakProbe: w}.request(t, "scoped", api.PathQuery,
			sqlBody("SELECT reltuples FROM pg_class WHERE relname IN ('a', 'b')")))
		if !strings.Contains(got, `"321"`) || strings.Contains(got, `"654"`) {
			t.Error(got)
		}
	})
}
