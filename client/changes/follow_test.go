package changes_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"weir/client"
	"weir/client/api"
	"weir/client/changes"
	"weir/node/httpapi"
	"weir/node/session"
	"weir/node/subscribe"
	"weir/node/subscribe/feedtest"
	"weir/stream/value"
)

// flakyNode is a node that truncates each response after a number of bytes.
type flakyNode struct {
	http.Handler
	r    *rand.Rand
	most int
}

func (s *flakyNode) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	s.Handler.ServeHTTP(&truncatedWriter{w, 50 + s.r.IntN(s.most)}, r)
}

// truncatedWriter is a response that ends prematurely.
type truncatedWriter struct {
	http.ResponseWriter
	left int
}

func (c *truncatedWriter) Unwrap() http.ResponseWriter { return c.ResponseWriter }

func (c *truncatedWriter) Write(b []byte) (int, error) {
	if c.left -= len(b); c.left < 0 {
		_, _ = c.ResponseWriter.Write(b[:len(b)+max(c.left, -len(b))])
		_ = http.NewResponseController(c.ResponseWriter).Flush()
		return 0, io.ErrClosedPipe
	}
	return c.ResponseWriter.Write(b)
}

func feedHandler(t *testing.T, n *feedtest.Network) http.Handler {
	t.Helper()
	d := subscribe.Endpoint{Sessions: &session.Sessions{Node: n}, Source: n}
	return httpapi.New(nil, httpapi.Options{Routes: []httpapi.Route{d.Route()}})
}

// TestFollow checks that each change is delivered exactly once despite failures, and that the
// changes add up to the relation.
func TestFollow(t *testing.T) {
	n := feedtest.New(t, "CREATE TABLE t (id bigint PRIMARY KEY, v text)")
	r := rand.New(rand.NewPCG(1, 2))
	var urls []string
	for range 3 {
		srv := httptest.NewServer(&flakyNode{
			feedHandler(t, n),
			rand.New(rand.NewPCG(3, uint64(len(urls)))), 2000,
		})
		defer srv.Close()
		urls = append(urls, srv.URL)
	}
	rows := map[int64]string{}
	last := int64(1)
	for range 25 {
		var all []feedtest.Change
		for range r.IntN(8) {
			id, v := r.Int64N(20), fmt.Sprint(r.IntN(100))
			row := func(weight int64, v string) feedtest.Change {
				d := []value.Datum{value.NewInt8(id), value.NewText(v)}
				return feedtest.Change{Table: "t", Weight: weight, Row: d}
			}
			if old, ok := rows[id]; ok {
				all = append(all, row(-1, old))
			}
			rows[id] = v
			all = append(all, row(1, v))
		}
		last = n.Block(t, "", all...)
	}
	c, err := client.New(urls...)
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	for _, from := range []changes.Position{{Height: 1}, {Height: 9, Snapshot: true}} {
		sum, height := map[string]int64{}, int64(0)
		feed := changes.Feed{Relation: "t", From: from, UpTo: last}
		ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
		err := changes.Follow(ctx, c, feed, func(e *api.Changes) error {
			if e.Height < height {
				t.Errorf("height %d after %d", e.Height, height)
			}
			height = e.Height
			for _, one := range e.Changes {
				key := *one.Row[0] + "=" + *one.Row[1]
				if sum[key] += one.Diff; sum[key] < 0 || sum[key] > 1 {
					t.Errorf("height %d: %s counts %d", height, key, sum[key])
				}
			}
			return nil
		})
		cancel()
		if err != nil || height != last {
			t.Fatalf("it ends at %d: %v", height, err)
		}
		for id, v := range rows {
			if key := fmt.Sprintf("%d=%s", id, v); sum[key] != 1 {
				t.Errorf("%s is missing", key)
			}
			delete(sum, fmt.Sprintf("%d=%s", id, v))
		}
		for key, n := range sum {
			if n != 0 {
				t.Errorf("%s counts %d", key, n)
			}
		}
	}
}

