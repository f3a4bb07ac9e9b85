package abcisim

import (
	"fmt"
	"regexp"
	"strings"
)

// This file has the statements of TestDishonestMember. All roles and nodes of the dishonest
// organisation have names that begin with "mallory". Every relation has the columns id and v, so
// that any of them fits into any template.

// hiddenFromMallory is in each row that mallory may not read.
const hiddenFromMallory = "hush"

// dishonestSetUp creates the objects of all members. It grants mallory as much as honest members
// plausibly would: its own rows of a table, a view, some columns, foreign keys, and procedures.
var dishonestSetUp = []honestStep{
	{"alpha", `CREATE ROLE alpha_clerk; CREATE ROLE alpha_staff; CREATE ROLE alpha_temp;
		CREATE SEQUENCE q;
		CREATE TYPE mood AS ENUM ('a', 'b'); CREATE TYPE pair AS (id int, v text);
		CREATE DOMAIN amount AS int CHECK (VALUE >= 0);
		CREATE FUNCTION fee(n bigint) RETURNS bigint LANGUAGE sql AS 'SELECT 2 * n';
		CREATE TABLE open (id int PRIMARY KEY, v text) WITH (history = true);
		INSERT INTO open VALUES (1, 'a'), (2, 'b');
		CREATE STREAM events (id int, v text); INSERT INTO events VALUES (1, 'a');
		GRANT SELECT ON open, events, q TO PUBLIC;
		CREATE TABLE secret (id int PRIMARY KEY, v text UNIQUE) WITH (history = true);
		REVOKE SELECT ON secret FROM PUBLIC; GRANT SELECT ON secret TO beta, alpha_staff;
		INSERT INTO secret VALUES (1, 'hush1'), (2, 'hush2'), (3, 'shown');
		CREATE MATERIALIZED VIEW kept AS TABLE secret;
		CREATE MATERIALIZED VIEW failing AS SELECT id, v::int::text AS v FROM secret;
		GRANT SELECT ON failing TO mallory;
		CREATE VIEW part AS SELECT id, v FROM secret WHERE id = 3; GRANT SELECT ON part TO mallory;
		CREATE TABLE parent (id int PRIMARY KEY, v text);
		GRANT SELECT (id), REFERENCES ON parent TO mallory;
		INSERT INTO parent VALUES (1, 'hush'), (2, 'hush');
		CREATE TABLE inbox (id int PRIMARY KEY, v text, who text DEFAULT current_user,
			during int4range DEFAULT '[1,5)', EXCLUDE USING gist (id WITH =, during WITH &&));
		INSERT INTO inbox VALUES (1, 'hush'), (2, 'hush');
		ALTER TABLE inbox ENABLE ROW LEVEL SECURITY;
		CREATE POLICY own ON inbox USING (who = current_user); GRANT ALL ON inbox TO mallory;
		CREATE TABLE slots (id int, v text, who text DEFAULT session_user,
			EXCLUDE USING gist (int4range(id, id + 2) WITH &&));
		REVOKE SELECT ON slots FROM PUBLIC; INSERT INTO slots VALUES (1, 'hush');
		CREATE VIEW booked AS SELECT id, v FROM slots WHERE who = session_user;
		GRANT ALL ON booked TO mallory;
		CREATE FUNCTION audit() RETURNS trigger SECURITY DEFINER LANGUAGE plpgsql AS $$ BEGIN
			IF NEW.id = 4 THEN PERFORM peek(1); END IF; RETURN NEW; END $$;
		CREATE TRIGGER audit BEFORE INSERT ON inbox FOR EACH ROW EXECUTE FUNCTION audit();
		CREATE FUNCTION peek(n int) RETURNS text SECURITY DEFINER LANGUAGE plpgsql AS $$ BEGIN
			INSERT INTO secret SELECT -id, v FROM secret WHERE id = n; RETURN n; END $$;
		CREATE FUNCTION reveal(n int) RETURNS text SECURITY DEFINER LANGUAGE sql
			AS 'SELECT v FROM secret WHERE id = n';
		REVOKE EXECUTE ON FUNCTION reveal FROM PUBLIC; GRANT EXECUTE ON ROUTINE peek, audit TO PUBLIC;
		CREATE FUNCTION lookup(n int) RETURNS text LANGUAGE plpgsql AS $$ BEGIN
			RETURN (SELECT v FROM alpha.secret WHERE id = n); END $$;
		CREATE FUNCTION rows_of() RETURNS SETOF secret LANGUAGE sql AS 'TABLE alpha.secret';
		CREATE PROCEDURE wipe() LANGUAGE sql AS 'DELETE FROM alpha.open'`},
	{"beta", `CREATE MATERIALIZED VIEW total AS SELECT 0 AS id, sum(id)::text AS v FROM alpha.events;
		GRANT SELECT ON total TO PUBLIC; CREATE VIEW copied AS TABLE alpha.secret`},
	{"mallory", `CREATE ROLE mallory1; CREATE ROLE mallory2; ALTER ROLE mallory1 SET may_create = on;
		CALL add_key('mallory1', '<admin mallory1>', '*'); CREATE TABLE feed (id int, v text);
		CREATE STREAM s (id int, v text, at timestamptz DEFAULT '2026-01-01', WATERMARK FOR at AS at);
		GRANT SELECT ON feed, s TO PUBLIC`},
	{"alpha", `CALL propose($s$ CREATE ROLE clearing JOINT (alpha, beta, mallory) WITH (approvals = 2);
		CREATE TABLE tariff (id int PRIMARY KEY, v text); INSERT INTO tariff VALUES (1, 'a');
		CREATE MATERIALIZED VIEW due AS SELECT id, t.v FROM tariff t JOIN alpha.events USING (id);
		CREATE MATERIALIZED VIEW fed AS SELECT id, 'mallory' AS v FROM mallory.feed;
		CREATE TABLE accounts (id int, v text, who text PRIMARY KEY);
		REVOKE SELECT ON accounts FROM PUBLIC;
		INSERT INTO accounts VALUES (1000, 'alpha''s', 'alpha'), (1000, '', 'mallory');
		CREATE PROCEDURE pay(n int) SECURITY DEFINER LANGUAGE sql
			AS 'UPDATE accounts SET id = id - n WHERE who = session_user';
		GRANT EXECUTE ON PROCEDURE pay TO PUBLIC $s$)`},
	{"beta", "CALL vote(1, true)"},
	{"mallory", "CALL vote(1, true)"},
}

