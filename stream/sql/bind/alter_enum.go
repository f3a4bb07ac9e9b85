package bind

import (
	"slices"
	"strings"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/internal/substr"
	"weir/protocol/feature"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/sql/parse"
	"weir/stream/sql/statement"
	"weir/stream/value"
)

// typeNamed resolves a type name to a schema, a name and the enum with that name, which is nil if
// there is none.
func (b *binder) typeNamed(list *ast.NodeList) (
	schema uint32, name string, r *catalog.Relation, err error,
) {
	parts, _ := NameParts(list)
	name = parts[len(parts)-1]
	if len(parts) == 1 {
		schema, err = b.creationSchema("", list.Location())
		return schema, name, b.catalog.TypeNamed(name), err
	}
	schema, err = b.creationSchema(parts[len(parts)-2], list.Location())
	if err != nil {
		return 0, "", nil, err
	}
	return schema, name, b.catalog.Within(schema).TypeNamed(name), nil
}

// createEnum binds CREATE TYPE ... AS ENUM.
func (b *binder) createEnum(s *ast.CreateEnumStmt) (statement.Statement, error) {
	at := b.raw.Offset
	schema, name, _, err := b.typeNamed(s.TypeName)
	if err != nil {
		return nil, err
	}
	if b.catalog.Within(schema).TypeNamed(name) != nil {
		return nil, b.errorf(at, "42710", "type %q already exists", name)
	}
	r := &catalog.Relation{
		Schema: schema, Name: name, Kind: catalog.Enum, Owner: b.opts.Role, Version: 1,
		SQL: b.raw.Canonical,
	}
	for _, n := range Items(s.Vals) {
		if l, ok := n.(*ast.String); ok {
			if err := b.addLabel(r, len(r.Columns), l.SVal); err != nil {
				return nil, err
			}
		}
	}
	if err := catalog.CheckRelationName(name); err != nil {
		return nil, b.positioned(at, err)
	}
	return &statement.CreateEnum{Relation: r}, nil
}

// addLabel inserts a label into an enum at index at.
func (b *binder) addLabel(r *catalog.Relation, at int, label string) error {
	switch {
	case len(label) > catalog.MaxNameBytes || label == "":
		e := b.errorf(b.raw.Offset, "42602", "invalid enum label %q", label)
		e.Detail = "Labels must be 63 bytes or less."
		return e
	case columnNamed(r.Columns, label) >= 0:
		return b.errorf(b.raw.Offset, "42710", "enum label %q already exists", label)
	case len(r.Columns) >= catalog.MaxLabels:
		return b.limitf(b.raw.Offset, stateProgramLimit, "an enum can have at most %d labels",
			catalog.MaxLabels)
	}
	r.Columns = slices.Insert(r.Columns, at, catalog.Column{Name: label, Type: value.Of(value.Text)})
	return nil
}

