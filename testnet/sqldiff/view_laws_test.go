package sqldiff

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"weir/stream/engine"
	"weir/stream/sql"
	"weir/stream/streamtest/machine"
	"weir/stream/value"
)

// Laws that hold for any query, whatever it means. Each names itself in the failures.
//
//	recut        the same changes one at a time, and those of all steps as one, end in the same view
//	retraction   taking every row away ends in the view of empty tables
//	restart      an engine that was saved and loaded between steps goes on as if it had not been
//	backfill     a view made after the changes is the view that was made before them
//	partition    the rows where p, not p, and p is unknown are all rows (ternary logic partitioning)
//	counting     as many rows have p as p is counted over all rows (non-optimising reference)
var laws = []struct {
	name  string
	holds func(c *viewCase) (want, got []string, err error)
}{
	{"recut", recut},
	{"retraction", retraction},
	{"restart", restarted},
	{"backfill", backfill},
	{"partition", partition},
	{"counting", counting},
}

// checkLaws runs a case under each law.
func checkLaws(c *viewCase) (res viewResult, f *failure) {
	now := "law"
	defer func() {
		if r := recover(); r != nil {
			f = &failure{now + " panics", fmt.Sprint(r)}
		}
	}()
	if _, err := start(c, true); err != nil {
		return viewResult{Refused: []string{"weir"}}, nil
	}
	for _, l := range laws {
		now = l.name
		want, got, err := l.holds(c)
		var e *sql.Error
		if errors.As(err, &e) && e.SQLState == "54001" {
			continue // the law's own query, in which the case's stands several times, is too large
		}
		if err != nil {
			return res, &failure{l.name + " fails: " + reason(err), err.Error()}
		}
		if f := viewDiffers(l.name, got, want); f != nil {
			return res, f
		}
	}
	return res, nil
}

// start makes the tables, and the view if asked.
func start(c *viewCase, view bool) (*viewRun, error) {
	w := &viewRun{m: machine.New(engine.Limits{}), rows: map[[2]int64][]value.Datum{}}
	w.m.KeepHistory = true
	if err := w.m.Exec(ViewSchema); err != nil || !view {
		return w, err
	}
	return w, w.m.Exec("CREATE MATERIALIZED VIEW v AS " + c.query.String())
}

// through is the view after steps.
func through(c *viewCase, steps [][]change) ([]string, error) {
	w, err := start(c, true)
	if err != nil {
		return nil, err
	}
	if err := w.all(steps); err != nil {
		return nil, err
	}
	return w.view(), nil
}

func (w *viewRun) all(steps [][]change) error {
	for _, s := range steps {
		if f := w.move(s); f != nil {
			return f
		}
	}
	return nil
}

func recut(c *viewCase) (want, got []string, err error) {
	var single [][]change
	last := map[[2]int64]change{}
	var order [][2]int64
	for _, s := range c.steps() {
		for _, ch := range s {
			single = append(single, []change{ch})
			at := [2]int64{int64(ch.Table), ch.Key}
			if _, ok := last[at]; !ok {
				order = append(order, at)
			}
			last[at] = ch
		}
	}
	var whole []change
	for _, at := range order {
		whole = append(whole, last[at])
	}
	if want, err = through(c, c.steps()); err != nil {
		return nil, nil, err
	}
	if got, err = through(c, single); err != nil || !slices.Equal(want, got) {
		return want, got, err
	}
	got, err = through(c, [][]change{whole})
	return want, got, err
}

func retraction(c *viewCase) (want, got []string, err error) {
	if want, err = through(c, nil); err != nil {
		return nil, nil, err
	}
	var none []change
	for t := range len(viewTables) {
		for k := range maxKey {
			none = append(none, change{Table: t, Key: int64(k + 1)})
		}
	}
	got, err = through(c, append(c.steps(), none))
	return want, got, err
}

func restarted(c *viewCase) (want, got []string, err error) {
	if want, err = through(c, c.steps()); err != nil {
		return nil, nil, err
	}
	w, err := start(c, true)
	if err != nil {
		return nil, nil, err
	}
	for _, s := range c.steps() {
		if err := w.m.Restart(); err != nil {
			return nil, nil, err
		}
		if f := w.move(s); f != nil {
			return nil, nil, f
		}
	}
	return want, w.view(), nil
}

func backfill(c *viewCase) (want, got []string, err error) {
	if want, err = through(c, c.steps()); err != nil {
		return nil, nil, err
	}
	half := len(c.steps()) / 2
	w, err := start(c, false)
	if err != nil {
		return nil, nil, err
	}
	if err := w.all(c.steps()[:half]); err != nil {
		return nil, nil, err
	}
	if err := w.m.Exec("CREATE MATERIALIZED VIEW v AS " + c.query.String()); err != nil {
		return nil, nil, err
	}
	if err := w.all(c.steps()[half:]); err != nil {
		return nil, nil, err
	}
	return want, w.view(), nil
}

// condition is p, over the first output of the query.
func (c *viewCase) condition() string {
	return fmt.Sprintf([]string{
		"(length(CAST(q.x1 AS text)) > %d)", "(CAST(q.x1 AS text) < '%d')",
		"(q.x1 IS NOT NULL AND length(CAST(q.x1 AS text)) = %d)",
		"(coalesce(CAST(q.x1 AS text), '') > '%d')",
	}[c.seed%4], c.seed/4%4)
}

// over is a query over the query's rows, the view of it after all steps.
func (c *viewCase) over(text string) ([]string, error) {
	q := strings.ReplaceAll(text, "$query", c.query.String())
	q = strings.ReplaceAll(q, "$p", c.condition())
	return through(&viewCase{seed: c.seed, query: &node{text: q}}, c.steps())
}

func partition(c *viewCase) (want, got []string, err error) {
	if want, err = c.over("SELECT * FROM ($query) AS q"); err != nil {
		return nil, nil, err
	}
	got, err = c.over("WITH q AS ($query) SELECT * FROM q WHERE $p UNION ALL " +
		"SELECT * FROM q WHERE NOT $p UNION ALL SELECT * FROM q WHERE $p IS NULL")
	return want, got, err
}

func counting(c *viewCase) (want, got []string, err error) {
	if want, err = c.over("SELECT count(*) FROM ($query) AS q WHERE $p"); err != nil {
		return nil, nil, err
	}
	got, err = c.over("SELECT coalesce(sum(CASE WHEN $p THEN 1 ELSE 0 END), 0) FROM ($query) AS q")
	return want, got, err
}
