package model

import "slices"

// RawScore reports whether the output of a binary classifier is a score that is positive for the
// second class, rather than a probability. That is so if a linear layer or boosted trees compute it
// without a link function. The leaves of ONNX ensembles, which have no covers, are probabilities
// unless one is negative.
func (m *Model) RawScore() bool {
	out := m.spec.Outputs[0]
	if m.spec.Task != Binary || out.Slot != out.Margin {
		return false
	}
	slot := out.Slot
	for _, s := range slices.Backward(m.steps) {
		switch {
		case slot < s.start || slot >= s.end:
		case s.Op == Add: // a bias or base value
			slot = s.In[slot-s.start]
		case s.Op == Trees:
			negative := func(leaf float64) bool { return leaf < 0 }
			return s.forest.covers || slices.ContainsFunc(s.forest.first, negative)
		default:
			return s.Op == Dense
		}
	}
	return false
}
