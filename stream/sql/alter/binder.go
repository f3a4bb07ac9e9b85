package alter

import "weir/stream/sql/dml"

// Binder binds statements that change definitions.
type Binder struct{ *dml.Binder }
