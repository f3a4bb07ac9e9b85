package sqldiff

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"regexp"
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

var (
	definitionPattern = regexp.MustCompile(`^((?:@[a-z_0-9]+ )+)([:=]) (.*)`)
	referencePattern  = regexp.MustCompile(`@([a-z][a-z_0-9]*)(?:\.([1-9]))?`)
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

// expand yields the statements that text stands for.
func (v variables) expand(text string) iter.Seq[string] {
	return func(yield func(string) bool) { v.choose(text, map[string][]string{}, yield) }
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
// those marked #read, it tries one in every stride. Weir may refuse only those.
func (t *Tester) RunCombinations(
	ctx context.Context, script string, stride int,
) (c Combinations, err error) {
	r := &run{weir: t.weir, postgres: t.postgres}
	if err := r.begin(ctx); err != nil {
		return c, err
	}
	defined, queries := variables{}, 0
	for line := range strings.Lines(script) {
		if line = strings.TrimSpace(line); line == "" || strings.HasPrefix(line, "--") ||
			defined.define(line) {
			continue
		}
		f := flagsOf(line)
		for sql := range defined.expand(flagPattern.ReplaceAllString(line, "")) {
			if queries++; f&reads != 0 && queries%stride != 0 {
				continue
			}
			if err := c.try(ctx, r, sql, f); err != nil {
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
	if weir.err == nil {
		c.Compared++
	} else {
		c.Refused++
	}
	err := r.outcome(ctx, f, weir, postgres)
	if err == nil && weir.err == nil {
		err = r.checkDeparsed(ctx, sql, postgres)
	}
	if d, ok := errors.AsType[*Difference](err); ok {
		d.Program, c.Differences, err = []string{sql}, append(c.Differences, d), nil
	}
	return err
}
