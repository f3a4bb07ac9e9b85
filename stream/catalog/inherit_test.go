package catalog

import (
	"slices"
	"testing"
)

// A list that kept the former owner would differ from that of a node which has restarted.
func TestEveryListShowsTheHeir(t *testing.T) {
	before := New()
	before.store(&Relation{ID: FirstUserID, Name: "t", Kind: Table, Owner: "gamma"})
	before.store(&Relation{ID: FirstUserID + 1, Name: "e", Kind: Enum, Owner: "gamma"})
	before.store(&Relation{ID: FirstUserID + 2, Name: "u", Kind: Table, Owner: "alpha"})
	c := before.Clone()
	c.Inherit([]string{"gamma"}, "network")

	owners := func(c *Catalog) (out []string) {
		for _, r := range slices.Concat(c.All(), c.Types()) {
			out = append(out, r.Owner)
		}
		return out
	}
	if got := owners(c); !slices.Equal(got, []string{"network", "alpha", "network"}) {
		t.Errorf("the owners are %v", got)
	}
	if got := owners(before); !slices.Equal(got, []string{"gamma", "alpha", "gamma"}) {
		t.Errorf("the earlier catalog has the owners %v", got)
	}
	if got := c.Changed(before); !slices.Equal(got, []uint32{FirstUserID, FirstUserID + 1}) {
		t.Errorf("the changed objects are %v", got)
	}
}