// TestRefusals checks that Follow fails over when one node refuses, and fails when all of them do.
func TestRefusals(t *testing.T) {
	const ddl = "CREATE TABLE t (id bigint PRIMARY KEY)"
	young, old := feedtest.New(t, ddl), feedtest.New(t, ddl)
	for range 5 {
		young.Block(t, "")
		old.Block(t, "")
	}
	young.Forget(5)
	a, b := httptest.NewServer(feedHandler(t, young)), httptest.NewServer(feedHandler(t, old))
	defer a.Close()
	defer b.Close()
	nobody := httptest.NewServer(http.NotFoundHandler())
	nobody.Close()
	follow := func(f changes.Feed, nodes ...string) string {
		c, err := client.New(nodes...)
		if err != nil {
			t.Fatal(err)
		}
		defer c.Close()
		ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
		defer cancel()
		err = changes.Follow(ctx, c, f, func(*api.Changes) error { return nil })
		if e, ok := errors.AsType[*api.Error](err); ok {
			return e.SQLState
		}
		return fmt.Sprint(err)
	}
	past := changes.Feed{Relation: "t", From: changes.Position{Height: 2}, UpTo: 6}
	for _, c := range []struct {
		feed  changes.Feed
		nodes []string
		want  string
	}{
		{past, []string{a.URL}, "55000"},
		{past, []string{a.URL, b.URL}, "<nil>"},
		{past, []string{a.URL, a.URL + "/"}, "55000"},
		{past, []string{nobody.URL, b.URL}, "<nil>"},
		{changes.Feed{Relation: "x"}, []string{a.URL, b.URL}, "42P01"},
	} {
		if got := follow(c.feed, c.nodes...); got != c.want {
			t.Errorf("%+v at %s: %s, want %s", c.feed, strings.Join(c.nodes, ", "), got, c.want)
		}
	}
}

// TestPartOfBlock disconnects a client in the middle of a block. The next node lags and first
// reports lower heights, which must not cause rows to be delivered twice.
func TestPartOfBlock(t *testing.T) {
	const columns = `{"height":5,"columns":[{"name":"id","type":"bigint"}]}` + "\n"
	answers := []string{
		columns + `{"height":9,"changes":[{"diff":1,"row":["1"]},{"diff":1,"row":["2"]}]}`,
		columns + `{"height":7,"whole":true}` + "\n" + `{"height":9,"changes":[{"diff":1,"row":["1"]}]}`,
		columns + `{"height":8}` + "\n" + `{"height":8,"whole":true}` + "\n" +
			`{"height":9,"changes":[{"diff":1,"row":["1"]},{"diff":1,"row":["2"]},` +
			`{"diff":1,"row":["3"]}],"whole":true}`,
	}
	var asked []string
	srv := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		asked = append(asked, r.URL.Query().Get("after"))
		_, _ = fmt.Fprintln(w, answers[min(len(asked), len(answers))-1])
	}))
	defer srv.Close()
	c, err := client.New(srv.URL)
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	got, feed := "", changes.Feed{Relation: "t", From: changes.Position{Height: 5}, UpTo: 9}
	err = changes.Follow(ctx, c, feed, func(e *api.Changes) error {
		for _, one := range e.Changes {
			got += *one.Row[0] + " "
		}
		if e.Whole {
			got += fmt.Sprint("whole ", e.Height)
		}
		return nil
	})
	if want := "1 2 3 whole 9"; err != nil || got != want {
		t.Errorf("%q, want %q, %v", got, want, err)
	}
	if want := "[5 5 7]"; fmt.Sprint(asked) != want {
		t.Errorf("asked behind %v, want %s", asked, want)
	}
}

// TestLongEvent checks that an oversized event ends the feed with a clear error, since every node
// would send the same event.
func TestLongEvent(t *testing.T) {
	piece := strings.Repeat(" ", 1<<20)
	srv := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		for range 65 {
			_, _ = io.WriteString(w, piece)
		}
	}))
	defer srv.Close()
	c, err := client.New(srv.URL)
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	err = changes.Follow(ctx, c, changes.Feed{Relation: "t"}, func(*api.Changes) error { return nil })
	if err == nil || !strings.Contains(err.Error(), "limit of 64 MiB") {
		t.Error(err)
	}
}
