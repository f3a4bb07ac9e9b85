package node_test

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"

	"weir/internal/sqlquote"
	"weir/node"
	"weir/node/nodetest"
)

// These searches send statements that are likely to be invalid. Weir must fail where PostgreSQL
// does. It may also refuse others, which they report with -v.

var searchDraws = flag.Int("sqldiff.draws", 1, "the invalid inputs for each function and name")

// errorComparer compares whether statements fail.
type errorComparer struct {
	t              *testing.T
	weir, postgres *pgconn.PgConn
	accepted       *regexp.Regexp // the statements that only Weir is known to accept
	compared       int
}

func newErrorComparer(t *testing.T) *errorComparer {
	c := &errorComparer{
		t:        t,
		weir:     nodetest.Connect(t, roleDSN("weir", node.ServeWithoutConsensus(t, newestVersion))),
		postgres: nodetest.Connect(t, referenceDatabase(t)+" timezone=UTC statement_timeout=20s"),
		accepted: regexp.MustCompile(strings.Join(invalidInputs(t, "accepted.txt"), "|")),
	}
	t.Cleanup(func() { t.Logf("%d statements compared", c.compared) })
	return c
}

// invalidInputs returns the lines of a file, without its comments.
func invalidInputs(t *testing.T, name string) (lines []string) {
	text, err := os.ReadFile("testdata/invalid/" + name)
	if err != nil {
		t.Fatal(err)
	}
	for line := range strings.Lines(string(text)) {
		if line = strings.TrimSpace(line); line != "" && line[0] != '#' && line[0] != '-' {
			lines = append(lines, line)
		}
	}
	return lines
}

// compare runs a statement in a transaction that it rolls back. It returns false if Weir lacks the
// function or the feature.
func (c *errorComparer) compare(sql string) (supported bool) {
	try := func(conn *pgconn.PgConn) (string, error) {
		defer runEach(c.t, conn, "ROLLBACK")
		return nodetest.Answer(c.t, conn, "BEGIN; "+sql)
	}
	got, weir := try(c.weir)
	failure := fmt.Sprint(weir)
	if strings.Contains(failure, "SQLSTATE 42883") || strings.Contains(failure, "SQLSTATE 0A000") {
		return false
	}
	c.compared++
	switch _, postgres := try(c.postgres); {
	case strings.Contains(failure, "SQLSTATE XX"):
		c.t.Errorf("%s\n\t%v", sql, weir)
	case weir != nil && postgres == nil:
		c.t.Logf("refused: %s\n\t%v", sql, weir)
	case weir == nil && postgres != nil && !c.accepted.MatchString(sql):
		c.t.Errorf("%s\n\tgives %.80q, not %v", sql, got, postgres)
	}
	return true
}

// TestSearchInvalidArguments calls PostgreSQL's functions and casts with values at and beyond the
// bounds of their domains.
func TestSearchInvalidArguments(t *testing.T) {
	c, random := newErrorComparer(t), rand.New(rand.NewPCG(*searchSeed, 0))
	values, types := map[string][]string{}, []string{}
	for _, line := range invalidInputs(t, "arguments.txt") {
		fields := strings.Split(line, " | ")
		values[fields[0]], types = fields[1:], append(types, fields[0])
	}
	draw := func(typ string) string {
		return sqlquote.Literal(values[typ][random.IntN(len(values[typ]))]) + "::" + typ
	}
	for _, typ := range types {
		for range 5 * *searchDraws {
			c.compare("SELECT " + draw("text") + "::" + typ)
		}
	}
	concrete := strings.NewReplacer("anycompatiblearray", "integer[]", "anyarray", "integer[]",
		"anycompatible", "integer", "anyelement", "integer", "anyrange", "int4range", `"any"`, "text")
	signatures := nodetest.AnswerOrState(t, c.postgres, `SELECT quote_ident(proname),
		oidvectortypes(proargtypes) FROM pg_proc WHERE prokind = 'f' AND provolatile <> 'v'
		AND pronargs > 0 AND proname !~ '^(pg_|has_|generate_series)' ORDER BY 1, 2`)
	for signature := range strings.SplitSeq(concrete.Replace(signatures), ";") {
		name, parameters, _ := strings.Cut(signature, "|")
		for calls, more := 0, true; more && calls < *searchDraws; calls++ {
			var args []string
			for typ := range strings.SplitSeq(parameters, ", ") {
				if more = more && values[typ] != nil; more {
					args = append(args, draw(typ))
				}
			}
			more = more && c.compare("SELECT "+name+"("+strings.Join(args, ", ")+")")
		}
	}
}

// TestSearchInvalidObjects names objects that do not exist, or that are of another kind.
func TestSearchInvalidObjects(t *testing.T) {
	c, lines := newErrorComparer(t), invalidInputs(t, "objects.sql")
	random := rand.New(rand.NewPCG(*searchSeed, 0))
	runEach(t, c.weir, lines[0])
	runEach(t, c.postgres, lines[0])
	hole, valid := regexp.MustCompile(`<[\w"]+>`), func(s string) string { return s[1 : len(s)-1] }
	for _, line := range lines[1:] {
		for _, at := range hole.FindAllStringIndex(line, -1) {
			names := []string{"t", "v", "i", "q", "e", "f", "p"}
			random.Shuffle(len(names), func(i, k int) { names[i], names[k] = names[k], names[i] })
			for _, name := range append([]string{"nothing"}, names...)[:min(*searchDraws, 8)] {
				c.compare(hole.ReplaceAllStringFunc(line[:at[0]]+name+line[at[1]:], valid))
			}
		}
	}
}
