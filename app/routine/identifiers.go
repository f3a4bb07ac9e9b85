package routine

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"weir/app/auth"
	"weir/app/statement"
	"weir/app/tx"
	"weir/app/units"
	"weir/app/writeset"
	"weir/internal/txt"
	"weir/stream/catalog"
	"weir/stream/cost"
	"weir/stream/fn/texts"
	bytecode "weir/stream/routine"
	"weir/stream/sql"
	"weir/stream/value"
)

// keyIndexID is added to the id of a table for that of its primary key, which is no stored index.
const keyIndexID = 1 << 32

// identifier finds an object of a type such as regclass by its name or id. It returns its name,
// which is qualified unless the search path finds it, or else its id.
func (x *executor) identifier(typ string, d value.Datum, missingOK, wantsID bool) (
	value.Datum, *tx.Reject,
) {
	if d.IsNull() {
		return d, nil
	}
	id, err := strconv.ParseInt(d.S, 10, 64)
	isID := err == nil && id >= 0 && !missingOK
	if isID && wantsID {
		return value.NewInt8(id), nil
	}
	var name string
	var rej *tx.Reject
	switch {
	case typ == "regclass":
		var found named
		if found, rej = x.findRelation(d.S, id, isID); rej == nil && found.of != nil {
			name, rej = x.nameOf(found)
			id = found.id(x.s.Catalog())
		}
	case x.s.InJointCode():
		rej = lookUpInJointCode()
	case typ == "regnamespace":
		id, name, rej = x.findSchema(d.S, id, isID)
	case isID:
		rej = tx.RejectSQL("0A000", "a routine cannot convert a number to "+typ)
	case typ == "regtype":
		id, name, rej = x.findType(d.S)
	default:
		id, name, rej = x.findRole(d.S)
	}
	switch {
	case rej != nil || name == "" && isID:
		return d, rej
	case name == "" && missingOK:
		return value.NullDatum, nil
	case name == "":
		return d, notFound(typ, d.S)
	case !wantsID:
		return value.NewText(name), nil
	case id == 0:
		return d, tx.RejectSQL("0A000", txt.Sprintf("%s has no number in a routine", name))
	}
	return value.NewInt8(id), nil
}

func notFound(typ, name string) *tx.Reject {
	state, kind := "42704", strings.TrimPrefix(typ, "reg")
	switch typ {
	case "regclass":
		state, kind = "42P01", "relation"
	case "regnamespace":
		state, kind = "3F000", "schema"
	}
	return tx.RejectSQL(state, txt.Sprintf("%s %q does not exist", kind, name))
}

// lookUpInJointCode rejects a question whose answer anybody could change by creating an object.
func lookUpInJointCode() *tx.Reject {
	rej := tx.RejectSQL("0A000", "a script or a joint routine cannot look up an object by a text")
	rej.Hint = "Use IF EXISTS or IF NOT EXISTS, or TG_RELID in a trigger."
	return rej
}

// searchPath returns the schemas in which the running code finds names.
func (x *executor) searchPath() []string {
	path := x.path
	if path == nil {
		path = []string{catalog.PublicName}
	}
	if x.private {
		path = append(slices.Clip(path), catalog.TemporaryName)
	}
	return path
}

// search calls do with the catalog along the search path, and charges for its scans and for a text.
func (x *executor) search(text string, do func(*catalog.Catalog)) *tx.Reject {
	return x.s.Planning(func(m *cost.Meter) {
		m.Pay(cost.Unit + len(text))
		do(x.s.Catalog().Counting(m.PayScan).Along(x.searchPath()))
	})
}

func (x *executor) findRelation(text string, id int64, isID bool) (found named, rej *tx.Reject) {
	over := x.search(text, func(cat *catalog.Catalog) {
		switch r, index := cat.ByID(uint32(id)), cat.IndexByID(uint32(id)); {
		case !isID:
			found, rej = x.lookUpName(cat, text)
		case r != nil && id == int64(r.ID):
			found = named{r, r.Name}
		case r != nil && id == keyIndexID+int64(r.ID) && hasKeyIndex(r):
			found = named{r, catalog.KeyName(r)}
		case index != nil && id == int64(index.ID):
			found = named{cat.ByID(index.Of), index.Name}
		}
	})
	if found.of != nil && catalog.IsTemporary(found.of.ID) {
		rej = temporaryInRoutine()
	}
	return found, cmp.Or(over, rej)
}

func (x *executor) nameOf(n named) (text string, rej *tx.Reject) {
	rej = x.search("", func(cat *catalog.Catalog) {
		text = sql.RegclassText(cat, n.of.Schema, n.name, findNamed(cat, n.name) == n)
	})
	return text, rej
}

