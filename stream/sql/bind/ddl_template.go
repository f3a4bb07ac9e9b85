package bind

import (
	"crypto/sha256"
	"slices"
	"strconv"
	"strings"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/internal/canon"
	"weir/internal/invariant"
	"weir/protocol/feature"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/fn"
	"weir/stream/fn/texts"
	"weir/stream/plan"
	"weir/stream/value"
)

// Defaults, generation expressions and CHECK conditions are stored with the functions that they
// call inlined. To rebuild such an expression when one of these functions is replaced, the relation
// also stores its template (see template) in an option. The option's value begins with the
// hash of the stored expression, so the template becomes stale if anything else changes that
// expression. Definitions are printed from templates too, since an inlined body does not identify
// its function.
//
// A template does not include the cast to the column's type. A default that this cast may change
// has a template too, so that ALTER COLUMN TYPE can start from the expression as it was written.

// Prefixes of the names of template options. The suffix is a column index or a constraint name.
const (
	defaultOption = "weir.default."
	checkOption   = "weir.check."
)

// noteTemplate binds an expression a second time, as a template, if the statement calls
// user-defined functions. It records a template even if that has no expression, so that any earlier
// one is replaced.
func (b *binder) noteTemplate(t template, n ast.Node, to value.Type, c *exprContext) {
	if !b.rules.Supports(feature.FunctionDependencies) {
		return
	}
	if b.callsUDF {
		notices := b.info.Notices
		b.placeholders = &t.calls
		s, err := b.bindExpr(n, c)
		if err == nil {
			s, err = b.coerceUntyped(s, to)
		}
		if b.placeholders, b.info.Notices = nil, notices; err != nil {
			t.calls = nil // the call is in a position that requires a constant
		} else if t.calls != nil {
			t.root = s.expr
		}
	}
	b.templates = append(b.templates, t)
}

// uncast returns the default s without the cast to the column's type, or nil if the cast is known
// not to change it. cast is the default with that cast.
func (b *binder) uncast(s scalar, cast expr.Expr) expr.Expr {
	t := cast.Type()
	if b.rules.Has(legacy.RetypeCastsStoredDefault) || t.Read() || plan.HasEnum(t) || s.typ() == t {
		return nil
	}
	s, err := b.coerceUntyped(s, fn.PlainType(fn.ShapeOf(t)))
	if err != nil {
		return nil
	}
	written, constant := b.constantOf(s.expr)
	if !constant {
		return s.expr
	}
	if stored, ok := b.constantOf(cast); ok && value.Format(stored) == value.Format(written) {
		return nil
	}
	return expr.Const{D: written, T: s.typ()}
}

// writtenDefault returns the default or generation expression of column i without the cast to the
// column's type, and keeps its template for the column's next default. It returns nil if the column
// has no template.
func (b *binder) writtenDefault(r *catalog.Relation, i int) (expr.Expr, error) {
	c := r.Columns[i]
	text := r.Options.Get(defaultOption + strconv.Itoa(i))
	if !strings.HasPrefix(text, hashOf(c.Default)) {
		return nil, nil
	}
	t := decodeTemplate(text, b.storedExpr)
	t.name = c.Name
	b.templates = append(b.templates, *t)
	return b.expandTemplate(t, b.templateContext(!c.Computed))
}

// keepUncast records the default or generation expression of a column without a template as its
// template, before a change of the column's type casts it.
func (b *binder) keepUncast(c catalog.Column) {
	if !b.rules.Has(legacy.RetypeCastsStoredDefault) && !c.Type.Read() && !plan.HasEnum(c.Type) {
		b.templates = append(b.templates, template{name: c.Name, root: b.storedExpr(c.Default)})
	}
}

// templateContext prepares the binder to expand the template of a default or of another expression.
func (b *binder) templateContext(isDefault bool) *exprContext {
	if b.inDefault = isDefault; isDefault {
		return &exprContext{scope: &scope{}, clause: "DEFAULT"}
	}
	return &exprContext{scope: &scope{}, clause: "CHECK"}
}

// forgetTemplate records that the default of a column has been dropped.
func (b *binder) forgetTemplate(column string) {
	if b.rules.Supports(feature.FunctionDependencies) {
		b.templates = append(b.templates, template{name: column})
	}
}

// DropDefault removes the default of column i, with its template, from a new definition.
func DropDefault(r *catalog.Relation, i int) {
	r.Columns[i].Default, r.Columns[i].Identity = nil, catalog.NoIdentity
	r.Options = r.Options.With(defaultOption+strconv.Itoa(i), "")
}

// renameTemplate copies the template of a CHECK constraint to the constraint's new name.
func renameTemplate(r *catalog.Relation, old, name string) {
	r.Options = r.Options.With(checkOption+name, r.Options.Get(checkOption+old))
}

