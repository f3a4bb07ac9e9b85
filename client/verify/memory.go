package verify

import (
	"cmp"

	"weir/client/verify/refusal"
	"weir/stream/oracle"
	"weir/stream/value"
)

// DefaultMemory is the limit on the rows that a verification holds at once, unless its Options set
// another.
const DefaultMemory = oracle.DefaultMemory

// memory counts the rows that have been decoded from a file. They can be thousands of times as
// large as the file, and stay in memory while the query is evaluated.
type memory struct {
	opts *Options
	held int64
}

// hold counts a decoded row. It panics with oracle.Interrupted, which Verify recovers.
func (m *memory) hold(vals []value.Datum) {
	limit := cmp.Or(m.opts.MaxMemory, DefaultMemory)
	if m.held += oracle.RowSize(vals); m.held > limit {
		panic(oracle.Interrupted{Err: refusal.New(refusal.Evaluation, "%v", oracle.OutOfMemory(limit))})
	}
	if err := m.watch(0); err != nil {
		panic(oracle.Interrupted{Err: err})
	}
}

// watch reports the decoded rows and further bytes to Options.Watch.
func (m *memory) watch(bytes int64) error {
	if m.opts.Watch == nil {
		return nil
	}
	return m.opts.Watch(m.held + bytes)
}

// input returns the input of an evaluation within the same limit.
func (m *memory) input(rows map[uint32][]oracle.Row) oracle.Input {
	in := oracle.Input{Rows: rows, Held: m.held, MaxMemory: m.opts.MaxMemory, Watch: m.opts.Watch}
	in.Env.Limits = oracle.ProofLimits
	return in
}
