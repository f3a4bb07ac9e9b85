package node_test

import (
	"encoding/json"
	"io"
	"net/http"
	"os"
	"regexp"
	"strings"
	"testing"

	"weir/internal/porttest"
)

// dashboards lists the files that refer to metrics which a node must export.
var dashboards = []string{
	"../docs/operations/grafana/weir.json", "../docs/operations/grafana/alerts.yml",
}

// exemptNames matches names in those files that need not be exported: the name of a relation, and
// metrics that a plain single node lacks. internal/drills provokes the alerts on those.
var exemptNames = regexp.MustCompile(
	`^(cometbft_p2p_peers|weir_views|weir_view_backlog_ratio|` +
		`weir_(misbehaviour|link|edge|light|signer|tls|login|backup|witness|database)_.*)$`)

// TestMetrics checks that a running node exports every metric that the dashboard and the alerts
// use, that it counts rows by outcome, and that unusual relation names do not break the output.
func TestMetrics(t *testing.T) {
	if testing.Short() {
		t.Skip("runs a validator for some seconds")
	}
	n := makeNetwork(t, func(*parameters) {})
	n.metrics = porttest.Address(t)
	n.start(t)
	c := n.connect(t)
	run(t, c, "CREATE STREAM", `CREATE STREAM "odd "" name" (at timestamptz, v bigint NOT NULL,
		WATERMARK FOR at AS at - INTERVAL '1 second')`)
	run(t, c, "CREATE MATERIALIZED VIEW", `CREATE MATERIALIZED VIEW "a.b" AS
		SELECT v, count(*) AS n FROM "odd "" name" GROUP BY v`)
	run(t, c, "INSERT 0 2", `INSERT INTO "odd "" name" VALUES (now(), 1), (now(), 2)`)
	run(t, c, "INSERT 0 1", `INSERT INTO "odd "" name" VALUES (now() - INTERVAL '1 hour', 1)`)
	wantState(t, c, "42601", `SELEC 1`)
	run(t, c, "CREATE TABLE", `CREATE TABLE t (x int PRIMARY KEY)`)
	run(t, c, "INSERT 0 1", `INSERT INTO t VALUES (1)`)
	wantState(t, c, "23505", `INSERT INTO t VALUES (1)`)
	read, err := http.Get("http://" + n.http + "/v1/changes?relation=t")
	if err != nil || read.StatusCode != http.StatusOK {
		t.Fatal(read, err)
	}
	defer read.Body.Close()

	res, err := http.Get("http://" + n.metrics + "/metrics")
	if err != nil {
		t.Fatal(err)
	}
	defer res.Body.Close()
	body, err := io.ReadAll(res.Body)
	if err != nil || res.StatusCode != http.StatusOK {
		t.Fatal(res.Status, err)
	}
	page, err := http.NewRequestWithContext(t.Context(), "GET", "http://"+n.metrics+"/metrics", nil)
	if err != nil {
		t.Fatal(err)
	}
	page.Host = "page.example" // simulates DNS rebinding
	if no, err := http.DefaultClient.Do(page); err != nil || no.StatusCode != 421 {
		t.Errorf("a page of another site reads metrics: %v, %v", no, err)
	} else {
		no.Body.Close()
	}
	text := "\n" + string(body)
	for _, line := range []string{
		`weir_rows_total{fate="on_time",relation="\"odd \"\" name\""} 2`,
		`weir_rows_total{fate="late",relation="\"odd \"\" name\""} 1`,
		`weir_rows_total{fate="rejected",relation="\"odd \"\" name\""} 0`,
		`weir_view_changes_total{view="\"a.b\""} 3`,
		`weir_view_state{state="live",view="\"a.b\""} 1`,
		`weir_queries_total{door="postgresql",outcome="ok"} 6`,
		`weir_queries_total{door="postgresql",outcome="refused"} 2`,
		`weir_rejections_total{code="SQL"} 1`,
		`weir_feeds{door="http"} 1`,
	} {
		if !strings.Contains(text, "\n"+line+"\n") {
			t.Errorf("there is no %s", line)
		}
	}
	for _, name := range []string{"work", "critical_path"} {
		sample := `\nweir_block_` + name + `_seconds_total\{stage="views"\} [0.]*[1-9]`
		if !regexp.MustCompile(sample).MatchString(text) {
			t.Errorf("there is no %s", sample)
		}
	}
	checkAsked(t, text)
}

// checkAsked checks that text contains every metric that the dashboards use.
func checkAsked(t *testing.T, text string) {
	names := regexp.MustCompile(`\b(weir|cometbft|go|process)_[a-z0-9_]+\b`)
	for _, file := range dashboards {
		board, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		asked := names.FindAllString(string(board), -1)
		if len(asked) == 0 {
			t.Errorf("%s asks for no metric", file)
		}
		for _, name := range asked {
			if !exemptNames.MatchString(name) && !strings.Contains(text, "\n"+name+"{") &&
				!strings.Contains(text, "\n"+name+" ") {
				t.Errorf("%s asks for %s, which the node does not have", file, name)
			}
		}
	}
	if t.Failed() {
		t.Log(regexp.MustCompile(`(?m)^weir_.*$`).FindAllString(text, -1))
	}
}

// TestDashboard checks that the panels have unique IDs and do not overlap.
func TestDashboard(t *testing.T) {
	text, err := os.ReadFile(dashboards[0])
	if err != nil {
		t.Fatal(err)
	}
	var board struct {
		Schema int `json:"schemaVersion"`
		Panels []struct {
			ID    int
			Title string
			Place struct{ X, Y, W, H int } `json:"gridPos"`
		}
	}
	if err := json.Unmarshal(text, &board); err != nil || board.Schema == 0 || len(board.Panels) == 0 {
		t.Fatal(board.Schema, err)
	}
	ids, taken := map[int]bool{}, map[[2]int]string{}
	for _, p := range board.Panels {
		if ids[p.ID] || p.Title == "" || p.Place.X+p.Place.W > 24 {
			t.Errorf("panel %d, %q", p.ID, p.Title)
		}
		ids[p.ID] = true
		for x := p.Place.X; x < p.Place.X+p.Place.W; x++ {
			for y := p.Place.Y; y < p.Place.Y+p.Place.H; y++ {
				if other := taken[[2]int{x, y}]; other != "" {
					t.Fatalf("%q covers %q", p.Title, other)
				}
				taken[[2]int{x, y}] = p.Title
			}
		}
	}
}
