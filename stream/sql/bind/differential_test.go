package bind_test

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"

	"weir/stream/catalog"
	"weir/stream/plan"
	"weir/stream/sql"
	"weir/stream/streamtest/postgres"
	"weir/stream/value"
)

var (
	diffSeed  = flag.Uint64("diff.seed", 1, "seed of the random queries")
	diffCount = flag.Int("diff.n", 150, "how many random queries to ask each other database")
)

// world is three small tables with the same rows in Weir and in another database.
type world struct {
	cat    *catalog.Catalog
	rows   map[uint32][][]value.Datum
	script string // makes them
}

func newWorld(t *testing.T, r *rand.Rand) *world {
	w := &world{cat: catalog.New(), rows: map[uint32][][]value.Datum{}}
	for _, name := range []string{"r", "s", "t"} {
		create := "CREATE TABLE " + name + " (id int PRIMARY KEY, a int, b int, c int);\n"
		if _, err := run(w.cat, create, sql.Options{Role: "weir"}); err != nil {
			t.Fatal(err)
		}
		w.script += "DROP TABLE IF EXISTS " + name + ";\n" + create
		id := w.cat.Lookup(name).ID
		for i := range r.IntN(6) {
			row := []value.Datum{value.NewInt4(int32(i))}
			text := []string{fmt.Sprint(i)}
			for range 3 {
				if r.IntN(5) == 0 {
					row, text = append(row, value.NullDatum), append(text, "NULL")
					continue
				}
				v := r.IntN(4)
				row, text = append(row, value.NewInt4(int32(v))), append(text, fmt.Sprint(v))
			}
			w.rows[id] = append(w.rows[id], row)
			w.script += "INSERT INTO " + name + " VALUES (" + strings.Join(text, ", ") + ");\n"
		}
	}
	return w
}

// ask binds, rewrites and evaluates a query: its rows as sorted lines, or an SQLSTATE.
func (w *world) ask(text string) (rows, state string, n plan.Node) {
	raws, err := sql.Parse(text)
	if err == nil {
		var st sql.Statement
		if st, err = sql.Bind(raws[0], w.cat, sql.Options{}); err == nil {
			n = planOf(st)
		}
	}
	if err != nil {
		var e *sql.Error
		if errors.As(err, &e) {
			return e.Error(), e.SQLState, nil
		}
		return err.Error(), "XX000", nil
	}
	v := &naive{rows: w.rows}
	visible := plan.Visible(n.Schema())
	var lines []string
	for _, r := range v.eval(n) {
		var cells []string
		for _, d := range pick(r, visible) {
			cells = append(cells, cell(d))
		}
		lines = append(lines, strings.Join(cells, "|"))
	}
	if v.failed > 0 {
		return "", v.state, n
	}
	slices.Sort(lines)
	return strings.Join(lines, "\n"), "", n
}

func cell(d value.Datum) string {
	if d.IsNull() {
		return "NULL"
	}
	return string(value.AppendText(nil, d))
}

// compare asks random queries of Weir and of another database, which answers sorted lines or an
// SQLSTATE.
func compare(t *testing.T, setup func(string), ask func(string) (string, string)) {
	bad, answered := 0, 0
	for i := range *diffCount {
		seed := *diffSeed + uint64(i/20)
		r := rand.New(rand.NewPCG(seed, 7))
		w := newWorld(t, r)
		if i%20 == 0 {
			setup(w.script)
		}
		g := &queryGen{Rand: rand.New(rand.NewPCG(seed, uint64(i))), full: i%3 > 0}
		text := g.query()
		want, wantState := ask(text)
		got, state, n := w.ask(text)
		if wantState == "" {
			answered++
		}
		if state == wantState && (state != "" || got == want) || beyond(state, wantState) {
			continue
		}
		printed := ""
		if n != nil {
			printed = plan.Print(n)
		}
		t.Errorf("%s%s;\nwant %s\n%s\ngot %s\n%s\n%s", w.script, text, wantState, want, state, got,
			printed)
		if bad++; bad == 5 {
			break
		}
	}
	t.Logf("%d of %d queries have an answer", answered, *diffCount)
	if t.Failed() {
		t.Logf("again: go test ./stream/sql -run %s -diff.seed %d -diff.n %d", t.Name(), *diffSeed,
			*diffCount)
	}
}

// beyond reports answers that docs/sql/differences.md allows to differ: Weir may compute a
// subquery whose answer the other never asks for, and plans have a greatest depth.
func beyond(state, want string) bool { return state == "21000" && want == "" || state == "54001" }

// TestPostgresDifferential compares answers and SQLSTATEs with PostgreSQL's.
func TestPostgresDifferential(t *testing.T) {
	c := postgres.Start(t)
	exec := func(text string) (string, string) {
		results, err := c.Exec(context.Background(), text).ReadAll()
		var e *pgconn.PgError
		if errors.As(err, &e) {
			return e.Message, e.Code
		}
		if err != nil {
			t.Fatalf("%s: %v", text, err)
		}
		var lines []string
		for _, r := range results[len(results)-1].Rows {
			var line []string
			for _, c := range r {
				if c == nil {
					c = []byte("NULL")
				}
				line = append(line, string(c))
			}
			lines = append(lines, strings.Join(line, "|"))
		}
		slices.Sort(lines)
		return strings.Join(lines, "\n"), ""
	}
	setup := func(script string) {
		if out, state := exec(script); state != "" {
			t.Fatal(out)
		}
	}
	compare(t, setup, exec)
}
