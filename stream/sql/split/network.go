package split

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"weir/stream/catalog"
	"weir/stream/plan"
	"weir/stream/sql"
	"weir/stream/value"
)

// network is a script under construction, and the catalog that it produces.
type network struct {
	cat       *catalog.Catalog
	script    []string
	unordered bool // bind without implicit row orders
}

func (n *network) bind(text string) (sql.Statement, error) {
	raws, err := sql.Parse(text)
	if err != nil {
		return nil, err
	}
	return sql.Bind(raws[0], n.cat, sql.Options{Role: "weir", Unordered: n.unordered})
}

// add appends a statement to the script. It returns the relation that it creates, if any.
func (n *network) add(text string) (r *catalog.Relation, err error) {
	st, err := n.bind(text)
	if err != nil {
		return nil, err
	}
	switch st := st.(type) {
	case *sql.CreateEnum:
		err = n.cat.NumberType(st.Relation)
	case *sql.CreateFunction:
		n.cat.CreateFunction(st.Function)
	case *sql.CreateSchema:
		if !st.Exists {
			err = n.cat.CreateSchema(&catalog.Schema{Name: st.Name, Owner: "weir"})
		}
	}
	if r = created(st); r != nil && err == nil {
		if r.Seeding() { // a new table has no rows to seed its history with
			r.SetHistorySince(0)
		}
		_, err = n.cat.Create(r)
	}
	if err == nil {
		n.script = append(n.script, text)
	}
	return r, err
}

func created(st sql.Statement) *catalog.Relation {
	switch st := st.(type) {
	case *sql.CreateStream:
		return st.Relation
	case *sql.CreateTable:
		return st.Relation
	case *sql.CreateView:
		return st.Relation
	case *sql.CreatePlainView:
		return st.Relation
	case *sql.CreateEnum:
		return st.Relation
	case *sql.CreateSequence:
		return st.Relation
	}
	return nil
}

// plan binds a query, as that of a materialized view if possible.
func (n *network) plan(query string) (plan.Node, error) {
	st, err := n.bind(`CREATE MATERIALIZED VIEW "split probe" AS ` + query)
	if err == nil {
		return st.(*sql.CreateView).Plan, nil
	}
	st, _ = n.bind(query)
	if st, ok := st.(*sql.Select); ok && st != nil {
		return st.Plan, nil
	}
	return nil, err
}

// qualified returns a name in the schema of r, as SQL.
func (n *network) qualified(r *catalog.Relation, name string) string {
	if r.Schema == catalog.Public {
		return quote(name)
	}
	return quote(n.cat.SchemaName(r.Schema)) + "." + quote(name)
}

func (n *network) typeName(t value.Type) string {
	if t.Kind == value.Array {
		return n.typeName(t.ElemType()) + "[]"
	}
	if r := n.cat.ByID(t.RowID()); r != nil {
		return n.qualified(r, r.Name)
	}
	if t.EnumNumber() > 0 {
		enum := n.cat.TypeNumbered(t.EnumNumber())
		return n.qualified(enum, enum.Name)
	}
	return t.String()
}

func visible(r *catalog.Relation) []catalog.Column {
	return slices.DeleteFunc(slices.Clone(r.Columns), func(c catalog.Column) bool { return c.Hidden })
}

func columnNames(r *catalog.Relation) (names []string) {
	for _, c := range visible(r) {
		names = append(names, c.Name)
	}
	return names
}

func quoted(names []string) (out []string) {
	for _, name := range names {
		out = append(out, quote(name))
	}
	return out
}

// unique returns base, with a number appended if the name is taken.
func unique(base string, taken func(string) bool) string {
	const longest = 46 // leaves room for a number and a suffix such as _rejected
	base = strings.ToValidUTF8(base[:min(len(base), longest)], "")
	name := base
	for i := 2; taken(name); i++ {
		name = base + "_" + strconv.Itoa(i)
	}
	return name
}

// fresh returns a name that neither the application nor an earlier call has used.
func (s *splitter) fresh(base string) string {
	name := unique(base, func(name string) bool { return s.names[name] })
	s.names[name] = true
	return name
}

// helper returns the SQL name for a new relation that serves r.
func (s *splitter) helper(r *catalog.Relation, suffix string) string {
	return s.whole.qualified(r, s.fresh(r.Name+"_"+suffix))
}

// reserved reports whether a linked relation cannot have a source column of this name.
func reserved(name string) bool {
	return name == "network" || strings.HasPrefix(name, catalog.SystemPrefix)
}

