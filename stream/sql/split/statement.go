package split

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"weir/stream/catalog"
	"weir/stream/sql"
	"weir/stream/value"
)

var errRedefined = errors.New("it is defined twice: keep only the final definition")

// place adds a statement to the scripts of the networks that need it.
func (s *splitter) place(st statement) error {
	if st.Settings != nil {
		return errors.New("SET STATEMENT is not supported: use SET TIME ZONE before the statement")
	}
	switch bound := st.bound.(type) {
	case *sql.CreateStream, *sql.CreateTable, *sql.CreateView, *sql.CreatePlainView:
		return s.relation(st)
	case *sql.Begin, *sql.Commit:
		return nil
	case *sql.CreateFunction:
		if bound.Replaces != 0 {
			return errRedefined
		}
		if err := portable(st.tokens); err != nil {
			return err
		}
		return s.wherever(st.Text)
	case *sql.CreateEnum, *sql.CreateSchema, *sql.CreateSequence, *sql.CreateRole, *sql.GrantSchema:
		return s.wherever(st.Text)
	case *sql.Set:
		if st.tokens.has("timezone", "zone") && !st.tokens.is(1, "local") {
			return s.wherever(st.Text)
		}
	case *sql.CreateIndex:
		if bound.Index != nil && bound.Index.CoversKey {
			return s.atHome(bound.Index.Of, st.Text)
		}
		return s.wherever(st.Text)
	case *sql.Grant:
		return s.grant(bound, st.Text)
	case *sql.Insert:
		if s.placed[bound.Target].location == partitioned {
			return errors.New("every part would insert these rows: remove the statement, and write " +
				"them with a client that routes by key")
		}
		return s.atHome(bound.Target, st.Text)
	case *sql.Alter:
		if st.tokens.is(0, "create") && bound.Relation != nil { // a unique index
			return cmp.Or(s.constraints(bound.Relation), s.atHome(bound.Relation.ID, st.Text))
		}
	}
	if st.tokens.is(0, "comment") {
		return s.wherever(st.Text)
	}
	return errors.New("this kind of statement is not split: fold it into the CREATE statements, " +
		"or run it on the networks afterwards")
}

// wherever adds a statement to each side that has the objects it names.
func (s *splitter) wherever(text string) error {
	if _, err := s.whole.add(text); err != nil {
		return err
	}
	_, inPart := s.part.add(text)
	if _, err := s.parent.add(text); err != nil && inPart != nil {
		return fmt.Errorf("neither the parts nor the parent have all that it names: %w", err)
	}
	return nil
}

// atHome adds a statement to the side that owns a relation.
func (s *splitter) atHome(id uint32, text string) error {
	side := &s.parent
	if s.stored(id).location == partitioned {
		side = &s.part
	}
	_, err := side.add(text)
	return err
}

func (s *splitter) grant(g *sql.Grant, text string) error {
	if !slices.Equal(g.Privileges, []sql.Privilege{sql.PrivSelect}) && len(g.Also) == 0 &&
		g.Columns.Select == "" && !slices.Contains(g.Privileges, sql.PrivExecute) {
		return s.atHome(g.Relation, text)
	}
	if err := s.wherever(text); err != nil {
		return fmt.Errorf("%w: write one statement for each relation", err)
	}
	return nil
}

// portable refuses system columns whose values depend on how rows are divided between networks.
func portable(ts tokens) error {
	for _, name := range []string{"weir_offset", "weir_height", "weir_tx", "weir_rowid", "ctid"} {
		if ts.mentions(name) {
			return fmt.Errorf("each network numbers %s separately: use a column of your own", name)
		}
	}
	return nil
}

func (s *splitter) relation(st statement) error {
	if r := created(st.bound); r == nil || s.whole.cat.Named(r.Named()) != nil {
		return errRedefined
	}
	r, err := s.whole.add(st.Text)
	if err != nil {
		return err
	}
	s.object.Name = s.whole.qualified(r, r.Name)
	if r.Kind == catalog.Stream || r.Kind == catalog.Table {
		return s.base(r, st)
	}
	v := parseView(r, st)
	s.Collect = slices.DeleteFunc(s.Collect, func(name string) bool {
		match := name == r.Name || name == s.whole.cat.SchemaName(r.Schema)+"."+r.Name
		v.collect = v.collect || match
		return match
	})
	if err := portable(v.query); err != nil {
		return err
	}
	if s.object.Placement, err = s.view(v); err != nil {
		delete(s.placed, r.ID)
	}
	return err
}

// base places a stream or a table.
func (s *splitter) base(r *catalog.Relation, st statement) error {
	keys := s.keyColumns(r)
	key := slices.Index(keys, fullKey)
	d := distribution{partitioned, keys}
	s.object.Placement = InParts
	if key < 0 {
		s.object.Placement, d.location = InParent, central
		if s.note("it has no column %s", quote(s.By)); r.Kind == catalog.Table {
			d.location = replicated
		}
	}
	s.placed[r.ID] = d
	err := s.atHome(r.ID, st.Text)
	if err = cmp.Or(s.constraints(r), err); err != nil || key < 0 {
		return err
	}
	if st.tokens.has("serial", "smallserial", "bigserial", "identity", "nextval") {
		s.note("each part has its own sequences, so generated numbers repeat across parts")
	}
	t := r.Columns[key].Type
	if s.keyType = cmp.Or(s.keyType, t); t.Kind != s.keyType.Kind {
		return fmt.Errorf("%s is %s here, but %s in an earlier relation: give it one type",
			quote(s.By), t, s.keyType)
	}
	if t.Read() || t.Kind.Ranged() || slices.Contains([]value.Kind{
		value.Float4, value.Float8, value.Time, value.Interval, value.JSONB, value.Array, value.Record,
	}, t.Kind) {
		return fmt.Errorf("rows cannot be routed by a value of type %s: split by another column", t)
	}
	return nil
}

// constraints checks that a single network can enforce each constraint of a table.
func (s *splitter) constraints(r *catalog.Relation) error {
	d := s.placed[r.ID]
	for _, f := range r.References {
		target := s.placed[cmp.Or(f.Parent, r.ID)]
		i := slices.Index(d.project(f.Columns).keys, fullKey)
		if target.location != d.location ||
			d.location == partitioned && (i < 0 || target.key(f.To[i]) != fullKey) {
			return fmt.Errorf("foreign key %s can refer to a row in another network: include %s on "+
				"both sides, or remove it", quote(f.Name), quote(s.By))
		}
	}
	if d.location != partitioned || r.Kind != catalog.Table {
		return nil
	}
	name, columns := r.PrimaryKey()
	for _, u := range append([]catalog.Unique{{Name: name, Columns: columns}}, r.Uniques...) {
		if u.Excludes() { // rows conflict only if they agree in the columns that are compared with =
			u.Columns = []int{}
			for i, k := range u.Keys {
				if k.Expr == "" && i+1 != u.Exclusion.Overlap {
					u.Columns = append(u.Columns, k.Column)
				}
			}
		}
		if u.Name != "" && (len(u.Columns) > 0 || u.Excludes()) &&
			!slices.Contains(d.project(u.Columns).keys, fullKey) {
			return fmt.Errorf("%s would be unique only within each part: add %s to its columns",
				quote(u.Name), quote(s.By))
		}
	}
	return nil
}
