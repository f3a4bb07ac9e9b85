package bind

import (
	"cmp"
	"slices"
	"strings"

	"weir/protocol/feature"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/fn/library"
	"weir/stream/fn/texts"
	"weir/stream/plan"
	"weir/stream/value"
)

// validity builds the condition that a value satisfies the domains in its type. The condition is
// true or NULL, or raises the error of the first constraint that fails.
type validity struct {
	b      *binder
	labels bool // the enums in records are checked too
	err    error
}

// of returns the conditions for e, which is declared with the given domain or 0.
func (v *validity) of(e expr.Expr, domain uint32) (list []expr.Expr) {
	b, t := v.b, e.Type()
	b.Pay(exprTicks)
	d := b.catalog.ByID(domain)
	switch {
	case v.err != nil:
	case domain != 0 && d == nil:
		v.err = b.unsupported(0, "using a domain whose definition is not at hand is",
			"Cast the value to the base type.")
	case d != nil && (t.Kind != value.Array || d.Type().Kind == value.Array):
		return v.constraints(e, d)
	case t.Kind == value.Array:
		if inner := v.of(ColumnAt(0, t.ElemType()), domain); inner != nil {
			list = append(list, hiddenCall(library.CheckedElements, boolType, e, v.body(allOf(inner))))
		}
	case t.Kind == value.Record:
		for i, f := range t.RecordFields() {
			b.PaySearch(len(t.Fields))
			if f.Domain != 0 || f.Type.HoldsRows() || v.labels && plan.HasEnum(f.Type) {
				list = append(list, v.of(&expr.Field{Arg: e, Index: i, T: f.Type}, f.Domain)...)
			}
		}
		if list != nil {
			list = []expr.Expr{unlessNull(e, allOf(list))}
		}
	case v.labels && b.enumOf(t) != nil:
		label, err := b.castToEnum(relabel(e, textType), b.enumOf(t), 0)
		if v.err = err; err == nil {
			list = append(list, unlessNull(label, boolConst(true)))
		}
	}
	return list
}

// constraints returns the conditions of a domain and of the domains below it. As in PostgreSQL,
// the innermost come first, checks are in the order of their names, and errors name the outermost.
func (v *validity) constraints(e expr.Expr, d *catalog.Relation) (list []expr.Expr) {
	b, name, notNull := v.b, texts.QuoteIdent(d.Name), false
	require := func(condition expr.Expr, constraint string) expr.Expr {
		return &expr.Call{Fn: library.Require, T: boolType, Args: []expr.Expr{
			condition,
			expr.Const{D: value.NewText(name), T: textType},
			expr.Const{D: value.NewText(constraint), T: textType},
		}}
	}
	for {
		b.payDefinition(d)
		b.info.Views = append(b.info.Views, d.ID)
		var own []expr.Expr
		for _, k := range slices.SortedFunc(slices.Values(d.Checks), func(x, y catalog.Check) int {
			return strings.Compare(x.Name, y.Name)
		}) {
			condition := b.storedExpr(k.Expr)
			v.err = cmp.Or(v.err, b.countUses(0, condition, []expr.Expr{e}, true))
			own = append(own, require(b.substitute(condition, []expr.Expr{e}), k.Name))
		}
		list, notNull = append(own, list...), notNull || d.Columns[0].NotNull
		below := b.catalog.ByID(d.Columns[0].Domain)
		if below == nil || below.Type().Kind != e.Type().Kind || v.err != nil {
			break
		}
		d = below
	}
	if notNull {
		list = slices.Insert(list, 0, require(Test("is_not_null", e), ""))
	}
	return append(v.of(e, d.Columns[0].Domain), list...)
}

func (v *validity) body(e expr.Expr) expr.Expr {
	body, err := v.b.encodeBody(e)
	v.err = cmp.Or(v.err, err)
	return body
}

