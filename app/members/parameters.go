package members

import (
	"cmp"

	"weir/app/auth"
	"weir/app/tx"
	"weir/protocol/legacy"
	"weir/stream/sql"
)

// alterSystem executes an ALTER SYSTEM that a vote has approved, changing the policy or a
// parameter. Parameters take effect with the next block.
func (s *State) alterSystem(who auth.Member, st *sql.AlterSystem) *tx.Reject {
	if !who.Network {
		rej := tx.RejectSQL("42501", "permission denied: a change of the network needs a vote")
		rej.Hint = "CALL propose($$ALTER SYSTEM SET ...$$)."
		return rej
	}
	if rej := s.checkAlterSystem(st); rej != nil {
		return rej
	}
	if st.Name == "policy" {
		auth.SetPolicy(s.Auth, cmp.Or(st.Value, auth.Authority))
		return nil
	}
	p := s.Params
	if s.Agenda.Params != nil { // set by an earlier proposal in this block
		p = *s.Agenda.Params
	}
	next, rej := p.Set(st.Name, st.Value)
	if rej != nil {
		return rej
	}
	auth.SetParameters(s.Auth, s.Rules.Version(), next)
	s.Agenda.Params = &next
	return nil
}

// checkAlterSystem rejects a change that could not be applied now. It tests a policy by running it.
func (s *State) checkAlterSystem(st *sql.AlterSystem) *tx.Reject {
	if st.Name != "policy" {
		if !s.Rules.Has(legacy.UnsafeParameters) {
			if rej := auth.CheckSafeValue(s.Rules, st.Name, st.Value); rej != nil {
				return rej
			}
		}
		_, rej := s.Params.SetUnder(s.Rules, st.Name, st.Value)
		return rej
	}
	policy := cmp.Or(st.Value, auth.Authority)
	if _, rej := s.plan(policy); rej != nil {
		return rej
	}
	if _, fault := s.Candidates(policy); fault != "" {
		return tx.RejectSQL("22023", "the policy cannot be used: "+fault)
	}
	return nil
}
