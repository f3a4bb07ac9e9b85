package model

import (
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"math"
	"math/bits"
	"math/rand/v2"
	"slices"
	"testing"
)

const testFeatures = 5

var awkward = []float64{
	0, math.Copysign(0, -1), 1, 2, 3, -1, -0.5, 2.5, 1 + 0x1p-30, NearZero, -1e-36, 1e300,
	60, 61, 62, math.Inf(1), math.Inf(-1), math.NaN(),
}

func randomRow(r *rand.Rand) []float64 {
	row := make([]float64, testFeatures)
	for i := range row {
		row[i] = awkward[r.IntN(len(awkward))]
	}
	return row
}

// randomEnsemble has trees of uneven depth, and every kind of split if mixed is set.
func randomEnsemble(r *rand.Rand, trees, depth int, mixed bool) Spec {
	step := Step{Op: Trees, Single: r.IntN(2) == 0, In: r.Perm(testFeatures), Values: []float64{0.1}}
	if mixed {
		step.Values = append(step.Values, 0.2)
	}
	for range trees {
		t := Tree{Output: r.IntN(len(step.Values))}
		width := 1 + r.IntN(len(step.Values)-t.Output)
		covers, depths := []float64{1}, []int{0}
		for i := 0; i < len(covers); i++ {
			n := Node{Cover: covers[i]}
			if depths[i] == depth || mixed && r.IntN(5) == 0 {
				n.Leaf = []float64{r.Float64(), r.Float64()}[:width]
			} else {
				n.Feature, n.Threshold = r.IntN(testFeatures), awkward[r.IntN(len(awkward)-1)]
				n.MissingLeft, n.ZeroMissing = r.IntN(2) == 0, r.IntN(4) == 0
				if mixed && r.IntN(8) == 0 {
					n.Categories = [][]uint32{{0, 2}, {1}, {0, 60}, {3}, {2, 3}, {2, 61}}[r.IntN(6)]
					n.Threshold = []float64{-1, -1e-45}[r.IntN(2)]
				}
				left := n.Cover * float64(1+r.IntN(7)) / 8
				covers, depths = append(covers, left, n.Cover-left), append(depths, depths[i]+1, depths[i]+1)
			}
			t.Nodes = append(t.Nodes, n)
		}
		step.Trees = append(step.Trees, t)
	}
	last := testFeatures + len(step.Values) - 1
	return Spec{
		Inputs: make([]Input, testFeatures), Steps: []Step{step},
		Outputs: []Output{{Slot: last, Margin: last}},
	}
}

// expectation evaluates the last result of an ensemble naively. At a split on an input that is not
// in the set known, it averages the children by their covers.
func expectation(s Step, row []float64, known uint, roundSums bool) float64 {
	round := func(v float64, single bool) float64 {
		if single {
			return float64(float32(v))
		}
		return v
	}
	last := len(s.Values) - 1
	sum := round(s.Values[last], roundSums)
	for _, t := range s.Trees {
		var visit func(i int) float64
		visit = func(i int) float64 {
			n, left := t.Nodes[i], 1
			if n.Leaf != nil {
				return append(slices.Clone(n.Leaf), 0)[last-t.Output]
			}
			for _, earlier := range t.Nodes[:i] {
				left += 2 * int(oneIf(earlier.Leaf == nil))
			}
			if input := s.In[n.Feature]; known>>input&1 != 0 {
				return visit(left + int(oneIf(!n.goesLeft(round(row[input], s.Single)))))
			}
			return (visit(left)*t.Nodes[left].Cover + visit(left+1)*t.Nodes[left+1].Cover) / n.Cover
		}
		sum = round(sum+round(visit(0), roundSums), roundSums)
	}
	return sum
}

