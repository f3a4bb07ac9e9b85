package ddl

import (
	"slices"
	"strings"
	"testing"

	"weir/app/auth"
	"weir/stream/catalog"
	"weir/stream/value"
)

func TestSoleOrganisationGetsEachLimitWhole(t *testing.T) {
	for _, q := range catalogQuotas(4096) {
		at, above := usage{"r": q.limit}, usage{"r": q.limit + 1}
		if rej := q.check(usage{}, at, auth.Shares{}); rej != nil {
			t.Errorf("%s at the limit: %v", q.what, rej)
		}
		if rej := q.check(at, above, auth.Shares{}); rej == nil || rej.SQLState != "53400" ||
			!strings.Contains(rej.Error(), q.what) {
			t.Errorf("%s above the limit: %v", q.what, rej)
		}
		if rej := q.check(usage{"r": q.limit + 2}, above, auth.Shares{}); rej != nil {
			t.Errorf("dropping %s above the limit: %v", q.what, rej)
		}
	}
}

func TestIndexesCountForTheOwnerOfTheirRelation(t *testing.T) {
	cat := catalog.New()
	table := &catalog.Relation{
		Name: "t", Kind: catalog.Table, Owner: "r", Key: []int{0},
		Columns: []catalog.Column{{Name: "n", Type: value.Of(value.Int4)}},
	}
	_, err := cat.Create(table)
	if err == nil {
		err = cat.CreateIndex(&catalog.Index{Name: "i", Of: table.ID, Columns: []catalog.IndexColumn{{}}})
	}
	if err != nil {
		t.Fatal(err)
	}
	quotas := catalogQuotas(4096)
	i := slices.Index(quotas[:], quota{"indexes", 16384})
	if got := catalogUsage(cat)[i]["r"]; got != 1 {
		t.Errorf("the owner has %d indexes", got)
	}
}

func TestEraseNeedsNoRoomInTheQuotas(t *testing.T) {
	used := func(options catalog.Options) [7]usage {
		cat := catalog.New()
		if _, err := cat.Create(&catalog.Relation{
			Name: "t", Kind: catalog.Table, Owner: "r", Key: []int{0}, Options: options,
			Columns: []catalog.Column{{Name: "n", Type: value.Of(value.Int4)}},
		}); err != nil {
			t.Fatal(err)
		}
		return catalogUsage(cat)
	}
	before, after := used(nil), used(catalog.Options{}.With(catalog.OptionErased, "120000"))
	for i, q := range catalogQuotas(4096) {
		if after[i].total() != before[i].total() {
			t.Errorf("%s: %d before, %d after", q.what, before[i].total(), after[i].total())
		}
	}
}
