package node_test

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"encoding/hex"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	neturl "net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"weir/app/auth"
	"weir/client"
	"weir/client/api"
	"weir/client/verdict"
	"weir/client/verify"
	"weir/consensus"
	"weir/internal/longtest"
	"weir/node"
	"weir/node/authn"
	"weir/node/config"
)

// member is a node of a network in this process.
type member struct {
	network
	rpc string
}

// runMember runs a node of a home on the ports from port on; PG and HTTP come behind CometBFT's.
func runMember(t *testing.T, home string, port int, key ed25519.PrivateKey, name string) *member {
	t.Helper()
	m := &member{network: network{
		home: home, pg: loopback(port + 2), http: loopback(port + 3), key: key,
	}, rpc: loopback(port + 1)}
	m.run(name)
	t.Cleanup(func() {
		if err := m.stop(); err != nil {
			t.Error(err)
		}
	})
	return m
}

// run starts the node.
func (m *member) run(name string) {
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan error, 1)
	go func() {
		ended <- node.Run(ctx, node.Options{
			Home: m.home, Name: name, Gateway: m.key, PG: m.pg, HTTP: m.http, SharedProcess: true,
			Ledger: config.Ledger{HistoryBlocks: 50, CacheMiB: 64, SnapshotBlocks: 1},
		})
	}()
	m.stop = func() error { cancel(); return <-ended }
}

// makeValidators makes and runs four validators that make a checkpoint every few blocks.
func makeValidators(t *testing.T) (nodes []*member, homes []consensus.Home, base int) {
	t.Helper()
	homes, keys, base := makeHomes(t)
	for i, h := range homes {
		nodes = append(nodes, runMember(t, h.Dir, base+10*i, keys[i], fmt.Sprintf("node%d", i)))
	}
	return nodes, homes, base
}

// makeHomes makes their homes and the keys of their gateways, for ports from base on.
func makeHomes(t *testing.T) (homes []consensus.Home, keys []ed25519.PrivateKey, base int) {
	t.Helper()
	params := auth.DefaultParameters()
	params.CheckpointBlocks = 3
	g := auth.Genesis{ProtocolVersion: auth.ProtocolVersion, Parameters: params, Roles: []auth.Role{{
		Name: "weir", Rights: []string{"CREATE", "GOVERN"}, Gateways: []string{auth.AnyWriter},
		Keys: []auth.RoleKey{},
	}}}
	for i := range 4 {
		pub, key, err := ed25519.GenerateKey(nil)
		if err != nil {
			t.Fatal(err)
		}
		keys = append(keys, key)
		g.Gateways = append(g.Gateways, auth.Gateway{
			Node: fmt.Sprintf("node%d", i), Key: auth.Key(pub),
		})
	}
	appState, err := json.Marshal(g)
	if err != nil {
		t.Fatal(err)
	}
	for base = 18_000; !claim(base, 5); base += 10 {
		if base > 30_000 {
			t.Fatal("no free ports")
		}
	}
	homes, err = consensus.InitNetwork(t.TempDir(), 4, base, appState, "join-test")
	if err != nil {
		t.Fatal(err)
	}
	return homes, keys, base
}

// header asks a node's CometBFT for the hash of a header.
func header(t *testing.T, rpc string, height int64) []byte {
	t.Helper()
	var r struct {
		Result struct {
			SignedHeader struct {
				Commit struct {
					BlockID struct {
						Hash string `json:"hash"`
					} `json:"block_id"`
				} `json:"commit"`
			} `json:"signed_header"`
		} `json:"result"`
	}
	get(t, fmt.Sprintf("http://%s/commit?height=%d", rpc, height), &r)
	hash, err := hex.DecodeString(r.Result.SignedHeader.Commit.BlockID.Hash)
	if err != nil || len(hash) != 32 {
		t.Fatalf("hash of header %d: %v", height, err)
	}
	return hash
}

func get(t *testing.T, url string, to any) {
	t.Helper()
	// A connection that was kept would lead to the server of a node that has been stopped since.
	c := http.Client{Transport: &http.Transport{DisableKeepAlives: true}}
	resp, err := c.Get(url)
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()
	if err := json.NewDecoder(resp.Body).Decode(to); err != nil {
		t.Fatal(err)
	}
}

// waitHeight waits until a node has a height, and returns its app hash.
func waitHeight(t *testing.T, m *member, height int64) []byte {
	t.Helper()
	c, err := client.New("http://" + m.http)
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	var last error
	for end := time.Now().Add(2 * time.Minute); time.Now().Before(end); {
		st, err := c.Status(t.Context())
		if err == nil && st.Height >= height {
			h, err := c.AppHash(t.Context(), height)
			if err != nil {
				t.Fatal(err)
			}
			return h.AppHash
		}
		last = fmt.Errorf("%+v, %w", st, err)
		time.Sleep(50 * time.Millisecond)
	}
	t.Fatalf("height %d does not come: %v", height, last)
	return nil
}

