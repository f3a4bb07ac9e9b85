package from

import "weir/stream/sql/call"

// Binder binds FROM and WHERE. It delegates subqueries to Sources.
type Binder struct {
	*call.Binder
	Sources Sources
}
