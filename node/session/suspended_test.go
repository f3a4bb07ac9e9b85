package session

import (
	"errors"
	"slices"
	"testing"

	"weir/node/pgcatalog"
	"weir/stream/catalog"
)

// jointState has the joint role j of alpha and beta.
type jointState struct {
	State
	cat    *catalog.Catalog
	erased error
}

func (s jointState) Catalog() *catalog.Catalog           { return s.cat }
func (s jointState) ShowsErased(*catalog.Relation) error { return s.erased }
func (jointState) Grants() []pgcatalog.Grant             { return nil }

func (jointState) Members() []pgcatalog.Member {
	return []pgcatalog.Member{{Name: "alpha"}, {Name: "j", Joint: []string{"alpha", "beta"}}}
}

func TestPartyCannotTakeBackTheRowsOfAJointView(t *testing.T) {
	cat := catalog.New()
	var inputs []uint32
	for _, owner := range []string{"beta", "outsider"} {
		table := &catalog.Relation{Name: "of_" + owner, Kind: catalog.Table, Owner: owner}
		if _, err := cat.Create(table); err != nil {
			t.Fatal(err)
		}
		inputs = append(inputs, table.ID)
	}
	for _, c := range []struct {
		owner  string
		erased error
		want   []uint32
	}{{"j", nil, inputs[1:]}, {"j", errors.New("erased"), inputs}, {"alpha", nil, inputs}} {
		view := &catalog.Relation{Kind: catalog.View, Owner: c.owner, Inputs: inputs}
		if got := revocable(jointState{cat: cat, erased: c.erased}, view); !slices.Equal(got, c.want) {
			t.Errorf("%+v: SELECT is needed on %v", c, got)
		}
	}
}
