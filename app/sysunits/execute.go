package sysunits

import (
	"maps"
	"slices"

	"weir/app/auth"
	"weir/app/tx"
	"weir/internal/txt"
	"weir/stream/catalog"
)

// checkExecute returns a 42501 rejection unless role may call f, or f is nil.
func (r *Readers) checkExecute(f *catalog.Function, role string) error {
	if f == nil {
		return nil
	}
	if may, err := auth.MayExecute(r.Grants, f.ID, f.Owner, role); err != nil || may {
		return err
	}
	may, err := auth.CallsWithinOrganisation(r.Grants, f.ID, f.Owner, role)
	if err != nil || may && !r.Customer {
		return err
	}
	rej := tx.RejectSQL("42501",
		"permission denied for "+catalog.Object{Function: f}.Kind()+" "+f.Name)
	rej.Hint = "Its owner, " + txt.Quote(f.Owner) + ", can GRANT EXECUTE on it."
	return rej
}

// IsDefiner reports whether a function runs with the privileges of its owner.
func IsDefiner(f *catalog.Function) bool { return f.IsRoutine() && f.Routine().Definer }

// PublicDefiners returns the definers that every role can call.
func PublicDefiners(r auth.Reader, cat *catalog.Catalog) (out []*catalog.Function) {
	for _, f := range cat.Functions("") {
		if callers, _ := auth.CallersOf(r, f.ID); callers == auth.AllCallers && IsDefiner(f) {
			out = append(out, f)
		}
	}
	return out
}

// executeGrants returns the privileges on a function: those of PUBLIC, the owner and the given
// roles. It returns none if they are the default.
func executeGrants(r auth.Reader, f *catalog.Function, given map[string]auth.Grant) (out []Grant) {
	public, _ := auth.MayExecute(r, f.ID, f.Owner, "")
	delete(given, f.Owner)
	roles := append([]string{f.Owner}, slices.Sorted(maps.Keys(given))...)
	if public && len(given) == 0 {
		return nil
	} else if public {
		roles = slices.Insert(roles, 0, "")
	}
	for _, role := range roles {
		names := []string{"EXECUTE"}
		out = append(out,
			Grant{Relation: f.ID, Role: role, Rights: names, Granted: names, Restricted: !public})
	}
	return out
}
