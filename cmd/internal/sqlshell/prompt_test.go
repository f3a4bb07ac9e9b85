package sqlshell

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"
)

// runPrompt runs a prompt on the given keys, and returns the executed statements and the screen
// contents.
func runPrompt(t *testing.T, keys io.Reader, run func(ctx context.Context)) ([]string, string) {
	t.Helper()
	var ran []string
	var screen bytes.Buffer
	p := prompt{
		keys:     newKeyboard(t.Context(), keys),
		txStatus: func() (bool, bool) { return len(ran) == 1, false },
		size:     func() (int, int, error) { return 0, 0, errors.New("no terminal") },
		run: func(ctx context.Context, s string, _ io.Writer) {
			ran = append(ran, s)
			run(ctx)
		},
	}
	if err := p.loop(t.Context(), &screen); err != nil {
		t.Fatal(err)
	}
	return ran, screen.String()
}

// fakeTerminal supplies keys. It reaches EOF only after a given number of statements have run,
// because EOF cancels the running statement.
type fakeTerminal struct {
	io.Reader
	left int
	over chan struct{}
}

func newFakeTerminal(keys string, statements int) *fakeTerminal {
	k := &fakeTerminal{strings.NewReader(keys), statements, make(chan struct{})}
	if statements == 0 {
		close(k.over)
	}
	return k
}

func (k *fakeTerminal) Read(p []byte) (int, error) {
	n, err := k.Reader.Read(p)
	if err != nil {
		<-k.over
	}
	return n, err
}

func (k *fakeTerminal) run(context.Context) {
	if k.left--; k.left == 0 {
		close(k.over)
	}
}

// TestStatementsOfSeveralLines checks that a statement ends at its semicolon, regardless of line
// breaks.
func TestStatementsOfSeveralLines(t *testing.T) {
	for keys, want := range map[string][]string{
		"select 1;\r":                            {"select 1"},
		"select\r'a;\rb';\r\\q\rselect 2;\r":     {"select\n'a;\nb'"},
		"select 1; select 2;\r":                  {"select 1", "select 2"},
		"create function f() as $$\ra;\r$$;\r":   {"create function f() as $$\na;\n$$"},
		"\\d t\rhelp\rselect 3;\r":               {"DESCRIBE t", "select 3"},
		"select 'a\r\x03select 4;\r":             {"select 4"},
		"select 5;\r\x1b[A\r":                    {"select 5", "select 5"},
		"select 6":                               nil,
		"\\nosuch\rselect 7;\rexit\rselect 8;\r": {"select 7"},
	} {
		on := newFakeTerminal(keys, len(want))
		if got, screen := runPrompt(t, on, on.run); !slices.Equal(got, want) {
			t.Errorf("%q ran %q, want %q\n%s", keys, got, want, screen)
		}
	}
	on := newFakeTerminal("begin;\rselect\r1;\r", 2)
	_, screen := runPrompt(t, on, on.run)
	for _, want := range []string{"weir=> ", "weir*=> ", "weir*-> "} {
		if !strings.Contains(screen, want) {
			t.Errorf("the screen lacks %q:\n%s", want, screen)
		}
	}
}

// TestCtrlCStopsWhatRuns checks that Ctrl-C cancels the running statement and the rest of its line.
func TestCtrlCStopsWhatRuns(t *testing.T) {
	in, keys := io.Pipe()
	go func() { _, _ = keys.Write([]byte("select 1; select 2;\r")) }()
	got, _ := runPrompt(t, in, func(ctx context.Context) {
		if _, err := keys.Write([]byte{ctrlC}); err != nil {
			t.Error(err)
		}
		<-ctx.Done()
		keys.Close()
	})
	if !slices.Equal(got, []string{"select 1"}) {
		t.Errorf("ran %q", got)
	}
}

func TestHistoryIsBounded(t *testing.T) {
	h := &history{}
	for i := range maxHistory + 1 {
		if h.Add(fmt.Sprint(i)); i == maxHistory-1 && (h.Len() != maxHistory || h.At(i) != "0") {
			t.Errorf("%d lines, the oldest %s", h.Len(), h.At(i))
		}
	}
	if h.Len() != maxHistory || h.At(0) != fmt.Sprint(maxHistory) || h.At(maxHistory-1) != "1" {
		t.Errorf("%d lines from %s to %s", h.Len(), h.At(maxHistory-1), h.At(0))
	}
}

// TestPGAddress checks that the PostgreSQL port is one below the HTTP port unless a postgres:// URL
// is given.
func TestPGAddress(t *testing.T) {
	for node, want := range map[string]string{
		"http://127.0.0.1:9348": "127.0.0.1:9347", "postgres://db:5": "db:5",
		"http://[::1]:9358": "[::1]:9357", "http://example.org": "", "http://a:1": "",
	} {
		if got, err := pgAddress(node); got != want || (err == nil) != (want != "") {
			t.Errorf("%s: %q, %v", node, got, err)
		}
	}
}
