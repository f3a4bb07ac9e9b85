package writeset

import (
	"weir/app/statement"
	"weir/app/tx"
	"weir/app/units"
	"weir/internal/txt"
	"weir/protocol/feature"
)

// AssumeRole makes s.Member the role that a statement's prefix names, if it has one, and returns
// the remaining text. The caller must restore s.Member after the statement.
func (s *State) AssumeRole(text string) (string, *tx.Reject) {
	role, rest, found := statement.CutRole(text)
	if !found || !s.X.Rules.Supports(feature.RoleMembership) {
		return text, nil
	}
	m, err := s.Member.As(s.System(units.KindAuth), role)
	if err == nil {
		s.Member = m
	}
	return rest, Refusal(err)
}

// checkNotGuest rejects DDL after SET ROLE, unless the role and the signer share an organisation.
func (s *State) checkNotGuest() *tx.Reject {
	if !s.Member.Guest {
		return nil
	}
	rej := tx.RejectSQL("42501", "permission denied to define objects as role "+
		txt.Quote(s.Member.Role))
	rej.Hint = "After SET ROLE, that needs a key or a node of the role's own organisation."
	return rej
}
