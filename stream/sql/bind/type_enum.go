package bind

import (
	"cmp"
	"slices"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/fn/texts"
	"weir/stream/texttype"
	"weir/stream/value"
)

// definitionNamed returns the user-defined type or the relation that a type name refers to, or nil.
func (b *binder) definitionNamed(t *ast.TypeName) *catalog.Relation {
	parts, _ := NameParts(t.Names)
	in, written := b.catalog, ""
	if len(parts) == 2 {
		written = parts[0]
		id, ok := b.catalog.SchemaNamed(parts[0])
		if !ok {
			return nil
		}
		in = b.catalog.Within(id)
	}
	if len(parts) > 2 || t.ArrayBounds != nil && len(t.ArrayBounds.Items) > 0 {
		return nil
	}
	name := parts[len(parts)-1]
	r := b.recordedType(written, name)
	if r == nil && (written != "" || !b.hidesEnum(name)) {
		r = in.TypeNamed(name)
	}
	if r == nil && (written != "" || !reservesTypeName(name)) {
		r = b.relationAsType(in, name)
	}
	if r != nil {
		b.noteBinding(catalog.ClassType, written, name, r.ID)
		b.info.Views = append(b.info.Views, r.ID)
	}
	return r
}

// hidesEnum reports whether an unqualified name means a built-in type even if an enum has it, since
// PostgreSQL searches pg_catalog first. A name that pg_catalog lacks, such as string, does so only
// in stored text, which would have recorded the enum.
func (b *binder) hidesEnum(name string) bool {
	if b.rules.Has(legacy.EnumHidesBuiltinType) {
		return false
	}
	_, alias := typeAliases[name]
	_, flink := flinkTypes[name]
	_, ranged := b.rangeKind(name)
	return isBuiltinType(name) || (alias || flink || ranged) && b.inStoredText()
}

// isBuiltinType reports whether pg_catalog has a type of that name.
func isBuiltinType(name string) bool {
	_, textBacked := texttype.Named(name)
	kind, plain := typeKinds[name]
	return textBacked || plain && kind.String() == name ||
		slices.Contains([]string{"varchar", "bpchar", "char", "json"}, name)
}

// enumOf returns the definition of an enum type, or nil for other types. It records the enum as a
// dependency, so that a proof of the statement includes the definition.
func (b *binder) enumOf(t value.Type) *catalog.Relation {
	n := t.EnumNumber()
	if n == 0 {
		return nil
	}
	r := b.enums[n]
	if r == nil {
		if r = b.catalog.TypeNumbered(n); r == nil {
			b.info.LacksEnum = true
			return nil
		}
		if b.enums == nil {
			b.enums = map[int]*catalog.Relation{}
		}
		b.enums[n] = r
		b.info.Views = append(b.info.Views, r.ID)
	}
	return r
}

// typeText returns the name of a type for use in messages.
func (b *binder) typeText(t value.Type) string {
	if r := b.enumOf(t); r != nil {
		return r.Name
	}
	return cmp.Or(b.namedText(t, 0), t.String())
}

// castToEnum converts text to an enum value. Text that is not one of the labels is an error
// (22P02).
func (b *binder) castToEnum(e expr.Expr, r *catalog.Relation, at int) (expr.Expr, error) {
	if c, ok := e.(expr.Const); ok {
		b.Pay(len(r.Columns))
		if !c.D.IsNull() && !slices.Contains(r.Labels(), c.D.S) {
			return nil, b.errorf(at, "22P02", "invalid input value for enum %s: %q", r.Name, c.D.S)
		}
		return expr.Const{D: c.D, T: r.Type()}, nil
	}
	list, err := b.labels(r, at)
	if err != nil {
		return nil, err
	}
	name := expr.Const{D: value.NewText(r.Name), T: textType}
	return &expr.Call{Fn: texts.EnumLabel, Args: []expr.Expr{e, list, name}, T: r.Type()}, nil
}

