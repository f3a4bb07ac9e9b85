package consensus

import (
	"bytes"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/vfs"
	"github.com/cockroachdb/pebble/vfs/errorfs"
)

// fullDisk has room for so many writes, once room is set.
type fullDisk struct{ room atomic.Int64 }

// MaybeError implements errorfs.Injector.
func (d *fullDisk) MaybeError(op errorfs.Op, _ string) error {
	if op.OpKind() == errorfs.OpKindRead || d.room.Add(-1) >= 0 {
		return nil
	}
	return syscall.ENOSPC
}

// TestFullDisk fills the disk below the stores of a validator at some moment. Consensus stops and
// says why; with room again, the validator goes on from every block that it had committed.
func TestFullDisk(t *testing.T) {
	for _, room := range []int64{1, 17, 111} {
		home := memoryDir(t)
		if _, err := InitHome(InitOptions{Home: home, ChainID: "t", Port: freePorts(t, 1)}); err != nil {
			t.Fatal(err)
		}
		d := &fullDisk{}
		d.room.Store(1 << 60)
		app := &chainApp{}
		n, err := Start(t.Context(), Config{Home: home, App: app, fs: errorfs.Wrap(vfs.Default, d)})
		if err != nil {
			t.Fatal(err)
		}
		waitHeight(t, n, 2)
		d.room.Store(room)
		for i, end := 0, time.Now().Add(2*time.Minute); n.Err() == nil; i++ {
			if time.Now().After(end) {
				t.Fatalf("room for %d writes: no failure is reported", room)
			}
			_, _, _ = n.SubmitTx(t.Context(), fmt.Append(nil, i)) // the pool may be closed by now
			time.Sleep(time.Millisecond)
		}
		if !strings.Contains(n.Err().Error(), syscall.ENOSPC.Error()) {
			t.Errorf("room for %d writes: %v", room, n.Err())
		}
		_ = n.Stop() // those that have not failed yet cannot be closed on a full disk
		goOn(t, home, app)
	}
}

// goOn starts a copy of a home whose stores were abandoned. What the application had executed may
// be one block more than was committed.
func goOn(t *testing.T, home string, before *chainApp) {
	t.Helper()
	copied := filepath.Join(memoryDir(t), "home")
	if err := os.CopyFS(copied, os.DirFS(home)); err != nil {
		t.Fatal(err)
	}
	again := &chainApp{}
	n, err := Start(t.Context(), Config{Home: copied, App: again})
	if err != nil {
		t.Fatal(err)
	}
	st, err := n.Status()
	if err != nil {
		t.Fatal(err)
	}
	waitHeight(t, n, st.Height+2)
	if err := n.Stop(); err != nil {
		t.Fatal(err)
	}
	if !slices.Contains(again.past, before.hash) {
		t.Errorf("%d blocks on, the application was never at %x", len(again.past), before.hash)
	}
}

// TestFlippedBitInStores flips bits all over the files of a stopped validator's stores. Whoever
// reads them gets an error, or the blocks that were there; the end of a log may be lost, as in a
// crash.
func TestFlippedBitInStores(t *testing.T) {
	home := memoryDir(t)
	if _, err := InitHome(InitOptions{Home: home, ChainID: "t", Port: freePorts(t, 1)}); err != nil {
		t.Fatal(err)
	}
	for life := range 3 { // each start makes tables of the log before
		n, err := Start(t.Context(), Config{Home: home, App: &chainApp{}})
		if err != nil {
			t.Fatal(err)
		}
		if _, _, err := n.SubmitTx(t.Context(), bytes.Repeat([]byte{byte(life)}, 5000)); err != nil {
			t.Fatal(err)
		}
		waitHeight(t, n, int64(3*life+3))
		if err := n.Stop(); err != nil {
			t.Fatal(err)
		}
	}
	want, err := readBlocks(home)
	if err != nil || len(want) < 9 {
		t.Fatalf("%d blocks: %v", len(want), err)
	}
	found := map[string]int{}
	for _, name := range storeFiles(t, home) {
		b, err := os.ReadFile(filepath.Join(home, name))
		if err != nil {
			t.Fatal(err)
		}
		for at := len(b) / 50; at < len(b); at += len(b)/12 + 1 {
			copied := filepath.Join(memoryDir(t), "home")
			if err := os.CopyFS(copied, os.DirFS(home)); err != nil {
				t.Fatal(err)
			}
			wrong := bytes.Clone(b)
			wrong[at] ^= 1 << (at % 8)
			if err := os.WriteFile(filepath.Join(copied, name), wrong, 0o600); err != nil {
				t.Fatal(err)
			}
			got, err := readBlocks(copied)
			switch {
			case err != nil:
				found["refused"]++
			case slices.Equal(got, want):
				found["right"]++
			case strings.HasSuffix(name, ".log") && len(got) < len(want) &&
				slices.Equal(got, want[:len(got)]):
				found["a prefix"]++
			default:
				t.Errorf("%s, byte %d of %d: silently wrong, %d blocks of %d", name, at, len(b),
					len(got), len(want))
			}
			if err := os.RemoveAll(copied); err != nil {
				t.Fatal(err)
			}
		}
	}
	t.Log(found)
	if found["refused"] == 0 || found["right"] == 0 {
		t.Errorf("the damage was too tame: %v", found)
	}
}

// storeFiles are the files of blocks and state, relative to the home.
func storeFiles(t *testing.T, home string) (names []string) {
	t.Helper()
	for _, store := range []string{"blockstore.db", "state.db"} {
		dir := filepath.Join("data", store)
		err := fs.WalkDir(os.DirFS(home), dir, func(path string, d fs.DirEntry, err error) error {
			if err == nil && !d.IsDir() && d.Name() != "LOCK" {
				names = append(names, path)
			}
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	return names
}

// readBlocks returns the hash of every block, with what signs it.
func readBlocks(home string) (hashes []string, err error) {
	s, err := OpenStores(home)
	if err != nil {
		return nil, err
	}
	defer s.Close()
	for h := int64(1); h <= s.Height(); h++ {
		b, err := s.Block(h)
		if err != nil {
			return nil, err
		}
		lb, err := lightBlock(s.blocks, s.states, h)
		if err != nil {
			return nil, err
		}
		hashes = append(hashes, fmt.Sprintf("%x %x %x", b.Hash(), lb.Commit.Hash(),
			lb.ValidatorSet.Hash()))
	}
	_, err = s.StateHeight()
	return hashes, err
}
