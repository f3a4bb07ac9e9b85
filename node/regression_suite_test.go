package node_test

import (
	"flag"
	"os"
	"slices"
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
	var scripts, known []string
	for line := range strings.Lines(string(list)) {
		if words := strings.Fields(line); strings.HasPrefix(line, "run ") {
			scripts = append(scripts, words[1:]...)
		} else if strings.HasPrefix(line, "known ") {
			known = append(known, words[1:]...)
		}
	}
	compared, refused, different, ran, stale := 0, 0, 0, 0, slices.Clone(known)
	for _, name := range scripts {
		t.Run(name, func(t *testing.T) {
			tester := newTester(t, node.ServeWithoutConsensus(t, newestVersion), referenceDatabase(t))
			r, err := tester.RunRegression(t.Context(), os.DirFS(*regressDir), name)
			if err != nil {
				t.Error(err)
			}
			for id, d := range r.Differences {
				if different++; !slices.Contains(known, id) {
					t.Errorf("%s: %s", id, d)
				} else {
					t.Logf("known %s: %s", id, d)
				}
				stale = slices.DeleteFunc(stale, func(k string) bool { return k == id })
			}
			compared, refused, ran = compared+r.Compared, refused+r.Refused, ran+1
		})
	}
	if ran == len(scripts) && len(stale) > 0 {
		t.Errorf("these statements no longer differ, so remove them from the list: %s", stale)
	}
	t.Logf("%d statements compared, %d differ, %d refused by Weir alone", compared, different, refused)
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
