package sqldiff

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
)

// Report records the coverage of the programs that have run.
type Report struct {
	Programs   int
	Statements int // sent to both systems
	Accepted   int // accepted by both
	Refused    int // rejected only by Weir
	Failed     int // rejected by both

	grammar  grammar
	uses     map[*production]int
	accepts  map[*production]int
	called   map[string]bool // functions called in a statement that both accepted
	refusals map[string]*refusal
}

// refusal is one kind of error that only Weir raises.
type refusal struct {
	count   int
	example string // the shortest statement that raised it
}

func newReport(g grammar) *Report {
	return &Report{
		grammar: g, uses: map[*production]int{}, accepts: map[*production]int{},
		called: map[string]bool{}, refusals: map[string]*refusal{},
	}
}

var (
	callPattern     = regexp.MustCompile(`\w+\(`)
	variablePattern = regexp.MustCompile(`"[^"]*"|\b[a-z]?\d+\b`)
)

func (r *Report) count(req request, weir, postgres *result) {
	if r == nil {
		return
	}
	r.Statements++
	if weir.err == nil && postgres.err == nil {
		if r.Accepted++; len(req.sql) < 200 || r.Accepted%8 == 0 {
			for _, call := range callPattern.FindAllString(req.sql, -1) {
				r.called[call[:len(call)-1]] = true
			}
		}
	}
	if weir.err != nil && postgres.err != nil {
		r.Failed++
	}
	r.refusal(req, weir, postgres)
}

func (r *Report) refusal(req request, weir, postgres *result) {
	if r == nil || weir.err == nil || weir.state() == postgres.state() {
		return
	}
	message, _, _ := strings.Cut(strings.TrimPrefix(weir.err.Error(), "ERROR: "), " (SQLSTATE")
	key := weir.state() + " " + variablePattern.ReplaceAllString(message, "_")
	if postgres.err == nil {
		r.Refused++
	} else {
		key = "instead of " + postgres.state() + ": " + key
	}
	one := cmp.Or(r.refusals[key], &refusal{})
	if one.count++; one.example == "" || len(req.String()) < len(one.example) {
		one.example = req.String()
	}
	r.refusals[key] = one
}

func (r *Report) countUses(productions []*production, accepted bool) {
	for _, p := range productions {
		if r.uses[p]++; accepted {
			r.accepts[p]++
		}
	}
}

// Summary returns the counts on one line.
func (r *Report) Summary() string {
	return fmt.Sprintf("%d programs, %d statements: %d accepted by both, %d rejected by both, "+
		"%d refused by Weir alone", r.Programs, r.Statements, r.Accepted, r.Failed, r.Refused)
}

// String lists the errors that only Weir raised, and the productions and functions that were not
// covered.
func (r *Report) String() string {
	var b strings.Builder
	fmt.Fprintln(&b, r.Summary())
	fmt.Fprintln(&b, "errors of Weir alone:")
	for _, key := range slices.Sorted(maps.Keys(r.refusals)) {
		fmt.Fprintf(&b, "%7d %s\n\t\t%.400s\n", r.refusals[key].count, key, r.refusals[key].example)
	}
	for _, rule := range slices.Sorted(maps.Keys(r.grammar)) {
		for _, p := range r.grammar[rule] {
			if r.uses[p] == 0 {
				fmt.Fprintf(&b, "never drawn: %s: %s\n", rule, p.text)
			} else if r.accepts[p] == 0 {
				fmt.Fprintf(&b, "never accepted by both: %s: %s\n", rule, p.text)
			}
		}
	}
	if r.grammar["int.expression"] == nil { // only that grammar draws on the library
		return b.String()
	}
	var missing []string
	for _, f := range functions() {
		if !r.called[f.Name] {
			missing = append(missing, f.Name)
		}
	}
	fmt.Fprintf(&b, "functions never called with success: %s\n", strings.Join(missing, " "))
	return b.String()
}
