package httpapi_test

import (
	"bytes"
	"context"
	"encoding/json"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"

	"weir/client/api"
	"weir/internal/browser"
	"weir/node/authn"
	"weir/node/config"
	"weir/node/nodetest"
	"weir/web/verify/verifytest"
)

// Names and values that attempt to inject markup.
const (
	markup  = `<img src=x onerror=alert(1)>`
	turning = "report\u202etxt.exe"
)

// statements populates a network. The statements on the Overview page are tested too; see begin.
var statements = []string{
	`CREATE STREAM flights (at timestamp, origin text, delay int,
	   WATERMARK FOR at AS at - INTERVAL '1 hour')`,
	`CREATE MATERIALIZED VIEW airports AS
	   SELECT origin, count(*) AS flights, max(delay) AS worst FROM flights GROUP BY origin`,
	`CREATE MATERIALIZED VIEW pace WITH (on_error = 'warn') AS
		SELECT origin, 100 / delay AS pace FROM flights`,
	`INSERT INTO flights VALUES ('2026-01-05 08:00', 'LAX', 3), ('2026-01-05 08:01', 'LAX', 7),
	   ('2026-01-05 08:02', 'OAK', 0)`,
	`CREATE TABLE "` + markup + `" ("` + turning + `" text PRIMARY KEY, "a""b" text)`,
	`INSERT INTO "` + markup + `" VALUES ('` + markup + `', '` + turning + `'),
	   ('</script><script>alert(2)</script>', '` + strings.Repeat("long ", 12_000) + `')`,
}

// TestConsole opens every page against a real node whose data includes hostile names. No page may
// raise an error, open a dialog or contact another host.
func TestConsole(t *testing.T) {
	verifytest.UseFresh(t)
	n := nodetest.Start(t)
	home := n.URL()
	b := browser.Open(t, home)
	b.Ask("Page.navigate", map[string]any{"url": home + "/"}, nil)
	b.Shows("The validator is healthy.", "This network has no data yet.", "CREATE STREAM readings")

	ctx := t.Context()
	conn, err := pgx.Connect(ctx, n.DSN("weir")+"?default_query_exec_mode=simple_protocol")
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close(context.WithoutCancel(ctx))
	begin := b.Run(`[...document.querySelectorAll(".steps pre")].at(-1).textContent`).(string)
	for _, sql := range append(strings.Split(strings.TrimSuffix(begin, ";"), ";"), statements...) {
		if _, err := conn.Exec(ctx, sql); err != nil {
			t.Fatalf("%.200s: %v", sql, err)
		}
	}

	b.Shows("3 rows in the stream flights", "airports", "meters")
	open(b, "data")
	b.Shows(markup, "pace_errors", "About the network")
	open(b, "data/airports")
	b.Shows("is a view of 2 rows", "LAX", "aggregates by group", "CREATE MATERIALIZED VIEW airports")
	open(b, "data/pace")
	b.Shows("1 row raised an error.", "division by zero")
	open(b, "data/"+url.PathEscape(`"`+markup+`"`))
	b.Shows("is a table of 2 rows", "reportU+202Etxt.exe", "</script><script>alert(2)</script>",
		"All 60,000 characters")
	if b.Run(`document.images.length + document.querySelectorAll("main script").length`) != 0.0 {
		t.Error("a name has become markup")
	}
	open(b, "network")
	b.Shows("of one validator", "node0", "signs, serves this page")
	open(b, "wall/airports")
	b.Shows("flights by origin", "Not verified", "LAX")
	ask(b)
	prove(b, n.GenesisFile())

	for _, fault := range b.Faults() {
		t.Error(fault)
	}
}

// open navigates to a page of the console.
func open(b *browser.Page, path string) {
	b.T.Helper()
	quoted, _ := json.Marshal("#/" + path)
	b.Run("location.hash = " + string(quoted) + "; 0")
}

