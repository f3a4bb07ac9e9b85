package gateway_test

import (
	"bufio"
	"fmt"
	"math/rand/v2"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"sync/atomic"
	"testing"
	"time"

	"weir/client"
	"weir/edge/gateway"
	"weir/edge/source"
	"weir/internal/porttest"
)

// childHome is the environment variable that makes the test binary run as a gateway to be killed.
const childHome = "WEIR_TEST_GATEWAY"

const killedSettings = `
spool = {max = "8MiB"}
[network.plant]
nodes = ["%s"]
[[source]]
name = "lines"
key = "weir"
from = "tcp:%s?ack=%%06"
match = '^(?P<n>\d+)$'
id = "n"
wait = "50ms"
to = ["plant.got"]
`

// TestGatewayProcess is the child process that TestKilled kills.
func TestGatewayProcess(t *testing.T) {
	home := os.Getenv(childHome)
	if home == "" {
		t.Skip("is run by TestKilled")
	}
	text, err := os.ReadFile(filepath.Join(home, "edge.toml"))
	if err != nil {
		t.Fatal(err)
	}
	cfg := configOf(t, home, string(text), map[string]source.Open{"tcp": source.OpenTCP})
	cfg.Log = func(format string, args ...any) { fmt.Fprintf(os.Stderr, format+"\n", args...) }
	g, err := gateway.New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	if err := g.Run(t.Context()); err != nil {
		t.Fatal(err)
	}
}

// gatewayProcess is a gateway in a child process that the test kills repeatedly.
type gatewayProcess struct {
	t    *testing.T
	home string
	cmd  *exec.Cmd
}

func (p *gatewayProcess) start() {
	p.t.Helper()
	p.cmd = exec.Command(os.Args[0], "-test.run=^TestGatewayProcess$")
	p.cmd.Env = append(os.Environ(), childHome+"="+p.home)
	p.cmd.Stderr = os.Stderr
	if err := p.cmd.Start(); err != nil {
		p.t.Fatal(err)
	}
}

func (p *gatewayProcess) kill() {
	_ = p.cmd.Process.Kill() // the test notices if it has already exited
	_ = p.cmd.Wait()
}

// send sends numbered lines, starting at from, until all are acknowledged or the connection breaks.
// It returns the number of acknowledged lines.
func send(address string, from, count int) int {
	conn, err := net.Dial("tcp", address)
	if err != nil {
		return from
	}
	defer conn.Close()
	go func() {
		out := bufio.NewWriter(conn)
		for n := from; n < count; n++ {
			if _, err := fmt.Fprintln(out, n); err != nil {
				return
			}
		}
		_ = out.Flush() // a failure shows as missing acknowledgements
	}()
	receipts := make([]byte, 1024)
	for from < count {
		n, err := conn.Read(receipts)
		from += n
		if err != nil {
			return from
		}
	}
	return from
}

// TestKilled repeatedly kills a gateway while a device sends numbered lines, and checks that each
// line is committed exactly once.
func TestKilled(t *testing.T) {
	const kills = 12
	w := newTestNetwork(t, "CREATE STREAM got (n bigint)")
	home := t.TempDir()
	if err := client.HomeKeys(home).Save(w.key); err != nil {
		t.Fatal(err)
	}
	address := porttest.Address(t)
	text := fmt.Sprintf(killedSettings, w.URL(), address)
	if err := os.WriteFile(filepath.Join(home, "edge.toml"), []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	draw := rand.New(rand.NewPCG(3, 4))
	p := &gatewayProcess{t: t, home: home}
	p.start()
	defer func() { p.kill() }()
	done, count := make(chan struct{}), 0
	var enough atomic.Bool
	go func() {
		defer close(done)
		for to := 0; !enough.Load() || count < to; {
			// Send a few lines at a time, so that the kills hit the gateway at every stage.
			if count == to {
				to += 400
			}
			count = send(address, count, to)
			time.Sleep(20 * time.Millisecond)
		}
	}()
	for range kills {
		time.Sleep(time.Duration(50+draw.IntN(300)) * time.Millisecond)
		p.kill()
		p.start()
	}
	enough.Store(true)
	select {
	case <-done:
	case <-t.Context().Done():
		t.Fatal("the time is over")
	}
	rows := w.int(t, "SELECT count(*) FROM got")
	for end := time.Now().Add(time.Minute); rows < count && time.Now().Before(end); {
		time.Sleep(100 * time.Millisecond)
		rows = w.int(t, "SELECT count(*) FROM got")
	}
	distinct := w.int(t, "SELECT count(DISTINCT n) FROM got")
	if rows != count || distinct != count || count == 0 {
		t.Errorf("%d rows, %d distinct of %d", rows, distinct, count)
	}
	t.Logf("%d lines", count)
}
