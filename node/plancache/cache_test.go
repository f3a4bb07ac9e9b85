package plancache

import (
	"fmt"
	"math"
	"reflect"
	"strings"
	"testing"

	"pgregory.net/rapid"

	_ "weir/internal/fixedseed"
	"weir/protocol"
	"weir/stream/catalog"
	"weir/stream/engine"
	"weir/stream/sql"
	"weir/stream/streamtest/machine"
	"weir/stream/value"
)

const columns = ` (id bigint PRIMARY KEY, i int, h smallint, s text, v varchar(3), c char(3),
	u uuid, d numeric, at timestamp, b boolean, ip inet, "x = 1 " int)`

func catalogOf(t testing.TB, ddl string) *catalog.Catalog {
	t.Helper()
	m := machine.New(engine.Limits{})
	if err := m.Exec(ddl); err != nil {
		t.Fatal(err)
	}
	return m.Cat
}

// fatal is the part of the interface that testing.T and rapid.T share.
type fatal interface {
	Helper()
	Fatalf(string, ...any)
}

// agree binds a text through the plan cache and compares the result with that of the binder. It
// reports whether parsing was avoided.
func agree(t fatal, k *Cache, text string, cat *catalog.Catalog, o sql.Options) (spared bool) {
	t.Helper()
	raws, err := k.Parse(text)
	anew, wantErr := sql.Parse(text)
	if !reflect.DeepEqual(err, wantErr) || len(raws) != len(anew) {
		t.Fatalf("%s: %d statements, %v; want %d, %v", text, len(raws), err, len(anew), wantErr)
	}
	for i := range raws {
		got, err := raws[i].Bind(cat, o)
		want, wantErr := sql.Bind(anew[i], cat, o)
		if raws[i].Text != anew[i].Text || !reflect.DeepEqual(err, wantErr) ||
			!reflect.DeepEqual(got, want) {
			t.Fatalf("%s with %v:\n got %+v, %v\nwant %+v, %v", text, o, got, err, want, wantErr)
		}
		spared = raws[i].Tree == nil
	}
	return spared
}

// pattern generates a query text with a ? for each value.
func pattern(t *rapid.T) string {
	one := func(of ...string) string { return rapid.SampledFrom(of).Draw(t, "part") }
	term := func() string {
		return one("id", "id", "i", "t.i", "h", "s", "s", "v", "c", "u", "d", "at", "ip", `"x = 1 "`) +
			one(" = ", " = ", "=", " <> ", " != ", " < ", " >= ") + "?"
	}
	where := one(term(), term(), "("+term()+")", term()+" AND "+term(), term()+" AND b",
		"s IS NULL AND ("+term()+" AND "+term()+")", term()+" OR "+term(), "i = -1 AND "+term(),
		"true AND "+term(), "id + 1 = ?", "? = ?", "id = ? + 1", "id = ?::int", "s = ?\n'b'")
	return one("", "", "", " ", "-- é\n", "/* a = ? */ ") + "SELECT " +
		one("*", "*", "s, id", "count(*)", "i = ? AS e", "'a = ? '", "nosuch") + " FROM t WHERE " +
		where + one("", "", "", ";", " LIMIT 1", " LIMIT ?", " ORDER BY 1 LIMIT 2 OFFSET ?",
		" FOR UPDATE", " AS OF HEIGHT 3", "; SELECT 1")
}

var (
	numbers = []string{"1", "2", "0", "007", "40000", "2147483647"}
	longs   = []string{"2147483648", "9223372036854775807"}
	texts   = []string{"'a'", "''", "'ab  '", "'long é'", "'$1'", "'1'", "'x = 1 '", "'::1'"}
	uuids   = []string{
		"'a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11'", "'B0EEBC999C0B4EF8BB6D6BB9BD380A11'", "'a0'",
	}
	others = []string{
		"-1", "1.5", "1e3", "1_000", "0x1F", "9223372036854775808", "NULL", "'it''s'", `'\'`, `E'\n'`,
		"'\xff'", "'open", "'2026-01-01'", "1 OR true", "'\x00'",
	}
)

