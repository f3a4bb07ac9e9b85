package expr_test

import (
	"flag"
	"math"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"

	"weir/internal/longtest"
	"weir/stream/fn"
	"weir/stream/fn/library"
	"weir/stream/fn/times"
	"weir/stream/streamtest/postgres"
	"weir/stream/value"
)

var (
	diffSeed  = flag.Uint64("diff.seed", 1, "seed of the expressions asked of PostgreSQL")
	diffOnly  = flag.String("diff.only", "", "ask only for functions of these names, with commas")
	diffCount = flag.Int("diff.n", longtest.Choose(4000, 12000), "expressions to ask PostgreSQL")
)

// pools are texts that literals of a kind are read from; some are refused.
var pools = map[value.Kind][]string{
	value.Bool: {"t", "false", "yes", "of", "1", "maybe"},
	value.Int2: {"0", "1", "-1", "7", "-5", "32767", "-32768", "32768", " 12 ", "x"},
	value.Int4: {
		"0", "1", "2", "3", "-1", "-3", "5", "12", "31", "999", "2147483647", "-2147483648",
		"30",
	},
	value.Int8: {"0", "1", "-1", "3", "-7", "9223372036854775807", "-9223372036854775808", "123456"},
	value.Numeric: {
		"0", "0.00", "1", "-1", "1.50", "-2.5", "3.14159", "12345.678", "-0.005", "1e3", "2.5e-3",
		"99999999999", "0.1", "7", "-3", ".5", "5.", "1e", "",
	},
	value.Float4: {"0", "-0", "1.5", "-2.25", "0.1", "1e10", "1e30", "1e-40", "nan", "inf", "3"},
	value.Float8: {
		"0", "-0", "1", "1.5", "-2.5", "0.1", "1e15", "1e-5", "12345.125", "1e308", "-1e-300",
		"NaN", "Infinity", "-Infinity", "2", "0.5", "3.7",
	},
	value.Text: {
		"", "a", "abc", "ABC", "a_b", "a%b", "Äé漢字", " trim ", "x\\y", "%b%", "_b_", "a\\", "\\",
		"year", "month", "day", "hour", "second", "epoch", "quarter", "week", "dow", "century",
		"milliseconds", "doy", "isoyear", "julian", "decade", "timezone", "nonsense", "12", "1.5",
		"2024-02-29", "true", "1 day", "ab", "bc", ",", "a,b,,c", "\\x6162", "!",
	},
	value.Bytea: {"", "\\x00ff", "\\x616263", "abc", "\\001\\\\", "\\x6", "\\xzz"},
	value.Date: {
		"2024-02-29", "1970-01-01", "2000-12-31", "0044-03-15 BC", "January 8, 1999", "1/8/99",
		"19990108", "990108", "1999.008", "08-Jan-1999", "Jan 8 1999", "2023-02-29", "1999-13-01",
		"4714-11-24 BC", "5874897-12-31", "epoch", "2024-06-30 23:59:60", "junk", "2001-01-01",
	},
	value.Time: {
		"00:00:00", "04:05:06.789", "24:00:00", "23:59:59.999999", "0405", "040506", "04:05 PM",
		"12:00 AM", "23:59:60", "25:00", "4:5", "13:00 PM", "allballs", "040506.5",
	},
	value.Timestamp: {
		"2024-01-31 10:20:30.123456", "1970-01-01", "2000-01-01 00:00:00", "1969-12-31 23:59:59.5",
		"2024-02-29T23:59:59Z", "20240102T030405", "0001-01-01", "0044-03-15 12:00 BC",
		"4714-11-24 BC", "150000-12-31 23:59:59.999999", "Mon Jan 1 17:32:01 1997", "epoch",
		"2024-01-02 24:00", "2021-01-03 04:05:06.1234565", "2020-12-31 1:2:3 am", "1999-01-08 04:05",
	},
	value.TimestampTZ: {
		"2024-01-31 10:20:30.123456+00", "2024-01-02 03:04:05+05:30", "2024-01-02 03:04:05-0800",
		"2024-01-02 03:04:05 UTC", "1970-01-01Z", "2005-01-01 12:00 BC", "20240102T030405+02",
		"2024-01-02 03:04+16", "2024-01-02 03:04:05 -8", "2001-12-31 00:00:00.0000005+00",
		"1999-01-08 04:05:06 z",
	},
	value.Interval: {
		"1 day", "1 month", "-1 month", "1 year 2 mons 3 days 04:05:06.789", "1.5 months",
		"1.25 years", "00:00:01", "-00:00:00.000001", "1 hour -1 day", "@ 1 minute ago", "P1Y2M3DT4H",
		"1-2", "90", "1 week 1.5 days", "100 days", "30 days", "720:00:00", "1.5 weeks", "2 decades",
		"1 day 1 day", "junk", "3000000000 days", "1 century 5 ms", "0", "-1 day +02:03:04",
		"1.7 hours 3 us", "-1.5 seconds",
	},
	value.UUID: {
		"a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11", "{A0EEBC999C0B4EF8BB6D6BB9BD380A11}",
		"00000000-0000-0000-0000-000000000000", "a0eebc99",
	},
	value.JSONB: {
		`{"b": 1, "a": [1.5, true, null]}`, `null`, `"x\u00e9"`, `[]`, `{`, `{}`, `[1, 2, 3]`, `1`,
		`[[1], {"a": {"b": "c"}}, "a"]`, `{"a": 1, "c": "x", "long key": null}`, `true`, `-12.5`,
		`["a", "b", null, false]`, `[null]`, `{"a": {"b": [1, {"c": "d"}]}}`, `"a"`, `32768`,
	},
}

