package main

import (
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"weir/ledger/store"
	"weir/node/config"
	"weir/node/home"
	"weir/testnet"
)

// expect runs a command and checks its exit status and a part of its output.
func (o *operated) expect(want int, text string, args ...string) {
	o.t.Helper()
	status, out := o.weir(append(args, "--home", o.home)...)
	if status != want || !strings.Contains(out, text) {
		o.t.Fatalf("%v: exit status %d, want %d and %q\n%s", args, status, want, text, out)
	}
}

// setBackend changes the storage backend in weir.toml.
func (o *operated) setBackend(backend string) {
	o.t.Helper()
	c, err := config.Load(o.home)
	if err == nil {
		c.Storage.Backend = backend
		err = c.Write(o.home)
	}
	if err != nil {
		o.t.Fatal(err)
	}
}

// TestStorageBackends runs a home on goleveldb, uses the offline commands on it, and converts it to
// Pebble and back as docs/operations/storage.md describes.
func TestStorageBackends(t *testing.T) {
	o := newOperated(t)
	rows := 0
	insert := func() { // in enough blocks for a checkpoint
		for range 6 {
			rows++
			o.expect(exitDone, "", "sql", "--node", o.node, "-c",
				fmt.Sprintf("INSERT INTO t VALUES (%d)", rows))
		}
	}
	o.setBackend(config.BackendGoLevelDB)
	o.expect(exitFailed, "no node has run", "prune", "--keep", "1") // it must create no store
	o.during(func() {
		o.expect(exitDone, "", "sql", "--node", o.node, "-c", "CREATE TABLE t (k int PRIMARY KEY)")
		insert()
		o.expect(exitFailed, "only pebble can be copied", "fsck")
	})
	o.expect(exitDone, "", "fsck")
	o.expect(exitDone, "", "audit")
	o.expect(exitDone, "", "prune", "--keep", "1")
	for _, backend := range []string{config.BackendPebble, config.BackendGoLevelDB} {
		backup := filepath.Join(t.TempDir(), "backup")
		o.expect(exitDone, "", "backup", "--to", backup)
		o.setBackend(backend)
		o.expect(exitFailed, "cannot be opened with "+backend, "start")
		o.expect(exitDone, "", "restore", backup, "--replace")
		if err := os.RemoveAll(filepath.Join(o.home, "data.before-restore")); err != nil {
			t.Fatal(err)
		}
		o.during(func() {
			insert()
			o.expect(exitDone, fmt.Sprintf("n=%d.", rows), "sql", "--node", o.node, "-c",
				"SELECT 'n=' || count(*)::text || '.' FROM t")
			o.expect(exitFailed, "in use", "restore", backup, "--replace")
		})
		if got, err := store.Detect(home.Data(o.home), store.Detected); string(got) != backend {
			t.Fatalf("the home has backend %q, want %s: %v", got, backend, err)
		}
	}
}

func TestInitStorage(t *testing.T) {
	o := &operated{t: t, home: filepath.Join(t.TempDir(), "weir")}
	o.expect(exitUsage, "pebble or goleveldb", "init", "--storage", "memory")
	o.expect(exitDone, "made", "init", "--storage", "goleveldb")
	if c, err := config.Load(o.home); c.Storage.Backend != config.BackendGoLevelDB {
		t.Errorf("weir.toml has backend %q: %v", c.Storage.Backend, err)
	}
}

// TestDevInMemory checks that weir dev --memory serves SQL without a store on disk, and that it
// leaves nothing behind.
func TestDevInMemory(t *testing.T) {
	ports, err := testnet.FreePortsFrom(13_000+10*(os.Getpid()%50), 1)
	if err != nil {
		t.Fatal(err)
	}
	temp := t.TempDir()
	t.Setenv("TMPDIR", temp)
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	done := make(chan int, 1)
	go func() {
		args := []string{"dev", "--memory", "--pg", loopback(ports.PG), "--http", loopback(ports.HTTP)}
		done <- run(ctx, args, nil, io.Discard, io.Discard, assemble())
	}()
	o := &operated{t: t, node: "http://" + loopback(ports.HTTP)}
	for status := exitFailed; status != exitDone; time.Sleep(50 * time.Millisecond) {
		if len(done) > 0 {
			t.Fatalf("weir dev ended with %d", <-done)
		}
		status, _ = o.weir("sql", "--node", o.node, "-c", "SELECT 1")
	}
	homes, _ := filepath.Glob(filepath.Join(temp, "*", "dev"))
	if len(homes) != 1 {
		t.Fatalf("temporary homes: %v", homes)
	}
	o.home = homes[0]
	o.expect(exitDone, "", "sql", "--node", o.node, "-c", "CREATE TABLE t (k int PRIMARY KEY)")
	o.expect(exitDone, "", "sql", "--node", o.node, "-c", "INSERT INTO t VALUES (4711)")
	o.expect(exitDone, "4711", "sql", "--node", o.node, "-c", "SELECT k FROM t")
	o.expect(exitFailed, "in memory", "fsck")
	if stores, _ := filepath.Glob(filepath.Join(home.Data(o.home), "*.db")); len(stores) > 0 {
		t.Errorf("stores on disk: %v", stores)
	}
	stop()
	if status := <-done; status != exitDone {
		t.Errorf("weir dev ended with %d", status)
	}
	if left, err := os.ReadDir(temp); len(left) > 0 || err != nil {
		t.Errorf("left behind: %v, %v", left, err)
	}
}
