package bind

import (
	"weir/protocol/feature"
	"weir/stream/catalog"
	"weir/stream/sql/parse"
	"weir/stream/sql/statement"
)

// erase binds ERASE FROM s WHERE weir_offset BETWEEN a AND b [WITHIN 'interval'].
func (b *binder) erase(e *parse.Erase) (statement.Statement, error) {
	r, err := b.relationNamed(e.Stream)
	if err != nil {
		return nil, err
	}
	if r.Kind != catalog.Stream {
		err := b.errorf(e.Stream.At, stateWrongObject, "%q is not a stream", r.Name)
		if r.Kind == catalog.Table {
			err.Hint = "Use DELETE to remove rows from a table."
		}
		if r.Versioned && b.rules.Supports(feature.Histories) {
			err.Hint = "Name the primary key of the row to erase."
		}
		return nil, err
	}
	if e.First > e.Last {
		return nil, b.errorf(0, stateBadParameter, "offset %d comes after offset %d", e.First,
			e.Last)
	}
	st := &statement.Erase{Stream: r.ID, Name: r.Name, First: e.First, Last: e.Last}
	if e.Within == "" {
		return st, nil
	}
	st.Within, err = b.spanText(e.WithinAt, "the time of an erasure", e.Within)
	return st, err
}
