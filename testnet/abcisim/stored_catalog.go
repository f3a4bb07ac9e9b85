package abcisim

import (
	"fmt"
	"reflect"

	"weir/app"
	"weir/app/sysunits"
	"weir/app/units"
)

// checkStored compares a node's in-memory catalog with the one that it would read from the ledger
// after a restart.
func checkStored(snap *app.Snapshot) error {
	stored, err := sysunits.ReadCatalog(snap.Reader(units.KindCatalog))
	if err != nil {
		return err
	}
	for _, r := range stored.Relations {
		r.Plan = stored.Plans[r.ID]
		if field := differs(r, snap.Catalog.ByID(r.ID)); field != "" {
			return fmt.Errorf("ledger and memory differ in %s of relation %s", field, r.Name)
		}
	}
	for _, f := range stored.Functions {
		if field := differs(f, snap.Catalog.FunctionByID(f.ID)); field != "" {
			return fmt.Errorf("ledger and memory differ in %s of function %s", field, f.Name)
		}
	}
	for _, x := range stored.Indexes {
		if field := differs(x, snap.Catalog.IndexByID(x.ID)); field != "" {
			return fmt.Errorf("ledger and memory differ in %s of index %s", field, x.Name)
		}
	}
	return nil
}

// differs returns the name of an exported field in which two structs differ, or "". Empty and nil
// slices are equal.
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
