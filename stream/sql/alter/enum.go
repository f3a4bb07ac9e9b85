package alter

import (
	"slices"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/internal/substr"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/sql/ddl"
	"weir/stream/sql/parse"
	"weir/stream/sql/scope"
	"weir/stream/sql/statement"
	"weir/stream/value"
)

// typeNamed resolves a type name to a schema, a name and the enum with that name, which is nil if
// there is none.
func (b *Binder) typeNamed(list *ast.NodeList) (
	schema uint32, name string, r *catalog.Relation, err error,
) {
	parts, _ := scope.NameParts(list)
	name = parts[len(parts)-1]
	if len(parts) == 1 {
		schema, err = b.CreationSchema("", list.Location())
		return schema, name, b.Catalog.TypeNamed(name), err
	}
	schema, err = b.CreationSchema(parts[len(parts)-2], list.Location())
	if err != nil {
		return 0, "", nil, err
	}
	return schema, name, b.Catalog.Within(schema).TypeNamed(name), nil
}

// CreateEnum binds CREATE TYPE ... AS ENUM.
func (b *Binder) CreateEnum(s *ast.CreateEnumStmt) (statement.Statement, error) {
	at := b.Raw.Offset
	schema, name, _, err := b.typeNamed(s.TypeName)
	if err != nil {
		return nil, err
	}
	if b.Catalog.Within(schema).TypeNamed(name) != nil {
		return nil, b.Errorf(at, "42710", "type %q already exists", name)
	}
	r := &catalog.Relation{
		Schema: schema, Name: name, Kind: catalog.Enum, Owner: b.Options.Role, Version: 1,
		SQL: b.Raw.Canonical,
	}
	for _, n := range scope.Items(s.Vals) {
		if l, ok := n.(*ast.String); ok {
			if err := b.addLabel(r, len(r.Columns), l.SVal); err != nil {
				return nil, err
			}
		}
	}
	if err := catalog.CheckRelationName(name); err != nil {
		return nil, b.At(at, err)
	}
	return &statement.CreateEnum{Relation: r}, nil
}

// addLabel inserts a label into an enum at index at.
func (b *Binder) addLabel(r *catalog.Relation, at int, label string) error {
	switch {
	case len(label) > catalog.MaxNameBytes || label == "":
		e := b.Errorf(b.Raw.Offset, "42602", "invalid enum label %q", label)
		e.Detail = "Labels must be 63 bytes or less."
		return e
	case ddl.ColumnNamed(r.Columns, label) >= 0:
		return b.Errorf(b.Raw.Offset, "42710", "enum label %q already exists", label)
	case len(r.Columns) >= catalog.MaxLabels:
		return b.Limitf(b.Raw.Offset, scope.StateProgramLimit, "an enum can have at most %d labels",
			catalog.MaxLabels)
	}
	r.Columns = slices.Insert(r.Columns, at, catalog.Column{Name: label, Type: value.Of(value.Text)})
	return nil
}

// AlterEnum binds ALTER TYPE ... ADD VALUE and RENAME VALUE.
func (b *Binder) AlterEnum(s *ast.AlterEnumStmt) (statement.Statement, error) {
	at := b.Raw.Offset
	_, name, old, err := b.typeNamed(s.TypeName)
	if err != nil {
		return nil, err
	}
	if old == nil {
		return nil, b.Errorf(at, scope.StateNoObject, "type %q does not exist", name)
	}
	st := &statement.Alter{What: "ALTER TYPE"}
	next := *old
	next.Columns, next.SQL = slices.Clone(old.Columns), old.SQL+"; "+b.Raw.Canonical
	if b.Options.EnumOrder && s.NewVal != "" && hasEmptyString(b.Raw.Canonical) {
		return nil, b.Errorf(at, scope.StateBadParameter, `"" is not an existing enum label`)
	}
	if s.OldVal != "" {
		i := ddl.ColumnNamed(old.Columns, s.OldVal)
		switch {
		case i < 0:
			return nil, b.Errorf(at, scope.StateBadParameter, "%q is not an existing enum label", s.OldVal)
		case ddl.ColumnNamed(old.Columns, s.NewVal) >= 0:
			return nil, b.Errorf(at, "42710", "enum label %q already exists", s.NewVal)
		case len(b.Catalog.TypedBy(old)) > 0:
			return nil, b.Unsupported(at, "renaming a value of a type that is used by columns is",
				"Add a value, and UPDATE the rows.")
		}
		next.Columns[i].Name = s.NewVal
		if b.Options.EnumOrder { // validates the label
			next.Columns = slices.Delete(next.Columns, i, i+1)
			if err := b.addLabel(&next, i, s.NewVal); err != nil {
				return nil, err
			}
		}
		st.Relation = &next
		return st, b.checkRenameLabel(old)
	}
	if s.SkipIfNewValExists && ddl.ColumnNamed(old.Columns, s.NewVal) >= 0 {
		b.Notice("42710", "enum label \""+s.NewVal+"\" already exists, skipping", "")
		return st, nil
	}
	if err := b.checkAddLabel(old); err != nil {
		return nil, err
	}
	index := len(old.Columns)
	if s.NewValNeighbor != "" {
		if index = ddl.ColumnNamed(old.Columns, s.NewValNeighbor); index < 0 {
			return nil, b.Errorf(at, scope.StateBadParameter, "%q is not an existing enum label",
				s.NewValNeighbor)
		}
		if s.NewValIsAfter {
			index++
		}
	}
	st.Relation = &next
	return st, b.addLabel(&next, index, s.NewVal)
}

