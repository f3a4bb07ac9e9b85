package node_test

import (
	"fmt"
	"io"
	"strings"
	"testing"
	"time"

	"weir/node/nodetest"
)

func TestLongSeriesOfInsertsKeepsItsSequenceValues(t *testing.T) {
	c := nodetest.Connect(t, newNetwork(t).url())
	runEach(t, c, "CREATE TABLE parent (id serial PRIMARY KEY, v text)", "CREATE TABLE child (p int)",
		"BEGIN", "INSERT INTO parent DEFAULT VALUES RETURNING id",
		"INSERT INTO child VALUES (currval('parent_id_seq'))")
	for range 20 {
		runEach(t, c, "INSERT INTO parent (v) VALUES ('"+strings.Repeat("x", 100_000)+"')")
	}
	nodetest.ExpectAll(t, c, "COMMIT", "", "TABLE child", "1", "SELECT max(id) FROM parent", "21")
}

func TestLocallyEvaluatedInsertKeepsColumnsAndTypes(t *testing.T) {
	c := nodetest.Connect(t, newNetwork(t).url())
	runEach(t, c, "CREATE TYPE e AS ENUM ('a')", "CREATE TABLE t (s text, gone int, a int, b int)",
		"ALTER TABLE t DROP gone",
		"CREATE TEMP TABLE source AS SELECT repeat(md5(g::text), 3000) s, g, ARRAY['a'::e] list "+
			"FROM generate_series(1, 60) g",
		"INSERT INTO t SELECT s, g, -g FROM source", "CREATE TABLE u AS TABLE source")
	nodetest.ExpectAll(t, c, "SELECT count(*) FROM t WHERE a = -b", "60",
		"INSERT INTO u (list) VALUES ('{b}')", "22P02")
}

func TestCopyMayReferToItsLaterRows(t *testing.T) {
	c := nodetest.Connect(t, newNetwork(t).url())
	runEach(t, c, "CREATE TABLE t (id int PRIMARY KEY, parent int REFERENCES t, v text)")
	for _, parent := range []int{3, 2} {
		data := fmt.Sprintf("1\t%d\t%[2]s\n2\t2\t%[2]s\n", parent, strings.Repeat("x", 40_000))
		_, err := c.CopyFrom(t.Context(), strings.NewReader(data), "COPY t FROM STDIN")
		if (err == nil) != (parent == 2) {
			t.Errorf("with parent %d: %v", parent, err)
		}
	}
	nodetest.ExpectAll(t, c, "SELECT count(*) FROM t", "2")
}

func TestCopyIntoUncommittedStreamFailsAtOnce(t *testing.T) {
	c := nodetest.Connect(t, newNetwork(t).url())
	runEach(t, c, "BEGIN", "CREATE STREAM s (n int)")
	_, err := c.CopyFrom(t.Context(), strings.NewReader("1\n"), "COPY s FROM STDIN")
	if !strings.Contains(fmt.Sprint(err), "55000") {
		t.Error(err)
	}
}

func TestCopyBehavesLikeOneStatement(t *testing.T) {
	c := nodetest.Connect(t, newNetwork(t).url())
	copyRows := func(text, data string) error {
		_, err := c.CopyFrom(t.Context(), strings.NewReader(data), text)
		return err
	}
	long := strings.Repeat("x", 40_000) + "\n"
	runEach(t, c, "CREATE TABLE t (id serial PRIMARY KEY, parent int REFERENCES t, v text)")
	if err := copyRows("COPY t (v) FROM STDIN", strings.Repeat(long, 5)); err != nil {
		t.Fatal(err)
	}
	nodetest.ExpectAll(t, c, "SELECT lastval()", "5", "BEGIN", "")
	if err := copyRows("COPY t FROM STDIN", "6\t7\t"+long+"7\t6\t"+long); err != nil {
		t.Fatal("a row that refers to a later one: ", err)
	}
	runEach(t, c, "COMMIT", "SET statement_timeout = 20")
	slow, w := io.Pipe()
	time.AfterFunc(300*time.Millisecond, func() { _ = w.Close() })
	_, err := c.CopyFrom(t.Context(), slow, "COPY t FROM STDIN")
	if !strings.Contains(fmt.Sprint(err), "57014") {
		t.Error("after statement_timeout: ", err)
	}
}
