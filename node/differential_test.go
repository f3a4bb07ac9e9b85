package node_test

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgconn"

	"weir/app/auth"
	"weir/internal/longtest"
	"weir/node"
	"weir/node/nodetest"
	"weir/protocol"
	"weir/stream/sql"
	"weir/stream/streamtest/postgres"
	"weir/testnet/abcisim"
	"weir/testnet/sqldiff"
)

var (
	searchSeed       = flag.Uint64("sqldiff.seed", 1, "the first seed of TestSearchPrograms")
	searchStatements = flag.Int("sqldiff.statements", longtest.Choose(300, 3000), "its statements")
	searchRoutines   = flag.Int("sqldiff.routines", longtest.Choose(100, 700), "those with routines")
	searchTime       = flag.Duration("sqldiff.time", 0, "when it stops at the latest")
	searchWithout    = flag.String("sqldiff.without", "^$", "the productions that it leaves out")
	searchShrink     = flag.Int("sqldiff.shrink", 1, "how many differences of each kind it shrinks")
	restores         = flag.Bool("sqldiff.restore", false, "dump and restore Weir's schema after DDL")
	stride           = flag.Int("sqldiff.stride", longtest.Choose(211, 53), "run one combination in n")
)

func newestVersion(g *auth.Genesis) {
	g.ProtocolVersion, g.Parameters = protocol.Newest, auth.ParametersOf(protocol.Newest)
}

// TestScriptsEqualPostgres runs the programs whose results once differed from PostgreSQL's. Each is
// named after its symptom.
func TestScriptsEqualPostgres(t *testing.T) {
	longtest.Require(t, "proves thousands of queries")
	reference := referenceDatabase(t)
	tester := newProvingTester(t, reference)
	files, err := filepath.Glob("testdata/differential/*.sql")
	if err != nil || len(files) == 0 {
		t.Fatal("no scripts: ", err)
	}
	for _, file := range files {
		t.Run(strings.TrimSuffix(filepath.Base(file), ".sql"), func(t *testing.T) {
			script, err := os.ReadFile(file)
			if err == nil {
				err = tester.RunScript(t.Context(), string(script))
			}
			if err != nil {
				t.Error(err)
			}
		})
	}
}

// TestCombinationsEqualPostgres passes each type through each construct and function.
func TestCombinationsEqualPostgres(t *testing.T) {
	reference := referenceDatabase(t)
	tester := newProvingTester(t, reference)
	files, err := filepath.Glob("testdata/combinations/*.txt")
	if err != nil || len(files) == 0 {
		t.Fatal("no combinations: ", err)
	}
	for _, file := range files {
		t.Run(strings.TrimSuffix(filepath.Base(file), ".txt"), func(t *testing.T) {
			script, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			c, err := tester.RunCombinations(t.Context(), string(script), *stride)
			for _, d := range c.Differences {
				t.Error(d)
			}
			t.Logf("%d compared, %d refused by Weir alone", c.Compared, c.Refused)
			if err != nil || c.Compared < 4*c.Refused {
				t.Errorf("it compares too little: %v", err)
			}
		})
	}
}

// TestProgramsEqualPostgres runs a few generated programs on a real node.
func TestProgramsEqualPostgres(t *testing.T) {
	reference := referenceDatabase(t)
	tester := newTester(t, nodetest.Start(t, newestVersion).PG, reference)
	always := func(*sqldiff.Difference) bool { return true }
	for seed := range uint64(4) {
		if err := tester.Run(t.Context(), seed, always); err != nil {
			t.Errorf("seed %d: %v", seed, err)
		}
	}
	if r := tester.Report; r.Accepted < r.Statements/2 || r.Statements < 200 {
		t.Errorf("the programs compare too little: %s", r.Summary())
	}
}

// TestSearchPrograms runs generated programs without consensus, which is several times as fast.
// With -v it reports the statements that Weir refuses and the constructs that were never generated:
//
//	go test ./node -v -timeout 0 -run TestSearchPrograms -sqldiff.statements 1000000
func TestSearchPrograms(t *testing.T) { search(t, sqldiff.New, *searchStatements) }

// TestSearchRoutines is the same for programs that define routines and triggers.
func TestSearchRoutines(t *testing.T) {
	r := search(t, sqldiff.NewForRoutines, *searchRoutines)
	if r == nil || r.Accepted < r.Statements*3/4 {
		t.Error("the programs compare too little")
	}
}

type testerMaker func(weir, postgres *pgconn.PgConn) (*sqldiff.Tester, error)

