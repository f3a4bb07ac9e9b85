package abcisim

import (
	"bytes"
	"fmt"
	"slices"

	"weir/app"
	"weir/app/units"
	"weir/protocol/feature"
	"weir/stream/catalog"
)

// checkNames checks that the name index in the catalog unit matches the objects in the catalog.
// Protocol version 1 has no name index.
func checkNames(snap *app.Snapshot) error {
	var want, got [][]byte
	if snap.Rules().Supports(feature.NameKeys) {
		for _, r := range append(snap.Catalog.All(), snap.Catalog.Types()...) {
			want = append(want, units.NameKey(units.RelationNames, r.Named(), r.ID))
		}
		for _, x := range snap.Catalog.Indexes(0) {
			want = append(want, units.NameKey(units.RelationNames, x.Named(), x.ID))
		}
		for _, f := range snap.Catalog.Functions("") {
			want = append(want, units.NameKey(units.FunctionNames, f.Named(), f.ID))
		}
		for _, s := range snap.Catalog.Schemas() {
			want = append(want, units.NameKey(units.SchemaNames, catalog.Name{Name: s.Name}, s.ID))
		}
	}
	slices.SortFunc(want, bytes.Compare)
	snap.Reader(units.KindCatalog).Scan([]byte{units.Tag + 1}, []byte{units.Tag + 2},
		func(key, _ []byte) bool {
			got = append(got, bytes.Clone(key))
			return true
		})
	if !slices.EqualFunc(want, got, bytes.Equal) {
		return fmt.Errorf("height %d: the names are\n%q, want\n%q", snap.Height(), got, want)
	}
	return nil
}