// likeTemplates records the templates of the expressions that LIKE has copied from src to r. to
// maps the column indexes of src to those of r.
func (b *binder) likeTemplates(
	src, r *catalog.Relation, to map[int]int, has func(ast.TableLikeOption) bool,
) {
	decode := func(code []byte) expr.Expr {
		return expr.Remap(b.storedExpr(code), func(i int) int {
			if i >= firstPlaceholder {
				return i
			}
			return to[i]
		})
	}
	for _, o := range src.Options {
		if !IsTemplate(o) {
			continue
		}
		t := decodeTemplate(o.Value, decode)
		copied := false
		if k := checkFor(src, o.Name); k != nil {
			t.check, t.name = true, k.Name
			copied = has(ast.CREATE_TABLE_LIKE_CONSTRAINTS) && checkFor(r, o.Name) != nil
		} else if c := columnFor(src, o.Name); c != nil {
			t.name = c.Name
			copied = c.Computed && has(ast.CREATE_TABLE_LIKE_GENERATED) ||
				!c.Computed && has(ast.CREATE_TABLE_LIKE_DEFAULTS)
		}
		if copied {
			b.templates = append(b.templates, *t)
		}
	}
}

// storeTemplates stores the recorded templates in the options of r, and removes stale ones.
func (b *binder) storeTemplates(r *catalog.Relation) {
	for _, t := range b.templates {
		option, text := checkOption+t.name, ""
		if !t.check {
			option = defaultOption + strconv.Itoa(columnNamed(r.Columns, t.name))
		}
		b.Pay(len(r.Options) + len(r.Columns) + len(r.Checks))
		if code := storedFor(r, option); code != nil && t.root != nil {
			text = encodeTemplate(*code, &t)
		}
		r.Options = r.Options.With(option, text)
	}
	for _, o := range r.Options {
		if !IsTemplate(o) {
			continue
		}
		b.Pay(len(r.Options) + len(r.Checks))
		if code := storedFor(r, o.Name); code == nil || !strings.HasPrefix(o.Value, hashOf(*code)) {
			r.Options = r.Options.With(o.Name, "")
		}
	}
}

// IsTemplate reports whether an option of a relation holds a template.
func IsTemplate(o catalog.Option) bool {
	return strings.HasPrefix(o.Name, defaultOption) || strings.HasPrefix(o.Name, checkOption)
}

// storedFor returns a pointer to the encoded expression of r that a template option belongs to, or
// nil.
func storedFor(r *catalog.Relation, option string) *[]byte {
	if k := checkFor(r, option); k != nil {
		return &k.Expr
	}
	if c := columnFor(r, option); c != nil {
		return &c.Default
	}
	return nil
}

func checkFor(r *catalog.Relation, option string) *catalog.Check {
	name, ok := strings.CutPrefix(option, checkOption)
	i := slices.IndexFunc(r.Checks, func(k catalog.Check) bool { return k.Name == name })
	if !ok || i < 0 {
		return nil
	}
	return &r.Checks[i]
}

func columnFor(r *catalog.Relation, option string) *catalog.Column {
	i, err := strconv.Atoi(strings.TrimPrefix(option, defaultOption))
	if err != nil || i < 0 || i >= len(r.Columns) || r.Columns[i].Dropped() {
		return nil
	}
	return &r.Columns[i]
}

func hashOf(code []byte) string {
	sum := sha256.Sum256(code)
	return string(sum[:])
}

func encodeTemplate(stored []byte, t *template) string {
	out := canon.AppendUvarint([]byte(hashOf(stored)), uint64(len(t.calls)))
	for _, p := range t.calls {
		out = canon.AppendUvarint(canon.AppendU32(out, p.function), uint64(len(p.args)))
		for _, a := range p.args {
			out = canon.AppendString(out, expr.AppendExpr(nil, a))
		}
	}
	return string(canon.AppendString(out, expr.AppendExpr(nil, t.root)))
}

// decodeTemplate decodes the value of a template option, using decode for its expressions.
func decodeTemplate(text string, decode func([]byte) expr.Expr) *template {
	rd, t := canon.NewReader([]byte(text[sha256.Size:])), &template{}
	for range rd.Count() {
		p := placeholder{function: rd.U32()}
		for range rd.Count() {
			p.args = append(p.args, decode(rd.Bytes()))
		}
		t.calls = append(t.calls, p)
	}
	t.root = decode(rd.Bytes())
	invariant.Check(rd.Close() == nil, "a template does not decode")
	return t
}

// WrittenDefault returns the default or generation expression of column i with its calls of
// user-defined functions, for expr.PrintSQL. It returns nil if there are none.
func WrittenDefault(cat *catalog.Catalog, r *catalog.Relation, i int) expr.Expr {
	return withCalls(cat, r.Options.Get(defaultOption+strconv.Itoa(i)), r.Columns[i].Default)
}

