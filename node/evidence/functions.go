package evidence

import (
	"weir/app"
	"weir/client/api"
	"weir/client/verify"
	"weir/protocol/feature"
	"weir/stream/sql"
)

// proveFunctions proves every overload in the catalog that was a candidate for the query's function
// calls.
func proveFunctions(e *verify.Evidence, snap *app.Snapshot, st *sql.Select) (err error) {
	if !st.Functions && !snap.Rules().Supports(feature.Schemas) {
		return nil
	}
	if !snap.Rules().Supports(feature.Schemas) { // the catalog is not yet keyed by name
		return &api.Error{
			SQLState: "0A000",
			Message:  "a query that calls a user-defined function cannot be proven under version 1",
			Hint:     "Write the expression out instead of calling the function, or prove a view.",
		}
	}
	for _, name := range st.Callable {
		o := verify.Overloads{Name: name}
		lo, hi := verify.OverloadRange(name)
		if o.Proof, err = snap.Version.ProveRange(app.CatalogUnit(), lo, hi); err != nil {
			return err
		}
		for _, f := range snap.Catalog.Within(name.Schema).Functions(name.Name) {
			lo, hi := verify.FunctionRange(f.ID)
			leaf, err := snap.Version.ProveRange(app.CatalogUnit(), lo, hi)
			if err != nil {
				return err
			}
			o.Leaves = append(o.Leaves, leaf)
		}
		e.Overloads = append(e.Overloads, o)
	}
	return nil
}
