package ledger

import (
	"bytes"
	"encoding/binary"
	"runtime"
	"testing"

	"weir/ledger/proof"
	"weir/ledger/store"
	"weir/ledger/tree"
)

func TestOldVersionsDoNotAccumulateCopiedLeaves(t *testing.T) {
	const rows, blocks = 48_000, 32 // 16 MiB of leaves, all of which each block copies
	l := openWith(t, store.NewMemory(), Options{Window: 1000, CacheBytes: 1 << 20})
	u := proof.NewUnit(0x10, 1, 0)
	key := func(i int) []byte { return binary.BigEndian.AppendUint32([]byte{0x10}, uint32(i)) }
	write := func(height uint64, step, width int) {
		var batch []tree.Change
		for i := 0; i < rows; i += step {
			value := bytes.Repeat([]byte{byte(height)}, width)
			batch = append(batch, tree.Change{Key: key(i), Value: value})
		}
		b := l.Begin()
		if err := b.Apply(u, batch); err != nil {
			t.Fatal(err)
		}
		if _, err := b.Commit(height); err != nil {
			t.Fatal(err)
		}
	}
	heap := func() int64 {
		var m runtime.MemStats
		runtime.GC()
		runtime.ReadMemStats(&m)
		return int64(m.HeapAlloc)
	}
	write(1, 1, 250)
	before := heap()
	for h := uint64(2); h <= blocks; h++ {
		write(h, 24, 1)
	}
	if grown := heap() - before; grown > 2*minVersionBytes {
		t.Errorf("recent versions hold %d MiB", grown>>20)
	}
	before = heap()
	for h := uint64(1); h <= blocks; h++ {
		v, err := l.At(h)
		if err != nil {
			t.Fatal(err)
		}
		v.Reader(u).ProbeSorted([][]byte{key(24)}, func(_ int, value []byte) {
			if value[0] != byte(h) {
				t.Errorf("height %d has the value of height %d", h, value[0])
			}
		})
	}
	if grown := heap() - before; grown > 2*minVersionBytes {
		t.Errorf("reconstructed versions hold %d MiB", grown>>20)
	}
	runtime.KeepAlive(l)
}

func TestLimitsOfVersionsInMemory(t *testing.T) {
	for superseded, want := range map[int64]int{
		0: VersionsDefault, minVersionBytes / 8: 9, minVersionBytes/8 + 1: 8, 1 << 40: minVersions,
	} {
		l := openWith(t, store.NewMemory(), Options{CacheBytes: 1 << 20})
		for h := range uint64(2 * VersionsDefault) {
			l.publish(&Version{height: h + 1}, superseded)
		}
		if got := len(*l.versions.Load()); got != want {
			t.Errorf("%d bytes for each block: %d versions, want %d", superseded, got, want)
		}
	}
}