// expectSameHash compares the app hashes of a founder and of a node that is joining, at the
// founder's current height or a later one. The joining node has no heights below its snapshot,
// which may be taken at any time.
func expectSameHash(t *testing.T, founder, joining *member) {
	t.Helper()
	c, err := client.New("http://" + joining.http)
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	least := statusOf(t, founder)
	for end := time.Now().Add(2 * time.Minute); time.Now().Before(end); {
		var got *api.AppHash
		if got, err = c.AppHash(t.Context(), 0); err == nil && got.Height >= least {
			if want := waitHeight(t, founder, got.Height); !bytes.Equal(want, got.AppHash) {
				t.Fatalf("height %d: app hash %x, the others have %x", got.Height, got.AppHash, want)
			}
			return
		}
		time.Sleep(50 * time.Millisecond)
	}
	t.Fatalf("the joining node does not reach height %d: %v", least, err)
}

// TestJoinByStateSync lets a fifth node join a running network of four without a block that is
// below its snapshot; then it has the views and app hashes of the others.
func TestJoinByStateSync(t *testing.T) {
	longtest.Require(t, "runs five nodes")
	t.Parallel() // it waits most of the time
	nodes, homes, base := makeValidators(t)
	waitHeight(t, nodes[0], 1)
	c := nodes[0].connect(t)
	run(t, c, "CREATE STREAM", `CREATE STREAM readings (meter text, at timestamp, kwh int,
		WATERMARK FOR at AS at - INTERVAL '5 minutes')`)
	run(t, c, "CREATE MATERIALIZED VIEW", `CREATE MATERIALIZED VIEW usage AS
		SELECT meter, count(*) AS n, sum(kwh) AS total FROM readings GROUP BY meter`)
	run(t, c, "CREATE INDEX", "CREATE INDEX ON usage (total DESC, n)")
	// The network does not know the fifth node, so its HTTP clients have no role.
	run(t, c, "GRANT", "GRANT SELECT ON readings, usage TO PUBLIC")
	at := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	insert := func(n int) {
		for i := range n {
			run(t, c, "INSERT 0 1", "INSERT INTO readings VALUES ($1, $2, $3)",
				fmt.Sprintf("m%d", i%3), at.Add(time.Duration(i)*time.Hour), int32(i))
		}
	}
	insert(14)
	fifth := joinFifth(t, nodes, homes, base+40)
	insert(3)
	expectSameHash(t, nodes[0], fifth)
	insert(5)
	expectSameHash(t, nodes[3], fifth)
	rows := func(m *member) string { return usageRows(t, &m.network) }
	if a, b := rows(nodes[1]), rows(fifth); a != b || a == "" {
		t.Errorf("the view is %q, at the others %q", b, a)
	}
	first := earliest(t, fifth)
	if first < 5 {
		t.Errorf("its first block is %d: it has replayed", first)
	}
	servesHeaderOfSnapshot(t, fifth, first-1)
	provesFromGenesis(t, fifth)
	provesOldHeaders(t, fifth, nodes[0])
	_, err := fifth.connect(t).Exec(t.Context(), "INSERT INTO readings VALUES ('m1', '2026-01-01', 1)")
	if err == nil || !strings.Contains(err.Error(), "sessions of this node are read-only") {
		t.Errorf("a session of a node that joined writes: %v", err)
	}
	stopNode(t, &fifth.network)
	insert(9)
	startsOver(t, fifth, nodes)
	insert(2)
	expectSameHash(t, nodes[2], fifth)
	if a, b := rows(nodes[1]), rows(fifth); a != b {
		t.Errorf("the view is %q, at the others %q", b, a)
	}
	insert(1) // should the snapshot have been of the last block
	if second := earliest(t, fifth); second <= first {
		t.Errorf("its first block is %d, was %d: it has replayed", second, first)
	}
}

// servesHeaderOfSnapshot checks that another node can join through m from the same snapshot.
func servesHeaderOfSnapshot(t *testing.T, m *member, height int64) {
	t.Helper()
	res, err := http.Get(fmt.Sprintf("http://%s%s?height=%d", m.http, api.PathHeaders, height))
	if err != nil {
		t.Fatal(err)
	}
	if res.Body.Close(); res.StatusCode != http.StatusOK {
		t.Errorf("header %d: %s", height, res.Status)
	}
}

// startsOver runs a node that has fallen behind with its ledger alone. The others may no longer
// have the header that it trusted.
func startsOver(t *testing.T, m *member, others []*member) {
	t.Helper()
	for _, name := range []string{"blockstore.db", "state.db", "evidence.db", "cs.wal"} {
		if err := os.RemoveAll(filepath.Join(m.home, "data", name)); err != nil {
			t.Fatal(err)
		}
	}
	height := statusOf(t, others[2])
	if err := consensus.SetJoin(m.home, &consensus.Join{
		RPC:    []string{"http://" + others[0].http, others[1].http}, // the HTTP API, without TLS
		Height: height, Hash: header(t, others[2].rpc, height),
	}); err != nil {
		t.Fatal(err)
	}
	m.run("node4")
}

