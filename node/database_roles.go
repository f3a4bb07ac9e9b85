package node

import (
	"fmt"
	"net/http"

	"weir/app"
	"weir/app/auth"
	"weir/app/units"
	"weir/client/api"
)

// checkConnect refuses a role of a member that has no business in the database. Every client reads
// all definitions, and organisations give credentials to customers and to the readers of the shared
// database, who must not see those of a private one.
func (db *database) checkConnect(role string) (err error) {
	defer app.Recover(&err)
	outside, err := auth.LoadInfo(db.databases.registry(), role)
	if err != nil {
		return err
	}
	s := db.app.Snapshot()
	root, _ := s.Version.Root(units.System(units.KindAuth))
	if admitted, _ := db.connecting.Load(role); admitted == root {
		return nil
	}
	refusal := &api.Error{
		Status: http.StatusForbidden, SQLState: "42501",
		Message: fmt.Sprintf("permission denied for database %q", db.def.Name),
	}
	inside, unknown := auth.LoadInfo(s.AuthReader(), role) // an idle database lacks a new role
	switch {
	case unknown == nil && inside.Org != outside.Org:
		refusal.Hint = "The database has another role of that name."
		return refusal
	case outside.Organisation(), outside.Rights&(auth.Create|auth.Approve) != 0:
		return nil
	case unknown == nil && isNamedIn(s, role):
		db.connecting.Store(role, root)
		return nil
	}
	refusal.Hint = "A sub-role needs a privilege or a membership in the database. One of PUBLIC " +
		"does not count."
	return refusal
}

// isNamedIn reports whether a role has a grant, a membership or an object of its own.
func isNamedIn(s *app.Snapshot, role string) (named bool) {
	r := s.Reader(units.KindAuth)
	auth.EachGrant(r, func(id uint32, grantee string, g auth.Grant) {
		named = named ||
			grantee == role && (s.Catalog.SchemaByID(id) == nil || g.Rights != auth.UsageRevoked)
	})
	groups, _ := auth.Groups(r, role) // a fault of the store panics
	return named || len(groups) > 0 || s.Catalog.ObjectsOf(role) != nil
}
