package bind

import (
	"regexp"
	"slices"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/internal/substr"
	"weir/protocol/feature"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/fn"
	"weir/stream/fn/texts"
	"weir/stream/plan"
	"weir/stream/value"
)

// COLLATE gives a text value a distinct type (value.Collated), which propagates through functions
// and subqueries. Comparisons and sorts of such values use sort keys (see sortkey.go).

// collationNamed returns the number of a collation, or 0 for the default. Linguistic collations are
// numbered per statement.
func (b *binder) collationNamed(c *ast.CollateClause) (int, error) {
	name, at := LastPart(c.Collname), c.Location()
	if parts, _ := NameParts(c.Collname); len(parts) > 1 && parts[0] != "pg_catalog" {
		return 0, b.errorf(at, stateNoObject, "collation %q does not exist in schema %q", name, parts[0])
	}
	switch name {
	case "default", "C.utf8", "C.UTF-8":
		return 0, nil
	case "C", "POSIX", "ucs_basic":
		return value.CollationC, nil
	}
	i := slices.Index(b.collations, name)
	switch {
	case i >= 0:
	case !b.opts.Collations:
		return 0, b.unsupported(at, `collation "`+name+`" in a definition, a write or a proof is`,
			"Use COLLATE in the ORDER BY or the comparison of a plain query.")
	case !texts.HasCollation(name):
		return 0, b.unsupported(at, `collation "`+name+`" is`,
			`Use one such as "und-x-icu", "de-x-icu" or "zh-x-icu"; docs/sql/text.md lists them.`)
	case len(b.collations) == value.MaxCollations-value.CollationC:
		return 0, b.limitf(at, stateTooComplex, "a statement can use at most %d linguistic collations",
			len(b.collations))
	default:
		i, b.collations = len(b.collations), append(b.collations, name)
	}
	return value.CollationC + 1 + i, nil
}

// collates reports whether the statement uses a linguistic collation.
func (b *binder) collates() bool { return len(b.collations) > 0 }

// language returns the name of the collation of t as a constant, if it is a linguistic collation.
func (b *binder) language(t value.Type) (name expr.Expr, ok bool) {
	i := t.Collation() - value.CollationC - 1
	if i < 0 || i >= len(b.collations) {
		return nil, false
	}
	return expr.Const{D: value.NewText(b.collations[i]), T: textType}, true
}

// collatable reports whether t is text, varchar or char, or an array of one of these.
func collatable(t value.Type) bool {
	t = ElementOf(t)
	return t.Kind == value.Text && !t.Read() && t.EnumNumber() == 0
}

// collatedType returns t with the given collation. Types that are not collatable are returned
// unchanged.
func collatedType(t value.Type, collation int) value.Type {
	if !collatable(t) || t.Collation() == collation {
		return t
	}
	to := textType
	if collation > 0 {
		to = value.Collated(collation)
	}
	if t.Kind == value.Array {
		return value.ArrayOf(to)
	}
	return to
}

// withCollation returns s with the given collation. Values that are not collatable are returned
// unchanged.
func withCollation(s scalar, collation int) scalar {
	t := collatedType(s.typ(), collation)
	switch c, constant := s.expr.(expr.Const); {
	case t == s.typ():
	case constant:
		s.expr = expr.Const{D: c.D, T: t}
	default:
		s.expr = &expr.Coalesce{Args: []expr.Expr{s.expr}, T: t}
	}
	return s
}

// applyCollation binds x COLLATE name.
func (b *binder) applyCollation(s scalar, c *ast.CollateClause, clause string) (scalar, error) {
	n, err := b.collationNamed(c)
	if err == nil {
		yields := (s.untyped() || s.isVarchar()) && !b.rules.Has(legacy.CollatedLiteralCountsSpaces)
		s, err = b.defaultToText(s)
		s.textParam = s.textParam || yields // a comparison with a char still converts it to char
	}
	if err == nil && !collatable(s.typ()) {
		err = b.notCollatable(s.typ(), c)
	}
	if err == nil && n > 0 {
		err = b.checkCollatedChar(s, c.Location(), clause)
	}
	if err != nil {
		return s, err
	}
	s.defaultCollation = n == 0
	return withCollation(s, n), nil
}

// applyInDefaultCollation is Apply where COLLATE "default" overrides the collations of the other
// arguments.
func (b *binder) applyInDefaultCollation(at int, name string, args []scalar) (scalar, error) {
	plain := make([]scalar, len(args))
	for i, a := range args {
		a.defaultCollation = false
		plain[i] = withCollation(a, 0)
	}
	s, err := b.apply(at, name, plain...)
	s.defaultCollation = err == nil && collatable(s.typ())
	return s, err
}

func (b *binder) notCollatable(t value.Type, c *ast.CollateClause) error {
	return b.errorf(c.Location(), stateMismatch, "collations are not supported by type %s",
		b.typeText(t))
}

// columnCollation returns the type of a column declared with the COLLATE clause c, which may be
// nil. A type can store either a length or a collation, so the length of a collated varchar is
// returned separately, to be enforced by a CHECK constraint. The argument length is one that the
// column already enforces in that way.
func (b *binder) columnCollation(
	t value.Type, length int, c *ast.CollateClause,
) (value.Type, int, error) {
	if c == nil || !b.rules.Supports(feature.Collations) {
		return t, length, nil
	}
	n, err := b.collationNamed(c)
	own, padded := ElementOf(t).Length()
	switch {
	case err != nil:
	case !collatable(t):
		err = b.notCollatable(t, c)
	case n > 0 && own > 0 && (padded || t.Kind == value.Array):
		err = b.unsupported(c.Location(), "COLLATE on a column of type "+t.String()+" is",
			`Omit COLLATE. The column still sorts as under "C", and case mapping covers non-ASCII letters.`)
	case n > 0:
		t, length = collatedType(t, n), max(length, own)
	}
	return t, length, err
}

