package programs

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"sync"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"weir/internal/longtest"
	"weir/node/nodetest"
	"weir/testnet"
)

var buildDir string

func TestMain(m *testing.M) {
	var err error
	if buildDir, err = os.MkdirTemp("", "weir-programs"); err != nil {
		panic(err)
	}
	defer os.RemoveAll(buildDir)
	m.Run()
}

// weirBinary builds weir once for all tests.
var weirBinary = sync.OnceValues(func() (string, error) {
	out, err := exec.Command("go", "build", "-o", buildDir, "weir/cmd/weir").CombinedOutput()
	if err != nil {
		return "", fmt.Errorf("%w\n%s", err, out)
	}
	return filepath.Join(buildDir, "weir"), nil
})

// installed returns the directory into which scripts/peers.d installs a program, or skips the test.
func installed(t *testing.T, name string) string {
	t.Helper()
	dir := filepath.Join("/opt/weir-programs", name)
	if _, err := os.Stat(filepath.Join(dir, "installed")); err != nil {
		t.Skipf("%s is not installed: run scripts/peers", name)
	}
	return dir
}

// dev is a running weir dev. Its user and its database are both named weir.
type dev struct {
	binary, home string
	port         string // of the PostgreSQL listener on 127.0.0.1
	httpURL      string
	conn         *pgx.Conn
}

// startDev runs weir dev until the test ends.
func startDev(t *testing.T, flags ...string) *dev {
	t.Helper()
	longtest.Require(t, "builds weir and runs another program against it")
	binary, err := weirBinary()
	if err != nil {
		t.Fatal(err)
	}
	base := nodetest.ReservePorts(t)
	d := &dev{binary: binary, home: t.TempDir(), port: strconv.Itoa(base)}
	d.httpURL = "http://127.0.0.1:" + strconv.Itoa(base+1)
	// weir dev would take the peer ports from a range in which other tests look for theirs.
	_, err = testnet.SingleOf(testnet.Options{
		Dir: filepath.Join(d.home, "dev"), ChainID: "weir-dev", Homes: testnet.MakeHomes,
		Ports: testnet.Ports{
			PG: base, HTTP: base + 1, P2P: base + 2, RPC: base + 3, Metrics: nodetest.ReservePorts(t),
		},
	})
	if err != nil {
		t.Fatal(err)
	}
	log, err := os.Create(filepath.Join(d.home, "log"))
	if err != nil {
		t.Fatal(err)
	}
	defer log.Close()
	cmd := exec.CommandContext(t.Context(), binary,
		append([]string{"dev", "--home", d.home}, flags...)...)
	cmd.Stderr = log
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = cmd.Wait() }) // the test's context has killed it
	for range 1200 {
		if d.conn, err = pgx.Connect(t.Context(), d.url()); err == nil {
			t.Cleanup(func() { _ = d.conn.Close(context.Background()) })
			return d
		}
		time.Sleep(100 * time.Millisecond)
	}
	out, _ := os.ReadFile(log.Name())
	t.Fatalf("weir dev does not accept connections: %v\n%s", err, out)
	return nil
}

func (d *dev) url() string { return "postgresql://weir@127.0.0.1:" + d.port + "/weir" }

// run runs a program in dir, with libpq's variables pointing at the node, and returns its output.
func (d *dev) run(t *testing.T, dir, program string, args ...string) string {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), program, args...)
	cmd.Dir = dir
	cmd.Env = append(os.Environ(),
		"PGHOST=127.0.0.1", "PGPORT="+d.port, "PGUSER=weir", "PGDATABASE=weir")
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%s %v: %v\n%s", program, args, err, out)
	}
	return string(out)
}

// exec runs statements.
func (d *dev) exec(t *testing.T, sql string) {
	t.Helper()
	if _, err := d.conn.PgConn().Exec(t.Context(), sql).ReadAll(); err != nil {
		t.Fatalf("%s: %v", sql, err)
	}
}

// rows returns the result of a query as psql -At prints it.
func (d *dev) rows(t *testing.T, sql string) string {
	t.Helper()
	result := d.conn.PgConn().ExecParams(t.Context(), sql, nil, nil, nil, nil).Read()
	if result.Err != nil {
		t.Fatalf("%s: %v", sql, result.Err)
	}
	lines := make([][]byte, len(result.Rows))
	for i, row := range result.Rows {
		lines[i] = bytes.Join(row, []byte("|"))
	}
	return string(bytes.Join(lines, []byte("\n")))
}

// expect compares the result of a query with want, in the form that rows returns.
func (d *dev) expect(t *testing.T, sql, want string) {
	t.Helper()
	if got := d.rows(t, sql); got != want {
		t.Errorf("%s\ngot:\n%s\nwant:\n%s", sql, got, want)
	}
}