// alterEnum binds ALTER TYPE ... ADD VALUE and RENAME VALUE.
func (b *binder) alterEnum(s *ast.AlterEnumStmt) (statement.Statement, error) {
	at := b.raw.Offset
	_, name, old, err := b.typeNamed(s.TypeName)
	if err != nil {
		return nil, err
	}
	if old == nil {
		return nil, b.errorf(at, stateNoObject, "type %q does not exist", name)
	}
	if !old.IsEnum() {
		return nil, b.errorf(at, stateWrongObject, "%s is not an enum", name)
	}
	st := &statement.Alter{What: "ALTER TYPE"}
	next := *old
	next.Columns, next.SQL = slices.Clone(old.Columns), old.SQL+"; "+b.raw.Canonical
	if !b.rules.Has(legacy.AlterTypeAcceptsBadLabels) && s.NewVal != "" &&
		hasEmptyString(b.raw.Canonical) {
		return nil, b.errorf(at, stateBadParameter, `"" is not an existing enum label`)
	}
	if s.OldVal != "" {
		i := columnNamed(old.Columns, s.OldVal)
		switch {
		case i < 0:
			return nil, b.errorf(at, stateBadParameter, "%q is not an existing enum label", s.OldVal)
		case columnNamed(old.Columns, s.NewVal) >= 0:
			return nil, b.errorf(at, "42710", "enum label %q already exists", s.NewVal)
		case len(b.catalog.TypedBy(old)) > 0 && !b.rules.Supports(feature.EnumRenames):
			return nil, b.unsupported(at, "renaming a value of a type that is used by columns is",
				"Add a value, and UPDATE the rows.")
		}
		next.Columns[i].Name = s.NewVal
		if !b.rules.Has(legacy.AlterTypeAcceptsBadLabels) { // validates the label
			next.Columns = slices.Delete(next.Columns, i, i+1)
			if err := b.addLabel(&next, i, s.NewVal); err != nil {
				return nil, err
			}
		}
		st.Relation = &next
		if b.rules.Supports(feature.EnumRenames) {
			return st, b.renameLabel(old, s.OldVal, s.NewVal, st)
		}
		return st, b.checkRenameLabel(old)
	}
	if s.SkipIfNewValExists && columnNamed(old.Columns, s.NewVal) >= 0 {
		b.notice("42710", "enum label \""+s.NewVal+"\" already exists, skipping", "")
		return st, nil
	}
	if err := b.checkAddLabel(old); err != nil {
		return nil, err
	}
	index := len(old.Columns)
	if s.NewValNeighbor != "" {
		if index = columnNamed(old.Columns, s.NewValNeighbor); index < 0 {
			return nil, b.errorf(at, stateBadParameter, "%q is not an existing enum label",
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
func (b *binder) checkAddLabel(enum *catalog.Relation) error {
	if b.rules.Has(legacy.EnumUsersIgnored) {
		return nil
	}
	labels := expr.AppendExpr(nil, b.labelArray(enum))
	has := func(code []byte) bool {
		b.PaySearch(len(code))
		return substr.ContainsBytes(code, labels)
	}
	user := ""
	for _, r := range b.relationsOver(enum) {
		b.payDefinition(r)
		present := *r
		present.Options = r.Options.With(catalog.OptionFormerRules, "")
		if r.Kind != catalog.PlainView && (has(r.Plan) || has(catalog.AppendDefinition(nil, &present))) ||
			r.Options.Get(catalog.OptionListsEnum(int(enum.Number))) != "" {
			user = b.dependent(r)
		}
	}
	for _, f := range b.catalog.Functions("") {
		if has(f.Body) || slices.ContainsFunc(f.Defaults(), has) {
			user = "function " + f.Name
		}
	}
	if user == "" {
		return nil
	}
	e := b.errorf(b.raw.Offset, stateDependents,
		"cannot add a value to type %s because %s depends on its list of labels", enum.Name, user)
	e.Hint = "Drop the view, function, default or constraint that orders by the type, casts to it " +
		"or lists its labels, add the value, and create it again."
	return e
}

// checkRenameLabel rejects a new name for a label while a stored plan or expression may contain the
// old one.
func (b *binder) checkRenameLabel(enum *catalog.Relation) error {
	if b.rules.Has(legacy.EnumUsersIgnored) {
		return nil
	}
	user := ""
	if list := b.relationsOver(enum); len(list) > 0 {
		user = b.dependent(list[0])
	} else if f := b.functionOver(enum); f != nil {
		user = "function " + f.Name
	} else {
		return nil
	}
	return b.unsupported(b.raw.Offset, "renaming a value of a type that "+user+" uses is",
		"Drop the view, function or constraint, rename the value, and create it again.")
}

// dropTypes binds DROP TYPE and DROP DOMAIN.
func (b *binder) dropTypes(s *ast.DropStmt) (statement.Statement, error) {
	st := &statement.Drop{Kind: catalog.Enum, Domain: s.RemoveType == ast.OBJECT_DOMAIN}
	drop := map[uint32]*catalog.Relation{}
	for _, n := range Items(s.Objects) {
		list, ok := n.(*ast.NodeList)
		if t, isName := n.(*ast.TypeName); isName {
			list, ok = t.Names, true
			if !b.rules.Has(legacy.DropTypeMisreadsNames) && HasItems(t.ArrayBounds) {
				return nil, b.errorf(b.raw.Offset, stateDependents,
					"cannot drop an array type because its element type requires it")
			}
		}
		if !ok {
			continue
		}
		_, name, r, err := b.typeNamed(list)
		switch {
		case err != nil && s.MissingOk && !b.rules.Has(legacy.DropTypeMisreadsNames) &&
			b.asError(err).SQLState == stateNoSchema:
			b.notice("00000", b.asError(err).Message+", skipping", "")
			continue
		case err != nil:
			return nil, err
		case r == nil && s.MissingOk:
			b.notice("00000", "type \""+name+"\" does not exist, skipping", "")
			continue
		case r == nil:
			return nil, b.errorf(b.raw.Offset, stateNoObject, "type %q does not exist", name)
		case !b.rules.Has(legacy.DropTypeMisreadsNames) && slices.Contains(st.Relations, r.ID):
			continue
		case st.Domain && !r.IsDomain():
			return nil, b.errorf(b.raw.Offset, stateWrongObject, "%q is not a domain", name)
		case !r.IsEnum():
			drop[r.ID] = r
			continue
		}
		if err := b.checkEnumUnused(r, nil, nil); err != nil {
			return nil, err
		}
		st.Relations = append(st.Relations, r.ID)
	}
	if len(drop) == 0 {
		return st, nil
	}
	return st, b.dropOtherTypes(st, drop, s.Behavior == ast.DropCascade)
}

// checkEnumUnused rejects dropping an enum that is used by anything but the relations and functions
// that are dropped with it.
func (b *binder) checkEnumUnused(
	r *catalog.Relation, drop map[uint32]*catalog.Relation, functions []uint32,
) error {
	for _, u := range b.relationsOver(r) {
		if drop[u.ID] != nil || drop[catalog.Succeeds(u.Of)] != nil {
			continue
		}
		e := b.errorf(b.raw.Offset, stateDependents,
			"cannot drop type %s because other objects depend on it", r.Name)
		e.Detail = b.dependent(u) + " depends on type " + r.Name
		e.Hint = "Drop the dependents first." + b.abandonHint("TYPE", r.Owner, u.Owner)
		return e
	}
	if f := b.functionOver(r, functions...); f != nil {
		e := b.errorf(b.raw.Offset, stateDependents,
			"cannot drop type %s because function %s depends on it", r.Name, f.Name)
		e.Hint = strings.TrimSpace(b.abandonHint("TYPE", r.Owner, f.Owner))
		return e
	}
	return nil
}
