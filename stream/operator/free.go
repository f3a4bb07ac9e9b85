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

// FreeWeight returns the number of entries that one counts as towards the allowance. A freed key is
// read and journalled, so a metered step counts by size.
func (c *Context) FreeWeight(key, value []byte) int {
	if c.Metered() {
		return state.Weight(key, value)
	}
	return 1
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
	switch allowance := c.FreeAllowance(); {
	case c.Freeing == nil:
		r.FreeBelow(bound)
	case allowance == 0:
	case c.Metered():
		c.CountFreed(r.FreeWeight(bound, allowance))
	default:
		c.CountFreed(r.FreeSome(bound, allowance))
	}
}

// Expired returns the leading keys below bound in a time index, up to the allowance. They point to
// entries that can be freed. After freeing those, the caller passes end to Free to delete the index
// entries themselves.
func (c *Context) Expired(index *state.Runs, bound []byte) (keys [][]byte, end []byte) {
	allowance := c.FreeAllowance()
	end = bound
	index.Version().Scan(nil, bound, func(key, value []byte) bool {
		if allowance <= 0 {
			end = key
			return false
		}
		keys, allowance = append(keys, key), allowance-c.FreeWeight(key, value)
		return true
	})
	return keys, end
}
