package migrate

import (
	"context"
	"fmt"
	"slices"

	"weir/app"
	"weir/app/auth"
	"weir/app/members"
	"weir/app/sysunits"
	"weir/app/units"
	"weir/client/api"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/sql"
	"weir/stream/sql/parse"
	"weir/stream/value"
)

// Migrator serves one request on a fork of its own.
type Migrator struct {
	Fork *app.Fork
	// Role applies a plan, unless the request names another.
	Role string
	// Member is set if the caller is an organisation or a node's operator, which have all blocks.
	Member bool
	// MayRead returns an error unless the caller can read all rows of a relation of the real state.
	MayRead func(relation uint32) error
	// BindOwn binds a query on the real state under the caller's policies, and checks its privileges.
	BindOwn func(query string) (plan.Node, error)
	// Query evaluates a plan. Its rows count towards the request's memory until free is called.
	Query func(context.Context, *app.Snapshot, plan.Node) (rows [][]value.Datum, free func(), _ error)
	// Charge reports all other memory that the request holds.
	Charge func(bytes int64) error

	today *app.Snapshot // the real state when the fork was made
}

// Definitions describes the given schemas of a snapshot, or all of them.
func Definitions(s *app.Snapshot, schemas []string) (*api.Definitions, error) {
	for _, name := range schemas {
		if _, ok := s.Catalog.SchemaNamed(name); !ok {
			return nil, &api.Error{SQLState: "3F000", Message: fmt.Sprintf("schema %q does not exist", name)}
		}
	}
	if schemas == nil {
		schemas = schemaNames(s.Catalog)
	}
	d, sole := readDefinitions(s.Catalog, s.Reader), soleOwner(s)
	d.withModules = true
	out := &api.Definitions{Height: s.Height(), Objects: []api.Definition{}}
	for _, o := range d.model(schemas).objects {
		out.Objects = append(out.Objects, api.Definition{
			Schema: o.schema, Name: o.bare, Kind: o.kind, SQL: o.sql(sole),
		})
	}
	for _, f := range s.Catalog.Functions("") {
		if f.IsModel() && slices.Contains(schemas, s.Catalog.SchemaName(f.Schema)) {
			out.Omitted = append(out.Omitted, "model "+nameOf(s.Catalog, catalog.Object{Function: f}))
		}
	}
	return out, nil
}

// soleOwner returns the organisation of a network that has only one, and otherwise "".
func soleOwner(s *app.Snapshot) string {
	orgs := slices.DeleteFunc(app.Roles(s), func(r app.Role) bool { return r.Org != r.Name })
	if len(orgs) != 1 {
		return ""
	}
	return orgs[0].Name
}

// Plan plans an application, and changes nothing on the fork.
func (m *Migrator) Plan(ctx context.Context, a *api.Application) (*api.Plan, error) {
	m.today = m.Fork.Snapshot()
	p, err := m.plan(ctx, a)
	if err != nil {
		return nil, err
	}
	defer p.block.Abort()
	return p.result(), nil
}

// readable is MayRead for any object of the fork. What the change has created has no rows but those
// that the caller can read.
func (m *Migrator) readable(id uint32) bool {
	o := m.today.Catalog.Object(id)
	data := o.Relation != nil && o.Relation.Kind != catalog.Enum ||
		o.Function != nil && o.Function.IsModel()
	return !data || m.MayRead(id) == nil
}

// mayScan reports whether the next transaction on the fork may scan an object. A view reveals more
// of its inputs to one who has changed some of them, so that needs all of them after the first.
func (m *Migrator) mayScan(id uint32) bool {
	if s := m.Fork.Snapshot(); s != m.today {
		return hiddenBelow(s.Catalog, id, true, m.readable) == 0
	}
	return m.readable(id)
}

// hiddenBelow returns an object that is not readable among one and those that reading it scans, or
// 0. With materialized, that includes the inputs of materialized views.
func hiddenBelow(
	cat *catalog.Catalog, id uint32, materialized bool, readable func(uint32) bool,
) uint32 {
	seen := map[uint32]bool{}
	for queue := []uint32{id}; len(queue) > 0; queue = queue[1:] {
		o := cat.Object(queue[0])
		if seen[queue[0]] || !o.Exists() {
			continue
		}
		if seen[queue[0]] = true; !readable(queue[0]) {
			return queue[0]
		}
		if r := o.Relation; r == nil || r.Kind == catalog.PlainView || o.Derived() ||
			materialized && r.Kind == catalog.View {
			queue = append(queue, o.Reads()...)
		}
	}
	return 0
}

