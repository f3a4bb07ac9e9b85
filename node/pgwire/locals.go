package pgwire

import (
	"context"
	"sync"
)

type localsKey struct{}

// Locals returns a map in which a backend can store values for the lifetime of a connection. It
// returns nil if ctx does not belong to a statement of a connection.
func Locals(ctx context.Context) *sync.Map {
	locals, _ := ctx.Value(localsKey{}).(*sync.Map)
	return locals
}