// commonCollation returns the only non-default collation among types, or 0 if there is none.
// Different collations are an error.
func (b *binder) commonCollation(types []value.Type, at int) (collation int, err error) {
	for _, t := range types {
		n := t.Collation()
		if n > 0 && collation > 0 && n != collation {
			e := b.errorf(at, "42P21", "collation mismatch between the operands")
			e.Hint = "Apply the same COLLATE clause to all of them."
			return 0, e
		}
		collation = max(collation, n)
	}
	return collation, nil
}

// unifyCollations applies the common collation to all text branches of a CASE, COALESCE or UNION.
func (b *binder) unifyCollations(list []scalar, at int) ([]scalar, error) {
	i := slices.IndexFunc(list, func(s scalar) bool { return s.typ().Collation() > 0 })
	if i < 0 {
		return list, nil
	}
	n, err := b.commonCollation(typesOf(list), at)
	out := slices.Clone(list)
	for k := 0; k < len(out) && err == nil; k++ {
		if out[k], err = b.coerceUntyped(out[k], collatedType(list[i].typ(), 0)); err == nil {
			out[k] = withCollation(out[k], n)
		}
	}
	return out, err
}

// collateCall propagates the collation of the arguments to a call. A text result inherits the
// collation, and case mapping follows the rules of its language.
func (b *binder) collateCall(c *expr.Call, args []scalar, at int) error {
	if !slices.ContainsFunc(args, func(s scalar) bool { return s.typ().Collation() > 0 }) {
		return nil
	}
	n, err := b.commonCollation(typesOf(args), at)
	c.T = collatedType(c.T, n)
	name, ok := b.language(value.Collated(n))
	if !ok {
		return err
	}
	switch c.Fn {
	case "unicode.lower(text)", "unicode.upper(text)", "unicode.initcap(text)":
		own := fn.Original(string(c.Fn[:len(c.Fn)-len("(text)")]))
		c.Fn, c.Args = fn.Func(fn.CollateVariant+own+"(text,text)"), append(c.Args, name)
	case "unicode.ilike(text,text)", "unicode.not_ilike(text,text)", "unicode.ilike(text,text,text)",
		"unicode.not_ilike(text,text,text)":
		for i, a := range c.Args[:2] {
			c.Args[i] = &expr.Call{
				Fn: fn.CollateVariant + "lower(text,text)", Args: []expr.Expr{a, name}, T: textType,
			}
		}
	}
	return err
}

// rejectCollation rejects arguments with a linguistic collation in a context that would lose it.
func (b *binder) rejectCollation(what string, args []scalar) error {
	for _, s := range args {
		if _, ok := b.language(s.typ()); ok {
			return b.unsupported(s.at, "COLLATE in an argument of "+what+" is", "Apply it to the result.")
		}
	}
	return nil
}

// dependsOnCollation matches the functions and operators whose result for non-ASCII letters differs
// under "C".
//
//weir:superlinear the pattern is constant, so matching is linear in the text
var dependsOnCollation = regexp.MustCompile(
	`(?i)\b(lower|upper|initcap|casefold|ilike|similar|regexp_\w+)\b|~`)

// checkCollation rejects arguments with a collation that the body of f may depend on, since that is
// bound without it.
func (b *binder) checkCollation(f *catalog.Function, args []scalar) error {
	if err := b.rejectCollation(f.Name, args); err != nil {
		return err
	}
	i := slices.IndexFunc(args, func(s scalar) bool { return s.typ().Collation() > 0 })
	if i < 0 || !b.refuses(legacy.FunctionsIgnoreCollation) || b.inStoredText() {
		return nil
	}
	b.Pay(len(f.SQL) + len(f.Body)/8)
	bound := len(f.Body) > 0 && f.Kind() != catalog.TableFunction
	if bound && !substr.ContainsBytes(f.Body, []byte(fn.UnicodeVariant)) ||
		//weir:superlinear the pattern is that constant
		!bound && !dependsOnCollation.MatchString(f.SQL) {
		return nil
	}
	return b.unsupported(args[i].at, `COLLATE "C" in an argument of `+f.Name+" is",
		`Write COLLATE "default" after the argument, and COLLATE "C" in the body where it is meant.`)
}

// withArgumentCollation gives the result of a user's function the collation of its arguments.
func (b *binder) withArgumentCollation(s scalar, args []scalar) scalar {
	if b.rules.Has(legacy.FunctionsIgnoreCollation) || b.inStoredText() ||
		!slices.ContainsFunc(args, func(a scalar) bool { return a.typ().Collation() > 0 }) {
		return s
	}
	return withCollation(s, value.CollationC) // checkCollation has rejected all others
}

// checkPatterns rejects linguistic collations in the input of MATCH_RECOGNIZE, which breaks ties
// between its rows without sort keys.
func (b *binder) checkPatterns(n plan.Node) (err error) {
	if !b.collates() {
		return nil
	}
	plan.Walk(n, func(n plan.Node) {
		if m, ok := n.(*plan.Match); ok && slices.ContainsFunc(m.Input.Schema(), func(f plan.Field) bool {
			return f.Type.Collation() > value.CollationC
		}) {
			err = b.unsupported(0, "COLLATE in MATCH_RECOGNIZE is", "Apply it to the result.")
		}
	})
	return err
}
