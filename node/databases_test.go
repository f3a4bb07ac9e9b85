package node_test

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/klauspost/compress/zstd"

	"weir/app"
	"weir/app/auth"
	"weir/app/units"
	"weir/client"
	"weir/client/verdict"
	"weir/client/verify"
	"weir/client/verify/comet"
	"weir/consensus"
	"weir/ledger/store"
	"weir/node"
	"weir/node/authn"
	"weir/node/backup"
	"weir/node/config"
	"weir/node/homecopy"
	"weir/node/maintenance"
	"weir/node/private"
)

// planted is in every name, value and statement of the private database.
const planted = "zanzibar"

// rivals is a network whose only validator, weir, is outside the database ab of alpha and beta.
type rivals struct {
	outsider, alpha, beta *network
	genesis               []byte
	admins                map[string]*client.Key
}

func newRivals(t *testing.T) *rivals {
	keys, admins := map[string]ed25519.PrivateKey{}, map[string]*client.Key{}
	r := &rivals{admins: admins, outsider: makeNetwork(t, func(*parameters) {}, func(g *auth.Genesis) {
		g.Roles[0].Gateways = []string{"node0"}
		for _, org := range []string{"alpha", "beta"} {
			pub, key, _ := ed25519.GenerateKey(nil)
			keys[org] = key
			g.Gateways = append(g.Gateways, auth.Gateway{Node: org, Key: auth.Key(pub)})
			g.Roles = append(g.Roles,
				auth.Role{Name: org, Rights: []string{"CREATE", "GOVERN"}, Gateways: []string{org}})
			admins[org], _ = client.GenerateKey(org)
			g.Roles[len(g.Roles)-1].Keys = []auth.RoleKey{
				{Key: auth.Key(admins[org].Public()), Writers: []string{auth.AnyWriter}, Admin: true},
			}
		}
	})}
	log, err := os.Create(filepath.Join(r.outsider.home, "node.log"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = log.Close() })
	r.outsider.metrics = loopback(freePorts(t))
	r.outsider.adjust = func(o *node.Options) {
		o.Log = slog.New(slog.NewTextHandler(log, &slog.HandlerOptions{Level: slog.LevelDebug}))
	}
	r.outsider.start(t)
	member := func(org string) *network {
		n := r.outsider.beside(t, nil, r.outsider.peer)
		n.key = keys[org]
		n.adjust = func(o *node.Options) { o.Name, o.Audit = org, config.DefaultAudit() }
		n.start(t)
		run(t, n.mustOpen(t, org, "weir"), "CREATE DATABASE", "CREATE DATABASE ab MEMBERS 'alpha, beta'")
		return n
	}
	r.alpha, r.beta = member("alpha"), member("beta")
	// Alpha's node can be a block behind the one that has acknowledged beta's acceptance.
	awaitValue(t, r.alpha.mustOpen(t, "alpha", "weir"),
		"SELECT bool_and(accepted)::text FROM weir_databases", "true")
	r.genesis, err = os.ReadFile(filepath.Join(r.alpha.home, "config", "genesis.json"))
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// open connects to a database, and returns the SQLSTATE if that is refused. It waits while the
// database is starting.
func (n *network) open(t *testing.T, role, database string) (*pgx.Conn, string) {
	t.Helper()
	for {
		c, err := pgx.Connect(t.Context(), fmt.Sprintf("postgres://%s@%s/%s", role, n.pg, database))
		e, refused := errors.AsType[*pgconn.PgError](err)
		switch {
		case refused && e.Code == "57P03" && strings.Contains(e.Message, "is starting"):
		case refused:
			return nil, e.Code
		case err != nil:
			t.Fatal(err)
		default:
			t.Cleanup(func() { _ = c.Close(context.Background()) })
			return c, ""
		}
	}
}

func (n *network) mustOpen(t *testing.T, role, database string) *pgx.Conn {
	t.Helper()
	c, state := n.open(t, role, database)
	if c == nil {
		t.Fatalf("%s cannot connect to %s: %s", role, database, state)
	}
	return c
}

func askNode(t *testing.T, url, sql string) (status int, body []byte) {
	t.Helper()
	method, content := http.MethodGet, io.Reader(nil)
	if sql != "" {
		method, content = http.MethodPost, strings.NewReader(fmt.Sprintf(`{"sql": %q}`, sql))
	}
	req, _ := http.NewRequestWithContext(t.Context(), method, "http://"+url, content)
	req.Header.Set("Content-Type", "application/json")
	res, err := http.DefaultClient.Do(req)
	if err != nil {
		t.Fatal(err)
	}
	defer res.Body.Close()
	body, _ = io.ReadAll(res.Body)
	return res.StatusCode, body
}

// awaitValue waits until a query returns a text.
func awaitValue(t *testing.T, c *pgx.Conn, sql, want string) {
	t.Helper()
	var got string
	for deadline := time.Now().Add(2 * time.Minute); got != want; time.Sleep(20 * time.Millisecond) {
		if err := c.QueryRow(t.Context(), sql).Scan(&got); got != want && time.Now().After(deadline) {
			t.Fatalf("%s: %q, %v; want %q", sql, got, err, want)
		}
	}
}

func TestPrivateDatabase(t *testing.T) {
	r := newRivals(t)
	const total = "SELECT sum(eur)::text FROM alpha.zanzibar_bills"
	a := r.alpha.mustOpen(t, "alpha", "ab")
	run(t, a, "CREATE STREAM", "CREATE STREAM zanzibar_calls (zanzibar_note text, eur numeric)")
	run(t, a, "CREATE MATERIALIZED VIEW", "CREATE MATERIALIZED VIEW zanzibar_bills AS "+
		"SELECT zanzibar_note, sum(eur) AS eur FROM zanzibar_calls GROUP BY 1 /* zanzibar */")
	run(t, a, "GRANT", "GRANT SELECT, INSERT ON zanzibar_calls TO beta")
	run(t, a, "GRANT", "GRANT SELECT ON zanzibar_bills TO beta")
	b := r.beta.mustOpen(t, "beta", "ab")
	awaitValue(t, b, "SELECT count(*)::text FROM alpha.zanzibar_bills", "0")
	run(t, b, "INSERT 0 1000", "INSERT INTO alpha.zanzibar_calls "+
		"SELECT 'zanzibar ' || i % 10, 1 FROM generate_series(1, 1000) i")
	awaitValue(t, a, total, "1000")

	t.Run("access", r.testAccess)
	t.Run("sub-roles", r.testSubRoles)
	t.Run("names", r.testNames)
	t.Run("proofs", func(t *testing.T) { r.testProofs(t, total) })

	// With beta down, alpha still writes, reads, and can prove its own word.
	if err := r.beta.stop(); err != nil {
		t.Fatal(err)
	}
	run(t, a, "INSERT 0 1", "INSERT INTO zanzibar_calls VALUES ('zanzibar', 5)")
	awaitValue(t, a, total, "1005")
	awaitValue(t, a, "SELECT string_agg(org, ',') FROM weir_databases WHERE unsigned_headers > 0",
		"beta")
	_, file := askNode(t, r.alpha.http+"/db/ab/v1/prove?alone=true", total)
	for _, signers := range [][]string{nil, {"beta"}, {"alpha"}} {
		v, err := verdict.Verify(file,
			verdict.Options{Genesis: r.genesis, Database: "ab", SignedBy: signers})
		accept := fmt.Sprint(signers) == "[alpha]"
		if accept != (err == nil) || accept && !v.Database.Alone {
			t.Errorf("signed by %v: %v", signers, err)
		}
	}
	if _, err := verdict.Inspect(file, verify.Options{Database: "ab", AllowAlone: true}); err != nil {
		t.Errorf("under its own header: %v", err)
	}

	// Beta recovers from its key and the network alone.
	err := errors.Join(r.alpha.stop(), os.RemoveAll(node.DatabasesFolder(r.beta.home)))
	if err != nil {
		t.Fatal(err)
	}
	r.beta.start(t)
	awaitValue(t, r.beta.mustOpen(t, "beta", "ab"), total, "1005")
	r.testAuditLog(t)
	r.testSecrecy(t)
}

// testAuditLog follows beta's replay of the database, which must not log its acts again.
// TestPrivateErasureReplacesBackups backs up an outsider, whose blocks have the encrypted rows.
func TestPrivateErasureReplacesBackups(t *testing.T) {
	r, ctx := newRivals(t), t.Context()
	a := r.alpha.mustOpen(t, "alpha", "ab")
	execAll(t, a, "CREATE TABLE t (id int PRIMARY KEY, who text) WITH (history = true)",
		"INSERT INTO t VALUES (1, 'lovelace')")
	repository := backup.Options{To: t.TempDir(), Identity: newIdentity(t), Erased: backup.DropErased}
	archive, plain := backup.Options{To: t.TempDir(), Blocks: true}, backup.Options{To: t.TempDir()}
	take := func(o backup.Options) (*backup.Result, error) {
		c := sure(homecopy.Take(ctx, r.outsider.home))
		defer c.Close()
		o.Home = c.Home
		return backup.Take(ctx, o)
	}
	sure(take(plain))
	sure(take(repository))
	sure(take(archive))

	execAll(t, a, "ERASE FROM t WHERE id = 1")
	if err := r.alpha.stop(); err != nil {
		t.Fatal(err)
	}
	_, err := backup.Restore(ctx,
		backup.RestoreOptions{From: plain.To, Home: r.alpha.home, Replace: true})
	wantIs(t, err, backup.ErrPredatesErasure) // a member knows at once
	r.alpha.start(t)

	for end := time.Now().Add(2 * time.Minute); sure(take(repository)).Deleted == 0; {
		if time.Sleep(time.Second); time.Now().After(end) {
			t.Fatal("the erasure has not replaced the outsider's backups")
		}
	}
	_, err = take(archive)
	wantIs(t, err, backup.ErrErased)
}

func (r *rivals) testAuditLog(t *testing.T) {
	const act = `"database":"ab","action":"CREATE STREAM zanzibar_calls`
	for n, want := range map[*network]int{r.alpha: 2, r.beta: 1} { // alpha also has the statement
		log := string(sure(os.ReadFile(filepath.Join(n.home, "audit.jsonl"))))
		if got := strings.Count(log, act); got != want {
			t.Errorf("the act is logged %d times, not %d:\n%s", got, want, log)
		}
	}
}

func (r *rivals) testAccess(t *testing.T) {
	for _, c := range []struct {
		at                   *network
		role, database, want string
	}{
		{r.outsider, "weir", "ab", "42501"},
		{r.outsider, "alpha", "ab", "42501"},
		{r.alpha, "weir", "ab", "42501"},
		{r.alpha, "beta", "ab", "42501"},
		{r.alpha, "alpha", "ba", "3D000"},
	} {
		if _, state := c.at.open(t, c.role, c.database); state != c.want {
			t.Errorf("%s connects to %s with %q, not %s", c.role, c.database, state, c.want)
		}
	}
	for url, want := range map[string]int{
		r.outsider.http + "/db/ab/v1/relations": http.StatusForbidden,
		r.alpha.http + "/db/ba/v1/relations":    http.StatusNotFound,
		r.alpha.http + "/db/ab/":                http.StatusOK,
		r.alpha.http + "/db/ab/v1/relations":    http.StatusOK,
	} {
		if status, body := askNode(t, url, ""); status != want {
			t.Errorf("%s: %d %s", url, status, body)
		}
	}
	wantState(t, r.alpha.mustOpen(t, "alpha", "weir"), "42P01", "TABLE alpha.zanzibar_bills")
}

// testSubRoles checks that the database shows its definitions only to the roles that it names.
func (r *rivals) testSubRoles(t *testing.T) {
	asAdmin := func(org, database, statement string) {
		if err := r.asAdmin(t, org, database, statement); err != nil {
			t.Fatalf("%s: %v", statement, err)
		}
	}
	want := func(at *network, role, state string) {
		t.Helper()
		if _, got := at.open(t, role, "ab"); got != state {
			t.Errorf("%s connects with %q, not %q", role, got, state)
		}
		token, _, err := authn.CreateToken(at.home, authn.Token{Role: role})
		c, _ := client.New("http://" + at.http + "/db/ab")
		defer c.Close()
		if err := errors.Join(err, c.Authorize(token)); err != nil {
			t.Fatal(err)
		}
		if _, err := c.Query(t.Context(), "TABLE pg_class"); (err == nil) != (state == "") {
			t.Errorf("%s reads the catalog: %v", role, err)
		}
	}
	a := r.alpha.mustOpen(t, "alpha", "ab")
	asAdmin("alpha", "weir", "CREATE ROLE reader")
	want(r.alpha, "reader", "42501")
	run(t, a, "GRANT", "GRANT SELECT ON zanzibar_bills TO reader")
	want(r.alpha, "reader", "")
	run(t, a, "REVOKE", "REVOKE SELECT ON zanzibar_bills FROM reader")
	want(r.alpha, "reader", "42501")

	asAdmin("alpha", "ab", "CREATE ROLE analyst")
	run(t, a, "GRANT", "GRANT SELECT ON zanzibar_bills TO analyst")
	asAdmin("beta", "weir", "CREATE ROLE analyst")
	want(r.beta, "analyst", "42501")

	// A role's name stands for the shared database, but not for the clients of a dropped one.
	shared := r.alpha.mustOpen(t, "alpha", "weir")
	run(t, shared, "CREATE DATABASE", "CREATE DATABASE shop")
	asAdmin("alpha", "weir", "CREATE ROLE shop")
	run(t, shared, "DROP DATABASE", "DROP DATABASE shop")
	if _, state := r.alpha.open(t, "shop", "shop"); state != "3D000" {
		t.Errorf("shop connects to its dropped database with %q", state)
	}
	r.alpha.mustOpen(t, "reader", "reader")
}

// testNames checks that sessions, validators, routines and verifiers know the database's name.
func (r *rivals) testNames(t *testing.T) {
	a := r.alpha.mustOpen(t, "alpha", "ab")
	run(t, a, "CREATE TABLE", "CREATE TABLE ab.alpha.t (k int PRIMARY KEY)")
	const function = "CREATE FUNCTION f() RETURNS TABLE (k int) LANGUAGE sql AS 'TABLE %s.alpha.t'"
	const block = "DO $$ BEGIN INSERT INTO %s.alpha.t VALUES (7); END $$"
	for _, text := range []string{"TABLE %s.alpha.t", "DELETE FROM %s.alpha.t", function, block} {
		wantState(t, a, "0A000", fmt.Sprintf(text, "weir"))
	}
	run(t, a, "CREATE FUNCTION", fmt.Sprintf(function, "ab"))
	run(t, a, "DO", fmt.Sprintf(block, "ab"))
	for _, form := range []string{"attested", "self-contained"} {
		url := r.alpha.http + "/db/ab/v1/prove?form=" + form
		_, file := askNode(t, url, "SELECT k FROM ab.alpha.t JOIN alpha.f() USING (k)")
		v, err := verdict.Verify(file, verdict.Options{Genesis: r.genesis, Database: "ab"})
		if err != nil || *v.Answer.Rows[0][0] != "7" {
			t.Errorf("%s: %+v, %v: %.200s", form, v, err, file)
		}
		if status, body := askNode(t, url, "TABLE weir.alpha.t"); status == http.StatusOK {
			t.Errorf("%s: a relation of weir is proven: %.200s", form, body)
		}
	}
	awaitValue(t, a, "SELECT string_agg(org, ',') FROM weir_databases WHERE own", "alpha")
}

func (r *rivals) testProofs(t *testing.T, query string) {
	trust := verdict.Options{Genesis: r.genesis, Database: "ab"}
	for _, form := range []string{"attested", "self-contained"} {
		_, file := askNode(t, r.alpha.http+"/db/ab/v1/prove?form="+form, query)
		v, err := verdict.Verify(file, trust)
		if err != nil || *v.Answer.Rows[0][0] != "1000" ||
			fmt.Sprint(*v.Database) != "{ab [alpha beta] [alpha beta] false}" {
			t.Fatalf("%s: %+v, %v: %.200s", form, v, err, file)
		}
		for _, other := range []string{"", "ba"} {
			_, err := verdict.Verify(file, verdict.Options{Genesis: r.genesis, Database: other})
			if err == nil {
				t.Errorf("%s: the proof is accepted for database %q", form, other)
			}
		}
	}
	_, file := askNode(t, r.alpha.http+"/db/ab/v1/prove", query)
	for name, forge := range map[string]func(*comet.Chain){
		"another member":   func(c *comet.Chain) { c.Certificate.Database.Members[1].Org = "gamma" },
		"a later time":     func(c *comet.Chain) { c.Final.Header.Time.Seconds += 60 },
		"another app hash": func(c *comet.Chain) { c.Certificate.Network.Final.Header.AppHash[0]++ },
		"another network":  func(c *comet.Chain) { c.Certificate.GenesisHash[0]++ },
		"no certificate":   func(c *comet.Chain) { c.Certificate = nil },
	} {
		e, _ := verify.Decode(bytes.Clone(file))
		forge(&e.Chain)
		forged, err := verify.Build(e)
		if _, refusal := verdict.Verify(forged, trust); err != nil || refusal == nil {
			t.Errorf("a proof with %s is accepted, or cannot be built: %v", name, err)
		}
	}
	_, shared := askNode(t, r.alpha.http+"/v1/prove", "SELECT org FROM weir_orgs")
	if _, err := verdict.Verify(shared, trust); err == nil {
		t.Error("a proof from the shared database is accepted for a private one")
	}
}

// testSecrecy looks for the planted word in all that the outsider has, and finds it once it has a
// key.
func (r *rivals) testSecrecy(t *testing.T) {
	look := func(where string, b []byte) {
		if bytes.Contains(bytes.ToLower(b), []byte(planted)) {
			t.Errorf("the outsider finds the secret in %s", where)
		}
	}
	for _, url := range []string{
		r.outsider.metrics + "/metrics", r.outsider.http + "/v1/status",
		r.outsider.http + "/v1/relations",
	} {
		_, body := askNode(t, url, "")
		look(url, body)
	}
	if err := errors.Join(r.beta.stop(), r.outsider.stop()); err != nil {
		t.Fatal(err)
	}
	if err := filepath.WalkDir(r.outsider.home, func(path string, d fs.DirEntry, err error) error {
		if err == nil && d.Type().IsRegular() {
			var b []byte
			b, err = os.ReadFile(path)
			look(path, b)
		}
		return err
	}); err != nil {
		t.Fatal(err)
	}
	lookInBlocks(t, r.outsider.home, look)
	_, err := maintenance.Audit(t.Context(), r.outsider.home, maintenance.AuditOptions{
		Then: func(s *app.Snapshot) error {
			log := s.Version.Log(units.Log(s.Catalog.Lookup("weir_database_1").ID))
			for i := range log.Size() {
				payload, err := log.Payload(i)
				if err != nil {
					return err
				}
				look("the stream", unpacked(payload))
			}
			replay := func(home string) (*private.Replayed, error) {
				return private.Replay(t.Context(), s, "ab", private.NewKeyFolder(home).Find, store.NewMemory())
			}
			if _, err := replay(r.outsider.home); !errors.Is(err, private.ErrNoKey) {
				t.Errorf("the outsider replays the database: %v", err)
			}
			got, err := replay(r.alpha.home)
			if err != nil {
				return err
			}
			_, rows, err := got.Query("SELECT sum(eur) FROM alpha.zanzibar_bills")
			if err == nil && (*rows[0][0] != "1005" || got.Incomplete) {
				t.Errorf("an arbiter gets %s from %+v", *rows[0][0], got)
			}
			return err
		},
	})
	if err != nil {
		t.Fatal(err)
	}
}

// lookInBlocks passes each transaction of a stopped node to look, with its parts decompressed.
func lookInBlocks(t *testing.T, home string, look func(where string, b []byte)) {
	stores, err := consensus.OpenStores(home)
	if err != nil {
		t.Fatal(err)
	}
	defer stores.Close()
	for height := stores.Base(); height <= stores.Height(); height++ {
		b, err := stores.Block(height)
		if err != nil {
			t.Fatal(err)
		}
		for _, raw := range b.Txs {
			look(fmt.Sprint("block ", height), unpacked(raw))
		}
	}
}

// unpacked returns b followed by the content of all Zstandard frames in it.
func unpacked(b []byte) []byte {
	out, magic := bytes.Clone(b), []byte{0x28, 0xb5, 0x2f, 0xfd}
	for at := bytes.Index(b, magic); at >= 0; at = bytes.Index(b, magic) {
		frames, _ := zstd.NewReader(bytes.NewReader(b[at:]))
		content, _ := io.ReadAll(frames) // whatever follows the frame is an error
		frames.Close()
		out, b = append(out, content...), b[at+1:]
	}
	return out
}