// provesFromGenesis lets a node prove an answer, though it has not seen the first blocks.
func provesFromGenesis(t *testing.T, m *member) {
	t.Helper()
	c, err := client.New("http://" + m.http)
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	file, err := c.ProveRanges(t.Context(), "SELECT * FROM usage WHERE meter = 'm1'")
	if err != nil {
		t.Fatalf("a node that joined does not prove: %v", err)
	}
	genesis, err := os.ReadFile(filepath.Join(m.home, "config", "genesis.json"))
	if err != nil {
		t.Fatal(err)
	}
	v, err := verdict.Verify(file, verdict.Options{Genesis: genesis})
	if err != nil || len(v.Answer.Rows) != 1 {
		t.Errorf("what it proves: %+v, %v", v, err)
	}
}

// provesOldHeaders lets a node that joined prove a header that is older than its first block: it
// asks its peers for the hashes that it has not seen.
func provesOldHeaders(t *testing.T, m, other *member) {
	t.Helper()
	c, err := client.New("http://" + m.http)
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	b, err := c.Above(t.Context(), 3, 0)
	if err != nil {
		t.Fatalf("a node that joined does not prove header 3: %v", err)
	}
	way, err := verify.DecodeAbove(b)
	if err != nil || len(way.Path) == 0 || len(b) > 10_000 {
		t.Errorf("the way to header 3 has %d bytes and %d hashes, %v", len(b), len(way.Path), err)
	}
	if o, err := client.New("http://" + other.http); err != nil {
		t.Error(err)
	} else if b, err = o.Above(t.Context(), 3, 0); err != nil || len(b) == 0 {
		t.Errorf("a founder does not prove header 3: %v", err)
	}
}

// earliest is the first block that a node has. The application stands at the snapshot a moment
// before CometBFT does and has any.
func earliest(t *testing.T, m *member) (height int64) {
	t.Helper()
	for end := time.Now().Add(30 * time.Second); height == 0 && time.Now().Before(end); {
		height = earliestNow(t, m)
	}
	return height
}

func earliestNow(t *testing.T, m *member) (height int64) {
	t.Helper()
	var s struct {
		Result struct {
			Sync struct {
				Earliest string `json:"earliest_block_height"`
			} `json:"sync_info"`
		} `json:"result"`
	}
	get(t, "http://"+m.rpc+"/status", &s)
	if _, err := fmt.Sscan(s.Result.Sync.Earliest, &height); err != nil {
		t.Fatal(err)
	}
	return height
}

// overTLS serves a node's HTTP API over TLS, as a member does, and returns the certificate.
func overTLS(t *testing.T, m *member) (url string, cert []byte) {
	t.Helper()
	front := httptest.NewTLSServer(httputil.NewSingleHostReverseProxy(
		&neturl.URL{Scheme: "http", Host: m.http}))
	t.Cleanup(front.Close)
	return front.URL, pem.EncodeToMemory(
		&pem.Block{Type: "CERTIFICATE", Bytes: front.Certificate().Raw})
}

// joinFifth makes and runs a fifth node, which trusts a recent header. It takes headers from
// the HTTP API of one node, and compares them with CometBFT's RPC of another.
func joinFifth(t *testing.T, nodes []*member, homes []consensus.Home, port int) *member {
	t.Helper()
	genesis, err := os.ReadFile(filepath.Join(homes[0].Dir, "config", "genesis.json"))
	if err != nil {
		t.Fatal(err)
	}
	var peers []string
	for _, h := range homes {
		peers = append(peers, h.Peer)
	}
	url, cert := overTLS(t, nodes[0])
	height := statusOf(t, nodes[2]) // an old one could be pruned before the node has fetched it
	joined, err := consensus.InitHome(consensus.InitOptions{
		Home: t.TempDir(), Port: port, Genesis: genesis, Peers: peers,
		Join: &consensus.Join{
			RPC: []string{url, nodes[1].rpc}, Height: height, Hash: header(t, nodes[2].rpc, height),
		},
	})
	if err != nil {
		t.Fatal(err)
	}
	err = os.WriteFile(filepath.Join(joined.Dir, authn.MembersFile), cert, 0o600)
	if err != nil {
		t.Fatal(err)
	}
	_, key, err := ed25519.GenerateKey(nil)
	if err != nil {
		t.Fatal(err)
	}
	return runMember(t, joined.Dir, port, key, "node4")
}

func statusOf(t *testing.T, m *member) int64 {
	t.Helper()
	c, err := client.New("http://" + m.http)
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	st, err := c.Status(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	return st.Height
}

// claimed has the first ports of all nodes of this process: tests run side by side, and a node does
// not listen as soon as it has its ports.
var claimed struct {
	sync.Mutex
	ports []int
}

// claim takes the ports of that many nodes, four of every ten from base on, if they are free.
func claim(base, nodes int) bool {
	claimed.Lock()
	defer claimed.Unlock()
	var ports []int
	for i := range nodes {
		port := base + 10*i
		for j := range 4 {
			if !free(port + j) {
				return false
			}
		}
		if slices.Contains(claimed.ports, port) {
			return false
		}
		ports = append(ports, port)
	}
	claimed.ports = append(claimed.ports, ports...)
	return true
}
