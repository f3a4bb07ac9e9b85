package pgcatalog

import "weir/stream/catalog"

// These are the entries that functions such as pg_get_indexdef return, by OID.

func (t *tables) namesOfRoles() map[string]string {
	out := map[string]string{}
	for _, r := range t.roleRows() {
		out[digitsOf(r["oid"].(int))] = r["rolname"].(string)
	}
	return out
}

// indexTexts also has each column of an index, by OID and number.
func (t *tables) indexTexts() map[string]string {
	out := map[string]string{}
	t.eachIndex(func(x index) {
		out[digitsOf(x.id)] = x.text(t.Catalog())
		for i := range x.columns {
			out[digitsOf(x.id, i+1)] = x.columnText(i)
		}
	})
	return out
}

func (t *tables) viewTexts() map[string]string {
	out := map[string]string{}
	for _, r := range t.relations() {
		if r.Kind == catalog.View || r.Kind == catalog.PlainView {
			out[digitsOf(int(r.ID))] = t.earlierQueries(r) + t.viewQuery(r)
		}
	}
	return out
}

func (t *tables) statementTexts() map[string]string {
	out := map[string]string{}
	for _, r := range t.relations() {
		out[digitsOf(int(r.ID))] = createStatement(r)
	}
	for _, f := range userFunctions(t.Catalog()) {
		out[digitsOf(int(f.ID))] = f.SQL
	}
	return out
}

// pretty precedes the key of a constraint's text with fewer parentheses.
const pretty = "pretty "

func (t *tables) constraintTexts() map[string]string {
	out, cat := map[string]string{}, t.alongPath()
	t.eachConstraint(func(c constraint) {
		id := digitsOf(c.id)
		if out[id] = c.text(cat); c.kind == "c" && !Dumping(t.Settings) { // see restore.go
			out[pretty+id] = out[id]
			out[id] = "CHECK " + enclosed(doublyParenthesised(c.check)) + c.validity()
		}
	})
	return out
}
