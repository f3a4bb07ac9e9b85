package main

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"weir/client/api"
	"weir/client/ranges"
	"weir/internal/proxytest"
)

// TestSubscribeProve checks that the output is the same with and without proofs.
func TestSubscribeProve(t *testing.T) {
	w := newSingleNode(t)
	first := w.run(t, "CREATE TABLE t (id bigint PRIMARY KEY, v text)",
		"CREATE TABLE never (id bigint PRIMARY KEY)",
		"CREATE STREAM s (at timestamptz NOT NULL, k int, WATERMARK FOR at AS at - INTERVAL '1 s')",
		"CREATE MATERIALIZED VIEW counts AS SELECT v, count(*) AS n FROM t GROUP BY v",
		"CREATE MATERIALIZED VIEW several AS SELECT v FROM t")
	w.run(t, "INSERT INTO t SELECT g, 'a' || g % 7 FROM generate_series(1, 3000) g",
		"INSERT INTO s VALUES ('2026-01-01', 1), ('2026-01-03', 2)",
		"UPDATE t SET v = 'b' WHERE id IN (7, 8, 900)", "INSERT INTO s VALUES ('2026-01-02', 3)",
		"DELETE FROM t WHERE id BETWEEN 50 AND 60")
	grown := w.run(t, "ALTER TABLE t ADD COLUMN more int DEFAULT 5")
	last := w.run(t, "UPDATE t SET more = 6 WHERE id = 1", "INSERT INTO t VALUES (0, NULL, 1)",
		"DELETE FROM t WHERE id > 2", "DELETE FROM t", "INSERT INTO t VALUES (5, 'c', 1)",
		"TRUNCATE t", "INSERT INTO t VALUES (6, 'd', 1)", "INSERT INTO s VALUES ('2026-01-05', 4)")
	span := []string{
		"--from-height", fmt.Sprint(first), "--to-height", fmt.Sprint(last), "--output", "csv",
	}
	prove := append([]string{"--prove", "--trust", w.genesis}, span...)
	for _, relation := range []string{
		"t", "never", "s", "s_late", "s_on_time", "s_rejected", "counts", "several",
	} {
		t.Run(relation, func(t *testing.T) {
			want := w.printed(t, append(span, relation)...)
			if got := w.printed(t, append(prove, relation)...); got != want {
				t.Errorf("%s\nwant\n%s", got, want)
			}
		})
	}
	t.Run("sum", func(t *testing.T) { testSum(t, w, grown, last) })
	t.Run("lies", func(t *testing.T) { testTampering(t, w) })
	t.Run("kills", func(t *testing.T) { testProvenKills(t, w) })
	t.Run("ends", func(t *testing.T) { testEnds(t, w) })
	t.Run("far", func(t *testing.T) { testFar(t, w, first, last) })
}

// printed runs the command and returns its output.
func (w *singleNode) printed(t *testing.T, args ...string) string {
	t.Helper()
	var out, errOut bytes.Buffer
	if status := runSubscribeCommand(t.Context(), w.url, &out, &errOut, args...); status != 0 {
		t.Fatalf("%v: status %d\n%s", args, status, errOut.String())
	}
	return out.String()
}

// testSum checks that the initial rows plus all changes equal the final rows, for any step size.
func testSum(t *testing.T, w *singleNode, first, last int64) {
	for _, relation := range []string{"t", "several", "counts"} {
		sum := map[string]int{}
		add := func(lines string, sign int) {
			for line := range strings.Lines(lines) {
				_, line, _ := strings.Cut(line, ",") // drop the height
				diff, row, _ := strings.Cut(line, ",")
				switch diff {
				case "1":
					sum[row] += sign
				case "-1":
					sum[row] -= sign
				}
			}
		}
		for _, every := range []int64{1, 4} {
			end := first + (last-first)/every*every
			from := func(h, to int64) []string {
				return []string{
					relation, "--snapshot", "--output", "csv",
					"--from-height", fmt.Sprint(h), "--to-height", fmt.Sprint(to),
				}
			}
			add(w.printed(t, append(from(first, last),
				"--prove", "--trust", w.genesis, "--blocks-per-proof", fmt.Sprint(every))...), 1)
			add(w.printed(t, from(end, end)...), -1)
			for row, n := range sum {
				if n != 0 {
					t.Errorf("%s, every %d: %d more of %q", relation, every, n, row)
				}
			}
		}
	}
}

