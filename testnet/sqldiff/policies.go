package sqldiff

import (
	"context"
	"math/rand/v2"
	"strings"

	"github.com/jackc/pgx/v5/pgconn"
)

// A policy program defines row-level security on a fixed schema, while the roles alice and bob read
// and write it. Its steps come from grammar/policies. Unlike in other programs, the two systems
// must also raise the same errors, since an error is how a policy refuses a row.

const policySetup = `DROP SCHEMA IF EXISTS p CASCADE; CREATE SCHEMA p;
	GRANT USAGE ON SCHEMA p TO alice;
	CREATE TABLE org (id int PRIMARY KEY, open boolean);
	CREATE TABLE member (org int, who text, level int, PRIMARY KEY (org, who));
	CREATE TABLE doc (id int PRIMARY KEY, org int, author text, n int);
	INSERT INTO org VALUES (1, true), (2, false), (3, true);
	INSERT INTO member VALUES (1, 'alice', 1), (2, 'bob', 2), (3, 'alice', 3), (3, 'bob', 1);
	INSERT INTO doc VALUES (1, 1, 'alice', 1), (2, 2, 'bob', 2), (3, 3, NULL, 3),
		(4, NULL, 'alice', 0), (5, 1, 'bob', 2);
	CREATE FUNCTION is_me(text) RETURNS boolean RETURN $1 = current_user;
	CREATE VIEW member_definer AS TABLE member;
	CREATE VIEW member_invoker WITH (security_invoker = true) AS TABLE member;
	CREATE VIEW docs WITH (security_invoker = true) AS TABLE doc; CREATE VIEW docs_above AS TABLE docs;
	GRANT ALL ON org, member, doc TO alice;
	GRANT SELECT ON member_definer, member_invoker, docs, docs_above TO alice;
	ALTER TABLE doc ENABLE ROW LEVEL SECURITY`

const policySteps = 60 // of one program

// PolicyTester runs policy programs.
type PolicyTester struct {
	// Weir and Postgres have a connection for each of alice and bob. Neither may be a superuser, and
	// bob must be able to create schemas.
	Weir, Postgres map[string]*pgconn.PgConn
	// Outcomes counts the compared statements by their SQLSTATE, which is empty for success.
	Outcomes map[string]int
}

// Run generates and runs the program for a seed. It returns a *Difference if the systems differ.
func (t *PolicyTester) Run(ctx context.Context, seed uint64) error {
	rules, err := loadGrammar(policyGrammar)
	if err != nil {
		return err
	}
	g := &generator{grammar: rules, rand: rand.New(rand.NewPCG(seed, 0)), schema: &schema{}}
	for _, system := range []map[string]*pgconn.PgConn{t.Weir, t.Postgres} {
		for _, step := range []string{
			"alice SET search_path = p", "bob SET search_path = p",
			"bob " + policySetup,
		} {
			if err := runAs(ctx, system, step).err; err != nil {
				return err
			}
		}
	}
	var program []string
	for range policySteps {
		s, _ := g.statement("step")
		step := s.request().sql
		a, b := runAs(ctx, t.Weir, step), runAs(ctx, t.Postgres, step)
		program, t.Outcomes[b.state()] = append(program, step), t.Outcomes[b.state()]+1
		kind := ""
		if a.state() != b.state() {
			kind = "outcome"
		} else if a.err == nil {
			kind = compare(a, b, false)
		}
		if kind != "" {
			return &Difference{Kind: kind, Weir: a.String(), Postgres: b.String(), Program: program}
		}
	}
	return nil
}

// runAs runs a step, which is a role followed by SQL.
func runAs(ctx context.Context, system map[string]*pgconn.PgConn, step string) *result {
	role, sql, _ := strings.Cut(step, " ")
	return (&server{PgConn: system[role]}).exec(ctx, sql)
}
