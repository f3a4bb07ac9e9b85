package train

import (
	"bytes"
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"weir/stream/model"
)

// small has a quick configuration of every learner, with the version of its model on the wine data.
func small() map[string]Options {
	trees := defaults(BoostedTrees, 13)
	trees.Iterations, trees.Depth, trees.Bins, trees.MinLeafRows = 3, 3, 16, 5
	classifier := trees
	classifier.Classify = true
	kmeans := defaults(KMeans, 13)
	kmeans.Clusters, kmeans.Restarts = 3, 2
	return map[string]Options{
		"554dc56e57d3f91d": defaults(Linear, 13), "31d7ccb71bb032f8": defaults(Logistic, 13),
		"982ca30c6ba7f079": kmeans, "eb63523a4e10aafb": trees, "cc560fd3d2bc305f": classifier,
	}
}

// TestOrderAndChunksDoNotMatter trains twice. The second trainer gets the rows of each pass in a
// new order and in random chunks, and is saved and restored after every call.
func TestOrderAndChunksDoNotMatter(t *testing.T) {
	rows, r := readData("wine", true), rand.New(rand.NewPCG(1, 2))
	rows = append(rows, rows[:20]...)
	for version, o := range small() {
		plain, resumed, shuffled := must(Start(o)), must(Start(o)), slices.Clone(rows)
		for !plain.Done() {
			addRows(plain, rows)
			r.Shuffle(len(rows), func(i, j int) { shuffled[i], shuffled[j] = shuffled[j], shuffled[i] })
			for chunk := range slices.Chunk(shuffled, 10+r.IntN(100)) {
				addRows(resumed, chunk)
				resumed = must(Load(resumed.Bytes()))
			}
			if !bytes.Equal(plain.Bytes(), resumed.Bytes()) || plain.FinishWork() != resumed.FinishWork() {
				t.Fatalf("%s: the states differ in pass %d", o.Kind, plain.pass)
			}
			if err := errors.Join(plain.FinishPass(), resumed.FinishPass()); err != nil {
				t.Fatal(err)
			}
			resumed = must(Load(resumed.Bytes()))
		}
		if passes, most := plain.Progress(); passes > most {
			t.Errorf("%s took %d passes of at most %d", o.Kind, passes, most)
		}
		for _, trainer := range []*Trainer{plain, resumed} {
			if hash := must(trainer.Model()).Hash(); fmt.Sprintf("%x", hash[:8]) != version {
				t.Errorf("the version is %x, want %s", hash[:8], version)
			}
		}
	}
}

func TestSampleDoesNotDependOnOrder(t *testing.T) {
	var up, down []float64
	const n = 5 * sampleSize
	for i := range 2 * n {
		up, down = addToSample(up, float64(i%n), 1), addToSample(down, float64(n-1-i/2), 1)
	}
	if len(up) != sampleSize || !slices.Equal(up, down) {
		t.Fatalf("samples of %d and %d values differ", len(up), len(down))
	}
	for i, cut := range chooseCuts(up, 0, 11) {
		if want := float64(i * n / 10); math.Abs(cut-want) > n/25 {
			t.Errorf("cut %d is %v, want about %v", i, cut, want)
		}
	}
}

func TestDamagedState(t *testing.T) {
	rows, r := readData("wine", true)[55:65], rand.New(rand.NewPCG(3, 4))
	for _, kind := range []Kind{Logistic, KMeans, BoostedTrees} {
		o := defaults(kind, 2)
		o.Clusters, o.Restarts, o.MinLeafRows, o.Depth = 2, 1, 1, 2
		var narrow [][]float64
		for _, row := range rows {
			narrow = append(narrow, row[11:])
		}
		trainer := must(Start(o))
		for range 4 {
			addRows(trainer, narrow)
			if err := trainer.FinishPass(); err != nil {
				t.Fatal(err)
			}
		}
		state := trainer.Bytes()
		for i := range state {
			if _, err := Load(state[:i]); !errors.Is(err, ErrState) {
				t.Fatalf("%s: a prefix of %d bytes gives %v", kind, i, err)
			}
			b := bytes.Clone(state)
			b[i] ^= 1 << r.IntN(8)
			if damaged, err := Load(b); err == nil && !damaged.Done() {
				addRows(damaged, narrow) // must not panic
				_ = damaged.FinishPass()
			}
		}
	}
}

func TestDegenerateColumns(t *testing.T) {
	// The features are a time, its double, a constant and NULL. The label is 3 times the offset.
	var rows [][]float64
	for i := range 50 {
		x := 1.7e9 + float64(i)
		rows = append(rows, []float64{x, 2 * x, 7, math.NaN(), 3 * float64(i)})
	}
	rows = append(rows, []float64{0, 0, 0, 0, math.NaN()})
	for kind, most := range map[Kind]float64{Linear: 1e-9, BoostedTrees: 1e-2, KMeans: 1e-9} {
		o := defaults(kind, 4)
		o.L2, o.MinLeafRows, o.Clusters, o.Restarts = 0, 1, 51, 1
		if loss := totalLoss(must(fit(o, rows)), rows[:50]); !(loss < most) {
			t.Errorf("%s: loss %v", kind, loss)
		}
	}
	o := defaults(Logistic, 1)
	o.L2 = 0
	separable := [][]float64{{-1e100, 0}, {-1e99, 0}, {1e99, 1}, {1e100, 1}}
	if loss := totalLoss(must(fit(o, separable)), separable); !(loss < 1e-6) {
		t.Errorf("separable classes: loss %v", loss)
	}
}

