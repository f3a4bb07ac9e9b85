package replication

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"weir/node/pgwire"
	"weir/node/session"
	"weir/stream/catalog"
	"weir/stream/plan"
	"weir/stream/sql/parse"
)

// statement parses an SQL statement that this package handles. It returns nil for any other.
func (s *connection) statement(r *reader) (*action, error) {
	switch {
	case r.Word("create", "publication"):
		return s.createPublication(r)
	case r.Word("alter", "publication"):
		return s.alterPublication(r)
	case r.Word("drop", "publication"):
		return s.dropPublication(r)
	case r.Word("set", "transaction", "snapshot"):
		return s.setSnapshot(r)
	case r.Word("select"):
		r.Word("pg_catalog")
		r.Sign(".")
		if r.Word("pg_replication_slot_advance") {
			return s.advance(r)
		}
		if r.Word("pg_drop_replication_slot") {
			return s.dropBySelect(r)
		}
	}
	return nil, nil
}

func (s *connection) createPublication(r *reader) (*action, error) {
	p := Publication{Owner: s.role}
	var err error
	if p.Name, err = r.Name(); err != nil {
		return nil, err
	}
	var tables []string
	switch {
	case r.Word("for", "all", "tables"):
		p.All = true
	case r.Word("for", "table"):
		if tables, err = r.tables(); err != nil {
			return nil, err
		}
	case r.Word("for", "tables", "in", "schema"):
		return nil, unsupported("FOR TABLES IN SCHEMA is not supported", "Name the tables.")
	}
	set, err := r.parameters("with")
	if err != nil {
		return nil, err
	}
	set(&p)
	create := func(ctx context.Context, _ pgwire.RowWriter) error {
		if p.Relations, err = s.relations(ctx, tables); err != nil {
			return err
		}
		return s.transact(func() error { return s.Store.createPublication(p) }, p.Name)
	}
	return &action{tag: "CREATE PUBLICATION", run: create}, r.End()
}

func (s *connection) alterPublication(r *reader) (*action, error) {
	name, err := r.Name()
	if err != nil {
		return nil, err
	}
	var change func(old, named []uint32) []uint32
	switch {
	case r.Word("add", "table"):
		change = union
	case r.Word("set", "table"):
		change = func(_, named []uint32) []uint32 { return named }
	case r.Word("drop", "table"):
		change = func(old, named []uint32) []uint32 {
			return slices.DeleteFunc(slices.Clone(old), func(id uint32) bool {
				return slices.Contains(named, id)
			})
		}
	case r.Word("owner", "to"):
		owner, err := r.Name()
		if err != nil {
			return nil, err
		}
		return &action{tag: "ALTER PUBLICATION", run: func(context.Context, pgwire.RowWriter) error {
			return s.alter(name, func(p *Publication) error { return keepsOwner(p, owner) })
		}}, r.End()
	default:
		set, err := r.parameters("set")
		if err != nil {
			return nil, err
		}
		return &action{tag: "ALTER PUBLICATION", run: func(context.Context, pgwire.RowWriter) error {
			return s.alter(name, func(p *Publication) error { set(p); return nil })
		}}, r.End()
	}
	tables, err := r.tables()
	if err != nil {
		return nil, err
	}
	return &action{tag: "ALTER PUBLICATION", run: func(ctx context.Context, _ pgwire.RowWriter) error {
		named, err := s.relations(ctx, tables)
		if err != nil {
			return err
		}
		return s.alter(name, func(p *Publication) error {
			if p.All {
				return &pgwire.Error{
					SQLState: "55000", Message: fmt.Sprintf("publication %q is defined as FOR ALL TABLES", name),
					Detail: "Tables cannot be added to or dropped from FOR ALL TABLES publications.",
				}
			}
			p.Relations = change(p.Relations, named)
			return nil
		})
	}}, r.End()
}

func (s *connection) alter(name string, change func(*Publication) error) error {
	return s.transact(func() error { return s.Store.alterPublication(name, s.role, change) }, name)
}

// keepsOwner accepts the OWNER TO that a dump has for each publication.
func keepsOwner(p *Publication, owner string) error {
	if owner == p.Owner {
		return nil
	}
	return unsupported("changing the owner of a publication is not supported",
		"Create it as the role that is to own it, or restore with --no-owner.")
}

func union(a, b []uint32) []uint32 {
	all := slices.Concat(a, b)
	slices.Sort(all)
	return slices.Compact(all)
}

func (s *connection) dropPublication(r *reader) (*action, error) {
	missing := r.Word("if", "exists")
	var all []string
	for {
		name, err := r.Name()
		if err != nil {
			return nil, err
		}
		if all = append(all, name); !r.Sign(",") {
			break
		}
	}
	if !r.Word("cascade") {
		r.Word("restrict")
	}
	return &action{tag: "DROP PUBLICATION", run: func(context.Context, pgwire.RowWriter) error {
		return s.transact(func() error { return s.Store.dropPublications(all, s.role, missing) }, all...)
	}}, r.End()
}

