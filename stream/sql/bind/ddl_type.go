package bind

import (
	"cmp"
	"slices"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/internal/substr"
	"weir/protocol/feature"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/fn/library"
	"weir/stream/plan"
	"weir/stream/sql/parse"
	"weir/stream/sql/statement"
	"weir/stream/value"
)

// newType starts the definition of a composite type or a domain.
func (b *binder) newType(list *ast.NodeList, kind string) (*catalog.Relation, error) {
	schema, name, _, err := b.typeNamed(list)
	if err != nil {
		return nil, err
	}
	r := &catalog.Relation{
		Schema: schema, Name: name, Kind: catalog.Enum, Owner: b.opts.Role, Version: 1,
		SQL: b.raw.Canonical, Options: catalog.Options{}.With(catalog.OptionTypeKind, kind),
		PlanCodec: max(b.rules.PlanCodec(), plan.CodecVersion), Functions: library.Version,
	}
	switch in := b.catalog.Within(schema); {
	case schema == catalog.Temporary:
		return nil, b.unsupported(b.raw.Offset, "temporary types are",
			"Create a permanent type, and drop it when you no longer need it.")
	case in.TypeNamed(name) != nil || b.relationAsType(in, name) != nil:
		return nil, b.errorf(b.raw.Offset, "42710", "type %q already exists", name)
	}
	return r, nil
}

func namesOf(n *ast.RangeVar) *ast.NodeList {
	if n.SchemaName == "" {
		return ast.NewNodeList(ast.NewString(n.RelName))
	}
	return ast.NewNodeList(ast.NewString(n.SchemaName), ast.NewString(n.RelName))
}

// declaredColumn binds the type of an attribute or the base type of a domain.
func (b *binder) declaredColumn(
	name string, t *ast.TypeName, collate *ast.CollateClause,
) (c catalog.Column, err error) {
	if isRecordName(t) {
		return c, b.pseudoTypeError(name, t.Location())
	}
	length := 0
	if c.Type, err = b.columnType(t); err == nil {
		c.Type, length, err = b.columnCollation(c.Type, 0, collate)
	}
	switch {
	case err != nil:
	case length > 0:
		err = b.unsupported(t.Location(), "COLLATE on an attribute or domain with a length is",
			"Use text with the collation, and a CHECK on its length.")
	case !isStorable(c.Type):
		err = b.pseudoTypeError(name, t.Location())
	}
	c.Name, c.Domain = name, b.domainNamed(t)
	return c, err
}

// createComposite binds CREATE TYPE ... AS (...).
func (b *binder) createComposite(s *ast.CompositeTypeStmt) (statement.Statement, error) {
	r, err := b.newType(namesOf(s.Typevar), catalog.Composite)
	if err != nil {
		return nil, err
	}
	for _, n := range Items(s.Coldeflist) {
		if err := b.addAttribute(r, n.(*ast.ColumnDef)); err != nil {
			return nil, err
		}
	}
	return &statement.CreateEnum{Relation: r}, b.checkComposite(r)
}

func (b *binder) addAttribute(r *catalog.Relation, n *ast.ColumnDef) error {
	b.Pay(2*columnTicks + len(r.Columns)/4)
	c, err := b.declaredColumn(n.Colname, n.TypeName, n.Collclause)
	r.Columns = append(r.Columns, c)
	return err
}

func (b *binder) checkComposite(r *catalog.Relation) error {
	if err := b.checkDefinition(r, b.raw.Offset); err != nil {
		return err
	}
	numbered := *r
	numbered.ID = cmp.Or(r.ID, catalog.FirstUserID) // the id counts towards the size of the type
	_, err := b.rowType(&numbered)
	return err
}

// typeToAlter returns the definition of a type, and a copy to change. kind is catalog.Composite,
// catalog.Domain, or "" for any.
func (b *binder) typeToAlter(
	list *ast.NodeList, kind string,
) (old, next *catalog.Relation, _ error) {
	_, name, old, err := b.typeNamed(list)
	switch {
	case err != nil:
		return nil, nil, err
	case old == nil:
		return nil, nil, b.errorf(b.raw.Offset, stateNoObject, "type %q does not exist", name)
	case kind == catalog.Domain && !old.IsDomain():
		return nil, nil, b.errorf(b.raw.Offset, stateWrongObject, "%q is not a domain", name)
	case kind == catalog.Composite && !old.IsComposite():
		return nil, nil, b.errorf(b.raw.Offset, stateWrongObject, "%q is not a composite type", name)
	}
	b.payDefinition(old)
	copied := *old
	copied.Columns, copied.Checks = slices.Clone(old.Columns), slices.Clone(old.Checks)
	return old, &copied, nil
}

