package members

import (
	"cmp"
	"slices"
	"strconv"

	"weir/app/auth"
	"weir/app/tx"
	"weir/protocol/feature"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/sql"
)

// RightOf returns the auth.Rights bit for an SQL privilege other than SELECT, which auth.GrantRead
// handles.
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
	if reads && def.Kind == catalog.Numbers { // the state of a sequence is public
		rights, reads = rights|auth.Select, false
	}
	role := g.Role
	if role == "" {
		role = auth.Everybody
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
	notice, rej := s.grantRead(g, def, role)
	return opened, notice, rej
}

// grantRead handles the SELECT privilege for Grant.
func (s *State) grantRead(g *sql.Grant, def *catalog.Relation, role string) (
	*tx.Notice, *tx.Reject,
) {
	if def.Of != 0 {
		return nil, noReaders(def)
	}
	var now auth.ReadAccess
	var err error
	if g.Revoke {
		now, err = auth.RevokeRead(s.Auth, g.Relation, role)
	} else {
		now, err = auth.GrantRead(s.Auth, g.Relation, role, s.TxLimits())
	}
	if err != nil {
		return nil, rejection(err)
	}
	return s.readNotice(def, now)
}

func noReaders(def *catalog.Relation) *tx.Reject {
	rej := tx.RejectSQL("42809", strconv.Quote(def.Name)+" has no readers of its own")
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
	now, err := auth.GrantColumns(s.Auth, def.ID, role, columns)
	if err != nil {
		return nil, rejection(err)
	}
	return s.readNotice(def, now)
}

// readNotice describes the effect of a statement on public read access.
func (s *State) readNotice(def *catalog.Relation, now auth.ReadAccess) (*tx.Notice, *tx.Reject) {
	name := strconv.Quote(def.Name)
	switch now {
	case auth.Closed:
		return &tx.Notice{
			SQLState: "00000", Message: "only the owner and roles with SELECT read " + name + " now",
			Hint: "GRANT SELECT ... TO PUBLIC lets every role read it again.",
		}, nil
	case auth.Open:
		message := "every role can still read " + name
		inherits, err := auth.InheritsReaders(s.Auth, def.ID)
		if inherits {
			message = "the roles that read its inputs still read " + name
		}
		return &tx.Notice{
			SQLState: "00000", Message: message,
			Hint: "REVOKE SELECT ... FROM PUBLIC leaves the owner and roles with SELECT.",
		}, rejection(err)
	}
	return nil, nil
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
