package ddl

import (
	"crypto/sha256"
	"slices"
	"strconv"
	"strings"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/internal/canon"
	"weir/internal/invariant"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/fn"
	"weir/stream/plan"
	"weir/stream/sql/expression"
	"weir/stream/sql/scope"
	"weir/stream/value"
)

// Defaults, generation expressions and CHECK conditions are stored with the functions that they
// call inlined. To rebuild such an expression when one of these functions is replaced, the relation
// also stores its template (see scope.Template) in an option. The option's value begins with the
// hash of the stored expression, so the template becomes stale if anything else changes that
// expression.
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
func (b *Binder) noteTemplate(t scope.Template, n ast.Node, to value.Type, c *expression.Context) {
	if !b.Options.CompleteViews {
		return
	}
	if b.CallsUDF {
		notices := b.Notices
		b.Placeholders = &t.Calls
		s, err := b.Expr(n, c)
		if err == nil {
			s, err = b.CoerceUntyped(s, to)
		}
		if b.Placeholders, b.Notices = nil, notices; err != nil {
			t.Calls = nil // the call is in a position that requires a constant
		} else if t.Calls != nil {
			t.Root = s.Expr
		}
	}
	b.Templates = append(b.Templates, t)
}

// uncast returns the default s without the cast to the column's type, or nil if the cast is known
// not to change it. cast is the default with that cast.
func (b *Binder) uncast(s scope.Scalar, cast expr.Expr) expr.Expr {
	t := cast.Type()
	if !b.Options.CompleteViews || t.Read() || plan.HasEnum(t) || s.Type() == t {
		return nil
	}
	s, err := b.CoerceUntyped(s, fn.PlainType(fn.ShapeOf(t)))
	if err != nil {
		return nil
	}
	written, constant := b.ConstantOf(s.Expr)
	if !constant {
		return s.Expr
	}
	if stored, ok := b.ConstantOf(cast); ok && value.Format(stored) == value.Format(written) {
		return nil
	}
	return expr.Const{D: written, T: s.Type()}
}

// WrittenDefault returns the default or generation expression of column i without the cast to the
// column's type, and keeps its template for the column's next default. It returns nil if the column
// has no template.
func (b *Binder) WrittenDefault(r *catalog.Relation, i int) (expr.Expr, error) {
	c := r.Columns[i]
	text := r.Options.Get(defaultOption + strconv.Itoa(i))
	if !strings.HasPrefix(text, hashOf(c.Default)) {
		return nil, nil
	}
	t := decodeTemplate(text, b.StoredExpr)
	t.Name = c.Name
	b.Templates = append(b.Templates, *t)
	return b.Expand(t, b.templateContext(!c.Computed))
}

// KeepUncast records the default or generation expression of a column without a template as its
// template, before a change of the column's type casts it.
func (b *Binder) KeepUncast(c catalog.Column) {
	if b.Options.CompleteViews && !c.Type.Read() && !plan.HasEnum(c.Type) {
		b.Templates = append(b.Templates, scope.Template{Name: c.Name, Root: b.StoredExpr(c.Default)})
	}
}

// templateContext prepares the binder to expand the template of a default or of another expression.
func (b *Binder) templateContext(isDefault bool) *expression.Context {
	if b.InDefault = isDefault; isDefault {
		return &expression.Context{Scope: &scope.Scope{}, Clause: "DEFAULT"}
	}
	return &expression.Context{Scope: &scope.Scope{}, Clause: "CHECK"}
}

// ForgetTemplate records that the default of a column has been dropped.
func (b *Binder) ForgetTemplate(column string) {
	if b.Options.CompleteViews {
		b.Templates = append(b.Templates, scope.Template{Name: column})
	}
}

// RenameTemplate copies the template of a CHECK constraint to the constraint's new name.
func RenameTemplate(r *catalog.Relation, old, name string) {
	r.Options = r.Options.With(checkOption+name, r.Options.Get(checkOption+old))
}

