package pgcatalog

import (
	"fmt"
	"strings"
	"testing"

	"weir/stream/catalog"
	"weir/stream/plan"
	"weir/stream/value"
)

// testState is a catalog whose relations are all live.
type testState struct{ cat *catalog.Catalog }

func (s testState) Catalog() *catalog.Catalog { return s.cat }

func (s testState) Status(id uint32) (catalog.Status, bool) {
	return catalog.Status{}, s.cat.ByID(id) != nil
}

func (s testState) Indexes(relation uint32) []*catalog.Index { return s.cat.Indexes(relation) }

func (s testState) StepLimits() (rows, debt uint64) { return 100, 200 }

func (s testState) Keeps(uint32) (entries, limit, late uint64) { return 3, 400, 5 }

func testSource() Source {
	cat := catalog.New()
	number := value.Of(value.Int8)
	_, err := cat.Create(&catalog.Relation{
		Name: "trips", Kind: catalog.Table, Owner: "ann", Version: 1, Key: []int{1, 0},
		Columns: []catalog.Column{
			{Name: "day", Type: value.Of(value.Date), NotNull: true},
			{Name: "id", Type: number, NotNull: true},
			{Name: "shadow", Type: number, Hidden: true},
			{Name: "tags", Type: value.ArrayOf(value.Of(value.Text))},
		},
	})
	if err != nil {
		panic(err)
	}
	return Source{
		State: testState{cat}, Role: "bob", Database: "weir", Version: "PostgreSQL 15.0", PID: 7,
		Settings: map[string]string{"timezone": "UTC"},
	}
}

// TestEveryRelationHasRowsOfItsColumns makes every row that there is, which panics for a column
// that relations.txt does not have.
func TestEveryRelationHasRowsOfItsColumns(t *testing.T) {
	s := testSource()
	with, views := Over(s.Catalog(), s)
	made := 0
	for _, v := range views {
		if with.Lookup(v.Def.Name) != v.Def {
			t.Errorf("%s cannot be looked up", v.Def.Name)
		}
		for _, r := range v.Rows() {
			made++
			for i, d := range r {
				if !d.IsNull() && d.Kind != v.Def.Columns[i].Type.Kind {
					t.Errorf("%s.%s is a %s", v.Def.Name, v.Def.Columns[i].Name, d.Kind)
				}
			}
		}
	}
	if made < 40 {
		t.Errorf("%d rows", made)
	}
	for name, rows := range (&tables{Source: s}).rows() {
		if with.Lookup(name) == nil && len(rows()) > 0 {
			t.Errorf("relations.txt lacks %s", name)
		}
	}
	if s.Catalog().Lookup("pg_class") != nil || len(s.Catalog().Functions("version")) > 0 {
		t.Error("the catalog of the network has changed")
	}
}

func TestKeysAndColumnsHaveTheNumbersThatStarShows(t *testing.T) {
	c := &tables{Source: testSource()}
	if key := c.constraints()[0]["conkey"].([]int); len(key) != 2 || key[0] != 2 || key[1] != 1 {
		t.Errorf("the primary key is %v", key)
	}
	attributes := c.attributes()
	if last := attributes[2]; last["attnum"] != 3 || last["atttypid"] != 1009 {
		t.Errorf("the last column is %v", last)
	}
}

func TestAsked(t *testing.T) {
	for text, want := range map[string]bool{
		"SELECT * FROM trips":                            false,
		"SELECT userid FROM visits WHERE id = 5":         false,
		"SELECT relname FROM PG_CLASS":                   true,
		"select user":                                    true,
		"/* DBeaver */ select 1 from pg_type":            true,
		"insert into t values ('the user')":              false,
		"SELECT Version()":                               true,
		"SELECT 'trips'::regclass":                       true,
		"TABLE information_schema.tables":                true,
		"SELECT CAST('x' AS REGCLASS)":                   true,
		"SELECT format_type(20, -1)":                     true,
		"INSERT INTO trips VALUES ('2024-01-01', 1, $1)": false,
	} {
		if MayUseSystemCatalog(text) != want {
			t.Errorf("%s: %v", text, !want)
		}
	}
}

func TestPlainLeavesOtherTexts(t *testing.T) {
	const other = "SELECT (r.KEYS).x FROM r"
	if Plain(other) != other {
		t.Error(Plain(other))
	}
}

