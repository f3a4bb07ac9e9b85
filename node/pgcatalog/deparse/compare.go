package deparse

import (
	"math"
	"reflect"
	"slices"
	"strings"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/protocol"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/sql"
	"weir/stream/sql/parse"
	"weir/stream/value"
)

// boundView is the result of binding a CREATE VIEW statement.
type boundView struct {
	plan    plan.Node
	columns []string // the query's output column names
}

// statement binds text as the definition of a new view.
func (v *view) statement(text string, opts sql.Options) (st sql.Statement, err error) {
	opts.Path, opts.Temporary = v.path, true
	// The view may be as old as any of these.
	newest := protocol.Rules{}.In(parse.AnyDatabase)
	for _, opts.Rules = range []protocol.Rules{newest, protocol.For(4), protocol.For(2)} {
		raws, unparsed := sql.Parse(text)
		if unparsed != nil {
			return nil, unparsed
		}
		raw := raws[0]
		name := &ast.RangeVar{SchemaName: catalog.PublicName, RelName: "deparsed view"}
		raw.Clauses.OrReplace, raw.Clauses.Key = false, nil
		switch s := raw.Tree.(type) {
		case *ast.ViewStmt:
			s.View, s.Aliases, s.Replace = name, nil, false
		case *ast.CreateTableAsStmt:
			s.Into.Rel, s.Into.ColNames = name, nil
		}
		if st, err = sql.Bind(raw, v.cat, opts); err == nil {
			break
		}
	}
	return st, err
}

// bind binds a CREATE VIEW statement. It returns nil if the statement is invalid.
func (v *view) bind(text string, bindings []catalog.Binding) *boundView {
	var def *catalog.Relation
	switch st, _ := v.statement(text, sql.Options{Bindings: bindings}); st := st.(type) {
	case *sql.CreateView:
		def = st.Relation
	case *sql.CreatePlainView:
		def = st.Relation
	}
	if def == nil {
		return nil
	}
	p, err := plan.Decode(def.Plan)
	if err != nil {
		return nil
	}
	return &boundView{p, visibleColumns(def)}
}

func visibleColumns(def *catalog.Relation) (names []string) {
	for _, c := range def.Columns {
		if !c.Hidden {
			names = append(names, c.Name)
		}
	}
	return names
}

// equals reports whether both statements are valid and have the same plan, ignoring names.
func (b *boundView) equals(o *boundView) bool {
	return b != nil && o != nil && len(b.columns) == len(o.columns) &&
		equalIgnoringNames(reflect.ValueOf(&b.plan), reflect.ValueOf(&o.plan))
}

// equalIgnoringNames is like reflect.DeepEqual, but ignores the fields that name or hide columns.
func equalIgnoringNames(a, b reflect.Value) bool {
	if !a.IsValid() || !b.IsValid() || a.Type() != b.Type() {
		return a.IsValid() == b.IsValid() && !a.IsValid()
	}
	switch a.Kind() {
	case reflect.Pointer, reflect.Interface:
		return equalIgnoringNames(withoutRenaming(a.Elem()), withoutRenaming(b.Elem()))
	case reflect.Slice:
		for i := range min(a.Len(), b.Len()) {
			if !equalIgnoringNames(a.Index(i), b.Index(i)) {
				return false
			}
		}
		return a.Len() == b.Len()
	case reflect.Struct:
		if a.Type().PkgPath() == reflect.TypeFor[value.Decimal]().PkgPath() && a.Comparable() &&
			a.Type() != reflect.TypeFor[value.Datum]() { // its fields may be unexported
			return a.Equal(b)
		}
		for i := range a.NumField() {
			switch f := a.Type().Field(i); {
			case !f.IsExported(), f.Name == "Name", f.Name == "Names", f.Name == "Hide", f.Name == "Hidden":
			case !equalIgnoringNames(a.Field(i), b.Field(i)):
				return false
			}
		}
		return true
	case reflect.Float64:
		return math.Float64bits(a.Float()) == math.Float64bits(b.Float())
	}
	return reflect.DeepEqual(a.Interface(), b.Interface())
}

// withoutRenaming skips projections that only rename the columns of their input.
func withoutRenaming(v reflect.Value) reflect.Value {
	if !v.IsValid() || v.Type() != reflect.TypeFor[*plan.Project]() {
		return v
	}
	p := v.Interface().(*plan.Project)
	if p == nil || len(p.Exprs) != len(p.Input.Schema()) {
		return v
	}
	for i, e := range p.Exprs {
		if c, ok := e.(expr.Column); !ok || c.Index != i {
			return v
		}
	}
	return withoutRenaming(reflect.ValueOf(p.Input))
}

// KeysNeeded returns the tables on whose primary keys a view depends, because its query groups by
// the key and selects other columns.
func KeysNeeded(def *catalog.Relation, cat *catalog.Catalog) (tables []*catalog.Relation) {
	if !strings.Contains(strings.ToLower(def.SQL), "group by") {
		return nil
	}
	v := readView(def, cat, nil)
	if v == nil || v.bind(def.SQL, v.bindings) == nil {
		return nil
	}
	for _, s := range v.sources {
		if s.def == nil || s.def.Kind != catalog.Table || slices.Contains(tables, s.def) {
			continue
		}
		keyless := *s.def
		keyless.Key, keyless.Uniques, v.cat = nil, nil, cat.Clone()
		if _, err := v.cat.Change(&keyless); err == nil && v.bind(def.SQL, v.bindings) == nil {
			tables = append(tables, s.def)
		}
	}
	return tables
}