// alterComposite binds a change of the attributes of a composite type. Package ddl rejects it if a
// column has the type, since its values would have to be rewritten.
func (b *binder) alterComposite(
	n *ast.RangeVar, change func(*catalog.Relation) error,
) (statement.Statement, error) {
	old, next, err := b.typeToAlter(namesOf(n), catalog.Composite)
	if err != nil {
		return nil, err
	}
	if users := b.relationsOver(old); len(users) > 0 {
		return nil, b.unsupported(b.raw.Offset,
			"changing the attributes of a type that "+b.dependent(users[0])+" uses is",
			"Create a new type, and convert the columns with ALTER COLUMN ... TYPE ... USING.")
	}
	next.SQL += "; " + b.raw.Canonical
	if err := change(next); err != nil {
		return nil, err
	}
	return &statement.Alter{What: "ALTER TYPE", Relation: next}, b.checkComposite(next)
}

// attributeNamed returns the index of an attribute.
func (b *binder) attributeNamed(r *catalog.Relation, name string) (int, error) {
	if i := columnNamed(r.Columns, name); i >= 0 && !r.Columns[i].Hidden {
		return i, nil
	}
	return 0, b.errorf(b.raw.Offset, stateNoColumn, "column %q of relation %q does not exist", name,
		r.Name)
}

// alterAttributes binds ALTER TYPE ... ADD, DROP and ALTER ATTRIBUTE.
func (b *binder) alterAttributes(s *ast.AlterTableStmt) (statement.Statement, error) {
	return b.alterComposite(s.Relation, func(r *catalog.Relation) error {
		for _, cmd := range b.commands(s) {
			b.payDefinition(r)
			def, _ := cmd.Def.(*ast.ColumnDef)
			i, err := b.attributeNamed(r, cmd.Name)
			switch {
			case cmd.Subtype == ast.AT_AddColumn:
				err = b.addAttribute(r, def)
			case err != nil && cmd.MissingOk:
				b.notice("00000", b.asError(err).Message+", skipping", "")
				continue
			case err != nil:
			case cmd.Subtype == ast.AT_DropColumn:
				r.DropColumn(i)
			default:
				r.Columns[i], err = b.declaredColumn(cmd.Name, def.TypeName, def.Collclause)
			}
			if err != nil {
				return err
			}
		}
		if slices.Contains(catalog.Object{Relation: r}.Types(), r.ID) {
			return b.errorf(b.raw.Offset, stateBadTable,
				"composite type %s cannot be made a member of itself", r.Name)
		}
		return nil
	})
}

// renameAttribute binds ALTER TYPE ... RENAME ATTRIBUTE.
func (b *binder) renameAttribute(s *ast.RenameStmt) (statement.Statement, error) {
	return b.alterComposite(s.Relation, func(r *catalog.Relation) error {
		i, err := b.attributeNamed(r, s.Subname)
		if err == nil {
			r.Columns[i].Name = s.Newname
		}
		return err
	})
}

// createDomain binds CREATE DOMAIN.
func (b *binder) createDomain(s *ast.CreateDomainStmt) (statement.Statement, error) {
	r, err := b.newType(s.Domainname, catalog.Domain)
	if err != nil {
		return nil, err
	}
	c, err := b.declaredColumn("value", s.TypeName, s.CollClause)
	if err != nil {
		return nil, err
	}
	b.inheritDefault(&c) // as in PostgreSQL, it does not follow later changes
	c.DomainDefault, r.Columns = false, []catalog.Column{c}
	seen := map[ast.ConstrType]bool{}
	for _, n := range Items(s.Constraints) {
		k, ok := n.(*ast.Constraint)
		switch {
		case !ok:
			return nil, b.unsupported(n.Location(), "this clause of a domain is",
				"A domain can have DEFAULT, NOT NULL, CHECK and COLLATE.")
		case k.Contype == ast.CONSTR_DEFAULT && seen[k.Contype]:
			return nil, b.errorf(k.Location(), stateSyntax, "multiple default expressions")
		}
		if seen[k.Contype] = true; seen[ast.CONSTR_NULL] && seen[ast.CONSTR_NOTNULL] {
			return nil, b.errorf(k.Location(), stateSyntax, "conflicting NULL/NOT NULL constraints")
		}
		if err := b.domainConstraint(r, k); err != nil {
			return nil, err
		}
	}
	// The copy would count as code of this owner, although another has chosen it.
	if !seen[ast.CONSTR_DEFAULT] && len(c.Default) > 0 && b.catalog.ByID(c.Domain).Owner != r.Owner &&
		expr.CallsRoutine(b.storedExpr(c.Default)) {
		return nil, b.unsupported(b.raw.Offset,
			"inheriting a default that calls a routine from another owner's domain is",
			"Give the domain a DEFAULT of its own.")
	}
	return &statement.CreateEnum{Relation: r}, b.checkDomain(r)
}