func TestCachedLiteralsMatchBinder(t *testing.T) {
	cat, asked, spared := catalogOf(t, "CREATE TABLE t"+columns), 0, 0
	rapid.Check(t, func(t *rapid.T) {
		var k Cache
		for range 8 {
			parts := strings.Split(pattern(t), "?")
			kinds := rapid.SliceOfN(rapid.SampledFrom([][]string{numbers, numbers, texts, longs, uuids}),
				len(parts), len(parts)).Draw(t, "kinds")
			for range 5 {
				text := parts[0]
				for i, part := range parts[1:] {
					from := kinds[i]
					if rapid.IntRange(0, 9).Draw(t, "odd") == 5 {
						from = others
					}
					text += rapid.SampledFrom(from).Draw(t, "value") + part
				}
				if asked++; agree(t, &k, text, cat, sql.Options{}) {
					spared++
				}
			}
		}
	})
	if spared < asked/50 {
		t.Errorf("%d of %d texts were known", spared, asked)
	}
}

// argument generates a value for a parameter.
func argument(t *rapid.T, of value.Type) value.Datum {
	text := rapid.SampledFrom([]string{
		"1", "2", "-7", "40000", fmt.Sprint(math.MaxInt64), "1.50", "a", "ab  ", "long", "2026-01-01",
		"2026-02-03", uuids[0][1:37], uuids[1][1:33], "::1",
	}).Draw(t, "argument")
	for _, text := range []string{text, text[:1], "2026-03-04", uuids[0][1:37]} {
		if d, err := value.Parse(text, of); err == nil && rapid.IntRange(0, 19).Draw(t, "null") != 9 {
			return d
		}
	}
	return value.NullDatum
}

func TestCachedParametersMatchBinder(t *testing.T) {
	cat, asked, spared := catalogOf(t, "CREATE TABLE t"+columns), 0, 0
	rapid.Check(t, func(t *rapid.T) {
		var k Cache
		for range 8 {
			text, o := pattern(t), sql.Options{}
			for strings.Contains(text, "?") {
				if len(o.ParamTypes) == 0 || rapid.IntRange(0, 5).Draw(t, "again") != 3 {
					o.ParamTypes = append(o.ParamTypes, value.Of(rapid.SampledFrom([]value.Kind{
						value.Null, value.Null, value.Null, value.Int2, value.Int8, value.Text,
					}).Draw(t, "declared")))
				}
				text = strings.Replace(text, "?", fmt.Sprint("$", len(o.ParamTypes)), 1)
			}
			agree(t, &k, text, cat, o)
			agree(t, &k, text, cat, o)
			raws, err := sql.Parse(text)
			if err != nil {
				continue
			}
			described, err := sql.Bind(raws[0], cat, o)
			for i := 0; err == nil && i < 5; i++ {
				o.ParamTypes, o.Args = described.Common().Params, nil
				for _, of := range o.ParamTypes {
					o.Args = append(o.Args, argument(t, of))
				}
				if asked++; agree(t, &k, text, cat, o) {
					spared++
				}
			}
		}
	})
	if spared < asked/50 {
		t.Errorf("%d of %d executions were known", spared, asked)
	}
}

func TestCommonQueriesAreCached(t *testing.T) {
	cat := catalogOf(t, "CREATE TABLE t"+columns+"; CREATE STREAM e (id bigint, s text)")
	for _, text := range []string{
		"SELECT * FROM t WHERE id = %d", "select * from e where id=%d;",
		"SELECT * FROM t WHERE h = %d", "SELECT * FROM t WHERE id = 500000000%d",
		`SELECT "t"."s" AS "a" FROM "t" WHERE ("t"."v" = 'k%d' AND "t"."at" IS NULL) LIMIT 21`,
		"-- name: Count\nSELECT count(*) FROM public.t x WHERE x.s = 'a%d' AND i > 5",
		"SELECT id FROM t WHERE u = 'a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a1%d' ORDER BY at DESC",
	} {
		var k Cache
		if agree(t, &k, fmt.Sprintf(text, 1), cat, sql.Options{}) ||
			!agree(t, &k, fmt.Sprintf(text, 2), cat, sql.Options{}) {
			t.Errorf("%s is not kept", text)
		}
	}
}

