package gateway_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"weir/edge/gateway"
	"weir/edge/source"
	"weir/internal/probes"
)

// pipe runs a source that has the name of its relation.
func (w *testNetwork) pipe(
	t *testing.T, home, name, more, input string,
) (ended string, healthy bool) {
	t.Helper()
	text := fmt.Sprintf("network.n.nodes = ['NODE']\n[[source]]\nname = %q\nto = [%[1]q]\n"+
		"from = 'stdin:'\n%s", name, more)
	g, err := gateway.New(w.config(t, home, text,
		map[string]source.Open{"stdin": source.FromReader(strings.NewReader(input))}))
	if err != nil {
		t.Fatal(err)
	}
	err = g.Run(t.Context())
	response := httptest.NewRecorder()
	probes.Collector(g.Collect).ServeHTTP(response, httptest.NewRequest("GET", "/healthz", nil))
	return fmt.Sprint(err), response.Code == http.StatusOK
}

func TestNoRecordIsPassedSilently(t *testing.T) {
	const (
		table   = "TABLE %s (k int PRIMARY KEY, n int CHECK (n > 0))"
		stream  = "STREAM %s (k int, n int CHECK (n > 0))"
		json    = "frame = 'json'\n"
		aside   = json + "bad = 'aside'"
		events  = "frame = 'debezium'\nconnector = 'checked'\n"
		unknown = `{"k": 2, "n": 10, "x": 1}`
		invalid = `{"k": 2, "n": -1}`
		again   = `{"k": 1, "n": 10}`
		stops   = "stopped before the record"
	)
	w := newTestNetwork(t)
	for i, c := range []struct {
		relation, settings, second, ended string
		sum                               int
	}{
		{stream, json, unknown, stops, 1},
		{stream, aside, unknown, ".ndjson", 101},
		{stream, json, invalid, "1 record was rejected", 101},
		{stream, json, strings.Repeat("x", 70_000), "--gaps gaps", 1},
		{stream, aside, `{"before": null, "after": {"k": 2}, "op": "c"}`, "never skipped", 1},
		{table, json, invalid, stops, 1},
		{table, json, again, stops, 1},
		{table, aside, again, ".ndjson", 101},
		{table, json + "on_conflict = 'replace'", again, "<nil>", 110},
		{table, events, again, "<nil>", 110},
		{table, events, unknown, "never skipped", 1},
		{table, events, invalid, "never skipped", 1},
	} {
		name, input := fmt.Sprint("r", i), ""
		if _, err := w.conn.Exec(t.Context(), "CREATE "+fmt.Sprintf(c.relation, name)); err != nil {
			t.Fatal(err)
		}
		for _, line := range []string{`{"k": 1, "n": 1}`, c.second, `{"k": 3, "n": 100}`} {
			if c.settings == events {
				line = `{"op": "c", "after": ` + line + "}"
			}
			input += line + "\n"
		}
		ended, healthy := w.pipe(t, t.TempDir(), name, c.settings, input)
		sum := w.int(t, "SELECT sum(n) FROM "+name)
		if !strings.Contains(ended, c.ended) || sum != c.sum || healthy != (ended == "<nil>") {
			t.Errorf("case %d has the sum %d and the health %v: %.500s", i, sum, healthy, ended)
		}
	}
}

func TestStoppedSourceResumesAtItsRecord(t *testing.T) {
	w, home := newTestNetwork(t, "CREATE STREAM sales (eur int)"), t.TempDir()
	input := `{"eur": 1}` + "\n" + `{"eur": 500, "coupon": "x"}` + "\n" + `{"eur": 2}`
	if ended, _ := w.pipe(t, home, "sales", "frame = 'json'", input); ended == "<nil>" {
		t.Fatal("the source has passed the record")
	}
	if _, err := w.conn.Exec(t.Context(), "ALTER STREAM sales ADD coupon text"); err != nil {
		t.Fatal(err)
	}
	ended, _ := w.pipe(t, home, "sales", "frame = 'json'", "")
	if sum := w.int(t, "SELECT sum(eur) FROM sales"); ended != "<nil>" || sum != 503 {
		t.Error(sum, ended)
	}
}

func TestPlanNamesTheSettingsThatRunDemands(t *testing.T) {
	kinds := map[string]source.Open{"udp": source.OpenUDP, "tcp": source.OpenTCP}
	const acked = "from = 'tcp:4001?ack=%06'\n"
	for _, c := range []struct{ settings, needs, formerly string }{
		{"from = 'udp:4001'", "gaps =", "[on_conflict"},
		{"from = 'tcp:4001'", "gaps =", "round"},
		{"from = 'udp:4001'\ngaps = 'g'", "[]", "round"},
		{acked, "[]", `[bad = "aside"`},
		{acked + "frame = 'debezium'", "skipped.operations=none", "verified"},
		{acked + "frame = 'debezium'\nconnector = 'checked'\nbad = 'aside'", "never skipped", ""},
	} {
		text := "[[source]]\nname = 'a'\nto = ['r']\n" + c.settings
		g, err := gateway.New(configOf(t, t.TempDir(), text, kinds))
		if err != nil {
			t.Fatal(err)
		}
		p, err := g.Plan(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		s := p.Sources[0]
		if !strings.Contains(fmt.Sprint(s.Needs), c.needs) ||
			!strings.Contains(fmt.Sprint(s.Formerly), c.formerly) {
			t.Errorf("%s: %+v", c.settings, s)
		}
		if s.Needs != nil && !strings.Contains(fmt.Sprint(g.Run(t.Context())), c.needs) {
			t.Errorf("%s: Run does not ask for %s", c.settings, c.needs)
		}
	}
}
