package modelimport

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"weir/stream/model"
)

// minProbability keeps the log-odds of a certain class finite.
const minProbability = 1e-15

// reduceToBinary makes a classifier binary if it has two probabilities that add up to 1. Graphs
// compute those in too many ways to recognise, so it evaluates the model. That gives the same bits
// on every platform.
func (b *builder) reduceToBinary() {
	if b.spec.Task != model.Multiclass || len(b.spec.Outputs) != 2 {
		return
	}
	m, err := model.New(b.spec)
	if err != nil {
		return // the caller reports it
	}
	p, out, scored := m.NewPredictor(), make([]float64, 2), false
	for _, row := range b.sampleRows() {
		p.Predict(row, out)
		if math.Abs(out[0]+out[1]-1) > Tolerance || min(out[0], out[1]) < -Tolerance {
			return
		}
		scored = scored || !math.IsNaN(out[0]+out[1])
	}
	if !scored {
		return
	}
	second := b.spec.Outputs[1]
	both := []int{b.spec.Outputs[0].Slot, second.Slot}
	logs := b.apply(model.Ln, false, b.applyScalar(model.Max, false, both, minProbability))
	second.Margin = b.apply(model.Sub, false, logs[1:], logs[:1])[0]
	b.spec.Task, b.spec.Outputs = model.Binary, []model.Output{second}
}

// applyNames applies Options.Inputs, Options.Classes and Options.TextLabels.
func (b *builder) applyNames() {
	if b.Inputs != nil && len(b.Inputs) != len(b.spec.Inputs) {
		unsupported("names: there are %d for %d inputs", len(b.Inputs), len(b.spec.Inputs))
	}
	for i, name := range b.Inputs {
		b.spec.Inputs[i].Name = name
	}
	names := b.Classes
	switch task := b.spec.Task; {
	case names == nil:
	case task == model.Binary && len(names) == 2:
		names = names[1:]
	case task != model.Multiclass || len(names) != len(b.spec.Outputs):
		unsupported("classes: there are %d for a %s model with %d outputs", len(names), task,
			len(b.spec.Outputs))
	}
	for i, name := range names {
		b.spec.Outputs[i].Name = name
	}
	// A binary classifier returns no label, and can keep the format that all networks accept.
	if b.TextLabels && b.spec.Task == model.Multiclass && !b.lax {
		b.spec.MarkTextLabels()
	}
}

// Numbering says how the result of predict relates to the classes of a model. It returns "" for a
// model without classes. plain reports that each class is named by its number.
func Numbering(m *model.Model) (text string, plain bool) {
	outputs := m.Spec().Outputs
	switch m.Spec().Task {
	case model.Binary:
		what := "the probability of"
		if m.RawScore() {
			what = "not a probability, but a score that is positive for"
		}
		return fmt.Sprintf("predict returns %s the second class, %q", what, outputs[0].Name),
			outputs[0].Name == "1" && !m.RawScore()
	case model.Multiclass:
		var numbers, names, pairs []string
		for i, out := range outputs {
			numbers, names = append(numbers, strconv.Itoa(i)), append(names, out.Name)
			pairs = append(pairs, fmt.Sprintf("%d for %q", i, out.Name))
		}
		return "predict returns the label of the class; before protocol version 4, its number: " +
			strings.Join(pairs, ", "), slices.Equal(numbers, names)
	}
	return "", true
}