func search(t *testing.T, maker testerMaker, statements int) (report *sqldiff.Report) {
	reference := referenceDatabase(t)
	seed, start, seen := *searchSeed, time.Now(), map[string]int{}
	shrink := func(d *sqldiff.Difference) bool {
		seen[d.Kind]++
		return seen[d.Kind] <= *searchShrink
	}
	more := func() bool {
		return report == nil || report.Statements < statements &&
			(*searchTime == 0 || time.Since(start) < *searchTime)
	}
	for more() {
		// The store is in memory and keeps every block, so each network runs only some programs.
		first := seed
		t.Run(fmt.Sprint("from ", seed), func(t *testing.T) {
			tester := newProvingTesterOf(t, reference, maker)
			if report != nil {
				tester.Continue(report)
			}
			tester.Without(regexp.MustCompile(*searchWithout))
			report = tester.Report
			for last := seed + 200; seed < last && more(); seed++ {
				err := tester.Run(t.Context(), seed, shrink)
				if d, ok := errors.AsType[*sqldiff.Difference](err); ok && seen[d.Kind] > *searchShrink {
					t.Errorf("seed %d: %s\n%.600s\n  Weir: %.600s\n  PostgreSQL: %.600s", seed, d.Kind,
						d.Program[len(d.Program)-1], d.Weir, d.Postgres)
				} else if ok {
					t.Errorf("seed %d: %v", seed, err)
				} else if err != nil {
					seed++
					t.Fatalf("seed %d: %v", seed-1, err)
				}
			}
			t.Log(report.Summary())
		})
		if seed == first { // a server could not be reached
			return report
		}
	}
	t.Log(report)
	return report
}

// referenceDatabase starts PostgreSQL and returns the connection string of a database with Weir's
// locale.
func referenceDatabase(t *testing.T) string {
	server := postgres.StartServer(t, "fsync=off", "synchronous_commit=off", "jit=off",
		"full_page_writes=off", "autovacuum_naptime=10", "log_min_messages=fatal")
	const create = "CREATE DATABASE reference TEMPLATE template0 LOCALE 'C.UTF-8'"
	if err := server.Connect(t, "postgres").Exec(t.Context(), create).Close(); err != nil {
		t.Skipf("PostgreSQL has no locale C.UTF-8: %v", err)
	}
	return "host=" + server.Dir + " user=weir dbname=reference"
}

// newProvingTester starts Weir without consensus, and also verifies a proof of each query.
func newProvingTester(t *testing.T, reference string) *sqldiff.Tester {
	return newProvingTesterOf(t, reference, sqldiff.New)
}

func newProvingTesterOf(t *testing.T, reference string, maker testerMaker) *sqldiff.Tester {
	address, a := node.ServeApplication(t, newestVersion)
	tester, proofs := newTesterOf(t, address, reference, maker), 0
	o := sql.Options{Role: "weir", Path: []string{"p"}}
	tester.ProveWith(func(text string) error {
		proven, err := abcisim.CheckProof(a.Snapshot(), text, o)
		if proven {
			proofs++
		}
		return err
	})
	err := tester.RunScript(t.Context(), "CREATE TABLE t (n int);\nSELECT n FROM t;\n")
	if err != nil || proofs == 0 {
		t.Fatal("a simple query was not proven: ", err)
	}
	t.Cleanup(func() { t.Logf("%d queries proven", proofs) })
	return tester
}

func newTester(t *testing.T, address, reference string) *sqldiff.Tester {
	return newTesterOf(t, address, reference, sqldiff.New)
}

func newTesterOf(t *testing.T, address, reference string, maker testerMaker) *sqldiff.Tester {
	connect := func(dsn string) (c *pgconn.PgConn) {
		config, err := pgconn.ParseConfig(dsn)
		if err != nil {
			t.Fatal(err)
		}
		config.OnNotice = sqldiff.RecordNotice
		eventually(t, "PostgreSQL recovered", func() bool { // a few programs crash it
			c, err = pgconn.ConnectConfig(t.Context(), config)
			refusal, ok := errors.AsType[*pgconn.PgError](err)
			return !ok || refusal.Code != "57P03"
		})
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = c.Close(context.Background()) })
		return c
	}
	tester, err := maker(connect("postgres://weir@"+address+"/weir"), connect(reference))
	if err != nil {
		t.Fatal(err)
	}
	if *restores {
		tester.RestoreWith(restoreSchema(t, address))
	}
	return tester
}
