package policy

import (
	"slices"

	"weir/internal/invariant"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/fn/library"
	"weir/stream/value"
)

// Set is the policies of one relation that apply to one role.
type Set struct {
	policies []catalog.Policy
	user     expr.Const
	bind     func(*catalog.PolicyQuery) expr.Expr // see Binding
	caller   *expr.Caller                         // see CalledBy
}

// For returns the policies of def that apply to role. user is the value of current_user, which
// differs from role inside a plain view. It is NULL for an anonymous caller.
func For(def *catalog.Relation, role, user string) Set {
	s := Set{user: expr.Const{T: value.Of(value.Text)}}
	if user != "" {
		s.user.D = value.NewText(user)
	}
	s.policies = slices.DeleteFunc(def.RowSecurity().Policies, func(p catalog.Policy) bool {
		return len(p.Roles) > 0 && !slices.Contains(p.Roles, role)
	})
	return s
}

// Binding returns a copy of s whose conditions have the result of bind in place of each
// catalog.PolicyQuery. Without it, those allow no rows.
func (s Set) Binding(bind func(*catalog.PolicyQuery) expr.Expr) Set {
	s.bind = bind
	return s
}

// Using returns the condition for the existing rows that a command can see.
func (s Set) Using(c catalog.Command) expr.Expr { return s.combine(c, false) }

// Check returns the condition for the rows that a command writes.
func (s Set) Check(c catalog.Command) expr.Expr { return s.combine(c, true) }

func (s Set) combine(c catalog.Command, check bool) expr.Expr {
	var permissive, all []expr.Expr
	for _, p := range s.policies {
		code, query := p.Using, p.UsingQuery
		if check && (len(p.Check) > 0 || p.CheckQuery != nil) {
			code, query = p.Check, p.CheckQuery
		}
		switch {
		case len(code) == 0 && query == nil || p.Command != c && p.Command != catalog.ForAll:
		case p.Restrictive:
			all = append(all, s.condition(code, query))
		default:
			permissive = append(permissive, s.condition(code, query))
		}
	}
	switch len(permissive) {
	case 0:
		return noRows()
	case 1:
		all = append(all, permissive[0])
	default:
		all = append(all, &expr.Or{Args: permissive})
	}
	if len(all) == 1 {
		return all[0]
	}
	return &expr.And{Args: all}
}

func noRows() expr.Expr { return expr.Const{D: value.NewBool(false), T: value.Of(value.Bool)} }

func (s Set) condition(code []byte, query *catalog.PolicyQuery) expr.Expr {
	switch {
	case query == nil:
		return s.instantiate(code)
	case s.bind == nil:
		return noRows()
	}
	return s.bind(query)
}

// Write returns the conditions that a row must all pass: one that a command writes if check is set,
// and otherwise one that it finds. With reads, they include the policies for SELECT.
func (s Set) Write(c catalog.Command, check, reads bool) []expr.Expr {
	conds := []expr.Expr{s.combine(c, check)}
	if reads {
		conds = append(conds, s.Using(catalog.ForSelect))
	}
	return conds
}

// NeedsQuery reports whether the result of Write includes a catalog.PolicyQuery.
func (s Set) NeedsQuery(c catalog.Command, check, reads bool) (needs bool) {
	s.Binding(func(*catalog.PolicyQuery) expr.Expr {
		needs = true
		return noRows()
	}).Write(c, check, reads)
	return needs
}

// Closed returns p with a condition that allows no rows in place of each catalog.PolicyQuery.
func Closed(p catalog.Policy) catalog.Policy {
	if p.UsingQuery != nil {
		p.Using, p.UsingQuery = expr.AppendExpr(nil, noRows()), nil
	}
	if p.CheckQuery != nil {
		p.Check, p.CheckQuery = expr.AppendExpr(nil, noRows()), nil
	}
	return p
}

func (s Set) instantiate(code []byte) expr.Expr {
	return expr.Rewrite(expr.WithCaller(Decode(code), s.caller), func(e expr.Expr) expr.Expr {
		if c, ok := e.(*expr.Call); ok && c.Fn == library.CurrentUser {
			return s.user
		}
		return e
	})
}

// Decode decodes an expression of a policy.
func Decode(code []byte) expr.Expr {
	e, _, err := expr.DecodeExpr(code)
	invariant.Check(err == nil, "the expression of a policy does not decode: %v", err)
	return e
}

// Reads reports whether a policy refers to a column.
func Reads(p catalog.Policy, column int) bool {
	return slices.ContainsFunc([][]byte{p.Using, p.Check}, func(code []byte) bool {
		return len(code) > 0 && slices.Contains(expr.Columns(Decode(code)), column)
	})
}
