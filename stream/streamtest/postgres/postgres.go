package postgres

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgconn"
)

// Start runs a server without fsync and JIT until the test ends, and returns a connection to it.
// It skips the test under the same conditions as StartServer.
func Start(t testing.TB) *pgconn.PgConn {
	t.Helper()
	return StartServer(t, "fsync=off", "jit=off").Connect(t, "postgres")
}

// Server is a PostgreSQL server that listens only on a Unix socket. It can be killed and restarted.
type Server struct {
	Dir string // the directory of the socket, which clients pass as the host

	bin, data string
	settings  []string
	running   *exec.Cmd
}

// StartServer runs a server with settings such as "wal_level=logical" until the test ends. It skips
// the test with -short, or if PostgreSQL 15 cannot be run.
func StartServer(t testing.TB, settings ...string) *Server {
	t.Helper()
	return StartVersion(t, 15, settings...)
}

// StartVersion is like StartServer, but runs the given major version.
func StartVersion(t testing.TB, major int, settings ...string) *Server {
	t.Helper()
	if testing.Short() {
		t.Skip("a PostgreSQL server takes seconds to start")
	}
	bin := find(t, major)
	dir, err := os.MkdirTemp("", "weirpg") // t.TempDir can be too long for the path of a socket
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { os.RemoveAll(dir) })
	if os.Getuid() == 0 {
		if err := os.Chown(dir, nobody, nobody); err != nil {
			t.Skipf("root without the right to change owners: %v", err)
		}
	}
	s := &Server{Dir: dir, bin: bin, data: filepath.Join(dir, "data"), settings: settings}
	s.createCluster(t)
	t.Cleanup(func() { s.stop(syscall.SIGQUIT) }) // immediate shutdown, which frees shared memory
	s.Start(t)
	return s
}

// emptyClusters has a tar file of a new data directory for each installation. Unpacking one takes
// a tenth of the processor time of initdb. The files are unlinked, and vanish with the process.
var emptyClusters = struct {
	sync.Mutex
	byBin map[string]*os.File
}{byBin: map[string]*os.File{}}

// createCluster creates the data directory. Servers of one process share their system identifier.
func (s *Server) createCluster(t testing.TB) {
	t.Helper()
	emptyClusters.Lock()
	defer emptyClusters.Unlock()
	if archive := emptyClusters.byBin[s.bin]; archive != nil {
		unpack := s.command("tar", "-xf", "-")
		unpack.Stdin = io.NewSectionReader(archive, 0, math.MaxInt64)
		if out, err := unpack.CombinedOutput(); err != nil {
			t.Fatalf("tar: %v\n%s", err, out)
		}
		return
	}
	initdb := s.command(filepath.Join(s.bin, "initdb"), "-D", s.data, "-U", "weir", "-A", "trust",
		"--locale=C", "--encoding=UTF8", "--no-sync")
	if out, err := initdb.CombinedOutput(); err != nil {
		t.Skipf("initdb: %v\n%s", err, out)
	}
	archive, err := os.CreateTemp("", "weirpg")
	if err != nil {
		t.Fatal(err)
	}
	pack := s.command("tar", "-cf", "-", filepath.Base(s.data))
	pack.Stdout = archive
	if err := errors.Join(os.Remove(archive.Name()), pack.Run()); err != nil {
		t.Fatalf("tar: %v", err)
	}
	emptyClusters.byBin[s.bin] = archive
}

// Start restarts the server after Kill, and waits until it accepts connections.
func (s *Server) Start(t testing.TB) {
	t.Helper()
	args := []string{"-D", s.data, "-k", s.Dir, "-c", "listen_addresses=", "-c", "timezone=UTC"}
	for _, one := range s.settings {
		args = append(args, "-c", one)
	}
	log, err := os.Create(s.logPath())
	if err != nil {
		t.Fatal(err)
	}
	defer log.Close()
	cmd := s.command(filepath.Join(s.bin, "postgres"), args...)
	cmd.Stderr = log
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	s.running = cmd
	_ = s.Connect(t, "postgres").Close(context.Background())
}

// Kill simulates a crash of the server, so that the next Start runs crash recovery. It uses an
// immediate shutdown: after SIGKILL, orphaned backends could keep the next server from starting.
func (s *Server) Kill() { s.stop(syscall.SIGQUIT) }

func (s *Server) stop(signal syscall.Signal) {
	if s.running != nil {
		_ = s.running.Process.Signal(signal)
		_ = s.running.Wait()
		s.running = nil
	}
}

// Connect returns a connection that is closed when the test ends. It waits for a starting server.
func (s *Server) Connect(t testing.TB, database string) *pgconn.PgConn {
	t.Helper()
	for range 300 {
		c, err := pgconn.Connect(context.Background(), "host="+s.Dir+" user=weir dbname="+database)
		if err == nil {
			t.Cleanup(func() { _ = c.Close(context.Background()) })
			return c
		}
		//weir:clock a test waits for another process
		time.Sleep(100 * time.Millisecond)
	}
	log, _ := os.ReadFile(s.logPath())
	t.Fatalf("postgres does not answer:\n%s", log)
	return nil
}

func (s *Server) logPath() string { return filepath.Join(s.Dir, "log") }

// nobody is the user that runs the server when the test runs as root, which PostgreSQL refuses.
const nobody = 65534

func (s *Server) command(name string, args ...string) *exec.Cmd {
	cmd := exec.Command(name, args...)
	cmd.Dir = s.Dir
	if os.Getuid() == 0 {
		cmd.SysProcAttr = &syscall.SysProcAttr{
			Credential: &syscall.Credential{Uid: nobody, Gid: nobody},
		}
	}
	return cmd
}

// find returns the directory with postgres and initdb of a major version, or skips the test.
func find(t testing.TB, major int) string {
	t.Helper()
	//weir:env a test looks for a program
	for _, dir := range append(filepath.SplitList(os.Getenv("PATH")),
		fmt.Sprintf("/usr/lib/postgresql/%d/bin", major),
		fmt.Sprintf("/opt/weir-programs/postgresql-%d/bin", major)) {
		if _, err := os.Stat(filepath.Join(dir, "initdb")); err != nil {
			continue
		}
		version, _ := exec.Command(filepath.Join(dir, "postgres"), "--version").Output()
		if strings.Contains(string(version), fmt.Sprintf(" %d.", major)) {
			return dir
		}
	}
	t.Skipf("PostgreSQL %d is not installed: run scripts/peers", major)
	return ""
}
