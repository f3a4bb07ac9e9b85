package sink

import (
	"cmp"
	"fmt"
	"strings"

	"weir/client/api"
	"weir/client/changes"
)

// origin identifies the relation or query and the network of a changefeed, as in "usage of plant
// 3f2a9c0d41e8b57a". The suffix is the start of the genesis hash, which distinguishes a recreated
// network from its predecessor of the same name.
func origin(of *api.Status, f changes.Feed) string {
	what := cmp.Or(f.Relation, strings.Join(strings.Fields(f.Query), " "))
	return fmt.Sprintf("%s of %s %.16s", what, of.ChainID, of.GenesisHash)
}

// checkOrigin rejects a target that holds changes from a different origin.
func (p Position) checkOrigin(of string) error {
	has, _, _ := strings.Cut(p.Of, "\n") // the rest is a layout
	if p.Height == 0 || has == "" || has == of {
		return nil
	}
	return Permanent("the target has changes of %s, up to block %d, and these are of %s: give them a "+
		"target of their own", has, p.Height, of)
}
