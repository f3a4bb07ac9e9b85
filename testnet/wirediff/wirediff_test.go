package wirediff_test

import (
	"context"
	"errors"
	"flag"
	"log/slog"
	"net"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"time"

	"weir/app/auth"
	"weir/client"
	"weir/client/lightclient"
	"weir/internal/proxytest"
	"weir/light"
	"weir/light/write"
	"weir/node/nodetest"
	"weir/stream/streamtest/postgres"
	"weir/testnet/wirediff"
)

var (
	firstSeed = flag.Uint64("seed", 1, "the first seed of TestSearch")
	programs  = flag.Uint64("programs", 12, "how many programs TestSearch runs at each kind of node")
	duration  = flag.Duration("time", 0, "run TestSearch for this long instead")
)

// atEachNode runs a test at a validator and at a light node, each beside its own PostgreSQL.
func atEachNode(t *testing.T, test func(*testing.T, *wirediff.Tester)) {
	var all sync.WaitGroup // unlike t.Parallel, this does not depend on the number of cores
	defer all.Wait()
	for name, start := range map[string]func(*testing.T) string{
		"node": func(t *testing.T) string { return nodetest.Start(t).DSN("weir") }, "light": startLight,
	} {
		all.Go(func() {
			t.Run(name, func(t *testing.T) {
				reference := postgres.StartServer(t, "fsync=off", "jit=off", "log_min_messages=fatal")
				tester, err := wirediff.New(t.Context(), start(t),
					"host="+reference.Dir+" user=weir dbname=postgres")
				if err != nil {
					t.Fatal(err)
				}
				defer tester.Close()
				test(t, tester)
			})
		})
	}
}

// startLight starts a network and a light node that signs writes, and returns the light node's DSN.
func startLight(t *testing.T) string {
	key, err := client.GenerateKey("user")
	if err != nil {
		t.Fatal(err)
	}
	n := nodetest.Start(t, func(g *auth.Genesis) {
		g.Roles[0].Keys = []auth.RoleKey{
			{Key: auth.Key(key.Public()), Writers: []string{auth.AnyWriter}},
		}
	})
	witness := httptest.NewServer(proxytest.New(t, n.URL())) // without one, each result has a warning
	t.Cleanup(witness.Close)
	dir, log := t.TempDir(), slog.New(slog.DiscardHandler)
	nodes, err := lightclient.Dial([]string{n.URL(), witness.URL}, client.New, dir, log)
	if err != nil {
		t.Fatal(err)
	}
	o := light.Options{
		Version: "test", Log: log, Sender: (&write.Options{Key: key, Dir: dir}).Sender,
		Follow: lightclient.Options{Root: n.Root(t), Nodes: nodes, Dir: dir, Log: log},
	}
	if o.PG, err = net.Listen("tcp", "127.0.0.1:0"); err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan error, 1)
	go func() { ended <- light.Run(ctx, o) }()
	t.Cleanup(func() {
		cancel()
		if err := <-ended; err != nil {
			t.Error(err)
		}
	})
	return "postgres://weir@" + o.PG.Addr().String() + "/weir"
}

// TestSearch runs generated programs, and shrinks the first difference of each kind.
func TestSearch(t *testing.T) {
	atEachNode(t, func(t *testing.T, tester *wirediff.Tester) {
		seed, end, seen := *firstSeed, time.Now().Add(*duration), map[string]bool{}
		for ; *duration == 0 && seed < *firstSeed+*programs || time.Now().Before(end); seed++ {
			err := tester.Run(t.Context(), wirediff.Generate(seed))
			d, differs := errors.AsType[*wirediff.Difference](err)
			switch {
			case differs && seen[d.Kind()]:
				t.Errorf("seed %d: %s", seed, d.Kind())
			case differs:
				seen[d.Kind()] = true
				t.Errorf("seed %d: %v", seed, tester.Shrink(t.Context(), d))
			case err != nil:
				t.Fatalf("seed %d: %v", seed, err)
			}
		}
		t.Logf("seeds %d to %d: %d equal replies, of which %d are errors", *firstSeed, seed-1,
			tester.Replies, tester.Errors)
		if tester.Errors == 0 || tester.Replies < 5*tester.Errors {
			t.Error("the programs compare too little")
		}
	})
}