func TestPhrases(t *testing.T) {
	for text, want := range map[string]string{
		"show tables;":                       "pg_tables",
		"SHOW  materialized views":           "pg_matviews",
		"DESCRIBE public.trips":              "'public.trips'::regclass",
		`SHOW COLUMNS FROM "Trips";`:         `'"Trips"'::regclass`,
		"SHOW CREATE MATERIALIZED VIEW hot;": "weir_statement('hot'::regclass)",
		`SHOW CREATE STREAM shop."Orders"`:   `weir_statement('shop."Orders"'::regclass)`,
	} {
		if got := Plain(text); !strings.Contains(got, want) {
			t.Errorf("%s: %s", text, got)
		}
	}
	for _, text := range []string{
		"SHOW search_path", "SELECT 'SHOW TABLES'", "SHOW TABLES; SELECT 1", "DESCRIBE x'; DROP TABLE y",
	} {
		if got := Plain(text); got != text {
			t.Errorf("%s: %s", text, got)
		}
	}
}

// TestBeside: a text gets the relations that it may ask about, and no other text pays for them.
func TestBeside(t *testing.T) {
	s := testSource()
	view := &catalog.Relation{
		Name: "hot", Kind: catalog.View, Owner: "ann", Version: 1, Key: []int{0}, SQL: "AS SELECT 1",
		Columns: []catalog.Column{{Name: "n", Type: value.Of(value.Int8)}},
	}
	if _, err := s.Catalog().Create(view); err != nil {
		t.Fatal(err)
	}
	if cat, views := Overlay("SELECT id FROM trips", s); cat != s.Catalog() || len(views) > 0 {
		t.Errorf("%d relations for a query of none", len(views))
	}
	cat, views := Overlay("SELECT name, n FROM WEIR_VIEWS, trips", s)
	def := cat.Lookup("weir_views")
	if def == nil || len(views) != 1 || s.Catalog().Lookup("weir_views") != nil {
		t.Fatalf("%d relations", len(views))
	}
	scan := func(of *catalog.Relation, columns ...int) plan.Node {
		fields := make([]plan.Field, len(columns))
		return &plan.Filter{Input: &plan.Scan{Relation: of.ID, Columns: columns, Fields: fields}}
	}
	filled, ok := views.Fill(scan(def, 7, 0)).Children()[0].(*plan.Values)
	if !ok || len(filled.Rows) != 1 || filled.Rows[0][0].I != 200 || filled.Rows[0][1].S != "hot" {
		t.Errorf("filled with %+v", filled)
	}
	if _, ok := views.Fill(scan(view, 0)).Children()[0].(*plan.Scan); !ok {
		t.Error("a relation of the network is filled too")
	}
}

// TestOwnFunctionsAreListed: pg_proc has the library, and says with one form what is there for
// every type.
func TestOwnFunctionsAreListed(t *testing.T) {
	got := map[string]string{}
	for _, r := range builtin().procs {
		name := r["proname"].(string)
		got[name] += fmt.Sprintf("%s%v->%v ", r["prokind"], r["proargtypes"], r["prorettype"])
	}
	for name, want := range map[string]string{
		"array_length": "f[2277 23]->23 ", "bit_and": "a[21]->21 a[23]->23 a[20]->20 ",
		"lag": "w[2283]->2283 w[2283 23]->2283 w[2283 23 2283]->2283 ", "every": "a[16]->16 ",
		"row_number": "w[]->20 ", "unnest": "f[2277]->2283 f[4451]->3904 f[4536]->3926 f[4532]->3906 " +
			"f[4535]->3912 f[4533]->3908 f[4534]->3910 ",
	} {
		if got[name] != want {
			t.Errorf("%s: %s, not %s", name, got[name], want)
		}
	}
}

// TestPlainKnowsWhatDriversAsk: the query of asyncpg keeps its parameter.
func TestPlainKnowsWhatDriversAsk(t *testing.T) {
	asked := "WITH RECURSIVE typeinfo_tree(oid) AS (\n SELECT 1 WHERE ti.oid = any($1::oid[])\n)\n" +
		"SELECT DISTINCT *\nFROM\n    typeinfo_tree\nORDER BY\n    depth DESC\n"
	got := Plain(asked)
	if strings.Contains(got, "typeinfo_tree") || !strings.Contains(got, "ANY($1::oid[])") {
		t.Error(got)
	}
	if oids := OidParams(got); len(oids) != 1 || oids[0] != 1028 {
		t.Error(oids)
	}
}
