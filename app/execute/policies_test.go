package execute_test

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"strings"
	"testing"

	"weir/app/blind"
	"weir/app/replicated"
	"weir/app/tx"
	"weir/app/units"
	"weir/ledger/proof"
	weirv1 "weir/proto/weir/v1"
	"weir/protocol"
	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/row"
	"weir/stream/value"
	"weir/testnet/abcisim"
)

func expectText(t *testing.T, got, want string) {
	t.Helper()
	if !strings.Contains(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestPoliciesNeedVersion3(t *testing.T) {
	x := abcisim.SingleNode(t, "version=2")
	x.MustExec("CREATE TABLE t (id int PRIMARY KEY)")
	for _, text := range []string{"CREATE POLICY p ON t", "ALTER TABLE t ENABLE ROW LEVEL SECURITY"} {
		expectText(t, x.Exec(text, false), "0A000")
	}
}

func TestPoliciesApplyToSignedBatches(t *testing.T) {
	x := abcisim.SingleNode(t)
	x.MustExec(`CREATE TABLE t (id int PRIMARY KEY, v int); INSERT INTO t VALUES (1, 1), (2, -2);
		GRANT ALL ON t TO fleet; CREATE POLICY p ON t USING (v > 0);
		ALTER TABLE t ENABLE ROW LEVEL SECURITY`)
	x.AsFleet = true
	spec := tx.Spec{Relation: x.RelationID("t"), SchemaVersion: 1, Writer: "w0", FirstSeq: 1, Rows: 1}
	for _, c := range []struct {
		op      row.Op
		id, v   int32
		allowed bool
	}{
		{row.OpInsert, 3, -3, false},
		{row.OpUpsert, 2, 2, false},
		{row.OpUpsert, 1, -1, false},
		{row.OpInsert, 3, 3, true},
		{row.OpUpsert, 3, 30, true},
		{row.OpDelete, 2, 2, true}, // but it finds no row
		{row.OpDelete, 1, 0, true},
	} {
		rows := batch.FromRows([]value.Type{value.Of(value.Int4), value.Of(value.Int4)},
			[][]value.Datum{{value.NewInt4(c.id), value.NewInt4(c.v)}}, nil)
		spec.Payload = row.EncodeChanges([]row.Op{c.op}, rows.Cols, 1)
		if got := x.Send([]*weirv1.Operation{tx.ChangeOp(spec)}, spec.Payload); !c.allowed {
			expectText(t, got, "violates row-level security")
			continue
		}
		spec.FirstSeq, spec.Previous = spec.FirstSeq+1, sha256.Sum256(spec.Payload)
	}
	expectText(t, x.Query("SELECT array_agg(v ORDER BY id) FROM t"), "{-2,30}")
}

// provenRows returns the number of rows that the blinded tree proves for a key, or -1 if it cannot
// prove them yet. It fails the test if they are not the relation's rows.
func provenRows(x *abcisim.Script, name, key string) int {
	t, snap := x.T(), x.Snapshot()
	t.Helper()
	def, lo := snap.Catalog.Lookup(name), blind.Group(value.NewText(key))
	hi := append(bytes.Clone(lo), 0xff)
	b, err := snap.ProveBlinded(def, lo, hi)
	if rej := tx.AsReject(err); rej != nil && rej.SQLState == "55000" {
		return -1
	}
	var want []proof.Entry
	snap.Version.Reader(units.RowsOf(def)).Scan(lo, hi, func(key, entry []byte) bool {
		want = append(want, proof.Entry{Key: key, Value: entry})
		return true
	})
	r, _ := blind.DecodeRange(def, b)
	got, invalid := r.Verify(snap.Version.Tree(units.Blinded(def)).Root(), lo, hi)
	if err != nil || invalid != nil || fmt.Sprint(got) != fmt.Sprint(want) {
		t.Fatalf("%s of %s: %v, want %v: %v, %v", key, name, got, want, err, invalid)
	}
	return len(got)
}

// The second node restarts before each command, and must reach the same app hash.
func TestBlindedTreesFollowTheirRelations(t *testing.T) {
	x := abcisim.Restarting(t, protocol.Newest, "orgs=(alpha)", "backfill_rows=16")
	run := func(text string) {
		t.Helper()
		if got := x.Command("exec as=alpha", text); x.LastBlock.Txs[0].Rejected != nil {
			t.Fatalf("%s: %s", text, got)
		}
	}
	await := func(name, key string, want int) {
		t.Helper()
		for i := 0; i < 30 && provenRows(x, name, key) != want; i++ {
			x.Command("blocks", "")
		}
		if got := provenRows(x, name, key); got != want {
			t.Fatalf("%s has %d rows of %s, want %d", name, got, key, want)
		}
	}
	secret := func() blind.Secret {
		secrets := x.Snapshot().Version.Reader(units.System(units.KindSecrets))
		return replicated.SecretOf(secrets, x.Snapshot().Catalog.Lookup("t"))
	}
	const fill = "INSERT INTO t SELECT w, g, 0 " +
		"FROM unnest('{ann,ben}'::text[]) w, generate_series(1, 20) g"
	run("CREATE ROLE ann; CREATE TABLE t (who text, id int, v int, PRIMARY KEY (who, id));" + fill)
	run("ALTER TABLE t SET (blinded)")
	await("t", "ann", -1)
	run("DELETE FROM t WHERE id IN (1, 20); UPDATE t SET v = 1") // on both sides of the cursor
	await("t", "ann", 18)
	await("t", "ben", -1)
	run("CREATE ROLE ben; CREATE POLICY p ON t USING (who = 'a constant')")
	await("t", "ben", 18)
	await("t", "a constant", 0)
	x.Command("exec as=alpha atomic", // more than the budget of one block can fence
		"CREATE ROLE a; CREATE ROLE b; CREATE ROLE c; CREATE ROLE d; CREATE ROLE e")
	await("t", "e", 0)

	run("CREATE MATERIALIZED VIEW m AS SELECT who, id FROM t; ALTER TABLE m SET (blinded)")
	await("m", "ann", 18)
	run("CREATE OR REPLACE MATERIALIZED VIEW m AS SELECT who, id FROM t WHERE id < 5")
	await("m", "ann", 3)
	run("TRUNCATE t")
	await("t", "ann", 0)
	await("m", "ann", 0)
	run("ALTER MATERIALIZED VIEW m SUSPEND;" + fill + "; ALTER MATERIALIZED VIEW m RESUME")
	await("m", "ann", 4)
	old := secret()
	run("ALTER TABLE t ALTER v TYPE text; ALTER TABLE t SET (blinded)")
	if await("t", "ann", 20); secret() == old {
		t.Error("the secret has not changed")
	}
	run("DROP MATERIALIZED VIEW m")
	expectText(t, x.Command("exec as=alpha", "ALTER TABLE t DROP id"), "0A000")
	run("ALTER TABLE t RESET (blinded)")
	for _, u := range x.Snapshot().Version.Units() {
		if u.Unit.Kind() == units.KindBlinded || secret() != (blind.Secret{}) {
			t.Fatalf("unit %x or the secret remains", u.Unit)
		}
	}
}

// A log leaf would publish the signature from which the secret derives.
func TestBlindingExcludesBatches(t *testing.T) {
	x := abcisim.SingleNode(t)
	x.MustExec("CREATE TABLE t (id int PRIMARY KEY); CREATE STREAM s (id int)")
	op, payload, _ := x.AppendOp(x.Snapshot().Catalog.Lookup("s"), [][]value.Datum{{value.NewInt4(1)}})
	ops := []*weirv1.Operation{op, tx.StatementAlong("ALTER TABLE t SET (blinded)", nil)}
	x.DeclaredWork = 10_000
	expectText(t, x.Send(ops, payload), "25001")
	expectText(t, x.Exec("ALTER TABLE s SET (blinded)", false), "cannot be blinded")
}

func TestLimitsOfRowSecurity(t *testing.T) {
	x := abcisim.SingleNode(t, "orgs=(alpha)")
	x.SignAs("alpha")
	repeat := func(n int, format string) (out string) {
		for i := range n {
			out += fmt.Sprintf(format, i)
		}
		return out
	}
	x.MustExec("CREATE TABLE t (id int PRIMARY KEY)")
	x.Exec(repeat(catalog.MaxPolicyRoles, "CREATE ROLE r%d;"), true)
	for _, c := range []struct {
		limit          int
		prefix, format string
	}{
		{catalog.MaxPolicies, "", "CREATE POLICY p%d ON t;"},
		{catalog.MaxPolicyRoles - 1, "ALTER POLICY p0 ON t TO alpha", ", r%d"},
		{blind.MaxRelations, "", "CREATE TABLE b%d(a int PRIMARY KEY); ALTER TABLE b%[1]d SET(blinded);"},
	} {
		expectText(t, x.Exec(c.prefix+repeat(c.limit+1, c.format), true), "at most 64")
		if got := x.Exec(c.prefix+repeat(c.limit, c.format), true); x.LastBlock.Txs[0].Rejected != nil {
			t.Errorf("%s: %s", c.format, got)
		}
	}
}
