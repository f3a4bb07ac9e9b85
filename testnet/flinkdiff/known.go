package flinkdiff

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"
)

// known is a reason why Flink is no reference for a program. Weir must then agree with Flink on one
// that lacks the cause. It has either a pattern, or a function.
type known struct {
	cause cause
	name  string
	// guide is the row of docs/guides/flink.md that describes another meaning.
	guide string
	// The matches of pattern in Weir's query are replaced, so that it has Flink's meaning.
	pattern, replacement string
	// refusal, if set, limits the pattern to differences with this error.
	refusal string
	// without is for causes that no query removes. It returns the program that both systems run
	// instead, or nil if the difference cannot have this cause.
	without func(*Difference) *Program
	// equivalent is set if that program has another query. It returns one that is computed like that
	// query, and for which Weir must return the same rows as for the original.
	equivalent func(*Program) *Program
}

type cause string

const (
	// otherMeaning: Weir follows the SQL standard or PostgreSQL, or these leave the result open.
	otherMeaning cause = "other meaning"
	// flinkFault: Flink's result contradicts its own for the batch, or the query.
	flinkFault cause = "fault of Flink"
	// weirRefuses: Weir returns an error, and no rows.
	weirRefuses cause = "refused by Weir"
)

var knownDifferences = []known{
	{ // RESPECT NULLS is the standard's default
		cause: otherMeaning, name: "FIRST_VALUE and LAST_VALUE with OVER do not skip NULLs",
		guide:   "`FIRST_VALUE` and `LAST_VALUE` with `OVER`",
		pattern: `_VALUE\(v\) OVER`, replacement: "_VALUE(v) IGNORE NULLS OVER",
	},
	{ // the order of ties is unspecified
		cause: otherMeaning, name: "in a top-n by descending time, the last of equal rows ranks first",
		guide:   "ties in a top-N by a descending time",
		pattern: `ts DESC(\) AS rn [^<]*<= [2-9])`, replacement: "ts DESC, 0 * id$1",
	},
	{
		cause: weirRefuses, name: "a RANGE frame of days in a zone that changes its clocks",
		refusal: "RANGE with days or months over timestamptz",
		pattern: `(INTERVAL '\d+') DAY PRECEDING`, replacement: "24 * $1 HOUR PRECEDING",
	},
	{
		cause: weirRefuses, name: "the first and last values of several streams without sort keys",
		pattern: `_VALUE\((v|id)\) AS`, refusal: "several streams have no common order",
		replacement: "_VALUE($1 ORDER BY k) FILTER (WHERE $1 IS NOT NULL) AS",
	},
	{ // as in PostgreSQL's date_trunc and differences of timestamptz
		cause: otherMeaning, name: "windows count elapsed time while the wall clock jumps",
		guide: "windows over `TIMESTAMP_LTZ` when", without: withoutClockChange,
	},
	{ // the rows are those of the batch, and only come earlier
		cause: otherMeaning, name: "a result closes with the last inner window that it contains",
		guide: "a window over the `window_time` of smaller windows", without: withoutWaiting,
	},
	{cause: flinkFault, name: "it drops rows that arrive on time", without: withoutWatermarks},
	{
		cause: flinkFault, name: "it keeps replaced rows in a top-1 by a value",
		without: withTwoRanks, equivalent: firstOfTwoRanks,
	},
	{ // the standard's result for the rows so far
		cause: otherMeaning, name: "matches do not wait for an earlier one that is unfinished",
		guide:   "matches that follow an unfinished one",
		without: withDeadline, equivalent: distantDeadline,
	},
	{
		cause: flinkFault, name: "it does not wait in a window join over inner windows",
		without: withoutEagerJoin,
	},
	{cause: weirRefuses, name: "closing by a stream and a view that lags", without: withoutLayers},
	{
		cause: weirRefuses, name: "closing results after their sessions",
		without: withoutClosingSessions,
	},
	{cause: weirRefuses, name: "an arrival order that a view has lost", without: withoutLostOrder},
}

func (k known) String() string { return string(k.cause) + ": " + k.name }