// declared has what declarations say, by name.
var declared = func() map[string]library.Function {
	out := map[string]library.Function{}
	for _, f := range library.Catalog() {
		out[f.Name] = f
	}
	return out
}()

// spelled is how SQL calls a function: by its name, if PostgreSQL has it too.
func spelled(name string, args []value.Type) string {
	f := declared[name]
	if f.Unnamed || strings.HasPrefix(name, "jsonb_object_field") && args[1].Kind == value.Int4 {
		return strings.TrimPrefix(slices.Concat(f.Symbols, f.Aliases)[0], "unary ")
	}
	return name
}

// spellings are t and, where a function that is called by its name is an operator as well, that.
func spellings(t term) []term {
	f := declared[t.op]
	if len(f.Symbols) == 0 || strings.Count(f.Written, "%s") != len(t.args) {
		return []term{t}
	}
	op := t
	op.op = f.Symbols[0]
	return []term{t, op}
}

// skipFunction leaves out now(), functions of any kinds or of records, which have no literals, and
// those that have no name in SQL; and what draws, which gives something else each time.
func skipFunction(fn fn.Func) bool {
	name, _, _ := strings.Cut(string(fn), "(")
	f, _ := library.Find(fn)
	return f.Volatile || f.Ambient || fn == times.NowFunc || name == "concat" || name == "concat_ws" ||
		strings.Contains(name, ".") || // a variant: package node compares those
		name == "pg_typeof" || name == "parse_ident" || name == "wide_jsonb" ||
		strings.HasPrefix(name, "pg_size_") || // package node compares these too
		name == "enum_ranks" || name == "enum_labels" ||
		name == "round_relative" || strings.Contains(string(fn), "record")
}

// askedFor reports whether -diff.only allows a function.
func askedFor(fn fn.Func) bool {
	name, _, _ := strings.Cut(string(fn), "(")
	return *diffOnly == "" || slices.Contains(strings.Split(*diffOnly, ","), name)
}