// labels returns the labels of an enum as an array.
func (b *binder) labels(r *catalog.Relation, at int) (expr.Expr, error) {
	if (b.inView || b.inPlainView) && b.rules.Has(legacy.ViewsCannotListLabels) {
		return nil, b.unsupported(at, "the order of an enum, or a cast to it, in a view is",
			"Use it in the query over the view.")
	}
	return b.labelList(r), nil
}

// labelList returns Labels(r) or, in a plain view, a placeholder that withLabels replaces.
func (b *binder) labelList(r *catalog.Relation) expr.Expr {
	if !b.inPlainView {
		return b.labelArray(r)
	}
	number := expr.Const{D: value.NewInt4(int32(r.Number)), T: int4Type}
	return &expr.Call{Fn: texts.EnumLabels, Args: []expr.Expr{number}, T: value.ArrayOf(textType)}
}

// noteListed records that the statement depends on the list of an enum's labels.
func (b *binder) noteListed(enum *catalog.Relation) {
	if !b.rules.Has(legacy.ViewsCannotListLabels) {
		b.listedEnums = append(b.listedEnums, int(enum.Number))
	}
}

// withLabels replaces the label placeholders in an expression of a plain view with the current
// labels.
func (b *binder) withLabels(e expr.Expr) expr.Expr {
	return expr.Rewrite(e, func(e expr.Expr) expr.Expr {
		if c, ok := e.(*expr.Call); ok && c.Fn == texts.EnumLabels {
			number, _ := c.Args[0].(expr.Const)
			if r := b.enumOf(value.Enum(int(number.D.I))); r != nil {
				b.noteListed(r)
				return b.labelArray(r)
			}
		}
		return e
	})
}

// labelArray is like Labels, and charges for the array.
func (b *binder) labelArray(r *catalog.Relation) expr.Const {
	for _, l := range r.Labels() {
		b.Pay(8 + len(l)) // like a literal, it is copied whenever the plan is encoded
	}
	return Labels(r)
}

// Labels returns the constant array by which plans list the current labels of an enum.
func Labels(r *catalog.Relation) expr.Const {
	list := make([]value.Datum, 0, len(r.Columns))
	for _, l := range r.Labels() {
		list = append(list, value.NewText(l))
	}
	return expr.Const{D: value.NewArray(textType, list), T: value.ArrayOf(textType)}
}

// enumPosition returns the position of an enum value among its labels. Other scalars are returned
// unchanged.
func (b *binder) enumPosition(s scalar) (scalar, error) {
	r := b.enumOf(s.typ())
	if r == nil {
		return s, nil
	}
	list, err := b.labels(r, s.at)
	if err != nil {
		return s, err
	}
	return b.apply(s.at, "array_position", scalar{expr: list, at: s.at}, s)
}

// rankOperands rewrites the operands of a comparison so that enum values compare by label position.
func (b *binder) rankOperands(name string, args []scalar) ([]scalar, error) {
	if b.rules.Has(legacy.EnumsSortAsText) {
		return b.legacyRankOperands(name, args)
	}
	return b.enumOperands(name, args)
}

// EnumsOf returns the enums of a catalog, by names that are valid under its search path.
func EnumsOf(cat *catalog.Catalog) expr.Enums {
	known := map[int]*catalog.Relation{}
	return func(number int) (string, []string) {
		if number < 0 {
			known[number] = cat.ByID(uint32(-number))
		} else if known[number] == nil {
			known[number] = cat.TypeNumbered(number)
		}
		r := known[number]
		if r == nil {
			return "text", nil
		}
		return typeSQL(cat, r), r.Labels()
	}
}

// typeSQL returns the name of a type or row type that is valid under the search path of cat.
func typeSQL(cat *catalog.Catalog, r *catalog.Relation) string {
	name, found := texts.QuoteIdent(r.Name), cat.TypeNamed(r.Name)
	if r.Kind != catalog.Enum && found == nil && !reservesTypeName(r.Name) {
		found = cat.Lookup(r.Name)
	}
	if found != r || isBuiltinType(r.Name) {
		name = texts.QuoteIdent(cat.SchemaName(r.Schema)) + "." + name
	}
	return name
}