func TestTreesAgainstNaiveEvaluation(t *testing.T) {
	r, digest := rand.New(rand.NewPCG(1, 2)), sha256.New()
	for i := range 300 {
		s := randomEnsemble(r, i%11, 4, i%2 == 0)
		p, out := mustNew(t, s).NewPredictor(), make([]float64, 1)
		for range 30 {
			row := randomRow(r)
			p.Predict(row, out)
			if want := expectation(s.Steps[0], row, math.MaxUint, s.Steps[0].Single); out[0] != want {
				t.Fatalf("model %d, row %v: got %v, want %v", i, row, out[0], want)
			}
			why := make([]float64, testFeatures)
			base := p.Explain(row, 0, why)
			for _, v := range append(why, base, out[0]) {
				digest.Write(binary.BigEndian.AppendUint64(nil, math.Float64bits(v)))
			}
		}
	}
	if got := fmt.Sprintf("%x", digest.Sum(nil)[:8]); got != "899a96a724e91c3b" {
		t.Errorf("the digest of predictions and contributions is %s", got)
	}
}

func TestSplits(t *testing.T) {
	set := Node{Categories: []uint32{0, 2}, Threshold: -1}
	for _, c := range []struct {
		node        Node
		left, right []float64
	}{
		{Node{Threshold: 1}, []float64{1, math.Inf(-1)}, []float64{1 + 0x1p-52, math.NaN()}},
		{Node{Threshold: -1, MissingLeft: true}, []float64{math.NaN()}, []float64{0}},
		{Node{Threshold: 1, ZeroMissing: true}, []float64{1e-34}, []float64{0, -NearZero}},
		{set, []float64{-0.5, 0, 2.9}, []float64{-1, 1, 3, 1 << 32, math.Inf(1), math.NaN()}},
	} {
		for i, x := range slices.Concat(c.left, c.right) {
			if c.node.goesLeft(x) != (i < len(c.left)) {
				t.Errorf("%+v sends %v the wrong way", c.node, x)
			}
		}
	}
}

func TestTreeSHAPAgainstDefinition(t *testing.T) {
	r := rand.New(rand.NewPCG(3, 4))
	factorial := []float64{1, 1, 2, 6, 24, 120}
	for range 40 {
		s, row := randomEnsemble(r, 3, 5, true), randomRow(r)
		m, got := mustNew(t, s), make([]float64, testFeatures)
		value := func(known uint) float64 { return expectation(s.Steps[0], row, known, false) }
		if base := m.NewPredictor().Explain(row, 0, got); math.Abs(base-value(0)) > 1e-12 {
			t.Fatalf("base %v, want %v by %s", base, value(0), m.Method(0))
		}
		for input := range got {
			want := 0.0
			for known := range uint(1 << testFeatures) {
				if size := bits.OnesCount(known); known>>input&1 == 0 {
					weight := factorial[size] * factorial[testFeatures-size-1] / factorial[testFeatures]
					want += weight * (value(known|1<<input) - value(known))
				}
			}
			if !(math.Abs(got[input]-want) < 1e-12) {
				t.Fatalf("input %d of %v contributes %v, want %v", input, row, got[input], want)
			}
		}
	}
}

// pipeline imputes x with 4, encodes colour, which must be known, and computes the softmax of
// 1 + 2x + 10 red + 20 blue and 30.
func pipeline() Spec {
	return Spec{
		Task:   Multiclass,
		Inputs: []Input{{Name: "x", Baseline: 1}, {Name: "colour", Vocabulary: []string{"red", "blue"}}},
		Steps: []Step{
			{Op: Constant, Values: []float64{4, 0, 1}},
			{Op: Coalesce, In: []int{0, 2}},
			{Op: Equal, In: []int{1, 1, 3, 4}},
			{Op: Add, In: []int{6, 7}},
			{Op: Require, In: []int{8}},
			{Op: Dense, In: []int{5, 6, 7}, Values: []float64{1, 2, 10, 20, 30, 0, 0, 0}},
			{Op: Softmax, In: []int{9, 10}},
		},
		Outputs: []Output{{Slot: 11, Margin: 9}, {Slot: 12, Margin: 10}},
	}
}

