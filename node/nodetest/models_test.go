package nodetest_test

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"io"
	"os"
	"strings"
	"testing"

	"weir/client"
	"weir/client/api"
	"weir/client/modelimport"
	"weir/client/verdict"
	"weir/client/verify"
	"weir/protocol"
	"weir/stream/blob"
)

func modelFixture(t *testing.T, name string) []byte {
	t.Helper()
	packed, err := os.ReadFile("../../client/modelimport/testdata/" + name + ".gz")
	if err != nil {
		t.Fatal(err)
	}
	r, err := gzip.NewReader(bytes.NewReader(packed))
	if err != nil {
		t.Fatal(err)
	}
	content, err := io.ReadAll(r)
	if err != nil {
		t.Fatal(err)
	}
	return content
}

// importModel creates a model from a fixture, and returns its bytes.
func (n *viewNet) importModel(name string) []byte {
	n.t.Helper()
	m, _, err := modelimport.Import(modelFixture(n.t, name))
	if err != nil {
		n.t.Fatal(err)
	}
	hash, statements := client.UploadStatements(m.Bytes())
	n.run(append(statements, fmt.Sprintf("CREATE MODEL %s FROM '%s'", name, hash))...)
	return m.Bytes()
}

// The fixture has LightGBM's own predictions and contributions, for rows with categories and NULLs.
func TestViewAgreesWithLightGBM(t *testing.T) {
	const name, inputs = "lightgbm_categories", "a, b, c, d, e, f, g, h"
	n := startViewNet(t, protocol.Newest)
	n.importModel(name)
	n.run(`CREATE TABLE rows (a float8, b float8, c text, d int, e float8, f float8, g float8,
			h float8, want float8, why_a float8, w2 text, w3 text, w4 text, w5 text, w6 text, w7 text,
			w8 text, base float8)`,
		"CREATE MATERIALIZED VIEW scored AS SELECT *, predict("+name+", "+inputs+") AS got, "+
			"predict_why("+name+", "+inputs+") AS why FROM rows")
	tag, err := n.conn.CopyFrom(t.Context(), bytes.NewReader(modelFixture(t, name+".csv")),
		"COPY rows FROM STDIN (FORMAT csv, HEADER)")
	if err != nil {
		t.Fatal(err)
	}
	n.expect(`SELECT count(*), bool_or(c IS NULL) FROM scored WHERE abs(got / want - 1) < 1e-12
		AND abs((why ->> 'a')::float8 - why_a) < 1e-12
		AND abs((why ->> '(base)')::float8 - base) < 1e-12`,
		fmt.Sprint(tag.RowsAffected(), "|t"))
}

func TestProofNamesItsModel(t *testing.T) {
	n := startViewNet(t, protocol.Newest)
	own, other := blob.New(n.importModel("xgboost_binary")), blob.New(n.importModel("xgboost_dart"))
	score := "predict(xgboost_binary" + strings.Repeat(", x", 8) + ") AS score"
	n.run("CREATE TABLE t (x int PRIMARY KEY); INSERT INTO t VALUES (1)",
		"CREATE MATERIALIZED VIEW scores AS SELECT x, "+score+" FROM t",
		"CREATE MATERIALIZED VIEW worst AS SELECT max(score) FROM scores")

	v, _ := n.proven("TABLE worst")
	want := verdict.Model{Version: own.Hash().String(), View: "scores"}
	if len(v.Models) != 1 || v.Models[0] != want {
		t.Errorf("a view above the model names %v", v.Models)
	}
	if v.RequireModels([]string{want.Version}) != nil ||
		v.RequireModels([]string{other.Hash().String()}) == nil ||
		v.RequireModels([]string{want.Version, other.Hash().String()}) == nil {
		t.Error("RequireModels must accept exactly the proof's models")
	}

	why, err := n.web.Why(t.Context(), "TABLE worst", api.WhyOptions{Proof: true})
	if err != nil {
		t.Fatal(err)
	}
	if v, err = verdict.VerifyWithRoot(why.Proof, n.Root(t), verify.Options{}); err != nil {
		t.Fatal(err)
	}
	if want.Recomputed = true; len(v.Models) != 1 || v.Models[0] != want {
		t.Errorf("the lineage names %v", v.Models)
	}

	v, file := n.proven("SELECT " + score + " FROM t")
	if *v.Answer.Rows[0][0] != n.run("TABLE worst") || !v.Models[0].Recomputed {
		t.Errorf("the verifier has computed %s with %v", *v.Answer.Rows[0][0], v.Models)
	}
	for name, forge := range map[string]func(*verify.Evidence){
		"no model":      func(e *verify.Evidence) { e.Blobs = nil },
		"another model": func(e *verify.Evidence) { e.Blobs = []*blob.Blob{other} },
		"another model and plan": func(e *verify.Evidence) {
			from, to := own.Hash(), other.Hash()
			e.Blobs, e.Plan = []*blob.Blob{other}, bytes.ReplaceAll(e.Plan, from[:], to[:])
		},
	} {
		e, err := verify.Decode(file)
		if err != nil {
			t.Fatal(err)
		}
		forge(e)
		forged, err := verify.Build(e)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := verdict.VerifyWithRoot(forged, n.Root(t), verify.Options{}); err == nil {
			t.Errorf("a proof with %s was accepted", name)
		}
	}
}

func TestSessionTrainsModel(t *testing.T) {
	n := startViewNet(t, protocol.Newest)
	n.run("BEGIN; CREATE TABLE t AS SELECT g AS x, 2 * g + 1 AS y FROM generate_series(1, 9) g",
		"CREATE MODEL m WITH (kind = 'linear', label = 'y') AS SELECT * FROM t WHERE x < 6", "COMMIT",
		"CREATE MODEL broken WITH (kind = 'kmeans') AS SELECT 'Infinity'::float8 AS x")
	n.await("SELECT name, state, inputs, rows, height > 0, definition LIKE '%x < 6', "+
		"error LIKE '%infinite%' FROM weir_models", "broken|failed|{x}|1|t|f|t;m|ready|{x}|5|t|t|")
	n.expect("SELECT round(predict(m, 100))", "201")
	// The second row would fail if the model ran on it.
	n.expect("SELECT round(predict(m, array_fill(1, ARRAY[x]))) FROM t ORDER BY x LIMIT 1", "3")
	n.expect("SELECT count(*) FROM pg_proc WHERE proname = 'm'", "0")

	height := n.run("SELECT height FROM weir_models WHERE name = 'broken'")
	n.run("DROP MODEL m")
	n.expect("SELECT round(predict(m, 100)) AS OF HEIGHT "+height, "201")
}
