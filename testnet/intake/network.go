package intake

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgconn"

	"weir/node/nodetest"
	"weir/testnet"
)

// network is a process of weir dev.
type network struct {
	t            *testing.T
	binary, home string
	port         int // of PostgreSQL's protocol; that of HTTP follows it
	process      *exec.Cmd
	conn         *pgconn.PgConn
}

func startNetwork(t *testing.T, binary string) *network {
	t.Helper()
	n := &network{t: t, binary: binary, home: t.TempDir(), port: nodetest.ReservePorts(t)}
	_, err := testnet.SingleOf(testnet.Options{
		Dir: filepath.Join(n.home, "dev"), ChainID: "weir-dev", Homes: testnet.MakeHomes,
		Ports: testnet.Ports{
			PG: n.port, HTTP: n.port + 1, P2P: n.port + 2, RPC: n.port + 3,
			Metrics: nodetest.ReservePorts(t),
		},
	})
	must(t, err)
	t.Cleanup(n.kill)
	n.start()
	return n
}

func (n *network) start() {
	log, err := os.Create(filepath.Join(n.home, "log"))
	must(n.t, err)
	defer log.Close()
	n.process = exec.Command(n.binary, "dev", "--home", n.home)
	n.process.Stderr = log
	must(n.t, n.process.Start())
	for range 2400 {
		n.conn, err = pgconn.Connect(n.t.Context(),
			fmt.Sprintf("postgresql://weir@127.0.0.1:%d/weir?weir.max_lag=0", n.port))
		if err == nil {
			return
		}
		time.Sleep(50 * time.Millisecond)
	}
	out, _ := os.ReadFile(log.Name()) // only for the message
	n.t.Fatalf("weir dev does not accept connections: %v\n%s", err, out)
}

func (n *network) kill() {
	_ = n.process.Process.Kill() // it may have ended
	_ = n.process.Wait()
	if n.conn != nil {
		_ = n.conn.Conn().Close()
	}
}

// rows runs a statement, and returns the first columns of its result.
func (n *network) rows(sql string) (rows []Row) {
	n.t.Helper()
	result := n.conn.ExecParams(n.t.Context(), sql, nil, nil, nil, nil).Read()
	if result.Err != nil {
		n.t.Fatalf("%s: %v", sql, result.Err)
	}
	for _, values := range result.Rows {
		var r Row
		for i, v := range values {
			if r[i] = string(v); v != nil && len(v) == 0 {
				r[i] = "(empty text)"
			}
		}
		rows = append(rows, r)
	}
	return rows
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
