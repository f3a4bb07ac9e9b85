package migrate

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/app/auth"
	"weir/app/members"
	"weir/app/statement"
	"weir/client/api"
	"weir/node/pgcatalog/deparse"
	"weir/protocol"
	"weir/protocol/feature"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/sql"
	"weir/stream/sql/parse"
)

// source is a statement of the folder.
type source struct {
	raw    sql.Raw
	path   string
	line   int
	kind   string // of the object that it creates, or ""
	schema string // of that object, or of the one that it adds to
	name   string
	from   string // the FROM WINDOW or FROM HEIGHT clause of a view, which raw lacks
}

// located returns an error with the place of the statement that has caused it.
func (s *source) located(err error) error {
	out := &api.Error{SQLState: "42P17", Message: err.Error()}
	if e, ok := errors.AsType[*api.Error](err); ok {
		*out = *e
	} else if e, ok := errors.AsType[*sql.Error](err); ok {
		out.SQLState, out.Message, out.Hint = e.SQLState, e.Message, e.Hint
	} else if rej := statement.Refused(err); rej != nil {
		out.SQLState, out.Message, out.Hint = rej.SQLState, rej.Message, rej.Hint
	}
	out.Message = fmt.Sprintf("%s:%d: %s", s.path, s.line, out.Message)
	return out
}

// parseFile returns the statements of a file. home is the schema of unqualified names.
func parseFile(f api.SourceFile, home, database string) (list []*source, _ error) {
	texts, rest, _ := parse.Split(f.Text)
	if rest != "" {
		texts = append(texts, rest)
	}
	offset, line := 0, 1
	for _, text := range texts {
		start := offset + max(0, strings.Index(f.Text[offset:], text))
		if t := tokenise(text); len(t) > 0 { // after its comments
			start += t[0].Start
		}
		line, offset = line+strings.Count(f.Text[offset:start], "\n"), start
		s := &source{path: f.Path, line: line}
		raws, err := sql.ParseAs(s.cutClauses(text), sql.Options{Rules: protocol.Rules{}.In(database)})
		if err != nil {
			return nil, s.located(err)
		}
		for _, raw := range raws { // the syntax of Flink can stand for several
			one := *s
			t := tokenise(raw.Text)
			if one.raw = raw; t.skip("create") {
				t.skip("or", "replace")
				one.kind = t.kind()
				t.skip("if", "not", "exists")
				one.schema, one.name = t.name(home)
			}
			if one.kind == kindSchema || one.kind == kindRole {
				one.schema = one.name
			} else if one.kind == "" {
				one.schema = schemaOfTarget(tokenise(raw.Text))
			}
			list = append(list, &one)
		}
	}
	return list, nil
}

// schemaOfTarget returns the schema of the object that a statement alters, or gives an index, a
// policy or a trigger. It returns "" unless the statement names one.
func schemaOfTarget(t tokens) string {
	switch {
	case t.skip("alter") && t.kind() != "":
		t.skip("if", "exists")
	case t.skip("create"):
		for len(t) > 0 && !t.skip("on") {
			t.next()
		}
	default:
		return ""
	}
	t.skip("only")
	schema, _ := t.name("")
	return schema
}

// cutClauses removes FROM WINDOW or FROM HEIGHT from the definition of a view. It says how an
// existing view is to change, and means nothing for a new one.
func (s *source) cutClauses(text string) string {
	for t := tokenise(text); len(t) >= 5 && !t.skip("as") && !t.skip("select"); t.next() {
		if clause := t; (clause.skip("from", "window") || clause.skip("from", "height")) &&
			t[3].Text == "=" {
			s.from = " " + text[t[0].Start:t[4].End]
			return text[:t[0].Start] + text[t[4].End:]
		}
	}
	return text
}

// folder is the definitions that a folder of SQL asks for, on top of the network's other objects.
type folder struct {
	definitions
	options sql.Options
	role    string
	path    []string          // of the role
	first   uint32            // the id of the first object that the folder has defined
	schemas []string          // in which it defines anything, ascending
	from    map[uint32]string // source.from, by view
}

