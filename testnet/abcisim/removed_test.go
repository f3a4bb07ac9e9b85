package abcisim

import (
	"bytes"
	"fmt"
	"strings"
	"testing"

	"weir/app/blind"
	"weir/app/ddl"
	"weir/app/units"
	"weir/ledger"
	"weir/protocol"
	"weir/stream/value"
)

func (x *Script) unitHas(unit ledger.Unit, text string) (found bool) {
	x.Snapshot().Version.Reader(unit).Scan(nil, nil, func(key, entry []byte) bool {
		found = bytes.Contains(key, []byte(text)) || bytes.Contains(entry, []byte(text))
		return !found
	})
	return found
}

func TestErasureRebuildsALimitedNumberOfViews(t *testing.T) {
	x := NewScript(t)
	x.MustExec("CREATE STREAM s (n int); INSERT INTO s VALUES (1)")
	var views []string
	for i := range ddl.ErasureRebuilds + 1 {
		views = append(views, fmt.Sprintf("CREATE MATERIALIZED VIEW v%d AS TABLE s", i))
	}
	x.MustExec(strings.Join(views, ";"))
	x.MustExec("ERASE FROM s WHERE weir_offset = 0")
	if got := x.status(); strings.Count(got, "ERASED") != 1 {
		t.Errorf("all views but one must be rebuilt:\n%s", got)
	}
}

func TestDropColumnClearsATableAndItsHistory(t *testing.T) {
	testDropColumn(SingleNode(t, "version=4"), true)
	testDropColumn(NewScript(t), false)
}

func testDropColumn(x *Script, kept bool) {
	t := x.t
	x.MustExec(`CREATE TABLE plain (id int, secret text);
		CREATE TABLE h (id int PRIMARY KEY, n int, secret text) WITH (history = true);
		CREATE INDEX by_n ON h (n); CREATE MATERIALIZED VIEW v AS SELECT id, n FROM h_history;
		INSERT INTO plain VALUES (1, 'gout'); INSERT INTO h VALUES (1, 1, 'gout');
		UPDATE h SET n = 2; ALTER TABLE plain DROP secret; ALTER TABLE h DROP secret`)
	cat := x.Snapshot().Catalog
	for _, name := range []string{"plain", "h", "h_history"} {
		if def := cat.Lookup(name); def.KeepsDropped() != kept ||
			x.unitHas(units.RowsOf(def), "gout") != kept {
			t.Errorf("%s must keep the dropped value: %v", name, kept)
		}
	}
	if !kept && x.unitHas(units.Index(cat.LookupIndex("by_n").ID), "gout") {
		t.Error("the index keeps the dropped value")
	}
	if got := x.Query("SELECT n FROM h_history ORDER BY n"); got != "  1\n  2\n" {
		t.Errorf("the versions are\n%s", got)
	}
}

func TestDropColumnClearsALimitedHistory(t *testing.T) {
	x := NewScript(t)
	x.SkipChecks = true
	x.MustExec(fmt.Sprintf(`CREATE TABLE h (id int PRIMARY KEY, a int, b int) WITH (history = true);
		INSERT INTO h SELECT i, 1, 1 FROM generate_series(1, %d) i; ALTER TABLE h DROP a`,
		ddl.ClearedVersions/2))
	keeps := func() bool { return x.Snapshot().Catalog.Lookup("h_history").KeepsDropped() }
	if keeps() {
		t.Error("a history at the limit was not cleared")
	}
	if x.MustExec("UPDATE h SET b = 2 WHERE id = 1; ALTER TABLE h DROP b"); !keeps() {
		t.Error("a history above the limit counts as cleared")
	}
}

func TestBlindedTreeForgetsACustomerWithoutRows(t *testing.T) {
	for version, kept := range map[uint32]bool{4: true, protocol.Newest: false} {
		x := SingleNode(t, fmt.Sprint("version=", version))
		x.MustExec(`CREATE TABLE bills (who text, n int, PRIMARY KEY (who, n));
			CREATE POLICY own ON bills USING (who = current_subject());
			ALTER TABLE bills ENABLE ROW LEVEL SECURITY; ALTER TABLE bills SET (blinded = true);
			INSERT INTO bills VALUES ('a/ann', 1), ('a/ann', 2), ('a/bob', 1), ('a/bob', 2);
			DELETE FROM bills WHERE who = 'a/ann' OR n = 1`)
		def := x.Snapshot().Catalog.Lookup("bills")
		if got := x.unitHas(units.Blinded(def), "a/ann"); got != kept {
			t.Errorf("version %d: the subject is in the tree: %v", version, got)
		}
		bob := blind.Group(value.NewText("a/bob"))
		if _, err := x.Snapshot().ProveBlinded(def, bob, append(bytes.Clone(bob), 0xff)); err != nil {
			t.Errorf("version %d: %v", version, err)
		}
	}
}
