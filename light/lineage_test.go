package light

import (
	"bytes"
	"encoding/json"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"reflect"
	"testing"

	"github.com/jackc/pgx/v5"

	"weir/client"
	"weir/client/api"
)

// A full node, its sessions and a light node show the same lineage. The light node ignores the rows
// that a node claims, and shows those of its proof.
func TestLineage(t *testing.T) {
	w := newWorld(t)
	w.run(t, "CREATE STREAM s (k int, n int)",
		"CREATE MATERIALIZED VIEW sums AS SELECT k, sum(n) AS n FROM s GROUP BY k",
		"INSERT INTO s VALUES (1, 10), (2, 20), (1, 30)")
	full, err := client.New(w.url)
	if err != nil {
		t.Fatal(err)
	}
	want, err := full.Why(t.Context(), "SELECT * FROM sums WHERE k = 1", api.WhyOptions{})
	if err != nil || len(want.Rows) != 3 || !bytes.Equal(want.Rows[2].SigningKey, w.gateway[32:]) {
		t.Fatalf("%+v, %v", want, err)
	}
	checkExplainRow(t, w, want)

	target, _ := url.Parse(w.url)
	honest := &httputil.ReverseProxy{
		Rewrite:  func(r *httputil.ProxyRequest) { r.SetURL(target) },
		ErrorLog: log.New(io.Discard, "", 0),
	}
	liar := httptest.NewServer(http.HandlerFunc(func(out http.ResponseWriter, r *http.Request) {
		var q api.Query
		if r.URL.Path != api.PathWhy || json.NewDecoder(r.Body).Decode(&q) != nil {
			honest.ServeHTTP(out, r)
			return
		}
		l, err := full.Why(api.WithSearchPath(r.Context(), api.ParseSearchPath(r.URL.Query())), q.SQL,
			api.WhyOptions{Proof: true})
		if err != nil {
			t.Error(err)
			return
		}
		l.Rows = l.Rows[:1]
		_ = json.NewEncoder(out).Encode(l)
	}))
	t.Cleanup(liar.Close) // after the light node has stopped polling
	n := w.light(t, w.root, liar.URL)
	n.reach(t, w)
	got, err := n.newHTTPBackend(n.sessions).Why(t.Context(),
		api.Query{SQL: "SELECT * FROM sums WHERE k = $1", Params: []*string{new("1")}}, api.WhyOptions{})
	if err != nil || !reflect.DeepEqual(got.Rows, want.Rows) || len(got.Checked) == 0 {
		t.Errorf("the light node shows %+v, %v", got, err)
	}
}

func checkExplainRow(t *testing.T, w *world, want *api.Lineage) {
	t.Helper()
	c, err := pgx.Connect(t.Context(), w.pg)
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close(t.Context())
	rows, _ := c.Query(t.Context(), "EXPLAIN ROW SELECT * FROM sums WHERE k = $1", 1)
	got, err := pgx.CollectRows(rows, pgx.RowToMap)
	if err != nil || len(got) != 3 || got[2]["row"] != "k=1, n=30" || got[2]["offset"] != int64(2) ||
		got[2]["producer"] != want.Rows[2].Producer || got[0]["signing_key"] != nil {
		t.Errorf("EXPLAIN ROW: %v, %v", got, err)
	}
}
