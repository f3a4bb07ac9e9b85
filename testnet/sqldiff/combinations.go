package sqldiff

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"regexp"
	"slices"
	"strings"
)

// The grammar rarely puts an unusual type into an unusual construct. A file of combinations does so
// exhaustively. It is a script whose statements contain variables:
//
//	@a @b : x y z      adds three alternatives to each of two variables
//	@t = inet | '::1'  adds one alternative, with two fields
//	SELECT @t.2::@t    stands for one statement for each choice of alternatives
//
// A variable has one value throughout a statement. Its alternatives may contain other variables.
//
// A query that is followed by indented statements is the condition of a scenario. For each choice
// with which it returns rows in PostgreSQL, the statements run in order, in a schema of their own.

var (
	definitionPattern = regexp.MustCompile(`^((?:@[a-z_0-9]+ )+)([:=]) (.*)`)
	referencePattern  = regexp.MustCompile(`@([a-z][a-z_0-9]*)(?:\.([1-9]))?`)
	entryPattern      = regexp.MustCompile(`.+(\n\t.+)*`)
)

// variables maps a name to its alternatives, each of which is a list of fields.
type variables map[string][][]string

// define adds the alternatives in a line, and reports whether the line is a definition.
func (v variables) define(line string) bool {
	m := definitionPattern.FindStringSubmatch(line)
	if m == nil {
		return false
	}
	alternatives := []string{m[3]}
	if m[2] == ":" {
		alternatives = strings.Fields(m[3])
	}
	for name := range strings.FieldsSeq(strings.ReplaceAll(m[1], "@", "")) {
		for _, a := range alternatives {
			v[name] = append(v[name], strings.Split(a, " | "))
		}
	}
	return true
}

// expand yields the statements that text stands for. While one is yielded, chosen also has the
// values of its variables.
func (v variables) expand(text string, chosen map[string][]string) iter.Seq[string] {
	text = flagPattern.ReplaceAllString(text, "")
	return func(yield func(string) bool) { v.choose(text, chosen, yield) }
}

// choose replaces the first variable in text, and continues with the result.
func (v variables) choose(text string, chosen map[string][]string, yield func(string) bool) bool {
	at := referencePattern.FindStringSubmatchIndex(text)
	if at == nil {
		return yield(text)
	}
	name, field := text[at[2]:at[3]], 0
	if at[4] >= 0 {
		field = int(text[at[4]] - '1')
	}
	alternatives := v[name]
	if alternatives == nil {
		panic("the combinations do not define @" + name)
	}
	if fields, ok := chosen[name]; ok {
		alternatives = [][]string{fields}
	} else {
		defer delete(chosen, name)
	}
	for _, fields := range alternatives {
		if chosen[name] = fields; !v.choose(text[:at[0]]+fields[field]+text[at[1]:], chosen, yield) {
			return false
		}
	}
	return true
}

// Combinations is the outcome of RunCombinations.
type Combinations struct {
	Compared    int // statements that both systems accepted
	Refused     int // statements that only PostgreSQL accepted
	Differences []*Difference
}

// RunCombinations compares the statements of a file of combinations that PostgreSQL accepts. Of
// those marked #read, it tries one in every stride. Weir may refuse only those, and the statements
// of scenarios.
func (t *Tester) RunCombinations(
	ctx context.Context, script string, stride int,
) (c Combinations, err error) {
	r := &run{weir: t.weir, postgres: t.postgres}
	if err := r.begin(ctx); err != nil {
		return c, err
	}
	defined, queries := variables{}, 0
	for _, entry := range entryPattern.FindAllString(script, -1) {
		line, scenario, _ := strings.Cut(entry, "\n")
		if strings.HasPrefix(line, "--") || defined.define(line) {
			continue
		}
		f, chosen := flagsOf(line), map[string][]string{}
		for sql := range defined.expand(line, chosen) {
			if queries++; f&reads != 0 && queries%stride != 0 {
				continue
			}
			if scenario == "" {
				err = c.try(ctx, r, sql, f)
			} else if len(r.postgres.exec(ctx, sql).rows) > 0 {
				err = c.runScenario(ctx, r, sql, scenario, defined, chosen)
			}
			if err != nil {
				return c, fmt.Errorf("%s: %w", sql, err)
			}
		}
	}
	return c, nil
}

func (c *Combinations) try(ctx context.Context, r *run, sql string, f flags) error {
	postgres := r.postgres.exec(ctx, strings.ReplaceAll(sql, "MATERIALIZED VIEW", "VIEW"))
	if postgres.err != nil && f&reads != 0 && postgres.state() != connectionFailure {
		return nil
	}
	weir := r.weir.exec(ctx, sql)
	if err := errors.Join(postgres.err, weir.err); err != nil && f&reads == 0 {
		return err
	}
	c.count(weir, postgres)
	err := r.outcome(ctx, f, weir, postgres)
	if err == nil && weir.err == nil {
		err = errors.Join(r.checkDeparsed(ctx, sql, postgres), r.checkProof(sql, weir))
	}
	if d, ok := errors.AsType[*Difference](err); ok {
		d.Program, c.Differences, err = []string{sql}, append(c.Differences, d), nil
	}
	return err
}

// runScenario compares each statement of a scenario, until a write has different outcomes.
func (c *Combinations) runScenario(
	ctx context.Context, r *run, condition, scenario string, v variables, chosen map[string][]string,
) (err error) {
	if err := r.both(ctx, "CREATE SCHEMA scenario; SET search_path = scenario, p"); err != nil {
		return err
	}
	defer func() {
		const reset = "DROP SCHEMA scenario CASCADE; RESET ALL; SET search_path = p"
		err = errors.Join(err, r.both(ctx, reset))
	}()
	program := []string{condition}
	for line := range strings.Lines(scenario) {
		f := flagsOf(line)
		for sql := range v.expand(strings.TrimSpace(line), chosen) {
			weir, postgres := r.weir.exec(ctx, sql), (*result)(nil)
			req := request{sql: strings.ReplaceAll(sql, "MATERIALIZED VIEW", "VIEW")}
			if weir.err == nil {
				postgres = r.postgres.send(ctx, req)
			} else {
				postgres = r.rehearse(ctx, req)
			}
			c.count(weir, postgres)
			err := r.outcome(ctx, f, weir, postgres)
			if d, ok := errors.AsType[*Difference](err); ok {
				d.Program, c.Differences = append(slices.Clone(program), sql), append(c.Differences, d)
			} else if err != nil && !errors.Is(err, errDiverged) {
				return err
			}
			if f&reads == 0 && err != nil {
				return nil
			} else if f&reads == 0 && weir.err == nil {
				program = append(program, sql)
			}
		}
	}
	return nil
}

func (c *Combinations) count(weir, postgres *result) {
	switch {
	case postgres.err != nil:
	case weir.err == nil:
		c.Compared++
	default:
		c.Refused++
	}
}
