package light

import (
	"strings"
	"testing"

	"weir/client/api"
	"weir/node/pgwire"
	"weir/stream/engine"
	"weir/stream/value"
)

// planLines collects the output of EXPLAIN.
type planLines struct {
	pgwire.RowWriter
	strings.Builder
}

func (p *planLines) Row(row []value.Datum) error {
	p.WriteString(string(value.AppendText(nil, row[0])) + "\n")
	return nil
}

// TestExplainNamesTheExecutor checks queries for which a full node would choose other executors.
func TestExplainNamesTheExecutor(t *testing.T) {
	w := newWorld(t)
	w.run(t, "CREATE TABLE t (id int PRIMARY KEY)", "INSERT INTO t SELECT generate_series(1, 3000)")
	n := w.light(t, w.root, w.url)
	n.reach(t, w)
	for _, text := range []string{"SELECT * FROM t WHERE id = 1", "SELECT count(*) FROM t"} {
		q, err := n.sessions.BindQuery(t.Context(), text)
		if err != nil {
			t.Fatal(err)
		}
		a, _, err := n.sessions.Answer(t.Context(), q)
		if err != nil {
			t.Fatal(err)
		}
		a.Free()
		anonymous := n.sessions.Anonymous(q.State, api.SearchPath{})
		defer anonymous.Close()
		stmts, err := anonymous.Parse("EXPLAIN " + text)
		if err != nil {
			t.Fatal(err)
		}
		p, err := stmts[0].Prepare(t.Context(), nil)
		if err != nil {
			t.Fatal(err)
		}
		var out planLines
		if _, err := p.Execute(t.Context(), nil, &out); err != nil {
			t.Fatal(err)
		}
		if a.Executor != engine.Circuit || !strings.HasSuffix(out.String(), "Executor: circuit\n") {
			t.Errorf("%s ran on %q, and EXPLAIN prints\n%s", text, a.Executor, out.String())
		}
	}
}
