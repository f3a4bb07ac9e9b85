package pgcatalog

import (
	"slices"
	"strings"

	"weir/app/sysunits"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/value"
)

// otherRights returns the functions that report privileges on schemas, the database, sequences and
// the objects that every role may use.
func (t *tables) otherRights() (out []*catalog.Function) {
	// rights returns those of a role on an object, as asksFor takes them. Objects are identified by
	// the texts of their OIDs and by their names.
	add := func(object string, rights func(role, object expr.Expr) expr.Expr) {
		name := "has_" + object + "_privilege"
		if !t.mentions(name) {
			return
		}
		for _, first := range [][]value.Kind{nil, {text}, {number}} {
			role, at := textOf(t.Role), len(first)
			if at > 0 {
				role = t.roleArgument(0, first[0])
			}
			for _, kind := range []value.Kind{text, number} {
				have := rights(role, argument(at, kind))
				if kind == text {
					have = orUnknown(have, object, argument(at, text))
				}
				out = append(out, function(name, &expr.Case{
					Whens: []expr.Expr{call("is_null", have)}, Thens: []expr.Expr{null(truth)},
					Else: asksFor(privilegeArgument(at+1), have), T: value.Of(truth),
				}, slices.Concat(first, []value.Kind{kind, text})...))
			}
		}
	}
	always := func(rights string) func(_, _ expr.Expr) expr.Expr {
		return func(_, _ expr.Expr) expr.Expr { return textOf(rights) }
	}
	add("type", always("USAGE"))
	add("language", always("USAGE"))
	add("parameter", always("SET"))
	add("tablespace", always("CREATE"))
	add("database", t.databaseRights)
	add("schema", t.schemaRights)
	add("sequence", t.sequenceRights)
	return out
}

func (t *tables) databaseRights(role, _ expr.Expr) expr.Expr {
	const open = "CONNECT|TEMP|TEMPORARY"
	byRole := map[string]string{}
	for _, m := range t.members() {
		if m.Creates {
			byRole[m.Name] = open + "|CREATE"
		}
	}
	return either(lookup(byRole, role), textOf(open))
}

// schemaRights follows MayDefine and MayCreate of package app/schema.
func (t *tables) schemaRights(role, schema expr.Expr) expr.Expr {
	all, grants, orgs := t.members(), t.grants(), map[string]string{}
	several := 0
	for _, m := range all {
		if orgs[m.Name] = m.Org; m.Org == m.Name {
			several++
		}
	}
	usage, byRole := map[string]string{}, map[string]string{}
	for _, n := range t.namespaces() {
		usage[n["nspname"].(string)], usage[digitsOf(n["oid"].(int))] = "USAGE", "USAGE"
	}
	schemas, unit := t.userSchemas(), t.authUnit()
	public := schemas[0]
	for _, m := range all {
		granted := func(s *catalog.Schema) bool {
			return slices.ContainsFunc(grants[s.ID], func(g Grant) bool {
				return slices.Contains(g.Rights, "CREATE") &&
					(g.Role == "" || g.Role == m.Name || g.Role == m.Org || slices.Contains(m.Groups, g.Role))
			})
		}
		defines := m.Creates || slices.ContainsFunc(schemas, granted)
		for _, s := range schemas {
			rights := "USAGE"
			if unit != nil && slices.ContainsFunc(grants[s.ID], func(g Grant) bool { return g.Revoked }) {
				if may, _ := sysunits.MayUseSchema(unit, t.Catalog(), s.ID, m.Name); !may {
					rights = "NONE"
				}
			}
			if defines && (granted(s) || s.Owner == m.Name || orgs[s.Owner] == m.Name ||
				m.Creates && (s == public && several <= 1 || s != public && s.Owner == m.Org)) {
				rights += "|CREATE"
			}
			for _, key := range []string{s.Name, digitsOf(schemaID(s.ID))} {
				if list := grants[s.ID]; len(list) > 0 && list[0].Role == "" { // revoked from PUBLIC
					usage[key] = "NONE"
				}
				if rights != usage[key] {
					byRole[m.Name+keySeparator+key] = rights
				}
			}
		}
	}
	return either(lookup(byRole, keyOf(role, schema)), lookup(usage, schema))
}

func (t *tables) sequenceRights(role, sequence expr.Expr) expr.Expr {
	if at := sequence.(expr.Column).Index; sequence.Type().Kind == text {
		sequence = expr.Remap(t.relationID(), func(int) int { return at })
	}
	whole, _ := t.rightsByKey()
	open := map[string]string{}
	t.eachSequence(func(r *catalog.Relation, _ *catalog.Sequence) {
		id := digitsOf(int(r.ID))
		open[id] = strings.TrimSuffix("NONE|"+whole[keySeparator+id], "|")
	})
	own := either(call("||", textOf("|"), lookup(whole, keyOf(role, sequence))), textOf(""))
	return call("||", lookup(open, sequence), own)
}
