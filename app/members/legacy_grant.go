package members

import (
	"weir/app/auth"
	"weir/app/tx"
	"weir/internal/txt"
	"weir/stream/catalog"
	"weir/stream/sql"
)

// legacyGrantRead handles SELECT for Grant under legacy.NewObjectsArePublic.
func (s *State) legacyGrantRead(g *sql.Grant, def *catalog.Relation, role string) (
	*tx.Notice, *tx.Reject,
) {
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

// readNotice describes the effect of a statement on public read access.
func (s *State) readNotice(def *catalog.Relation, now auth.ReadAccess) (*tx.Notice, *tx.Reject) {
	name := txt.Quote(def.Name)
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
