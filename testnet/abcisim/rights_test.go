package abcisim

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"

	"weir/app/tx"
	"weir/internal/longtest"
	weirv1 "weir/proto/weir/v1"
	"weir/stream/sql"
)

// rightsFile is the expected privilege matrix: a row for each statement, a column for each actor.
// docs/operations/members.md summarises it under "Who may do what".
const rightsFile = "testdata/rights"

// actors are the columns of the privilege matrix: role/key, or the network, which acts by unanimous
// vote.
var actors = []string{
	"alpha/alpha-admin", "alpha/alpha", "alpha/node-alpha", "alpha_part/alpha-part",
	"beta/beta-admin", "beta/beta", "beta/node-beta", "beta_part/beta-part", "vote",
}

// nodeLocal lists the statements that a node executes itself, and that no transaction carries.
var nodeLocal = map[string]bool{
	"Select": true, "Explain": true, "Begin": true, "Commit": true, "Rollback": true, "Set": true,
	"Show": true, "Discard": true, "Deallocate": true, "Release": true, "Savepoint": true,
	"Copy": true, "CopyRows": true,
}

// newer lists the statements whose privileges have tests of their own: see
// TestMergeNeedsThePrivilegeOfEachAction, TestPrivilegesOnModels, TestChangingTrustNeedsAVote, the
// tests of package node/private, and the scenarios of groups, closing views and corrections.
var newer = map[string]bool{
	"Merge": true, "UploadBlob": true, "CreateModel": true, "DropModel": true,
	"Server": true, "AlterLink": true, "GrantRole": true, "Correction": true,
	"create_closing_view": true, "close_period": true, "repeat_every": true,
	"CreateDatabase": true, "AlterDatabase": true, "DropDatabase": true,
	"set_database_key": true, "release_entries": true,
}

// TestRights runs every kind of statement and procedure as each of two organisations, their keys,
// nodes and sub-roles, and as the network. It compares the outcomes, "yes" or an SQLSTATE, with the
// privilege matrix. A kind of statement that is missing from the matrix fails the test.
func TestRights(t *testing.T) {
	longtest.Require(t, "tries each statement with each privilege")
	text, err := os.ReadFile(rightsFile)
	if err != nil {
		t.Fatal(err)
	}
	var out strings.Builder
	seen := map[string]bool{}
	var x *Script
	for line := range strings.Lines(string(text)) {
		statement, _, isRow := strings.Cut(strings.TrimPrefix(line, "| `"), "` |")
		if !strings.HasPrefix(line, "| `") || !isRow {
			out.WriteString(line)
			continue
		}
		out.WriteString("| `" + statement + "` |")
		for _, who := range actors {
			if x == nil {
				x = rightsNetwork(t, len(seen) > 0)
			}
			result := x.attempt(who, statement, seen)
			if result == "yes" || who == "vote" {
				x = nil // only a successful statement requires a fresh network
			}
			out.WriteString(" " + result + " |")
		}
		out.WriteString("\n")
	}
	for _, kind := range kinds(t) {
		if !seen[kind] && !nodeLocal[kind] && !newer[kind] {
			t.Errorf("%s has no row for %s", rightsFile, kind)
		}
	}
	compareRights(t, string(text), out.String())
}

// compareRights reports the rows that differ from rightsFile, or rewrites the file on request.
func compareRights(t *testing.T, want, got string) {
	t.Helper()
	if rewriting() {
		if err := os.WriteFile(rightsFile, []byte(got), 0o644); err != nil {
			t.Fatal(err)
		}
		return
	}
	lines := strings.Split(got, "\n")
	for i, line := range strings.Split(want, "\n") {
		if i < len(lines) && line != lines[i] {
			t.Errorf("%s:%d\n%s\nis now\n%s", rightsFile, i+1, line, lines[i])
		}
	}
}

