package pgcatalog

import (
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/multigres/multigres/go/common/parser"

	"weir/internal/invariant"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/fn/texts"
	"weir/stream/sql"
	"weir/stream/value"
	"weir/stream/zone"
)

// This file has the functions and relations with which migration tools and schema browsers inspect
// keywords, time zones, type modifiers and objects.

// laterKeywords are the words that the grammar knows from versions after PostgreSQL 15, and that
// remain valid as names.
var laterKeywords = strings.Fields(`absent conditional empty error format indent json json_array
	json_arrayagg json_exists json_object json_objectagg json_query json_scalar json_serialize
	json_table json_value keep keys merge_action nested omit path plan quotes scalar source string
	target unconditional`)

// keywords returns the rows of pg_get_keywords().
func keywords() (out []row) {
	categories := map[parser.KeywordCategory][2]string{
		parser.UnreservedKeyword:   {"U", "unreserved"},
		parser.ColNameKeyword:      {"C", "unreserved (cannot be function or type name)"},
		parser.TypeFuncNameKeyword: {"T", "reserved (can be function or type name)"},
		parser.ReservedKeyword:     {"R", "reserved"},
	}
	labels := map[bool]string{true: "can be bare label", false: "requires AS"}
	for _, k := range parser.Keywords {
		if !slices.Contains(laterKeywords, k.Name) {
			out = append(out, row{
				"word": k.Name, "catcode": categories[k.Category][0], "catdesc": categories[k.Category][1],
				"barelabel": k.CanBareLabel, "baredesc": labels[k.CanBareLabel],
			})
		}
	}
	return out
}

// timeZones returns the rows of pg_timezone_names. A zone is on daylight saving time if its offset
// is smaller in January or July.
func timeZones() (out []row) {
	now := time.Now()
	month := func(m time.Month) int64 {
		return time.Date(now.Year(), m, 15, 0, 0, 0, 0, time.UTC).Unix()
	}
	for _, name := range zone.Names() {
		z := zone.Find(name)
		offset := z.At(now.Unix())
		out = append(out, row{
			"name": name, "abbrev": z.Label(now.Unix()),
			"utc_offset": value.NewInterval(value.IntervalValue{Micros: int64(offset) * 1e6}),
			"is_dst":     offset > min(z.At(month(time.January)), z.At(month(time.July))),
		})
	}
	return out
}

// daylightAbbreviations are those that PostgreSQL's default set marks as daylight saving time.
var daylightAbbreviations = strings.Fields(`ACDT ACSST ADT AEDT AESST AKDT ALMST AWSST AZOST BDST
	BRST BST CADT CDT CEST CETDST CHADT CLST EDT EEST EETDST EGST FJST FNST IDT KDT KGST MDT MEST MESZ
	METDST MSD MUST NDT NZDT PDT PKST PMDT PYST SADT ULAST UYST UZST WADT WDT WETDST WGST YEKST`)

// zoneAbbreviations returns the rows of pg_timezone_abbrevs, with today's offsets.
func zoneAbbreviations() (out []row) {
	now := time.Now()
	for _, name := range zone.Abbreviations() {
		name = strings.ToUpper(name)
		offset, _ := zone.Abbreviation(name)
		daylight := slices.Contains(daylightAbbreviations, name)
		if z := zone.Dynamic(name); z != nil {
			offset = z.At(now.Unix())
			daylight = offset > z.Place().Winter() && z.Place().Label(now.Unix()) == name
		}
		out = append(out, row{
			"abbrev": name, "is_dst": daylight,
			"utc_offset": value.NewInterval(value.IntervalValue{Micros: int64(offset) * 1e6}),
		})
	}
	return out
}

// sqlFunction defines a function from the text that follows CREATE FUNCTION.
func sqlFunction(definition string) *catalog.Function {
	raws, err := sql.Parse("CREATE FUNCTION " + definition)
	invariant.Check(err == nil, "pgcatalog: %v", err)
	st, err := sql.Bind(raws[0], catalog.New(), sql.Options{})
	invariant.Check(err == nil, "pgcatalog: %v", err)
	f := st.(*sql.CreateFunction).Function
	f.SQL = "" // as for the other system functions
	return f
}

// sqlExpression binds the body of an unnamed function on first use.
func sqlExpression(definition string) func() expr.Expr {
	return sync.OnceValue(func() expr.Expr {
		e, _, err := expr.DecodeExpr(sqlFunction("f" + definition).Body)
		invariant.Check(err == nil, "pgcatalog: %v", err)
		return e
	})
}

// typmodFunctions returns the functions of information_schema that decode a type modifier.
func typmodFunctions() (out []*catalog.Function) {
	const chars, times = "typ IN (1042, 1043)", "typ IN (1083, 1114, 1184, 1266)"
	for _, f := range [][2]string{
		{"char_max_length", `WHEN mod = -1 THEN NULL WHEN ` + chars + ` THEN mod - 4
			WHEN typ IN (1560, 1562) THEN mod`},
		{"char_octet_length", `WHEN typ = 25 OR ` + chars + `
			THEN CASE mod WHEN -1 THEN 1 << 30 ELSE (mod - 4) * 4 END`},
		{"numeric_precision", `typ WHEN 21 THEN 16 WHEN 23 THEN 32 WHEN 20 THEN 64 WHEN 700 THEN 24
			WHEN 701 THEN 53 WHEN 1700 THEN ((nullif(mod, -1) - 4) >> 16) & 65535`},
		{"numeric_precision_radix", `WHEN typ IN (21, 23, 20, 700, 701) THEN 2
			WHEN typ = 1700 THEN 10`},
		{"numeric_scale", `WHEN typ IN (21, 23, 20) THEN 0
			WHEN typ = 1700 THEN (nullif(mod, -1) - 4) & 65535`},
		{"datetime_precision", `WHEN typ = 1082 THEN 0
			WHEN ` + times + ` OR typ = 1186 THEN least(mod & 65535, 6)`},
	} {
		out = append(out, sqlFunction(
			"_pg_"+f[0]+"(typ bigint, mod int) RETURNS int STRICT RETURN CASE "+f[1]+" END"))
	}
	return out
}