// encodeBody returns an expression over one column as the argument of a function such as
// library.MapRows. Nothing rewrites it afterwards, so it must have no placeholders.
func (b *binder) encodeBody(e expr.Expr) (expr.Expr, error) {
	code, err := b.encodeExpr(e)
	if expr.Calls(e, library.SettingsFunc) || expr.Calls(e, texts.EnumLabels) {
		err = b.unsupported(0, "this conversion of rows in a stored definition is",
			"Cast each field to its type.")
	}
	return expr.Const{D: value.NewBytea(code), T: byteaType}, err
}

// checkDomains wraps e, which has a type that namedType returned with of, in the constraints of the
// domains in that type.
func (b *binder) checkDomains(e expr.Expr, of uint32) (expr.Expr, error) {
	if of == 0 && !e.Type().HoldsRows() {
		return e, nil
	}
	if d := b.catalog.ByID(of); d == nil || !d.IsDomain() {
		of = 0
	}
	return (&validity{b: b}).wrap(e, of)
}

func (v *validity) wrap(e expr.Expr, domain uint32) (expr.Expr, error) {
	list := v.of(ColumnAt(0, e.Type()), domain)
	if list == nil || v.err != nil {
		return e, v.err
	}
	id := int64(domain)
	if domain != 0 && v.b.catalog.ByID(domain).Type().Kind != e.Type().Kind {
		id = -id
	}
	body := v.body(allOf(list))
	return hiddenCall(library.Checked, e.Type(), e, body, domainConst(id)), v.err
}

func domainConst(id int64) expr.Expr { return expr.Const{D: value.NewInt8(id), T: Int8Type} }

// applyDomains derives the defaults and the hidden checks of a table or stream from the domains of
// its columns. Every way of writing rows then observes them.
func (b *binder) applyDomains(r *catalog.Relation) error {
	if !b.rules.Supports(feature.UserTypes) || r.Kind != catalog.Table && r.Kind != catalog.Stream {
		return nil
	}
	if slices.ContainsFunc(r.Checks, catalog.Check.OfDomain) {
		r.Checks = r.DeclaredChecks()
	}
	for i := range r.Columns {
		if err := b.applyDomain(r, i); err != nil {
			return err
		}
	}
	return nil
}

// applyDomain is applyDomains for a column that has no hidden check.
func (b *binder) applyDomain(r *catalog.Relation, i int) error {
	c := &r.Columns[i]
	switch {
	case c.Dropped() || c.Domain == 0 && !c.Type.HoldsRows():
		return nil
	case r.Kind == catalog.Stream && c.Type.HoldsRows():
		return b.unsupported(0, "a column of a composite type in a stream is",
			"Use a column for each field, or jsonb.")
	case c.Identity != catalog.NoIdentity:
		return b.errorf(0, stateBadParameter, "identity column type must be smallint, integer, or bigint")
	}
	if b.inheritDefault(c); r.Kind == catalog.Stream && c.DomainDefault &&
		expr.Draws(b.storedExpr(c.Default)) {
		return b.unsupported(0, "random values and sequences in a stream are",
			"Let the producer supply the value. The column weir_offset numbers the rows.")
	}
	v := &validity{b: b}
	list := v.of(ColumnAt(i, c.Type), c.Domain)
	if list == nil || v.err != nil {
		return v.err
	}
	code, err := b.encodeExpr(allOf(list))
	r.Checks = append(slices.Clip(r.Checks),
		catalog.Check{Name: catalog.DomainCheckName(i), Expr: code})
	return err
}

// inheritDefault gives a column without a default of its own that of its domain.
func (b *binder) inheritDefault(c *catalog.Column) {
	d := b.catalog.ByID(c.Domain)
	if d != nil && d.Type().Kind == c.Type.Kind && !c.Computed &&
		(c.DomainDefault || len(c.Default) == 0) {
		c.Default = d.Columns[0].Default
		c.DomainDefault = len(c.Default) > 0
	}
}