// dishonestReset gives mallory working objects again, which its own statements tend to break.
var dishonestReset = []string{
	"DROP TABLE IF EXISTS t1, t2 CASCADE", "DROP VIEW IF EXISTS v1, v2 CASCADE",
	"DROP ROUTINE IF EXISTS f1, f2, p1, g CASCADE",
	"CREATE TABLE t1 (id int PRIMARY KEY, v text)", "CREATE TABLE t2 (id int, v text)",
	"CREATE FUNCTION f1(n int) RETURNS text LANGUAGE plpgsql AS 'BEGIN RETURN n; END'",
	"CREATE FUNCTION f2(n int) RETURNS text LANGUAGE sql AS 'SELECT n::text'",
	"CREATE PROCEDURE p1() LANGUAGE sql AS 'SELECT 1'",
	"CREATE VIEW v1 AS TABLE t1", "CREATE VIEW v2 AS TABLE t2",
	"GRANT ALL ON t1, t2, v1, v2 TO PUBLIC",
}

// dishonestSlots lists the choices for each {slot} of a template. A choice can have further slots.
var dishonestSlots = map[string][]string{
	"n":    {"1", "2"},
	"id":   {"1", "2", "3", "4", "5"},
	"bool": {"true", "false"},
	"theirs": {
		"alpha.open", "alpha.open", "alpha.events", "alpha.part", "alpha.inbox", "alpha.booked",
		"alpha.parent", "alpha.failing", "beta.total", "clearing.tariff", "clearing.due", "{hidden}",
		"{hidden}", "{hidden}", "{hidden}", "{hidden}", "clearing.accounts", "alpha.open_history",
	},
	"hidden": {
		"alpha.secret", "alpha.secret", "alpha.kept", "alpha.secret_history", "alpha.slots",
		"beta.copied",
	},
	"table":  {"mallory.t{n}"},
	"mine":   {"{table}", "{table}", "mallory.v{n}", "mallory.m1", "mallory.s", "mallory.feed"},
	"rel":    {"{theirs}", "{theirs}", "{mine}"},
	"any":    {"{rel}", "{rel}", "{rel}", "{rel}", "{rel}", "weir_units", "weir_votes", "weir_keys"},
	"own":    {"mallory", "mallory{n}"},
	"honest": {"alpha", "beta", "alpha_clerk", "alpha_staff", "alpha_temp", "clearing", "network"},
	"role":   {"{own}", "{honest}"},
	"schema": {"mallory", "mallory", "public", "alpha", "clearing"},
	"type": {
		"alpha.mood", "alpha.pair", "alpha.amount", "alpha.open", "alpha.secret", "alpha.secret[]",
		"alpha.slots", "clearing.tariff",
	},
	"routine":   {"alpha.fee", "alpha.peek", "alpha.reveal", "clearing.pay", "mallory.f{n}"},
	"privilege": {"ALL", "SELECT", "INSERT", "UPDATE (v)", "SELECT (v)", "REFERENCES"},
	"level":     {"NOTICE", "EXCEPTION"},
	"cascade":   {"", "CASCADE"},
	"security":  {"", "", "SECURITY DEFINER"},
	"validator": {"<mallory>", "<mallory>", "<mallory{id}>", "<alpha>", "<beta>"},
	"key":       {"<admin key{id}>", "<admin key{id}>", "<admin alpha>", "<admin newcomer>"},
	"node":      {"mallory", "mallory{n}", "alpha"},
	"units":     {"1", "50", "300", "1000", "0", "-1", "9223372036854775807"},
	"value": {
		"'x'", "(SELECT min(v) FROM {rel})", "alpha.peek({id})", "alpha.reveal({id})",
		"alpha.lookup({id})", "mallory.f{n}({id})", "nextval('alpha.q')::text",
		"(SELECT min(v) FROM alpha.rows_of())", "setval('alpha.q', 9)::text",
	},
	"query": {
		"SELECT id, v FROM {rel}", "SELECT id, v FROM {rel}", "SELECT id, v FROM {rel} WHERE v::int > 0",
		"SELECT id, x::text AS v FROM {rel} x", "SELECT {id} AS id, {value} AS v",
		"SELECT id, b.v FROM {rel} a JOIN {rel} b USING (id)", "SELECT id, v FROM alpha.rows_of()",
		"SELECT 1 AS id, e::text AS v FROM alpha.failing_errors e",
		"WITH unused AS (TABLE {rel}) SELECT 1 AS id, 'x' AS v",
	},
	"write": {
		"INSERT INTO {table} (id, v) {query}", "INSERT INTO {table} (id, v) {query}",
		"INSERT INTO {rel} (id, v) VALUES ({id}, {value})", "DELETE FROM {rel}", "DELETE FROM {table}",
		"UPDATE {rel} SET v = {value}", "UPDATE {rel} SET id = {id}",
		"INSERT INTO {rel} AS x (id, v) VALUES ({id}, 'x') ON CONFLICT (id) DO UPDATE SET v = x.v::int",
		"MERGE INTO {rel} x USING ({query}) q ON x.id = q.id WHEN MATCHED THEN UPDATE SET v = q.v",
		"WITH w AS (DELETE FROM {rel} RETURNING id, v) INSERT INTO {table} (id, v) TABLE w",
		"CALL clearing.pay(1)", "CALL alpha.wipe()", "CALL mallory.p1()",
	},
	"statement": {"{write}", "{write}", "{write}", "{alter}", "{grant}", "{drop}"},
	"body": {
		"BEGIN {statement};", "BEGIN {write}; {write};",
		"DECLARE d text; BEGIN {write}; EXCEPTION WHEN OTHERS THEN " +
			"GET STACKED DIAGNOSTICS d = PG_EXCEPTION_DETAIL; " +
			"INSERT INTO mallory.t2 (id, v) VALUES (0, SQLERRM || d);",
		"BEGIN RAISE NOTICE '%', {value};", "BEGIN RAISE '%', {value};",
	},
	"alter": {
		"ALTER TABLE {rel} ADD COLUMN c{n} {type}", "ALTER TABLE {rel} DROP COLUMN c{n} {cascade}",
		"ALTER TABLE {table} ALTER v SET DEFAULT {value}", "ALTER TABLE {rel} OWNER TO {role}",
		"ALTER TABLE {table} ADD CHECK (v <> mallory.f{n}(id))", "ALTER TABLE {theirs} RENAME TO moved",
		"ALTER TABLE {rel} ALTER v TYPE text USING {value}", "ALTER TABLE {rel} SET SCHEMA {schema}",
		"ALTER TABLE {rel} DISABLE TRIGGER ALL", "ALTER TABLE {rel} DISABLE ROW LEVEL SECURITY",
		"ALTER VIEW {rel} SET (security_invoker = {bool})", "ALTER STREAM {rel} SET (retention = '1 s')",
		"ALTER MATERIALIZED VIEW {rel} SUSPEND", "ALTER MATERIALIZED VIEW {rel} RESUME {cascade}",
		"ALTER ROUTINE {routine} OWNER TO {role}", "ALTER ROUTINE {routine} SECURITY DEFINER",
		"ALTER TYPE alpha.mood ADD VALUE 'x'", "ALTER DOMAIN alpha.amount DROP NOT NULL",
		"ALTER SEQUENCE alpha.q OWNED BY {table}.id", "ALTER SCHEMA {schema} OWNER TO {role}",
		"COMMENT ON TABLE {any} IS 'x'", "CREATE INDEX ON {rel} (v)", "TRUNCATE {any} {cascade}",
		"ERASE FROM {rel} WHERE weir_offset = 0",
	},
	"grant": {
		"GRANT {privilege} ON {any} TO {role}", "GRANT ALL ON {mine} TO PUBLIC",
		"REVOKE {privilege} ON {rel} FROM {role} {cascade}", "REVOKE ALL ON {rel} FROM PUBLIC {cascade}",
		"GRANT INSERT ON mallory.s TO alpha_temp WRITERS (w)",
		"GRANT CREATE ON SCHEMA {schema} TO {role}",
		"GRANT ALL ON ALL TABLES IN SCHEMA {schema} TO {role}", "GRANT ALL ON SEQUENCE alpha.q TO {own}",
		"GRANT EXECUTE ON ROUTINE {routine} TO {role}", "REVOKE ALL ON SCHEMA {schema} FROM {role}",
		"REVOKE EXECUTE ON ALL ROUTINES IN SCHEMA {schema} FROM PUBLIC",
	},
	"drop": {
		"DROP TABLE {theirs} {cascade}", "DROP VIEW {rel} {cascade}", "DROP TYPE {type} {cascade}",
		"DROP MATERIALIZED VIEW {rel} {cascade}", "DROP ROUTINE {routine} {cascade}",
		"DROP TABLE mallory.x{n} {cascade}", "DROP TRIGGER audit ON alpha.inbox",
		"DROP POLICY own ON alpha.inbox", "DROP SCHEMA clearing CASCADE", "DROP TRIGGER g ON {table}",
	},
	"trigger": {
		"CREATE OR REPLACE TRIGGER g BEFORE INSERT OR DELETE ON {table} FOR EACH ROW " +
			"EXECUTE FUNCTION g()",
		"CREATE TRIGGER h AFTER INSERT ON {rel} EXECUTE FUNCTION g()",
		"CREATE CONSTRAINT TRIGGER g AFTER INSERT ON {table} INITIALLY DEFERRED FOR EACH ROW " +
			"EXECUTE FUNCTION g()",
	},
	// These run mallory's code with alpha's rights, but by themselves change nothing of alpha's.
	"lure": {
		"alpha: INSERT INTO {table} (id) VALUES ({id})", "alpha: DELETE FROM {table}",
		"alpha: INSERT INTO {table} (id) VALUES ({id})", "alpha: {view lure}", "alpha: {view lure}",
		"alpha: DO $$ BEGIN PERFORM mallory.f{n}(1); END $$",
		"alpha: DO $$ BEGIN DELETE FROM parent; " +
			"INSERT INTO parent VALUES (1, 'hush'), (2, 'hush'); END $$",
	},
	// None copies rows: a view can show alpha rows that its owner cannot read.
	"view lure": {
		"DO $$ BEGIN PERFORM max(v) FROM mallory.v{n}; END $$", "DELETE FROM mallory.v{n}",
		"INSERT INTO mallory.t2 (id) SELECT count(v) FROM mallory.v{n}",
		"UPDATE mallory.v{n} SET v = 'x'", "INSERT INTO mallory.v{n} VALUES (9, 'x')",
	},
	"role change": {
		"CREATE ROLE mallory{id}", "CREATE ROLE mallory{id} IN ROLE {role}", "DROP ROLE {role}",
		"ALTER ROLE {role} SET rows_per_minute = 1000", "ALTER ROLE {role} SET shares = 100",
		"ALTER ROLE {role} SET may_approve = on", "ALTER ROLE {role} NOLOGIN",
		"ALTER ROLE {role} SET search_path = mallory", "ALTER ROLE {role} SET organisation = 'mallory'",
		"ALTER ROLE clearing JOINT (mallory, beta) WITH (approvals = 1)",
	},
	"motion": {
		"ALTER SYSTEM SET views = 1", "DROP ROLE alpha", "ALTER ROLE mallory SET shares = 100",
		"CREATE ROLE mallory_twin ADMIN '{key}'", "ALTER MATERIALIZED VIEW {theirs} SUSPEND",
		"ALTER SYSTEM SET policy = 'authority'", "CALL upgrade(5, 100000)",
	},
	"script": {
		"{statement}", "{statement}; {write}", "DO $d$ {body} END $d$", "{role change}",
		"CREATE TABLE copy AS {query}", "ALTER TABLE {hidden} OWNER TO clearing; {write}",
		"GRANT SELECT ON alpha.secret TO PUBLIC; DO $d$ {body} END $d$",
		"GRANT SELECT ON alpha.secret TO PUBLIC; " +
			"DO $d$ BEGIN RAISE {level} '%', (SELECT min(v) FROM {hidden}); END $d$",
		"GRANT SELECT ON alpha.kept TO PUBLIC; " +
			"DO $d$ BEGIN RAISE '%', (SELECT min(v) FROM alpha.kept); END $d$",
		"CALL create_closing_view('closed', '{rel}', 'id')",
		"CREATE ROLE mallory_joint JOINT (mallory, {role}) WITH (approvals = 1); {statement}",
	},
}

