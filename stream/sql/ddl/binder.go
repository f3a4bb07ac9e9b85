package ddl

import (
	"weir/stream/sql/query"
	"weir/stream/sql/sequence"
)

// Binder adds data definition statements to query.Binder.
type Binder struct{ *query.Binder }

// Sequences returns the binder for sequences.
func (b *Binder) Sequences() sequence.Binder { return sequence.Binder{Binder: b.Binder} }
