package queuetest

import (
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"weir/internal/longtest"
)

// peersDir is the directory in which scripts/peers installs the jars.
const peersDir = "/opt/weir-peers"

// startTimeout is how long a broker may take to start. On two busy cores it has taken more than a
// minute.
const startTimeout = 3 * time.Minute

// classpath returns the class path of a broker, and skips the test if it is not installed.
func classpath(t testing.TB, peer string) string {
	t.Helper()
	longtest.Require(t, "runs a broker")
	if _, err := exec.LookPath("java"); err != nil {
		t.Skip("brokers need Java: ", err)
	}
	dir := filepath.Join(peersDir, peer)
	if jars, _ := filepath.Glob(filepath.Join(dir, "*.jar")); len(jars) == 0 {
		t.Skipf("%s has no jars: scripts/peers installs them", dir)
	}
	return filepath.Join(dir, "*")
}

// java is a Java process that runs until kill is called. It is supervised by a shell whose standard
// input is a pipe from the test. When the test process exits and the pipe closes, the shell kills
// the Java process and deletes its directory.
type java struct {
	cmd *exec.Cmd
	in  io.WriteCloser
	log *os.File
}

const guard = `dir=$1; shift; "$@" & read -r keep; kill -9 $!; wait; [ "$keep" ] || rm -rf "$dir"`

// run starts a Java program, and waits until it listens on address.
func run(t testing.TB, dir, address string, args ...string) *java {
	t.Helper()
	log := filepath.Join(dir, "log")
	args = append([]string{
		"-c", guard, "sh", dir, "java", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC",
		"-Dorg.slf4j.simpleLogger.defaultLogLevel=warn",
	}, args...)
	j := &java{cmd: exec.Command("sh", args...)}
	var err error
	j.log, err = os.OpenFile(log, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	must(t, err)
	j.cmd.Stdout, j.cmd.Stderr = j.log, j.log
	j.in, err = j.cmd.StdinPipe()
	must(t, err)
	must(t, j.cmd.Start())
	for end := time.Now().Add(startTimeout); ; time.Sleep(20 * time.Millisecond) {
		c, err := net.Dial("tcp", address)
		if err == nil {
			_ = c.Close()
			return j
		}
		if time.Now().After(end) {
			j.kill()
			text, _ := os.ReadFile(log)
			t.Fatalf("%s does not answer: %v\n%s", address, err, text)
		}
	}
}

// kill kills the process with SIGKILL and waits for it to exit. Its directory is preserved.
func (j *java) kill() {
	_, _ = io.WriteString(j.in, "keep\n")
	_ = j.in.Close()
	_ = j.cmd.Wait()
	_ = j.log.Close()
}

// Brokers use ports below the ephemeral range and above those of package nodetest.
const (
	firstPort     = 12_000
	lastPort      = 12_999
	portRangeSize = 5 // one lock port and four usable ports
)

// locks holds the listeners that reserve port ranges for this process.
var locks []net.Listener

// ports reserves four consecutive free ports against other test processes, and returns the first.
func ports(t testing.TB) int {
	t.Helper()
	for base := firstPort; base+portRangeSize <= lastPort+1; base += portRangeSize {
		lock, err := net.Listen("tcp", loopback(base))
		if err != nil {
			continue
		}
		free := true
		for port := base + 1; port < base+portRangeSize; port++ {
			l, err := net.Listen("tcp", loopback(port))
			if free = free && err == nil; err == nil {
				_ = l.Close()
			}
		}
		if free {
			locks = append(locks, lock)
			return base + 1
		}
		_ = lock.Close()
	}
	t.Fatalf("no %d free ports in a row from %d to %d", portRangeSize, firstPort, lastPort)
	return 0
}

func loopback(port int) string { return fmt.Sprintf("127.0.0.1:%d", port) }

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
