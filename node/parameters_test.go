package node_test

import (
	"bytes"
	"errors"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"

	"weir/node"
	"weir/node/nodetest"
)

func TestParametersWithASequenceCanBePlanned(t *testing.T) {
	ctx, address := t.Context(), node.ServeWithoutConsensus(t, newestVersion)
	c, err := pgconn.Connect(ctx, "postgres://weir@"+address+"/weir")
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close(ctx)
	if err := c.Exec(ctx, "CREATE TABLE t (id serial, n numeric(4, 1))").Close(); err != nil {
		t.Fatal(err)
	}
	const insert = "INSERT INTO t (n) VALUES (NULL), ($1) RETURNING n"
	res := c.ExecParams(ctx, insert, [][]byte{[]byte("1.26")}, nil, nil, nil).Read()
	if res.Err != nil || string(res.Rows[1][0]) != "1.3" {
		t.Fatalf("%s, %v", res.Rows, res.Err)
	}
}

func TestBadParameterAbortsTheTransaction(t *testing.T) {
	ctx, address := t.Context(), node.ServeWithoutConsensus(t, newestVersion)
	c, err := pgconn.Connect(ctx, "postgres://weir@"+address+"/weir")
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close(ctx)
	if err := c.Exec(ctx, "BEGIN; CREATE TABLE t (n int)").Close(); err != nil {
		t.Fatal(err)
	}
	params := [][]byte{[]byte("abc")}
	res := c.ExecParams(ctx, "INSERT INTO t VALUES ($1)", params, nil, nil, nil).Read()
	if res.Err == nil || c.TxStatus() != 'E' {
		t.Fatalf("status %c after %v", c.TxStatus(), res.Err)
	}
	if done, _ := c.Exec(ctx, "COMMIT").ReadAll(); done[0].CommandTag.String() != "ROLLBACK" {
		t.Errorf("COMMIT gives %s", done[0].CommandTag)
	}
}

// Validators receive a write with literals in place of its parameters.
func TestParametersKeepTheirMeaningInWrites(t *testing.T) {
	ctx, address := t.Context(), node.ServeWithoutConsensus(t, newestVersion)
	c, err := pgconn.Connect(ctx, "postgres://weir@"+address+"/weir")
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close(ctx)
	nodetest.ExpectAll(t, c, "CREATE TABLE t (c char(4) PRIMARY KEY, s text, j json, b jsonb)", "",
		"INSERT INTO t VALUES ('a')", "")
	const inferred, json, jsons, bpchars, bpchar, varchar = 0, 114, 199, 1014, 1042, 1043
	const document = `{"b":1,  "a":2}`
	for _, test := range []struct {
		sql, value string
		oid        uint32
		want       string
	}{
		{"UPDATE t SET s = 'x' WHERE c = $1 RETURNING s", "a   ", inferred, "x"},
		{"UPDATE t SET s = $1 WHERE c = $1 RETURNING s", "a   ", varchar, "a   "},
		{"UPDATE t SET s = 'y' WHERE c = ANY ($1) RETURNING s", `{"a   "}`, inferred, "y"},
		{"SELECT s FROM t WHERE c = ANY ($1)", `{"a   "}`, inferred, "y"},
		{"UPDATE t SET j = $1, b = $1 RETURNING j", document, json, document},
		{"UPDATE t SET b = b || $1 WHERE b @> $1 RETURNING b", document, json, `{"a": 2, "b": 1}`},
		{"UPDATE t SET s = $1::text RETURNING s", `{"[ ]"}`, jsons, `{"[ ]"}`},
		{"UPDATE t SET s = $1 RETURNING s || '|'", "a   ", bpchar, "a|"},
		{"SELECT concat($1, '|', $1 || '|') FROM t WHERE s = $1", "a   ", bpchar, "a   |a|"},
		{"UPDATE t SET j = NULL WHERE s = ANY ($1) RETURNING s", `{"a   "}`, bpchars, "a"},
	} {
		res := c.ExecParams(ctx, test.sql, [][]byte{[]byte(test.value)}, []uint32{test.oid}, nil,
			nil).Read()
		if res.Err != nil || len(res.Rows) != 1 || string(res.Rows[0][0]) != test.want {
			t.Errorf("%s: %q, %v; want %q", test.sql, res.Rows, res.Err, test.want)
		}
	}
}

func TestCopyHeaderIsNotPaddedAndJSONArraysRoundTrip(t *testing.T) {
	ctx, address := t.Context(), node.ServeWithoutConsensus(t, newestVersion)
	c, err := pgconn.Connect(ctx, "postgres://weir@"+address+"/weir")
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close(ctx)
	nodetest.ExpectAll(t, c, "CREATE TABLE t (c char(4), j json[])", "",
		`INSERT INTO t VALUES ('a', '{"[ ]"}')`, "")
	var binary, text bytes.Buffer
	_, out := c.CopyTo(ctx, &binary, "COPY t TO STDOUT (FORMAT binary)")
	_, in := c.CopyFrom(ctx, &binary, "COPY t FROM STDIN (FORMAT binary)")
	_, err = c.CopyTo(ctx, &text, "COPY t TO STDOUT (HEADER)")
	want := "c\tj\n" + strings.Repeat("a   \t{\"[ ]\"}\n", 2)
	if err := errors.Join(out, in, err); err != nil || text.String() != want {
		t.Errorf("got %q, %v; want %q", &text, err, want)
	}
	invalid := c.ExecParams(ctx, "SELECT $1::json", [][]byte{[]byte("{")}, nil, []int16{1}, nil).Read()
	if invalid.Err == nil || !strings.Contains(invalid.Err.Error(), "22P02") {
		t.Errorf("invalid json in binary format: %q, %v", invalid.Rows, invalid.Err)
	}
}