func TestUnusableRows(t *testing.T) {
	for _, c := range []struct {
		kind Kind
		rows [][]float64
		want string
	}{
		{Linear, nil, "there are none"},
		{Linear, [][]float64{{1, math.NaN()}}, "all labels are NULL"},
		{Linear, [][]float64{{math.Nextafter(MaxMagnitude, math.Inf(1)), 1}}, "magnitude"},
		{Logistic, [][]float64{{1, 0.5}, {math.Inf(-1), 1}}, "infinite"},
		{Logistic, [][]float64{{1, 0.5}}, "not an integer"},
		{Logistic, [][]float64{{1, -1}}, "not an integer"},
		{Logistic, [][]float64{{1, MaxClasses}}, "not an integer"},
		{Logistic, [][]float64{{1, 1}, {2, 1}}, "two classes"},
		{KMeans, [][]float64{{1}}, "too few"},
	} {
		_, err := fit(defaults(c.kind, 1), c.rows)
		if !errors.Is(err, ErrData) || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%v: got %v, want %q", c.rows, err, c.want)
		}
	}
	for _, second := range [][][]float64{{{1, 1}}, {{1, 1}, {3, 1}}} {
		trainer := must(Start(defaults(Linear, 1)))
		addRows(trainer, [][]float64{{1, 1}, {2, 2}})
		first := trainer.FinishPass()
		addRows(trainer, second)
		if err := trainer.FinishPass(); first != nil || !errors.Is(err, ErrData) {
			t.Errorf("changed rows %v: got %v, %v", second, first, err)
		}
	}
}

func TestLimitsOfOptions(t *testing.T) {
	for limit, set := range map[*int]func(*Options, int){
		new(MaxFeatures):   func(o *Options, n int) { o.Features = make([]string, n) },
		new(MaxIterations): func(o *Options, n int) { o.Iterations = n },
		new(MaxClusters):   func(o *Options, n int) { o.Clusters = n },
		new(MaxRestarts):   func(o *Options, n int) { o.Restarts = n },
		new(MaxDepth):      func(o *Options, n int) { o.Depth = n },
		new(MaxBins):       func(o *Options, n int) { o.Bins = n },
	} {
		for n, want := range map[int]error{0: ErrOptions, *limit: nil, *limit + 1: ErrOptions} {
			o := defaults(KMeans, 1)
			set(&o, n)
			if _, err := Start(o); !errors.Is(err, want) {
				t.Errorf("%d of at most %d: got %v, want %v", n, *limit, err, want)
			}
		}
	}
}

func TestLimitsOfSize(t *testing.T) {
	// passes runs the first passes over rows with the given number of values and classes.
	passes := func(n int, o Options, values, classes int) (err error) {
		var rows [][]float64
		for i := range values {
			row := slices.Repeat([]float64{float64(i)}, len(o.Features))
			rows = append(rows, append(row, float64(i%2*(classes-1))))
		}
		trainer := must(Start(o))
		for ; n > 0 && err == nil; n-- {
			addRows(trainer, rows)
			err = trainer.FinishPass()
		}
		return err
	}
	for extra, want := range []error{nil, model.ErrLimit} {
		deep, wide := defaults(BoostedTrees, 1), defaults(BoostedTrees, 4)
		deep.Depth, deep.Iterations = 7, MaxNodes>>8+extra
		wide.Depth, wide.Iterations, wide.Bins = 12, 1, 255+extra
		for name, err := range map[string]error{
			"parameters": passes(2, defaults(Logistic, 1+extra), 2, MaxClasses),
			"nodes":      passes(2, deep, 2, 2),
			"cells":      passes(3, wide, 300, 2),
		} {
			if !errors.Is(err, want) {
				t.Errorf("%s: got %v, want %v", name, err, want)
			}
		}
	}
	for extra, want := range []error{nil, ErrData} {
		trainer := must(Start(defaults(Linear, 1)))
		trainer.seen = MaxRows - 1
		addRows(trainer, slices.Repeat([][]float64{{1, 1}}, 1+extra))
		if err := trainer.FinishPass(); !errors.Is(err, want) {
			t.Errorf("rows: got %v, want %v", err, want)
		}
	}
}

// BenchmarkTraining reports the work that is charged next to the time.
func BenchmarkTraining(b *testing.B) {
	rows := readData("breast_cancer", true)
	for _, kind := range []Kind{Linear, Logistic, KMeans, BoostedTrees} {
		b.Run(string(kind), func(b *testing.B) {
			var work int64
			for b.Loop() {
				work = 0
				for t := must(Start(defaults(kind, 30))); !t.Done(); {
					work += t.AddWork(len(rows)) + t.FinishWork()
					addRows(t, rows)
					if err := t.FinishPass(); err != nil {
						b.Fatal(err)
					}
				}
			}
			b.ReportMetric(float64(work), "units/op")
		})
	}
}
