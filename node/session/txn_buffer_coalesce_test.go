package session

import (
	"bytes"
	"fmt"
	"testing"

	"weir/app/tx"
	"weir/stream/catalog"
	"weir/stream/engine"
	"weir/stream/plan"
	"weir/stream/sql"
	"weir/stream/streamtest/machine"
	"weir/stream/value"
)

// bindInsert binds one INSERT.
func bindInsert(t *testing.T, cat *catalog.Catalog, text string) *sql.Insert {
	t.Helper()
	raws, err := sql.Parse(text)
	if err != nil {
		t.Fatalf("%s: %v", text, err)
	}
	st, err := sql.Bind(raws[0], cat, sql.Options{Role: "r"})
	if err != nil {
		t.Fatalf("%s: %v", text, err)
	}
	return st.(*sql.Insert)
}

// TestManyInsertsAreOneStatement checks that the inserts of a driver's batch are coalesced into one
// statement with the same rows, for any values.
func TestManyInsertsAreOneStatement(t *testing.T) {
	m := machine.New(engine.Limits{})
	err := m.Exec(`CREATE TABLE "T a" (id bigint PRIMARY KEY, "s'x" text, n numeric(10,2), f float8,
		d date, at timestamptz, b bytea, j jsonb, l int[], o boolean, i interval, r real,
		c varchar(9) DEFAULT 'none')`)
	if err != nil {
		t.Fatal(err)
	}
	columns := `INSERT INTO "T a" (id, "s'x", n, f, d, at, b, j, l, o, i, r) VALUES `
	list := []string{
		`(1, 'it''s', 1.5, 0.1, '2026-12-20', '2026-12-20 10:00+02', '\x00ff',
		  '{"a": [1, "\\n"]}', '{1,NULL}', true, '1 day -2 hours', 1e-40)`,
		`(2, '\n', -0.01, 'NaN', '0044-03-15 BC', '1999-12-31 23:59:59.999999',
		  '', 'null', '{}', false, '-1 mons', '-Infinity')`,
		`(-3, NULL, NULL, 1e300, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
		  (4, '', 0, -0.0, '1600-02-29', '1970-01-01', 'a', '"x"', '{7}', 't', '0', 3)`,
	}
	q := txnBuffer{Limits: tx.DefaultLimits()}
	var want []byte
	for _, l := range list {
		st := bindInsert(t, m.Cat, columns+l)
		want = append(want, plan.Encode(st.Source)...)
		err := q.Add(bufferedStatement{Text: columns + l, Insert: asSimpleInsert(st, m.Cat)})
		if err != nil {
			t.Fatal(err)
		}
	}
	texts, at := q.Coalesce()
	if len(texts) != 1 || fmt.Sprint(at) != "[-1 -1 -1]" {
		t.Fatalf("%d statements, %v: %v", len(texts), at, texts)
	}
	all := bindInsert(t, m.Cat, texts[0].Text).Source.(*plan.Values)
	var got []byte
	for _, part := range [][][]value.Datum{all.Rows[:1], all.Rows[1:2], all.Rows[2:]} {
		got = append(got, plan.Encode(&plan.Values{Fields: all.Fields, Rows: part})...)
	}
	if !bytes.Equal(got, want) {
		t.Errorf("%s\ngives %x, want %x", texts[0].Text, got, want)
	}
}

// TestStatementsThatAreNotCoalesced checks that statements other than simple inserts are sent
// unchanged, and that a coalesced statement stays within the size limit.
func TestStatementsThatAreNotCoalesced(t *testing.T) {
	m := machine.New(engine.Limits{})
	err := m.Exec(`CREATE TABLE t (id bigint PRIMARY KEY, v text);
		CREATE TABLE u (id bigint PRIMARY KEY)`)
	if err != nil {
		t.Fatal(err)
	}
	q := txnBuffer{Limits: tx.DefaultLimits()}
	for _, text := range []string{
		"INSERT INTO t VALUES (1, 'a')",
		"INSERT INTO t VALUES (2, 'b')",
		"INSERT INTO t VALUES (2, 'b') ON CONFLICT DO NOTHING",
		"INSERT INTO t VALUES (3, 'c') RETURNING id",
		"INSERT INTO u VALUES (3)",
		"INSERT INTO t SELECT id, 'x' FROM u",
		"INSERT INTO t VALUES (4, now()::text)",
		"INSERT INTO t VALUES (5, 'e')",
		"INSERT INTO t (v, id) VALUES ('f', 6)",
	} {
		plain := asSimpleInsert(bindInsert(t, m.Cat, text), m.Cat)
		if err := q.Add(bufferedStatement{Text: text, Insert: plain}); err != nil {
			t.Fatal(err)
		}
	}
	texts, at := q.Coalesce()
	if got := fmt.Sprint(len(texts), at); got != "7 [-1 -1 1 2 3 4 5 -1 -1]" {
		t.Errorf("%s: %v", got, texts)
	}

	q = txnBuffer{Limits: tx.DefaultLimits()}
	q.Limits.SQLBytes = len(`INSERT INTO t (id, v) VALUES ('1', 'a'), ('2', 'b')`)
	for _, text := range []string{
		"INSERT INTO t VALUES (1, 'a')", "INSERT INTO t VALUES (2, 'b')",
		"INSERT INTO t VALUES (3, 'c')", "INSERT INTO t VALUES (4, 'd4')",
	} {
		plain := asSimpleInsert(bindInsert(t, m.Cat, text), m.Cat)
		if err := q.Add(bufferedStatement{Text: text, Insert: plain}); err != nil {
			t.Fatal(err)
		}
	}
	if texts, at := q.Coalesce(); fmt.Sprint(len(texts), at) != "3 [-1 -1 1 2]" {
		t.Errorf("%v: %v", at, texts)
	}
}