// tables parses a list of relations, and returns their names as written.
func (r *reader) tables() (out []string, err error) {
	for {
		r.Word("table")
		r.Word("only")
		name, err := r.QualifiedName()
		if err != nil {
			return nil, err
		}
		out = append(out, name)
		r.Sign("*")
		if r.Sign("(") || r.Word("where") {
			return nil, unsupported("row filters and column lists are not supported in publications",
				"Publish a materialized view of the rows and columns that you want.")
		}
		if !r.Sign(",") {
			return out, nil
		}
	}
}

// parameters parses the parameters of a publication if the keyword word comes next, and returns a
// function that applies them.
func (r *reader) parameters(word string) (set func(*Publication), err error) {
	set = func(*Publication) {}
	if !r.Word(word) {
		return set, nil
	}
	err = r.options(func(name, value string) error {
		switch name {
		case "publish":
			value = strings.ToLower(value)
			set = func(p *Publication) { p.NoTruncate = !strings.Contains(value, "truncate") }
			for _, op := range []string{"insert", "update", "delete"} {
				if !strings.Contains(value, op) {
					return unsupported("a publication must publish insert, update and delete",
						"Leave out the parameter publish.")
				}
			}
		case "publish_via_partition_root": // ignored: Weir has no partitions
		default:
			return &pgwire.Error{
				SQLState: "42601", Message: fmt.Sprintf("unrecognized publication parameter: %q", name),
			}
		}
		return nil
	})
	return set, err
}

// relations resolves names to relation ids, in ascending order. The session resolves each name and
// checks that its role may read the relation.
func (s *connection) relations(ctx context.Context, tables []string) (out []uint32, err error) {
	for _, name := range tables {
		p, err := s.host.Prepare(ctx, "TABLE "+name, nil)
		if err != nil {
			return nil, err
		}
		q, err := s.host.Bound(ctx, p, nil)
		if err != nil {
			return nil, err
		}
		def := namedRelation(q, name)
		if def == nil || def.Kind == catalog.PlainView || catalog.IsTemporary(def.ID) {
			return nil, &pgwire.Error{
				SQLState: "22023", Message: fmt.Sprintf("cannot add relation %s to publication", name),
				Hint: "Publish a permanent table, a stream or a materialized view.",
			}
		}
		out = append(out, def.ID)
	}
	return union(out, nil), nil
}

// namedRelation returns the relation that q, the query TABLE name, refers to. Its plan may read
// others too: the tables of a plain view or a policy, or the corrections of a stream.
func namedRelation(q *session.Query, name string) *catalog.Relation {
	toks, _ := parse.Tokens(name) // the name has been parsed before
	for _, id := range slices.Concat(q.Views, plan.Inputs(q.Plan)) {
		if def := q.State.Catalog().ByID(id); def != nil && def.Name == toks[len(toks)-1].Text {
			return def
		}
	}
	return nil
}

func (s *connection) setSnapshot(r *reader) (*action, error) {
	name, err := r.value(parse.String)
	if err != nil {
		return nil, err
	}
	height, err := parseSnapshot(name)
	if err != nil {
		return nil, err
	}
	return &action{tag: "SET", run: func(ctx context.Context, _ pgwire.RowWriter) error {
		return s.host.ReadAsOf(ctx, height)
	}}, r.End()
}

// arguments parses the n arguments of a function, which must be string literals.
func (r *reader) arguments(n int) (out []string, err error) {
	for i := range n {
		open := ","
		if i == 0 {
			open = "("
		}
		if !r.Sign(open) {
			return nil, r.Syntax()
		}
		text, ok := r.Value(parse.String)
		if !ok {
			return nil, unsupported("replication slot functions accept only string literals",
				"Write the name of the slot into the statement.")
		}
		if r.Sign("::") || r.Sign(":") {
			r.Sign(":")
			r.Word("pg_lsn")
		}
		out = append(out, text)
	}
	if !r.Sign(")") {
		return nil, r.Syntax()
	}
	return out, r.End()
}

func (s *connection) advance(r *reader) (*action, error) {
	args, err := r.arguments(2)
	if err != nil {
		return nil, err
	}
	to, err := parseLSN(args[1])
	if err != nil {
		return nil, err
	}
	return &action{
		tag: "SELECT 1", columns: columns("pg_replication_slot_advance"),
		run: func(ctx context.Context, out pgwire.RowWriter) error {
			now, err := s.host.Node.Newest(ctx, 0)
			if err != nil {
				return err
			}
			at, err := s.Store.advance(args[0], s.role, s.pid, min(to, End(now.Height())))
			if err != nil {
				return err
			}
			return out.Row(texts(fmt.Sprintf("(%s,%s)", args[0], at)))
		},
	}, nil
}

func (s *connection) dropBySelect(r *reader) (*action, error) {
	args, err := r.arguments(1)
	if err != nil {
		return nil, err
	}
	return &action{
		tag: "SELECT 1", columns: columns("pg_drop_replication_slot"),
		run: func(_ context.Context, out pgwire.RowWriter) error {
			if err := s.Store.dropSlot(args[0], s.role, s.pid); err != nil {
				return err
			}
			return out.Row(texts(""))
		},
	}, nil
}
