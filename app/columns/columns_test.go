package columns

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"math"
	"math/rand"
	"reflect"
	"slices"
	"strings"
	"sync"
	"testing"

	"weir/stream/batch"
	"weir/stream/value"
	"weir/stream/zonemap"
)

// folder is a Folder in memory.
type folder struct {
	mu    sync.Mutex
	files map[string][]byte
	full  bool
}

type openFile struct{ *bytes.Reader }

func (openFile) Close() error { return nil }

func (f *folder) List(visit func(string, int64)) error {
	for _, name := range slices.Sorted(maps.Keys(f.files)) {
		visit(name, int64(len(f.files[name])))
	}
	return nil
}

func (f *folder) Open(name string) (File, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.files[name] == nil {
		return nil, fs.ErrNotExist
	}
	return openFile{bytes.NewReader(f.files[name])}, nil
}

func (f *folder) Write(name string, data []byte) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.files[name] = bytes.Clone(data); f.full {
		f.files[name] = f.files[name][:len(data)/2]
		return errors.New("no space left on device")
	}
	return nil
}

func (f *folder) Remove(name string) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	delete(f.files, name)
	return nil
}

// source is the rows of a chunk. It counts how often they are read.
type source struct {
	rows  *batch.Batch
	reads int
}

func (s *source) chunk(c *Cache, id uint32) *Chunk {
	return &Chunk{
		Cache: c, Key: Key{Relation: id, Hash: [32]byte{1}}, Types: s.rows.Types(), Height: 5,
		Count: func() int { return -1 },
		Read: func(need []int) (*batch.Batch, error) {
			s.reads++
			return s.rows.Project(need), nil
		},
	}
}

// load checks that a chunk has the source's rows.
func (s *source) load(t *testing.T, c *Cache, id uint32, need ...int) {
	t.Helper()
	got, err := s.chunk(c, id).Load(need)
	if err != nil {
		t.Fatal(err)
	}
	got.Check()
	rows, weights := got.Rows()
	wantRows, wantWeights := s.rows.Project(need).Rows()
	if !reflect.DeepEqual(rows, wantRows) || !slices.Equal(weights, wantWeights) {
		t.Errorf("columns %v of chunk %d differ", need, id)
	}
}

// randomRows returns a column of each class. The seed determines the spread of the values, and
// whether there are NULLs and weights.
func randomRows(seed int64, n int) *source {
	r := rand.New(rand.NewSource(seed))
	shift, base := r.Intn(65), r.Int63()>>r.Intn(64)*int64(1-2*r.Intn(2))
	draw := func() int64 { return base + int64(r.Uint64()>>shift) }
	types := []value.Type{
		value.Of(value.Int8), value.Of(value.Numeric), value.Of(value.Float8), value.Of(value.Text),
		value.Of(value.Interval),
	}
	b, texts, long := batch.NewBuilder(types, n), []int{1, 2, 256, 257}[seed%4], r.Intn(40)
	for i := range n {
		d := value.Decimal{Coef: value.Int128FromInt64(draw()), Scale: 2}
		if seed%3 == 0 {
			d.Coef.Hi, d.Scale = draw()>>8, uint8(r.Intn(39))
		}
		if seed%5 < 2 && r.Intn(3) == 0 || seed%17 == 0 {
			for _, v := range b.Cols {
				v.AppendNull()
			}
		} else {
			b.Cols[0].AppendInt(draw())
			b.Cols[1].AppendDecimal(d)
			b.Cols[2].AppendFloat([]float64{float64(draw()) / 3, math.Inf(-1), 0}[r.Intn(3)])
			b.Cols[3].AppendBytes(fmt.Append(nil, i%texts, strings.Repeat("x", long)))
			b.Cols[4].AppendInterval(value.IntervalValue{
				Months: int32(draw()), Days: int32(draw()), Micros: draw(),
			})
		}
		b.Close(1 + seed%2*int64(r.Intn(3)))
	}
	return &source{rows: b.Batch()}
}

func open(t testing.TB, f *folder, memory, disk int64) *Cache {
	t.Helper()
	if f.files == nil {
		f.files = map[string][]byte{}
	}
	c, err := Open(Options{MemoryBytes: memory, Folder: f, DiskBytes: disk})
	if err != nil {
		t.Fatal(err)
	}
	return c
}

func TestFilesKeepRowsAndZoneMapsAcrossRestart(t *testing.T) {
	for seed := range int64(200) {
		s, f := randomRows(seed, []int{1, 511, 512, 513, 1100}[seed/4%5]), &folder{}
		if ok, err := s.chunk(open(t, f, 0, 1<<30), 1).WriteFile(); !ok || err != nil {
			t.Fatal(ok, err)
		}
		c := open(t, f, 0, 1<<30)
		chunk := s.chunk(c, 1)
		want, _ := zonemap.RangeOf(s.rows.Cols[0])
		if got, ok := chunk.Range(0); !ok || got != want || chunk.Len() != s.rows.Len {
			t.Errorf("seed %d: %d rows in %v, want %v", seed, chunk.Len(), got, want)
		}
		if _, ok := chunk.Range(3); ok {
			t.Error("a text has a zone map")
		}
		s.load(t, c, 1)
		s.load(t, c, 1, 3, 0, 3)
		s.load(t, c, 1, 4, 3, 2, 1, 0)
		if s.reads != 1 {
			t.Fatalf("seed %d: the ledger was read %d times", seed, s.reads)
		}
	}
}