// findArguments finds the relations that the regclass parameters of a call mean to its caller. The
// result is nil, or has an element for each parameter.
func (x *executor) findArguments(r *catalog.Routine, f *bytecode.Frame) (list []named, _ *tx.Reject) {
	for i, p := range r.Parameters {
		if p.Of != catalog.Regclass || f.Values[i].IsNull() {
			continue
		}
		text := f.Values[i].S
		id, err := strconv.ParseInt(text, 10, 64)
		found, rej := x.findRelation(text, id, err == nil)
		if rej != nil || found.of == nil {
			return nil, cmp.Or(rej, notFound("regclass", text))
		}
		if list == nil {
			list = make([]named, len(r.Parameters))
		}
		list[i] = found
	}
	return list, nil
}

// nameArguments names the result of findArguments anew, since the routine may have another path.
func (x *executor) nameArguments(list []named, f *bytecode.Frame) *tx.Reject {
	for i, n := range list {
		if n.of != nil {
			text, rej := x.nameOf(n)
			if f.Values[i] = value.NewText(text); rej != nil {
				return rej
			}
		}
	}
	return nil
}

func (x *executor) findSchema(text string, id int64, isID bool) (_ int64, name string, _ *tx.Reject) {
	rej := x.search(text, func(cat *catalog.Catalog) {
		parts := catalog.Dotted(text)
		for _, s := range schemasOf(cat) {
			if isID && s.id == id || !isID && slices.Equal(parts, []string{s.name}) {
				id, name = s.id, texts.QuoteIdent(s.name)
			}
		}
	})
	return id, name, rej
}

func (x *executor) findType(text string) (id int64, name string, _ *tx.Reject) {
	o := sql.Options{Rules: x.s.X.Rules, Role: x.s.Member.Role, Path: x.searchPath()}
	rej := x.s.ChargeBinding(o, func(o sql.Options) *tx.Reject {
		found, of, err := sql.Regtype(text, x.s.Catalog(), o)
		if id, name = int64(of), found; err != nil {
			return statement.Refused(err)
		}
		return nil
	})
	if rej != nil && (rej.SQLState == "42704" || rej.SQLState == "3F000") {
		return 0, "", nil
	}
	return id, name, rej
}

func (x *executor) findRole(text string) (id int64, name string, _ *tx.Reject) {
	x.s.Budget.Charge(1, int64(len(text)))
	parts := catalog.Dotted(text)
	if len(parts) != 1 {
		return 0, "", tx.RejectSQL("42602", "invalid name syntax")
	}
	exists, err := auth.RoleExists(x.s.System(units.KindAuth), parts[0])
	if exists {
		name = texts.QuoteIdent(parts[0])
	}
	return 0, name, writeset.Refusal(err)
}

// named is a relation, or one of its indexes if the name is another.
type named struct {
	of   *catalog.Relation // nil if there is none
	name string
}

func (n named) id(cat *catalog.Catalog) int64 {
	if n.name == n.of.Name {
		return int64(n.of.ID)
	}
	if index := cat.Within(n.of.Schema).LookupIndex(n.name); index != nil {
		return int64(index.ID)
	}
	return keyIndexID + int64(n.of.ID)
}

func hasKeyIndex(r *catalog.Relation) bool { return r.Kind == catalog.Table && r.RowNumber() < 0 }

func findNamed(cat *catalog.Catalog, name string) named {
	if r := cat.Lookup(name); r != nil {
		return named{r, name}
	}
	if index := cat.LookupIndex(name); index != nil {
		return named{cat.ByID(index.Of), name}
	}
	for _, r := range cat.All() {
		if hasKeyIndex(r) && catalog.KeyName(r) == name && cat.Visible(r) {
			return named{r, name}
		}
	}
	return named{}
}

func (x *executor) lookUpName(cat *catalog.Catalog, text string) (named, *tx.Reject) {
	parts := catalog.Dotted(text)
	switch {
	case x.s.InJointCode():
		return named{}, lookUpInJointCode()
	case len(parts) == 0 || len(parts) > 2:
		return named{}, tx.RejectSQL("42602", "invalid name syntax")
	case len(parts) == 2:
		if schema, ok := cat.SchemaNamed(parts[0]); ok && schema != catalog.Temporary {
			return findNamed(cat.Within(schema), parts[1]), nil
		}
	default:
		if found := findNamed(cat, parts[0]); found.of != nil {
			return found, nil
		}
	}
	if strings.HasPrefix(parts[0], "pg_") || parts[0] == "information_schema" {
		rej := tx.RejectSQL("0A000", "a routine cannot look up a system catalog or a temporary relation")
		rej.Hint = "Send a DO block through a session."
		return named{}, rej
	}
	return named{}, nil
}
