package suites_test

import (
	"context"
	"errors"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/datadriven"
	"github.com/jackc/pgx/v5/pgconn"
)

// scenario is an "orders" command of a test file. It defines sessions of one transaction each, and
// the interleavings in which their steps run.
//
//	reset DELETE FROM t; INSERT INTO t VALUES (1)      before each interleaving
//	a SELECT n FROM t                                  a step of session a; COMMIT is its last
//	b UPDATE t SET n = 2
//	end SELECT * FROM t                                the final state to compare
//	in abab ba                                         the next step of a, of b, ...; then the rest
type scenario struct {
	reset, end string
	steps      map[byte][]string
	orders     []string
}

func parseScenario(t *testing.T, d *datadriven.TestData) *scenario {
	s := &scenario{steps: map[byte][]string{}}
	var orders []string
	for line := range strings.Lines(d.Input) {
		what, text, _ := strings.Cut(strings.TrimSpace(line), " ")
		switch {
		case what == "reset":
			s.reset = text
		case what == "end":
			s.end = text
		case what == "in":
			orders = strings.Fields(text)
		case len(what) == 1:
			s.steps[what[0]] = append(s.steps[what[0]], text)
		default:
			d.Fatalf(t, "no session, reset, end or in: %q", line)
		}
	}
	for name := range s.steps {
		s.steps[name] = append(s.steps[name], "COMMIT")
	}
	for _, order := range orders {
		for _, name := range sortedKeys(s.steps) {
			missing := len(s.steps[name]) - strings.Count(order, string(name))
			if missing < 0 {
				d.Fatalf(t, "order %s has too many steps of %c", order, name)
			}
			order += strings.Repeat(string(name), missing)
		}
		s.orders = append(s.orders, order)
	}
	return s
}

// recorded returns the interleavings, and their variants with some sessions removed.
func (s *scenario) recorded() []string {
	var all []string
	names := sortedKeys(s.steps)
	for _, order := range slices.Concat(s.orders, serial(s.orders[0])) {
		for without := range 1<<len(names) - 1 {
			left := order
			for i, name := range names {
				if without&(1<<i) != 0 {
					left = strings.ReplaceAll(left, string(name), "")
				}
			}
			if !slices.Contains(all, left) {
				all = append(all, left)
			}
		}
	}
	return all
}

// runner runs scenarios on a server.
type runner struct {
	control  *pgconn.PgConn
	sessions map[byte]*session
	dsn      string
	blind    bool // the server cannot report which sessions are blocked
}

// session is one session of a scenario.
type session struct {
	conn    *pgconn.PgConn
	steps   []string
	next    int
	shown   []string
	failed  bool
	running chan string // receives the result of the step in progress
}

func newRunner(t *testing.T, dsn string) *runner {
	return &runner{control: connect(t, dsn), sessions: map[byte]*session{}, dsn: dsn}
}

func connect(t *testing.T, dsn string) *pgconn.PgConn {
	t.Helper()
	c, err := pgconn.Connect(t.Context(), dsn)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = c.Close(context.Background()) })
	return c
}

// run executes the steps in the given order. A blocked session runs its next steps once it is
// unblocked.
func (w *runner) run(t *testing.T, s *scenario, level, order string) outcome {
	t.Helper()
	w.must(t, s.reset)
	sessions := map[byte]*session{}
	for _, name := range sortedKeys(s.steps) {
		if !strings.Contains(order, string(name)) {
			continue
		}
		if w.sessions[name] == nil {
			c := connect(t, w.dsn)
			// Detect deadlocks quickly, so that the victim is the session that closes the cycle rather than
			// the one that has waited longest.
			exec(c, "SET deadlock_timeout = '100ms'")
			w.sessions[name] = &session{conn: c}
		}
		p := w.sessions[name]
		p.steps, p.next, p.shown, p.failed, p.running = s.steps[name], 0, nil, false, nil
		sessions[name] = p
		if got := exec(p.conn, "BEGIN ISOLATION LEVEL "+level); got != "BEGIN" {
			t.Fatalf("BEGIN: %s", got)
		}
	}
	todo := order
	for todo != "" {
		// Pick the first step whose session is not blocked.
		at := strings.IndexFunc(todo, func(name rune) bool {
			return sessions[byte(name)].running == nil
		})
		if at < 0 {
			w.settle(t, sessions)
			continue
		}
		p := sessions[todo[at]]
		todo = todo[:at] + todo[at+1:]
		if !p.failed {
			p.begin(p.steps[p.next])
			p.next++
		}
		w.settle(t, sessions)
	}
	busy := func(name byte) bool { return sessions[name].running != nil }
	for slices.ContainsFunc(sortedKeys(sessions), busy) {
		w.settle(t, sessions)
	}
	got := outcome{sessions: map[byte]string{}, end: exec(w.control, s.end)}
	for name, p := range sessions {
		got.sessions[name] = strings.Join(p.shown, ", ")
	}
	return got
}

func (p *session) begin(text string) {
	running := make(chan string, 1)
	p.running = running
	go func() { running <- exec(p.conn, text) }()
}

// catches reports whether a savepoint catches the error of the last step.
func (p *session) catches() bool {
	return p.next < len(p.steps) && strings.HasPrefix(p.steps[p.next], "ROLLBACK TO")
}

// settle waits until every session is idle or blocked.
func (w *runner) settle(t *testing.T, sessions map[byte]*session) {
	t.Helper()
	for _, name := range sortedKeys(sessions) {
		p := sessions[name]
		for began := time.Now(); p.running != nil; {
			select {
			case got := <-p.running:
				p.running = nil
				p.shown = append(p.shown, got)
				if strings.HasPrefix(got, "error ") && !p.catches() {
					p.failed = true
					exec(p.conn, "ROLLBACK")
				}
				// Finishing this step may have unblocked other sessions.
				w.settle(t, sessions)
				return
			case <-time.After(5 * time.Millisecond):
			}
			if time.Since(began) > time.Minute {
				t.Fatalf("session %c does not end", name)
			}
			if w.isBlocked(p, time.Since(began)) {
				break
			}
		}
	}
}

// isBlocked reports whether a session is waiting for another one.
func (w *runner) isBlocked(p *session, since time.Duration) bool {
	if !w.blind {
		params := [][]byte{[]byte(strconv.Itoa(int(p.conn.PID())))}
		r := w.control.ExecParams(context.Background(),
			"SELECT cardinality(pg_blocking_pids($1::int)) > 0", params, nil, nil, nil).Read()
		if r.Err == nil {
			return len(r.Rows) == 1 && string(r.Rows[0][0]) == "t"
		}
		w.blind = true
	}
	return since > 2*time.Second
}

// exec returns the rows of a statement, its tag, or its SQLSTATE.
func exec(c *pgconn.PgConn, text string) string {
	results, err := c.Exec(context.Background(), text).ReadAll()
	var failed *pgconn.PgError
	switch {
	case errors.As(err, &failed):
		return "error " + failed.Code
	case err != nil:
		return "error " + err.Error()
	}
	last := results[len(results)-1]
	if len(last.FieldDescriptions) == 0 {
		return last.CommandTag.String()
	}
	rows := make([]string, len(last.Rows))
	for i, row := range last.Rows {
		rows[i] = string(slices.Concat(joined(row)...))
	}
	return "[" + strings.Join(rows, ", ") + "]"
}

// joined inserts a space between the values of a row.
func joined(row [][]byte) [][]byte {
	var out [][]byte
	for i, value := range row {
		if i > 0 {
			out = append(out, []byte(" "))
		}
		out = append(out, value)
	}
	return out
}
