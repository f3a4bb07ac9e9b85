package sqldiff

import (
	"context"
	"fmt"
	"io/fs"
	"regexp"
	"strings"
)

// Regression is the outcome of one script of PostgreSQL's regression suite.
type Regression struct {
	Compared int // statements that both systems accept
	Refused  int // statements that Weir alone refuses
	// Reordered counts the results that PostgreSQL returns only for another order of the input.
	Reordered   int
	Differences []string
}

var (
	// serverSpecific matches statements about plans, catalogs, row addresses, roles and the server.
	serverSpecific = regexp.MustCompile(`(?is)^(explain|vacuum|show)|information_schema|\bctid\b|` +
		`\bpg_[^t]|\bpg_t[^ye]|\bpg_type\b|^set (local )?(enable_|session auth|role)|^copy.*\bto\b|` +
		`^(create|drop|alter) (role|user|group|database|tablespace|system|subscription)`)
	transactionControl = regexp.MustCompile(
		`(?i)^(begin|start|commit|end|rollback|abort|savepoint|release|set transaction|discard)`)
	fillsTable = regexp.MustCompile(`(?i)^(?:create table|insert into|copy) (\w+?)\d?\b`)
)

// RunRegression runs a script of PostgreSQL's src/test/regress in two empty databases. A statement
// takes effect only if both systems accept it. Rows are compared without their order, because the
// scripts often leave ties. unspecified.go has the rules for what else SQL leaves open.
func (t *Tester) RunRegression(ctx context.Context, suite fs.FS, name string) (Regression, error) {
	out, sequences := Regression{}, sequenceGaps{t: t, aligned: map[string]string{}}
	script, err := withFixtures(suite, name)
	for _, r := range script {
		if serverSpecific.MatchString(r.sql) {
			continue
		}
		sequences.closeBefore(ctx, r.sql)
		weir, postgres := t.sendToBoth(ctx, r)
		sequences.undone = sequences.undone || postgres.err != nil || weir.err != nil
		switch {
		case postgres.err != nil && postgres.state() != connectionFailure:
		case postgres.err != nil:
			return out, fmt.Errorf("%s: %w", r.sql, postgres.err)
		case weir.state() == connectionFailure || strings.HasPrefix(weir.state(), "XX"):
			return out, fmt.Errorf("%s: %w", r.sql, weir.err)
		case weir.err != nil:
			out.Refused++
		default:
			out.Compared++
			if !isUtility(r.sql) {
				t.compareRegression(ctx, &out, r.sql, weir, postgres)
			}
		}
	}
	return out, err
}

// compareRegression compares the results of a statement that both systems have accepted.
func (t *Tester) compareRegression(
	ctx context.Context, out *Regression, sql string, weir, postgres *result,
) {
	withoutInternals(sql, weir)
	withoutInternals(sql, postgres)
	withWeirTypes(postgres)
	whole := *weir // compare trims it
	switch aspect := compare(weir, postgres, false); {
	case aspect == "":
	case aspect == "rows" && t.followsFromTies(ctx, sql, whole):
		out.Reordered++
	default:
		out.Differences = append(out.Differences,
			fmt.Sprintf("%s of %s\n  Weir: %v\n  PostgreSQL: %v", aspect, sql, weir, postgres))
	}
}

// isUtility reports whether the command tag of a statement is of no consequence.
func isUtility(sql string) bool {
	word := strings.ToLower(strings.Fields(sql)[0])
	return word == "create" || word == "alter" || word == "drop" || word == "refresh" || word == "set"
}

// withFixtures returns a script, after the statements that fill the shared tables that it names.
func withFixtures(suite fs.FS, name string) ([]request, error) {
	setup, err := readPsqlScript(suite, "sql/test_setup.sql")
	if err != nil {
		return nil, err
	}
	script, err := readPsqlScript(suite, "sql/"+name+".sql")
	var text strings.Builder
	for _, r := range script {
		text.WriteString(strings.ToLower(r.sql))
	}
	out := []request{
		{sql: "SET statement_timeout = '10s'"}, {sql: "SET timezone = 'America/Los_Angeles'"},
	}
	for _, r := range setup {
		m := fillsTable.FindStringSubmatch(r.sql)
		if m != nil && strings.Contains(text.String(), strings.ToLower(m[1])) {
			out = append(out, r)
		}
	}
	return append(append(out, request{sql: "ANALYZE"}), script...), err
}

// sendToBoth runs a statement in PostgreSQL and, if it succeeds, in Weir. It undoes the statement
// if either fails.
func (t *Tester) sendToBoth(ctx context.Context, r request) (weir, postgres *result) {
	if transactionControl.MatchString(r.sql) {
		return t.weir.send(ctx, r), t.postgres.send(ctx, r)
	}
	begin, commit, undo := "BEGIN", "COMMIT", "ROLLBACK"
	guarded := []*server{t.postgres}
	if t.postgres.TxStatus() != idle {
		begin, commit, undo = "SAVEPOINT sqldiff", "RELEASE sqldiff", "ROLLBACK TO sqldiff"
		undo, guarded = undo+"; "+commit, append(guarded, t.weir)
	}
	for _, s := range guarded {
		s.exec(ctx, begin)
	}
	end := undo
	if postgres = t.postgres.send(ctx, r); postgres.err == nil {
		if weir = t.weir.send(ctx, r); weir.err == nil {
			end = commit
		}
	}
	for _, s := range guarded {
		s.exec(ctx, end)
	}
	return weir, postgres
}
