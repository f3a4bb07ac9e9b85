package members

import "weir/app/auth"

// Agenda collects the governance work for the end of a block.
type Agenda struct {
	Passed []int64          // proposals that passed in this block, in order
	Ousted bool             // a validator must be removed immediately
	Params *auth.Parameters // for the next block; nil if unchanged
}
