package node_test

import (
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
	"testing"

	"weir/node/nodetest"
)

func TestChangefeedDoesNotKeepReplacedFunction(t *testing.T) {
	c := nodetest.Connect(t, newNetwork(t).url()+"?statement_timeout=1min")
	define := func(name, body string) string {
		return "CREATE OR REPLACE FUNCTION " + name + "(n int) RETURNS bool LANGUAGE sql RETURN " + body
	}
	runEach(t, c, "CREATE TABLE t (n int)", define("f", "n > 0"), define("g", "f(n)"),
		define("h", "n > 0"), "CREATE VIEW v AS SELECT f(n) FROM t",
		"DECLARE direct CURSOR FOR SUBSCRIBE (SELECT f(n) FROM t)",
		"DECLARE nested CURSOR FOR SUBSCRIBE (SELECT g(n) FROM t)",
		"DECLARE other CURSOR FOR SUBSCRIBE (SELECT h(n) FROM t)",
		"DECLARE viewed CURSOR FOR SUBSCRIBE v",
		define("f", "n > 1"), "INSERT INTO t VALUES (1)")
	nodetest.ExpectAll(t, c, "FETCH direct", "55000", "FETCH nested", "55000", "FETCH viewed", "55000",
		"FETCH other", "")
}

func TestChangesOverHTTPUseStatementSettings(t *testing.T) {
	n := newNetwork(t)
	runEach(t, nodetest.Connect(t, n.url()), "CREATE TABLE t AS SELECT to_timestamp(0)")
	resp, err := http.Get(fmt.Sprintf("http://%s/v1/changes?snapshot=1&query=%s&after=%d&upto=%[3]d",
		n.http, url.QueryEscape("SET STATEMENT timezone = 'Asia/Tokyo' FOR TABLE t"), n.height(t)))
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()
	if got, err := io.ReadAll(resp.Body); !strings.Contains(string(got), "09:00:00+09") {
		t.Errorf("%s, %v", got, err)
	}
}
