package node_test

import (
	"flag"
	"os"
	"strings"
	"testing"
	"testing/fstest"

	"weir/node"
)

var regressDir = flag.String("sqldiff.regress", "", "src/test/regress of PostgreSQL 15.18")

// TestRegressionSuite runs the scripts that testdata/regress.txt lists.
func TestRegressionSuite(t *testing.T) {
	if *regressDir == "" {
		t.Skip("it needs the sources of PostgreSQL: see -sqldiff.regress")
	}
	list, err := os.ReadFile("testdata/regress.txt")
	if err != nil {
		t.Fatal(err)
	}
	var scripts []string
	for line := range strings.Lines(string(list)) {
		if !strings.HasPrefix(line, "#") {
			scripts = append(scripts, strings.Fields(line)...)
		}
	}
	compared, reordered, refused := 0, 0, 0
	for _, name := range scripts {
		t.Run(name, func(t *testing.T) {
			tester := newTester(t, node.ServeWithoutConsensus(t, newestVersion), referenceDatabase(t))
			r, err := tester.RunRegression(t.Context(), os.DirFS(*regressDir), name)
			if err != nil {
				t.Error(err)
			}
			for _, d := range r.Differences {
				t.Error(d)
			}
			compared, reordered, refused = compared+r.Compared, reordered+r.Reordered, refused+r.Refused
		})
	}
	t.Logf("%d statements compared, %d of them with another order of ties; %d refused by Weir alone",
		compared, reordered, refused)
}

func TestRegressionScriptsShowDifferences(t *testing.T) {
	suite := fstest.MapFS{
		"data/t.data": {Data: []byte("a\n")},
		"sql/test_setup.sql": {Data: []byte(`CREATE TABLE shared (s name);
\set filename :abs_srcdir '/data/t.data'
COPY shared FROM :'filename';`)},
		"sql/one.sql": {Data: []byte(`COPY shared FROM stdin; -- ;
b;
\.
BEGIN;
INSERT INTO shared VALUES (B'1');
SELECT 1 / 0;
SELECT 1 / (count(*) = 2)::int, $x$;$x$ FROM shared;
COMMIT;
SELECT version();`)},
	}
	tester := newTester(t, node.ServeWithoutConsensus(t, newestVersion), referenceDatabase(t))
	r, err := tester.RunRegression(t.Context(), suite, "one")
	if err != nil || r.Compared != 10 || r.Refused != 1 || len(r.Differences) != 1 {
		t.Fatalf("%+v, %v", r, err)
	}
}

// A rule for what SQL leaves open must not hide another difference in the same statement, for which
// the name of a type that Weir lacks stands.
func TestRegressionRulesAreNarrow(t *testing.T) {
	const script = `CREATE TABLE t (k int PRIMARY KEY, v int);
INSERT INTO t VALUES (2, 0), (1, 0);
SELECT k, row_number() OVER (ORDER BY v), $x FROM t;
SELECT jsonb_path_query('[{"a": [1]}, {"b": 2}]', '$[*].keyvalue()'), $x;
CREATE SEQUENCE s;
SELECT nextval('s') / 0;
SELECT nextval('s'), $x;
SELECT last_value, log_cnt, $x FROM s;`
	const differs = "pg_typeof(pg_typeof(0))::text AS x"
	for column, want := range map[string][2]int{"1": {1, 0}, differs: {0, 4}} {
		suite := fstest.MapFS{
			"sql/test_setup.sql": {},
			"sql/one.sql":        {Data: []byte(strings.ReplaceAll(script, "$x", column))},
		}
		tester := newTester(t, node.ServeWithoutConsensus(t, newestVersion), referenceDatabase(t))
		r, err := tester.RunRegression(t.Context(), suite, "one")
		if err != nil || r.Refused != 0 || [2]int{r.Reordered, len(r.Differences)} != want {
			t.Errorf("%s: %+v, %v", column, r, err)
		}
	}
}