// linkable returns column names without the reserved ones.
func linkable(names []string) []string {
	out := slices.Clone(names)
	for i, name := range out {
		if reserved(name) || slices.Contains(out[:i], name) {
			out[i] = unique("source_"+name, func(n string) bool { return slices.Contains(out, n) })
		}
	}
	return out
}

// windowEnd returns the column by which a view closes windows, or "" if a linked stream cannot have
// a watermark on it.
func windowEnd(r *catalog.Relation) string {
	if !r.EmitOnClose || !r.AppendOnly || len(r.Key) == 0 || !slices.Contains(r.Frozen, r.Key[0]) {
		return ""
	}
	c := r.Columns[r.Key[0]]
	if c.Hidden || c.Type.Kind != value.Timestamp && c.Type.Kind != value.TimestampTZ {
		return ""
	}
	return c.Name
}

// link declares, on the other side, a relation with the rows that source has in from. It is a
// stream if watermark names a column, and otherwise a table.
func (s *splitter) link(from *network, source *catalog.Relation, name, watermark string) error {
	to, servers := &s.parent, s.Parts
	if from == to {
		to, servers = &s.part, []string{s.Parent}
	}
	kind, options, columns := "TABLE", "", []string{"network text"}
	for _, c := range visible(source) {
		columns = append(columns, quote(c.Name)+" "+from.typeName(c.Type))
	}
	if watermark != "" {
		kind = "STREAM"
		columns = append(columns, fmt.Sprintf("WATERMARK FOR %[1]s AS %[1]s", quote(watermark)))
		if s.WaitSeconds > 0 {
			options = fmt.Sprintf(" WITH (wait = '%d seconds')", s.WaitSeconds)
		}
	}
	// Views bind over a link as over an ordinary relation, which needs no servers in the catalog.
	_, err := to.add("CREATE " + kind + " " + name + " (\n  " + strings.Join(columns, ",\n  ") + "\n)")
	if err != nil {
		return fmt.Errorf("a link cannot carry its columns: %w", err)
	}
	exported := from.qualified(source, source.Name)
	to.script[len(to.script)-1] += " FROM NETWORK " + commas(quoted(servers)) + " VIEW " + exported +
		options
	if from == &s.part {
		s.result.PartExports = append(s.result.PartExports, exported)
	} else {
		s.result.ParentExports = append(s.result.ParentExports, exported)
	}
	return nil
}

// mirror gives to a view with the name and the rows that r has in from.
func (s *splitter) mirror(from, to *network, r *catalog.Relation, watermark string) (err error) {
	name, names := s.whole.qualified(r, r.Name), columnNames(r)
	schema, _ := from.cat.SchemaNamed(s.whole.cat.SchemaName(r.Schema))
	source, carried := from.cat.Named(catalog.Name{Schema: schema, Name: r.Name}), linkable(names)
	if r.Kind == catalog.PlainView || !slices.Equal(names, carried) {
		watermark = ""
		source, err = from.add(createView(s.helper(r, "export"), renaming(names, carried, name)))
		if err != nil {
			return err
		}
	}
	link := s.helper(r, "link")
	if err := s.link(from, source, link, watermark); err != nil {
		return err
	}
	_, err = to.add(createView(name, renaming(carried, names, link)))
	return err
}

func createView(head, query string) string {
	return "CREATE MATERIALIZED VIEW " + head + " AS" + query
}

// renaming returns a query for some columns of a relation under other names.
func renaming(columns, names []string, relation string) string {
	items := make([]string, len(names))
	for i, name := range names {
		items[i] = aliased(quote(columns[i]), name)
	}
	return selectList("", items) + clause("FROM", relation)
}

// broadcast gives the parts a copy of the reference relations that a plan reads.
func (s *splitter) broadcast(p plan.Node) error {
	var ids []uint32
	plan.Walk(p, func(n plan.Node) {
		if scan, ok := n.(*plan.Scan); ok {
			id := scan.Relation
			for _, view := range slices.Backward(scan.Through) {
				if s.placed[view.ID].location == replicated {
					id = view.ID
				}
			}
			ids = append(ids, id)
		}
	})
	for _, id := range ids {
		if s.placed[id].location != replicated || s.copied[id] {
			continue
		}
		s.copied[id] = true
		r := s.whole.cat.ByID(id)
		if err := s.mirror(&s.parent, &s.part, r, ""); err != nil {
			return err
		}
		s.note("every part receives a copy of %s", quote(r.Name))
	}
	return nil
}
