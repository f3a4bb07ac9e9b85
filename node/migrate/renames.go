package migrate

import (
	"slices"

	"weir/client/api"
	"weir/internal/sqlquote"
)

// address names an object, or one of its columns or labels.
type address struct {
	namespace, schema, name string
	class                   class // "" for the object itself
	part                    string
}

// rename is a stated rename, or SET SCHEMA.
type rename struct {
	from, to address
	object   uint32 // set if weir_definitions has recorded it
}

// parseRename reads ALTER ... RENAME or SET SCHEMA. home is the schema of an unqualified name.
func parseRename(text, home string) (r rename, ok bool) {
	t := tokenise(text)
	if !t.skip("alter") {
		return r, false
	}
	r.from.namespace = namespace(t.kind())
	t.skip("if", "exists")
	t.skip("only")
	if r.from.schema, r.from.name = t.name(home); t.skip("(") {
		for len(t) > 0 && t[0].Text != "rename" && t[0].Text != "set" {
			t.next()
		}
	}
	switch r.to = r.from; {
	case t.skip("set", "schema"):
		r.to.schema = t.next()
	case t.skip("rename", "to"):
		r.to.name = t.next()
	case t.skip("rename"):
		if r.from.class = classColumn; r.from.namespace == kindType && t.skip("value") {
			r.from.class = classLabel
		}
		t.skip("column")
		r.from.part, r.to.class = t.next(), r.from.class
		if !t.skip("to") {
			return r, false
		}
		r.to.part = t.next()
	default:
		return r, false
	}
	t.skip(";")
	return r, len(t) == 0
}

func parseRenames(file *api.SourceFile, home, database string) (list []rename, _ error) {
	if file == nil {
		return nil, nil
	}
	statements, err := parseFile(*file, home, database)
	for _, s := range statements {
		r, ok := parseRename(s.raw.Text, home)
		if !ok {
			return nil, s.located(&api.Error{
				SQLState: "0A000",
				Message:  "this file can only rename or move relations, columns, types, labels and functions",
				Hint:     "Constraints and indexes are recognised by their definitions.",
			})
		}
		if list = append(list, r); closesCycle(list) {
			return nil, s.located(&api.Error{
				SQLState: "0A000", Message: "these renames exchange names, so a plan cannot tell " +
					"whether the network has made them",
				Hint: "Run them once with weir sql, and delete them from this file.",
			})
		}
	}
	return list, err
}

// closesCycle reports whether the last of some renames completes an exchange of names: the same
// names exist as before, but for each other's objects.
func closesCycle(list []rename) bool {
	origin := map[address]address{} // the first name of each renamed object, by its present name
	for _, r := range list {
		first, renamed := origin[r.from]
		if !renamed {
			first = r.from
		}
		delete(origin, r.from)
		origin[r.to] = first
	}
	start := list[len(list)-1].to
	at := origin[start]
	for range len(origin) {
		next, taken := origin[at]
		if !taken || at == start {
			return false
		}
		if at = next; at == start {
			return true
		}
	}
	return false
}

// find returns the first object with a name, or nil.
func (m *model) find(space, schema, name string) *object {
	i := slices.IndexFunc(m.objects, func(o *object) bool {
		return o.bare == name && o.schema == schema && namespace(o.kind) == space
	})
	if i < 0 {
		return nil
	}
	return m.objects[i]
}

func (m *model) has(a address) bool {
	o := m.find(a.namespace, a.schema, a.name)
	return o != nil && (a.class == "" || o.part(a.class, a.part) != nil)
}

// nextRename returns a rename that the network has yet to make, or nil. A stated one is obsolete if
// the folder has gone back to the old name. A recorded one is undone in that case, which makes an
// earlier version of the folder a rollback.
func nextRename(stated, recorded []rename, current, desired *model) *change {
	for _, r := range stated {
		if current.has(r.from) && !current.has(r.to) && (desired.has(r.to) || !desired.has(r.from)) {
			return r.change(current)
		}
	}
	for _, r := range recorded {
		o := current.byID(r.object)
		if o == nil {
			continue
		}
		back := rename{from: r.to, to: r.from}
		if back.from.class != "" { // the object itself may have been renamed since
			back.from.schema, back.from.name = o.schema, o.bare
			back.to.schema, back.to.name = o.schema, o.bare
		}
		if current.find(back.from.namespace, back.from.schema, back.from.name) == o &&
			current.has(back.from) && !current.has(back.to) &&
			desired.has(back.to) && !desired.has(back.from) {
			return back.change(current)
		}
	}
	return nil
}

func (r rename) change(current *model) *change {
	o := current.find(r.from.namespace, r.from.schema, r.from.name)
	c := &change{object: o, sql: o.alter()}
	switch {
	case r.from.class == classLabel:
		c.sql += "RENAME VALUE " + sqlquote.Literal(r.from.part) + " TO " + sqlquote.Literal(r.to.part)
	case r.from.class == classColumn:
		c.sql += "RENAME COLUMN " + quote(r.from.part) + " TO " + quote(r.to.part)
	case r.from.schema != r.to.schema:
		c.sql += "SET SCHEMA " + quote(r.to.schema)
	default:
		c.sql += "RENAME TO " + quote(r.to.name)
	}
	return c
}