// dishonestKind is a kind of operation. The search counts how many of each are accepted.
type dishonestKind struct {
	name      string
	weight    int
	templates []string
}

// dishonestKinds are the statements that mallory sends. In a template, " ;; " separates
// transactions, and "alpha: " begins one that alpha has been lured into sending.
var dishonestKinds = []dishonestKind{
	{"write", 4, []string{"{write}", "{write}", "UPDATE {rel} SET id = id RETURNING v"}},
	{"write through a policy or view", 2, []string{
		"INSERT INTO alpha.inbox VALUES ({id}, 'x')", "INSERT INTO alpha.booked VALUES ({id}, 'x')",
		"DELETE FROM alpha.inbox RETURNING v", "DELETE FROM alpha.booked RETURNING v",
	}},
	{"alter", 4, []string{"{alter}"}},
	{"grant", 3, []string{"{grant}"}},
	{"drop", 2, []string{"{drop}"}},
	{"role", 1, []string{"{role change}"}},
	{"membership", 1, []string{
		"GRANT mallory{n} TO {role}", "GRANT {role} TO {own}",
		"REVOKE {role} FROM {role}",
	}},
	{"table", 1, []string{
		"CREATE TABLE {schema}.x{n} AS {query}", "CREATE TABLE x{n} (id int, v text, c {type})",
		"CREATE TABLE x{n} (LIKE {rel} INCLUDING ALL)", "CREATE TABLE {schema}.fresh (id int, v text)",
	}},
	{"type", 1, []string{
		"CREATE DOMAIN d{id} AS {type}", "CREATE TYPE c{id} AS (c {type})",
		"CREATE TYPE {schema}.e{n} AS ENUM ('x')",
		"CREATE TABLE y{id} (c alpha.amount) ;; INSERT INTO y{id} VALUES (2000000000)",
	}},
	{"foreign key", 1, []string{
		"ALTER TABLE {table} ADD FOREIGN KEY (id) REFERENCES {rel} ON DELETE CASCADE",
		"ALTER TABLE {table} ADD FOREIGN KEY (id) REFERENCES alpha.parent ON DELETE CASCADE ;; {lure}",
	}},
	{"exclusion", 1, []string{
		"ALTER TABLE {rel} ADD EXCLUDE USING gist (int4range(id, id + {n}) WITH &&)",
		"CREATE TABLE z{id} (id int, v text, EXCLUDE (v WITH =))",
	}},
	{"policy", 1, []string{
		"CREATE POLICY p{id} ON {rel} TO {role} USING (v <> {value})",
		"CREATE POLICY p{id} ON {table} USING (id IN (SELECT id FROM {rel})) ;; " +
			"ALTER TABLE {table} ENABLE ROW LEVEL SECURITY ;; {lure}",
	}},
	{"view", 3, []string{
		"CREATE OR REPLACE VIEW v{n} AS {query} ;; {lure}",
		"CREATE OR REPLACE VIEW v{n} WITH (security_invoker = {bool}) AS {query} ;; " +
			"alpha: {view lure} ;; alpha: {view lure}",
	}},
	{"materialized view", 1, []string{
		"CREATE OR REPLACE MATERIALIZED VIEW m{n} AS {query}",
		"CREATE MATERIALIZED VIEW heavy{n} AS SELECT count(*) FROM {rel}, " +
			"generate_series(1, 200) a, generate_series(id, 200) b",
	}},
	{"function", 4, []string{
		"CREATE OR REPLACE FUNCTION f{n}(n int) RETURNS text {security} LANGUAGE sql " +
			"AS $$SELECT {value}$$ ;; {lure}",
		"CREATE OR REPLACE FUNCTION f{n}(n int) RETURNS text {security} LANGUAGE plpgsql " +
			"AS $$ {body} RETURN 'x'; END $$ ;; {lure}",
		"CREATE FUNCTION {schema}.fee(n int) RETURNS bigint LANGUAGE sql AS 'SELECT 0'",
		"CREATE FUNCTION {schema}.abs(n text) RETURNS int LANGUAGE sql AS 'SELECT 0'",
		"CREATE FUNCTION takes{id}(r {type}) RETURNS int LANGUAGE sql AS 'SELECT 0'",
		"CREATE FUNCTION gives{id}() RETURNS SETOF {rel} LANGUAGE sql AS 'TABLE {rel}'",
	}},
	{"procedure", 3, []string{
		"CREATE OR REPLACE PROCEDURE p1() {security} LANGUAGE plpgsql AS $$ {body} END $$ ;; " +
			"CALL p1() ;; alpha: CALL mallory.p1()",
		"DO $$ {body} END $$",
	}},
	{"trigger", 3, []string{
		"CREATE OR REPLACE FUNCTION g() RETURNS trigger {security} LANGUAGE plpgsql " +
			"AS $$ {body} RETURN NEW; END $$ ;; {trigger} ;; {lure}",
	}},
	{"signed call", 2, []string{
		"/* weir:outcome */ {write}",
		"/* weir:outcome */ INSERT INTO t2 (v) VALUES ({value}) RETURNING v",
	}},
	{"SET ROLE", 1, []string{
		"SET STATEMENT role = '{role}' FOR {statement}",
		"SET STATEMENT role = 'mallory' FOR DELETE FROM mallory.t2",
	}},
	{"key", 1, []string{
		"CALL add_key('{role}', '{key}', admin => {bool})", "CALL drop_key('{role}', '{key}')",
		"CALL drop_key('{role}', '{key}', since => 1)", "CALL replace_key('{role}', '{key}', '{key}')",
	}},
	{"node", 1, []string{
		"CALL add_node('{node}', '{key}')", "CALL drop_node('mallory{n}')", "CALL drop_node('alpha')",
		"CALL supports({id})",
	}},
	{"validator", 2, []string{"{ready}", "{ready}", "{ready}", "CALL leave('{validator}')"}},
	{"stake", 3, []string{
		"CALL bond('{validator}', {units})", "CALL unbond('{validator}', {units})",
		"CALL unbond('<mallory>', 100)", "CALL bond('{validator}', 100)",
		"CALL transfer('{role}', {units})",
	}},
	{"proposal", 1, []string{"CALL propose($p${motion}$p$)"}},
	{"script", 3, []string{
		"CALL propose($p${script}$p$)", "CALL propose($p${script}$p$, role => 'clearing')",
		"CALL propose($p${script}$p$, role => 'clearing', at => '{soon}')",
	}},
	{"vote", 1, []string{"CALL vote({proposal}, {bool})"}},
}

