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
	"weir/app/protocol"
	"weir/node/nodetest"
	"weir/stream/streamtest/postgres"
)

// levels are the isolation levels, the weakest first.
var levels = []string{"READ COMMITTED", "REPEATABLE READ", "SERIALIZABLE"}

// TestIsolationOnPostgres checks that the scenarios say what PostgreSQL does. With -rewrite it
// writes that down.
func TestIsolationOnPostgres(t *testing.T) {
	rewrite := flag.Lookup("rewrite").Value.String() == "true"
	c := postgres.Start(t)
	_, port, _ := strings.Cut(c.Conn().RemoteAddr().String(), ".s.PGSQL.")
	dsn := fmt.Sprintf("host=%s port=%s user=weir dbname=postgres",
		filepath.Dir(c.Conn().RemoteAddr().String()), port)
	datadriven.Walk(t, "testdata/isolation", func(t *testing.T, path string) {
		w := newWorld(t, dsn)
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
					// Of a deadlock either session may be the victim.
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
			w := newWorld(t, n.DSN("weir"))
			var wrong []string // datadriven ends a file at its first failure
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

// outcome is what each session was shown, and what is in the tables afterwards.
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

// recorded is what PostgreSQL does: level -> order -> outcome.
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

// atCommit is a row that was shown and then refused by COMMIT, where PostgreSQL waits and
// refuses at once.
var atCommit = regexp.MustCompile(`INSERT 0 1, (error 23)`)

// allow says whether an outcome is one of PostgreSQL's for the same order, at this level or at a
// stricter one, or for the sessions one after the other. Sessions that ended with 40001 or 40P01
// may be taken out of the order: it is then as if they had never been.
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

// serial returns the orders in which sessions come one after the other, but for those in which one
// comes before another that had ended when it began.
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

// must runs statements that prepare a scenario.
func (w *world) must(t *testing.T, text string) {
	t.Helper()
	if _, err := w.control.Exec(context.Background(), text).ReadAll(); err != nil {
		t.Fatalf("%s: %v", text, err)
	}
}
