package fn

import (
	"encoding/binary"

	"weir/stream/value"
)

// ElementCalls is the number of calls that decoding or building one element counts as; see
// value.Elements.
const ElementCalls = 3

// Parse charges a detailed meter for the given number of elements.
func (m *Meter) Parse(elements int64) { m.Surcharge(ElementCalls * elements) }

// ParseValues is Parse for the elements of values.
func (m *Meter) ParseValues(values ...value.Datum) {
	if m.IsDetailed() {
		m.Parse(value.Elements(values...))
	}
}

// matcherShare divides the work of compiling a pattern to give that of setting up its matcher.
const matcherShare = 128

// Prepared returns f.Prepare(consts), for an evaluator that has no compiled program in which to
// keep it. The meter pays for compiling the pattern once, and keeps the result for as long as it
// lives, so the charges do not depend on any cache of the node.
func (m *Meter) Prepared(f *Form, id Func, consts []*value.Datum) Scalar {
	key := []byte(id)
	for i, c := range consts {
		if c != nil {
			key = append(binary.AppendUvarint(append(key, byte(i)), uint64(len(c.S))), c.S...)
			key = binary.AppendVarint(key, c.I)
		}
	}
	work := f.Work.Recompile + PatternWork(consts[1].S)
	call, known := m.prepared[string(key)]
	if !known {
		if m.prepared == nil {
			m.prepared = map[string]Scalar{}
		}
		m.Surcharge(callsUnit * work)
		call = f.Prepare(consts)
		m.prepared[string(key)] = call
	}
	m.Surcharge(callsUnit * work / matcherShare)
	return call
}
