package unnest

import "weir/stream/sql/scope"

// Binder adds subquery decorrelation and join planning to scope.Binder.
type Binder struct{ *scope.Binder }
