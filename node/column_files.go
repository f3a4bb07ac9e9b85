package node

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"syscall"
	"time"

	"weir/app"
	"weir/app/columns"
	"weir/app/dml"
	"weir/ledger/store"
	"weir/node/config"
	"weir/node/home"
	"weir/node/maintenance"
)

// sweepEvery is the interval at which stale column files are deleted.
const sweepEvery = time.Second

// columnsReserve is the free disk space that column files leave to the ledger.
const columnsReserve = 2 << 30

// columnOptions returns the configuration of the column cache. A node whose stores are in memory
// has no column files.
func (o *Options) columnOptions() columns.Options {
	c := o.Columns
	if c == (config.Columns{}) {
		c = config.DefaultColumns()
	}
	out := columns.Options{
		MemoryBytes: int64(c.MemoryMiB) << 20, DiskBytes: int64(c.DiskMiB) << 20, Log: o.Log,
	}
	if o.Backend != store.BackendMemory {
		out.Folder = columnFolder(filepath.Join(home.Data(o.Home), home.ColumnsName))
	}
	return out
}

// columnFolder implements columns.Folder. The directory may be deleted at any time.
type columnFolder string

func (d columnFolder) path(name string) string { return filepath.Join(string(d), name) }

// List implements columns.Folder.
func (d columnFolder) List(visit func(name string, size int64)) error {
	entries, err := os.ReadDir(string(d))
	if os.IsNotExist(err) {
		return nil
	}
	for _, e := range entries {
		if info, err := e.Info(); err == nil && !e.IsDir() {
			visit(e.Name(), info.Size())
		}
	}
	return err
}

// Open implements columns.Folder. O_NONBLOCK has no effect on a regular file, but saves the four
// system calls with which package os would set and clear it.
func (d columnFolder) Open(name string) (columns.File, error) {
	return os.OpenFile(d.path(name), os.O_RDONLY|syscall.O_NONBLOCK, 0)
}

// Write implements columns.Folder.
func (d columnFolder) Write(name string, data []byte) error {
	if err := os.MkdirAll(string(d), 0o700); err != nil {
		return err
	}
	if free, err := maintenance.FreeBytes(string(d)); err == nil && free < columnsReserve {
		return fmt.Errorf("the disk has less than %d MiB free", columnsReserve>>20)
	}
	return os.WriteFile(d.path(name), data, 0o600)
}

// Remove implements columns.Folder.
func (d columnFolder) Remove(name string) error { return os.Remove(d.path(name)) }

// maintainColumnFiles deletes and writes column files until ctx ends. It must start after blocks
// have been replayed, or it would delete the files of the state that they lead to.
func (n *assembly) maintainColumnFiles(ctx context.Context) {
	var files app.ColumnFiles
	tick := time.NewTicker(sweepEvery)
	defer tick.Stop()
	for failed := false; ; {
		last := ctx.Err() != nil // a stopped node keeps no file of rows that it has just removed
		err := n.columnRound(ctx, &files)
		if err != nil && !failed {
			n.opts.Log.Error("cannot maintain the column files", "err", err)
		}
		if failed = err != nil; last {
			return
		}
		select {
		case <-ctx.Done():
		case <-tick.C:
		}
	}
}

// columnRound deletes stale files, and writes missing ones until the next round is due.
func (n *assembly) columnRound(ctx context.Context, files *app.ColumnFiles) (err error) {
	defer func() {
		if p := recover(); p != nil { // queries report the same failure; the node can go on
			err = fmt.Errorf("internal error: %v", p)
		}
	}()
	s := n.app.Snapshot()
	if s == nil {
		return nil
	}
	due := time.Now().Add(sweepEvery)
	err = files.Sweep(s, dml.Copies(s)...)
	for more := true; more && err == nil && ctx.Err() == nil; more = more && time.Now().Before(due) {
		more, err = files.WriteNext()
	}
	return err
}
