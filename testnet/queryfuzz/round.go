package queryfuzz

import (
	"fmt"
	"math/rand/v2"
	"strings"
)

// Interface says how a request reaches the node.
type Interface string

// The interfaces. The paths are those of the HTTP API.
const (
	// Session runs statements on one connection of the PostgreSQL protocol, and reads all rows.
	Session Interface = "session"
	JSON    Interface = "/v1/query"
	Arrow   Interface = "arrow"
	Proof   Interface = "/v1/prove"
	Lineage Interface = "/v1/why"
)

// Request is what one client asks at a time. Only a Session has several statements.
type Request struct {
	Interface  Interface
	Statements []string
}

// String abbreviates the request.
func (r Request) String() string {
	const most = 1000
	text := strings.Join(r.Statements[:min(len(r.Statements), 4)], "; ")
	if len(text) > most {
		text = text[:most/2] + " ... " + text[len(text)-most/2:]
	}
	return fmt.Sprintf("%s, %d statements: %s", r.Interface, len(r.Statements), text)
}

// Setup returns the statements that create the relations that all rounds read.
func Setup() []string {
	return []string{
		"CREATE TABLE narrow (k int PRIMARY KEY, g int, s text)",
		"INSERT INTO narrow SELECT k, k % 100, md5(k::text) FROM generate_series(1, 40000) k",
		"CREATE TABLE wide (k int PRIMARY KEY, g int, s text)",
		"INSERT INTO wide SELECT k, k % 3, repeat(md5(k::text), 1000) FROM generate_series(1, 300) k",
		"CREATE TABLE altered (k int PRIMARY KEY, g int)",
		"INSERT INTO altered SELECT k, k % 10 FROM generate_series(1, 10000) k",
		"ALTER TABLE altered ADD COLUMN filled text DEFAULT repeat('n', 1000)",
		"CREATE STREAM events (k int, g int, s text)",
		"INSERT INTO events SELECT k, g, s FROM narrow WHERE k <= 5000",
		"CREATE MATERIALIZED VIEW totals AS SELECT g, count(*), max(s) FROM narrow GROUP BY g",
		"CREATE MATERIALIZED VIEW lengths AS " +
			"SELECT g, max(length(t)) FROM (SELECT g, repeat(s, 10) AS t FROM wide) x GROUP BY g",
		"CREATE FUNCTION large(x int) RETURNS int RETURN " + tree(0, 250),
	}
}

// tree returns a balanced expression of x with a leaf for each number from lo to hi-1.
func tree(lo, hi int) string {
	if hi-lo == 1 {
		return fmt.Sprintf("(x + %d)", lo)
	}
	return "(" + tree(lo, (lo+hi)/2) + " # " + tree((lo+hi)/2, hi) + ")"
}

// Round has a list of requests for each client. The clients run at the same time.
type Round [][]Request

// NewRound returns the round of a seed.
func NewRound(seed uint64) Round {
	const requests = 3
	g := generator{rand.New(rand.NewPCG(seed, 0))}
	round := make(Round, 2+g.IntN(5))
	for c := range round {
		for range requests {
			round[c] = append(round[c], g.request())
		}
	}
	switch g.IntN(4) {
	case 0:
		round[0][0] = Request{Session, g.catalog(fmt.Sprint("tenant", g.IntN(3)))}
	case 1: // many clients do the same
		for r := round[0][0]; len(round) < 24; {
			round = append(round, []Request{r})
		}
	}
	return round
}

func (g generator) request() Request {
	session := func(statements ...string) Request { return Request{Session, statements} }
	one := func(to Interface, templates ...string) Request {
		return Request{to, []string{g.fill(g.pick(templates...), 0)}}
	}
	switch g.IntN(20) {
	case 0, 1:
		return Request{JSON, []string{g.query()}}
	case 2:
		return Request{Arrow, []string{g.query()}}
	case 3:
		return session("BEGIN", "DECLARE a CURSOR FOR "+g.query(), "FETCH 10 FROM a",
			"DECLARE b CURSOR FOR "+g.query(), "FETCH ALL FROM b")
	case 4:
		return session(g.pick("EXPLAIN ANALYZE ", "CREATE TEMPORARY TABLE kept AS ") + g.query())
	case 5:
		if q := g.query(); !strings.Contains(q, "MATCH_RECOGNIZE") { // which COPY does not support
			return session("COPY (" + q + ") TO STDOUT")
		}
	case 6:
		return one(Proof, "TABLE wide", "TABLE narrow", "TABLE events",
			"<<many SELECT s FROM wide WHERE k > # UNION ALL >> SELECT ''")
	case 7:
		return one(Lineage, "SELECT * FROM totals WHERE g < <<few>>", "TABLE lengths")
	case 8:
		return session(g.fill("SUBSCRIBE (SELECT k, <<operand>> AS s FROM "+
			g.pick("narrow", "wide", "(SELECT k, g, filled AS s FROM altered) a")+")", 0))
	case 9:
		return session(g.plans()...)
	case 10:
		return one(Session,
			"SELECT count(*) FROM pg_attribute a JOIN pg_class c ON c.oid <> a.attrelid",
			"SELECT * FROM information_schema.columns ORDER BY column_name",
			"SELECT pg_get_constraintdef(oid) FROM pg_constraint",
			"SELECT * FROM narrow WHERE k IN ("+list(g.size(100_000), "#", ",")+")")
	}
	return session(g.query())
}

// plans returns statements whose plans are far larger than their text, and keeps them in a session.
func (g generator) plans() (out []string) {
	query := "SELECT " + list(g.size(200), "large(k + #)", ", ") + " FROM narrow WHERE k < 3"
	for i := range g.size(300) {
		out = append(out, fmt.Sprintf("PREPARE p%d AS %s", i, query), fmt.Sprint("EXECUTE p", i))
	}
	return out
}

// catalog returns statements that replace a schema by one with many large objects.
func (g generator) catalog(schema string) []string {
	out := []string{
		"DROP SCHEMA IF EXISTS " + schema + " CASCADE", "CREATE SCHEMA " + schema,
		"SET search_path = " + schema + ", public",
		"CREATE TABLE source (k int PRIMARY KEY, g int, s text)",
		"INSERT INTO source SELECT * FROM narrow WHERE k <= 3000",
	}
	object := g.fill(g.pick(
		"CREATE MATERIALIZED VIEW @ AS SELECT k, repeat(s, 30) FROM source",
		"CREATE MATERIALIZED VIEW @ AS SELECT k, <<many sum(g + #) AS c#,>> FROM source GROUP BY k",
		"CREATE MATERIALIZED VIEW @ AS SELECT k, "+list(g.size(40), "large(g + #) AS c#", ", ")+
			" FROM source WHERE k < 10",
		"CREATE MATERIALIZED VIEW @ AS SELECT length(t || b.k) FROM "+
			"(SELECT k, repeat(s, <<few>>) AS t FROM source) a JOIN source b USING (k)",
		"CREATE TABLE @ (k int PRIMARY KEY, <<many c# text DEFAULT 'c#',>>)",
		"CREATE TABLE @ (k int PRIMARY KEY, "+list(g.size(50), "CHECK (large(k) <> #)", ", ")+")",
	), 0)
	for n, i := g.size(250), 0; i < n; i += 10 { // ten objects in each transaction
		var some []string
		for k := i; k < min(i+10, n); k++ {
			some = append(some, strings.Replace(object, "@", fmt.Sprint("object", k), 1))
		}
		out = append(out, strings.Join(some, "; "))
	}
	return append(out, "UPDATE source SET g = g + 1 WHERE k <= 500")
}
