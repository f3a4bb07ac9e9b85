package model

import (
	"bytes"
	"encoding/hex"
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"
)

func mustNew(t testing.TB, s Spec) *Model {
	t.Helper()
	m, err := New(s)
	if err != nil {
		t.Fatal(err)
	}
	return m
}

func leaf(values ...float64) Node { return Node{Leaf: values, Cover: 1} }

// stump is the example of docs/spec/models.md.
func stump() Spec {
	nodes := []Node{{Cover: 2, Threshold: 10, MissingLeft: true}, leaf(-1), leaf(2)}
	return Spec{
		Task: Binary, Inputs: []Input{{Name: "x"}},
		Steps: []Step{
			{Op: Trees, In: []int{0}, Values: []float64{0}, Trees: []Tree{{Nodes: nodes}}},
			{Op: Sigmoid, In: []int{1}},
		},
		Outputs: []Output{{Name: "1", Slot: 2, Margin: 1}},
	}
}

func TestEncoding(t *testing.T) {
	want := "574549524d444c01" + "01" + "01" + "01780000" + "02" +
		"0200" + "0100" + "0100" + "01" + "0003" + "034000c048" + "00bfe00301bfe103" + "00bfe0030140" +
		"1500" + "0101" + "00" + "00" + "01" + "01310201"
	if got := hex.EncodeToString(mustNew(t, stump()).Bytes()); got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}

func TestInvalid(t *testing.T) {
	tree := func(s *Spec) *Tree { return &s.Steps[0].Trees[0] }
	root := func(s *Spec) *Node { return &tree(s).Nodes[0] }
	for _, c := range []struct {
		want   string
		damage func(*Spec)
	}{
		{"unknown task", func(s *Spec) { s.Task = 4 }},
		{"no outputs", func(s *Spec) { s.Outputs = nil }},
		{"several outputs", func(s *Spec) { s.Outputs = make([]Output, 2) }},
		{"valid text", func(s *Spec) { s.Inputs[0].Name = "\xff" }},
		{"duplicate", func(s *Spec) { s.Inputs[0].Vocabulary = []string{"a", "a"} }},
		{"undefined slot", func(s *Spec) { s.Steps[1].In[0] = 2 }},
		{"undefined slot", func(s *Spec) { s.Outputs[0].Margin = -1 }},
		{"unknown operation", func(s *Spec) { s.Steps[1].Op = Trunc + 1 }},
		{"do not fit", func(s *Spec) { s.Steps[1].Op = Add }},
		{"do not fit", func(s *Spec) { s.Steps[1].Op, s.Steps[1].Values = Dense, []float64{1} }},
		{"infinite", func(s *Spec) { s.Steps[0].Values[0] = math.Inf(1) }},
		{"NaN", func(s *Spec) { root(s).Threshold = math.NaN() }},
		{"negative cover", func(s *Spec) { root(s).Cover = -1 }},
		{"undefined feature", func(s *Spec) { root(s).Feature = 1 }},
		{"ascending", func(s *Spec) { root(s).Categories = []uint32{1, 1} }},
		{"below -1", func(s *Spec) { root(s).Categories, root(s).Threshold = []uint32{1}, -2 }},
		{"no parent", func(s *Spec) { *root(s) = leaf(0) }},
		{"lacks nodes", func(s *Spec) { tree(s).Nodes = tree(s).Nodes[:2] }},
		{"differ in length", func(s *Spec) { tree(s).Nodes[2] = leaf(1, 2) }},
		{"undefined result", func(s *Spec) { tree(s).Nodes = []Node{leaf(1, 2)} }},
	} {
		s := stump()
		c.damage(&s)
		if _, err := New(s); !errors.Is(err, ErrInvalid) || !strings.Contains(err.Error(), c.want) {
			t.Errorf("got %v, want %q", err, c.want)
		}
	}
}