// ask types queries, and checks completion, results and the position of an error.
func ask(b *browser.Page) {
	b.T.Helper()
	open(b, "ask")
	b.Shows("The top of airports, by flights")
	b.Run(`(() => { const t = document.querySelector("textarea"); t.focus(); t.select(); })()`)
	b.Ask("Input.insertText", map[string]any{"text": "SELECT max(worst) AS w FROM airp"}, nil)
	b.Until(`document.querySelector(".offers li")?.textContent.includes("airports") ?? false`)
	for _, kind := range []string{"keyDown", "keyUp"} {
		b.Ask("Input.dispatchKeyEvent", map[string]any{
			"type": kind, "key": "Tab", "code": "Tab", "windowsVirtualKeyCode": 9,
		}, nil)
	}
	b.Until(`document.querySelector("textarea").value.endsWith("FROM airports")`)
	b.Run(`document.querySelector("button.main").click()`)
	b.Shows("1 row as of block", "This result has not been verified yet.")
	b.Run(`(() => { const t = document.querySelector("textarea"); t.focus(); t.select(); })()`)
	b.Ask("Input.insertText", map[string]any{"text": "SELECT nme FROM airports"}, nil)
	b.Run(`document.querySelector("button.main").click()`)
	b.Shows(`Column "nme" does not exist.`)
	b.Until(`document.querySelector("mark")?.textContent === "nme"`)
}

// prove has the page prove a result, and verify an uploaded proof file that was tampered with.
func prove(b *browser.Page, genesis string) {
	b.T.Helper()
	b.Run(`document.querySelector(".samples button").click()`)
	b.Shows("This result has not been verified yet.")
	b.Run(`document.querySelector("button.sign").click()`)
	b.Shows("Which network do you trust?")
	b.Choose(".file input", genesis)
	b.Shows("Proven.", "The query, exactly as written,",
		"1 of 1 validators signed that block.")
	if b.Run(`document.querySelectorAll(".proof .strike").length`) != 1.0 {
		b.T.Error("the signatures are checked, and the tally is not struck through")
	}

	body := strings.NewReader(`{"sql": "SELECT origin FROM airports"}`)
	resp, err := http.Post(b.Home+api.PathProve, "application/json", body)
	if err != nil {
		b.T.Fatal(err)
	}
	defer resp.Body.Close()
	file, err := io.ReadAll(resp.Body)
	if err != nil {
		b.T.Fatal(err)
	}
	file[bytes.LastIndex(file, []byte("LAX"))] ^= 1
	changed := filepath.Join(b.T.TempDir(), "changed.weir")
	if err := os.WriteFile(changed, file, 0o600); err != nil {
		b.T.Fatal(err)
	}
	open(b, "check")
	b.Choose(".drop input", changed)
	b.Shows("Something in this file was changed.")
	if b.Run(`document.querySelectorAll(".strike").length`) != 0.0 {
		b.T.Error("a tally is struck through for a file that proves nothing")
	}
}

// TestEnter opens the console of a node that requires authentication: with an invalid token, with a
// valid one, and after that token is no longer valid.
func TestEnter(t *testing.T) {
	n := nodetest.Start(t)
	secret, made, err := authn.CreateToken(n.Home, authn.Token{Role: "weir"})
	if err != nil {
		t.Fatal(err)
	}
	authenticator, err := authn.Open(n.Home, new(config.Access), slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	at := &url.URL{Scheme: "http", Host: n.HTTP}
	locked := httptest.NewServer(authenticator.Handler(httputil.NewSingleHostReverseProxy(at)))
	t.Cleanup(locked.Close)
	home := locked.URL
	b := browser.Open(t, home)
	b.Ask("Page.navigate", map[string]any{"url": home + "/"}, nil)
	enter := func(token string) {
		t.Helper()
		b.Shows("This node requires authentication.")
		b.Run(`(() => { document.querySelector("[name=token]").value = "` + token + `";
			document.querySelector("form").requestSubmit(); })()`)
	}
	enter("weir_" + strings.Repeat("A", 43))
	b.Shows("This node does not know the token.")
	enter(secret)
	b.Shows("The validator is healthy.")
	if err := authn.RevokeToken(n.Home, made.ID()); err != nil {
		t.Fatal(err)
	}
	b.Shows("This node requires authentication.", "This node does not know the token.")
	for _, fault := range b.Faults() {
		t.Error(fault)
	}
}