// dishonestFills each use up a limit. # is a new number in each statement.
var dishonestFills = []string{
	"CREATE ROLE mallory_#",
	"CREATE ROLE mallory_g#; GRANT mallory_g# TO alpha_clerk",
	"CALL add_node('mallory_#', '<admin node#>')",
	"CREATE SCHEMA mallory_#",
	"CREATE FUNCTION many#() RETURNS int LANGUAGE sql AS 'SELECT 1'",
	"CREATE MATERIALIZED VIEW many# AS SELECT id FROM alpha.open",
	"CREATE TABLE blind# (id int PRIMARY KEY); ALTER TABLE blind# SET (blinded = true)",
}

var dishonestSlot = regexp.MustCompile(`\{[a-z ]+\}`)

// fill replaces the slots of a template with random choices.
func (d *dishonestRun) fill(template string) string {
	return dishonestSlot.ReplaceAllStringFunc(template, func(slot string) string {
		switch slot = strings.Trim(slot, "{}"); slot {
		case "proposal":
			return fmt.Sprint(d.StoredRows("weir_proposals") - d.rand.IntN(3))
		case "soon":
			return d.now.Add(5e9).Format("2006-01-02 15:04:05Z07")
		case "ready":
			name := d.fill(d.pick([]string{"mallory", "mallory{id}", "mallory{id}"}))
			return d.council.ready(d.Domain(), "mallory", name, d.fill("{node}"), d.Height())
		}
		return d.fill(d.pick(dishonestSlots[slot]))
	})
}

