package call

import "weir/stream/sql/expression"

// Binder adds function calls to expression.Binder.
type Binder struct{ *expression.Binder }