// tampering alters a node's answer about a table or a stream.
type tampering struct {
	name, relation string
	tell           func(w *singleNode, q *ranges.Request, p *ranges.Answer)
}

func replaceInAnswer(old, by string) func(*singleNode, *ranges.Request, *ranges.Answer) {
	return func(_ *singleNode, _ *ranges.Request, a *ranges.Answer) {
		p := &a.Parts[0]
		p.Proof = bytes.ReplaceAll(p.Proof, []byte(old), []byte(by))
		for i := range p.Payloads {
			p.Payloads[i] = bytes.ReplaceAll(p.Payloads[i], []byte(old), []byte(by))
		}
	}
}

// answerOtherQuestion substitutes the valid proof for a different question.
func answerOtherQuestion(
	change func(w *singleNode, q *ranges.Request),
) func(*singleNode, *ranges.Request, *ranges.Answer) {
	return func(w *singleNode, q *ranges.Request, a *ranges.Answer) {
		change(w, q)
		units := a.Units
		if got := w.ask(q); got != nil {
			*a = *got
			a.Units = units
		}
	}
}

func tamperings() []tampering {
	return []tampering{
		{"a row is altered", "u", replaceInAnswer("row 500", "row 5OO")},
		{"unchanged", "u", func(_ *singleNode, _ *ranges.Request, a *ranges.Answer) {
			if a.Parts[0].Kind == ranges.Changes {
				a.Parts[0] = ranges.Part{Kind: ranges.Unchanged}
			}
		}},
		{"changes are left out", "u", answerOtherQuestion(func(w *singleNode, q *ranges.Request) {
			if t := &q.Trees[0]; t.Known != nil { // the changes come after the first 300 rows
				t.Hi = w.ask(&ranges.Request{Height: q.Height, Trees: []ranges.Tree{
					{Unit: t.Unit, Lo: t.Lo, Hi: t.Hi, Most: 300},
				}}).Parts[0].End
			}
		})},
		{"a change of before is added", "u", answerOtherQuestion(func(_ *singleNode, q *ranges.Request) {
			if len(q.Trees) == 1 && q.Trees[0].Known != nil {
				q.Height--
			}
		})},
		{"a row of a stream is altered", "e", replaceInAnswer("event 2", "event 9")},
		{
			"rows of a stream are left out", "e",
			answerOtherQuestion(func(_ *singleNode, q *ranges.Request) {
				if len(q.Logs) == 1 {
					q.Logs[0].Bounds[1] = 0
				}
			}),
		},
		{"a stream without rows", "e", func(_ *singleNode, q *ranges.Request, a *ranges.Answer) {
			if len(q.Logs) == 1 {
				a.Parts[0].Payloads = nil
			}
		}},
	}
}

// ask returns the honest node's answer.
func (w *singleNode) ask(q *ranges.Request) *ranges.Answer {
	res, err := http.Post(w.url+api.PathRanges, "", bytes.NewReader(q.Append(nil)))
	if err != nil {
		return nil
	}
	defer res.Body.Close()
	b, err := io.ReadAll(res.Body)
	if err != nil || res.StatusCode != http.StatusOK {
		return nil
	}
	a, err := ranges.DecodeAnswer(b)
	if err != nil {
		return nil
	}
	return a
}

// proxy starts a malicious node in front of the honest one.
func (l *tampering) proxy(t *testing.T, w *singleNode, told *atomic.Int32) string {
	pass := proxytest.New(t, w.url)
	srv := httptest.NewServer(http.HandlerFunc(func(rw http.ResponseWriter, r *http.Request) {
		if r.URL.Path != api.PathRanges {
			pass.ServeHTTP(rw, r)
			return
		}
		body, _ := io.ReadAll(r.Body)
		q, err := ranges.DecodeRequest(body)
		if err != nil {
			t.Error(err)
			return
		}
		a := w.ask(q)
		if a == nil {
			rw.WriteHeader(http.StatusServiceUnavailable)
			return
		}
		before := a.Append(nil)
		if len(q.Trees)+len(q.Logs) == 1 {
			l.tell(w, q, a)
		} else if q.Further > 0 {
			l.applyToAll(w, q, a)
		}
		if !bytes.Equal(before, a.Append(nil)) {
			told.Add(1)
		}
		_, _ = rw.Write(a.Append(nil))
	}))
	t.Cleanup(srv.Close)
	return srv.URL
}

