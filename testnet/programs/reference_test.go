package programs

import (
	"bytes"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"weir/stream/streamtest/postgres"
)

// expectSameOutput runs a program against weir dev and against PostgreSQL, and compares what it
// prints.
func expectSameOutput(t *testing.T, run func(*dev) string) {
	t.Helper()
	got := strings.Split(run(startDev(t)), "\n")
	want := strings.Split(run(startReference(t)), "\n")
	if len(want) < 2 || len(got) != len(want) {
		t.Fatalf("Weir:\n%s\nPostgreSQL:\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
	for i := range want {
		if got[i] != want[i] {
			t.Errorf("line %d\n      Weir: %s\nPostgreSQL: %s", i+1, got[i], want[i])
		}
	}
}

// startReference starts PostgreSQL with the user and database of weir dev. Only the port of the
// result is set. It leads to the server's Unix socket, which JDBC cannot use directly.
func startReference(t *testing.T) *dev {
	t.Helper()
	server := postgres.StartServer(t, "fsync=off", "jit=off")
	conn := server.Connect(t, "postgres")
	if err := conn.Exec(t.Context(), "CREATE DATABASE weir").Close(); err != nil {
		t.Fatal(err)
	}
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = listener.Close() })
	forward := func(to, from net.Conn) {
		_, _ = io.Copy(to, from)
		_ = to.Close()
	}
	go func() {
		for {
			client, err := listener.Accept()
			if err != nil {
				return
			}
			backend, err := net.Dial("unix", filepath.Join(server.Dir, ".s.PGSQL.5432"))
			if err != nil {
				_ = client.Close()
				continue
			}
			go forward(client, backend)
			go forward(backend, client)
		}
	}()
	_, port, _ := net.SplitHostPort(listener.Addr().String())
	return &dev{port: port}
}

// output is like run, but omits the standard error stream, where programs write their logs.
func (d *dev) output(t *testing.T, dir, program string, args ...string) string {
	t.Helper()
	var log bytes.Buffer
	cmd := exec.CommandContext(t.Context(), program, args...)
	cmd.Dir, cmd.Stderr = dir, &log
	cmd.Env = append(os.Environ(),
		"PGHOST=127.0.0.1", "PGPORT="+d.port, "PGUSER=weir", "PGDATABASE=weir")
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("%s %v: %v\n%s%s", program, args, err, out, &log)
	}
	return string(out)
}
