package corpus

import (
	"context"
	"encoding/base64"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgconn"

	"weir/client"
	"weir/client/api"
	"weir/client/verdict"
	"weir/internal/porttest"
	"weir/protocol"
	"weir/stream/streamtest/postgres"
	"weir/testnet/sqldiff"
)

var (
	binary  = flag.String("weir", "", "the binary whose proofs TestRecord records")
	release = flag.String("release", "", "the version of that binary")
)

// TestRecord writes the recordings that a release lacks. It needs PostgreSQL, against which sqldiff
// generates its statements.
func TestRecord(t *testing.T) {
	if *binary == "" || *release == "" {
		t.Skip("it needs -weir and -release")
	}
	const newest = int(protocol.Stable)
	for version := int(protocol.OldestWritable); version <= newest; version++ {
		record(t, fmt.Sprint("features-v", version), version, (*recorder).features)
		record(t, fmt.Sprint("sqlfuzz-v", version), version, func(r *recorder) {
			r.randomQueries(uint64(version)<<20, 100*version*version)
		})
	}
	record(t, "programs", newest, (*recorder).programs)
	record(t, "combinations", newest, (*recorder).combinations)
}

// recorder collects proofs from a network that the binary runs.
type recorder struct {
	t      *testing.T
	pg     string
	client *client.Client

	slots   chan struct{} // concurrent requests share a header, which saves time and space
	pending sync.WaitGroup
	mu      sync.Mutex
	recording
}

func record(t *testing.T, name string, version int, fill func(*recorder)) {
	t.Run(name, func(t *testing.T) {
		path := filepath.Join("testdata", *release, name+".zst")
		if _, err := os.Stat(path); err == nil {
			t.Skip("it has been recorded, and must not change")
		}
		t.Parallel()
		r := startRecorder(t, version)
		fill(r)
		r.pending.Wait()
		if len(r.proofs) == 0 {
			t.Fatal("no query was proven")
		}
		r.must(os.MkdirAll(filepath.Dir(path), 0o755))
		r.must(r.write(path))
		t.Logf("%d proofs", len(r.proofs))
	})
}

func startRecorder(t *testing.T, version int) *recorder {
	r := &recorder{t: t, pg: porttest.Address(t), slots: make(chan struct{}, 40)}
	home, address := t.TempDir(), porttest.Address(t)
	node := exec.Command(*binary, "dev", "--home", home, "--protocol", strconv.Itoa(version),
		"--pg", r.pg, "--http", address, "--wasm")
	r.must(node.Start())
	t.Cleanup(func() { _, _ = node.Process.Signal(os.Interrupt), node.Wait() })
	var err error
	r.client, err = client.New("http://" + address)
	r.must(err)
	for range 600 {
		if _, err = r.client.Query(t.Context(), "SELECT 1 AS OF HEIGHT 2"); err == nil {
			break
		}
		time.Sleep(100 * time.Millisecond)
	}
	r.must(err)
	r.genesis, err = os.ReadFile(filepath.Join(home, "dev", "config", "genesis.json"))
	r.must(err)
	return r
}

func (r *recorder) must(err error) {
	r.t.Helper()
	if err != nil {
		r.t.Fatal(err)
	}
}

func (r *recorder) connect(dsn string) *pgconn.PgConn {
	c, err := pgconn.Connect(r.t.Context(), dsn)
	r.must(err)
	r.t.Cleanup(func() { _ = c.Close(context.Background()) })
	return c
}

func (r *recorder) session() *pgconn.PgConn {
	return r.connect("postgres://weir@" + r.pg + "/weir")
}

// maxRecorded is the size of the largest file that is worth its space.
const maxRecorded = 64 << 10

