package model

import (
	"math"
	"slices"
	"strconv"
)

// Unknown is the code of a text that is not in the vocabulary of its input.
const Unknown = -1

// Refuses reports whether the value x of an input is an unknown text for which the model has no
// rule. [Predictor.Predict] computes a result all the same, which then means nothing.
func (m *Model) Refuses(input int, x float64) bool { return x == Unknown && m.closed[input] }

// closedInputs marks the text inputs without a rule for unknown texts. A model states that it has
// one by the baseline Unknown. Trees in float64 that read the input itself need not: they are
// LightGBM's, which defines an unknown text as one that belongs to no split's categories.
func (s *Spec) closedInputs() []bool {
	closed := make([]bool, len(s.Inputs))
	for _, step := range s.Steps {
		if step.Op == Trees && !step.Single {
			continue
		}
		for _, slot := range step.In {
			if slot < len(closed) {
				closed[slot] = s.Inputs[slot].Vocabulary != nil && s.Inputs[slot].Baseline != Unknown
			}
		}
	}
	return closed
}

// Requires reports whether the model has a [Require] step.
func (m *Model) Requires() bool {
	return slices.ContainsFunc(m.spec.Steps, func(s Step) bool { return s.Op == Require })
}

// Knows reports whether a text is a category of an input, or the label of a class.
func (m *Model) Knows(text string) bool {
	for input := range m.spec.Inputs {
		if m.Code(input, text) != Unknown {
			return true
		}
	}
	return m.spec.classifies() &&
		slices.ContainsFunc(m.spec.Outputs, func(o Output) bool { return o.Name == text })
}

func (s *Spec) classifies() bool { return s.Task == Binary || s.Task == Multiclass }

// NumericLabel returns the number that the name of a class stands for. It is one only if it prints
// as itself, unlike 007.
func NumericLabel(name string) (_ float64, ok bool) {
	f, err := strconv.ParseFloat(name, 64)
	return f, err == nil && math.Abs(f) <= 1<<53 && strconv.FormatFloat(f, 'f', -1, 64) == name
}

// MarkTextLabels records that the labels of a classifier are texts, unless their names show it.
func (s *Spec) MarkTextLabels() {
	s.TextLabels = s.classifies() && !slices.ContainsFunc(s.Outputs, func(o Output) bool {
		_, numeric := NumericLabel(o.Name)
		return !numeric
	})
}
