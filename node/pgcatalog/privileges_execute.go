package pgcatalog

import (
	"slices"
	"strconv"

	"weir/app/auth"
	"weir/app/sysunits"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/value"
)

// functionAccess returns pg_proc.proacl, which is NULL for a function with the default privileges.
func (t *tables) functionAccess(grants []Grant, f *catalog.Function) any {
	switch {
	case len(grants) == 0 && t.opensDefiner(grants, f):
		grants = builtInGrants("f", f.Owner)
	case len(grants) == 0:
		return nil
	case Dumping(t.Settings) && t.withinOrganisation(f): // a restored definer starts like this
		grants = append([]Grant{{Rights: ownerRights["f"]}}, grants...)
	}
	return accessList(grants, f.Owner)
}

// opensDefiner reports whether EXECUTE on a definer has been granted to PUBLIC.
func (t *tables) opensDefiner(grants []Grant, f *catalog.Function) bool {
	return !t.Rules.Has(legacy.EverybodyCallsDefiners) && sysunits.IsDefiner(f) &&
		(len(grants) == 0 || !grants[0].Restricted)
}

// withinOrganisation reports whether a function has the default callers of a definer.
func (t *tables) withinOrganisation(f *catalog.Function) bool {
	unit := t.authUnit()
	if unit == nil {
		return false
	}
	callers, _ := auth.CallersOf(unit, f.ID)
	return callers == auth.OwnOrganisation
}

// functionRights returns the overloads of has_function_privilege.
func (t *tables) functionRights() (out []*catalog.Function) {
	// Only the functions that PUBLIC cannot call have entries: one alone, and one for each role.
	may, grants := map[string]string{}, t.grants()
	for _, f := range userFunctions(t.Catalog()) {
		if len(grants[f.ID]) == 0 || !grants[f.ID][0].Restricted {
			continue
		}
		id := strconv.Itoa(int(f.ID))
		may[id] = "false"
		within := t.withinOrganisation(f)
		for _, m := range t.members() {
			if within && (m.Name != t.Role || t.Subject == "") {
				if calls, _ := auth.CallsWithinOrganisation(t.authUnit(), f.ID, f.Owner, m.Name); calls {
					may[m.Name+keySeparator+id] = "true"
				}
			}
			if slices.ContainsFunc(grants[f.ID], func(g Grant) bool {
				return g.Role == m.Name || slices.Contains(m.Groups, g.Role)
			}) {
				may[m.Name+keySeparator+id] = "true"
			}
			if m.Name == f.Owner && m.Org != "" {
				may[m.Org+keySeparator+id] = "true"
			}
		}
	}
	_, _, _, bySignature := t.functionNames()
	byText := signatureID(bySignature, t.typeNames())
	for _, first := range [][]value.Kind{nil, {text}, {number}} {
		role, at := textOf(t.Role), len(first)
		if at > 0 {
			role = t.roleArgument(0, first[0])
		}
		for _, kind := range []value.Kind{text, number} {
			id := argument(at, number)
			if kind == text {
				id = expr.Remap(byText, func(int) int { return at })
				id = orUnknown(id, "function", argument(at, text))
			}
			known := call("=", cast(id, text), cast(id, text)) // NULL for NULL
			has := &expr.Coalesce{T: value.Of(text), Args: []expr.Expr{
				lookup(may, keyOf(role, id)), lookup(may, keyOf(id)), cast(known, text),
			}}
			body := &expr.And{Args: []expr.Expr{
				call("=", has, textOf("true")), asksFor(privilegeArgument(at+1), textOf("EXECUTE")),
			}}
			args := slices.Concat(first, []value.Kind{kind, text})
			out = append(out, function("has_function_privilege", body, args...))
		}
	}
	return out
}
