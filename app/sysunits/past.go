package sysunits

import (
	"slices"

	"weir/app/tx"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/policy"
	"weir/stream/value"
)

// A grant does not open the past: a role reads the rows of Readers.Past only if it could read them
// then too.

// checkPast rejects a reading that the privileges of Past do not allow.
func (r *Readers) checkPast(def *catalog.Relation, read plan.Reading) error {
	if r.Past == nil || r.Past.Catalog.ByID(def.ID) == nil {
		return nil
	}
	// checkPolicies has made sure that the reading applies those of both states.
	read.Policies = r.Past.UnderPolicies(def.ID, read.By).Policies
	denied, err := r.Past.denied(read)
	if err != nil && tx.AsReject(err) == nil {
		return err
	}
	if denied == nil && err == nil || r.Retained(def.ID) {
		return nil
	}
	return deniedInPast(def, "The role could not read it at that height.")
}

func deniedInPast(def *catalog.Relation, why string) *tx.Reject {
	rej := tx.RejectSQL("42501", "permission denied for "+def.Name)
	rej.Hint = why + " Read a later height, or start a changefeed with a snapshot."
	return rej
}

// withPastPolicies adds the policies of Past to now, the result of restrictingNow. ok is false if
// the two cannot be combined.
func (r *Readers) withPastPolicies(
	now *catalog.Relation, relation uint32, role string,
) (_ *catalog.Relation, ok bool) {
	if r.Past == nil {
		return now, true
	}
	then := r.Past.restrictingNow(relation, role)
	if then == nil || now != nil && now.ActivePolicies() == then.ActivePolicies() ||
		r.Retained(relation) {
		return now, true
	}
	if now == nil {
		return then, true
	}
	was, stored := selectCondition(then, role)
	is, storedNow := selectCondition(now, role)
	security := now.RowSecurity()
	n := len(security.Policies)
	switch {
	case n == 0 || stored && storedNow && slices.Equal(was, is):
		return now, true
	case !stored || n == catalog.MaxPolicies || len(now.Columns) < len(then.Columns):
		return now, false
	}
	security.Policies = append(security.Policies, catalog.Policy{
		Name:    security.Policies[n-1].Name + " and earlier", // it must sort last
		Command: catalog.ForAll, Restrictive: true, Using: was,
	})
	out := *now
	out.Options = now.Options.With(catalog.OptionRowSecurity, security.Encode())
	return &out, true
}

// selectCondition returns the encoded condition for the rows of def that role may select. stored is
// false if it includes a catalog.PolicyQuery, which has no such form.
func selectCondition(def *catalog.Relation, role string) (code []byte, stored bool) {
	constant := func(b bool) expr.Expr {
		return expr.Const{D: value.NewBool(b), T: value.Of(value.Bool)}
	}
	permissive := &expr.Or{Args: []expr.Expr{constant(false), constant(false)}}
	all := &expr.And{Args: []expr.Expr{constant(true), permissive}}
	for _, p := range def.RowSecurity().Policies {
		switch {
		case len(p.Roles) > 0 && !slices.Contains(p.Roles, role):
		case p.Command != catalog.ForSelect && p.Command != catalog.ForAll:
		case p.UsingQuery != nil:
			return nil, false
		case len(p.Using) == 0:
		case p.Restrictive:
			all.Args = append(all.Args, policy.Decode(p.Using))
		default:
			permissive.Args = append(permissive.Args, policy.Decode(p.Using))
		}
	}
	return expr.AppendExpr(nil, all), true
}
