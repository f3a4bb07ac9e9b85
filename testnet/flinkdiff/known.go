package flinkdiff

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"
)

// known is a difference that the tester tolerates, if Weir agrees with Flink once its cause is
// removed. It has either a pattern, or a function.
type known struct {
	name string
	// The matches of pattern in Weir's query are replaced, so that it has Flink's meaning.
	pattern, replacement string
	// without is for causes that no query removes. It returns the program that both systems run
	// instead, or nil if the difference cannot have this cause.
	without func(*Difference) *Program
}

// knownDifferences are listed for users in docs/guides/flink.md and docs/known-defects.md.
var knownDifferences = []known{
	{
		name:    "SESSION in FROM separates rows that are exactly one gap apart",
		pattern: `(SESSION\(TABLE [^)]*\), [^)]*)`, replacement: "$1 + INTERVAL '1 microsecond'",
	},
	{
		name:    "a match can last exactly as long as WITHIN",
		pattern: `WITHIN INTERVAL '(\d+)' (\w+)`, replacement: "WITHIN INTERVAL '$1 $2 -1 microsecond'",
	},
	{
		name:    "FIRST_VALUE and LAST_VALUE with OVER do not skip NULLs",
		pattern: `_VALUE\(v\) OVER`, replacement: "_VALUE(v) IGNORE NULLS OVER",
	},
	{
		name:    "in a top-n by descending time, the last of equal rows ranks first",
		pattern: `ts DESC(\) AS rn [^<]*<= [2-9])`, replacement: "ts DESC, 0 * id$1",
	},
	{name: "Flink assigns windows by the wall clock while it jumps", without: withoutClockChange},
	{name: "Flink drops rows that arrive on time", without: withoutWatermarks},
	{name: "a late change misses later results of a window function", without: withoutClosing},
}

// explainByQuery returns the known differences that account for d, or else what remains of it.
// check runs the program with another text of its query in Weir.
func explainByQuery(d *Difference, check func(query string) *Difference) ([]string, *Difference) {
	var names []string
	query := d.Program.query()
	for _, k := range knownDifferences {
		if k.without != nil {
			continue
		}
		if next := regexp.MustCompile(k.pattern).ReplaceAllString(query, k.replacement); next != query {
			query, names = next, append(names, k.name)
			if d = check(query); d == nil {
				return names, nil
			}
		}
	}
	if names != nil {
		d.detail += "\nafter known differences were removed from Weir's query:\n" + query
	}
	return nil, d
}

// explainByProgram returns a known difference that may account for d, and the program without it.
func explainByProgram(d *Difference) (name string, simpler *Program) {
	for _, k := range knownDifferences {
		if k.without == nil {
			continue
		}
		if p := k.without(d); p != nil {
			return k.name, p
		}
	}
	return "", nil
}

// withoutClockChange applies to sessions, and to windows with a bound in the skipped or repeated
// hour or at its end. All others, such as days in Berlin, must agree across the change.
func withoutClockChange(d *Difference) *Program {
	p := *d.Program
	if d.Kind != differsFromStream && d.Kind != differsFromBatch || p.change.IsZero() || !p.zoned {
		return nil
	}
	_, before := p.change.Add(-time.Second).In(p.zone).Zone()
	_, after := p.change.In(p.zone).Zone()
	end := time.Duration(p.change.Unix()+int64(max(before, after))) * time.Second
	if !slices.ContainsFunc(p.stages, func(s stage) bool {
		return s.traits&sessions != 0 || s.step > 0 && (end-s.offset)%s.step < time.Hour
	}) {
		return nil
	}
	p.zone, p.change = mustLoad(fmt.Sprintf("Etc/GMT%+d", -before/3600)), time.Time{}
	return &p
}

// withoutWatermarks applies where a watermark of Flink overtakes rows within the query: in windows
// whose offset is no multiple of their step, and after an outer interval join.
func withoutWatermarks(d *Difference) *Program {
	p := *d.Program
	p.batchOnly = true
	for i, s := range p.stages {
		outer := i < len(p.stages)-1 && strings.Contains(s.sql, "LEFT JOIN b")
		if d.Kind == differsFromStream && (outer || s.step > 0 && s.offset%s.step != 0) {
			return &p
		}
	}
	return nil
}

// withoutClosing applies to first_value and last_value with OVER, and to window functions over
// joins, windows and other window functions.
func withoutClosing(d *Difference) *Program {
	p := *d.Program
	query := p.query()
	listed := strings.Contains(query, " OVER ") &&
		(p.count(shuffles) > 0 || strings.Contains(query, "_VALUE(") || strings.Contains(query, "JOIN"))
	if !p.closing || !p.hasLateRows() && !p.hasCorrections() || !listed {
		return nil
	}
	p.closing, p.steps = false, slices.Clone(p.steps)
	p.steps = slices.DeleteFunc(p.steps, func(s step) bool { return s.advance.Equal(endOfTime) })
	for _, table := range p.tables() {
		p.steps = append(p.steps, step{table: table, advance: endOfTime})
	}
	return &p
}
