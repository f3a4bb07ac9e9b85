package auditlog

import (
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"weir/node/config"
)

func count(path, text string) int {
	b, _ := os.ReadFile(path)
	return strings.Count(string(b), text)
}

func TestRefusalsAreLimited(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for clients, limit := range map[int]int{1: MaxRefusalsPerClient, 200: MaxRefusals} {
			l := Open(t.TempDir(), config.DefaultAudit(), nil)
			for i := range limit + 1 {
				l.Record(Event{Kind: Denied, Client: fmt.Sprintf("192.0.2.%d:%d", i%clients, i), Error: "no"})
			}
			l.Record(Event{Kind: Login, Client: "192.0.2.0:1"})
			time.Sleep(2 * time.Minute)
			for text, want := range map[string]int{Denied: limit, Login: 1, `"count":1}`: 1} {
				if got := count(l.file.path, text); got != want {
					t.Errorf("%s: %d, want %d", text, got, want)
				}
			}
		}
	})
}

func TestRotationAndEscaping(t *testing.T) {
	var fallback strings.Builder
	l := Open(t.TempDir(), config.DefaultAudit(), slog.New(slog.NewTextHandler(&fallback, nil)))
	l.file.maxBytes, l.file.keep = 1, 2
	long := strings.Repeat("x", MaxFieldBytes)
	for _, role := range []string{"dropped", long, long + "x", "a\n\u009b\u202eé"} {
		l.Record(Event{Role: role})
	}
	for suffix, want := range map[string]string{"": `"a\n\u009b\u202eé"`, ".1": `x..."`, ".2": `x"`} {
		if count(l.file.path+suffix, want) != 1 || count(l.file.path+".3", "\n") != 0 {
			t.Errorf("the file %q lacks %s", suffix, want)
		}
	}
	l.file.path = filepath.Join(l.file.path, "impossible")
	if l.Record(Event{Role: "ada"}); !strings.Contains(fallback.String(), "ada") {
		t.Error("the event is lost")
	}
}

func FuzzAdministrative(f *testing.F) {
	for _, c := range [][2]string{
		{"insert into t values ('a;b');", ""},
		{"SET x = 1; (SELECT 1)", ""},
		{"SELECT 1; /* hidden */ DROP -- x\n TABLE `t`", "DROP TABLE `t`"},
		{
			"ERASE FROM t WHERE a IN ('ada', 1.5, $$x$$, E'y', x'ab')",
			"ERASE FROM t WHERE a IN (?, ?, ?, ?, ?)",
		},
		{"SET STATEMENT timezone = 'UTC' FOR CREATE ROLE a PASSWORD 'b'", "CREATE ROLE a PASSWORD ?"},
		{"CALL vote(3, 'yes')", "CALL vote(3, 'yes')"},
	} {
		if got := strings.Join(Administrative(c[0]), ";"); got != c[1] {
			f.Errorf("%s: %s", c[0], got)
		}
		f.Add(c[0])
	}
	f.Fuzz(func(_ *testing.T, text string) { Administrative(text) })
}
