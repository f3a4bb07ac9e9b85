package flinkdiff

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"weir/testnet/abcisim"
)

// network runs one program on a simulated validator.
type network struct {
	*abcisim.Script
	p   *Program
	err error // the first error of a statement
}

// inZone runs a statement as a session in the program's zone does.
func (n *network) inZone(statement string) string {
	return fmt.Sprintf("SET STATEMENT timezone = '%s' FOR %s", n.p.zone, statement)
}

// check records the error in the output of a statement, and returns the output.
func (n *network) check(statement, output string) string {
	if _, message, failed := strings.Cut(output, "ERROR "); failed && n.err == nil {
		n.err = fmt.Errorf("%sin: %s", message, statement)
	}
	return output
}

func (n *network) exec(statement string) { n.check(statement, n.Exec(statement, false)) }

// rows returns the result of a query in canonical form.
func (n *network) rows(query string) []string {
	var rows []string
	for line := range strings.Lines(n.check(query, n.Query(n.inZone(query)))) {
		if row, ok := strings.CutPrefix(line, "  "); ok { // other lines are notices
			rows = append(rows, strings.TrimSpace(row))
		}
	}
	return canonical(rows, time.UTC)
}

// createViews creates the program's views, and waits for their backfills, each of which reads one
// input in a block.
func (n *network) createViews(name string, blocks int) {
	for _, statement := range n.p.createViews(name) {
		n.exec(n.inZone(statement))
		for range blocks {
			n.Block(nil)
		}
	}
}

// step runs a step, and returns the watermark of its table, which is at most endOfTime.
func (n *network) step(s step) time.Time {
	if n.exec(n.p.statement(s)); s.idle {
		n.Advance(time.Minute)
		n.Block(nil)
		n.Block(nil)
	}
	mark := n.Snapshot().Watermarks(n.RelationID(s.table))[0]
	return time.UnixMicro(min(mark, endOfTime.UnixMicro()))
}

// runWeir runs a program, and returns the result that must equal Flink's. It returns a difference
// instead if Weir fails, or contradicts itself.
func runWeir(t *testing.T, p *Program) ([]string, *Difference) {
	query := p.query()
	n := &network{Script: abcisim.SingleNode(t, "backfill_rows=1000", "checkpoint_blocks=100"), p: p}
	for _, table := range p.tables() {
		n.exec(p.createTable(table))
	}
	n.createViews("result", 0)
	// Sessions have their own oracle, because a late row can join one that has closed.
	stepwise := p.closing && !p.comparesStreams() && p.count(sessions) == 0
	var emitted []string
	var before watermarks
	for i, marks := range p.watermarks() {
		s := p.steps[i]
		if got := n.step(s); n.err != nil {
			return nil, p.failure(weirFails, n.err.Error())
		} else if !got.Equal(marks[s.table]) {
			return nil, p.failure("the watermark is wrong", got.UTC().String())
		}
		if stepwise && s.retract == 0 && marks[s.table].After(before[s.table]) {
			for _, row := range n.rows(query) {
				if t := firstTime(row); p.closed(t, marks) && !p.closed(t, before) {
					emitted = append(emitted, row)
				}
			}
		}
		before = marks
	}
	// A result must not depend on when the view was created.
	n.createViews("later", 2*len(p.tables()))
	result, later := n.rows("SELECT * FROM result"), n.rows("SELECT * FROM later")
	compared := result
	if stepwise {
		compared = n.rows(query)
	}
	if n.err != nil {
		return nil, p.failure(weirFails, n.err.Error())
	}
	if slices.Sort(emitted); stepwise && !slices.Equal(result, emitted) {
		return nil, p.difference("the view differs from the query as each result closed", result, emitted)
	}
	return compared, p.difference("a view that is created later differs", later, result)
}

const timeLayout = "2006-01-02 15:04:05.000Z"

func firstTime(row string) time.Time {
	t, _ := time.Parse(timeLayout, row[:len(timeLayout)]) // canonical has formatted it
	return t
}

// canonical sorts rows, and writes their times in UTC and whole milliseconds, which is all that
// Flink's have. A time without an offset is in the given zone.
func canonical(rows []string, zone *time.Location) []string {
	var out []string
	for _, row := range rows {
		values := strings.Split(row, " | ")
		for i, v := range values {
			if t, ok := parseTime(strings.Replace(v, " ", "T", 1), zone); ok {
				values[i] = t.UTC().Format(timeLayout)
			}
		}
		out = append(out, strings.Join(values, " | "))
	}
	slices.Sort(out)
	return out
}

func parseTime(text string, zone *time.Location) (time.Time, bool) {
	if t, err := time.Parse("2006-01-02T15:04:05Z07", text); err == nil {
		return t, true
	}
	for _, layout := range []string{"2006-01-02T15:04:05", "2006-01-02T15:04"} {
		if wall, err := time.Parse(layout, text); err == nil {
			return firstInstant(wall, zone), true
		}
	}
	return time.Time{}, false
}

// firstInstant returns the first instant at which the clocks of a zone show at least a wall time.
func firstInstant(wall time.Time, zone *time.Location) time.Time {
	dayBefore := wall.Add(-24 * time.Hour).In(zone)
	_, change := dayBefore.ZoneBounds()
	_, offset := dayBefore.Zone()
	t := wall.Add(-time.Duration(offset) * time.Second)
	if change.IsZero() || t.Before(change) {
		return t
	}
	_, offset = change.Zone()
	if t = wall.Add(-time.Duration(offset) * time.Second); t.Before(change) {
		return change
	}
	return t
}
