package pgcatalog

import (
	"strconv"

	"weir/internal/invariant"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/value"
)

// activity returns the rows of pg_stat_activity. A role sees the details of its own sessions, and
// an organisation also those of its sub-roles.
func (t *tables) activity() (out []row) {
	if t.Sessions == nil {
		return nil
	}
	visible := map[string]bool{t.Role: true}
	for _, m := range t.members() {
		visible[m.Name] = m.Name == t.Role || m.Org == t.Role
	}
	for _, a := range t.Sessions() {
		r := a.Row()
		if !visible[a.Role] {
			r = a.PublicRow()
			r["client_port"] = value.NullDatum // an omitted number would default to 0
		}
		r["datid"], r["datname"], r["usesysid"] = database, t.Database, t.owner(a.Role)
		out = append(out, r)
	}
	return out
}

// blocking returns the function pg_blocking_pids.
func (t *tables) blocking() *catalog.Function {
	waits := map[string]string{}
	if t.Sessions != nil {
		for _, a := range t.Sessions() {
			if a.WaitsFor != 0 {
				waits[strconv.Itoa(int(a.PID))] = "{" + strconv.Itoa(int(a.WaitsFor)) + "}"
			}
		}
	}
	list := value.ArrayOf(value.Of(small))
	parse, err := expr.Cast(value.Of(text), list, true)
	invariant.Check(err == nil, "pgcatalog: %v", err)
	holders := either(lookup(waits, argument(0, small)), textOf("{}"))
	body := &expr.Call{Fn: parse, Args: []expr.Expr{holders}, T: list}
	return function("pg_blocking_pids", body, small)
}
