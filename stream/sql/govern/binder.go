package govern

import "weir/stream/sql/alter"

// Binder adds the statements for roles, privileges and schemas to alter.Binder.
type Binder struct{ *alter.Binder }
