package format_test

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/parquet-go/parquet-go"
	"pgregory.net/rapid"

	"weir/client"
	"weir/client/api"
	"weir/edge/sink/format"
	"weir/stream/value"
	"weir/stream/value/valuetest"
)

// texts formats values as a node sends them.
func texts(row []value.Datum) []*string {
	out := make([]*string, len(row))
	for i, d := range row {
		if !d.IsNull() {
			text := value.Format(d)
			out[i] = &text
		}
	}
	return out
}

// TestRoundTrip writes random rows of all types, and reads them as weir load does.
func TestRoundTrip(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		rel := &api.Relation{Name: "r"}
		var types []value.Type
		for _, ty := range valuetest.Types(t, 4) {
			if ty.Kind == value.Record || ty.Elem == value.Record {
				ty = value.Of(value.Text)
			}
			types = append(types, ty)
			name := fmt.Sprint("c ,", len(types))
			rel.Columns = append(rel.Columns, api.RelationColumn{Name: name, Type: ty.String()})
		}
		rows := make([][]value.Datum, rapid.IntRange(0, 5).Draw(t, "rows"))
		for i := range rows {
			for _, ty := range types {
				d := valuetest.Datum(t, ty, "value")
				if !d.IsNull() { // random jsonb is not in the form that SQL would produce
					var err *value.Error
					if d, err = value.Parse(value.Format(d), ty); err != nil {
						d = value.NullDatum
					}
				}
				rows[i] = append(rows[i], d)
			}
		}
		schema, err := client.NewSchema(rel)
		if err != nil {
			t.Fatal(err)
		}
		for _, kind := range []string{"csv", "ndjson"} {
			var out bytes.Buffer
			w, err := format.New(kind, &out, rel.Columns, format.Options{})
			if err != nil {
				t.Fatal(err)
			}
			for _, r := range rows {
				err = errors.Join(err, w.Write(&format.Row{Values: texts(r)}))
			}
			if err = errors.Join(err, w.Close()); err != nil {
				t.Fatal(err)
			}
			text := out.String()
			source := client.NewNDJSON(strings.NewReader(text), schema)
			if kind == "csv" {
				if source, err = client.NewCSV(strings.NewReader(text), schema); err != nil {
					t.Fatalf("%v\n%s", err, text)
				}
			}
			got := read(t, source, schema)
			if len(got) != len(rows) {
				t.Fatalf("%d rows, want %d\n%s", len(got), len(rows), text)
			}
			for i, r := range rows {
				for c, d := range r {
					if kind == "ndjson" && (types[c].Kind == value.JSONB || types[c].Elem == value.JSONB) &&
						strings.Contains(value.Format(d), "null") {
						continue // a JSON null represents NULL in this format
					}
					if value.Format(d) != value.Format(got[i][c]) || d.IsNull() != got[i][c].IsNull() {
						t.Fatalf("%s, %s: %q became %q\n%s", kind, types[c], value.Format(d),
							value.Format(got[i][c]), text)
					}
				}
			}
		}
	})
}

func read(t *rapid.T, s client.Source, schema *client.Schema) (rows [][]value.Datum) {
	cols := schema.NewColumns(8)
	n, err := s.Fill(cols, 100)
	if err != nil {
		t.Fatal(err)
	}
	for i := range n {
		var row []value.Datum
		for _, c := range cols {
			row = append(row, c.Datum(i))
		}
		rows = append(rows, row)
	}
	return rows
}

