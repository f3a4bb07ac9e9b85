package abcisim

import (
	"fmt"
	"reflect"

	"weir/app"
	"weir/app/entries"
	"weir/app/units"
)

// checkStored compares the catalog that a node works with to the one that it would read from the
// ledger after a restart.
func checkStored(snap *app.Snapshot) error {
	stored, err := entries.ReadCatalog(snap.Reader(units.KindCatalog))
	if err != nil {
		return err
	}
	for _, r := range stored.Relations {
		r.Plan = stored.Plans[r.ID]
		if field := differs(r, snap.Catalog.ByID(r.ID)); field != "" {
			return fmt.Errorf("the ledger has another %s of relation %s than the node", field, r.Name)
		}
	}
	for _, f := range stored.Functions {
		if field := differs(f, snap.Catalog.FunctionByID(f.ID)); field != "" {
			return fmt.Errorf("the ledger has another %s of function %s than the node", field, f.Name)
		}
	}
	for _, x := range stored.Indexes {
		if field := differs(x, snap.Catalog.IndexByID(x.ID)); field != "" {
			return fmt.Errorf("the ledger has another %s of index %s than the node", field, x.Name)
		}
	}
	return nil
}

// differs names an exported field in which two structs differ. An empty list is like none.
func differs[T any](a, b *T) string {
	if b == nil {
		return "id"
	}
	x, y := reflect.ValueOf(a).Elem(), reflect.ValueOf(b).Elem()
	for f := range x.Type().Fields() {
		if !f.IsExported() {
			continue
		}
		p, q := x.FieldByIndex(f.Index).Interface(), y.FieldByIndex(f.Index).Interface()
		if !reflect.DeepEqual(p, q) && fmt.Sprint(p) != fmt.Sprint(q) {
			return f.Name
		}
	}
	return ""
}
