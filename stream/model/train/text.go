package train

import (
	"fmt"
	"math"
	"slices"

	"weir/stream/model"
)

// vocabulary returns the values of a text feature, or nil for a numeric one.
func (o *Options) vocabulary(feature int) []string {
	if feature >= len(o.Vocabularies) {
		return nil
	}
	return o.Vocabularies[feature]
}

// width returns the number of features after one-hot encoding, which is what learners see.
func (o *Options) width() (n int) {
	for j := range o.Features {
		n += max(1, len(o.vocabulary(j)))
	}
	return n
}

// appendEncoded appends the value of a column to a row: itself, or one indicator for each value of
// a text feature. All indicators of NULL are NULL.
func (o *Options) appendEncoded(row []float64, column int, x float64) []float64 {
	values := o.vocabulary(column)
	if len(values) == 0 {
		return append(row, x)
	}
	for code := range values {
		switch {
		case math.IsNaN(x):
			row = append(row, x)
		case x == float64(code):
			row = append(row, 1)
		default:
			row = append(row, 0)
		}
	}
	return row
}

// encodingSteps is the number of steps that compute the indicators. Each has a result for each.
const encodingSteps = 5

// describeInputs gives a model over the encoded features its real inputs, and the steps that encode
// them. The baseline of a number is its mean, and that of a text its most frequent value,
// unless it declares that unknown texts are accepted.
func (t *Trainer) describeInputs(spec *model.Spec) {
	n := len(t.options.Features)
	var slots, texts []int // by encoded feature, the input; by indicator, the input
	var codes []float64
	for j, name := range t.options.Features {
		in := model.Input{Name: name, Vocabulary: t.options.vocabulary(j)}
		columns := t.columns[len(slots):]
		if len(in.Vocabulary) == 0 {
			in.Baseline, slots = columns[0].mean, append(slots, j)
		}
		for code := range in.Vocabulary {
			if columns[code].mean > columns[int(in.Baseline)].mean {
				in.Baseline = float64(code)
			}
			slots, texts, codes = append(slots, j), append(texts, j), append(codes, float64(code))
		}
		if len(in.Vocabulary) > 0 && t.options.UnknownIsNull {
			in.Baseline = model.Unknown
		}
		spec.Inputs = append(spec.Inputs, in)
	}
	if texts == nil {
		return
	}
	results := func(step int) []int { return sequence(n+step*len(texts), len(texts)) }
	indicators := results(encodingSteps - 1)
	for i, j := range slots {
		if len(t.options.vocabulary(j)) > 0 {
			slots[i], indicators = indicators[0], indicators[1:]
		}
	}
	moveSlots(spec, slots, n+encodingSteps*len(texts))
	// An unknown text has the code -1. Its root is NULL, and so are its indicators.
	spec.Steps = append([]model.Step{
		{Op: model.Constant, Values: codes},
		{Op: model.Equal, In: slices.Concat(texts, results(0))},
		{Op: model.Sqrt, In: texts},
		{Op: model.Sub, In: slices.Concat(results(2), results(2))},
		{Op: model.Add, In: slices.Concat(results(1), results(3))},
	}, spec.Steps...)
}

// moveSlots renumbers the slots of a model: its inputs as given, and the others from first on.
func moveSlots(spec *model.Spec, inputs []int, first int) {
	moved := func(slot int) int {
		if slot < len(inputs) {
			return inputs[slot]
		}
		return slot - len(inputs) + first
	}
	for i := range spec.Steps {
		in := slices.Clone(spec.Steps[i].In) // steps may share the list
		for k := range in {
			in[k] = moved(in[k])
		}
		spec.Steps[i].In = in
	}
	for i := range spec.Outputs {
		out := &spec.Outputs[i]
		out.Slot, out.Margin = moved(out.Slot), moved(out.Margin)
	}
}

// nameClasses names the outputs of a classifier by its text labels, if it has those. The one output
// of a binary classifier belongs to the second class.
func (o *Options) nameClasses(spec *model.Spec) error {
	names := o.Classes
	if len(names) == 0 {
		return nil
	}
	if spec.Task == model.Binary {
		names = names[1:]
	}
	if len(names) != len(spec.Outputs) {
		return fmt.Errorf("%w: they do not have the %d classes", ErrData, len(o.Classes))
	}
	for i, name := range names {
		spec.Outputs[i].Name = name
	}
	if o.TextLabels {
		spec.MarkTextLabels()
	}
	return nil
}
