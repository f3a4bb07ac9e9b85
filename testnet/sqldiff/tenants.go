package sqldiff

import (
	"context"
	"fmt"
	"math/rand/v2"
	"regexp"
	"strings"

	"github.com/jackc/pgx/v5/pgconn"
)

// A tenant program tests policies, defaults, views and functions that read custom settings. One
// session of a restricted role changes those settings in every way, between reads and writes.

// TenantRole is the role that both systems must have for RunTenants. It must not own the schema.
const TenantRole = "alice"

const tenantSetup = `DROP SCHEMA IF EXISTS p CASCADE; CREATE SCHEMA p;
	CREATE TABLE p.doc (id int PRIMARY KEY, n int DEFAULT 0,
		org int DEFAULT nullif(current_setting('app.org', true), '')::int);
	CREATE TABLE p.note (id int PRIMARY KEY, tag text);
	INSERT INTO p.doc SELECT g, 0, g % 3 FROM generate_series(1, 9) g;
	INSERT INTO p.note VALUES (1, 'a'), (2, 'it''s'), (3, 'b\'), (4, ''), (5, NULL);
	CREATE FUNCTION p.tag() RETURNS text LANGUAGE sql STABLE RETURN current_setting('app.tag', true);
	CREATE VIEW p.tagged AS SELECT * FROM p.note WHERE tag = current_setting('App.Tag', true);
	ALTER TABLE p.doc ENABLE ROW LEVEL SECURITY;
	GRANT USAGE ON SCHEMA p TO alice; GRANT ALL ON p.doc, p.note TO alice;
	GRANT SELECT ON p.tagged TO alice;
	CREATE POLICY own ON p.doc `

var tenantPolicies = []string{
	"USING (org = nullif(current_setting('app.org', true), '')::int)",
	"USING (org::text = current_setting('app.org', true) OR current_setting('app.tag', true) = 'a')",
	"USING (true) WITH CHECK (org::text = current_setting('app.org', true))",
	"USING (org::text IS NOT DISTINCT FROM current_setting('APP.ORG', true))",
	"USING (org + 1 IN (SELECT id FROM p.note WHERE tag = current_setting('App.Tag', true)))",
	"USING (p.tag() = 'a' OR org::text = current_setting('app.org', true))",
}

// tenantSlots are the alternatives for {name}. S is a statement that can be in any transaction.
var tenantSlots = map[string][]string{
	"org": {"'0'", "'1'", "'2'", "''"},
	"tag": {"'a'", "'it''s'", `'b\'`, "''"},
	"id":  {"1", "2", "3", "5", "8", "10", "11", "12", "13"},
	"set": {
		"SET app.org = {org}", "SET app.org = {org}", "SET app.tag TO {tag}", "RESET app.org",
		"SELECT set_config('app.org', {org}, false)",
	},
	"local": {"SET LOCAL app.org = {org}", "SELECT set_config('app.org', {org}, true)", "{set}"},
	"S": {
		"TABLE p.doc", "SELECT * FROM p.doc WHERE id = {id}", "TABLE p.tagged", "SELECT p.tag()",
		"SELECT id, current_setting('app.org', true) FROM p.doc",
		"SELECT * FROM p.doc WHERE id = {id} FOR UPDATE",
		"INSERT INTO p.doc (id) VALUES ({id})", "INSERT INTO p.doc VALUES ({id}, 1, 1)",
		"INSERT INTO p.doc (id) VALUES ({id}) ON CONFLICT DO NOTHING",
		"UPDATE p.doc SET n = n + 1 RETURNING *", "UPDATE p.doc SET org = 2 WHERE id = {id}",
		"DELETE FROM p.doc WHERE id = {id}",
		"UPDATE p.note SET tag = p.tag() WHERE id = {id}",
		"UPDATE p.note SET tag = current_setting('app.tag', true) WHERE id IN (SELECT id FROM p.doc)",
	},
	"episode": {
		"{set}", "{set}; {S}", "{S}", "{S}; {S}", "BEGIN; {local}; {S}; {S}; {local}; {S}; COMMIT",
		"BEGIN ISOLATION LEVEL SERIALIZABLE; {local}; {S}; {S}; {S}; COMMIT",
		"BEGIN; {S}; SAVEPOINT s; {local}; {S}; ROLLBACK TO s; {S}; COMMIT",
		"BEGIN; {local}; {S}; ROLLBACK",
	},
}

var tenantSlot = regexp.MustCompile(`\{\w+\}`)

func fillTenantSlots(r *rand.Rand, text string) string {
	return tenantSlot.ReplaceAllStringFunc(text, func(slot string) string {
		from := tenantSlots[slot[1:len(slot)-1]]
		return fillTenantSlots(r, from[r.IntN(len(from))])
	})
}

// RunTenants runs the tenant program for a seed, on new connections of the owner and of TenantRole.
// Weir's come first. Any error on which the systems disagree is a difference too.
func (t *SessionTester) RunTenants(
	ctx context.Context, seed uint64, owners, tenants [2]*pgconn.PgConn,
) error {
	own := [2]*server{{PgConn: owners[0]}, {PgConn: owners[1]}}
	both := [2]*server{{PgConn: tenants[0]}, {PgConn: tenants[1]}}
	program := []string{tenantSetup + tenantPolicies[seed%uint64(len(tenantPolicies))]}
	for _, s := range own {
		if err := s.exec(ctx, program[0]).err; err != nil {
			return err
		}
	}
	r := rand.New(rand.NewPCG(seed, 0))
	for range 25 {
		framing := []Framing{Simple, Pipeline}[r.IntN(2)]
		var err error
		for text := range strings.SplitSeq(fillTenantSlots(r, "{episode}"), "; ") {
			if program = append(program, text); err == nil {
				err = t.exchange(ctx, both, Message{framing, []string{text}})
			}
		}
		if err == nil {
			err = t.exchange(ctx, own, Message{Simple, []string{"TABLE p.doc", "TABLE p.note"}})
		}
		if err != nil {
			return fmt.Errorf("seed %d:\n%s\n%w", seed, strings.Join(program, ";\n"), err)
		}
	}
	return nil
}