// literalText draws the text of a literal of type t; some are refused.
func literalText(r *rand.Rand, t value.Type) string {
	if t.Kind.Ranged() {
		return rangeText(r, t.Kind)
	}
	if t.Kind != value.Array {
		return pools[t.Kind][r.IntN(len(pools[t.Kind]))]
	}
	if r.IntN(20) == 0 {
		return []string{"{", "{a,}", "{1}}", "", " { } ", "{ a b , NULL}", `{"1"x}`}[r.IntN(7)]
	}
	parts := make([]string, r.IntN(4))
	for i := range parts {
		if parts[i] = "NULL"; r.IntN(6) > 0 {
			s := literalText(r, t.ElemType())
			s = strings.ReplaceAll(strings.ReplaceAll(s, `\`, `\\`), `"`, `\"`)
			parts[i] = `"` + s + `"`
		}
	}
	return "{" + strings.Join(parts, ",") + "}"
}

// rangeText draws a range or a multirange with few different bounds, so that they often coincide.
func rangeText(r *rand.Rand, k value.Kind) string {
	if k.IsMultirange() {
		parts := make([]string, r.IntN(4))
		for i := range parts {
			parts[i] = rangeText(r, k.RangeKind())
		}
		return "{" + strings.Join(parts, ", ") + "}"
	}
	bounds := []string{"", "-3", "0", "1", "2", "7", ""}
	if k >= value.DateRange {
		bounds = []string{"", "1999-12-31", "2024-02-28", "2024-02-29", "2024-03-01 10:00", ""}
	}
	lower := r.IntN(len(bounds) - 1)
	upper := max(1, lower+r.IntN(len(bounds)-lower))
	return string("[("[r.IntN(2)]) + bounds[lower] + "," + bounds[upper] + string("])"[r.IntN(2)])
}

// randomTerm draws an expression of type k.
func randomTerm(r *rand.Rand, byType map[value.Type][]fn.Func, k value.Type, depth int) term {
	if k.Kind == value.Bool && depth > 0 && r.IntN(12) == 0 {
		return overArrayTerm(r, byType, depth)
	}
	if fns := byType[k]; depth > 0 && len(fns) > 0 && r.IntN(8) > 0 {
		fn := fns[r.IntN(len(fns))]
		kinds, _, _ := library.Lookup(fn)
		name, _, _ := strings.Cut(string(fn), "(")
		t := term{op: spelled(name, kinds)}
		if name == "cast" {
			t.typ = typeName(k)
		}
		for i, a := range kinds {
			t.args = append(t.args, randomArg(r, byType, name, i, a, depth-1))
		}
		return t
	}
	if r.IntN(12) == 0 {
		return term{typ: typeName(k), null: true}
	}
	return lit(typeName(k), literalText(r, k))
}

// randomArg draws argument i of a function: mostly from what it understands, if that is known.
func randomArg(
	r *rand.Rand, byType map[value.Type][]fn.Func, name string, i int, k value.Type, depth int,
) term {
	for _, p := range argPools {
		if p.arg == i && p.kind == k.Kind && strings.Contains(" "+p.names+" ", " "+name+" ") &&
			r.IntN(8) > 0 {
			return lit(typeName(k), p.texts[r.IntN(len(p.texts))])
		}
	}
	return randomTerm(r, byType, k, depth)
}

// overArrayTerm draws x op ANY (array) or ALL.
func overArrayTerm(r *rand.Rand, byType map[value.Type][]fn.Func, depth int) term {
	k := value.Of(value.Kind(1 + r.IntN(int(value.Array-value.Bool))))
	op := []string{"=", "<>", "<", ">="}[r.IntN(4)] + []string{"any", "all"}[r.IntN(2)]
	return term{op: op, args: []term{
		randomTerm(r, byType, k, depth-1), randomTerm(r, byType, value.ArrayOf(k), depth-1),
	}}
}

// beyondWeir reports answers that differ for a reason that docs/sql/differences.md lists.
func beyondWeir(sql string, pg, weir answer) bool {
	sql = strings.ToLower(sql)
	has := func(parts ...string) bool {
		return slices.ContainsFunc(parts, func(p string) bool { return strings.Contains(sql, p) })
	}
	infinite := has("nan", "inf")
	if s, err := value.ParseJSON(pg.text); pg.typ == "jsonb" && err == nil && s == weir.text {
		return true // numbers there keep trailing zeros
	}
	zoneName := []string{value.StateBadDatetime, value.StateBadParameter}
	switch {
	case weir.state == value.StateUnsupported && has("(?=", "regexp_"), // flavours b and e too

		weir.state == value.StateUnsupported && pg.state != "" && has("[]"),
		// trailing zeros as text
		has("to_jsonb", "jsonb_build") && has("0'", ".50", "1e", "1.0"),
		// zones by name
		has(`"timezone"`, `"date_trunc"`) && weir.state == value.StateUnsupported,
		// a text such as 1e+30 is a POSIX rule there
		has(`"timezone"`, `"date_trunc"`) && has("1e") && weir.state == value.StateBadParameter,
		// only variants, which package node compares, have these right
		has(`"timezone"(pg_catalog.`) && weir.state == value.StateBadParameter,
		has("'rm rm fmrm'") && has("'-1 month'"),
		// unchecked there
		has(`"make_interval"`) && weir.state == value.StateDatetimeOverflow,
		// encodings but UTF8
		has("convert_") && weir.state == value.StateUnsupported,
		has(`"factorial"`, `"exp"`, `"power"`) && weir.state == value.StateOutOfRange,
		has(`"power"`, `"exp"`, `"ln"`, `"log`, `"cbrt"`, `"sin"`, `"cos"`,
			`"tan"`, `"cot"`, `"asin"`, `"acos"`, `"atan`, `"sinh"`, `"cosh"`, `"tanh"`, `"asinh"`,
			`"acosh"`, `"sind"`, `"cosd"`, `"tand"`, `"cotd"`, `"asind"`, `"acosd"`) &&
			has("float", "jsonb", `"pi"`) && pg.state == "" && weir.state == "" &&
			closeFloats(pg.text, weir.text),
		// inlined there, before it is strict
		pg.state == value.StateBadEscape && has(`"substring"`),
		// subscripts of NULL are not evaluated there
		weir.state != "" && pg.null && has(")["),
		weir.state == value.StateUnsupported && infinite, // numeric and times are finite
		infinite && has("to_timestamp", "date_part", "extract"),
		has("5874897") && has("date_part"), // its cast to a timestamp comes first
		has(`"round"`, `"trunc"`) && has("2147483647"),
		weir.state == value.StateTooLarge, // MaxTextResult, MaxPattern
		// a bad path is seen before the other arguments
		has("jsonpath") && (pg.state == "42601" || pg.state == "22P02" || pg.state == "2201B") &&
			(weir.state != "" || weir.null || has(" any ", " all ")),
		// overflows in older versions
		has(`"width_bucket"`) && has("308", "e-3"),
		// thresholds of several dimensions
		has(`"width_bucket"`) && pg.state == "2202E",
		// of an interval that is no date
		has("interval") && has("to_char") && has("'iyy", "'-00:", "timezone"),
		// PostgreSQL's negation overflows
		has(`"right"`) && has("-2147483648"),
		has("numeric", "jsonb", `"extract"`) &&
			has("e308", "e-40", "e-300", "'999'", "'31'", "'30'"),
		slices.Contains(zoneName, pg.state) && slices.Contains(zoneName, weir.state),
		// PostgreSQL swaps the operands of int4 + date and interval + timestamp
		pg.state != "" && weir.state != "" && has(" + "),
		// and asks for the upper bound of a slice first
		pg.state != "" && weir.state != "" && has("):"):
		return true
	}
	return pg.typ == "numeric" && len(strings.Trim(pg.text, "-")) > value.MaxPrecision
}

// closeFloats reports whether two floats, or arrays of them, are the same but for their last
// digits: the functions of C's library are not rounded correctly.
func closeFloats(a, b string) bool {
	return slices.EqualFunc(strings.Split(a, ","), strings.Split(b, ","), func(a, b string) bool {
		x, err1 := strconv.ParseFloat(strings.Trim(a, `"'{}`), 64)
		y, err2 := strconv.ParseFloat(strings.Trim(b, `"'{}`), 64)
		return a == b || err1 == nil && err2 == nil && math.Abs(x-y) <= 1e-13*math.Abs(x)
	})
}

// excerpt shortens a text for a failure.
func excerpt(s string) string {
	if len(s) > 400 {
		return s[:400] + "..."
	}
	return s
}

// TestPostgresDifferential asks PostgreSQL and Weir for the same random expressions.
func TestPostgresDifferential(t *testing.T) {
	c := postgres.Start(t)
	byType := map[value.Type][]fn.Func{}
	var all []fn.Func
	for _, fn := range library.Functions() {
		if !skipFunction(fn) && askedFor(fn) {
			_, ret, _ := library.Lookup(fn)
			byType[ret] = append(byType[ret], fn)
			all = append(all, fn)
		}
	}
	r := rand.New(rand.NewPCG(*diffSeed, 0))
	bad := 0
	for i := range *diffCount {
		// every function in turn, so that rare ones are asked too
		_, ret, _ := library.Lookup(all[i%len(all)])
		only := map[value.Type][]fn.Func{ret: {all[i%len(all)]}}
		tm := randomTerm(r, only, ret, 1)
		if i >= 2*len(all) {
			tm = randomTerm(r, byType, ret, 2)
		}
		for _, tm := range spellings(tm) {
			pg, weir := askPostgres(t, c, tm), tm.weir(t)
			if pg == weir || beyondWeir(tm.sql(), pg, weir) {
				continue
			}
			t.Errorf("%s\nPostgreSQL: %s\nWeir:       %s", tm.sql(), excerpt(pg.String()),
				excerpt(weir.String()))
			if bad++; bad == 40 {
				t.FailNow()
			}
		}
	}
	if t.Failed() {
		t.Logf("again: go test ./stream/expr -run TestPostgresDifferential "+
			"-diff.seed %d -diff.n %d", *diffSeed, *diffCount)
	}
}
