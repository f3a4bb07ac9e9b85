package changefeed_test

import (
	"bytes"
	"io"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/jackc/pgx/v5"

	"weir/client/api"
	"weir/client/ranges"
	"weir/internal/proxytest"
	"weir/light/changefeed"
)

func TestNodeCannotRepeatRowsByEndingWithinABatch(t *testing.T) {
	node, exec := startNode(t)
	feed := changefeed.Feed{Relation: "s", From: exec("CREATE STREAM s (n int)"), Every: 1}
	session, err := pgx.Connect(t.Context(), node.DSN("weir"))
	must(err)
	defer session.Close(t.Context())
	_, err = session.Exec(t.Context(), "INSERT INTO s VALUES (1), (2), (3)")
	must(err)
	feed.UpTo = exec("CREATE TABLE later (n int)")
	pass := proxytest.New(t, node.URL())
	liar := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		if q, err := ranges.DecodeRequest(body); err == nil && len(q.Logs) == 1 &&
			q.Logs[0].Bounds[0] == 0 {
			q.Logs[0].Bounds[1] = 0 // the last offset
			body = q.Append(nil)
		}
		r.Body, r.ContentLength = io.NopCloser(bytes.NewReader(body)), int64(len(body))
		pass.ServeHTTP(w, r)
	}))
	t.Cleanup(liar.Close)

	rows := 0
	err = changefeed.Follow(t.Context(), followHeaders(t, node, liar.URL), feed,
		func(e *api.Changes, _ *changefeed.Proof) error {
			rows += len(e.Changes)
			return nil
		})
	if rows != 3 || err != nil {
		t.Errorf("%d rows, want 3: %v", rows, err)
	}
}
