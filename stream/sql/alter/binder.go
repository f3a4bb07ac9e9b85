package alter

import "weir/stream/sql/dml"

// Binder adds the statements that change definitions to dml.Binder.
type Binder struct{ *dml.Binder }