// applyToAll tampers with each height of a multi-height answer. It alters the rows, which are
// requested after the catalog.
func (l *tampering) applyToAll(w *singleNode, q *ranges.Request, a *ranges.Answer) {
	one := &ranges.Request{
		Height: q.Height, Logs: slices.Clone(q.Logs), Trees: slices.Clone(q.Trees[1:]),
	}
	all := []*ranges.Answer{a}
	for i := range a.Further {
		all = append(all, &a.Further[i])
	}
	for _, a := range all {
		if len(a.Parts) != 2 {
			return
		}
		asked := &ranges.Request{
			Height: one.Height, Logs: slices.Clone(one.Logs), Trees: slices.Clone(one.Trees),
		}
		said := &ranges.Answer{Units: a.Units, Parts: slices.Clone(a.Parts[1:])}
		one.Height++
		if len(one.Logs) == 1 {
			one.Logs[0].Bounds[2], one.Logs[0].Bounds[3] = one.Height, one.Height
		} else if u := one.Trees[0].Unit; bytes.Contains(a.Units, u[:]) {
			_, root, _ := bytes.Cut(a.Units, u[:]) // a unit's name precedes its root
			one.Trees[0].Known = &ranges.Known{Height: asked.Height}
			copy(one.Trees[0].Known.Root[:], root)
		}
		l.tell(w, asked, said)
		a.Units, a.Parts[1] = said.Units, said.Parts[0]
	}
}

// testTampering checks that a node that omits, adds or alters changes is identified, and that
// nothing false is printed.
func testTampering(t *testing.T, w *singleNode) {
	first := w.run(t, "CREATE TABLE u (id bigint PRIMARY KEY, v text)", "CREATE STREAM e (v text)",
		"INSERT INTO u SELECT g, 'r ' || g FROM generate_series(1, 2000) g",
		"INSERT INTO e VALUES ('event 1')")
	last := w.run(t, "UPDATE u SET v = 'row 400' WHERE id = 400",
		"UPDATE u SET v = 'row 500' WHERE id = 500",
		"INSERT INTO e VALUES ('event 2')", "INSERT INTO e VALUES ('event 3')")
	for _, l := range tamperings() {
		t.Run(l.name, func(t *testing.T) {
			args := []string{l.relation, "--from-height", fmt.Sprint(first), "--to-height", fmt.Sprint(last)}
			want := w.printed(t, args...)
			var told atomic.Int32
			bad := l.proxy(t, w, &told)
			args = append(args, "--prove", "--trust", w.genesis)
			var out, errOut bytes.Buffer
			status := runSubscribeCommand(t.Context(), bad, &out, &errOut, args...)
			if told.Load() == 0 {
				t.Fatal("the lie was not told")
			}
			if status == 0 || !strings.HasPrefix(want, out.String()) || out.String() == want {
				t.Errorf("status %d, it printed %q", status, out.String())
			}
			if said := errOut.String(); !strings.Contains(said, bad+": changes of "+l.relation+" fail") {
				t.Errorf("the node is not named: %s", said)
			}
			out.Reset()
			status = runSubscribeCommand(t.Context(), "", &out, &errOut,
				append(args, "--node", bad, "--node", w.url)...)
			if status != 0 || out.String() != want {
				t.Errorf("beside an honest node: status %d, %q\n%s", status, out.String(), errOut.String())
			}
		})
	}
}