// padTo adds a vocabulary and long names until the encoding has n bytes.
func padTo(s *Spec, n int) {
	words := &s.Inputs[0].Vocabulary
	for i := range n/1002 - 1 { // an entry takes 1,002 bytes
		*words = append(*words, fmt.Sprintf("%01000d", i))
	}
	s.Inputs[0].Name, s.Outputs[0].Name = strings.Repeat("x", 1000), strings.Repeat("x", 1000)
	excess := len(s.encode()) - n
	s.Inputs[0].Name = s.Inputs[0].Name[excess/2:]
	s.Outputs[0].Name = s.Outputs[0].Name[excess-excess/2:]
}

func TestLimits(t *testing.T) {
	for _, c := range []struct {
		name  string
		limit int
		grow  func(s *Spec, n int)
	}{
		{"bytes", MaxBytes, padTo},
		{"inputs", MaxInputs, func(s *Spec, n int) { s.Inputs = make([]Input, n) }},
		{"outputs", MaxOutputs, func(s *Spec, n int) { s.Outputs = make([]Output, n) }},
		{"steps", MaxSteps, func(s *Spec, n int) { s.Steps = slices.Repeat(s.Steps[:1], n) }},
		{"slots", MaxSlots, func(s *Spec, n int) { s.Steps[1].In = make([]int, n-2) }},
		{"arguments", MaxSlots, func(s *Spec, n int) { s.Steps[0].In = make([]int, n) }},
		{"name", MaxNameLength, func(s *Spec, n int) { s.Inputs[0].Name = strings.Repeat("x", n) }},
		{"vocabulary", MaxSlots, func(s *Spec, n int) {
			for i := range n {
				s.Inputs[0].Vocabulary = append(s.Inputs[0].Vocabulary, strconv.Itoa(i))
			}
		}},
		{"category", MaxCategory, func(s *Spec, n int) {
			s.Steps[0].Trees[0].Nodes[0].Categories = []uint32{uint32(n)}
		}},
		{"depth", MaxDepth, func(s *Spec, n int) {
			s.Steps[0].Trees[0].Nodes = append(slices.Repeat([]Node{{Cover: 1}, leaf(1)}, n), leaf(2))
		}},
	} {
		for n, want := range map[int]error{c.limit: nil, c.limit + 1: ErrLimit} {
			s := stump()
			s.Task = Regression
			c.grow(&s, n)
			m, err := New(s)
			if !errors.Is(err, want) {
				t.Errorf("%s = %d: got %v, want %v", c.name, n, err, want)
			} else if err == nil {
				exercise(m)
			}
		}
	}
}

// exercise evaluates a model on awkward values, as far as that is cheap.
func exercise(m *Model) {
	p, inputs := m.NewPredictor(), len(m.spec.Inputs)
	for _, x := range []float64{0, -0.5, math.NaN(), math.Inf(1)} {
		row, out := slices.Repeat([]float64{x}, inputs), make([]float64, len(m.spec.Outputs))
		p.Predict(row, out)
		m.Scalar(out)
		if m.ExplainWork(0) < 100_000 {
			p.Explain(row, 0, make([]float64, inputs))
		}
	}
}

func checkDecode(t *testing.T, b []byte) {
	m, err := Decode(b)
	if err != nil {
		if !errors.Is(err, ErrInvalid) && !errors.Is(err, ErrLimit) {
			t.Fatalf("unclassified error %v", err)
		}
		return
	}
	if again := m.Spec().encode(); !bytes.Equal(again, b) {
		t.Fatalf("%x encodes as %x", b, again)
	}
	exercise(m)
}

func seeds(t testing.TB) [][]byte {
	return [][]byte{
		mustNew(t, stump()).Bytes(), mustNew(t, pipeline()).Bytes(),
		mustNew(t, randomEnsemble(rand.New(rand.NewPCG(1, 1)), 3, 2, true)).Bytes(),
	}
}

func TestDamagedBytes(t *testing.T) {
	for _, seed := range seeds(t) {
		for i := range seed {
			if _, err := Decode(seed[:i]); err == nil {
				t.Fatalf("a prefix of %d bytes decodes", i)
			}
			for bit := range 8 {
				b := bytes.Clone(seed)
				b[i] ^= 1 << bit
				checkDecode(t, b)
			}
		}
	}
}

func FuzzDecode(f *testing.F) {
	for _, seed := range seeds(f) {
		f.Add(seed)
	}
	f.Fuzz(checkDecode)
}
