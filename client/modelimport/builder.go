package modelimport

import (
	"fmt"
	"math"
	"slices"
	"strconv"

	"weir/stream/model"
)

// builder assembles the description of a model. All inputs must be added before the first step.
type builder struct {
	Options
	// These reproduce the models of earlier releases, mistakes included, whose versions are in proofs.
	earlier bool // Weir 0.2.0
	lax     bool // up to Weir 0.3: no rules for unknown categories, and no Spec.TextLabels

	spec         model.Spec
	slots        int
	values       int   // in all steps
	preprocessed []int // the slots of the output of Options.Preprocessing

	categories  map[int]categories // by input
	splitValues map[int][]float64  // by input: values on both sides of its splits
	notes       []string
	doubt       string
	// mayBeSparse is set if XGBoost may have taken zeros for missing values, and that matters.
	mayBeSparse bool
}

func (b *builder) note(format string, args ...any) {
	if text := fmt.Sprintf(format, args...); !slices.Contains(b.notes, text) {
		b.notes = append(b.notes, text)
	}
}

// features returns the slots of a model's features, which are new inputs unless they have been
// preprocessed.
func (b *builder) features(names []string) (slots []int) {
	if b.preprocessed != nil {
		if len(names) != len(b.preprocessed) {
			unsupported("preprocessing: it has %d results for %d features", len(b.preprocessed), len(names))
		}
		return slices.Clone(b.preprocessed)
	}
	for _, name := range names {
		slots = append(slots, b.input(name))
	}
	return slots
}

func (b *builder) input(name string) int {
	b.spec.Inputs = append(b.spec.Inputs, model.Input{Name: name})
	checkLimit("inputs", len(b.spec.Inputs), model.MaxInputs)
	b.slots++
	return b.slots - 1
}

// step appends a step and returns the slots of its results.
func (b *builder) step(s model.Step) []int {
	width := s.Width()
	b.values += len(s.Values) + len(s.In)
	checkLimit("values", b.values, model.MaxBytes)
	checkLimit("slots", b.slots+width, model.MaxSlots)
	checkLimit("steps", len(b.spec.Steps)+1, model.MaxSteps)
	b.spec.Steps = append(b.spec.Steps, s)
	out := make([]int, width)
	for i := range out {
		out[i] = b.slots + i
	}
	b.slots += width
	return out
}

// producer returns the step that computes a slot, and the slot's index among its results. For an
// input, it returns the zero Step.
func (b *builder) producer(slot int) (model.Step, int) {
	first := b.slots
	for _, s := range slices.Backward(b.spec.Steps) {
		if first -= s.Width(); slot >= first {
			return s, slot - first
		}
	}
	return model.Step{}, 0
}

func (b *builder) isConstant(slot int, value float64) bool {
	s, i := b.producer(slot)
	return s.Op == model.Constant && s.Values[i] == value
}

// apply appends a step without values.
func (b *builder) apply(op model.Op, single bool, args ...[]int) []int {
	return b.step(model.Step{Op: op, Single: single, In: slices.Concat(args...)})
}

// applyScalar appends an element-wise step whose right argument is a constant.
func (b *builder) applyScalar(op model.Op, single bool, x []int, c float64) []int {
	slot := b.step(model.Step{Op: model.Constant, Values: []float64{c}})
	return b.apply(op, single, x, slices.Repeat(slot, len(x)))
}

// nullUnless makes x NULL where keep is 0 rather than 1, by a factor of 0/0.
func (b *builder) nullUnless(x, keep []int) []int {
	return b.apply(model.Mul, false, x, b.apply(model.Div, false, keep, keep))
}

// lookup returns a slot with the value of the key that equals slot x, or else with fallback. NaN
// stands for NULL in all of them.
func (b *builder) lookup(x int, keys, values []float64, fallback float64) int {
	if sorted := slices.Sorted(slices.Values(keys)); len(slices.Compact(sorted)) < len(keys) {
		unsupported("categories: two of them are the same number")
	}
	// A step cannot hold NaN.
	split := func(v float64) (number, known float64) {
		if math.IsNaN(v) {
			return 0, 0
		}
		return v, 1
	}
	constants := make([]float64, len(keys)+1)
	base, baseKnown := split(fallback)
	numbers, knowns := []float64{base}, []float64{baseKnown}
	for i, key := range keys {
		constants[i+1], _ = split(key)
		number, known := split(values[i])
		numbers, knowns = append(numbers, number-base), append(knowns, known-baseKnown)
	}
	slots := b.step(model.Step{Op: model.Constant, Values: constants})
	zero, slots := slots[:1], slots[1:]
	if i := slices.IndexFunc(keys, math.IsNaN); i >= 0 {
		slots[i] = b.apply(model.Div, false, zero, zero)[0]
	}
	flags := b.apply(model.Equal, false, slices.Repeat([]int{x}, len(keys)), slots)
	out := b.step(model.Step{Op: model.Dense, In: flags, Values: append(numbers, knowns...)})
	return b.nullUnless(out[:1], out[1:])[0]
}

// finish defines the outputs, with names that suit the task.
func (b *builder) finish(task model.Task, slots, margins []int) {
	if task == model.Binary && len(slots) > 1 { // several independent labels
		task = model.Regression
	}
	b.spec.Task = task
	for i, slot := range slots {
		name := strconv.Itoa(i)
		switch {
		case task == model.Binary:
			name = "1"
		case task == model.Regression && len(slots) == 1:
			name = "prediction"
		case task == model.Regression:
			name = "prediction_" + name
		}
		b.spec.Outputs = append(b.spec.Outputs, model.Output{Name: name, Slot: slot, Margin: margins[i]})
	}
}

// breadthFirst collects the nodes that visit describes, given their numbers in the file. The
// children of a leaf are ignored.
func breadthFirst(root int, visit func(id int) (n model.Node, left, right int)) []model.Node {
	var nodes []model.Node
	queue, seen := []int{root}, map[int]bool{}
	for i := 0; i < len(queue); i++ {
		if seen[queue[i]] {
			malformed("node %d of a tree is reached twice", queue[i])
		}
		seen[queue[i]] = true
		n, left, right := visit(queue[i])
		if nodes = append(nodes, n); n.Leaf == nil {
			queue = append(queue, left, right)
		}
	}
	return nodes
}

// link is the function from a margin to a prediction.
type link struct {
	task model.Task
	op   model.Op // 0 for the identity
}

func (l link) apply(b *builder, single bool, margins []int) []int {
	if l.op == 0 {
		return margins
	}
	return b.apply(l.op, single, margins)
}
