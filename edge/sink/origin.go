package sink

import (
	"cmp"
	"fmt"
	"regexp"
	"strings"

	"weir/client/api"
	"weir/client/changes"
)

// origin identifies the relation or query and the network of a changefeed, as in "usage of plant
// 3f2a9c0d41e8b57a". The suffix is the start of api.Status.History, which tells a recreated
// network from its predecessor of the same name.
func origin(of *api.Status, f changes.Feed) string {
	what := cmp.Or(f.Relation, strings.Join(strings.Fields(f.Query), " "))
	return fmt.Sprintf("%s of %s %.16s", what, of.ChainID, of.History())
}

var databaseOrigin = regexp.MustCompile(`^.* of db-[0-9a-f]{32} ([0-9a-f]{16})(\n|$)`)

// Database identifies the private database in whose blocks the position counts. It is empty for the
// shared one.
func (p Position) Database() string {
	if m := databaseOrigin.FindStringSubmatch(p.Of); m != nil {
		return m[1]
	}
	return ""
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
