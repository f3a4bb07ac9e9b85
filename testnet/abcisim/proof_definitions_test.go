package abcisim

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"weir/app"
	"weir/client/verdict"
	"weir/client/verify"
	"weir/client/verify/comet"
	"weir/node/evidence"
	"weir/protocol"
	"weir/stream/catalog"
	"weir/stream/plan"
	"weir/stream/sql"
)

// bindAlone binds a text as a verifier does if def is the only definition in the file.
func bindAlone(t *testing.T, text string, def catalog.Relation) *sql.Select {
	t.Helper()
	def.Inputs, def.Uses, def.Of = nil, nil, 0
	cat, err := catalog.LoadSchemas(nil, []*catalog.Relation{&def}, nil, nil, def.ID+1)
	if err != nil {
		t.Fatal(err)
	}
	q, err := sql.Query(text, cat, sql.Options{})
	if err != nil {
		t.Fatal(err)
	}
	return q
}

func expectRefusedProof(t *testing.T, snap *app.Snapshot, e *verify.Evidence, reason string) {
	t.Helper()
	s := newSigner()
	e.ChainID, e.Chain.Final = "sim", s.sign(snap)
	file, err := verify.Build(e)
	if err == nil {
		_, err = verdict.VerifyWithRoot(file, s.root(), verify.Options{})
	}
	if !strings.Contains(fmt.Sprint(err), reason) {
		t.Errorf("%s: %v, want %q", e.SQL, err, reason)
	}
}

func TestProofCannotOrderAnEnumAsText(t *testing.T) {
	x := Restarting(t, protocol.Newest)
	x.Block(nil)
	x.MustExec(`CREATE TYPE level AS ENUM ('low', 'high');
		CREATE TABLE t (id int PRIMARY KEY, l level); INSERT INTO t VALUES (1, 'low'), (2, 'high')`)
	const text = "SELECT id FROM t ORDER BY l LIMIT 1"
	x.Query(text) // with an honest proof
	snap := x.Snapshot()
	e, err := evidence.Of(snap, bindAlone(t, text, *snap.Catalog.Lookup("t")), text)
	if err != nil {
		t.Fatal(err)
	}
	expectRefusedProof(t, snap, e, "enum")
}

func TestProofCannotShowTheErrorsOfASuccessor(t *testing.T) {
	x := Restarting(t, protocol.Newest, "backfill_rows=10")
	x.Block(nil)
	x.MustExec(`CREATE TABLE t (n int); CREATE MATERIALIZED VIEW v AS SELECT 1 / n AS n FROM t;
		INSERT INTO t SELECT generate_series(0, 99); CREATE OR REPLACE MATERIALIZED VIEW v AS TABLE t`)
	const text = "SELECT count(*) FROM v_errors"
	snap := x.Snapshot()
	e, err := evidence.Of(snap, queryAs(t, snap, text, x.reading()), text)
	if err != nil {
		t.Fatal(err)
	}
	next := snap.Catalog.ByID(catalog.SuccessorOf(x.RelationID("v_errors")))
	e.Plan, e.Relations[0].ID = plan.EncodeAs(e.PlanCodec, bindAlone(t, text, *next).Plan), next.ID
	var errs [3]error
	lo, hi := verify.CatalogRange(next.ID)
	e.Relations[0].Catalog, errs[0] = snap.Version.ProveRange(app.CatalogUnit(), lo, hi)
	e.Units, errs[1] = snap.Version.ProveUnits(app.CatalogUnit(), app.RowsUnitOf(next))
	e.Ranges[0], errs[2] = snap.Version.ProveRange(app.RowsUnitOf(next), nil, nil)
	if err := errors.Join(errs[:]...); err != nil {
		t.Fatal(err)
	}
	expectRefusedProof(t, snap, e, "replacement")
}

func TestProofCannotShowTheErrorsOfASuspendedView(t *testing.T) {
	x := WithViews(t)
	const text = "SELECT count(*) FROM w_errors"
	x.Query(text) // with an honest proof
	x.MustExec("ALTER MATERIALIZED VIEW w SUSPEND")
	snap := x.Snapshot()
	q, def := queryAs(t, snap, text, x.reading()), snap.Catalog.Lookup("w_errors")
	if _, err := evidence.Of(snap, q, text); err == nil {
		t.Error("the node has proven it")
	}
	e, err := evidence.Of(snap, queryAs(t, snap, "SELECT count(*) FROM t", x.reading()), text)
	must := func(b []byte, failed error) []byte {
		if err := errors.Join(err, failed); err != nil {
			t.Fatal(err)
		}
		return b
	}
	proven := func(id uint32) []verify.Relation {
		lo, hi := verify.CatalogRange(id)
		leaves := must(snap.Version.ProveRange(app.CatalogUnit(), lo, hi))
		return []verify.Relation{{ID: id, Catalog: leaves}}
	}
	e.Relations, e.Plan = proven(def.ID), plan.EncodeAs(e.PlanCodec, q.Plan)
	e.Units = must(snap.Version.ProveUnits(app.CatalogUnit(), app.RowsUnitOf(def)))
	e.Ranges[0] = must(snap.Version.ProveRange(app.RowsUnitOf(def), nil, nil))
	expectRefusedProof(t, snap, e, "was live")
	e.Below = proven(def.Of)
	expectRefusedProof(t, snap, e, "was live")
}

func TestRenewedProofCannotNameAnotherChain(t *testing.T) {
	x := SingleNode(t)
	e, err := evidence.Of(x.Snapshot(), queryAs(t, x.Snapshot(), "SELECT 1", x.reading()), "SELECT 1")
	if err != nil {
		t.Fatal(err)
	}
	e.Chain.Final = newSigner().sign(x.Snapshot())
	own := e.Chain.Final.Header
	e.Old, e.ChainID, e.Chain.Final.Header.ChainID = &verify.Old{Header: own}, "other", "other"
	file, err := verify.Build(e)
	if err == nil {
		_, err = verify.Verify(file, comet.Root{Height: own.Height, Hash: own.Hash()}, verify.Options{})
	}
	if !strings.Contains(fmt.Sprint(err), "its header is from") {
		t.Errorf("got %v", err)
	}
}
