package pgcatalog

import (
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/value"
)

// descriptions returns the rows of pg_description.
func (t *tables) descriptions() []row {
	out := []row{{
		"objoid": schemaPublic, "classoid": classSchema, "description": "standard public schema",
	}}
	for _, f := range userFunctions(t.Catalog()) {
		if text := f.Options.Get(catalog.OptionComment); text != "" {
			out = append(out, row{"objoid": int(f.ID), "classoid": classFunction, "description": text})
		}
	}
	for _, g := range t.allTriggers() {
		if g.Comment != "" {
			out = append(out, row{"objoid": g.id, "classoid": classTrigger, "description": g.Comment})
		}
	}
	out = append(out, t.typeComments()...)
	for _, r := range t.relations() {
		out = append(out, t.comments(r)...)
		for _, w := range r.Watermarks {
			if r.Comments.On(catalog.OnColumn, uint32(w.Column), "") != "" || Dumping(t.Settings) {
				continue
			}
			delay := value.NewInterval(value.IntervalValue{Micros: w.DelayMicros})
			out = append(out, row{
				"objoid": int(r.ID), "classoid": classTable, "objsubid": numbers(r, []int{w.Column})[0],
				"description": "watermark, delay " + string(value.AppendText(nil, delay)),
			})
		}
	}
	return out
}

// comments returns the rows of pg_description for COMMENT ON a relation or on its columns, indexes
// and constraints. A definition may still hold the comments of those that were dropped.
func (t *tables) comments(r *catalog.Relation) (out []row) {
	for _, c := range r.Comments {
		line := row{
			"objoid": int(r.ID), "classoid": classTable, "objsubid": 0, "description": c.Text,
		}
		switch c.On {
		case catalog.OnColumn:
			if int(c.Number) >= len(r.Columns) || r.Columns[c.Number].Hidden {
				continue
			}
			line["objsubid"] = numbers(r, []int{int(c.Number)})[0]
		case catalog.OnIndex:
			if t.Catalog().IndexByID(c.Number) == nil {
				continue
			}
			line["objoid"] = int(c.Number)
		case catalog.OnConstraint:
			if r.TakesConstraint(c.Name) {
				continue
			}
			line["classoid"] = classConstraint
			t.focusedOn([]value.Datum{value.NewInt8(int64(r.ID))}).eachConstraint(func(one constraint) {
				if one.of == r && one.name == c.Name {
					line["objoid"] = one.id
				}
			})
		}
		out = append(out, line)
	}
	return out
}

// descriptionFunctions returns obj_description and col_description.
func (t *tables) descriptionFunctions() []*catalog.Function {
	id := argument(0, number)
	byKey := func(t *tables) map[string]string { // by OID, class and column, and by OID alone
		out := map[string]string{}
		for _, d := range t.descriptions() {
			column, _ := d["objsubid"].(int)
			out[digitsOf(d["objoid"].(int), d["classoid"].(int), column)] = d["description"].(string)
			if column == 0 {
				out[digitsOf(d["objoid"].(int))] = d["description"].(string)
			}
		}
		return out
	}
	key := func(class, column expr.Expr) expr.Expr {
		join := func(a, b expr.Expr) expr.Expr { return call("||", call("||", a, textOf(":")), b) }
		return join(join(cast(argument(0, number), text), class), column)
	}
	class := map[string]string{}
	for _, r := range relations {
		class[r.Name] = digitsOf(tableOIDs[r.ID])
	}
	ofObject := t.entry(byKey, id, key(lookup(class, argument(1, text)), textOf("0")))
	ofFunction := call("->>", builtin().descriptions, cast(argument(0, number), text))
	return []*catalog.Function{
		function("obj_description", &expr.Coalesce{
			Args: []expr.Expr{t.entry(byKey, id, id), ofFunction}, T: value.Of(text),
		}, number),
		function("obj_description", &expr.Case{
			Whens: []expr.Expr{call("=", argument(1, text), textOf("pg_proc"))},
			Thens: []expr.Expr{either(ofObject, ofFunction)},
			Else:  ofObject, T: value.Of(text),
		}, number, text),
		function("obj_description", expr.Rewrite(ofObject, func(e expr.Expr) expr.Expr {
			if e == argument(0, number) {
				return t.relationID()
			}
			return e
		}), text, text),
		function("col_description", t.entry(byKey, id,
			key(textOf(digitsOf(classTable)), cast(argument(1, small), text))), number, small),
	}
}