// mayExplain reports whether a difference is of the kind that k causes. Nothing explains that Weir
// contradicts itself.
func (k known) mayExplain(d *Difference) bool {
	if k.cause == weirRefuses {
		return d.Kind == weirFails && strings.Contains(d.detail, k.refusal)
	}
	return d.Kind == differsFromStream || d.Kind == differsFromBatch
}

// explainByQuery returns the known differences that account for d, or else what remains of it.
// check runs another program in Weir, and compares its result with Flink's for the original.
func explainByQuery(d *Difference, check func(*Program) *Difference) ([]string, *Difference) {
	var names []string
	p := *d.Program
	p.stages = slices.Clone(p.stages)
	for n := 0; n < len(knownDifferences); n++ {
		k := knownDifferences[n]
		if k.without != nil || !k.mayExplain(d) {
			continue
		}
		before := p.query()
		for i, s := range p.stages {
			p.stages[i].sql = regexp.MustCompile(k.pattern).ReplaceAllString(s.sql, k.replacement)
		}
		if p.query() != before {
			names = append(names, k.String())
			if d = check(&p); d == nil {
				return names, nil
			}
			n = -1 // a refusal may have hidden an earlier one; no pattern matches its replacement
		}
	}
	if names != nil {
		d.detail += "\nafter known differences were removed from Weir's query:\n" + p.query()
	}
	return nil, d
}

// explainByProgram returns a known difference that may account for d, and the program without it.
func explainByProgram(d *Difference) (_ known, simpler *Program) {
	for _, k := range knownDifferences {
		if k.without == nil || !k.mayExplain(d) {
			continue
		}
		if p := k.without(d); p != nil {
			return k, p
		}
	}
	return known{}, nil
}

// withoutClockChange applies to sessions, and to windows with a bound in the skipped or repeated
// hour or at its end. All others, such as days in Berlin, must agree across the change.
func withoutClockChange(d *Difference) *Program {
	p := *d.Program
	if p.change.IsZero() || !p.zoned {
		return nil
	}
	_, before := p.change.Add(-time.Second).In(p.zone).Zone()
	_, after := p.change.In(p.zone).Zone()
	end := time.Duration(p.change.Unix()+int64(max(before, after))) * time.Second
	if !slices.ContainsFunc(p.stages, func(s stage) bool {
		return s.traits&sessions != 0 || s.step > 0 && (end-s.offset)%s.step <= time.Hour
	}) {
		return nil
	}
	p.zone, p.change = mustLoad(fmt.Sprintf("Etc/GMT%+d", -before/3600)), time.Time{}
	return &p
}

// withoutWaiting applies if an input stays open, and Weir has emitted results for which Flink still
// waits, although no window of an inner stage can change them.
func withoutWaiting(d *Difference) *Program {
	p := *d.Program
	p.batchOnly = true
	if d.Kind != differsFromStream || strings.Contains(d.detail, "missing:") ||
		!p.waitsOverInnerWindows() {
		return nil
	}
	return &p
}

// waitsOverInnerWindows reports whether an inner stage has windows, and an input stays open.
func (p *Program) waitsOverInnerWindows() bool {
	marks := p.watermarks()
	open := func(table string) bool { return marks[len(marks)-1][table].Before(endOfTime) }
	inner := slices.ContainsFunc(p.stages[:len(p.stages)-1], func(s stage) bool { return s.step > 0 })
	return inner && len(marks) > 0 && slices.ContainsFunc(p.tables(), open)
}

