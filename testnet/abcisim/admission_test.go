package abcisim

import (
	"fmt"
	"testing"

	"weir/app/tx"
	weirv1 "weir/proto/weir/v1"
	"weir/stream/value"
)

// The blocks of protocol version 2 accept the transactions of this file, so nodes must refuse them.

func TestLargeStatementDoesNotEscapeAdmission(t *testing.T) {
	x := NewScript(t, "version=2 orgs=(alpha, beta)")
	x.SignAs("alpha")
	x.MustExec(`CREATE TABLE secret (n int PRIMARY KEY); REVOKE SELECT ON secret FROM PUBLIC;
		CREATE MATERIALIZED VIEW v AS SELECT sum(1 / n) FROM secret; GRANT SELECT ON v TO beta`)
	x.SignAs("beta")
	x.MustExec("CREATE TABLE mine (n int)")
	padding := ""
	for i := range 32 {
		padding += fmt.Sprint(", mine a", i)
	}
	x.DeclaredWork = 200_000
	for from, want := range map[string]string{"v": "<nil>", "v_errors": "42501"} {
		raw := x.SignSQL("INSERT INTO mine SELECT 1 FROM alpha." + from + padding)
		_, err := x.App().Offer(raw)
		if x.expect(fmt.Sprint(err), want); x.codeInBlock(raw) != 0 {
			t.Errorf("%s in a block: %v", from, x.LastBlock.Txs[0].Rejected)
		}
	}
}

func TestLoadDoesNotLiftAVotedSuspension(t *testing.T) {
	x := NewScript(t, "version=2 orgs=(alpha)")
	x.SignAs("alpha")
	x.MustExec(`CREATE TABLE t (n int PRIMARY KEY); CREATE MATERIALIZED VIEW v AS TABLE t;
		CALL propose('ALTER MATERIALIZED VIEW v SUSPEND')`)
	x.expect(x.Command("stage as=alpha load=1 of=t", "SELECT 1"), "ok")
	_, err := x.App().Offer(x.SignSQL("COPY t FROM 'load:1'"))
	x.expect(fmt.Sprint(err), "by a vote")
	x.MustExec("INSERT INTO t VALUES (0)")
	if code := x.Submit(x.SignSQL("COPY t FROM 'load:1'")); code != 0 {
		t.Errorf("a load that rebuilds nothing gets code %d", code)
	}
}

func TestUnrelatedStatementDoesNotAdmitAnUnknownLabel(t *testing.T) {
	x := NewScript(t, "version=2")
	x.MustExec("CREATE TYPE mood AS ENUM ('ok'); CREATE STREAM s (m mood); CREATE TABLE t (n int)")
	op, payload, _ := x.AppendOp(x.Snapshot().Catalog.Find("s"),
		[][]value.Datum{{value.NewText("angry")}})
	x.DeclaredWork = 1000
	ops := []*weirv1.Operation{op, tx.StatementOp("INSERT INTO t VALUES (1)")}
	_, err := x.App().Offer(x.Sign(ops, payload))
	x.expect(fmt.Sprint(err), "22P02")
}