// WrittenCheck is like WrittenDefault for the condition of a CHECK constraint.
func WrittenCheck(cat *catalog.Catalog, r *catalog.Relation, k catalog.Check) expr.Expr {
	return withCalls(cat, r.Options.Get(checkOption+k.Name), k.Expr)
}

// withCalls returns the expression of a template, with a named call for each placeholder. It
// returns nil if the template is not that of stored, or has no calls.
func withCalls(cat *catalog.Catalog, option string, stored []byte) expr.Expr {
	if option == "" || !strings.HasPrefix(option, hashOf(stored)) {
		return nil
	}
	t := decodeTemplate(option, func(code []byte) expr.Expr {
		e, _, err := expr.DecodeExpr(code)
		invariant.Check(err == nil, "an expression of a template does not decode: %v", err)
		return e
	})
	var calls []expr.Expr
	fill := func(e expr.Expr) expr.Expr {
		if col, ok := e.(expr.Column); ok && col.Index >= firstPlaceholder {
			return calls[col.Index-firstPlaceholder]
		}
		return e
	}
	for _, p := range t.calls {
		f := cat.FunctionByID(p.function)
		if f == nil { // only a temporary table outlives its functions
			return nil
		}
		for i, a := range p.args {
			p.args[i] = expr.Rewrite(a, fill)
		}
		calls = append(calls, printableCall(cat, f, p.args, f.Result))
	}
	if calls == nil {
		return nil
	}
	return expr.Rewrite(t.root, fill)
}

// printableCall returns a call of f for expr.PrintSQL. args can lack the trailing defaults.
func printableCall(
	cat *catalog.Catalog, f *catalog.Function, args []expr.Expr, result value.Type,
) expr.Expr {
	name := texts.QuoteIdent(cat.SchemaName(f.Schema)) + "." + texts.QuoteIdent(f.Name)
	return expr.UserCall(name, f.IsVariadic() && len(args) >= len(f.Args), args, result)
}

// templateCalls reports whether an option is a template that calls the given function.
func templateCalls(o catalog.Option, function uint32) bool {
	if !IsTemplate(o) {
		return false
	}
	t := decodeTemplate(o.Value, func([]byte) expr.Expr { return nil })
	return slices.ContainsFunc(t.calls, func(p placeholder) bool {
		return p.function == function
	})
}

// expandTemplates returns a new definition of a table or stream, in which the expressions that call
// any of the functions inline their current bodies.
func (b *binder) expandTemplates(
	old *catalog.Relation, functions []uint32,
) (*catalog.Relation, error) {
	b.Times(4, func() { b.payDefinition(old) })
	r := *old
	r.Columns, r.Checks = slices.Clone(old.Columns), slices.Clone(old.Checks)
	r.Version++
	for _, o := range old.Options {
		b.PaySearch(len(functions) * len(o.Value))
		if !slices.ContainsFunc(functions, func(id uint32) bool { return templateCalls(o, id) }) {
			continue
		}
		t := decodeTemplate(o.Value, b.storedExpr)
		code, err := b.expandOption(&r, o.Name, t)
		if err != nil {
			return nil, err
		}
		*storedFor(&r, o.Name) = code
		r.Options = r.Options.With(o.Name, encodeTemplate(code, t))
	}
	return &r, nil
}

// expandOption rebuilds the expression of r that a template option belongs to.
func (b *binder) expandOption(r *catalog.Relation, option string, t *template) ([]byte, error) {
	k, c := checkFor(r, option), columnFor(r, option)
	if k != nil && r.Kind == catalog.Stream {
		// The reason for a rejected row is found by evaluating the checks again, so they must not change.
		return nil, b.unsupported(0, "replacing a function that the check of a stream calls is",
			"Create the function under another name.")
	}
	e, err := b.expandTemplate(t, b.templateContext(k == nil && !c.Computed))
	if err == nil && k == nil {
		e, err = b.coerceAssign(scalar{expr: e}, c.Type)
	}
	if err != nil {
		return nil, err
	}
	if (k != nil || c.Computed) && (ReadsNow(e) || expr.Draws(e)) ||
		k == nil && c.Computed && expr.ReadsRole(e) {
		return nil, b.errorf(0, stateInvalid, "a check or a generated column would not be immutable")
	}
	names, fields := make([]string, len(r.Columns)), make([]plan.Field, len(r.Columns))
	for i, c := range r.Columns {
		names[i], fields[i].Type = c.Name, c.Type
	}
	if err := b.checkExpr(e, plan.Types(fields)); err != nil {
		return nil, err
	}
	if k != nil {
		k.SQL = expr.Print(e, names)
	} else if d, ok := b.constantOf(e); ok && !c.Computed {
		if e = (expr.Const{D: d, T: c.Type}); d.IsNull() {
			return nil, nil
		}
	}
	return expr.AppendExpr(nil, e), nil
}
