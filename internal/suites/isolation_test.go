package suites_test

import (
	"context"
	"flag"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"

	"weir/app/auth"
	"weir/node/nodetest"
	"weir/protocol"
	"weir/stream/streamtest/postgres"
)

// levels lists the isolation levels, weakest first.
var levels = []string{"READ COMMITTED", "REPEATABLE READ", "SERIALIZABLE"}

// TestIsolationOnPostgres checks that the recorded outcomes match PostgreSQL. With -rewrite, it
// records them.
func TestIsolationOnPostgres(t *testing.T) {
	rewrite := flag.Lookup("rewrite").Value.String() == "true"
	c := postgres.Start(t)
	_, port, _ := strings.Cut(c.Conn().RemoteAddr().String(), ".s.PGSQL.")
	dsn := fmt.Sprintf("host=%s port=%s user=weir dbname=postgres",
		filepath.Dir(c.Conn().RemoteAddr().String()), port)
	datadriven.Walk(t, "testdata/isolation", func(t *testing.T, path string) {
		w := newRunner(t, dsn)
		datadriven.RunTest(t, path, func(t *testing.T, d *datadriven.TestData) string {
			if d.Cmd == "tables" {
				w.must(t, d.Input)
				return ""
			}
			s, known := parseScenario(t, d), parseRecorded(d.Expected)
			var out strings.Builder
			for i, level := range levels {
				fmt.Fprintln(&out, level)
				for _, order := range s.recorded() {
					got := w.run(t, s, level, order)
					text := got.String()
					// Either session may be the victim of a deadlock.
					victim := strings.Contains(text, "40P01")
					if !rewrite && victim && known.allow(levels[i:], order, got) {
						text = known[level][order]
					}
					fmt.Fprintf(&out, "  %s: %s\n", order, text)
				}
			}
			return out.String()
		})
	})
}

// TestIsolation runs the scenarios on Weir.
func TestIsolation(t *testing.T) {
	if testing.Short() {
		t.Skip("runs a validator for some seconds")
	}
	n := nodetest.Start(t, func(g *auth.Genesis) { g.ProtocolVersion = protocol.Newest })
	files, _ := filepath.Glob("testdata/isolation/*")
	for _, path := range files {
		t.Run(filepath.Base(path), func(t *testing.T) {
			t.Parallel()
			w := newRunner(t, n.DSN("weir"))
			var wrong []string // datadriven would stop at the first failure
			datadriven.RunTest(t, path, func(t *testing.T, d *datadriven.TestData) string {
				if d.Cmd == "tables" {
					w.must(t, d.Input)
					return ""
				}
				s, known := parseScenario(t, d), parseRecorded(d.Expected)
				for i, level := range levels {
					for _, order := range s.orders {
						got := w.run(t, s, level, order)
						if known.allow(levels[i:], order, got) {
							continue
						}
						wrong = append(wrong, fmt.Sprintf("%s: %s, order %s:\n  got        %s\n  PostgreSQL %s",
							d.Pos, level, order, got, known[level][order]))
					}
				}
				return d.Expected
			})
			for _, text := range wrong {
				t.Error(text)
			}
		})
	}
}

// outcome is the results that each session saw, and the final contents of the tables.
type outcome struct {
	sessions map[byte]string
	end      string
}

func (o outcome) String() string {
	var parts []string
	for _, name := range sortedKeys(o.sessions) {
		parts = append(parts, fmt.Sprintf("%c %s", name, o.sessions[name]))
	}
	return strings.Join(append(parts, "end "+o.end), "; ")
}

// recorded maps isolation level and interleaving to the outcome on PostgreSQL.
type recorded map[string]map[string]string

func parseRecorded(text string) recorded {
	known, level := recorded{}, ""
	for line := range strings.Lines(text) {
		line = strings.TrimSuffix(line, "\n")
		if order, what, ok := strings.Cut(line, ": "); ok && strings.HasPrefix(line, "  ") {
			known[level][strings.TrimSpace(order)] = what
		} else {
			level = line
			known[level] = map[string]string{}
		}
	}
	return known
}

// atCommit matches an insert that succeeds and then fails at COMMIT, where PostgreSQL would block
// and fail the insert itself.
var atCommit = regexp.MustCompile(`INSERT 0 1, (error 23)`)

// allow reports whether an outcome is one that PostgreSQL produces for the same interleaving, at
// this or a stricter level, or for a serial execution. Sessions that failed with 40001 or 40P01 may
// be removed from the interleaving, as if they had never run.
func (known recorded) allow(levels []string, order string, got outcome) bool {
	left, rest := order, outcome{sessions: map[byte]string{}, end: got.end}
	for name, shown := range got.sessions {
		if strings.HasSuffix(shown, "40001") || strings.HasSuffix(shown, "40P01") {
			left = strings.ReplaceAll(left, string(name), "")
		} else {
			rest.sessions[name] = atCommit.ReplaceAllString(shown, "$1")
		}
	}
	orders := append(serial(left), left)
	for _, level := range levels {
		if left == "" || known[level][order] == got.String() ||
			slices.ContainsFunc(orders, func(o string) bool { return known[level][o] == rest.String() }) {
			return true
		}
	}
	return false
}

// serial returns the serial orders of the sessions that respect real-time order: no session
// precedes one that had finished before it began.
func serial(order string) []string {
	if order == "" {
		return []string{""}
	}
	var all []string
	for i := range len(order) {
		first := order[i : i+1]
		if strings.Contains(order[:i], first) {
			continue
		}
		ended := func(name byte) bool { return strings.LastIndexByte(order, name) < i }
		if slices.ContainsFunc([]byte(order[:i]), ended) {
			continue
		}
		for _, rest := range serial(strings.ReplaceAll(order, first, "")) {
			all = append(all, strings.Repeat(first, strings.Count(order, first))+rest)
		}
	}
	return all
}

func sortedKeys[V any](m map[byte]V) []byte {
	var keys []byte
	for k := range m {
		keys = append(keys, k)
	}
	slices.Sort(keys)
	return keys
}

// must runs the setup statements of a scenario.
func (w *runner) must(t *testing.T, text string) {
	t.Helper()
	if _, err := w.control.Exec(context.Background(), text).ReadAll(); err != nil {
		t.Fatalf("%s: %v", text, err)
	}
}