// indexPosition returns _pg_index_position, which finds a column number in an index.
func (t *tables) indexPosition() []*catalog.Function {
	positions := map[string]string{}
	t.eachIndex(func(x index) {
		for i, n := range numbers(x.of, x.columns) {
			positions[digitsOf(x.id, n)] = digitsOf(i + 1)
		}
	})
	position := cast(lookup(positions, pairKey(argument(0, number), argument(1, small))), small)
	return []*catalog.Function{function("_pg_index_position", position, number, small)}
}

// pairKey is the expression for digitsOf(a, b).
func pairKey(a, b expr.Expr) expr.Expr {
	return call("||", call("||", cast(a, text), textOf(":")), cast(b, text))
}

// updatable returns pg_relation_is_updatable, whose result has a bit for each command that a
// relation accepts.
func (t *tables) updatable() []*catalog.Function {
	const updates, inserts, deletes = 4, 8, 16
	masks := map[string]string{}
	for _, r := range t.Catalog().All() {
		switch {
		case r.System():
		case r.Kind == catalog.Table:
			masks[digitsOf(int(r.ID))] = digitsOf(updates | inserts | deletes)
		case r.Kind == catalog.Stream:
			masks[digitsOf(int(r.ID))] = digitsOf(inserts)
		case slices.Contains(t.updatableColumns(r), true):
			masks[digitsOf(int(r.ID))] = digitsOf(updates | inserts | deletes)
		case t.updatableColumns(r) != nil:
			masks[digitsOf(int(r.ID))] = digitsOf(deletes)
		}
	}
	mask := cast(either(lookup(masks, argument(0, number)), textOf("0")), small)
	return []*catalog.Function{function("pg_relation_is_updatable", mask, number, truth)}
}

// identifyObject returns pg_identify_object for the objects that pg_depend mentions. Its result is
// the text form of the record (type, schema, name, identity).
func (t *tables) identifyObject() []*catalog.Function {
	cat, records := t.Catalog(), map[string]string{}
	add := func(class, id int, kind, schema, name, identity string) {
		fields := []value.Datum{value.NewText(kind), {}, {}, value.NewText(identity)}
		if name != "" {
			fields[2] = value.NewText(texts.QuoteIdent(name))
		}
		if schema != "" {
			fields[1] = value.NewText(texts.QuoteIdent(schema))
		}
		records[digitsOf(class, id)] = string(value.AppendText(nil, value.NewRecord(fields)))
	}
	kinds := map[string]string{"r": "table", "v": "view", "m": "materialized view", "S": "sequence"}
	qualified := func(r *catalog.Relation, name string) string {
		return texts.QuoteIdent(schemaOf(cat, r)) + "." + texts.QuoteIdent(name)
	}
	for _, r := range cat.All() {
		name := qualified(r, r.Name)
		add(classTable, int(r.ID), kinds[r.Kind.Relkind()], schemaOf(cat, r), r.Name, name)
		add(classRule, ruleOf+int(r.ID), "rule", "", "", `"_RETURN" on `+name)
		for n, i := range visible(r) {
			if c := r.Columns[i]; len(c.Default) > 0 {
				add(classDefault, defaultID(r, n), "default value", "", "",
					"for "+name+"."+texts.QuoteIdent(c.Name))
			}
		}
	}
	t.eachIndex(func(x index) {
		add(classTable, x.id, "index", schemaOf(cat, x.of), x.name, qualified(x.of, x.name))
	})
	t.eachConstraint(func(c constraint) {
		add(classConstraint, c.id, "table constraint", schemaOf(cat, c.of), "",
			texts.QuoteIdent(c.name)+" on "+qualified(c.of, c.of.Name))
	})
	for _, n := range t.namespaces() {
		name := n["nspname"].(string)
		add(classSchema, n["oid"].(int), "schema", "", name, texts.QuoteIdent(name))
	}
	record := lookup(records, pairKey(argument(0, number), argument(1, number)))
	return []*catalog.Function{function("pg_identify_object", record, number, number, small)}
}

// lastValue returns pg_sequence_last_value, if the session can read sequences.
func (t *tables) lastValue() []*catalog.Function {
	if t.LastValue == nil {
		return nil
	}
	values := map[string]string{}
	t.eachSequence(func(r *catalog.Relation, _ *catalog.Sequence) {
		if last, called := t.LastValue(r); called {
			values[digitsOf(int(r.ID))] = strconv.FormatInt(last, 10)
		}
	})
	last := cast(lookup(values, argument(0, number)), number)
	return []*catalog.Function{function("pg_sequence_last_value", last, number)}
}
