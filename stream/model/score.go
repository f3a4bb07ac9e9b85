package model

// RawScore reports whether the output of a binary classifier is a score that is positive for the
// second class, rather than a probability. That is so if a linear layer or boosted trees compute it
// without a link function. The leaves of ONNX forests, which have no covers, are probabilities.
func (m *Model) RawScore() bool {
	out := m.spec.Outputs[0]
	if m.spec.Task != Binary || out.Slot != out.Margin {
		return false
	}
	for _, s := range m.steps {
		if out.Slot >= s.start && out.Slot < s.end {
			return s.Op == Dense || s.Op == Trees && s.forest.covers
		}
	}
	return false
}
