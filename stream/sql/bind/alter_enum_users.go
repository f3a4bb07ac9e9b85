package bind

import (
	"slices"

	"weir/internal/substr"
	"weir/protocol/feature"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/value"
)

// relationsOver returns the relations that depend on an enum. One may be listed more than once.
func (b *binder) relationsOver(enum *catalog.Relation) []*catalog.Relation {
	out := slices.Concat(b.catalog.TypedBy(enum), b.catalog.Users(enum.ID))
	if b.rules.Has(legacy.EnumUsersIgnored) {
		return out
	}
	out = append(out, b.catalog.Next().Users(enum.ID)...)
	for _, r := range b.definitions() {
		b.PaySearch(1 + len(r.Columns))
		if r.HasPolicyQueries() {
			if b.payOptions(r.Options, 1); slices.Contains(r.PolicyUses(), enum.ID) {
				out = append(out, r)
			}
		}
		if r.HasTriggers() && b.namedInWhen(r, enum.ID) != "" {
			out = append(out, r)
		}
		if r.Of == 0 && slices.ContainsFunc(storedExprs(r), func(code []byte) bool {
			if !enum.IsEnum() {
				b.PaySearch(len(code))
				return mayName(code, enum.ID)
			}
			if !b.rules.Has(legacy.MemberUsesUpLimits) { // decoding all would be unaffordable
				if b.PaySearch(len(code)); !mayMention(code, enum) {
					return false
				}
			}
			return len(code) > 0 && mentions(b.storedExpr(code), enum)
		}) {
			out = append(out, r)
		}
	}
	return out
}

// definitions returns the relations, followed by the types if those can have expressions.
func (b *binder) definitions() []*catalog.Relation {
	if !b.rules.Supports(feature.UserTypes) {
		return b.catalog.All()
	}
	return append(b.catalog.All(), b.catalog.Types()...)
}

// storedExprs returns the encoded expressions of a table or stream, some of which may be empty.
// Unlike a view, these do not record the types that they name.
func storedExprs(r *catalog.Relation) (out [][]byte) {
	for _, c := range r.Columns {
		if len(c.Default) > 0 && !c.Dropped() {
			out = append(out, c.Default)
		}
	}
	for _, k := range r.Checks {
		if !k.OfDomain() {
			out = append(out, k.Expr)
		}
	}
	for _, u := range r.Uniques {
		out = append(out, u.Where)
		for _, k := range u.Keys {
			out = append(out, []byte(k.Expr))
		}
	}
	for _, p := range r.RowSecurity().Policies {
		out = append(out, p.Using, p.Check)
	}
	return out
}

// mentions reports whether any part of an expression has the type of an enum.
func mentions(e expr.Expr, enum *catalog.Relation) (found bool) {
	expr.Walk(e, func(e expr.Expr) bool {
		found = found || holdsEnum(e.Type(), enum)
		return !found
	})
	return found
}

// mayMention reports whether an encoded expression contains the bytes of an enum's type.
func mayMention(code []byte, enum *catalog.Relation) bool {
	t := enum.Type()
	return substr.ContainsBytes(code, expr.AppendType(nil, t)) ||
		substr.ContainsBytes(code, expr.AppendType(nil, value.ArrayOf(t)))
}

// MayHoldEnum reports whether a column of a relation has an enum type, or one of its stored
// expressions may have.
func MayHoldEnum(r, enum *catalog.Relation) bool {
	return slices.ContainsFunc(r.Columns, func(c catalog.Column) bool {
		return holdsEnum(c.Type, enum) && !c.Dropped()
	}) || slices.ContainsFunc(storedExprs(r), func(code []byte) bool { return mayMention(code, enum) })
}

// TakesEnum reports whether a function has an argument or a result of an enum type.
func TakesEnum(f *catalog.Function, enum *catalog.Relation) bool {
	return holdsEnum(f.Result, enum) || slices.ContainsFunc(slices.Concat(f.Args, f.Columns()),
		func(a catalog.Argument) bool { return holdsEnum(a.Type, enum) })
}

// holdsEnum reports whether t is the type of an enum, or an array of it.
func holdsEnum(t value.Type, enum *catalog.Relation) bool {
	if !enum.IsEnum() {
		return t.RowID() == enum.ID
	}
	return t == enum.Type() || t == value.ArrayOf(enum.Type())
}

// functionOver returns a function that takes, returns or names an enum, or nil.
func (b *binder) functionOver(enum *catalog.Relation, except ...uint32) *catalog.Function {
	if b.rules.Has(legacy.EnumUsersIgnored) {
		return nil
	}
	for _, f := range b.catalog.Functions("") {
		if b.PaySearch(len(f.SQL) + len(except)); slices.Contains(except, f.ID) {
			continue
		}
		names, _ := f.Options.Bindings()
		if TakesEnum(f, enum) ||
			slices.ContainsFunc(names, func(o catalog.Binding) bool {
				return o.Class == catalog.ClassType && o.ID == enum.ID
			}) {
			return f
		}
	}
	return nil
}
