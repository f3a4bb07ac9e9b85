package write_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"weir/client/api"
	"weir/light/write"
)

// connect opens a session on a full node or a light node.
func connect(t testing.TB, at, role string) *pgx.Conn {
	t.Helper()
	c, err := pgx.Connect(t.Context(), dsn(at, role))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = c.Close(context.Background()) })
	return c
}

// run executes statements and returns the last command tag.
func run(t testing.TB, c *pgx.Conn, texts ...string) (tag string) {
	t.Helper()
	for _, text := range texts {
		did, err := c.Exec(t.Context(), text)
		if err != nil {
			t.Fatalf("%s: %v", text, err)
		}
		tag = did.String()
	}
	return tag
}

// one returns the single value that a query yields.
func one(t testing.TB, c *pgx.Conn, text string) (v string) {
	t.Helper()
	if err := c.QueryRow(t.Context(), text).Scan(&v); err != nil {
		t.Fatalf("%s: %v", text, err)
	}
	return v
}

// refusal returns the SQLSTATE and message of an error.
func refusal(err error) string {
	if e, ok := errors.AsType[*pgconn.PgError](err); ok {
		return e.Code + " " + e.Message
	}
	return fmt.Sprint(err)
}

// silent simulates a node that forwards the transaction but never responds.
func silent(w *world) func(http.ResponseWriter, *http.Request) bool {
	return func(_ http.ResponseWriter, r *http.Request) bool {
		if r.URL.Path != api.PathTx {
			return false
		}
		body, _ := io.ReadAll(r.Body)
		res, err := http.Post(w.url+api.PathTx, "", strings.NewReader(string(body)))
		if err == nil {
			_ = res.Body.Close()
		}
		<-r.Context().Done()
		return true
	}
}

// refuses simulates a node that reports a rejection but forwards the transaction anyway.
func refuses(w *world) func(http.ResponseWriter, *http.Request) bool {
	return func(rw http.ResponseWriter, r *http.Request) bool {
		if r.URL.Path != api.PathTx {
			return false
		}
		res, err := http.Post(w.url+api.PathTx, "", r.Body)
		if err == nil {
			_ = res.Body.Close()
		}
		rw.WriteHeader(http.StatusUnprocessableEntity)
		_, _ = rw.Write([]byte(`{"hash":"00","code":30,"sqlstate":"42501","message":"no"}`))
		return true
	}
}

// repeats simulates a node that reports an outdated lane position.
func repeats(rw http.ResponseWriter, r *http.Request) bool {
	if r.URL.Path != api.PathLane {
		return false
	}
	_, _ = rw.Write([]byte(`{"last_seq":0}`))
	return true
}

// testLies checks that, whatever the first node claims, each row is committed exactly once and the
// client is told so.
func testLies(t *testing.T, w *world) {
	honest := connect(t, w.pg, "weir")
	for name, lie := range map[string]func(http.ResponseWriter, *http.Request) bool{
		"43 a receipt for nothing": forged, "44 an old place of the lane": repeats,
		"45 silence after taking it": silent(w), "a refusal of what it takes": refuses(w),
	} {
		word := name[:2]
		run(t, honest, "CREATE STREAM s"+word+" (k int)",
			"CREATE TABLE t"+word+" (k int PRIMARY KEY)")
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			n := w.light(t, t.TempDir(), &write.Options{Key: w.user}, w.withLiar(t, lie)...)
			for range 2 { // identical rows are still distinct rows
				if out := psql(t, n.at, "weir", "INSERT INTO s"+word+" VALUES (1);"); out != "INSERT 0 1\n" {
					t.Errorf("psql says %s", out)
				}
			}
			script := strings.ReplaceAll(
				"INSERT INTO t@ VALUES (1), (2); UPDATE t@ SET k = 3 WHERE k = 1;", "@", word)
			if out := psql(t, n.at, "weir", script); !strings.HasPrefix(out, "INSERT 0 2\n") ||
				!strings.HasSuffix(out, "UPDATE 1\n") {
				t.Errorf("psql says %s", out)
			}
			c := connect(t, w.pg, "weir")
			if got := one(t, c, "SELECT count(*)::text FROM s"+word); got != "2" {
				t.Errorf("%s rows are in the stream, want 2", got)
			}
		})
	}
}

// testOnlyLiars checks that nothing is acknowledged without an honest node.
func testOnlyLiars(t *testing.T, w *world) {
	run(t, connect(t, w.pg, "weir"), "CREATE TABLE tl (k int PRIMARY KEY)")
	n := w.light(t, t.TempDir(), &write.Options{Key: w.user}, w.proxy(t, forged))
	c := connect(t, n.at, "weir")
	run(t, c, "SET weir.commit_wait = '2s'")
	_, err := c.Exec(t.Context(), "INSERT INTO tl VALUES (1)")
	if want := "08007 the outcome of the transaction is not known yet"; refusal(err) != want {
		t.Errorf("%s, want %s", refusal(err), want)
	}
}

// testCrash checks that a transaction that was in flight when the light node stopped is not
// confused with a later one with identical rows.
func testCrash(t *testing.T, w *world) {
	run(t, connect(t, w.pg, "weir"), "CREATE STREAM sx (k int)")
	dir, held := t.TempDir(), make(chan []byte, 1)
	n := w.light(t, dir, &write.Options{Key: w.user}, w.url)
	run(t, connect(t, n.at, "weir"), "INSERT INTO sx VALUES (0)") // the next batch refers to this one
	n.stop()
	n = w.light(t, dir, &write.Options{Key: w.user}, w.proxy(t,
		func(_ http.ResponseWriter, r *http.Request) bool {
			if r.URL.Path != api.PathTx {
				return false
			}
			body, _ := io.ReadAll(r.Body)
			select {
			case held <- body:
			default:
			}
			<-r.Context().Done()
			return true
		}))
	c := connect(t, n.at, "weir")
	run(t, c, "SET weir.commit_wait = '1s'")
	_, err := c.Exec(t.Context(), "INSERT INTO sx VALUES (1)")
	e, ok := errors.AsType[*pgconn.PgError](err)
	if !ok || e.Code != "08007" {
		t.Fatalf("a transaction that nobody decides: %v", err)
	}
	id := regexp.MustCompile(`\d{9,}`).FindString(e.Hint)
	if got := one(t, c, "SELECT pg_xact_status('"+id+"')"); got != "in progress" {
		t.Errorf("a transaction that can still commit is %s", got)
	}
	n.stop()
	c = connect(t, w.light(t, dir, &write.Options{Key: w.user}, w.url).at, "weir")
	time.AfterFunc(time.Second, func() {
		if res, err := http.Post(w.url+api.PathTx, "", bytes.NewReader(<-held)); err == nil {
			_ = res.Body.Close()
		}
	})
	run(t, c, "INSERT INTO sx VALUES (1)")
	if got := one(t, c, "SELECT count(*)::text FROM sx WHERE k = 1"); got != "2" {
		t.Errorf("%s rows, want 2", got)
	}
	if got := one(t, c, "SELECT pg_xact_status('"+id+"')"); got != "committed" {
		t.Errorf("the first transaction, %s, is %s", id, got)
	}
}
