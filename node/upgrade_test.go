package node_test

import (
	"crypto/ed25519"
	"encoding/hex"
	"testing"

	"github.com/jackc/pgx/v5"

	"weir/app/members"
	"weir/client"
	"weir/client/verify"
	"weir/consensus"
	"weir/node/home"
	"weir/node/maintenance"
	"weir/protocol"
)

// TestUpgrade upgrades a running network from protocol version 1 to 2. The headers and the status
// must report the new version from the scheduled height on, and results must be provable before and
// after. The blocks of both versions must replay to the same hashes, also after a rollback.
func TestUpgrade(t *testing.T) {
	if testing.Short() {
		t.Skip("runs a validator for some seconds")
	}
	n := makeNetworkOf(t, protocol.First, func(p *parameters) { p.CheckpointBlocks = 3 })
	n.history = 1000 // retain all blocks
	n.start(t)
	c := n.connect(t)
	run(t, c, "CREATE TABLE",
		"CREATE TABLE protocol_upgrade (version integer PRIMARY KEY, height bigint, note text)")
	ownValidators(t, n, c)
	cl, err := client.New("http://" + n.http)
	if err != nil {
		t.Fatal(err)
	}
	st, err := cl.Status(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	first := st.Height + 5
	run(t, c, "INSERT 0 1", "INSERT INTO protocol_upgrade VALUES (2, $1, 'a test')", first)
	for st.Height < first+3 {
		// Each version takes only its own statement, and the version can change at any time.
		if _, err := c.Exec(t.Context(), "UPDATE protocol_upgrade SET note = 'a test'"); err != nil {
			wantMatch(t, err, "version 2.*weir upgrade.*25006")
			run(t, c, "CREATE SCHEMA", "CREATE SCHEMA IF NOT EXISTS public")
		}
		file, root := n.prove(t, "SELECT note FROM protocol_upgrade WHERE version = 2")
		if _, err := verify.Verify(file, root, verify.Options{}); err != nil {
			t.Fatalf("proven about height %d: %v", st.Height, err)
		}
		if st, err = cl.Status(t.Context()); err != nil {
			t.Fatal(err)
		}
		if want := 1 + min(1, max(0, st.Height-first+1)); st.ProtocolVersion != want {
			t.Errorf("status at height %d says version %d, want %d", st.Height, st.ProtocolVersion, want)
		}
	}
	if err := n.stop(); err != nil {
		t.Fatal(err)
	}
	stores, err := consensus.OpenStores(n.home)
	if err != nil {
		t.Fatal(err)
	}
	for h := first - 2; h < first+2; h++ {
		want := uint64(1)
		if h >= first {
			want = 2
		}
		if b, err := stores.Header(h); err != nil || b.Version.App != want {
			t.Errorf("header %d has version %v, want %d: %v", h, b, want, err)
		}
	}
	if err := stores.Close(); err != nil {
		t.Fatal(err)
	}
	r, err := maintenance.Audit(t.Context(), n.home, maintenance.AuditOptions{From: 1})
	if err != nil || r.Fault != nil {
		t.Errorf("executed again: %+v, %v", r, err)
	}
	back, err := maintenance.Rollback(n.home, uint64(first-1), false)
	if err != nil || back.Checkpoint >= uint64(first) || back.Blocks <= first {
		t.Fatalf("back to before the move: %+v, %v", back, err)
	}
	n.start(t)
	n.operator(t).Upgrade(n.home)
	run(t, n.connect(t), "CREATE TABLE", "CREATE TABLE after_a_rollback (id int)")
}

// ownValidators assigns the validators of a version 1 network to their organisations, which is
// required for the upgrade.
func ownValidators(t *testing.T, n *network, c *pgx.Conn) {
	t.Helper()
	gen, err := home.ReadGenesis(n.home)
	if err != nil {
		t.Fatal(err)
	}
	run(t, c, "CREATE TABLE", "CREATE TABLE protocol_owners "+
		"(validator text PRIMARY KEY, organisation text, admin_key text)")
	for _, f := range gen.Founders {
		run(t, c, "INSERT 0 1", "INSERT INTO protocol_owners VALUES ($1, 'weir', $2)",
			members.AddressOf(f.Key), hex.EncodeToString(n.devices.Public().(ed25519.PublicKey)))
	}
}
