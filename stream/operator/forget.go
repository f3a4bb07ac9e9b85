package operator

import (
	"math"

	"weir/stream/state"
)

// MayForget is how many entries of state may be forgotten now. What can go and does not waits for
// later steps, and must make no difference meanwhile.
func (c *Context) MayForget() int {
	if c.Freeing == nil {
		return math.MaxInt
	}
	return int(max(0, *c.Freeing))
}

// Forgot counts entries that are gone because nothing will read them again.
func (c *Context) Forgot(n int) {
	if c.Freeing != nil {
		*c.Freeing -= int64(n)
		c.Forgotten += int64(n)
	}
}

// Free drops entries of a state below a bound that nothing will read again: as many as may go now.
func (c *Context) Free(r *state.Runs, bound []byte) {
	if c.Freeing == nil {
		r.FreeBelow(bound)
	} else if most := c.MayForget(); most > 0 {
		c.Forgot(r.FreeSome(bound, most))
	}
}

// Expired lists the first entries below a bound of an index by time, which lead to entries that can
// be forgotten: no more than may go now. After those, Free drops what of the index lies below end.
func (c *Context) Expired(index *state.Runs, bound []byte) (keys [][]byte, end []byte) {
	most := c.MayForget()
	end = bound
	index.Version().Scan(nil, bound, func(key, _ []byte) bool {
		if len(keys) == most {
			end = key
			return false
		}
		keys = append(keys, key)
		return true
	})
	return keys, end
}