// bindFolder executes the statements of some files on a copy of the catalog, in any order that
// their dependencies allow. It ignores privileges, limits and rows, which only a trial can check.
func bindFolder(
	ctx context.Context, files []api.SourceFile, now *definitions, f *folder,
) (*folder, error) {
	var list, grants []*source
	for _, file := range files {
		statements, err := parseFile(file, f.homeSchema(), f.options.Rules.Database())
		if err != nil {
			return nil, err
		}
		for _, s := range statements {
			// ON ALL TABLES must see all of them.
			if t := tokenise(s.raw.Text); t.skip("grant") || t.skip("revoke") {
				grants = append(grants, s)
			} else if list = append(list, s); s.kind != "" {
				f.schemas = append(f.schemas, s.schema)
			}
		}
	}
	slices.Sort(f.schemas)
	f.schemas = slices.Compact(f.schemas)
	if err := f.begin(now); err != nil {
		return nil, err
	}
	if err := f.executeAll(ctx, calleesFirst(list)); err != nil {
		return f, err
	}
	f.grantDefaults()
	return f, f.executeAll(ctx, grants)
}

// calleesFirst moves the functions and types that a function mentions in front of it. A function
// can be defined without them, but views could then not call it.
func calleesFirst(list []*source) (out []*source) {
	byName, seen := map[string][]*source{}, map[*source]bool{}
	for _, s := range list {
		if s.kind == "function" || s.kind == kindType {
			byName[s.name] = append(byName[s.name], s)
		}
	}
	var visit func(*source)
	visit = func(s *source) {
		if seen[s] {
			return
		}
		if seen[s] = true; s.kind == "function" {
			for _, t := range tokenise(deparse.Body(s.raw.Text)) {
				for _, named := range byName[t.Text] {
					visit(named)
				}
			}
		}
		out = append(out, s)
	}
	for _, s := range list {
		visit(s)
	}
	return out
}

func (f *folder) homeSchema() string {
	if len(f.path) == 0 {
		return catalog.PublicName
	}
	return f.path[0]
}

// asideName returns the name of the schema that has the former objects of another. No real schema
// has its prefix.
func asideName(schema uint32) string { return fmt.Sprint("pg_former_", schema) }

// begin frees the names in the folder's schemas. Their objects move to schemas with reserved
// names, so that the objects of other schemas that read them stay valid.
func (f *folder) begin(now *definitions) error {
	f.definitions = definitions{
		cat: now.cat.Clone(), privileges: newPrivileges(now.privileges.rules),
		joint: maps.Clone(now.joint), servers: map[uint32][]string{}, withModules: true,
		home: f.homeSchema(),
	}
	maps.Copy(f.privileges.readers, now.privileges.readers)
	for _, name := range f.schemas {
		id, ok := f.cat.SchemaNamed(name)
		if !ok {
			continue
		}
		aside := &catalog.Schema{Name: asideName(id)}
		f.cat.AddSchema(aside)
		for _, o := range managed(f.cat, id) {
			if o.Function != nil {
				moved := *o.Function
				moved.Schema = aside.ID
				f.cat.MoveFunction(&moved)
				continue
			}
			moved := *o.Relation
			moved.Schema = aside.ID
			if _, err := f.cat.Change(&moved); err != nil {
				return err
			}
		}
	}
	f.first, f.from = f.cat.NextID(), map[uint32]string{}
	return nil
}

// missingObject has the SQLSTATEs of statements that may only have come too early.
var missingObject = []string{"42P01", "42704", "42883", "3F000", "42703", "42830"}

// executeAll retries statements until none fails, or none succeeds.
func (f *folder) executeAll(ctx context.Context, list []*source) error {
	for patient := true; len(list) > 0; {
		var left, failed []*source
		var errs []*api.Error
		pending := pendingNames(list)
		for _, s := range list {
			if ctx.Err() != nil {
				return ctx.Err()
			}
			if patient && f.misreads(s, pending) {
				left = append(left, s)
				continue
			}
			err := f.execute(s)
			if err == nil {
				patient = true
				pending[[2]string{s.schema, s.name}]--
				continue
			}
			e, _ := errors.AsType[*api.Error](s.located(err))
			if !slices.Contains(missingObject, e.SQLState) {
				return e
			}
			left, failed, errs = append(left, s), append(failed, s), append(errs, e)
		}
		if len(failed) == len(list) {
			return rootCause(failed, errs)
		}
		// If statements wait for each other, the order of the files decides.
		patient, list = len(left) < len(list), left
	}
	return nil
}

// pendingNames counts the objects that some statements create, by schema and name.
func pendingNames(list []*source) map[[2]string]int {
	pending := map[[2]string]int{}
	for _, s := range list {
		pending[[2]string{s.schema, s.name}]++
	}
	return pending
}

