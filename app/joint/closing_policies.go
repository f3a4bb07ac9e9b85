package joint

import (
	"slices"
	"strings"

	"weir/app/tx"
	"weir/internal/txt"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/policy"
	"weir/stream/sql/parse"
)

// underPolicies reports whether a relation has policies, or is a view over a relation of the same
// owner that has.
func underPolicies(cat *catalog.Catalog, from *catalog.Relation) bool {
	below := append(cat.ReadBy(from.ID), cat.SourcesBelow(from)...)
	return from.ActivePolicies() != "" || slices.ContainsFunc(below, func(r *catalog.Relation) bool {
		return r.Owner == from.Owner && r.ActivePolicies() != ""
	})
}

// PolicyChanges returns new definitions for those relations of a closing view that lack the
// policies of its source. If only relations below the source have policies, or a relation does not
// have the source's columns, it shows no rows until a script gives it a policy.
func (c Context) PolicyChanges(cat *catalog.Catalog, name catalog.Name) (
	out []*catalog.Relation, _ *tx.Reject,
) {
	v := closingView{cat, name}
	c.Budget.Charge(int64(cat.Len()), 0)
	if v.source() == nil {
		return nil, nil
	}
	from := cat.Upcoming(v.source().ID).Relation
	if !underPolicies(cat, from) {
		return nil, nil
	}
	for _, suffix := range []string{closedSuffix, settledSuffix, failedSuffix, "", adjustmentsSuffix} {
		copies := from.ActivePolicies() != "" && suffix != failedSuffix
		if def := v.part(suffix); def == nil || !copies && def.Kind == catalog.View {
			continue // members read such a view only if they can read all of its inputs
		}
		next := *cat.Upcoming(v.part(suffix).ID).Relation
		next.Version++
		c.pay(catalog.Object{Relation: &next})
		was, want := next.RowSecurity(), next.RowSecurity()
		if want.Enabled = true; copies {
			var rej *tx.Reject
			if want.Policies, rej = v.policiesFor(from, &next); rej != nil {
				return nil, rej
			}
		}
		if withoutRow(was, next.ID) != withoutRow(want, next.ID) {
			next.Options = next.Options.With(catalog.OptionRowSecurity, want.Encode())
			out = append(out, &next)
		}
	}
	return out, nil
}

func (c Context) checkPolicies(v closingView) *tx.Reject {
	changes, rej := c.PolicyChanges(v.cat, v.name)
	if len(changes) > 0 {
		rej = tx.RejectSQL("55000", txt.Sprintf("%q lacks the policies of its source %q",
			changes[0].Name, v.source().Name))
		rej.Hint = "Call create_closing_view again at the end of the same script, which copies them."
	}
	return rej
}

// policiesFor translates the policies that restrict the readers of the source to one of its copies.
func (v closingView) policiesFor(from, to *catalog.Relation) (
	out []catalog.Policy, rej *tx.Reject,
) {
	key := v.key(from, v.part(periodsSuffix).Columns[0])
	// find returns the column of the copy for one that a policy reads.
	find := func(c catalog.Column) int {
		at := slices.IndexFunc(to.Columns, func(o catalog.Column) bool { return o.Name == c.Name })
		if isAmount(c.Type) && !hasColumn(key, c.Name) { // a difference would let the wrong reader in
			rej = tx.RejectSQL("0A000", txt.Sprintf("a policy of %q reads %q, of which adjustments show "+
				"only differences", from.Name, c.Name))
			rej.Hint = "Make the column part of the key."
		} else if at < 0 || to.Columns[at].Type.Kind != c.Type.Kind {
			rej = tx.RejectSQL("55000", txt.Sprintf("%q lacks column %q", to.Name, c.Name))
			rej.Hint = "Call create_closing_view in an earlier script than the one with the policy."
		}
		return max(at, 0)
	}
	for _, p := range from.RowSecurity().Policies {
		if p.Command != catalog.ForAll && p.Command != catalog.ForSelect ||
			p.UsingQuery == nil && len(p.Using) == 0 {
			continue
		}
		if p.Command, p.Check, p.CheckQuery = catalog.ForSelect, nil, nil; p.UsingQuery != nil {
			p.UsingQuery = rebind(p.UsingQuery, from, to, find)
		} else {
			p.Using = expr.AppendExpr(nil, expr.Rewrite(policy.Decode(p.Using), func(e expr.Expr) expr.Expr {
				if c, ok := e.(expr.Column); ok {
					at := find(from.Columns[c.Index])
					return expr.Column{Index: at, T: to.Columns[at].Type}
				}
				return e
			}))
		}
		out = append(out, p)
	}
	return out, rej
}

// rebind makes the names that a stored condition has for a relation and its columns mean another.
func rebind(
	q *catalog.PolicyQuery, from, to *catalog.Relation, find func(catalog.Column) int,
) *catalog.PolicyQuery {
	bindings, _ := q.Options.Bindings()
	tokens, _ := parse.Tokens(q.SQL)
	for i, b := range bindings {
		if b.ID != from.ID {
			continue
		}
		names, layout := make([]string, len(to.Columns)), from.FormerLayout(b.Version)
		for at, name := range b.Columns {
			if at < len(layout) {
				at = layout[at].In(from)
			}
			if at >= 0 && at < len(from.Columns) && slices.ContainsFunc(tokens, func(t parse.Token) bool {
				return t.Text == name && (t.Kind == parse.Word || t.Kind == parse.Quoted)
			}) {
				names[find(from.Columns[at])] = name
			}
		}
		if b.ID, b.Columns, b.Version = to.ID, names, 0; to.WasReshaped() {
			b.Version = to.Version
		}
		bindings[i] = b
	}
	return &catalog.PolicyQuery{SQL: q.SQL, Options: q.Options.WithBindings(bindings)}
}

// withoutRow encodes policies without the name and the bindings of their own relation. A copy then
// equals what a dump or a folder makes of it.
func withoutRow(s catalog.RowSecurity, relation uint32) string {
	s.Policies = slices.Clone(s.Policies)
	own := func(b catalog.Binding) bool { return b.ID == relation }
	for i, p := range s.Policies {
		if p.UsingQuery == nil {
			continue
		}
		bindings, _ := p.UsingQuery.Options.Bindings()
		_, condition, _ := strings.Cut(p.UsingQuery.SQL, " WHERE ")
		tokens, _ := parse.Tokens(condition)
		var words []string
		for _, t := range tokens {
			if at := slices.IndexFunc(bindings, own); at < 0 || t.Text != bindings[at].Name {
				words = append(words, t.Text)
			}
		}
		s.Policies[i].UsingQuery = &catalog.PolicyQuery{
			SQL:     strings.Join(words, " "),
			Options: p.UsingQuery.Options.WithBindings(slices.DeleteFunc(bindings, own)),
		}
	}
	return s.Encode()
}