// domainConstraint adds a clause of CREATE DOMAIN to a domain.
func (b *binder) domainConstraint(r *catalog.Relation, k *ast.Constraint) error {
	sh := &tableShape{scope: b.rowScope(r)}
	switch k.Contype {
	case ast.CONSTR_NULL:
	case ast.CONSTR_NOTNULL:
		r.Columns[0].NotNull = true
	case ast.CONSTR_DEFAULT:
		sh.defaults = []columnDefault{{0, k.RawExpr}}
	case ast.CONSTR_CHECK:
		named := *k
		if k.Conname == "" {
			named.Conname = b.chooseCheckName(r.Name, "", "check", func(name string) bool {
				b.payName(r)
				return checkIndex(r, name) >= 0
			})
		}
		sh.checks = []check{{&named, 0}}
	default:
		return b.errorf(k.Location(), stateSyntax,
			"only NOT NULL, CHECK and DEFAULT are possible for domains")
	}
	return b.bindExprs(r, sh)
}

func checkIndex(r *catalog.Relation, name string) int {
	return slices.IndexFunc(r.Checks, func(k catalog.Check) bool { return k.Name == name })
}

// checkDomain validates the definition of a domain.
func (b *binder) checkDomain(r *catalog.Relation) error {
	at := b.raw.Offset
	if len(DefaultSequences(r.Columns[0])) > 0 {
		return b.unsupported(at, "a sequence in the default of a domain is",
			"Give the default to the column.")
	}
	for _, k := range r.Checks {
		if expr.ReadsRole(b.storedExpr(k.Expr)) {
			return b.unsupported(at, "a domain whose constraint depends on the caller is",
				"Use a CHECK constraint of the table, or a policy.")
		}
	}
	return b.checkDefinition(r, at)
}

// alterDomain binds ALTER DOMAIN, except for renaming and moving.
func (b *binder) alterDomain(s *ast.AlterDomainStmt) (statement.Statement, error) {
	old, r, err := b.typeToAlter(s.TypeName, catalog.Domain)
	if err != nil {
		return nil, err
	}
	r.SQL += "; " + b.raw.Canonical
	st, at := &statement.Alter{What: "ALTER DOMAIN", Relation: r}, checkIndex(r, s.Name)
	switch k, _ := s.Def.(*ast.Constraint); {
	case s.Subtype == 'T' && parse.IsNil(s.Def):
		r.Columns[0].Default = nil
	case s.Subtype == 'T':
		r.Columns[0].Default, err = b.alteredDefault(s.Def, r.Columns[0])
	case s.Subtype == 'N', s.Subtype == 'O':
		r.Columns[0].NotNull = s.Subtype == 'O'
	case s.Subtype == 'C':
		if err = b.domainConstraint(r, k); k.SkipValidation {
			b.notice("00000", "NOT VALID has no effect on a domain: existing rows are validated now",
				"If some of them violate the constraint, correct them first.")
		}
	case at < 0 && s.MissingOk:
		b.notice("00000", b.noDomainConstraint(r, s.Name).Message+", skipping", "")
		return &statement.Alter{What: st.What}, nil
	case at < 0:
		err = b.noDomainConstraint(r, s.Name)
	case s.Subtype == 'X':
		r.Checks = slices.Delete(r.Checks, at, at+1)
		r.Comments = r.Comments.With(catalog.Comment{On: catalog.OnConstraint, Name: s.Name})
	}
	if err = cmp.Or(err, b.checkDomain(r)); err != nil {
		return nil, err
	}
	tightens := len(r.Checks) > len(old.Checks) || r.Columns[0].NotNull && !old.Columns[0].NotNull
	if len(r.Checks) != len(old.Checks) || r.Columns[0].NotNull != old.Columns[0].NotNull {
		if err := b.checkNoCasts(old); err != nil {
			return nil, err
		}
	}
	return st, b.followDomain(st, tightens, false)
}

func (b *binder) noDomainConstraint(r *catalog.Relation, name string) *parse.Error {
	return b.errorf(b.raw.Offset, stateNoObject, "constraint %q of domain %q does not exist", name,
		r.Name)
}

