package ddl

import (
	"fmt"
	"slices"

	"weir/app/statement"
	"weir/app/tx"
	"weir/stream/catalog"
	"weir/stream/cost"
	"weir/stream/policy"
	"weir/stream/sql"
)

// What a policy names is not among the Uses of its relation, because policies can form cycles, and
// because dropping such an object drops the policy and not the relation. These dependencies are
// checked after each statement instead.

// policyBytesPerUnit is the size of policies that can be decoded for one unit of work.
const policyBytesPerUnit = 128

// settlePolicies rejects a statement that has taken away something that a policy reads. With
// cascade, it drops the policy.
func (d *Runner) settlePolicies(cascade bool) *tx.Reject {
	for _, r := range d.s.Catalog().All() {
		if !r.HasPolicyQueries() {
			continue
		}
		d.s.Budget.Charge(int64(1+len(r.Options.Get(catalog.OptionRowSecurity))/policyBytesPerUnit), 0)
		if rej := d.settlePoliciesOf(r, cascade); rej != nil {
			return rej
		}
	}
	return nil
}

func (d *Runner) settlePoliciesOf(r *catalog.Relation, cascade bool) *tx.Reject {
	security, changed := r.RowSecurity(), false
	var kept []catalog.Policy
	for _, p := range security.Policies {
		lost, what, rej := d.lostBy(r, p)
		if rej != nil {
			return rej
		}
		if what == "" {
			kept = append(kept, p)
			continue
		}
		user := fmt.Sprintf("policy %s on table %s", p.Name, d.before.Describe(r))
		if !cascade {
			rej := tx.RejectSQL("2BP01", "cannot drop "+what+" because other objects depend on it")
			rej.Detail = user + " depends on " + what
			rej.Hint = "Use DROP ... CASCADE to drop the dependent objects too."
			return rej
		}
		notice := "drop cascades to " + user
		if rej := d.s.MayOwn(r); rej != nil {
			if d.revokedUnder(r.Owner, lost) == nil {
				rej.Detail = user + " depends on " + what
				return rej
			}
			// Dropping a restrictive policy would show rows that are not the signer's to show.
			kept, notice = append(kept, policy.Closed(p)), user+" now allows no rows"
		}
		changed, d.Notices = true, append(d.Notices, tx.Notice{SQLState: "00000", Message: notice})
	}
	if !changed {
		return nil
	}
	if rej := d.checkNoSuccessor(r); rej != nil {
		return rej
	}
	next := *r
	security.Policies, next.Version = kept, r.Version+1
	next.Options = r.Options.With(catalog.OptionRowSecurity, security.Encode())
	return d.change(&next)
}

// lostBy returns an object that a policy of r needs, if the statement has dropped it or one of the
// columns that the policy reads. what describes the loss, and is empty if there is none.
func (d *Runner) lostBy(
	r *catalog.Relation, p catalog.Policy,
) (id uint32, what string, rej *tx.Reject) {
	for _, q := range p.Queries() {
		var reshaped []uint32
		for _, id := range q.Uses() {
			was, is := d.before.Object(id), d.s.Catalog().Object(id)
			switch {
			case !was.Exists() || was == is:
			case !is.Exists():
				return id, was.Kind() + " " + was.Named().Name, nil
			case was.Relation == nil || keepsColumns(was.Relation, is.Relation):
			case d.foreign(r.Owner) && d.revokedUnder(r.Owner, id) != nil:
				// Planning the policy could cost more than the signer can afford.
				return id, "a column of table " + was.Named().Name, nil
			default:
				reshaped = append(reshaped, id)
			}
		}
		if id, what, rej = d.lostColumn(q, reshaped); what != "" || rej != nil {
			return id, what, rej
		}
	}
	return 0, "", nil
}

// keepsColumns reports whether a relation has neither lost a column nor changed the type of one.
func keepsColumns(was, is *catalog.Relation) bool {
	for i := range was.Columns {
		if was.Kind != catalog.Enum && !sameColumn(was, is, i) {
			return false
		}
	}
	return true
}

func sameColumn(was, is *catalog.Relation, i int) bool {
	return i >= len(was.Columns) || i < len(is.Columns) &&
		was.Columns[i].Type == is.Columns[i].Type && was.Columns[i].Dropped() == is.Columns[i].Dropped()
}

// lostColumn is lostBy for the relations for which keepsColumns is false.
func (d *Runner) lostColumn(
	q *catalog.PolicyQuery, reshaped []uint32,
) (id uint32, what string, rej *tx.Reject) {
	if len(reshaped) == 0 {
		return 0, "", nil
	}
	var reads map[uint32][]int
	var err error
	if rej := d.s.Planning(func(m *cost.Meter) {
		reads, err = sql.PolicyColumns(q, d.before, sql.Options{Rules: d.s.X.Rules, Meter: m})
	}); rej != nil {
		return 0, "", rej
	}
	if err != nil {
		return 0, "", statement.Refused(err)
	}
	for _, id := range reshaped {
		was, is := d.before.ByID(id), d.s.Catalog().ByID(id)
		at := slices.IndexFunc(reads[id], func(i int) bool { return !sameColumn(was, is, i) })
		if at < 0 {
			continue
		}
		i := reads[id][at]
		if i < len(is.Columns) && !is.Columns[i].Dropped() {
			return 0, "", tx.RejectSQL("0A000", "cannot alter type of a column used in a policy definition")
		}
		return id, fmt.Sprintf("column %s of table %s", was.Columns[i].Name, was.Name), nil
	}
	return 0, "", nil
}