func TestPipeline(t *testing.T) {
	m := mustNew(t, pipeline())
	p, blue := m.NewPredictor(), m.Code(1, "blue")
	rows := [][]float64{{4.5, blue}, {math.NaN(), blue}, {5, blue}, {5, m.Code(1, "green")}}
	out := make([]float64, 8)
	predict := func() {
		for i, row := range rows {
			p.Predict(row, out[2*i:2*i+2])
		}
	}
	if allocs := testing.AllocsPerRun(1, predict); allocs > 0 {
		t.Errorf("%v allocations", allocs)
	}
	const want = "[0.500 0.500 0.269 0.731 0.731 0.269 NaN NaN] 0 1 0 NaN"
	got := fmt.Sprintf("%.3f %v %v %v %v",
		out, m.Scalar(out[:2]), m.Scalar(out[2:4]), m.Scalar(out[4:6]), m.Scalar(out[6:]))
	if got != want {
		t.Errorf("got %s, want %s", got, want)
	}
	why := make([]float64, 2)
	base := p.Explain([]float64{math.NaN(), blue}, 0, why)
	if m.Method(0) != Permutation || base != 13 || why[0] != 6 || why[1] != 10 {
		t.Errorf("%s gives %v + %v", m.Method(0), base, why)
	}
}

func TestPermutationSharesAnInteraction(t *testing.T) {
	m := mustNew(t, Spec{
		Inputs: make([]Input, 2), Steps: []Step{{Op: Mul, In: []int{0, 1}}},
		Outputs: []Output{{Slot: 2, Margin: 2}},
	})
	why := make([]float64, 2)
	base := m.NewPredictor().Explain([]float64{2, 5}, 0, why)
	if base != 0 || why[0] != 5 || why[1] != 5 {
		t.Errorf("got %v + %v", base, why)
	}
}

func TestNullHasTheSameBitsAfterEveryOperation(t *testing.T) {
	for op := Copy; op < Equal; op++ {
		if !op.unary() && !op.binary() {
			continue
		}
		m := mustNew(t, Spec{
			Inputs: make([]Input, 2), Steps: []Step{{Op: op, In: []int{0, 1}}},
			Outputs: []Output{{Slot: 2}},
		})
		out := make([]float64, 1)
		m.NewPredictor().Predict([]float64{math.Float64frombits(0xfff8<<48 | 7), 1}, out)
		if got := math.Float64bits(out[0]); got != 0x7ff8<<48 {
			t.Errorf("operation %d gives %x", op, got)
		}
	}
}

// TestWork pins the prices, which are part of the protocol.
func TestWork(t *testing.T) {
	r := rand.New(rand.NewPCG(5, 6))
	var got []int64
	small, large := randomEnsemble(r, 100, 6, false), randomEnsemble(r, 500, 8, false)
	for _, s := range []Spec{pipeline(), small, large} {
		m := mustNew(t, s)
		got = append(got, m.Work(), m.ExplainWork(0))
	}
	if fmt.Sprint(got) != "[1 6 5 8197 138 256138]" {
		t.Errorf("the work is %v", got)
	}
}

func BenchmarkCompleteTrees(b *testing.B) {
	for _, size := range [][2]int{{100, 6}, {500, 8}, {200, 11}} {
		r := rand.New(rand.NewPCG(7, 8))
		m := mustNew(b, randomEnsemble(r, size[0], size[1], false))
		rows := make([][]float64, 4096)
		for i := range rows {
			rows[i] = randomRow(r)
		}
		p, out := m.NewPredictor(), make([]float64, testFeatures)
		run := func(name string, work int64, call func(row []float64)) {
			b.Run(fmt.Sprintf("%dx%d/%s", size[0], size[1], name), func(b *testing.B) {
				for i := 0; b.Loop(); i++ {
					call(rows[i%len(rows)])
				}
				b.ReportMetric(float64(work), "units/op")
			})
		}
		run("predict", m.Work(), func(row []float64) { p.Predict(row, out) })
		run("explain", m.ExplainWork(0), func(row []float64) { p.Explain(row, 0, out) })
		run("decode", DecodeWork(len(m.Bytes())), func([]float64) { _, _ = Decode(m.Bytes()) })
	}
}