// renameDomainConstraint binds ALTER DOMAIN ... RENAME CONSTRAINT.
func (b *binder) renameDomainConstraint(s *ast.RenameStmt) (statement.Statement, error) {
	list, _ := s.Object.(*ast.NodeList)
	_, r, err := b.typeToAlter(list, catalog.Domain)
	if err != nil {
		return nil, err
	}
	if checkIndex(r, s.Subname) < 0 {
		return nil, b.noDomainConstraint(r, s.Subname)
	}
	if err := (&alteration{b: b, next: r, at: b.raw.Offset}).renameConstraint(s); err != nil {
		return nil, err
	}
	st := &statement.Alter{What: "ALTER DOMAIN", Relation: r}
	return st, b.followDomain(st, false, true)
}

// holders returns the ids of a domain and of the types and relations whose values can contain it.
func (b *binder) holders(domain uint32) (ids []uint32) {
	within := map[uint32][]uint32{}
	for _, r := range slices.Concat(b.catalog.All(), b.catalog.Types()) {
		b.PaySearch(1 + len(r.Columns))
		for _, id := range (catalog.Object{Relation: r}).Types() {
			within[id] = append(within[id], r.ID)
		}
	}
	seen := map[uint32]bool{}
	for queue := []uint32{domain}; len(queue) > 0; queue = queue[1:] {
		if id := queue[0]; !seen[id] {
			seen[id], ids, queue = true, append(ids, id), append(queue, within[id]...)
		}
	}
	slices.Sort(ids)
	return ids
}

// checkNoCasts refuses to change the constraints of a domain while stored code has a copy of them.
func (b *binder) checkNoCasts(domain *catalog.Relation) error {
	user, holders := "", b.holders(domain.ID)
	casts := func(code []byte) bool {
		b.PaySearch(len(code) * len(holders))
		return substr.ContainsBytes(code, []byte(library.Checked)) &&
			slices.ContainsFunc(holders, func(id uint32) bool { return mayName(code, id) })
	}
	names := func(o catalog.Options) bool {
		b.payOptions(o, 1)
		list, _ := o.Bindings()
		return slices.ContainsFunc(list, func(o catalog.Binding) bool {
			_, holds := slices.BinarySearch(holders, o.ID)
			return holds && o.Class == catalog.ClassType
		})
	}
	for _, r := range slices.Concat(b.catalog.All(), b.catalog.Types(), b.catalog.Successors()) {
		if names(r.Options) || casts(r.Plan) || slices.ContainsFunc(storedExprs(r), casts) {
			user = b.dependent(r)
		}
	}
	for _, f := range b.catalog.Functions("") {
		late := len(f.Body) == 0 && b.rules.Supports(feature.LateComputations)
		if len(f.Body) > 0 && (names(f.Options) || casts(f.Body)) ||
			late && names(f.Options) && b.isCompiledInto(f) {
			user = "function " + f.Name
		}
	}
	if user == "" {
		return nil
	}
	return b.unsupported(b.raw.Offset,
		"changing the constraints of a domain that "+user+" casts to is",
		"Drop that, alter the domain, and create it again.")
}

// MayCastTo returns those of the types that the stored expressions of a relation may name, and the
// number of bytes that it has searched.
func MayCastTo(r *catalog.Relation, types []*catalog.Relation) (ids []uint32, searched int) {
	for _, code := range storedExprs(r) {
		for _, t := range types {
			if searched += len(code); t.IsEnum() && mayMention(code, t) || mayName(code, t.ID) {
				ids = append(ids, t.ID)
			}
		}
	}
	return ids, searched
}

// mayName reports whether encoded expressions may have the row type with an id, or a cast to the
// domain with it.
func mayName(code []byte, id uint32) bool {
	return substr.ContainsBytes(code, []byte(value.RowTag(id))) ||
		substr.ContainsBytes(code, []byte(library.Checked)) &&
			(substr.ContainsBytes(code, expr.AppendExpr(nil, domainConst(int64(id)))) ||
				substr.ContainsBytes(code, expr.AppendExpr(nil, domainConst(-int64(id)))))
}

