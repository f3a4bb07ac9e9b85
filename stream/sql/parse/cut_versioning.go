package parse

import (
	"github.com/multigres/multigres/go/common/parser"
	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/protocol/feature"
)

// Period is the form of a FOR SYSTEM_TIME clause.
type Period uint8

// The forms.
const (
	AsOf     Period = iota // AS OF Time
	AllTimes               // ALL
	Between                // BETWEEN Time AND End
	FromTo                 // FROM Time TO End
)

// SystemTime is a FOR SYSTEM_TIME clause behind a table, other than that of a temporal join.
type SystemTime struct {
	At        int // byte offset of FOR
	Last      int // byte offset of the clause's last token
	Relation  int // byte offset of the name of the table
	Period    Period
	Time, End ast.Node
}

// cutVersioning takes WITH SYSTEM VERSIONING, which SQL:2011 has, off the end of a CREATE TABLE,
// and VERSIONING off DROP SYSTEM VERSIONING. The grammar reads that, and ADD SYSTEM VERSIONING, as
// forms about a column called system.
func (c *cutter) cutVersioning() error {
	end := len(c.toks)
	switch {
	case c.words(0, "create", "table") && c.words(end-3, "with", "system", "versioning"):
		c.cut(end-3, end)
		c.clauses.Versioned = true
	case c.words(0, "alter", "table") && c.words(end-3, "drop", "system", "versioning"):
		c.cut(end-1, end)
		c.clauses.Unversioned = true
	}
	return nil
}

// expressionFollows reports whether what begins at token i is more than the name of a column.
func (c *cutter) expressionFollows(i int) bool {
	if c.words(i, "proctime") {
		return false
	}
	if _, err := c.name(i); err != nil {
		return i < len(c.toks)
	}
	return c.punct(i+1, '(') || c.words(i+2, "time", "zone") || c.words(i+1, "with", "time") ||
		i+1 < len(c.toks) && c.toks[i+1].kind == parser.SCONST || c.punct(i+1, '.') && c.punct(i+3, '(')
}

// cutSystemTime takes FOR SYSTEM_TIME AS OF expression, which begins at token i, away.
func (c *cutter) cutSystemTime(i int) error {
	from, name := i+4, c.tableBefore(i)
	if name < 0 {
		return c.syntax(i)
	}
	time, end, err := c.lastTime(from)
	if err != nil {
		return err
	}
	c.clauses.SystemTimes = append(c.clauses.SystemTimes, SystemTime{
		At: c.toks[i].start, Last: c.toks[end-1].start, Relation: c.toks[name].start, Time: time,
	})
	c.cut(i, end)
	return nil
}

// lastTime parses the time at token from that ends a clause, and returns the token behind it.
func (c *cutter) lastTime(from int) (time ast.Node, end int, err error) {
	if end = c.endOfTime(from); end == from {
		return nil, end, c.syntax(from)
	}
	time, err = c.expression(c.toks[from:end])
	if err != nil && end > from+1 && c.toks[end-1].word() { // an alias without AS
		end--
		time, err = c.expression(c.toks[from:end])
	}
	return time, end, err
}

// cutPeriods takes FOR SYSTEM_TIME ALL, BETWEEN a AND b and FROM a TO b away.
func (c *cutter) cutPeriods() (err error) {
	period := map[string]Period{"all": AllTimes, "between": Between, "from": FromTo}
	for i := 1; i+2 < len(c.toks); i++ {
		if !c.words(i, "for", "system_time") || c.toks[i+2].quoted || !c.toks[i+2].word() ||
			period[c.toks[i+2].str] == AsOf {
			continue
		}
		name, end := c.tableBefore(i), i+3
		if name < 0 {
			return c.syntax(i)
		}
		t := SystemTime{At: c.toks[i].start, Relation: c.toks[name].start}
		if t.Period = period[c.toks[i+2].str]; t.Period != AllTimes {
			if end, err = c.periodBounds(end, &t); err != nil {
				return err
			}
		}
		t.Last = c.toks[end-1].start
		c.clauses.SystemTimes = append(c.clauses.SystemTimes, t)
		c.cut(i, end)
		i--
	}
	return nil
}

// periodBounds parses a AND b, or a TO b, at token from, and returns the token behind it.
func (c *cutter) periodBounds(from int, t *SystemTime) (end int, err error) {
	separator := "to"
	if t.Period == Between {
		separator = "and"
	}
	at, limit := from, c.endOfTime(from)
	for ; at < limit && !c.words(at, separator); at++ {
		if c.punct(at, '(') {
			at = max(at, c.closing(at))
		}
	}
	if at == from || at >= limit {
		return 0, c.syntax(at)
	}
	if t.Time, err = c.expression(c.toks[from:at]); err == nil {
		t.End, end, err = c.lastTime(at + 1)
	}
	return end, err
}

// tableBefore finds the name of the table that stands before token i, with or without an alias; -1
// if there is none.
func (c *cutter) tableBefore(i int) int {
	for _, name := range []int{i - 1, i - 2, i - 3} {
		if name < 1 || !c.toks[name].word() {
			return -1
		}
		before := name - 1
		for before > 1 && c.punct(before, '.') {
			before -= 2
		}
		if c.punct(before, ',') || c.punct(before, '(') || c.words(before, "from") ||
			c.words(before, "join") || c.words(before, "using") || c.words(before, "only") {
			return name
		}
	}
	return -1
}

// endOfTime returns the token behind the expression that begins at token i in a FROM clause.
func (c *cutter) endOfTime(i int) int {
	defer func(from int) { c.meter.PaySearch(2 * (i - from)) }(i)
	for depth := 0; i < len(c.toks); i++ {
		switch t := c.toks[i]; {
		case t.punct('('):
			depth++
		case depth > 0:
			if t.punct(')') {
				depth--
			}
		case t.punct(')'), t.punct(','), t.is("with") && !c.words(i+1, "time"),
			c.rules.Supports(feature.Qualify) && c.beginsQualify(i):
			return i
		default:
			switch t.kind {
			case parser.AS, parser.ON, parser.USING, parser.JOIN, parser.INNER_P, parser.LEFT,
				parser.RIGHT, parser.FULL, parser.CROSS, parser.NATURAL, parser.WHERE, parser.GROUP_P,
				parser.HAVING, parser.WINDOW, parser.ORDER, parser.LIMIT, parser.OFFSET, parser.FETCH,
				parser.FOR, parser.UNION, parser.EXCEPT, parser.INTERSECT, parser.RETURNING:
				return i
			}
		}
	}
	return i
}