// query evaluates a query without regard to privileges.
func (m *Migrator) query(ctx context.Context, s *app.Snapshot, text string) (
	rows [][]value.Datum, free func(), _ error,
) {
	q, err := m.bind(s.Catalog, text)
	if err != nil {
		return nil, nil, err
	}
	return m.Query(ctx, s, q)
}

func (m *Migrator) bind(cat *catalog.Catalog, query string) (plan.Node, error) {
	return bindQuery(cat, query, sql.Options{Rules: m.Fork.Snapshot().Rules(), Role: m.Role})
}

// BindAs returns the plan of a query under the policies for a role and its subject.
func BindAs(s *app.Snapshot, policies sql.RowSecurity, role, subject, query string) (
	plan.Node, error,
) {
	return bindQuery(s.Catalog, query, sql.Options{
		Rules: s.Rules(), Role: role, RowSecurity: policies, Caller: &expr.Caller{Subject: subject},
	})
}

func bindQuery(cat *catalog.Catalog, query string, o sql.Options) (plan.Node, error) {
	raws, err := sql.Parse(query)
	if err != nil {
		return nil, err
	}
	st, err := sql.Bind(raws[0], cat, o)
	if err != nil {
		return nil, err
	}
	return st.(*sql.Select).Plan, nil
}

// recordedRenames returns the renames in weir_definitions, the newest first.
func (m *Migrator) recordedRenames(ctx context.Context, s *app.Snapshot) (list []rename, _ error) {
	if s.Catalog.Lookup(members.Definitions.Name) == nil {
		return nil, nil
	}
	rows, free, err := m.query(ctx, s, "SELECT object, schema, text FROM weir_definitions "+
		"WHERE change IN ('alter', 'replace') AND "+
		"(text ILIKE '%rename%' OR text ILIKE '%schema%') ORDER BY height DESC, step DESC")
	if err != nil {
		return nil, err
	}
	defer free()
	for _, row := range rows {
		// The text of a table or an enum has all its statements, the newest last.
		texts, rest, _ := parse.Split(row[2].S + ";")
		if len(texts) == 0 || rest != "" {
			continue
		}
		if r, ok := parseRename(texts[len(texts)-1], row[1].S); ok {
			r.object = uint32(row[0].I)
			list = append(list, r)
		}
	}
	return list, nil
}

// plan binds the folder, and finds the statements of the first transaction. The caller must end the
// planner's block.
func (m *Migrator) plan(ctx context.Context, a *api.Application) (*planner, error) {
	s, role := m.Fork.Snapshot(), a.Role
	if role == "" {
		role = m.Role
	}
	roles := s.Reader(units.KindAuth)
	if _, err := auth.LoadInfo(roles, role); err != nil {
		return nil, err
	}
	path, err := sysunits.Path(s.Catalog, roles, role, nil)
	if err != nil {
		return nil, err
	}
	f := &folder{role: role, path: path}
	f.options = sql.Options{
		Rules: s.Rules(), LoadModules: m.Member && s.Params().Wasm != 0, CheckBodies: true,
	}
	now := readDefinitions(s.Catalog, s.Reader)
	if f, err = bindFolder(ctx, a.Files, now, f); err != nil {
		return nil, err
	}
	if f.schemas == nil {
		return nil, &api.Error{SQLState: "22023", Message: "the files define nothing"}
	}
	g := &goal{folder: f, schemas: f.schemas, snapshot: s}
	if len(a.Schemas) > 0 {
		g.schemas = slices.Compact(slices.Sorted(slices.Values(a.Schemas)))
	}
	// A schema that the folder does not mention is to be empty.
	g.desired = f.model(slices.DeleteFunc(slices.Clone(g.schemas), func(name string) bool {
		return !slices.Contains(f.schemas, name)
	}))
	g.initial = now.model(g.schemas)
	if g.stated, err = parseRenames(a.Renames, f.homeSchema(), s.Rules().Database()); err != nil {
		return nil, err
	}
	if g.recorded, err = m.recordedRenames(ctx, s); err != nil {
		return nil, err
	}
	return g.plan(ctx, m.Fork, m.mayScan)
}
