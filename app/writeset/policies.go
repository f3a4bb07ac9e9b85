package writeset

import (
	"weir/app/replicated"
	"weir/app/table"
	"weir/app/tx"
	"weir/internal/txt"
	"weir/stream/catalog"
	"weir/stream/plan"
	"weir/stream/sql"
)

// Restricting implements sql.RowSecurity.
func (s *State) Restricting(relation uint32, role string) *catalog.Relation {
	def := s.Catalog().ByID(relation)
	if def == nil || def.ActivePolicies() == "" || s.Member.Network {
		return nil
	}
	return s.Readers(s.Catalog()).Restricting(relation, role)
}

// Policies returns the checks for the signer's writes to a relation, or nil if no policies restrict
// the signer. reads is as for table.NewPolicies.
func (s *State) Policies(relation uint32, reads bool) *table.Policies {
	return s.PoliciesThrough(nil, relation, reads)
}

// PoliciesThrough is like Policies for a write through views, to which the policies for the owner
// of the last apply. via may be nil.
func (s *State) PoliciesThrough(via *sql.Through, relation uint32, reads bool) *table.Policies {
	role := s.writer(via)
	def := s.Restricting(relation, role)
	if def == nil {
		return nil
	}
	return table.NewPolicies(def, role, reads, s.Env(), s.Budget)
}

// Target is TargetUnderPolicies for a caller that does not apply policies. It rejects a signer whom
// they restrict.
func (s *State) Target(id uint32, p sql.Privilege) (*replicated.Relation, *tx.Reject) {
	rel, rej := s.TargetUnderPolicies(id, p)
	if rej == nil && s.Restricting(id, s.Member.Role) != nil {
		rej = tx.RejectSQL("0A000", "MERGE and bulk changes are not supported under the row-level "+
			"security of "+txt.Quote(rel.Def.Name))
		rej.Hint = "Use INSERT, UPDATE or DELETE, with as many rows as fit into a transaction."
	}
	return rel, rej
}

// MayReadColumns returns a rejection unless the signer has SELECT on a relation, or on the named
// columns if that is not nil. The caller must apply the relation's policies.
func (s *State) MayReadColumns(id uint32, named *plan.Named) *tx.Reject {
	read := plan.Reading{Relation: id, Named: named.Value()}
	if def := s.Restricting(id, s.Member.Role); def != nil {
		read.Policies = def.ActivePolicies()
	}
	return s.mayRead([]plan.Reading{read})
}
