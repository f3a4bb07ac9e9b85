package pgcatalog

import (
	"strings"

	"weir/node/pgcatalog/deparse"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/value"
)

const (
	classTrigger = 2620
	// firstTrigger is added to the OIDs of triggers, which are also those of their constraints.
	firstTrigger = 11 << 28
)

// trigger is a trigger with its table and its OID.
type trigger struct {
	*catalog.Trigger
	of *catalog.Relation
	id int
}

func triggersOf(r *catalog.Relation) (out []trigger) {
	for i, g := range r.Triggers() {
		out = append(out, trigger{&g, r, firstTrigger + int(r.ID)*catalog.MaxTriggers + i})
	}
	return out
}

func (t *tables) allTriggers() (out []trigger) {
	for _, r := range t.relations() {
		out = append(out, triggersOf(r)...)
	}
	return out
}

// hasTriggers also holds for foreign keys. Clients look for those only where there are triggers, by
// which PostgreSQL enforces them.
func (t *tables) hasTriggers(r *catalog.Relation) bool {
	return r.HasTriggers() || len(r.References) > 0 || len(t.Catalog().ReferredBy(r.ID)) > 0
}

// triggerBits are the bits of pg_trigger.tgtype. 1 is for each row, and 2 before.
var triggerBits = map[catalog.Event]int{
	catalog.OnInsert: 4, catalog.OnDelete: 8, catalog.OnUpdate: 16, catalog.OnTruncate: 32,
}

// triggers returns the rows of pg_trigger.
func (t *tables) triggers() (out []row) {
	cat := t.alongPath()
	for _, g := range t.allTriggers() {
		bits := 0
		for _, e := range deparse.Events(g.Trigger) {
			bits |= triggerBits[e]
		}
		if g.ForEachRow {
			bits |= 1
		}
		if g.Before {
			bits |= 2
		}
		line := row{
			"oid": g.id, "tgrelid": int(g.of.ID), "tgname": g.Name, "tgfoid": int(g.Function),
			"tgtype": bits, "tgenabled": string(rune(g.Enabled)), "tgnargs": len(g.Args),
			"tgdeferrable": g.Timing != catalog.Immediate, "tgattr": numbers(g.of, g.Columns),
			"tginitdeferred": g.Timing == catalog.InitiallyDeferred,
			"tgargs":         value.Datum{Kind: value.Bytea, S: strings.Join(append(g.Args, ""), "\x00")},
			"tgqual":         orNull(deparse.Condition(g.of, g.Trigger, cat)),
			"tgoldtable":     orNull(g.OldTable), "tgnewtable": orNull(g.NewTable),
		}
		if g.Constraint {
			line["tgconstraint"] = g.id
		}
		out = append(out, line)
	}
	return out
}

// orNull returns a text for a row, in which "" is NULL.
func orNull(s string) any {
	if s == "" {
		return nil
	}
	return s
}

// triggerDependencies returns the rows of pg_depend for triggers.
func (t *tables) triggerDependencies() (out []row) {
	for _, g := range t.allTriggers() {
		out = append(out, row{
			"classid": classTrigger, "objid": g.id, "refclassid": classFunction,
			"refobjid": int(g.Function), "deptype": "n",
		}, row{
			"classid": classTrigger, "objid": g.id, "refclassid": classTable,
			"refobjid": int(g.of.ID), "deptype": "a",
		})
	}
	return out
}

// triggerFunctions returns the overloads of pg_get_triggerdef.
func (t *tables) triggerFunctions() []*catalog.Function {
	cat, texts := t.alongPath(), map[bool]map[string]string{false: {}, true: {}}
	for _, g := range t.allTriggers() {
		for pretty, byID := range texts {
			byID[digitsOf(g.id)] = deparse.Trigger(g.of, g.Trigger, cat, pretty)
		}
	}
	id := argument(0, number)
	return []*catalog.Function{
		function("pg_get_triggerdef", lookup(texts[false], id), number),
		function("pg_get_triggerdef", &expr.Case{
			Whens: []expr.Expr{argument(1, truth)}, Thens: []expr.Expr{lookup(texts[true], id)},
			Else: lookup(texts[false], id), T: value.Of(text),
		}, number, truth),
	}
}

// infoTriggers returns the rows of information_schema.triggers, which has none for TRUNCATE.
func (t *tables) infoTriggers() (out []row) {
	cat, order := t.alongPath(), map[[4]any]int{}
	for _, g := range t.allTriggers() {
		when, each := deparse.Timing(g.Trigger)
		for _, e := range deparse.Events(g.Trigger) {
			if e == catalog.OnTruncate {
				continue
			}
			peers, schema := [4]any{g.of, e, when, each}, schemaOf(cat, g.of)
			order[peers]++
			out = append(out, row{
				"trigger_catalog": t.Database, "trigger_schema": schema, "trigger_name": g.Name,
				"event_manipulation": e.String(), "event_object_catalog": t.Database,
				"event_object_schema": schema, "event_object_table": g.of.Name,
				"action_order":     order[peers],
				"action_condition": orNull(deparse.Condition(g.of, g.Trigger, cat)),
				"action_statement": deparse.Action(g.Trigger, cat), "action_orientation": each,
				"action_timing": when, "action_reference_old_table": orNull(g.OldTable),
				"action_reference_new_table": orNull(g.NewTable),
			})
		}
	}
	return out
}
