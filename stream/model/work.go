package model

import "math/bits"

// Prices in nanoseconds. They are part of the protocol, and docs/spec/models.md lists them.
const (
	unitNanos     = 1000
	stepNanos     = 30
	slotNanos     = 5   // reading or writing a slot
	textNanos     = 100 // looking up a text in a vocabulary
	productNanos  = 2   // one weight of Dense or one coordinate of Distance
	simpleNanos   = 50  // element-wise arithmetic, which may be subnormal
	seriesNanos   = 200 // a function of package fmath
	erfNanos      = 800
	levelNanos    = 5  // one level of a tree in a small ensemble
	probeNanos    = 10 // computing the key of a feature
	missNanos     = 30 // one level in an ensemble that exceeds the processor's cache
	searchNanos   = 15 // one comparison of a categorical split
	shapNanos     = 20 // one iteration of an inner loop of TreeSHAP
	smallEnsemble = 1 << 15
)

func units(nanos int64) int64 { return (nanos + unitNanos - 1) / unitNanos }

// Work returns an upper bound of the work of predicting one row, in units of about 1 µs.
func (m *Model) Work() int64 { return units(m.work) }

// ExplainWork returns an upper bound of the work of one call of [Predictor.Explain].
func (m *Model) ExplainWork(output int) int64 {
	s := m.shapStep(output)
	if s == nil {
		return units(2 * int64(len(m.spec.Inputs)+1) * m.work)
	}
	nanos := m.work
	for _, t := range s.forest.trees {
		nanos += shapNanos * int64(t.leaves) * int64(t.depth+2) * int64(t.depth+2)
	}
	return units(nanos)
}

// DecodeWork returns an upper bound of the work of decoding n bytes.
func DecodeWork(n int) int64 { return 10 + int64(n)/4 }

func (m *Model) predictNanos() int64 {
	nanos := int64(stepNanos + slotNanos*(len(m.spec.Inputs)+len(m.spec.Outputs)))
	for _, in := range m.spec.Inputs {
		if in.Vocabulary != nil {
			nanos += textNanos
		}
	}
	nodes := 0
	for _, s := range m.steps {
		if s.forest != nil {
			nodes += len(s.forest.nodes)
		}
	}
	level := int64(levelNanos)
	if nodes > smallEnsemble {
		level = missNanos
	}
	for _, s := range m.steps {
		width := int64(s.Width())
		nanos += stepNanos + slotNanos*(int64(len(s.In))+width)
		switch s.Op {
		case Constant, Require, Copy, Abs, Min, Max, Equal, Coalesce:
		case Trees:
			nanos += s.forest.nanos(level)
		case Dense, Distance:
			nanos += productNanos * int64(len(s.Values))
		case Softmax, Exp, Ln, Sigmoid, Tanh, Softplus:
			nanos += seriesNanos * width
		case Erf:
			nanos += erfNanos * width
		default:
			nanos += simpleNanos * width
		}
	}
	return nanos
}

func (f *forest) nanos(level int64) int64 {
	categories := 0
	for _, n := range f.source {
		categories = max(categories, len(n.Categories))
	}
	nanos := probeNanos * int64(len(f.probes))
	for _, g := range f.groups {
		price := level
		if g.traversal == searching {
			price += searchNanos * int64(1+bits.Len(uint(categories)))
		}
		nanos += lanes * int64(g.depth) * price
	}
	for _, t := range f.trees {
		nanos += level + slotNanos*int64(t.width)
	}
	return nanos
}
