package expression

import (
	"slices"

	"weir/stream/sql/unnest"
)

// Binder binds expressions. It delegates function calls and subqueries to higher layers.
type Binder struct {
	*unnest.Binder
	Functions Functions
	Queries   Queries
	// Enclosing holds the contexts in which the subqueries currently being bound appear, outermost
	// first.
	Enclosing []*Context
}

// EnterSubquery pushes c onto Enclosing until leave is called.
func (b *Binder) EnterSubquery(c *Context) (leave func()) {
	before := b.Enclosing
	b.Enclosing = append(slices.Clip(before), c)
	return func() { b.Enclosing = before }
}
