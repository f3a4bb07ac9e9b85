package session

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"weir/node/pgwire"
	"weir/stream/value"
)

// told returns a result without the notice that fakeState adds.
func told(t *testing.T, s pgwire.Session, text string) string {
	t.Helper()
	return strings.ReplaceAll(ask(t, s, text), "(light) ", "")
}

// connected returns a session of the role ann.
func connected(t *testing.T, l *fakeNode) pgwire.Session {
	t.Helper()
	n := &Sessions{Node: l, Sender: l}
	s, err := n.NewSession(t.Context(), pgwire.StartupParams{User: "ann"})
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// TestTxnIDIsKnownBeforeCommit checks that a transaction has one ID, which is sent with its write,
// and that the ID is released if the transaction does not commit.
func TestTxnIDIsKnownBeforeCommit(t *testing.T) {
	l := &fakeNode{optimistic: true}
	l.grow(t, "")
	s := connected(t, l)
	steps := []struct{ text, want string }{
		{"SELECT txid_current() = txid_current()", "t SELECT 1;"},
		{"SELECT pg_current_xact_id_if_assigned() IS NULL", "t SELECT 1;"},
		{"BEGIN; SELECT pg_current_xact_id_if_assigned() IS NULL", "BEGIN; t SELECT 1;"},
		{"INSERT INTO t VALUES (50)", "INSERT 0 1;"},
		{"SAVEPOINT a", "SAVEPOINT;"},
		{"SELECT pg_xact_status(pg_current_xact_id_if_assigned())", "in progress SELECT 1;"},
		{"ROLLBACK TO a", "ROLLBACK;"},
	}
	for _, step := range steps {
		if got := told(t, s, step.text); got != step.want {
			t.Errorf("%s: %s, want %s", step.text, got, step.want)
		}
	}
	number := strings.Fields(told(t, s, "SELECT pg_current_xact_id()"))[0]
	if got := told(t, s, "SELECT txid_current()"); got != number+" SELECT 1;" {
		t.Errorf("the number was %s and is %s", number, got)
	}
	if got := told(t, s, "COMMIT"); got != "COMMIT;" || !slices.Contains(l.sent, "as "+number) {
		t.Errorf("%s, sent %q, want it as %s", got, l.sent, number)
	}
	for _, end := range []string{"ROLLBACK", "COMMIT", "INSERT INTO t VALUES ('x'); COMMIT"} {
		ask(t, s, "BEGIN; SELECT txid_current()")
		if len(l.open) != 1 {
			t.Errorf("before %s: open are %d", end, l.open)
		}
		ask(t, s, end)
		if ask(t, s, "ROLLBACK"); len(l.open) > 0 {
			t.Errorf("after %s: open are %d", end, l.open)
		}
	}
	ask(t, s, "BEGIN; SELECT txid_current()")
	if s.Close(); len(l.open) > 0 {
		t.Errorf("after the connection has ended: open are %d", l.open)
	}
}

// TestXactStatus checks status lookups by literal and by parameter, up to MaxStatusLookups at a
// time.
func TestXactStatus(t *testing.T) {
	l := &fakeNode{}
	l.grow(t, "")
	s := connected(t, l)
	calls := func(n int) string {
		var out []string
		for i := range n {
			out = append(out, fmt.Sprintf("pg_xact_status(%d)", 77+i))
		}
		return "SELECT " + strings.Join(out, ", ")
	}
	for text, want := range map[string]string{
		"SELECT pg_xact_status('77'), txid_status(78) IS NULL": "committed t SELECT 1;",
		"SELECT pg_xact_status(NULL) IS NULL":                  "t SELECT 1;",
		"SELECT pg_xact_status('77'::xid8)":                    "committed SELECT 1;",
		"SELECT pg_xact_status(id) FROM t":                     "22P02",
		calls(MaxStatusLookups + 1):                            "54000",
	} {
		if got := told(t, s, text); got != want {
			t.Errorf("%s: %s, want %s", text, got, want)
		}
	}
	mentions := "INSERT INTO t VALUES (9) -- " + calls(MaxStatusLookups+1)
	if got := told(t, s, mentions); got != "INSERT 0 1;" {
		t.Errorf("a statement that only mentions them: %s", got)
	}
	if got := told(t, s, calls(MaxStatusLookups)); !strings.HasPrefix(got, "committed ") {
		t.Errorf("%d questions: %s", MaxStatusLookups, got)
	}
	all, err := s.Parse("SELECT pg_xact_status($1)")
	if err != nil {
		t.Fatal(err)
	}
	p, err := all[0].Prepare(t.Context(), nil)
	if err != nil {
		t.Fatal(err)
	}
	w := &textWriter{}
	if _, err := p.Execute(t.Context(), []value.Datum{value.NewInt8(77)}, w); err != nil ||
		!strings.HasSuffix(w.text, "committed ") {
		t.Errorf("by a parameter: %q, %v", w.text, err)
	}
}
