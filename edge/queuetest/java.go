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

// peers is where scripts/peers puts jars.
const peers = "/opt/weir-peers"

// starting is how long a broker may take to answer: two busy cores have taken more than one minute.
const starting = 3 * time.Minute

// classes returns the jars of a peer, and skips the test where there are none.
func classes(t testing.TB, peer string) string {
	t.Helper()
	longtest.Require(t, "runs a broker")
	if _, err := exec.LookPath("java"); err != nil {
		t.Skip("brokers need Java: ", err)
	}
	dir := filepath.Join(peers, peer)
	if jars, _ := filepath.Glob(filepath.Join(dir, "*.jar")); len(jars) == 0 {
		t.Skipf("%s has no jars: scripts/peers installs them", dir)
	}
	return filepath.Join(dir, "*")
}

// java is a program that runs until kill. A shell stands between: when the pipe to it ends, with
// the test's process, it kills the program and deletes its folder.
type java struct {
	cmd *exec.Cmd
	in  io.WriteCloser
	log *os.File
}

const guard = `dir=$1; shift; "$@" & read -r keep; kill -9 $!; wait; [ "$keep" ] || rm -rf "$dir"`

// run starts a program of Java, and returns when something listens at its address.
func run(t testing.TB, dir, address string, args ...string) *java {
	t.Helper()
	log := filepath.Join(dir, "log")
	args = append([]string{
		"-c", guard, "sh", dir, "java", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC",
		"-Dorg.slf4j.simpleLogger.defaultLogLevel=warn",
	}, args...)
	j := &java{cmd: exec.Command("sh", args...)}
	var err error
	if j.log, err = os.OpenFile(log, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600); err != nil {
		t.Fatal(err)
	}
	j.cmd.Stdout, j.cmd.Stderr = j.log, j.log
	if j.in, err = j.cmd.StdinPipe(); err != nil {
		t.Fatal(err)
	}
	if err := j.cmd.Start(); err != nil {
		t.Fatal(err)
	}
	for end := time.Now().Add(starting); ; time.Sleep(20 * time.Millisecond) {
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

// kill ends the program with SIGKILL, and waits for that. Its folder stays.
func (j *java) kill() {
	_, _ = io.WriteString(j.in, "keep\n")
	_ = j.in.Close()
	_ = j.cmd.Wait()
	_ = j.log.Close()
}

// The ports of brokers lie below those that systems hand out to connections, and above those of
// package nodetest.
const (
	firstPort = 12_000
	lastPort  = 12_999
	block     = 5 // a lock and four ports
)

// locks are held by this process.
var locks []net.Listener

// ports returns the first of four free ports in a row, which no other process gets meanwhile.
func ports(t testing.TB) int {
	t.Helper()
	for base := firstPort; base+block <= lastPort+1; base += block {
		lock, err := net.Listen("tcp", loopback(base))
		if err != nil {
			continue
		}
		free := true
		for port := base + 1; port < base+block; port++ {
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
	t.Fatalf("no %d free ports in a row from %d to %d", block, firstPort, lastPort)
	return 0
}

func loopback(port int) string { return fmt.Sprintf("127.0.0.1:%d", port) }