// rightsNetwork returns a network in which alpha owns one object of each kind, its sub-role owns a
// table, and gamma can vote too. The blocks are the same each time, so the views are checked only
// once.
func rightsNetwork(t *testing.T, known bool) *Script {
	t.Helper()
	x := newScript(t, &datadriven.TestData{
		Cmd: "network", CmdArgs: []datadriven.CmdArg{{Key: "members"}},
	})
	x.SkipChecks = known
	defer func() { x.SkipChecks = false }()
	x.nodes = x.nodes[:1]
	must := func(who, text string) {
		x.actor = x.named(who)
		if output := x.Exec(x.keyring.expand(text), false); strings.Contains(output, "ERROR") {
			t.Fatalf("%s as %s: %s", text, who, output)
		}
	}
	x.Block(nil)
	must("alpha/alpha-admin", "CALL propose('CREATE ROLE gamma ADMIN ''<gamma-admin>''');"+
		"ALTER ROLE alpha_part SET may_create = on; CREATE ROLE free_part;"+
		"CALL add_key('alpha', '<spare>')")
	must("beta/beta-admin", "CALL vote(1, true)")
	must("alpha", `CREATE SCHEMA spare; CREATE TABLE t (id int PRIMARY KEY);
		CREATE TABLE free (id int PRIMARY KEY); CREATE TABLE closed (id int PRIMARY KEY);
		GRANT SELECT ON t TO PUBLIC; GRANT INSERT, UPDATE ON closed TO PUBLIC;
		CREATE SEQUENCE q;
		CREATE STREAM s (id int); CREATE STREAM free_stream (id int); INSERT INTO s VALUES (1);
		CREATE MATERIALIZED VIEW v AS SELECT id FROM t; CREATE INDEX x ON t (id);
		CREATE FUNCTION f(a int) RETURNS int LANGUAGE sql AS 'SELECT a'; INSERT INTO t VALUES (1)`)
	must("alpha", `DO $do$ BEGIN CREATE TABLE fired (id int);
		CREATE FUNCTION g() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NEW; END';
		CREATE TRIGGER g BEFORE INSERT ON fired FOR EACH ROW EXECUTE FUNCTION g();
		CREATE PROCEDURE definer() SECURITY DEFINER LANGUAGE sql AS 'DELETE FROM alpha.t';
		CREATE PROCEDURE invoker() LANGUAGE sql AS 'DELETE FROM alpha.t';
		CREATE PROCEDURE private() LANGUAGE sql AS 'SELECT 1';
		REVOKE EXECUTE ON PROCEDURE private FROM PUBLIC; END $do$`)
	must("alpha_part", "CREATE TABLE part_table (id int PRIMARY KEY)")
	must("gamma/gamma-admin", "CALL propose('ALTER SYSTEM SET views = 200')")
	return x
}

// attempt runs a statement as who, and returns "yes" or the SQLSTATE of the rejection.
func (x *Script) attempt(who, text string, seen map[string]bool) string {
	text = x.keyring.expand(text)
	// this operation has no SQL form
	view, operation := strings.CutPrefix(text, "operation suspend_view ")
	if who == "vote" && operation {
		return "-"
	}
	if who == "vote" {
		return x.decide(text)
	}
	x.actor = x.named(who)
	if operation {
		id := uint32(0)
		for _, r := range x.nodes[0].app.Snapshot().Catalog.All() {
			if r.Name == view {
				id = r.ID
			}
		}
		return outcome(x.Send([]*weirv1.Operation{tx.SuspendOp(id, "")}, nil))
	}
	raws, err := sql.Parse(text)
	if err != nil {
		x.t.Fatalf("%s: %v", text, err)
	}
	st, err := sql.Bind(raws[0], x.nodes[0].app.Snapshot().Catalog, sql.Options{Role: x.actor.role})
	if err != nil {
		x.t.Fatalf("%s: %v", text, err)
	}
	kind := fmt.Sprintf("%T", st)
	seen[kind[strings.LastIndex(kind, ".")+1:]] = true
	if c, ok := st.(*sql.Call); ok {
		seen[c.Name] = true
	}
	return outcome(x.Exec(text, false))
}

func outcome(output string) string {
	if state, refused := strings.CutPrefix(output, "ERROR "); refused {
		return state[:5]
	}
	return "yes"
}

// decide has the network execute a statement by a vote of all organisations.
func (x *Script) decide(text string) string {
	quoted := strings.ReplaceAll(text, "'", "''")
	x.actor = x.named("alpha/alpha-admin")
	if output := outcome(x.Exec("CALL propose('"+quoted+"')", false)); output != "yes" {
		return output
	}
	for _, org := range []string{"beta", "gamma"} {
		x.actor = x.named(org + "/" + org + "-admin")
		x.Exec("CALL vote(3, true)", false)
	}
	output := x.Query("SELECT state, code FROM weir_proposals WHERE id = 3")
	state, code, _ := strings.Cut(strings.TrimSpace(output), " | ")
	if state == "failed" {
		return code
	}
	return strings.Replace(state, "passed", "yes", 1)
}

var (
	tagged    = regexp.MustCompile(`(?m)^func \((?:\w+ )?\*(\w+)\) Tag\(\)`)
	procedure = regexp.MustCompile(`(?m)^	"(\w+)": +\{`)
)

// kinds lists the kinds of statement and the procedures in the source code.
func kinds(t *testing.T) (out []string) {
	t.Helper()
	files, err := filepath.Glob("../../stream/sql/statement/*.go")
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range append(files, "../../stream/sql/bind/govern_call.go") {
		text, err := os.ReadFile(f)
		if err != nil {
			t.Fatal(err)
		}
		pattern := tagged
		if strings.HasSuffix(f, "call.go") {
			pattern = procedure
		}
		for _, m := range pattern.FindAllStringSubmatch(string(text), -1) {
			out = append(out, m[1])
		}
	}
	if len(out) < 40 {
		t.Fatalf("only %d kinds of statements were found", len(out))
	}
	return out
}