// hasEmptyString reports whether a statement has an empty string literal. The syntax tree of ALTER
// TYPE does not distinguish an empty label from an absent clause.
func hasEmptyString(text string) bool {
	tokens, _ := parse.Tokens(text) // it has been parsed
	return slices.ContainsFunc(tokens, func(t parse.Token) bool {
		return t.Kind == parse.String && t.Text == ""
	})
}

// checkAddLabel rejects a new label while a stored plan or expression embeds the list of labels for
// comparisons or casts, since that list would lack the new label. Plain views are exempt, because
// they look the labels up at each use.
func (b *Binder) checkAddLabel(enum *catalog.Relation) error {
	if !b.Options.EnumOrder {
		return nil
	}
	labels := expr.AppendExpr(nil, b.Labels(enum))
	has := func(code []byte) bool {
		b.PaySearch(len(code))
		return substr.ContainsBytes(code, labels)
	}
	user := ""
	for _, r := range b.relationsOver(enum) {
		b.PayDefinition(r)
		if r.Kind != catalog.PlainView && (has(r.Plan) || has(catalog.AppendDefinition(nil, r))) ||
			r.Options.Get(catalog.OptionListsEnum(int(enum.Number))) != "" {
			user = b.Dependent(r)
		}
	}
	for _, f := range b.Catalog.Functions("") {
		if has(f.Body) || slices.ContainsFunc(f.Defaults(), has) {
			user = "function " + f.Name
		}
	}
	if user == "" {
		return nil
	}
	e := b.Errorf(b.Raw.Offset, scope.StateDependents,
		"cannot add a value to type %s because %s depends on its list of labels", enum.Name, user)
	e.Hint = "Drop the view, function, default or constraint that orders by the type, casts to it " +
		"or lists its labels, add the value, and create it again."
	return e
}

// checkRenameLabel rejects a new name for a label while a stored plan or expression may contain the
// old one.
func (b *Binder) checkRenameLabel(enum *catalog.Relation) error {
	if !b.Options.EnumOrder {
		return nil
	}
	user := ""
	if list := b.relationsOver(enum); len(list) > 0 {
		user = b.Dependent(list[0])
	} else if f := b.functionOver(enum); f != nil {
		user = "function " + f.Name
	} else {
		return nil
	}
	return b.Unsupported(b.Raw.Offset, "renaming a value of a type that "+user+" uses is",
		"Drop the view, function or constraint, rename the value, and create it again.")
}

// DropTypes binds DROP TYPE. It does not cascade: a type can be dropped only when nothing uses it.
func (b *Binder) DropTypes(s *ast.DropStmt) (statement.Statement, error) {
	st := &statement.Drop{Kind: catalog.Enum}
	for _, n := range scope.Items(s.Objects) {
		list, ok := n.(*ast.NodeList)
		if t, isName := n.(*ast.TypeName); isName {
			if list, ok = t.Names, true; b.Options.EnumOrder && scope.HasItems(t.ArrayBounds) {
				return nil, b.Errorf(b.Raw.Offset, scope.StateDependents,
					"cannot drop an array type because its element type requires it")
			}
		}
		if !ok {
			continue
		}
		_, name, r, err := b.typeNamed(list)
		switch {
		case err != nil && s.MissingOk && b.Options.EnumOrder &&
			b.AsError(err).SQLState == scope.StateNoSchema:
			b.Notice("00000", b.AsError(err).Message+", skipping", "")
			continue
		case err != nil:
			return nil, err
		case r == nil && s.MissingOk:
			b.Notice("00000", "type \""+name+"\" does not exist, skipping", "")
			continue
		case r == nil:
			return nil, b.Errorf(b.Raw.Offset, scope.StateNoObject, "type %q does not exist", name)
		case b.Options.EnumOrder && slices.Contains(st.Relations, r.ID):
			continue
		}
		if err := b.CheckEnumUnused(r, nil, nil); err != nil {
			return nil, err
		}
		st.Relations = append(st.Relations, r.ID)
	}
	return st, nil
}

// CheckEnumUnused rejects dropping an enum that is used by anything but the relations and functions
// that are dropped with it.
func (b *Binder) CheckEnumUnused(
	r *catalog.Relation, drop map[uint32]*catalog.Relation, functions []uint32,
) error {
	for _, u := range b.relationsOver(r) {
		if drop[u.ID] != nil || drop[catalog.Succeeds(u.Of)] != nil {
			continue
		}
		e := b.Errorf(b.Raw.Offset, scope.StateDependents,
			"cannot drop type %s because other objects depend on it", r.Name)
		e.Detail = b.Dependent(u) + " depends on type " + r.Name
		e.Hint = "Drop the dependents first."
		return e
	}
	if f := b.functionOver(r, functions...); f != nil {
		return b.Errorf(b.Raw.Offset, scope.StateDependents,
			"cannot drop type %s because function %s depends on it", r.Name, f.Name)
	}
	return nil
}
