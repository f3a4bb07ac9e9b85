package deparse

import (
	"slices"

	"weir/stream/catalog"
	"weir/stream/plan"
)

// inferBindings reconstructs the bindings of a view that was created before protocol version 3. The
// view's plan records the schema version of each relation that it scans and the names of the
// columns that it needs. The SQL text of a table or stream includes every statement that has
// altered it.
func (v *view) inferBindings() (out []catalog.Binding) {
	scans := map[uint32][]*plan.Scan{}
	if p, err := plan.Decode(v.def.Plan); err == nil {
		plan.Walk(p, func(n plan.Node) {
			if s, ok := n.(*plan.Scan); ok {
				scans[s.Relation] = append(scans[s.Relation], s)
			}
		})
	}
	for _, s := range v.sources {
		if r := v.inferRelation(s, scans); r != nil {
			out = append(out, catalog.Binding{
				Class: catalog.ClassRelation, Schema: s.schema, Name: s.name, ID: r.ID,
				Columns: v.inferColumns(r, scans),
			})
		}
	}
	for _, id := range v.def.Uses {
		if r := v.cat.ByID(id); r != nil && r.Kind == catalog.Enum {
			out = append(out, catalog.Binding{Class: catalog.ClassType, Name: r.Name, ID: id})
		}
	}
	return append(out, v.inferCalls(v.start, v.cat)...)
}

// inferCalls binds the calls in a text, starting at token from, to the catalog's functions of the
// same name. It prefers functions in the search path.
func (t *text) inferCalls(from int, cat *catalog.Catalog) (out []catalog.Binding) {
	for _, f := range cat.Functions("") {
		for i := from; i < len(t.toks); i++ {
			if !t.names(i, f.Name) || !t.is(i+1, "(") {
				continue
			}
			b := catalog.Binding{Class: catalog.ClassFunction, Name: f.Name, ID: f.ID}
			if t.firstPart(i) < i {
				b.Schema = t.toks[i-2].Text
			}
			if b.Schema == cat.SchemaName(f.Schema) ||
				b.Schema == "" && (cat.FunctionLike(f) == f || len(cat.Functions(f.Name)) == 0) {
				out = append(out, b)
				break
			}
		}
	}
	return out
}

// inferRelation returns the relation, among those that the view uses, that the source's name most
// likely referred to.
func (v *view) inferRelation(s *source, scans map[uint32][]*plan.Scan) (best *catalog.Relation) {
	var candidates []*catalog.Relation
	for _, id := range slices.Concat(v.def.Uses, v.def.Inputs) {
		r := v.cat.ByID(id)
		if r == nil || r.Kind == catalog.Enum {
			continue
		}
		if candidates = append(candidates, r); r.Kind == catalog.OnTime || r.Kind == catalog.History {
			candidates = append(candidates, v.cat.ByID(r.Of)) // the binder substitutes r for this relation
		}
	}
	most := 0
	for _, r := range candidates {
		names, score := v.namesOf(r), 0
		switch version := v.scannedVersion(r, scans); {
		case len(names) == int(r.Version) && version > 0 && names[version-1] == s.name:
			score = 8
		case r.Name == s.name:
			score = 4
		case slices.Contains(names, s.name):
			score = 2
		default:
			continue
		}
		if s.schema == v.cat.SchemaName(r.Schema) || s.schema == "" && r.Schema == v.def.Schema {
			score++
		}
		if score > most {
			best, most = r, score
		}
	}
	if best == nil && len(candidates) == 1 && len(v.sources) == 1 {
		return candidates[0]
	}
	return best
}

// scannedVersion returns the newest schema version with which the plan scans a relation, or 0 if it
// does not scan it. Older versions come from plain views that were expanded into the plan.
func (v *view) scannedVersion(r *catalog.Relation, scans map[uint32][]*plan.Scan) (version uint32) {
	for _, d := range append(v.cat.Derived(r.ID), r) {
		for _, s := range scans[d.ID] {
			version = max(version, s.Version)
		}
	}
	return min(version, r.Version)
}

// namesOf returns the name that a relation had after each statement of its text.
func (v *view) namesOf(r *catalog.Relation) (names []string) {
	if of := v.cat.ByID(r.Of); of != nil && len(r.Name) > len(of.Name) {
		for _, name := range v.namesOf(of) {
			names = append(names, name+r.Name[len(of.Name):])
		}
		return names
	}
	t := newText(r.SQL)
	if t == nil {
		return nil
	}
	at := 1 + t.find(0, func(i int) bool {
		return t.is(i, "table") || t.is(i, "stream") || t.is(i, "source") || t.is(i, "view")
	})
	if t.is(at, "if") {
		at += len([]string{"if", "not", "exists"})
	}
	if at >= len(t.toks) {
		return nil
	}
	name := t.toks[t.lastPart(at)].Text
	for i := range t.toks {
		if t.is(i, ";") {
			names = append(names, name)
		} else if t.is(i-2, "rename") && t.is(i-1, "to") {
			name = t.toks[i].Text
		}
	}
	return append(names, name)
}

// inferColumns returns the names that a relation's columns had when the view was created. Columns
// that the plan does not use are assumed to have had their current names.
func (v *view) inferColumns(r *catalog.Relation, scans map[uint32][]*plan.Scan) (names []string) {
	version := v.scannedVersion(r, scans)
	for _, c := range r.Columns {
		if version > 0 && c.Since > version {
			break
		}
		if names = append(names, c.Name); c.Dropped() {
			names[len(names)-1] = ""
		}
	}
	list := scans[r.ID]
	for _, d := range v.cat.Derived(r.ID) {
		if d.Kind == catalog.OnTime {
			list = append(slices.Clip(list), scans[d.ID]...)
		}
	}
	for _, s := range list {
		for i, c := range s.Columns {
			if s.Version != version || c >= len(names) || names[c] == s.Fields[i].Name {
				continue
			}
			if other := slices.Index(names, s.Fields[i].Name); other >= 0 {
				names[other] = "" // that column was given the name later
			}
			names[c] = s.Fields[i].Name
		}
	}
	return names
}
