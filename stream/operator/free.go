package operator

import (
	"math"

	"weir/stream/state"
)

// FreeAllowance returns the number of state entries that may still be freed in this step. Obsolete
// entries beyond the allowance remain until later steps, and must not affect results in the
// meantime.
func (c *Context) FreeAllowance() int {
	if c.Freeing == nil {
		return math.MaxInt
	}
	return int(max(0, *c.Freeing))
}

// CountFreed deducts n freed entries from the allowance.
func (c *Context) CountFreed(n int) {
	if c.Freeing != nil {
		*c.Freeing -= int64(n)
		c.Forgotten += int64(n)
	}
}

// Free deletes the obsolete entries of a state, which are those below bound, up to the allowance.
func (c *Context) Free(r *state.Runs, bound []byte) {
	if c.Freeing == nil {
		r.FreeBelow(bound)
	} else if allowance := c.FreeAllowance(); allowance > 0 {
		c.CountFreed(r.FreeSome(bound, allowance))
	}
}

// Expired returns the leading keys below bound in a time index, up to the allowance. They point to
// entries that can be freed. After freeing those, the caller passes end to Free to delete the index
// entries themselves.
func (c *Context) Expired(index *state.Runs, bound []byte) (keys [][]byte, end []byte) {
	allowance := c.FreeAllowance()
	end = bound
	index.Version().Scan(nil, bound, func(key, _ []byte) bool {
		if len(keys) == allowance {
			end = key
			return false
		}
		keys = append(keys, key)
		return true
	})
	return keys, end
}
