package node_test

import (
	"testing"

	"github.com/jackc/pgx/v5"

	"weir/app/auth"
	"weir/client"
	"weir/stream/value"
)

// TestVisitors checks that an unregistered key can write statements and batches for an open role
// that requires a stamp. The signer learns the required proof of work from the rejection, and then
// supplies it.
func TestVisitors(t *testing.T) {
	if testing.Short() {
		t.Skip("runs a validator for some seconds")
	}
	owner, err := client.GenerateKey("owner")
	if err != nil {
		t.Fatal(err)
	}
	n := makeNetwork(t, func(*parameters) {}, func(g *auth.Genesis) {
		g.Roles[0].Keys = []auth.RoleKey{{
			Key: auth.Key(owner.Public()), Writers: []string{"*"}, Admin: true,
		}}
	})
	n.start(t)
	c, err := client.New("http://" + n.http)
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	host, err := c.NewSigner(t.Context(), owner, "weir")
	if err != nil {
		t.Fatal(err)
	}
	for _, sql := range []string{
		"CREATE ROLE visitors", "ALTER ROLE visitors SET stamp_bits = 12",
		"CREATE TABLE notes (id bigint PRIMARY KEY)", "CREATE STREAM steps (id bigint)",
		"GRANT INSERT ON notes, steps TO visitors",
	} {
		if _, err := host.Exec(t.Context(), sql); err != nil {
			t.Fatalf("%s: %v", sql, err)
		}
	}
	key, err := client.GenerateKey("somebody")
	if err != nil {
		t.Fatal(err)
	}
	visitor, err := c.NewSigner(t.Context(), key, "visitors")
	if err != nil {
		t.Fatal(err)
	}
	if _, err := visitor.Exec(t.Context(), "INSERT INTO notes VALUES (1)"); err != nil {
		t.Fatal(err)
	}
	name := c.Producer(t.Context(), key, "visitors", key.Name)
	if own := c.Producer(t.Context(), owner, "weir", "me"); own != "me" || name == key.Name {
		t.Fatalf("producers %q and %q", own, name)
	}
	w, err := c.NewWriter(t.Context(), client.WriterConfig{
		Key: key, Role: "visitors", Writer: name, Relation: "steps",
	})
	if err != nil {
		t.Fatal(err)
	}
	for i := range 3 {
		col := value.NewVecInts(value.Of(value.Int8), []int64{int64(i)}, nil)
		if err := w.Write([]*value.Vec{col}); err != nil {
			t.Fatal(err)
		}
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	testMembersCatalog(t, n.connect(t))
	var rows int
	err = n.connect(t).QueryRow(t.Context(), "SELECT count(*) FROM steps").Scan(&rows)
	if err != nil || rows != 3 {
		t.Errorf("%d rows, want 3: %v", rows, err)
	}
}

// testMembersCatalog runs the queries about roles that psql's \du and other clients send.
func testMembersCatalog(t *testing.T, c *pgx.Conn) {
	t.Helper()
	for query, want := range map[string]string{
		"SELECT rolconfig::text FROM pg_roles WHERE rolname = 'visitors'": "{stamp_bits=12}",
		`SELECT string_agg(b.rolname || ' has ' || r.rolname, ', ') FROM pg_catalog.pg_auth_members m
			JOIN pg_roles b ON m.roleid = b.oid JOIN pg_roles r ON m.member = r.oid`: "weir has visitors",
		"SELECT has_table_privilege('visitors', 'notes', 'INSERT')::text": "true",
		"SELECT has_table_privilege('visitors', 'notes', 'DELETE')::text": "false",
		"SELECT has_table_privilege('visitors', 'notes', 'SELECT')::text": "false",
		"SELECT has_table_privilege('notes', 'DELETE')::text":             "true",
		"SELECT has_table_privilege('public.notes', 'TRUNCATE')::text":    "false",
	} {
		var got string
		if err := c.QueryRow(t.Context(), query).Scan(&got); err != nil || got != want {
			t.Errorf("%s gives %q, want %q: %v", query, got, want, err)
		}
	}
}
