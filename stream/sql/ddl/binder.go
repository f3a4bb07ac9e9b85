package ddl

import (
	"weir/stream/sql/query"
	"weir/stream/sql/sequence"
)

// Binder binds what defines, changes and drops relations, functions and rights.
type Binder struct{ *query.Binder }

// Sequences binds what is about sequences.
func (b *Binder) Sequences() sequence.Binder { return sequence.Binder{Binder: b.Binder} }