// likeTemplates records the templates of the expressions that LIKE has copied from src to r. to
// maps the column indexes of src to those of r.
func (b *Binder) likeTemplates(
	src, r *catalog.Relation, to map[int]int, has func(ast.TableLikeOption) bool,
) {
	decode := func(code []byte) expr.Expr {
		return expr.Remap(b.StoredExpr(code), func(i int) int {
			if i >= scope.FirstPlaceholder {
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
			t.Check, t.Name = true, k.Name
			copied = has(ast.CREATE_TABLE_LIKE_CONSTRAINTS) && checkFor(r, o.Name) != nil
		} else if c := columnFor(src, o.Name); c != nil {
			t.Name = c.Name
			copied = c.Computed && has(ast.CREATE_TABLE_LIKE_GENERATED) ||
				!c.Computed && has(ast.CREATE_TABLE_LIKE_DEFAULTS)
		}
		if copied {
			b.Templates = append(b.Templates, *t)
		}
	}
}

// storeTemplates stores the recorded templates in the options of r, and removes stale ones.
func (b *Binder) storeTemplates(r *catalog.Relation) {
	for _, t := range b.Templates {
		option, text := checkOption+t.Name, ""
		if !t.Check {
			option = defaultOption + strconv.Itoa(ColumnNamed(r.Columns, t.Name))
		}
		b.Pay(len(r.Options) + len(r.Columns) + len(r.Checks))
		if code := storedFor(r, option); code != nil && t.Root != nil {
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

func encodeTemplate(stored []byte, t *scope.Template) string {
	out := canon.AppendUvarint([]byte(hashOf(stored)), uint64(len(t.Calls)))
	for _, p := range t.Calls {
		out = canon.AppendUvarint(canon.AppendU32(out, p.Function), uint64(len(p.Args)))
		for _, a := range p.Args {
			out = canon.AppendString(out, expr.AppendExpr(nil, a))
		}
	}
	return string(canon.AppendString(out, expr.AppendExpr(nil, t.Root)))
}

// decodeTemplate decodes the value of a template option, using decode for its expressions.
func decodeTemplate(text string, decode func([]byte) expr.Expr) *scope.Template {
	rd, t := canon.NewReader([]byte(text[sha256.Size:])), &scope.Template{}
	for range rd.Count() {
		p := scope.Placeholder{Function: rd.U32()}
		for range rd.Count() {
			p.Args = append(p.Args, decode(rd.Bytes()))
		}
		t.Calls = append(t.Calls, p)
	}
	t.Root = decode(rd.Bytes())
	invariant.Check(rd.Close() == nil, "a template does not decode")
	return t
}

// templateCalls reports whether an option is a template that calls the given function.
func templateCalls(o catalog.Option, function uint32) bool {
	if !IsTemplate(o) {
		return false
	}
	t := decodeTemplate(o.Value, func([]byte) expr.Expr { return nil })
	return slices.ContainsFunc(t.Calls, func(p scope.Placeholder) bool {
		return p.Function == function
	})
}

// ExpandTemplates returns a new definition of a table or stream, in which the expressions that call
// any of the functions inline their current bodies.
func (b *Binder) ExpandTemplates(
	old *catalog.Relation, functions []uint32,
) (*catalog.Relation, error) {
	b.Times(4, func() { b.PayDefinition(old) })
	r := *old
	r.Columns, r.Checks = slices.Clone(old.Columns), slices.Clone(old.Checks)
	r.Version++
	for _, o := range old.Options {
		b.PaySearch(len(functions) * len(o.Value))
		if !slices.ContainsFunc(functions, func(id uint32) bool { return templateCalls(o, id) }) {
			continue
		}
		t := decodeTemplate(o.Value, b.StoredExpr)
		code, err := b.expand(&r, o.Name, t)
		if err != nil {
			return nil, err
		}
		*storedFor(&r, o.Name) = code
		r.Options = r.Options.With(o.Name, encodeTemplate(code, t))
	}
	return &r, nil
}

// expand rebuilds the expression of r that a template option belongs to.
func (b *Binder) expand(r *catalog.Relation, option string, t *scope.Template) ([]byte, error) {
	k, c := checkFor(r, option), columnFor(r, option)
	if k != nil && r.Kind == catalog.Stream {
		// The reason for a rejected row is found by evaluating the checks again, so they must not change.
		return nil, b.Unsupported(0, "replacing a function that the check of a stream calls is",
			"Create the function under another name.")
	}
	e, err := b.Expand(t, b.templateContext(k == nil && !c.Computed))
	if err == nil && k == nil {
		e, err = b.CoerceAssign(scope.Scalar{Expr: e}, c.Type)
	}
	if err != nil {
		return nil, err
	}
	if (k != nil || c.Computed) && (scope.ReadsNow(e) || expr.Draws(e)) ||
		k == nil && c.Computed && expr.ReadsRole(e) {
		return nil, b.Errorf(0, StateInvalid, "a check or a generated column would not be immutable")
	}
	names, fields := make([]string, len(r.Columns)), make([]plan.Field, len(r.Columns))
	for i, c := range r.Columns {
		names[i], fields[i].Type = c.Name, c.Type
	}
	if err := b.CheckExpr(e, plan.Types(fields)); err != nil {
		return nil, err
	}
	if k != nil {
		k.SQL = expr.Print(e, names)
	} else if d, ok := b.ConstantOf(e); ok && !c.Computed {
		if e = (expr.Const{D: d, T: c.Type}); d.IsNull() {
			return nil, nil
		}
	}
	return expr.AppendExpr(nil, e), nil
}