// A cached plan is not reused with a different catalog or with any different option.
func TestPlansAreOfOneCatalogAndOptions(t *testing.T) {
	const text = "SELECT * FROM t WHERE id = 1"
	cat := catalogOf(t, "CREATE TABLE t"+columns)
	for name, o := range map[string]sql.Options{
		"role": {Role: "ann"}, "path": {Path: []string{"other"}}, "rules": {Rules: protocol.For(1)},
		"temporary": {Temporary: true}, "types": {ParamTypes: []value.Type{value.Of(value.Text)}},
	} {
		var k Cache
		agree(t, &k, text, cat, sql.Options{})
		if agree(t, &k, text, cat, o) {
			t.Errorf("a plan is used with other %s", name)
		}
	}
	for _, ddl := range []string{
		"CREATE TABLE t" + columns, "CREATE TABLE t (id text PRIMARY KEY)", "CREATE STREAM t (id int)",
		"CREATE TABLE other" + columns,
	} {
		var k Cache
		agree(t, &k, text, cat, sql.Options{})
		if agree(t, &k, text, catalogOf(t, ddl), sql.Options{}) {
			t.Errorf("a plan is used after %s", ddl)
		}
	}
}

func TestLimits(t *testing.T) {
	cat := catalogOf(t, "CREATE TABLE t"+columns)
	const text = "SELECT id FROM t WHERE id = 1"
	for over := range 2 {
		var shapes, bytes, plans Cache
		for i := range MaxTemplates + over {
			agree(t, &shapes, fmt.Sprint(text, " LIMIT ", i), cat, sql.Options{})
		}
		if agree(t, &shapes, text+" LIMIT 0", cat, sql.Options{}) != (over == 0) ||
			len(shapes.templates) != MaxTemplates {
			t.Errorf("%d shapes: %d are kept", MaxTemplates+over, len(shapes.templates))
		}
		long := text + strings.Repeat(" ", MaxBytes+over-len(text))
		agree(t, &bytes, long, cat, sql.Options{})
		if agree(t, &bytes, long, cat, sql.Options{}) != (over == 0) {
			t.Errorf("a text of %d bytes", len(long))
		}
		for i := range MaxPlans + over {
			agree(t, &plans, text, cat, sql.Options{Role: fmt.Sprint(i)})
		}
		if agree(t, &plans, text, cat, sql.Options{Role: "0"}) != (over == 0) {
			t.Errorf("%d plans", MaxPlans+over)
		}
	}
}

// TestEveryOptionIsCompared fails when sql.Options gets a field that sameOptions ignores.
func TestEveryOptionIsCompared(t *testing.T) {
	for field := range reflect.TypeFor[sql.Options]().Fields() {
		var changed sql.Options
		switch v := reflect.ValueOf(&changed).Elem().FieldByIndex(field.Index); {
		case field.Name == "Args" || field.Name == "RowSecurity" || field.Name == "Barrier":
			continue
		case field.Name == "Rules":
			changed.Rules = protocol.For(1)
		case field.Name == "Settings":
			changed.Settings.Set(value.DateStyle, "German")
		case v.Kind() == reflect.Bool:
			v.SetBool(true)
		case v.Kind() == reflect.String:
			v.SetString("x")
		case v.Kind() == reflect.Slice:
			v.Set(reflect.MakeSlice(v.Type(), 1, 1))
		case v.Kind() == reflect.Pointer:
			v.Set(reflect.New(v.Type().Elem()))
		}
		if sameOptions(&changed, &sql.Options{}) || !sameOptions(&changed, new(changed)) {
			t.Errorf("%s is not compared", field.Name)
		}
	}
}

func TestTransactionControlIsParsedOnce(t *testing.T) {
	var k Cache
	cat := catalogOf(t, "CREATE TABLE t"+columns)
	for i, text := range []string{
		"BEGIN", "begin;", " BEGIN READ ONLY", "START TRANSACTION ISOLATION LEVEL SERIALIZABLE",
		"COMMIT", "END;", "COMMIT AND CHAIN", "ROLLBACK", "ABORT",
	} {
		for _, uncached := range []string{"SAVEPOINT a", "ROLLBACK TO a", "BEGIN; COMMIT"} {
			agree(t, &k, uncached, cat, sql.Options{})
		}
		agree(t, &k, text, cat, sql.Options{})
		agree(t, &k, text, cat, sql.Options{})
		first, _ := k.Parse(text)
		second, _ := k.Parse(text)
		if cached := first[0].Tree == second[0].Tree; cached != (i < MaxControl) {
			t.Errorf("statement %d, %q: cached is %v", i+1, text, cached)
		}
	}
}