// misreads reports whether a statement has a name that its schema is yet to get, and that would now
// stand for an object of a later schema on its path.
func (f *folder) misreads(s *source, pending map[[2]string]int) bool {
	cat, list := f.cat.Along(f.pathOf(s)), tokenise(s.raw.Text)
	for i, t := range list {
		if t.Text == "" || t.Text == s.name || i == 0 || list[i-1].Text == "." {
			continue
		}
		if pending[[2]string{s.schema, t.Text}] > 0 &&
			(cat.Lookup(t.Text) != nil || cat.TypeNamed(t.Text) != nil || len(cat.Functions(t.Text)) > 0) {
			return true
		}
	}
	return false
}

// pathOf returns the search path of a statement. It is the same whichever role applies it.
func (f *folder) pathOf(s *source) []string {
	if id, _ := f.cat.SchemaNamed(s.schema); f.cat.SchemaByID(id) != nil {
		return []string{s.schema, f.cat.SchemaByID(id).Owner, catalog.PublicName}
	}
	return f.path
}

// rootCause returns the first error that is not about an object whose own statement has failed.
func rootCause(failed []*source, errs []*api.Error) error {
	for i, e := range errs {
		if !slices.ContainsFunc(failed, func(s *source) bool {
			return s != failed[i] && s.name != "" &&
				(strings.Contains(e.Message, s.name+`" does not`) || strings.Contains(e.Message, s.name+"("))
		}) {
			return e
		}
	}
	return errs[0]
}

func (f *folder) execute(s *source) error {
	if s.kind == kindSchema {
		return f.defineSchema(s)
	}
	if st, ok := s.raw.Tree.(*ast.CreateExtensionStmt); ok {
		return checkExtension(st.Extname)
	}
	o := f.options
	o.Role, o.Path = f.role, f.pathOf(s)
	st, err := sql.Bind(s.raw, f.cat, o)
	if err != nil {
		return err
	}
	f.cat = f.cat.Clone() // the binder's results may refer to the former
	for _, n := range st.Common().Numbered {
		if _, err := f.cat.Create(n.Sequence); err != nil {
			return err
		}
		if c := &n.Of.Columns[n.Column]; len(c.Default) == 0 {
			c.Default = expr.AppendExpr(nil, sql.NextNumber(n.Sequence.ID, c.Type))
		}
		defer func() { n.Sequence.Sequence.Table, n.Sequence.Sequence.Column = n.Of.ID, n.Column }()
	}
	if st, ok := st.(*sql.CreateView); ok && !st.Exists && !st.Replaces {
		defer func() { f.from[st.Relation.ID] = s.from }()
	}
	return f.define(st)
}

func (f *folder) defineSchema(s *source) error {
	t, owner := tokenise(s.raw.Text), ""
	for len(t) > 0 && owner == "" {
		if t.skip("authorization") {
			owner = t.next()
		}
		t.next()
	}
	id, exists := f.cat.SchemaNamed(s.name)
	if !exists {
		return f.cat.CreateSchema(&catalog.Schema{Name: s.name, Owner: cmp.Or(owner, f.role)})
	}
	if id != catalog.Public && owner != "" {
		f.cat.ReplaceSchema(&catalog.Schema{ID: id, Name: s.name, Owner: owner})
	}
	return nil
}

func (f *folder) define(stmt sql.Statement) error {
	switch st := stmt.(type) {
	case *sql.CreateStream:
		return f.create(st.Relation, st.Exists, st.Servers...)
	case *sql.CreateTable:
		err := f.create(st.Relation, st.Exists, st.Servers...)
		for _, x := range st.Indexes {
			x.Of = st.Relation.ID
			err = cmp.Or(err, f.cat.CreateIndex(x))
		}
		return err
	case *sql.CreateView:
		return f.create(st.Relation, st.Exists)
	case *sql.CreatePlainView:
		return f.create(st.Relation, false)
	case *sql.CreateSequence:
		return f.create(st.Relation, st.Exists)
	case *sql.CreateEnum:
		return cmp.Or(f.numberType(st.Relation), f.create(st.Relation, false))
	case *sql.CreateFunction:
		if st.Alters || st.Comments {
			st.Function.ID, st.Function.Owner = st.Replaces, f.cat.FunctionByID(st.Replaces).Owner
			f.cat.MoveFunction(st.Function)
			return f.defines(st.Replaces)
		}
		if st.Replaces != 0 {
			return definedTwice(st.Function.Name)
		}
		if st.Function.Owner = ""; st.Module != nil {
			f.cat.AddBlob(st.Module)
		}
		f.cat.CreateFunction(st.Function)
		return nil
	case *sql.CreateIndex:
		if st.Exists {
			return nil
		}
		return cmp.Or(f.defines(st.Index.Of), f.cat.CreateIndex(st.Index))
	case *sql.CreateRole:
		if st.Joint != nil {
			return f.defineJoint(st)
		}
	}
	return f.alter(stmt)
}

