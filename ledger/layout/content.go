package layout

import (
	"slices"

	"weir/ledger/eventlog"
	"weir/ledger/tree"
)

// Content is a unit together with its tree or its log.
type Content struct {
	Unit Unit
	Tree *tree.Tree
	Log  *eventlog.Log
}

// Root returns the Merkle root of the tree or the log.
func (c *Content) Root() Hash {
	if c.Tree != nil {
		return c.Tree.Root()
	}
	return c.Log.Root()
}

// FindContent searches a list that is sorted by unit. It returns nil if u is absent.
func FindContent(list []Content, u Unit) *Content {
	i, ok := slices.BinarySearchFunc(list, u, func(c Content, u Unit) int {
		return c.Unit.Compare(u)
	})
	if !ok {
		return nil
	}
	return &list[i]
}
