package flinkdiff

import (
	"errors"
	"flag"
	"maps"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"weir/internal/cputime"
	"weir/internal/longtest"
)

var (
	firstSeed = flag.Uint64("seed", 1000, "the first seed of TestSearch")
	programs  = flag.Uint64("programs", 0, "its number of programs (default 80, in long tests)")
	limit     = flag.Duration("time", 0, "when it stops at the latest")
	shrinks   = flag.Int("shrink", 3, "how many differences it shrinks")
	answers   = flag.String("answers", "", "a file in which it keeps Flink's answers for the next run")
)

const recording = "testdata/answers.jsonl"

// open returns a Flink with the answers in a file, if that exists.
func open(t *testing.T, file string) *Flink {
	t.Helper()
	recorded, err := os.ReadFile(file)
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		t.Fatal(err)
	}
	f, err := NewFlink(recorded)
	if err != nil {
		t.Fatal(err)
	}
	return f
}

// start starts the JVM. At the end of the test, it saves the answers to a file, unless that is "".
func start(t *testing.T, f *Flink, file string) {
	t.Helper()
	if err := f.Start(t.TempDir()); errors.Is(err, ErrNoFlink) {
		t.Skip(err)
	} else if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		t.Logf("processor time: Flink %v, Weir %v", f.Stop(), cputime.Now())
		if file != "" {
			if err := os.WriteFile(file, f.Recorded(), 0o644); err != nil {
				t.Error(err)
			}
		}
	})
}

// TestRecordedAnswers needs no Java, except with -rewrite. Each of its programs has another query.
func TestRecordedAnswers(t *testing.T) {
	f := open(t, recording)
	if flag.Lookup("rewrite").Value.String() == "true" {
		f = open(t, "")
		start(t, f, recording)
	}
	for i := range uint64(30) {
		seed := 1000 + i*ScriptsPerQuery
		if i >= 25 {
			seed += ExtendedSeeds - 1250
		}
		if d := Compare(t, f, Generate(seed)).Difference; d != nil {
			t.Errorf("\n%s", d)
		}
	}
}

// TestSearch compares the programs of consecutive seeds:
//
//	go test ./testnet/flinkdiff -run TestSearch -v -timeout 0 -seed 1000 -programs 5000
func TestSearch(t *testing.T) {
	n := *programs
	if n == 0 {
		longtest.RequireAll(t, "it starts a JVM")
		n = 80
	}
	f := open(t, *answers)
	start(t, f, *answers)
	counts := map[string]int{}
	began := time.Now()
	for seed := *firstSeed; seed < *firstSeed+n; seed++ {
		if *limit > 0 && time.Since(began) > *limit {
			break
		}
		p := Generate(seed)
		o := Compare(t, f, p)
		for _, name := range o.Known {
			counts["known: "+name]++
		}
		for name, is := range map[string]bool{
			"programs": true, "compared with the batch": o.Batch, "with an empty result": o.Rows == 0,
			"with late rows": p.hasLateRows(), "with retractions": p.hasCorrections(),
			"with EMIT ON WINDOW CLOSE": p.closing, "unexplained": o.Difference != nil,
			"with views over views": p.layered,
			"with idle_timeout":     slices.ContainsFunc(p.steps, func(s step) bool { return s.idle }),
		} {
			if is {
				counts[name]++
			}
		}
		if d := o.Difference; d != nil && counts["unexplained"] <= *shrinks {
			t.Errorf("\n%s", Shrink(t, f, d))
		} else if d != nil {
			t.Errorf("seed %d (%s): %s: %.300q",
				seed, strings.Join(p.Kinds(), ", "), d.Kind, d.detail)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(counts)) {
		t.Logf("%5d %s", counts[name], name)
	}
}

func TestWrongResultIsFoundAndShrunk(t *testing.T) {
	p := Generate(1000)
	p.stages = []stage{{sql: "SELECT id FROM $"}}
	p.closing, p.steps = false, []step{
		{table: "a", rows: []row{{id: 1, ts: endOfTime}, {id: 2, ts: endOfTime}}},
		{table: "a", rows: []row{{id: 3, ts: endOfTime}}},
		{table: "a", advance: endOfTime},
	}
	// The reference loses the row 2.
	compare := func(p *Program) *Difference {
		var a answer
		for _, s := range p.steps {
			for _, r := range s.rows {
				if r.id != 2 {
					a.Rows = append(a.Rows, strconv.Itoa(r.id))
				}
			}
		}
		f := &Flink{answers: map[string]answer{p.reference().request().key(): a}}
		return Compare(t, f, p).Difference
	}
	d := compare(p)
	if d == nil {
		t.Fatal("the difference was not found")
	}
	text := shrink(d, compare).String()
	if !strings.Contains(text, "-- extra:   2\n") || strings.Count(text, "(NULL, NULL, ") != 1 {
		t.Errorf("the program should have only the row 2:\n%s", text)
	}
}

func TestGuideHasEachOtherMeaning(t *testing.T) {
	guide, err := os.ReadFile("../../docs/guides/flink.md")
	if err != nil {
		t.Fatal(err)
	}
	for _, k := range knownDifferences {
		if k.cause == otherMeaning && (k.guide == "" || !strings.Contains(string(guide), "| "+k.guide)) {
			t.Errorf("the guide lacks %s", k)
		}
	}
}

// Where Flink cannot run a query, Weir's rows must still be those of an equivalent one.
func TestEquivalentQueriesAgree(t *testing.T) {
	for _, k := range knownDifferences {
		for seed, left := uint64(1000), longtest.Choose(3, 40); k.equivalent != nil && left > 0; {
			p := Generate(seed)
			if other := k.equivalent(p); other != nil {
				if d := compareInWeir(t, p, other); d != nil && d.Kind != weirFails {
					t.Errorf("%s\n%s", k, d)
				} else if d == nil {
					left--
				}
			}
			if seed += ScriptsPerQuery + 1; seed > 100_000 {
				t.Fatal("too few programs for ", k)
			}
		}
	}
}