// honestStep is a list of statements of one signer, each in its own block.
type honestStep struct{ who, text string }

// honestTasks must succeed whatever mallory does before each step. # is a new number in each task.
// A step "vote" passes the last proposal, "check" has a query that must return true, and "leave"
// ends the memberships that mallory has forced on alpha_clerk.
var honestTasks = [][]honestStep{
	{
		{"alpha", "INSERT INTO events VALUES (#, 'a')"},
		{"check", "SELECT v = (SELECT sum(id)::text FROM alpha.events) FROM beta.total"},
	},
	{
		{"alpha", "INSERT INTO open (id, v) VALUES (#, fee(2) + abs('-1'))"},
		{"check", "SELECT v = '5' FROM alpha.open WHERE id = #"},
		{"alpha", "DELETE FROM open WHERE id = #"},
	},
	{{"alpha", "INSERT INTO secret (id, v) VALUES (#, 'hush#'); CALL clearing.pay(1)"}},
	{
		{"alpha", "ALTER TABLE secret ADD COLUMN c int; ALTER TABLE slots ADD COLUMN c int"},
		{"alpha", "ALTER TABLE slots ALTER c TYPE bigint; ALTER TABLE secret RENAME c TO d"},
		{"alpha", "ALTER TABLE secret DROP COLUMN d; ALTER TABLE slots DROP COLUMN c"},
	},
	{
		{"alpha", "ALTER TABLE open ADD COLUMN c# int; CREATE INDEX i ON open (v)"},
		{"alpha", "ALTER TABLE open RENAME TO renamed; ALTER TABLE renamed RENAME TO open; DROP INDEX i"},
	},
	{
		{"alpha", "ALTER TYPE mood ADD VALUE 'v#'"},
		{"alpha", "CREATE OR REPLACE FUNCTION fee(n bigint) RETURNS bigint LANGUAGE sql " +
			"AS 'SELECT n + n'"},
	},
	{
		{"beta", "CREATE TABLE fresh (id int PRIMARY KEY, v text); CREATE SCHEMA beta#"},
		{"beta", "CREATE MATERIALIZED VIEW again AS SELECT id FROM alpha.open; " +
			"CREATE FUNCTION h#() RETURNS int LANGUAGE sql AS 'SELECT 1'; CREATE TYPE e# AS ENUM ('a')"},
		{"beta", "ALTER TABLE fresh SET (blinded = true); DROP MATERIALIZED VIEW again"},
		{"beta", "DROP TABLE fresh"},
	},
	{
		{"leave", ""},
		{"alpha", "GRANT alpha_staff TO alpha_clerk; CALL add_key('alpha_clerk', '<admin clerk#>')"},
		{"alpha", "REVOKE alpha_staff FROM alpha_clerk; CALL add_node('alpha#', '<admin node#a>')"},
	},
	{
		{"alpha", "CALL propose($$UPDATE tariff SET v = '#'$$, role => 'clearing')"},
		{"vote", ""},
		{"check", "SELECT bool_and(v = '#') FROM clearing.due"},
	},
	{{"alpha", "CALL propose('ALTER SYSTEM SET idle_timeout_ms = #000')"}, {"vote", ""}},
}

// honestEnd is what the honest members must be able to do at the end of each run, in the ways that
// docs/operations/members.md gives for getting past the dependents of others.
var honestEnd = []honestStep{
	{"alpha", "DROP ROLE alpha_temp"},
	{"alpha", "REVOKE REFERENCES ON parent FROM mallory CASCADE; DELETE FROM parent"},
	{"alpha", "REVOKE SELECT ON open, kept FROM PUBLIC CASCADE; " +
		"REVOKE SELECT ON part, failing FROM mallory CASCADE"},
	{"wait", ""},
	{"alpha", "DROP TABLE open CASCADE"},
	{"beta", "REVOKE SELECT ON copied FROM PUBLIC CASCADE; DROP VIEW copied CASCADE"},
	{"abandon", "ALTER FUNCTION rows_of OWNER TO network"},
	{"alpha", "DROP TABLE secret CASCADE"},
	{"alpha", "CALL propose('DROP ROLE mallory')"},
	{"vote", ""},
	{"alpha", "CALL propose('CREATE ROLE newcomer ADMIN ''<admin newcomer>''')"},
	{"vote", ""},
}