// testProvenKills checks that a command that appends to a file and is killed repeatedly writes each
// change once.
func testProvenKills(t *testing.T, w *singleNode) {
	first := w.run(t, "CREATE TABLE k (id bigint PRIMARY KEY, v int)")
	dir := t.TempDir()
	name, state := filepath.Join(dir, "out.json"), filepath.Join(dir, "state")
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	start := func(more ...string) *exec.Cmd {
		out, err := os.OpenFile(name, os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o600)
		if err != nil {
			t.Fatal(err)
		}
		defer out.Close()
		cmd := exec.CommandContext(t.Context(), self, append([]string{
			"k", "--prove", "--trust", w.genesis, "--output", "json", "--state", state,
			"--from-height", fmt.Sprint(first),
		}, more...)...)
		cmd.Env = append(os.Environ(), nodeVariable+"="+w.url)
		cmd.Stdout, cmd.Stderr = out, os.Stderr
		if err := cmd.Start(); err != nil {
			t.Fatal(err)
		}
		return cmd
	}
	last := first
	for i := range 12 {
		before, _ := os.ReadFile(state)
		cmd := start()
		last = w.run(t,
			fmt.Sprintf("INSERT INTO k SELECT g, %d FROM generate_series(%d, %d) g", i, 9*i, 9*i+8),
			fmt.Sprintf("UPDATE k SET v = -1 WHERE id %% 5 = %d", i%5))
		time.Sleep(time.Duration(i*17%90) * time.Millisecond)
		_ = cmd.Process.Kill()
		_ = cmd.Wait()
		if before != nil && i%3 == 0 { // simulate a crash between writing output and saving state
			if err := os.WriteFile(state, before, 0o600); err != nil {
				t.Fatal(err)
			}
		}
	}
	for i := range 80 { // more blocks than stay in memory
		last = w.run(t, fmt.Sprintf("UPDATE k SET v = v + 1 WHERE id = %d", i))
	}
	for i := range 6 { // while it catches up
		cmd := start()
		time.Sleep(time.Duration(50+20*i) * time.Millisecond)
		_ = cmd.Process.Kill()
		_ = cmd.Wait()
	}
	if err := start("--to-height", fmt.Sprint(last)).Wait(); err != nil {
		t.Fatal(err)
	}
	got, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	want := w.printed(t, "k", "--prove", "--trust", w.genesis, "--output", "json",
		"--from-height", fmt.Sprint(first), "--to-height", fmt.Sprint(last))
	if string(got) != want || len(want) == 0 {
		t.Errorf("it wrote\n%s\nwant\n%s", got, want)
	}
	if line, _, _ := strings.Cut(want, "\n"); !strings.Contains(line, `"proof":{"since":`) ||
		!strings.Contains(line, `"relied_on":"genesis `) {
		t.Error("no proof in ", line)
	}
}

// testFar checks that a subscriber that lags by more blocks than stay in memory gets the same
// output as without proofs.
func testFar(t *testing.T, w *singleNode, first, last int64) {
	for _, relation := range []string{"t", "s", "counts", "never"} {
		span := []string{
			relation, "--from-height", fmt.Sprint(first), "--to-height", fmt.Sprint(last), "--output", "csv",
		}
		want := w.printed(t, span...)
		if got := w.printed(t, append(span, "--prove", "--trust", w.genesis)...); got != want {
			t.Errorf("%s:\n%s\nwant\n%s", relation, got, want)
		}
	}
}

// testEnds checks that the command fails with a clear message if a relation can no longer be
// followed, even though its old rows still prove to be unchanged.
func testEnds(t *testing.T, w *singleNode) {
	for i, c := range []struct{ change, want string }{
		{"DROP TABLE %s", "was dropped "},
		{"DROP TABLE %[1]s; CREATE TABLE %[1]s (id bigint PRIMARY KEY)", "was dropped and recreated "},
		{"ALTER MATERIALIZED VIEW %s_v SUSPEND", "was suspended "},
		{
			"CREATE OR REPLACE MATERIALIZED VIEW %[1]s_v AS SELECT id, 1 AS n FROM %[1]s, " +
				"(VALUES (1), (2)) AS two (n)",
			"changed its key ",
		},
	} {
		name := fmt.Sprint("gone", i)
		first := w.run(t, fmt.Sprintf("CREATE TABLE %s (id bigint PRIMARY KEY)", name),
			fmt.Sprintf("INSERT INTO %s VALUES (1)", name))
		relation := name
		if strings.Contains(c.change, "_v") {
			relation += "_v"
			first = w.run(t, fmt.Sprintf("CREATE MATERIALIZED VIEW %s AS SELECT id FROM %s", relation, name))
		}
		changes := strings.Split(fmt.Sprintf(c.change, name), "; ")
		if len(changes) > 1 { // both before the command polls
			w.run(t, append(changes, fmt.Sprintf("INSERT INTO %s VALUES (1)", name))...)
			changes = nil
		}
		ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
		defer cancel()
		var out, errOut bytes.Buffer
		ended := make(chan int, 1)
		go func() {
			ended <- runSubscribeCommand(ctx, w.url, &out, &errOut, relation, "--prove", "--trust",
				w.genesis,
				"--from-height", fmt.Sprint(first))
		}()
		w.run(t, changes...)
		if status := <-ended; status == 0 || !strings.Contains(errOut.String(), c.want) ||
			strings.Count(errOut.String(), "\n") != 1 {
			t.Errorf("%s: status %d, %s", c.change, status, errOut.String())
		}
	}
}