// followDomain sets st.Followers to the tables and streams whose defaults or hidden checks change
// with a domain. If only a name changes, those of other owners keep the old one in their messages.
func (b *binder) followDomain(st *statement.Alter, validate, renames bool) error {
	holders, before := b.holders(st.Relation.ID), b.catalog
	defer func() { b.catalog = before }()
	b.Pay(before.Len())
	b.catalog = before.Clone()
	if _, err := b.catalog.Change(st.Relation); err != nil {
		return b.positioned(b.raw.Offset, err)
	}
	for _, id := range holders {
		old := before.ByID(id)
		if old.Kind != catalog.Table && old.Kind != catalog.Stream ||
			renames && old.Owner != st.Relation.Owner {
			continue
		}
		b.Times(4, func() { b.payDefinition(old) })
		next := *old
		next.Columns = slices.Clone(old.Columns)
		if err := b.applyDomains(&next); err != nil {
			return err
		}
		switch {
		case slices.Equal(catalog.AppendDefinition(nil, old), catalog.AppendDefinition(nil, &next)):
			continue
		case catalog.IsTemporary(id):
			return b.unsupported(b.raw.Offset, "altering a domain that a temporary table uses is",
				"Alter it in a session without such a table.")
		case validate && old.Kind == catalog.Stream:
			return b.unsupported(b.raw.Offset, "adding a constraint to a domain that "+b.dependent(old)+
				" uses is", "Its existing rows cannot be validated. Add a CHECK constraint to the stream.")
		}
		next.Version++
		c := &alteration{b: b, old: old, next: &next}
		st.Followers = append(st.Followers,
			&statement.Alter{Relation: &next, Verify: validate, KeptChecks: c.keptChecks()})
	}
	return nil
}

// commentOnType binds COMMENT ON TYPE, DOMAIN, and CONSTRAINT ... ON DOMAIN.
func (b *binder) commentOnType(s *ast.CommentStmt) (statement.Statement, error) {
	object, kind, c := s.Object, catalog.Domain, catalog.Comment{Text: s.Comment}
	switch s.Objtype {
	case ast.OBJECT_TYPE:
		kind = ""
	case ast.OBJECT_DOMCONSTRAINT:
		list := object.(*ast.NodeList)
		object, c.On, c.Name = list.Items[0], catalog.OnConstraint, LastPart(list)
	}
	r, _, err := b.typeToAlter(object.(*ast.TypeName).Names, kind)
	if err != nil {
		return nil, err
	}
	if c.On == catalog.OnConstraint && checkIndex(r, c.Name) < 0 {
		return nil, b.noDomainConstraint(r, c.Name)
	}
	return commentOn(r, c), nil
}

// cascadeTypes extends DROP TYPE or DROP DOMAIN to the domains over the types in drop, and to the
// views and functions that name any of them. It does not drop columns.
func (b *binder) cascadeTypes(st *statement.Drop, drop map[uint32]*catalog.Relation) (err error) {
	var cascaded []string
	add := func(r *catalog.Relation) {
		if drop[r.ID] == nil {
			drop[r.ID], cascaded = r, append(cascaded, b.dependent(r))
		}
	}
	for _, r := range b.catalog.Types() { // a domain has a greater id than its base type
		if r.IsDomain() && (drop[r.Columns[0].Domain] != nil || drop[r.Type().RowID()] != nil) {
			add(r)
		}
		if drop[r.ID] != nil {
			for _, user := range b.catalog.Users(r.ID) {
				add(user)
			}
		}
	}
	b.cascadeNotice(cascaded)
	st.Functions, err = b.dropReaders(drop)
	return err
}

// namesDropped reports whether the signature or the body of a function names a domain or row type
// that is being dropped.
func (b *binder) namesDropped(f *catalog.Function, dropped func(id uint32) bool) bool {
	b.payOptions(f.Options, 1)
	return slices.ContainsFunc(catalog.Object{Function: f}.Types(), dropped)
}

// dropOtherTypes adds the composite types and domains in drop to a DROP statement.
func (b *binder) dropOtherTypes(
	st *statement.Drop, drop map[uint32]*catalog.Relation, cascade bool,
) error {
	if cascade {
		if err := b.cascadeTypes(st, drop); err != nil {
			return err
		}
	}
	all, _ := b.catalog.InOrder()
	for _, r := range slices.Backward(all) {
		if drop[r.ID] == nil {
			continue
		}
		if st.Relations = append(st.Relations, r.ID); r.Kind == catalog.Enum {
			if err := b.checkEnumUnused(r, drop, st.Functions); err != nil {
				return err
			}
		}
	}
	return nil
}

// TypesNamed returns the ids of the types that the columns, defaults and checks of r may have.
func TypesNamed(cat *catalog.Catalog, r *catalog.Relation) (ids []uint32) {
	for _, t := range cat.Types() {
		names := func(code []byte) bool { return mayName(code, t.ID) }
		if t != r && (t.IsEnum() && MayHoldEnum(r, t) || slices.ContainsFunc(storedExprs(r), names)) {
			ids = append(ids, t.ID)
		}
	}
	return ids
}
