package node

import (
	"fmt"

	"weir/app"
	"weir/app/members"
)

// checkRules returns an error if the next block requires a protocol version that this release does
// not support.
func checkRules(a *app.App) error {
	s := a.Snapshot()
	if s == nil { // no block yet
		return nil
	}
	if height, err := members.CheckUpgrade(s); err != nil && height == s.Height()+1 {
		return fmt.Errorf("block %d: %w", height, err)
	}
	return nil
}
