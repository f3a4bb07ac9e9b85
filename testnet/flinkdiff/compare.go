package flinkdiff

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"
)

// Difference is a program whose result is wrong.
type Difference struct {
	Program *Program
	// Kind names the check that has failed. Shrinking keeps it.
	Kind   string
	detail string
}

// String returns the difference as a comment, followed by the program's SQL.
func (d *Difference) String() string {
	text := fmt.Sprintf("seed %d: %s\n%s", d.Program.Seed, d.Kind, d.detail)
	return "-- " + strings.ReplaceAll(text, "\n", "\n-- ") + "\n" + d.Program.String()
}

func (p *Program) failure(kind, detail string) *Difference { return &Difference{p, kind, detail} }

// difference returns nil if two sorted results are equal.
func (p *Program) difference(kind string, got, want []string) *Difference {
	if slices.Equal(got, want) {
		return nil
	}
	var lines []string
	missing := slices.Clone(want)
	for _, row := range got {
		if i := slices.Index(missing, row); i >= 0 {
			missing = slices.Delete(missing, i, i+1)
		} else {
			lines = append(lines, "extra:   "+row)
		}
	}
	for _, row := range missing {
		lines = append(lines, "missing: "+row)
	}
	return p.failure(kind, strings.Join(lines, "\n"))
}

// Outcome is the result of comparing one program.
type Outcome struct {
	// Difference is nil unless there is one that no known difference explains.
	Difference *Difference
	// Known names the known differences that the program shows.
	Known []string
	// Batch is true if Flink ran the batch and not the script.
	Batch bool
	// Rows is the number of rows in Flink's result.
	Rows int
}

// Compare runs a program in both systems.
func Compare(t *testing.T, f *Flink, p *Program) Outcome {
	t.Helper()
	a, err := f.answer(p.reference())
	if err != nil {
		t.Fatal(err)
	}
	o := Outcome{Batch: !p.comparesStreams(), Rows: len(a.Rows)}
	if a.Error != "" {
		o.Difference = p.failure("Flink fails", a.Error)
		return o
	}
	// Flink returns the bounds of windows as local times.
	zone := time.UTC
	if p.zoned {
		zone = p.zone
	}
	kind, want := differsFromStream, canonical(a.Rows, zone)
	if o.Batch {
		kind = differsFromBatch
	}
	check := func(inWeir *Program) *Difference {
		got, d := runWeir(t, inWeir)
		if d != nil {
			return p.failure(d.Kind, d.detail)
		}
		return p.difference(kind, got, want)
	}
	if o.Difference = check(p); o.Difference != nil {
		o.Known, o.Difference = explainByQuery(o.Difference, check)
	}
	if d := o.Difference; d != nil {
		if k, simpler := explainByProgram(d); simpler != nil {
			rest := Compare(t, f, simpler)
			o.Known, o.Difference = append(rest.Known, k.String()), rest.Difference
			if o.Difference == nil && k.equivalent != nil {
				o.Difference = compareInWeir(t, p, k.equivalent(p))
			}
		}
	}
	return o
}

// compareInWeir compares Weir's results for two programs.
func compareInWeir(t *testing.T, p, equivalent *Program) *Difference {
	got, d := runWeir(t, p)
	want, other := runWeir(t, equivalent)
	return cmp.Or(d, other, p.difference("Weir differs for an equivalent query", got, want))
}

const (
	weirFails         = "Weir fails"
	differsFromStream = "Weir differs from Flink"
	differsFromBatch  = "Weir differs from Flink's result for the same rows without watermarks"
)

// Shrink returns a difference of the same kind from whose program no stage, step or row can be
// removed.
func Shrink(t *testing.T, f *Flink, d *Difference) *Difference {
	t.Helper()
	return shrink(d, func(p *Program) *Difference { return Compare(t, f, p).Difference })
}

func shrink(d *Difference, compare func(*Program) *Difference) *Difference {
	for progress := true; progress; {
		progress = false
		candidates := d.Program.smaller()
		for i := 0; i < len(candidates); i++ {
			if next := compare(candidates[i]); next != nil && next.Kind == d.Kind {
				d, candidates, progress = next, next.Program.smaller(), true
				i-- // another part has moved to this position
			}
		}
	}
	return d
}

// smaller returns the programs that lack one stage, step or row, and still have an oracle.
func (p *Program) smaller() (programs []*Program) {
	add := func(stages []stage, steps []step) {
		q := *p
		q.stages, q.steps = stages, nil
		sent := map[int]bool{0: true}
		for _, s := range steps {
			if slices.Contains(q.tables(), s.table) && sent[s.retract] {
				q.steps = append(q.steps, s)
			}
			for _, r := range s.rows {
				sent[r.id] = true
			}
		}
		ended := 0
		for _, s := range q.steps {
			if s.advance.Equal(endOfTime) {
				ended++
			}
		}
		if (!q.closing || q.canClose()) && (ended == len(q.tables()) || q.canStayOpen()) {
			programs = append(programs, &q)
		}
	}
	for i := range len(p.stages) - 1 {
		add(without(p.stages, i), p.steps)
	}
	for i, s := range p.steps {
		add(p.stages, without(p.steps, i))
		for j := 0; j < len(s.rows) && len(s.rows) > 1; j++ {
			steps := slices.Clone(p.steps)
			steps[i].rows = without(s.rows, j)
			add(p.stages, steps)
		}
	}
	return programs
}

func without[T any](list []T, i int) []T { return slices.Concat(list[:i], list[i+1:]) }
