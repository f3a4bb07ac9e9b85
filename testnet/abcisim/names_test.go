package abcisim

import (
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"

	"weir/app"
	"weir/client/verdict"
	"weir/client/verify"
	"weir/node/evidence"
	"weir/stream/catalog"
	"weir/stream/sql"
)

// A proof file establishes which relation a name refers to. Two organisations and the schema public
// each have a table of the same name, and a file that omits an earlier match in the search path
// must be rejected.
func TestNamesAreProven(t *testing.T) {
	x := newScript(t, &datadriven.TestData{Cmd: "network", CmdArgs: []datadriven.CmdArg{
		{Key: "orgs", Vals: []string{"alpha", "beta"}},
	}})
	x.tablesOf("alpha", "beta")
	x.functionsOf("alpha", "beta")
	snap := x.nodes[0].app.Snapshot()
	file := func(text string, path []string, change func(e *verify.Evidence)) error {
		t.Helper()
		e, err := evidence.Of(snap, queryAs(t, snap, text, sql.Options{Path: path}), text)
		if err != nil {
			t.Fatal(err)
		}
		e.Rules = nil // they are optional, and would reveal some changes too
		change(e)
		s := newSigner()
		e.ChainID, e.Chain.Final = "sim", s.sign(snap)
		b, err := verify.Build(e)
		if err != nil {
			return err
		}
		_, err = verdict.VerifyWithRoot(b, s.root(), verify.Options{})
		return err
	}
	for _, c := range append(nameCases(t, snap), functionCases(t, snap)...) {
		err := file(c.text, c.path, c.change)
		if c.says == "" && err != nil ||
			c.says != "" && (err == nil || !strings.Contains(err.Error(), c.says)) {
			t.Errorf("%s: %v, want %q", c.about, err, c.says)
		}
	}
}

type nameCase struct {
	about, text string
	path        []string
	change      func(e *verify.Evidence)
	says        string // expected error, or "" if the file is accepted
}

// nameCases returns proof files about tables of the organisations alpha and beta.
func nameCases(t *testing.T, snap *app.Snapshot) []nameCase {
	along := func(path ...string) []string { return path }
	return []nameCase{
		{"nothing changed", "TABLE t", along("alpha", "beta"), func(*verify.Evidence) {}, ""},
		{
			"a schema without it first", "TABLE t", along("alpha_shop", "beta"),
			func(*verify.Evidence) {}, "",
		},
		{
			"a schema that does not exist first", "TABLE t", along("nowhere", "beta"),
			func(*verify.Evidence) {}, "",
		},
		{"with its schema", "TABLE beta.t", nil, func(*verify.Evidence) {}, ""},
		{
			"no names", "TABLE t", along("alpha", "beta"),
			func(e *verify.Evidence) { e.Names = nil }, "the file proves no name",
		},
		{
			"a name not proven to be missing", "TABLE t", along("alpha_shop", "beta"),
			func(e *verify.Evidence) { e.Names.Missing = nil }, "it may mean another relation",
		},
		{
			"a schema not proven", "TABLE t", along("alpha_shop", "beta"),
			func(e *verify.Evidence) { e.Names.Schemas = e.Names.Schemas[1:] }, "is not proven",
		},
		{"a schema that hides the table", "TABLE t", along("beta"), func(e *verify.Evidence) {
			other := namesOf(t, snap, "TABLE t", along("alpha", "beta"))
			e.Names.Path, e.Names.Schemas = other.Path, proofs(t, snap, "alpha", "beta")
		}, "it may mean another relation"},
		{
			"a table that is there, told to be missing", "TABLE t", along("beta"),
			func(e *verify.Evidence) {
				e.Names.Path, e.Names.Schemas = along("alpha", "beta"), proofs(t, snap, "alpha", "beta")
				id, _ := snap.Catalog.SchemaNamed("alpha")
				name := catalog.Name{Schema: id, Name: "t"}
				lo, hi := verify.RelationRange(name)
				e.Names.Missing = []verify.Missing{{Name: name, Proof: rangeProof(t, snap, lo, hi)}}
			}, "it is not proven that schema",
		},
		{"a schema of no use", "TABLE t", along("alpha"), func(e *verify.Evidence) {
			e.Names.Schemas = proofs(t, snap, "alpha", "beta")
		}, "does not need schema"},
		{
			"a search path of no schema", "TABLE t", along("alpha"),
			func(e *verify.Evidence) { e.Names.Path = nil }, "the search path is empty",
		},
	}
}

