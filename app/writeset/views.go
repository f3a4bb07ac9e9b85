package writeset

import (
	"bytes"
	"cmp"
	"slices"

	"weir/app/auth"
	"weir/app/tx"
	"weir/app/units"
	"weir/internal/bitset"
	"weir/internal/txt"
	"weir/stream/catalog"
	"weir/stream/plan"
	"weir/stream/sql"
)

// A write through views needs its privilege at each step: the current user on the first view, and
// the owner of each view on what that selects from. Everything else, such as triggers and defaults,
// runs as the current user.

// writer returns the role whose privileges and policies apply to the table under some views, which
// may be nil.
func (s *State) writer(via *sql.Through) string {
	if via == nil {
		return s.Member.Role
	}
	return cmp.Or(via.Views[len(via.Views)-1].Owner, s.Member.Role)
}

// passViews checks the privilege p on the views of a write, and returns the writer.
func (s *State) passViews(p sql.Privilege, a Access) (role string, _ *tx.Reject) {
	if role = s.Member.Role; a.Through == nil {
		return role, nil
	}
	for _, v := range a.Through.Views {
		def := s.Catalog().ByID(v.ID)
		if a.Written = v.Updated; p == sql.PrivInsert {
			a.Written = v.Inserted
		}
		if rej := s.mayWrite(def, role, p, a); rej != nil {
			return "", rej
		}
		if s.Restricting(v.ID, role) != nil {
			rej := tx.RejectSQL("0A000",
				txt.Sprintf("writing through %q is not supported under its own policies", def.Name))
			rej.Hint = "Put the policies on the table, or the condition in the view's query."
			return "", rej
		}
		role = cmp.Or(v.Owner, s.Member.Role)
		if rej := s.checkLender(def, role); rej != nil {
			return "", rej
		}
	}
	return role, nil
}

// confineViews lets a view of another party lend its owner's privileges on a third party's table,
// but not borrow the writer's. Its owner could otherwise point it at the writer's own rows.
func (s *State) confineViews(table *catalog.Relation, via *sql.Through) *tx.Reject {
	if via == nil {
		return nil
	}
	for i, v := range via.Views {
		a, _ := s.authorOf(s.Catalog().ByID(v.ID).Owner)
		if a.party == s.partyOf(s.Member.Role) || a.party == s.partyOf(table.Owner) {
			continue
		}
		borrows := v.Owner == "" || s.seesWriter(table) // "" stands for security_invoker
		for _, below := range via.Views[i+1:] {
			borrows = borrows || below.Owner == "" || s.seesWriter(s.Catalog().ByID(below.ID))
		}
		if borrows {
			return confined(a, "change "+table.Name)
		}
	}
	return nil
}

// seesWriter reports whether a write to a table or view may depend on the role that makes it.
func (s *State) seesWriter(r *catalog.Relation) bool {
	code := slices.Concat(r.Plan, []byte(r.ActivePolicies()))
	for _, c := range r.Columns {
		code = append(code, c.Default...)
	}
	for _, c := range r.Checks {
		code = append(code, c.Expr...)
	}
	return r.HasTriggers() || r.HasPolicyQueries() || s.readsIdentity(code) ||
		bytes.Contains(code, []byte("current_user"))
}

// checkLender rejects a write through a view whose owner has not chosen to lend its privileges. The
// network inherits views together with the grants that a former member has made on them.
func (s *State) checkLender(view *catalog.Relation, owner string) *tx.Reject {
	if owner == s.Member.Role {
		return nil
	}
	info, err := auth.LoadInfo(s.System(units.KindAuth), owner)
	if Refusal(err) == nil && !info.Absent && owner != s.Network() {
		return nil
	}
	rej := tx.RejectSQL("42501",
		txt.Sprintf("nobody lends the privileges of %q to view %s", owner, view.Name))
	rej.Hint = "Its owner is absent, or is the network. Write to the table, or set security_invoker."
	return rej
}

// MayReadTarget checks that a write may read the columns of its target in a.
func (s *State) MayReadTarget(id uint32, a Access) *tx.Reject {
	if a.Through == nil {
		return s.MayReadColumns(id, a.Reads)
	}
	first := plan.Reading{Relation: a.Through.Views[0].ID, Named: a.Reads.Value()}
	return cmp.Or(s.mayRead([]plan.Reading{first}), s.OwnersMayRead(id, a.Through))
}

// OwnersMayRead checks that the owner of each view may read what that selects from.
func (s *State) OwnersMayRead(table uint32, via *sql.Through) *tx.Reject {
	list := make([]plan.Reading, len(via.Views))
	for i, v := range via.Views {
		if list[i].By = v.Owner; i+1 < len(list) {
			list[i].Relation = via.Views[i+1].ID
			continue
		}
		list[i].Relation = table
		if def := s.Restricting(table, s.writer(via)); def != nil {
			list[i].Policies = def.ActivePolicies()
		}
	}
	return s.mayRead(list)
}

// UpdatesDirectly reports whether the current user may read and update all rows of a table.
func (s *State) UpdatesDirectly(def *catalog.Relation) bool {
	if s.session && catalog.IsTemporary(def.ID) {
		return true
	}
	may, err := auth.May(s.System(units.KindAuth), def.ID, s.Member.Role, auth.Update)
	return may && Refusal(err) == nil && s.Reads(def)
}

// ReadableThrough is like ReadableColumns for the table under some views.
func (s *State) ReadableThrough(via *sql.Through) plan.Named {
	granted := s.ReadableColumns(s.Catalog().ByID(via.Views[0].ID))
	var columns []int
	for i, c := range via.Shown {
		if c >= 0 && (!granted.Partial || granted.Columns.Has(i)) {
			columns = append(columns, c)
		}
	}
	return plan.Named{Partial: true, Columns: bitset.Of(columns...)}
}