// prove fetches a proof in the background, and keeps it if the release itself accepts it. A query
// that begins with WHY is proven with its lineage.
func (r *recorder) prove(path, query string) {
	r.slots <- struct{}{}
	r.pending.Go(func() {
		defer func() { <-r.slots }()
		file, err := r.fetch(api.WithSearchPath(r.t.Context(), api.SearchPath{List: path}), query)
		var v *verdict.Verdict
		if err == nil {
			v, err = verdict.Verify(file, verdict.Options{Genesis: r.genesis})
		}
		if err != nil || len(file) > maxRecorded {
			r.t.Logf("not recorded: %.200s: %d bytes, %v", query, len(file), err)
			return
		}
		r.mu.Lock()
		defer r.mu.Unlock()
		r.proofs = append(r.proofs, proof{file, digest(v)})
	})
}

func (r *recorder) fetch(ctx context.Context, query string) ([]byte, error) {
	query, lineage := strings.CutPrefix(query, "WHY ")
	if !lineage {
		return r.client.ProveRanges(ctx, query)
	}
	l, err := r.client.Why(ctx, query, api.WhyOptions{Proof: true})
	if err != nil {
		return nil, err
	}
	return l.Proof, nil
}

// features runs testdata/features.sql. Older protocol versions refuse some of its statements.
func (r *recorder) features() {
	script, err := os.ReadFile("testdata/features.sql")
	r.must(err)
	module, err := os.ReadFile("../../stream/wasm/testdata/rust.wasm")
	r.must(err)
	conn, path := r.session(), ""
	for line := range strings.Lines(string(script)) {
		if query, ok := strings.CutPrefix(line, "? "); ok {
			r.prove(path, strings.TrimSpace(query))
			continue
		}
		r.pending.Wait()
		if list, ok := strings.CutPrefix(line, "SET search_path = "); ok {
			path = strings.TrimSpace(list)
		}
		line = strings.ReplaceAll(line, "$MODULE", base64.StdEncoding.EncodeToString(module))
		if err := conn.Exec(r.t.Context(), line).Close(); err != nil {
			r.t.Logf("%.100s: %v", line, err)
		}
	}
}

func (r *recorder) randomQueries(seed uint64, n int) {
	conn := r.session()
	r.must(conn.Exec(r.t.Context(), sqldiff.ViewSchema).Close())
	for table := range 3 {
		r.must(conn.Exec(r.t.Context(), fmt.Sprintf(`INSERT INTO t%d VALUES (1, 0, %[1]d, 'a'),
			(2, NULL, 1, ''), (3, 1, NULL, 'ab'), (%d, 2, -1, NULL), (9, 1, 3, 'B')`, table, 4+table),
		).Close())
	}
	for i := range uint64(n) {
		r.prove("", sqldiff.ViewQuery(seed+i))
	}
}

func (r *recorder) tester() *sqldiff.Tester {
	server := postgres.StartServer(r.t, "fsync=off", "jit=off")
	r.must(server.Connect(r.t, "postgres").Exec(r.t.Context(),
		"CREATE DATABASE reference TEMPLATE template0 LOCALE 'C.UTF-8'").Close())
	tester, err := sqldiff.New(r.session(), server.Connect(r.t, "reference"))
	r.must(err)
	tester.ProveWith(func(query string) error {
		r.prove("p", query)
		return nil
	})
	return tester
}

func (r *recorder) programs() {
	tester := r.tester()
	for seed := range uint64(30) {
		err := tester.Run(r.t.Context(), seed, func(*sqldiff.Difference) bool { return false })
		if _, differs := errors.AsType[*sqldiff.Difference](err); !differs {
			r.must(err)
		}
	}
}

func (r *recorder) combinations() {
	tester := r.tester()
	for _, name := range []string{
		"constructs", "equal", "expressions", "extremes", "functions", "literals", "order", "pairs",
	} {
		script, err := os.ReadFile("../../node/testdata/combinations/" + name + ".txt")
		r.must(err)
		_, err = tester.RunCombinations(r.t.Context(), string(script), 13)
		r.must(err)
		r.pending.Wait()
	}
}