// withoutWatermarks applies where a watermark of Flink overtakes rows within the query: after an
// outer interval join, in a session that gets a row at its end from an inner stage, and in windows
// whose bounds are no multiples of their step. Flink counts those in UTC unless the zone still has
// summer time.
func withoutWatermarks(d *Difference) *Program {
	p := *d.Program
	p.batchOnly = true
	_, winter := endOfTime.In(p.zone).Zone()
	_, summer := endOfTime.AddDate(0, -6, 0).In(p.zone).Zone()
	shifts := []time.Duration{0}
	for _, s := range p.steps {
		if p.zoned && winter == summer && len(s.rows) > 0 {
			_, seconds := s.rows[0].ts.In(p.zone).Zone()
			shifts = append(shifts, time.Duration(seconds)*time.Second)
		}
	}
	for i, s := range p.stages {
		outer := i < len(p.stages)-1 && strings.Contains(s.sql, "LEFT JOIN b")
		fed := s.traits&sessions != 0 && slices.ContainsFunc(p.stages[:i], func(s stage) bool {
			return s.traits&shuffles != 0
		})
		unaligned := func(shift time.Duration) bool { return s.step > 0 && (s.offset-shift)%s.step != 0 }
		if d.Kind == differsFromStream && (outer || fed || slices.ContainsFunc(shifts, unaligned)) {
			return &p
		}
	}
	return nil
}

// withTwoRanks applies where Flink returns several rows of a partition although rn <= 1.
func withTwoRanks(d *Difference) *Program {
	if strings.Contains(d.detail, "extra:") {
		return nil
	}
	return d.Program.replaceInLast("top-n", "rn <= 1", "rn <= 2")
}

func firstOfTwoRanks(p *Program) *Program {
	return p.replaceInLast("top-n", "rn <= 1", "rn <= 2 AND mod(rn, 2) = 1")
}

// withDeadline applies to patterns without WITHIN. If the input ends during a match, Flink waits
// for it for ever, whereas Weir returns what the batch query does.
func withDeadline(d *Difference) *Program {
	if strings.Contains(d.detail, "missing:") {
		return nil
	}
	return distantDeadline(d.Program)
}

func distantDeadline(p *Program) *Program {
	return p.replaceInLast("pattern", "C) DEFINE", "C) WITHIN INTERVAL '30' DAY DEFINE")
}

// replaceInLast returns the program with a text of its last stage replaced. It returns nil if that
// stage is of another kind, or lacks the text.
func (p *Program) replaceInLast(kind, from, to string) *Program {
	out, s := *p, p.last()
	if s.kind != kind || !strings.Contains(s.sql, from) {
		return nil
	}
	s.sql = strings.Replace(s.sql, from, to, 1)
	out.stages = append(without(p.stages, len(p.stages)-1), s)
	return &out
}

// withoutEagerJoin applies if an input stays open, and Flink has joined windows over the results of
// other windows before they closed, as a regular join does.
func withoutEagerJoin(d *Difference) *Program {
	p := *d.Program
	p.batchOnly = true
	if d.Kind != differsFromStream || strings.Contains(d.detail, "extra:") ||
		p.last().kind != "window join" || !p.waitsOverInnerWindows() {
		return nil
	}
	return &p
}

// withoutLayers applies if Weir refuses a view over the sessions of another view and a stream.
func withoutLayers(d *Difference) *Program {
	p := *d.Program
	if !p.layered || p.count(sessions) == 0 ||
		!strings.Contains(d.detail, "0A000: closing results by a stream and by this time") {
		return nil
	}
	p.layered = false
	return &p
}

// withoutClosingSessions applies if Weir refuses results that a late row would miss.
func withoutClosingSessions(d *Difference) *Program {
	if !strings.Contains(d.detail, "0A000: closing results that can stay open after their sessions") {
		return nil
	}
	return d.Program.updating()
}

// withoutLostOrder applies if Weir refuses to take the rows of an inner view in arrival order.
func withoutLostOrder(d *Difference) *Program {
	p := *d.Program
	if !p.layered || !strings.Contains(d.detail, "order of arrival") {
		return nil
	}
	p.layered = false
	return &p
}

// updating returns the program without EMIT ON WINDOW CLOSE.
func (p *Program) updating() *Program {
	out := *p
	ends := func(s step) bool { return s.advance.Equal(endOfTime) }
	out.closing, out.steps = false, slices.DeleteFunc(slices.Clone(p.steps), ends)
	for _, table := range p.tables() {
		out.steps = append(out.steps, step{table: table, advance: endOfTime})
	}
	return &out
}