// functionCases returns proof files with function calls, whose resolution a node must not be able
// to choose.
func functionCases(t *testing.T, snap *app.Snapshot) []nameCase {
	both, beta := []string{"alpha", "beta"}, []string{"beta"}
	const call = "SELECT f(id) FROM t"
	same := func(*verify.Evidence) {}
	return []nameCase{
		{"a function", call, both, same, ""},
		{"a function with its schema", "SELECT beta.f(1)", nil, same, ""},
		{"a function with named arguments", "SELECT f(x => 1)", both, same, ""},
		{"a function behind a schema without it", call, []string{"alpha_shop", "beta"}, same, ""},
		{"no functions", call, both, func(e *verify.Evidence) { e.Overloads = nil }, "does not exist"},
		{"an overload left out", call, both, func(e *verify.Evidence) {
			e.Overloads[0].Leaves = e.Overloads[0].Leaves[1:]
		}, "it is not proven which functions"},
		{"another function's leaf", call, both, func(e *verify.Evidence) {
			e.Overloads[0].Leaves[0] = e.Overloads[1].Leaves[0]
		}, "is not proven"},
		{"a schema that hides the function", "SELECT f(1)", beta, func(e *verify.Evidence) {
			e.Names.Path, e.Names.Schemas = both, proofs(t, snap, "alpha", "beta")
		}, "the functions that its calls can resolve to"},
		{"functions of no use", "SELECT f(1)", beta, func(e *verify.Evidence) {
			e.SQL = "SELECT 1 + 4 AS f"
		}, "the functions that its calls can resolve to"},
	}
}

// functionsOf creates two functions named f for each organisation, with different bodies for each.
func (x *Script) functionsOf(orgs ...string) {
	x.t.Helper()
	for _, org := range orgs {
		d := &datadriven.TestData{CmdArgs: []datadriven.CmdArg{{Key: "as", Vals: []string{org}}}}
		x.actor = x.actorOf(d)
		said := x.Exec("CREATE FUNCTION f(x int) RETURNS int LANGUAGE SQL RETURN x + length('"+org+"');"+
			"CREATE FUNCTION f(x bigint) RETURNS bigint LANGUAGE SQL RETURN -x", false)
		if strings.Contains(said, "ERROR") {
			x.t.Fatal(said)
		}
	}
}

// tablesOf creates, for each organisation, a table t, and a table u in a second schema.
func (x *Script) tablesOf(orgs ...string) {
	x.t.Helper()
	for _, org := range orgs {
		d := &datadriven.TestData{CmdArgs: []datadriven.CmdArg{{Key: "as", Vals: []string{org}}}}
		x.actor = x.actorOf(d)
		said := x.Exec("CREATE SCHEMA "+org+"_shop; CREATE TABLE t (id int PRIMARY KEY);"+
			"CREATE TABLE "+org+"_shop.u (id int PRIMARY KEY); INSERT INTO t VALUES (1)", false)
		if strings.Contains(said, "ERROR") {
			x.t.Fatal(said)
		}
	}
}

func namesOf(t *testing.T, snap *app.Snapshot, text string, path []string) *verify.Names {
	t.Helper()
	e, err := evidence.Of(snap, queryAs(t, snap, text, sql.Options{Path: path}), text)
	if err != nil {
		t.Fatal(err)
	}
	return e.Names
}

// proofs returns the proofs of the named schemas, which must be in ascending order.
func proofs(t *testing.T, snap *app.Snapshot, names ...string) (out []verify.Schema) {
	t.Helper()
	for _, name := range names {
		lo, hi := verify.SchemaRange(name)
		out = append(out, verify.Schema{Name: name, Proof: rangeProof(t, snap, lo, hi)})
	}
	return out
}

func rangeProof(t *testing.T, snap *app.Snapshot, lo, hi []byte) []byte {
	t.Helper()
	proof, err := snap.Version.ProveRange(app.CatalogUnit(), lo, hi)
	if err != nil {
		t.Fatal(err)
	}
	return proof
}
