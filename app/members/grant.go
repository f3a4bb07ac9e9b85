package members

import (
	"cmp"
	"slices"

	"weir/app/auth"
	"weir/app/tx"
	"weir/internal/txt"
	"weir/protocol/feature"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/sql"
)

// RightOf returns the auth.Rights bit for an SQL privilege other than SELECT.
func RightOf(p sql.Privilege) auth.Rights {
	switch p {
	case sql.PrivInsert, sql.PrivUsage: // USAGE on a sequence
		return auth.Insert
	case sql.PrivUpdate:
		return auth.Update
	case sql.PrivDelete:
		return auth.Delete
	case sql.PrivReferences:
		return auth.References
	case sql.PrivRetract:
		return auth.Retract
	default:
		return 0
	}
}

// Grant grants or revokes privileges on a relation. It returns the writers that the grant opens,
// and a notice if the effect on read access may be unexpected. The caller must have checked
// ownership of the relation.
func (s *State) Grant(g *sql.Grant, def *catalog.Relation) ([]string, *tx.Notice, *tx.Reject) {
	var rights auth.Rights
	for _, p := range g.Privileges {
		rights |= RightOf(p)
	}
	reads := s.Rules.Supports(feature.ReadRights) && slices.Contains(g.Privileges, sql.PrivSelect)
	legacyReads := reads && def.Kind != catalog.Numbers && s.Rules.Has(legacy.NewObjectsArePublic)
	if reads && !legacyReads {
		rights |= auth.Select
	}
	role := cmp.Or(g.Role, auth.Everybody)
	if rej := s.checkRevokesSomething(g, def, reads); rej != nil {
		return nil, nil, rej
	}
	var opened []string
	var err error
	if g.Revoke {
		err = auth.RevokeGrant(s.Auth, g.Relation, role, rights)
	} else {
		opened, err = auth.AddGrant(s.Auth, g.Relation, role, rights, g.Writers, s.TxLimits())
	}
	if err != nil || !reads {
		return opened, nil, rejection(err)
	}
	switch {
	case def.Of != 0:
		return nil, nil, noReaders(def)
	case legacyReads:
		notice, rej := s.legacyGrantRead(g, def, role)
		return opened, notice, rej
	}
	return opened, s.stillReads(g, def), nil
}

const hintHideFromMembers = "The members of a joint role read its objects, under its policies. " +
	"Hide rows from them with ENABLE ROW LEVEL SECURITY."

// checkRevokesSomething rejects revoking SELECT from a member of the owner that has no grant.
func (s *State) checkRevokesSomething(g *sql.Grant, def *catalog.Relation, reads bool) *tx.Reject {
	if !reads || !g.Revoke {
		return nil
	}
	members, err := auth.ReadingMembers(s.Auth, def.ID, def.Owner)
	if !slices.Contains(members, g.Role) {
		return rejection(err)
	}
	has, err := auth.LoadGrant(s.Auth, def.ID, g.Role)
	if err != nil || has.Rights|has.Columns.Rights() != 0 {
		return rejection(err)
	}
	rej := tx.RejectSQL("0LP01",
		txt.Sprintf("%q reads %q as a member of %q", g.Role, def.Name, def.Owner))
	rej.Hint = hintHideFromMembers
	return rej
}

// stillReads returns a notice if a member of the owner keeps the SELECT that g has revoked.
func (s *State) stillReads(g *sql.Grant, def *catalog.Relation) *tx.Notice {
	if !g.Revoke {
		return nil
	}
	members, err := auth.ReadingMembers(s.Auth, def.ID, def.Owner)
	if s.mustSucceed(rejection(err)); !slices.Contains(members, g.Role) {
		return nil
	}
	return &tx.Notice{
		SQLState: "01006", Hint: hintHideFromMembers,
		Message: txt.Sprintf("%q still reads %q as a member of %q", g.Role, def.Name, def.Owner),
	}
}

func noReaders(def *catalog.Relation) *tx.Reject {
	rej := tx.RejectSQL("42809", txt.Quote(def.Name)+" has no readers of its own")
	rej.Hint = "It has the readers of the relation that it belongs to; name that relation."
	return rej
}

// GrantColumns is Grant for the privileges that list columns.
func (s *State) GrantColumns(g *sql.Grant, def *catalog.Relation) (*tx.Notice, *tx.Reject) {
	role, columns := cmp.Or(g.Role, auth.Everybody), auth.Columns(g.Columns)
	if def.Of != 0 {
		return nil, noReaders(def)
	}
	if g.Revoke {
		return nil, rejection(auth.RevokeColumns(s.Auth, def.ID, role, columns))
	}
	err := auth.GrantColumns(s.Auth, def.ID, role, columns)
	if err != nil || columns.Select == "" || !s.Rules.Has(legacy.NewObjectsArePublic) {
		return nil, rejection(err)
	}
	now, err := auth.RestrictRead(s.Auth, def.ID)
	if err != nil {
		return nil, rejection(err)
	}
	return s.readNotice(def, now)
}

// RevokedWriters returns the roles whose producers are closed by a statement that Grant has run.
func (s *State) RevokedWriters(g *sql.Grant, def *catalog.Relation) (roles []string) {
	if !g.Revoke || !slices.Contains(g.Privileges, sql.PrivInsert) {
		return nil
	}
	s.Budget.Charge(s.ProducerSearchWork(def.ID), 0)
	if g.Role != "" || s.Rules.Has(legacy.RevokeFromPublicKeepsProducers) || len(def.Watermarks) == 0 {
		return []string{g.Role}
	}
	all, err := auth.List(s.Auth)
	s.mustSucceed(rejection(err))
	s.Budget.Charge(int64(len(all)), 0)
	for _, r := range all {
		if rejection(auth.CheckInsert(s.Auth, r.Name, def.ID)) != nil {
			roles = append(roles, r.Name)
		}
	}
	return roles
}