// all has a column of each type, with values for other programs to read.
var all = []struct {
	sql    string
	values []string
	duck   string   // the type that DuckDB reports
	shown  []string // DuckDB's output; nil if it equals values
}{
	{
		"boolean",
		[]string{"t", "f"},
		"BOOLEAN",
		[]string{"true", "false"},
	},
	{
		"smallint",
		[]string{"-32768", "32767"},
		"SMALLINT", nil,
	},
	{
		"integer",
		[]string{"-2147483648", "7"},
		"INTEGER", nil,
	},
	{
		"bigint",
		[]string{"-9223372036854775808", "9223372036854775807"},
		"BIGINT", nil,
	},
	{
		"numeric(5,2)",
		[]string{"-999.99", "0.10"},
		"DECIMAL(5,2)", nil,
	},
	{
		"numeric(18,3)",
		[]string{"-999999999999999.999", "1.000"},
		"DECIMAL(18,3)", nil,
	},
	{
		"numeric(38,9)",
		[]string{"-99999999999999999999999999999.999999999", "1.500000000"},
		"DECIMAL(38,9)", nil,
	},
	{
		"numeric",
		[]string{"1.50", "99999999999999999999999999999999999999"},
		"VARCHAR", nil,
	},
	{
		"real",
		[]string{"0.1", "-1.5"},
		"FLOAT", nil,
	},
	{
		"double precision",
		[]string{"0.1", "1e+300"},
		"DOUBLE", nil,
	},
	{
		"text",
		[]string{"", "=1+1 \"é\"\n"},
		"VARCHAR",
		[]string{"", `=1+1 "é"\n`},
	},
	{
		"bytea",
		[]string{`\x00ff`, `\x`},
		"BLOB",
		[]string{`\\x00\\xFF`, ""},
	},
	{
		"date",
		[]string{"1969-12-31", "9999-12-31"},
		"DATE", nil,
	},
	{
		"time without time zone",
		[]string{"00:00:00", "23:59:59.999999"},
		"TIME", nil,
	},
	{
		"timestamp without time zone",
		[]string{"1969-12-31 23:59:59.999999", "2026-03-04 05:06:07"},
		"TIMESTAMP", nil,
	},
	{
		"timestamp with time zone",
		[]string{"2026-03-04 05:06:07.5+00", "1970-01-01 00:00:00+00"},
		"TIMESTAMP WITH TIME ZONE", nil,
	},
	{
		"interval",
		[]string{"1 mon 2 days 03:04:05", "00:00:00"},
		"VARCHAR", nil,
	},
	{
		"uuid",
		[]string{"00112233-4455-6677-8899-aabbccddeeff", "ffffffff-ffff-ffff-ffff-ffffffffffff"},
		"UUID", nil,
	},
	{
		"jsonb",
		[]string{`{"a": [1, 2.5]}`, `null`},
		"JSON", nil,
	},
	{
		"text[]",
		[]string{`{a,NULL,"b c"}`, `{}`},
		"VARCHAR[]",
		[]string{"[a, NULL, b c]", "[]"},
	},
	{
		"numeric(12,2)[]",
		[]string{`{1.00,NULL}`, `{-0.05}`},
		"DECIMAL(12,2)[]",
		[]string{"[1.00, NULL]", "[-0.05]"},
	},
	{
		"bigint[]",
		[]string{`{}`, `{1,2,3}`},
		"BIGINT[]",
		[]string{"[]", "[1, 2, 3]"},
	},
}

// TestParquetPeers checks that DuckDB and pyarrow read the expected types and values.
func TestParquetPeers(t *testing.T) {
	python(t, "from importlib.util import find_spec as has\n"+
		"assert has('duckdb') and has('pyarrow')") // importing the modules would take seconds
	var columns []api.RelationColumn
	rows := [3]format.Row{}
	want := ""
	for i, c := range all {
		columns = append(columns, api.RelationColumn{Name: fmt.Sprintf("c%d", i), Type: c.sql})
		ty, err := client.ParseType(c.sql)
		if err != nil {
			t.Fatal(err)
		}
		for at := range rows {
			var v *string
			if at < len(c.values) {
				v = &c.values[at]
				if d, err := value.Parse(*v, ty); err != nil || value.Format(d) != *v {
					t.Fatalf("%s is written %s: %v", *v, value.Format(d), err)
				}
			}
			rows[at].Values = append(rows[at].Values, v)
		}
		shown := c.shown
		if shown == nil {
			shown = c.values
		}
		want += fmt.Sprintf("%s '%s' '%s' None\n", c.duck, shown[0], shown[1])
	}
	name := filepath.Join(t.TempDir(), "all.parquet")
	f, err := os.Create(name)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	w, err := format.New("parquet", f, columns, format.Options{})
	for range 1000 {
		for i := range rows {
			err = errors.Join(err, w.Write(&rows[i]))
		}
	}
	if err = errors.Join(err, w.Close()); err != nil {
		t.Fatal(err)
	}
	got := python(t, `
import duckdb, sys, pyarrow.parquet as pq
duckdb.sql("SET TimeZone='UTC'")
r = duckdb.sql(f"SELECT * FROM '{sys.argv[1]}'")
shown = ", ".join(f"c{i}::VARCHAR" for i in range(len(r.columns)))
rows = duckdb.sql(f"SELECT {shown} FROM '{sys.argv[1]}' LIMIT 3").fetchall()
for i, t in enumerate(r.types):
    print(t, repr(rows[0][i]), repr(rows[1][i]), rows[2][i])
t = pq.read_table(sys.argv[1])
assert t.num_rows == 3000 and t.num_columns == len(r.columns)
for i, c in enumerate(t.columns):
    c[0].as_py(), c[1].as_py()
    assert not c[2].is_valid
`, name)
	if got != want {
		t.Errorf("%s\nwant\n%s", got, want)
	}
}

