package policy

import (
	"slices"
	"strings"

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
	return expr.Rewrite(Decode(code), func(e expr.Expr) expr.Expr {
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

// MaxKeyText is the length in bytes of the longest text to which a policy can fix a key for proofs.
const MaxKeyText = 256

// FixedKey returns the value of the leading key column if role may read exactly the rows that have
// this value.
func FixedKey(def *catalog.Relation, role string) (value.Datum, bool) {
	return fixedBy(def, For(def, role, role).Using(catalog.ForSelect))
}

// ConstantKeys returns all values other than role names that FixedKey can return.
func ConstantKeys(def *catalog.Relation) (out []value.Datum) {
	for _, p := range def.RowSecurity().Policies {
		if len(p.Using) == 0 {
			continue
		}
		if d, ok := fixedBy(def, Decode(p.Using)); ok {
			out = append(out, d)
		}
	}
	return out
}

// fixedBy matches an equality of the leading key column and a constant of its kind.
func fixedBy(def *catalog.Relation, e expr.Expr) (value.Datum, bool) {
	key, keyed := def.LeadingKey()
	call, ok := e.(*expr.Call)
	if !keyed || !ok || !strings.HasPrefix(string(call.Fn), "eq(") {
		return value.Datum{}, false
	}
	for i, side := range call.Args {
		column, ok := side.(expr.Column)
		c, _ := call.Args[1-i].(expr.Const)
		if ok && column.Index == key && c.D.Kind == column.T.Kind && len(c.D.S) <= MaxKeyText {
			return c.D, true
		}
	}
	return value.Datum{}, false
}
