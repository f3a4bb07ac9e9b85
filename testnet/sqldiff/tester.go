package sqldiff

import (
	"context"
	"errors"
	"math/rand/v2"
	"regexp"

	"github.com/jackc/pgx/v5/pgconn"
)

// Tester runs programs. It owns the schema p in both databases.
type Tester struct {
	Report *Report

	grammar        grammar
	weir, postgres *server
	routines       bool // see routines.go
}

// New returns a tester for two connections. PostgreSQL's database needs the locale C.UTF-8.
func New(weir, postgres *pgconn.PgConn) (*Tester, error) {
	return newTester(weir, postgres, programGrammar)
}

func newTester(weir, postgres *pgconn.PgConn, files string) (*Tester, error) {
	g, err := loadGrammar(files)
	if err != nil {
		return nil, err
	}
	return &Tester{
		Report: newReport(g), grammar: g,
		weir:     &server{PgConn: weir},
		postgres: &server{PgConn: postgres, statements: map[string]bool{}},
	}, nil
}

// Continue makes the tester add to the report of an earlier tester.
func (t *Tester) Continue(r *Report) { t.Report, t.grammar = r, r.grammar }

// Without excludes the productions for which pattern matches "rule: text", to search past a known
// difference.
func (t *Tester) Without(pattern *regexp.Regexp) { t.grammar.without(pattern) }

// programLength is the number of statements that a program tries to generate.
const programLength = 150

// Run generates and runs the program for a seed. If the systems differ, it returns a *Difference,
// whose program has been shrunk if shrink returned true for it.
func (t *Tester) Run(ctx context.Context, seed uint64, shrink func(*Difference) bool) error {
	r := &run{weir: t.weir, postgres: t.postgres, report: t.Report, routines: t.routines}
	if err := r.begin(ctx); err != nil {
		return err
	}
	t.Report.Programs++
	g := &generator{
		grammar: t.grammar, rand: rand.New(rand.NewPCG(seed, 0)), referring: map[string]bool{},
	}
	var program []statement
	for i := range programLength {
		g.schema = r.visible()
		s, ok := g.statement(r.nextRule(i))
		if !ok {
			continue
		}
		program = append(program, s)
		accepted, err := r.step(ctx, s)
		t.Report.countUses(g.used, accepted)
		if d, ok := errors.AsType[*Difference](err); ok {
			if shrink(d) {
				program, d = t.shrink(ctx, program, d)
			}
			for _, s := range program {
				d.Program = append(d.Program, s.request().String())
			}
			return d
		}
		if errors.Is(err, errDiverged) {
			return nil
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// nextRule returns the start symbol for statement i.
func (r *run) nextRule(i int) string {
	switch status := r.postgres.TxStatus(); {
	case r.routines && i < len(foreignKeys):
		return foreignKeys[i]
	case r.routines && i < firstDefinitions:
		return "definition"
	case i == 0:
		return "setting"
	case status == failed:
		return "after_error"
	case len(r.schema.tables) < 2:
		return "create_table"
	case i < 10:
		return "insert_values"
	case len(r.visible().views) > maxViews:
		return "drop_view"
	case status != idle:
		return "in_transaction"
	}
	return "outside_transaction"
}