func (f *folder) alter(stmt sql.Statement) error {
	switch st := stmt.(type) {
	case *sql.Alter:
		return f.change(st.Relation)
	case *sql.AlterTable:
		return f.change(st.Relation)
	case *sql.AlterSequence:
		return f.change(st.Relation)
	case *sql.AlterOwner:
		if st.Function == 0 {
			f.cat.ReplaceSchema(&catalog.Schema{
				ID: st.Schema, Name: f.cat.SchemaName(st.Schema), Owner: st.Owner,
			})
			return nil
		}
		moved := *f.cat.FunctionByID(st.Function)
		moved.Owner = st.Owner
		f.cat.MoveFunction(&moved)
		return f.defines(st.Function)
	case *sql.Grant:
		for _, g := range append([]*sql.Grant{st}, st.Also...) {
			if g.Relation == 0 {
				continue
			}
			if err := f.defines(g.Relation); err != nil {
				return err
			}
			f.privileges.execute(f.cat.ByID(g.Relation), g)
		}
		return nil
	case *sql.GrantSchema:
		if st.Future != 0 {
			return f.alterDefaults(st)
		}
		if st.Revoke && slices.Contains(st.Privileges, sql.PrivUsage) &&
			!f.privileges.rules.Supports(feature.SchemaUsage) {
			return statement.UsageNeedsUpgrade()
		}
		for _, id := range st.Schemas {
			for _, role := range st.Roles {
				for _, p := range st.Privileges {
					f.privileges.setOnSchema(id, grant{role, privilegeNames[p], ""}, st.Revoke)
				}
			}
		}
		return nil
	}
	return &api.Error{
		SQLState: "0A000", Message: "this " + stmt.Tag() + " cannot be part of an application's folder",
		Hint: "A folder defines schemas, joint roles, relations, types, routines and triggers, with " +
			"their privileges. Run other statements with weir sql. To drop an object, delete its " +
			"definition.",
	}
}

func definedTwice(name string) error {
	return &api.Error{SQLState: "42P07", Message: fmt.Sprintf("%q is defined twice", name)}
}

// defines returns an error unless the folder has defined an object.
func (f *folder) defines(id uint32) error {
	if id >= f.first {
		return nil
	}
	return &api.Error{
		SQLState: "42809", Hint: "Change it in the folder of its own schema, or with weir sql.",
		Message: "the folder does not define " + nameOf(f.cat, f.cat.Object(id)),
	}
}

func (f *folder) create(r *catalog.Relation, exists bool, servers ...string) error {
	if exists {
		return nil
	}
	if r.ID != 0 {
		return definedTwice(r.Name)
	}
	if r.Owner = ""; r.Seeding() {
		r.SetHistorySince(0)
	}
	if _, err := f.cat.Create(r); err != nil {
		return err
	}
	f.servers[r.ID] = servers
	_, err := f.cat.Constrain(r)
	return err
}

func (f *folder) change(r *catalog.Relation) error {
	if r == nil {
		return nil
	}
	old := f.cat.ByID(r.ID)
	if err := f.defines(r.ID); err != nil {
		return err
	}
	if r.Seeding() {
		r.SetHistorySince(0)
	}
	_, err := f.cat.Change(r)
	if err == nil {
		_, err = f.cat.Constrain(r)
	}
	if err == nil && r.Versioned && !old.Versioned {
		_, err = f.cat.AddHistory(r)
	}
	return err
}

// numberType gives an enum the number of the one that it stands for, which the columns of other
// schemas may have.
func (f *folder) numberType(r *catalog.Relation) error {
	for _, t := range f.cat.Types() {
		if t.Name == r.Name && f.cat.SchemaName(t.Schema) == asideName(r.Schema) {
			former := *t
			r.Number, former.Number = t.Number, 0
			_, err := f.cat.Change(&former)
			return err
		}
	}
	return f.cat.NumberType(r)
}

func (f *folder) defineJoint(st *sql.CreateRole) error {
	share := cmp.Or(st.Joint.Share, f.joint[st.Name].Share, members.DefaultJointShare)
	f.joint[st.Name] = auth.Joint{
		Members: st.Joint.Members, Approvals: st.Joint.Approvals, Share: share,
	}
	if id, exists := f.cat.SchemaNamed(st.Name); exists {
		if id != catalog.Public {
			f.cat.ReplaceSchema(&catalog.Schema{ID: id, Name: st.Name, Owner: st.Name})
		}
		return nil
	}
	return f.cat.CreateSchema(&catalog.Schema{Name: st.Name, Owner: st.Name})
}
