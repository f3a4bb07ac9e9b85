package bind

import (
	"cmp"
	"fmt"
	"slices"

	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/policy"
	"weir/stream/value"
)

// A policy becomes a filter directly above the scan. That is a security barrier, because neither
// the rewriter nor the optimiser evaluates a condition that can fail before a filter below it.

// restricting returns the definition whose policies restrict access to a relation through the given
// plain views, and those of its policies that apply. def is nil if access is unrestricted. Stored
// plans contain no policies.
func (b *binder) restricting(
	relation uint32, through []plan.PlainView,
) (def *catalog.Relation, set policy.Set) {
	if b.opts.RowSecurity == nil || b.inView || b.inPlainView {
		return nil, set
	}
	role := b.reader(through)
	if def = b.opts.RowSecurity.Restricting(relation, role); def == nil {
		return nil, set
	}
	b.Pay(2 * len(def.ActivePolicies()))
	b.info.Restricted = def.Name
	b.usePolicySettings(def.ActivePolicies())
	return def, policy.For(def, role, b.opts.Role).CalledBy(b.opts.Caller)
}

// reader returns the role with whose privileges a relation is read through the given plain views.
func (b *binder) reader(through []plan.PlainView) string {
	if len(through) == 0 {
		return b.opts.Role
	}
	return cmp.Or(through[len(through)-1].Owner, b.opts.Role)
}

// selectPolicy returns the condition for the visible rows of r, and the value for
// plan.Scan.Policies. The condition is nil if all rows are visible.
func (b *binder) selectPolicy(
	r *catalog.Relation, through []plan.PlainView,
) (f *policyFilter, policies string, err error) {
	def, set := b.restricting(r.ID, through)
	if def == nil {
		return nil, "", nil
	}
	if len(b.locks) > 0 && !locksWhatItSees(set) {
		return nil, "", b.unsupported(0,
			"a locking clause over a relation whose policies for SELECT and UPDATE differ is",
			"Leave it out, and use a SERIALIZABLE transaction.")
	}
	f, err = b.bindPolicies(def, set, through, func(s policy.Set) []expr.Expr {
		return []expr.Expr{s.Using(catalog.ForSelect)}
	})
	if err != nil {
		return nil, "", err
	}
	expr.Walk(f.cond, func(e expr.Expr) bool { // r may be a past definition
		if c, ok := e.(expr.Column); ok && (c.Index >= len(r.Columns) ||
			r.Columns[c.Index].Hidden || r.Columns[c.Index].Type != def.Columns[c.Index].Type) {
			err = b.errorf(0, "42501", "the policies of %q need a column that it did not have then", r.Name)
		}
		return err == nil
	})
	return f, def.ActivePolicies(), err
}

// locksWhatItSees reports whether the conditions for SELECT and UPDATE are the same.
func locksWhatItSees(set policy.Set) bool {
	set = set.Binding(func(q *catalog.PolicyQuery) expr.Expr {
		return expr.Const{D: value.NewText(fmt.Sprint(*q)), T: textType}
	})
	return slices.Equal(expr.AppendExpr(nil, set.Using(catalog.ForSelect)),
		expr.AppendExpr(nil, set.Using(catalog.ForUpdate)))
}

// withPolicies filters the scans of a plan by the policies for SELECT.
func (b *binder) withPolicies(n plan.Node) (_ plan.Node, err error) {
	if b.opts.RowSecurity == nil {
		return n, nil
	}
	out := plan.Transform(n, func(n plan.Node) plan.Node {
		s, ok := n.(*plan.Scan)
		if ok && err == nil && s.Policies == "" {
			n, err = b.restrictScan(s)
		}
		return n
	})
	if err != nil || out == n {
		return n, err
	}
	return out, b.checkPlan(out)
}

// restrictScan applies the policies of a relation, or of the relation from which it derives.
func (b *binder) restrictScan(s *plan.Scan) (plan.Node, error) {
	r := b.catalog.ByID(s.Relation)
	if r == nil || r.Kind == catalog.Errors { // no policy fits its rows, so it is denied
		return s, nil
	}
	parent := b.catalog.ByID(cmp.Or(r.Of, r.ID))
	filter, policies, err := b.selectPolicy(parent, s.Through)
	if filter == nil || err != nil {
		return s, err
	}
	shift := 0
	switch r.Kind {
	case catalog.Corrections:
		shift = parent.CorrectionColumns()
	case catalog.History:
		// Hiding some versions of a row would make an older one appear current.
		outside := func(c int) bool { return !slices.Contains(parent.Key, c) }
		if slices.ContainsFunc(filter.columns, outside) {
			return s, b.unsupported(0,
				"reading a history under a policy on columns outside the primary key is",
				"Base the policy on columns of the primary key.")
		}
		shift = parent.HistoryColumns()
	}
	b.payDefinition(r)
	scan, all := *s, ScanOf(r)
	scan.Policies, scan.Columns, scan.Fields = policies, slices.Clip(s.Columns), slices.Clip(s.Fields)
	at := map[int]int{}
	for i, c := range s.Columns {
		at[c] = i
	}
	for _, c := range filter.columns {
		c += shift
		if _, read := at[c]; !read {
			at[c] = len(scan.Columns)
			scan.Columns, scan.Fields = append(scan.Columns, c), append(scan.Fields, all.Fields[c])
		}
	}
	n, err := b.applyPolicies(filter, &scan, func(c int) int { return at[c+shift] })
	if err != nil {
		return s, err
	}
	if len(scan.Columns) > len(s.Columns) {
		return projectFirst(n, len(s.Columns)), nil
	}
	return n, nil
}

// withReaderPolicies filters a scan in a plain view by the policies for the reader, who then needs
// SELECT too. Those for the view's owner are applied later, as for any scan.
func (b *binder) withReaderPolicies(s *plan.Scan) (plan.Node, error) {
	direct := *s
	direct.Through = nil
	n, err := b.restrictScan(&direct)
	if err != nil {
		return nil, err
	}
	plan.Walk(n, func(n plan.Node) {
		if own, ok := n.(*plan.Scan); ok && own.Relation == s.Relation && len(own.Through) == 0 {
			own.Merged = []plan.Reading{{Relation: s.Relation, Policies: own.Policies}}
			own.Through, own.Policies = s.Through, ""
		}
	})
	return n, nil
}

// defaultFollowsSession reports whether an expression that was bound with inDefault depends on the
// settings of the session that evaluates it.
func defaultFollowsSession(e expr.Expr) bool {
	return !walkWhile(e, func(e expr.Expr) bool {
		call, ok := e.(*expr.Call)
		return !ok || len(call.Args) == 0 || !followsSession(call.Args)
	})
}
