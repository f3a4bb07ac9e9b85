package dispatch

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"weir/node/pgwire"
	"weir/node/session"
)

// parsedBy is a statement that records its parser.
type parsedBy struct {
	pgwire.Statement
	name string
}

type wrapper struct{ parsedBy }

func (w *wrapper) Wrap(inner pgwire.Statement) { w.name = "wrapped " + fmt.Sprint(inner) }

func (p parsedBy) String() string { return p.name }

// host is a session for which every word is a statement.
type host struct {
	session.Host
	text string
}

func (h *host) Parse(text string) (out []pgwire.Statement, err error) {
	h.text = text
	for word := range strings.FieldsSeq(strings.ReplaceAll(text, ";", " ")) {
		out = append(out, parsedBy{name: "host " + word})
	}
	return out, nil
}

// grammar accepts the statements that consist of its name or the word "any", and wraps COMMIT.
func grammar(name string) Grammar {
	return Grammar{
		Concerns: func(text string) bool { return MayBeginWith(text, []string{name, "any"}) },
		Parse: func(r *Reader) (pgwire.Statement, error) {
			switch {
			case r.Word("commit"):
				return &wrapper{}, nil
			case r.Word(name), r.Word("any"):
				return parsedBy{name: name}, r.End()
			}
			r.At++ // the next grammar must start at the first token again
			return nil, nil
		},
		Rewrite: func(text string) (string, error) {
			return strings.ReplaceAll(text, "old", "new"), nil
		},
	}
}

func TestParseDividesStatements(t *testing.T) {
	for _, c := range []struct{ text, want, rest string }{
		{"old", "[host old]", "old"},
		{
			"any; é;b;; commit; old", "[a host é b wrapped host commit host new]",
			"   ; é; ;; commit; new",
		},
		{"a; 'x", "[host a host 'x]", "a; 'x"},
		{"x; a b; b a", `42601 at 6`, ""},
		{"a; x y", "the session parsed another number of statements than expected", " ; x y"},
	} {
		h := &host{}
		out, err := Session{Host: h, grammars: []Grammar{grammar("a"), grammar("b")}}.Parse(c.text)
		got := fmt.Sprint(out)
		if e, ok := err.(*pgwire.Error); ok {
			got = fmt.Sprintf("%s at %d", e.SQLState, e.Position)
		} else if err != nil {
			got = err.Error()
		}
		if got != c.want || h.text != c.rest {
			t.Errorf("%q: got %s, and the session parsed %q", c.text, got, h.text)
		}
	}
}

type refusing struct{ Extension }

func (refusing) CheckStartup(pgwire.StartupParams) error { return context.Canceled }

// pg_basebackup asks for the database "replication", which the session would refuse first.
func TestStartupIsCheckedBeforeTheSession(t *testing.T) {
	b := &Backend{Sessions: &session.Sessions{}, Extensions: []Extension{refusing{}}}
	_, err := b.NewSession(t.Context(), pgwire.StartupParams{Database: "replication"})
	if err != context.Canceled {
		t.Error(err)
	}
}
