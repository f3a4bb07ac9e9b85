package node_test

import (
	"testing"

	"github.com/jackc/pgx/v5/pgconn"

	"weir/node"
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
