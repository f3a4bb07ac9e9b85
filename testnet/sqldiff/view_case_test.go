package sqldiff

import (
	"fmt"
	"strings"

	"weir/internal/sqlquote"
	"weir/stream/value"
)

// maxKey is the highest primary key. It is small, so that changes often replace rows.
const maxKey = 12

// change sets the row of a table under a key, or deletes it if Row is nil.
type change struct {
	Step  int // a key occurs at most once in a step
	Table int
	Key   int64
	Row   []value.Datum
}

// viewCase is a query, and the changes of the tables that it reads.
type viewCase struct {
	seed    uint64
	query   *node
	changes []change
}

func newViewCase(seed uint64) *viewCase {
	g := newViewGenerator(seed)
	c := &viewCase{seed: seed, query: g.viewQuery().root}
	orNull := func(d value.Datum) value.Datum {
		if g.oneIn(4) {
			return value.NullDatum
		}
		return d
	}
	number := func() value.Datum { return orNull(value.NewInt8(g.rand.Int64N(5) - 1)) }
	for step := range 2 + g.rand.IntN(3) {
		for _, slot := range g.rand.Perm(len(viewTables) * maxKey)[:1+g.rand.IntN(8)] {
			ch := change{Step: step, Table: slot / maxKey, Key: int64(1 + slot%maxKey)}
			if !g.oneIn(4) {
				word := orNull(value.NewText(pick(g, []string{"", "a", "b", "ab", "B"})))
				ch.Row = []value.Datum{value.NewInt8(ch.Key), number(), number(), word}
			}
			c.changes = append(c.changes, ch)
		}
	}
	return c
}

// steps divides the changes into their steps.
func (c *viewCase) steps() (steps [][]change) {
	for i, ch := range c.changes {
		if i == 0 || ch.Step != c.changes[i-1].Step {
			steps = append(steps, nil)
		}
		steps[len(steps)-1] = append(steps[len(steps)-1], ch)
	}
	return steps
}

// shrink makes the case smaller in place, for as long as check finds a failure of the same kind. It
// returns the last such failure.
func (c *viewCase) shrink(found *failure, check func(*viewCase) *failure) *failure {
	fails := func(changes []change) bool {
		f := check(&viewCase{c.seed, c.query, changes})
		if f == nil || f.Kind != found.Kind {
			return false
		}
		found = f
		return true
	}
	for before := ""; before != c.String(); {
		before = c.String()
		c.changes = dropRuns(c.changes, fails)
		simplify(c.query, func() bool { return fails(c.changes) })
	}
	return found
}

// String returns the case as a SQL script.
func (c *viewCase) String() string {
	script := fmt.Sprintf("%s-- query\n%s;\n", ViewSchema, c.query)
	for i, step := range c.steps() {
		script += fmt.Sprintf("-- step %d\n%s", i+1, changesSQL(step))
	}
	return script
}

func changesSQL(step []change) string {
	var b strings.Builder
	for _, ch := range step {
		fmt.Fprintf(&b, "DELETE FROM t%d WHERE id = %d;\n", ch.Table, ch.Key)
		if ch.Row == nil {
			continue
		}
		fields := make([]string, len(ch.Row))
		for i, d := range ch.Row {
			if fields[i] = "NULL"; !d.IsNull() {
				fields[i] = sqlquote.Literal(value.Format(d))
			}
		}
		fmt.Fprintf(&b, "INSERT INTO t%d VALUES (%s);\n", ch.Table, strings.Join(fields, ", "))
	}
	return b.String()
}