// python runs a script, and skips the test if its modules are not installed.
func python(t *testing.T, script string, args ...string) string {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), "python3", append([]string{"-c", script}, args...)...)
	out, err := cmd.CombinedOutput()
	if err != nil && len(args) == 0 {
		t.Skipf("python3 with duckdb and pyarrow is wanted (scripts/peers installs them): %v", err)
	}
	if err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	return string(out)
}

func TestArraysAreNotFlattened(t *testing.T) {
	rel := &api.Relation{Storage: 1, Columns: []api.RelationColumn{{Name: "a", Type: "text[]"}}}
	text := "{{{a,NULL}},{{c,d}}}"
	write := func(kind string) (string, error) {
		var out bytes.Buffer
		w, err := format.New(kind, &out, rel.Columns, format.Options{})
		if err != nil {
			t.Fatal(err)
		}
		err = errors.Join(w.Write(&format.Row{Values: []*string{&text}}), w.Close())
		return out.String(), err
	}
	if _, err := write("parquet"); err == nil || !strings.Contains(err.Error(), "several dimensions") {
		t.Errorf("Parquet: %v", err)
	}
	line, err := write("ndjson")
	if line != `{"a":[[["a",null]],[["c","d"]]]}`+"\n" || err != nil {
		t.Fatalf("NDJSON: %s, %v", line, err)
	}
	schema, err := client.NewSchema(rel)
	if err != nil {
		t.Fatal(err)
	}
	for line, want := range map[string]string{
		line: text, `{"a":[[[[[["a"]]]]]]}`: "{{{{{{a}}}}}}", `{"a":[[[[[[["a"]]]]]]]}`: "6 dimensions",
		`{"a":[["a"],["b","c"]]}`: "differ in shape", `{"a":[["a"],"b"]}`: "differ in shape",
	} {
		cols := schema.NewColumns(1)
		_, err := client.NewNDJSON(strings.NewReader(line), schema).Fill(cols, 1)
		if err != nil && !strings.Contains(err.Error(), want) ||
			err == nil && value.Format(cols[0].Datum(0)) != want {
			t.Errorf("%s: %v; want %s", line, err, want)
		}
	}
}

func TestAmbiguousValuesAreKeptOrRefused(t *testing.T) {
	for _, c := range [][4]string{
		{"csv", "text", `\.`, `"\."`},
		{"ndjson", "integer[]", "[0:0]={1}", `{"a":"[0:0]={1}"}`},
		{"ndjson", "jsonb[]", "{{1},{2}}", `{"a":"{{1},{2}}"}`},
		{"ndjson", "jsonb[]", `{"null"}`, `{"a":"{\"null\"}"}`},
		{"ndjson", "jsonb[]", "{1,NULL}", `{"a":[1,null]}`},
		{"ndjson", "jsonb", "null", `column "a" has a JSON null`},
		{"parquet", "integer[]", "[0:0]={1}", "lower bound"},
	} {
		var out bytes.Buffer
		columns := []api.RelationColumn{{Name: "a", Type: c[1]}}
		w, err := format.New(c[0], &out, columns, format.Options{})
		if err == nil {
			err = errors.Join(w.Write(&format.Row{Values: []*string{&c[2]}}), w.Close())
		}
		if got := fmt.Sprint(&out, err); !strings.Contains(got, c[3]) {
			t.Errorf("%q: %q", c, got)
		}
	}
}

func TestChangeColumnsDoNotRepeatThoseOfAHistory(t *testing.T) {
	var columns []api.RelationColumn
	for _, name := range []string{"weir_height", "weir_diff", "weir_change_diff"} {
		columns = append(columns, api.RelationColumn{Name: name, Type: "bigint"})
	}
	const header = "weir_change_height,weir_index,weir_change_change_diff," +
		"weir_height,weir_diff,weir_change_diff"
	for kind, want := range map[string]string{
		"csv": header + " 9,2,1,4,5,6", "parquet": header,
		"ndjson": `{"weir_change_height":9,"weir_index":2,"weir_change_change_diff":1,` +
			`"weir_height":4,"weir_diff":5,"weir_change_diff":6}`,
	} {
		var out bytes.Buffer
		w, err := format.New(kind, &out, columns, format.Options{Changes: true})
		if err != nil {
			t.Fatal(err)
		}
		row := format.Row{Height: 9, Index: 2, Diff: 1, Values: []*string{new("4"), new("5"), new("6")}}
		if err := errors.Join(w.Write(&row), w.Close()); err != nil {
			t.Fatal(err)
		}
		got := strings.Join(strings.Fields(out.String()), " ")
		if kind == "parquet" {
			got = ""
			for _, path := range parquet.NewReader(bytes.NewReader(out.Bytes())).Schema().Columns() {
				got = strings.TrimPrefix(got+","+path[0], ",")
			}
		}
		if got != want {
			t.Errorf("%s: %s", kind, got)
		}
	}
}
