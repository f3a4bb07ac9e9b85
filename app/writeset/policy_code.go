package writeset

import (
	"weir/app/tx"
	"weir/internal/txt"
	"weir/stream/catalog"
	"weir/stream/plan"
)

// EnterPolicy starts the call of a function by a policy of a relation. The relation's owner has
// chosen that call, so it needs EXECUTE and is an author of the code. The caller must pass the
// outcome through Leave, as for a definer.
func (s *State) EnterPolicy(def *catalog.Relation, function uint32) *tx.Reject {
	s.EnterDefinition(def.Owner)
	s.code.inPolicy, s.code.used = true, map[uint32]bool{def.ID: true}
	r := s.Readers(s.Catalog())
	defer s.payRights(r)
	rej := Refusal(r.Check(def.Owner, []plan.Reading{{Relation: function}}))
	if rej != nil {
		rej.Hint = txt.Sprintf("A policy of %q calls it, so %q needs EXECUTE.", def.Name, def.Owner)
	}
	return rej
}

// InPolicy reports whether a policy has called the running code.
func (s *State) InPolicy() bool { return s.code.inPolicy }

// RefuseInPolicy rejects an action with a lasting effect if a policy has called the running code.
func (s *State) RefuseInPolicy(action string) *tx.Reject {
	if !s.code.inPolicy {
		return nil
	}
	return tx.RejectSQL("42501", "permission denied: a function that a policy calls can only read, "+
		"and cannot "+action)
}
