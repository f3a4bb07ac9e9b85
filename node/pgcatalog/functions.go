package pgcatalog

import (
	"encoding/json"
	"maps"
	"slices"
	"strconv"
	"strings"
	"sync"

	"weir/internal/invariant"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/fn/library"
	"weir/stream/value"
)

const (
	text, number = value.Text, value.Int8
	small, truth = value.Int4, value.Bool
)

// functions are those of pg_catalog that clients call, as functions that a query takes over like
// those of users. What depends on the catalog is looked up in a constant object.
func (t *tables) functions() []*catalog.Function {
	out := slices.Concat(t.aboutSession(), t.settingFunctions(), t.schemaFunctions(),
		t.transactionFunctions(), t.catalogCasts(), t.Functions)
	for _, some := range []struct {
		parts []string // of their names: what they look up takes time to collect
		make  func() []*catalog.Function
	}{
		{[]string{"pg_get_", "weir_statement"}, t.aboutCatalog},
		{[]string{"pg_get_ruledef"}, t.ruleFunctions},
		{[]string{"pg_get_function"}, t.signatureFunctions},
		{[]string{"pg_get_triggerdef"}, t.triggerFunctions},
		{[]string{"pg_export_snapshot"}, t.exportSnapshot},
		{[]string{"has_"}, t.relationRights},
		{[]string{"_privilege"}, t.otherRights},
		{[]string{"has_function_privilege"}, t.functionRights},
		{[]string{"pg_has_role"}, t.roleRights},
		{[]string{"_wal_", "pg_get_replica"}, t.positions},
		{[]string{"acldefault"}, t.defaultAccess},
		{[]string{"_description"}, t.descriptionFunctions},
		{[]string{"weir_kind"}, t.kindName},
		{[]string{"_size"}, t.sizeFunctions},
		{[]string{"pg_column_size"}, t.columnSize},
		{[]string{"inet_", "_time"}, t.serverFunctions},
		{[]string{"_encoding"}, encodingFunctions},
		{[]string{"lsn"}, lsnFunctions},
		{[]string{"frozenxid", "minmxid"}, ageFunctions},
		{[]string{"pg_relation_is_publishable"}, t.publishable},
		{[]string{"oidvectortypes"}, t.vectorTypes},
		{[]string{"pg_relation_is_updatable"}, t.updatable},
		{[]string{"pg_identify_object"}, t.identifyObject},
		{[]string{"pg_sequence_last_value"}, t.lastValue},
		{[]string{"_pg_index_position"}, t.indexPosition},
	} {
		if t.mentions(some.parts...) {
			out = append(out, some.make()...)
		}
	}
	for _, f := range fixed() {
		own := *f // a catalog numbers its functions
		t.enumNames(&own)
		out = append(out, &own)
	}
	return out
}

// mentions reports whether the text that asks may have one of these parts of names.
func (t *tables) mentions(parts ...string) bool {
	return t.Text == "" || slices.ContainsFunc(parts, func(part string) bool {
		return strings.Contains(strings.ReplaceAll(strings.ToLower(t.Text), "pg_get_expr", ""), part)
	})
}

// fixed are the functions that are the same for every session and catalog.
var fixed = sync.OnceValue(func() []*catalog.Function {
	return slices.Concat([]*catalog.Function{
		function("format_type", formatType(null(text)), number, small),
	}, plainAnswers(), fixedCasts(), driverFunctions(), typmodFunctions())
})

// function makes a function whose columns are its arguments.
func function(name string, body expr.Expr, args ...value.Kind) *catalog.Function {
	f := &catalog.Function{
		Name: name, Result: body.Type(), Body: expr.AppendExpr(nil, body),
		Functions: library.Version,
	}
	for _, k := range args {
		f.Args = append(f.Args, catalog.Argument{Type: value.Of(k)})
	}
	return f
}

func constant(v any, t value.Type) expr.Expr { return expr.Const{D: datum(v, t), T: t} }

func textOf(s string) expr.Expr { return constant(s, value.Of(text)) }

func null(k value.Kind) expr.Expr { return expr.Const{T: value.Of(k)} }

func argument(i int, k value.Kind) expr.Expr { return expr.Column{Index: i, T: value.Of(k)} }

// call applies an operator or function of the library to arguments of its own types.
func call(name string, args ...expr.Expr) expr.Expr {
	types := make([]value.Type, len(args))
	for i, a := range args {
		types[i] = a.Type()
	}
	fn, _, result, err := library.Resolve(name, types)
	invariant.Check(err == nil, "pgcatalog: %v", err)
	return &expr.Call{Fn: fn, Args: args, T: result}
}

func cast(e expr.Expr, k value.Kind) expr.Expr {
	fn, err := library.Cast(e.Type(), value.Of(k), true)
	invariant.Check(err == nil, "pgcatalog: %v", err)
	if fn == "" {
		return e
	}
	return &expr.Call{Fn: fn, Args: []expr.Expr{e}, T: value.Of(k)}
}

// object is a constant that lookup reads.
func object(of map[string]string) expr.Expr {
	b, err := json.Marshal(of)
	invariant.Check(err == nil, "pgcatalog: %v", err)
	d, bad := value.Parse(string(b), value.Of(value.JSONB))
	if bad != nil { // more than a value can hold: nothing is found
		d, _ = value.Parse("{}", value.Of(value.JSONB))
	}
	return expr.Const{D: d, T: value.Of(value.JSONB)}
}

// either is the first of two texts that is there.
func either(a, b expr.Expr) expr.Expr {
	return &expr.Coalesce{Args: []expr.Expr{a, b}, T: value.Of(text)}
}

// digitsOf writes numbers as the key of an object.
func digitsOf(parts ...int) string {
	out := strconv.Itoa(parts[0])
	for _, n := range parts[1:] {
		out += ":" + strconv.Itoa(n)
	}
	return out
}

