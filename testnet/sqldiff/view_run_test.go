package sqldiff

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"weir/stream/batch"
	"weir/stream/engine"
	"weir/stream/oracle"
	"weir/stream/sql"
	"weir/stream/streamtest/machine"
	"weir/stream/value"
)

// peer is another database system with the same tables.
type peer interface {
	Name() string
	// Reset makes the tables empty.
	Reset() error
	// Apply makes the changes of a step.
	Apply(step []change) error
	// Query answers with one line for each row, as line writes it. Its error is a refusal.
	Query(sql string) ([]string, error)
}

// failure is how a case went wrong.
type failure struct {
	Kind   string // stays the same when the case is reduced
	Detail string
}

func (f *failure) Error() string { return f.Kind + "\n" + f.Detail }

// viewResult says what happened in a case that did not fail.
type viewResult struct {
	// Refused has the names of the systems that did not take the query.
	Refused []string
	Rows    int // of the view at the end
}

// line writes the values of a row; nil is NULL.
func line(vals []*string) string {
	parts := make([]string, len(vals))
	for i, v := range vals {
		if parts[i] = "NULL"; v != nil {
			parts[i] = "<" + *v + ">"
		}
	}
	return strings.Join(parts, " ")
}

// runView keeps the case's query as a view through all steps.
func runView(c *viewCase, peers []peer) (res viewResult, f *failure) {
	defer func() {
		if r := recover(); r != nil {
			f = &failure{"panic", fmt.Sprint(r)}
		}
	}()
	w := &viewRun{m: machine.New(engine.Limits{}), rows: map[[2]int64][]value.Datum{}}
	w.m.Leaving = c.seed%2 == 1
	if err := w.m.Exec(ViewSchema); err != nil {
		return res, &failure{"schema", err.Error()}
	}
	refused := w.m.Exec("CREATE MATERIALIZED VIEW v AS " + c.query.String())
	var taking []peer
	for _, p := range peers {
		if p.Name() == "sqlite" && (statement{root: c.query}).flags()&notSQLite != 0 {
			continue
		}
		if err := p.Reset(); err != nil {
			return res, &failure{p.Name() + " is out of order", err.Error()}
		}
		if _, err := p.Query(c.query.String()); err != nil {
			res.Refused = append(res.Refused, p.Name())
			continue
		}
		taking = append(taking, p)
	}
	if refused != nil {
		if len(taking) > 0 {
			return res, &failure{"refused: " + reason(refused), refused.Error()}
		}
		return res, nil
	}
	for i, step := range c.steps() {
		if f := w.step(c, step, taking); f != nil {
			f.Detail = fmt.Sprintf("after step %d\n%s", i+1, f.Detail)
			return res, f
		}
	}
	res.Rows = len(w.view())
	return res, nil
}

// reason is why a query was refused, without the place.
func reason(err error) string {
	var e *sql.Error
	if errors.As(err, &e) {
		return e.Message
	}
	return err.Error()
}

// viewRun is the case under way.
type viewRun struct {
	m    *machine.Machine
	rows map[[2]int64][]value.Datum
}

func (w *viewRun) step(c *viewCase, step []change, peers []peer) *failure {
	if f := w.move(step); f != nil {
		return f
	}
	return w.compare(c, step, peers)
}

// move makes the changes of a step.
func (w *viewRun) move(step []change) *failure {
	in := map[string]machine.Input{}
	builders := map[string]*batch.Builder{}
	for _, ch := range step {
		name := fmt.Sprintf("t%d", ch.Table)
		b := builders[name]
		if b == nil {
			b = batch.NewBuilder(w.m.Types(name), 0)
			builders[name] = b
		}
		at := [2]int64{int64(ch.Table), ch.Key}
		if old := w.rows[at]; old != nil {
			b.Add(old, -1)
			delete(w.rows, at)
		}
		if ch.Row != nil {
			w.rows[at] = ch.Row
			b.Add(ch.Row, 1)
		}
	}
	for name, b := range builders {
		in[name] = machine.Input{Rows: b.Batch()}
	}
	res, err := w.m.Step(in)
	if err != nil {
		return &failure{"step", err.Error()}
	}
	if len(res.Suspensions) > 0 {
		return &failure{"suspended", res.Suspensions[0].Reason}
	}
	return nil
}

func (w *viewRun) compare(c *viewCase, step []change, peers []peer) *failure {
	got, p := w.view(), w.m.Plan("v")
	naive := oracle.EvalViewOf(w.m.Cat.Lookup("v"), p, w.m.OracleInput())
	if f := viewDiffers("oracle", got, lines(w, naive.Rows)); f != nil {
		return f
	}
	once, err := w.m.Query(p)
	if err != nil {
		return &failure{"batch refuses", err.Error()}
	}
	rows := make([]oracle.Row, len(once.Rows))
	for i, r := range once.Rows {
		rows[i] = oracle.Row{Vals: r, Weight: 1}
	}
	if f := viewDiffers("batch", got, lines(w, rows)); f != nil {
		return f
	}
	for _, other := range peers {
		if err := other.Apply(step); err != nil {
			return &failure{other.Name() + " is out of order", err.Error()}
		}
		want, err := other.Query(c.query.String())
		if err != nil {
			return &failure{other.Name() + " fails", err.Error()}
		}
		slices.Sort(want)
		if f := viewDiffers(other.Name(), got, want); f != nil {
			return f
		}
	}
	return nil
}

func viewDiffers(who string, got, want []string) *failure {
	if slices.Equal(got, want) {
		return nil
	}
	return &failure{"the view differs from " + who, fmt.Sprintf("the view:\n  %s\n%s:\n  %s",
		strings.Join(got, "\n  "), who, strings.Join(want, "\n  "))}
}

func (w *viewRun) view() []string { return lines(w, w.m.View("v")) }

// lines writes the visible columns of rows, each as often as its weight, in order.
func lines(w *viewRun, rows []oracle.Row) (out []string) {
	cols := w.m.Cat.Lookup("v").Columns
	for _, r := range rows {
		var vals []*string
		for i, d := range r.Vals {
			if cols[i].Hidden {
				continue
			}
			vals = append(vals, nil)
			if !d.IsNull() {
				s := string(value.AppendText(nil, d))
				vals[len(vals)-1] = &s
			}
		}
		for range r.Weight {
			out = append(out, line(vals))
		}
	}
	slices.Sort(out)
	return out
}