func TestDamagedFileIsRebuilt(t *testing.T) {
	s, f := randomRows(1, 600), &folder{}
	s.load(t, open(t, f, 0, 1<<30), 1, 0)
	name := s.chunk(nil, 1).Key.name()
	good := f.files[name]
	damaged := [][]byte{nil, {}, good[:len(good)-1], encodeFile(nil, "another", s.rows)}
	for at := 0; at < len(good); at += 1 + at/16 {
		b := bytes.Clone(good)
		b[at] ^= 0x10
		damaged = append(damaged, b)
	}
	for i, b := range damaged {
		c := open(t, f, 0, 1<<30)
		f.files[name], s.reads = b, 0
		if s.load(t, c, 1, 0, 1, 2, 3, 4); s.reads != 1 || !bytes.Equal(f.files[name], good) {
			t.Fatalf("damage %d: the ledger was read %d times, and the file has %d bytes",
				i, s.reads, len(f.files[name]))
		}
	}
}

func TestFullDiskFailsNoQuery(t *testing.T) {
	s, f := randomRows(1, 600), &folder{full: true}
	c := open(t, f, 0, 1<<30)
	if s.load(t, c, 1, 0); len(f.files) != 0 || c.disk.size != 0 {
		t.Errorf("%d files of %d bytes are left", len(f.files), c.disk.size)
	}
}

func TestDiskLimitEvictsOnlyIdleFiles(t *testing.T) {
	s := randomRows(1, 600)
	size := int64(len(encodeFile(nil, "", s.rows)))
	for limit, want := range map[int64]int{2 * size: 2, 2*size - 1: 1} {
		f := &folder{}
		c := open(t, f, 1, limit)
		filed := func(id uint32) bool { return c.Filed(s.chunk(c, id).Key) }
		for id := range uint32(3) {
			s.load(t, c, id, 0)
		}
		if len(f.files) != want || filed(2) {
			t.Errorf("%d files under a limit for %d", len(f.files), want)
		}
		for range idleRounds {
			c.Retain(5, func(uint32, uint64, []Key) []Key { return nil })
		}
		s.load(t, c, 1, 0)
		if s.load(t, c, 2, 0); len(f.files) != want || filed(0) || !filed(1) {
			t.Errorf("%d files under a limit for %d, or the wrong ones", len(f.files), want)
		}
		f.files["v0-other"] = []byte{1}
		if open(t, f, 1, 0); len(f.files) != 0 {
			t.Errorf("%d files remain without a limit", len(f.files))
		}
	}
}

func TestRetainSparesFilesOfLaterHeights(t *testing.T) {
	s, f := randomRows(1, 600), &folder{}
	c := open(t, f, 0, 1<<30)
	s.load(t, c, 1, 0)
	for i, want := range []int{1, 0} {
		c.Retain(uint64(4+i), func(_ uint32, _ uint64, keys []Key) []Key { return keys })
		if len(f.files) != want {
			t.Errorf("%d files at height %d", len(f.files), 4+i)
		}
	}
}

func TestMemoryLimitEvictsLeastRecentlyUsed(t *testing.T) {
	s := randomRows(2, 100)
	two := 2 * (2*entryOverhead + sizeOf(s.rows.Cols[0]))
	for limit, want := range map[int64]int{two: 2, two - 1: 4} {
		c, _ := Open(Options{MemoryBytes: limit})
		s.reads = 0
		for _, id := range []uint32{1, 2, 1, 2} {
			s.load(t, c, id, 0)
		}
		if s.reads != want || c.memory.size > limit {
			t.Errorf("%d reads and %d bytes under a limit of %d", s.reads, c.memory.size, limit)
		}
	}
}

func TestErasedRowsAreNotServed(t *testing.T) {
	c, _ := Open(Options{})
	c.Erased(7, 100)
	if c.At(7, 99) != nil || c.At(7, 100) != c || c.At(8, 99) != c {
		t.Error("the cache serves other heights than those from the erasure on")
	}
}

func TestConcurrentLoadsReadLedgerOnce(t *testing.T) {
	s := randomRows(1, 600)
	c := open(t, &folder{}, 0, 1<<30)
	var all sync.WaitGroup
	for i := range 10 {
		all.Go(func() { s.load(t, c, 1, i%5) })
	}
	if all.Wait(); s.reads != 1 {
		t.Errorf("%d reads", s.reads)
	}
}

func BenchmarkLoadFromFile(b *testing.B) {
	const n = 13824
	rows := batch.NewBuilder([]value.Type{
		value.Of(value.Int4), value.Of(value.Numeric), value.Of(value.Text), value.Of(value.Text),
	}, n)
	for i := range n {
		rows.Cols[0].AppendInt(int64(i))
		rows.Cols[1].AppendDecimal(value.Decimal{Coef: value.Int128FromInt64(int64(i * 99)), Scale: 2})
		rows.Cols[2].AppendBytes(fmt.Append(nil, "MODE", i%7))
		rows.Cols[3].AppendBytes(fmt.Append(nil, "a comment of some length ", i))
		rows.Close(1)
	}
	c := (&source{rows: rows.Batch()}).chunk(open(b, &folder{}, 1, 1<<30), 1)
	for i, name := range []string{"integer", "decimal", "dictionary", "text"} {
		b.Run(name, func(b *testing.B) {
			for b.Loop() {
				if _, err := c.Load([]int{i}); err != nil {
					b.Fatal(err)
				}
			}
			b.ReportMetric(float64(b.Elapsed())/float64(b.N)/n, "ns/value")
		})
	}
}