// maxObjectBytes bounds the keys and values in one object of a lookup. It leaves room for JSON's
// punctuation within the size of a value.
const maxObjectBytes = 24 << 10

// lookup is the entry of a key, NULL if there is none.
func lookup(of map[string]string, key expr.Expr) expr.Expr {
	size := 0
	for k, v := range of {
		size += len(k) + len(v)
	}
	if size <= maxObjectBytes || len(of) == 1 {
		return call("->>", object(of), cast(key, text))
	}
	keys, halves := slices.Sorted(maps.Keys(of)), [2]map[string]string{{}, {}}
	for i, k := range keys {
		halves[2*i/len(keys)][k] = of[k]
	}
	return &expr.Case{
		Whens: []expr.Expr{call("<", cast(key, text), textOf(keys[len(halves[0])]))},
		Thens: []expr.Expr{lookup(halves[0], key)}, Else: lookup(halves[1], key), T: value.Of(text),
	}
}

func (t *tables) aboutSession() []*catalog.Function {
	all := []*catalog.Function{
		function("version", textOf(t.Version)),
		function("current_database", textOf(t.Database)),
		function("current_catalog", textOf(t.Database)),
		function("pg_backend_pid", constant(int(t.PID), value.Of(small))),
		function("pg_client_encoding", textOf(t.Settings["client_encoding"])),
		t.blocking(),
		function("pg_is_in_recovery", constant(false, value.Of(truth))),
	}
	if t.Role != "" { // else the binder refuses them
		for _, name := range []string{"current_user", "current_role", "session_user", "user"} {
			all = append(all, function(name, textOf(t.Role)))
		}
	}
	return all
}

func (t *tables) aboutCatalog() (out []*catalog.Function) {
	id := argument(0, number)
	add := func(name string, body expr.Expr, args ...value.Kind) {
		out = append(out, function(name, body, args...))
	}
	entry := func(list entries, key expr.Expr) expr.Expr { return t.entry(list, id, key) }
	index, view := entry((*tables).indexTexts, id), entry((*tables).viewTexts, id)
	check := entry((*tables).constraintTexts, id)
	part := call("||", call("||", cast(id, text), textOf(":")), cast(argument(1, small), text))
	if t.mentions("pg_get_serial_sequence") {
		add("pg_get_serial_sequence", t.serialSequence(), text, text)
	}
	unknown := call("||", call("||", textOf("unknown (OID="), cast(id, text)), textOf(")"))
	add("pg_get_userbyid", either(entry((*tables).namesOfRoles, id), unknown), number)
	add("pg_get_viewdef", view, number, small)
	add("pg_get_viewdef", view, number)
	add("pg_get_viewdef", view, number, truth)
	if t.mentions("weir_statement") {
		add("weir_statement", entry((*tables).statementTexts, id), number)
	}
	add("pg_get_indexdef", index, number)
	add("pg_get_indexdef", &expr.Case{
		Whens: []expr.Expr{call("=", argument(1, small), constant(0, value.Of(small)))},
		Thens: []expr.Expr{index}, Else: entry((*tables).indexTexts, part),
		T: value.Of(text),
	}, number, small, truth)
	add("pg_get_constraintdef", check, number)
	add("pg_get_constraintdef", either(&expr.Case{
		Whens: []expr.Expr{argument(1, truth)},
		Thens: []expr.Expr{entry((*tables).constraintTexts, call("||", textOf(pretty), cast(id, text)))},
		Else:  null(text), T: value.Of(text),
	}, check), number, truth)
	return out
}

// plainAnswers are functions about what Weir does not have, or has one of.
func plainAnswers() (out []*catalog.Function) {
	add := func(name string, body expr.Expr, args ...value.Kind) {
		out = append(out, function(name, body, args...))
	}
	id, never := argument(0, number), constant(false, value.Of(truth))
	add("pg_get_expr", argument(0, text), text, number) // the catalogs hold expressions as SQL
	add("pg_get_expr", argument(0, text), text, number, truth)
	for _, name := range []string{
		"operator", "conversion", "opclass", "opfamily",
		"statistics_obj", "ts_config", "ts_dict", "ts_parser", "ts_template",
	} {
		add("pg_"+name+"_is_visible", null(truth), number)
	}
	add("pg_collation_is_visible",
		cast(lookup(map[string]string{digitsOf(collationC): "true"}, id), truth), number)
	add("pg_tablespace_location", lookup(map[string]string{digitsOf(tablespace): ""}, id), number)
	add("pg_get_statisticsobjdef_columns", null(text), number)
	add("pg_get_statisticsobjdef", null(text), number)
	add("pg_get_partkeydef", null(text), number)
	add("pg_partition_root", null(number), number)
	add(noRelations, constant([]int{}, value.ArrayOf(value.Of(number))), number)
	add("shobj_description", null(text), number, text)
	add("getdatabaseencoding", textOf("UTF8"))
	add("pg_is_wal_replay_paused", never)
	add("pg_last_xact_replay_timestamp", null(value.TimestampTZ))
	add("pg_jit_available", never)
	return out
}

// noRelations is a function that returns an empty array of OIDs.
const noRelations = "pg_weir_no_relations"

// formatType returns the body of format_type, given the name of its type if a user has defined
// that.
func formatType(userType expr.Expr) expr.Expr {
	whens, thens := typmodCases()
	id, types := argument(0, number), typeNamesByOID()
	types["0"] = "-"
	return &expr.Case{
		Whens: append(whens, call("is_null", id)), Thens: append(thens, null(text)),
		Else: either(userType, either(lookup(types, id), textOf("???"))),
		T:    value.Of(text),
	}
}