func TestRegressions(t *testing.T) {
	atEachNode(t, func(t *testing.T, tester *wirediff.Tester) {
		for symptom, program := range regressions {
			t.Run(symptom, func(t *testing.T) {
				steps := strings.Split(strings.TrimSpace(program), "\n\t\t")
				if err := tester.Run(t.Context(), steps); err != nil {
					t.Error(err)
				}
			})
		}
	})
}

// regressions are the programs whose replies once differed, by symptom.
var regressions = map[string]string{
	"closing a suspended write loses the transaction": `
		query: BEGIN
		run 1: INSERT INTO t VALUES (4, 0) RETURNING id
		sync
		query: COMMIT`,
	"closing a suspended query loses the transaction": `
		query: BEGIN; INSERT INTO t VALUES (4, 0)
		run 1: SELECT id FROM t ORDER BY id
		close P _
		run 0: COMMIT`,
	"a suspended locking query undoes later writes": `
		query: BEGIN
		parse s: SELECT id FROM t ORDER BY id FOR UPDATE
		bind p s text
		execute p 1
		run 0: UPDATE t SET n = n + 10
		close P p
		run 0: UPDATE t SET n = n + 1 WHERE id = 1 RETURNING n
		query: COMMIT`,
	"a bound query sees later writes": `
		query: BEGIN
		parse s: SELECT id FROM t ORDER BY id
		bind p s text
		query: DELETE FROM t
		execute p 0`,
	"a portal outlives its transaction or savepoint": `
		query: BEGIN; SAVEPOINT s
		parse s: DELETE FROM t
		bind p s text
		query: ROLLBACK TO s
		execute p 0
		sync
		query: ROLLBACK; BEGIN
		bind p s text
		query: COMMIT; BEGIN
		execute p 0`,
	"a write with a row limit commits before Sync": `
		run 1: DELETE FROM t WHERE id = 1 RETURNING id
		flush
		run 0: SELEC`,
	"a statement commits if Close or Describe follows it": `
		run 0: CREATE TABLE d (id int)
		close S _
		describe S _`,
	"a COPY commits before Sync": `
		copy run done: 7,0
		run 0: INSERT INTO t VALUES (1, 0)`,
	"a Query commits the pipeline before it": `
		run 0: DELETE FROM t
		query: SELECT nothing FROM t`,
	"the first write of a batch gets the error of another": `
		run 0: INSERT INTO t VALUES (4, 0) RETURNING id
		parse kept: SELECT 1
		run 0: INSERT INTO t VALUES (1, 0)
		parse skipped: SELECT 1
		close S kept
		sync
		describe S kept
		describe S skipped
		sync
		query: DELETE FROM t; INSERT INTO missing VALUES (1)`,
	"the tag of a resumed portal counts all rows": `
		run 2: SELECT id FROM t ORDER BY id
		execute _ 2
		run 2: UPDATE t SET n = 0 RETURNING n
		execute _ 0
		execute _ 0`,
	"settings outlive the failure of their transaction": `
		query: BEGIN; SET application_name = 'a'; SAVEPOINT s; SET application_name = 'b'
		query: SELEC
		query: ROLLBACK TO s; RELEASE s
		query: SELEC`,
	"a failed commit cuts off the data of a COPY": `
		query: INSERT INTO u VALUES (1), (1); COPY (SELECT 1) TO STDOUT`,
	"COMMIT does not warn in an implicit transaction": `
		query: DELETE FROM t; COMMIT; SELECT 1`,
	"a suspended portal goes on in a failed transaction": `
		query: BEGIN
		parse s: SELECT id FROM t ORDER BY id
		bind p s text
		execute p 1
		query: SELEC
		execute p 1
		sync
		bind q s text`,
}
