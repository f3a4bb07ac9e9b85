package zstd

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"math/rand/v2"
	"sync"
	"testing"

	"github.com/klauspost/compress/zstd"
)

// library is the reference implementation, with an encoder for each level and a decoder.
var library = sync.OnceValue(func() (l struct {
	levels []*zstd.Encoder
	*zstd.Decoder
},
) {
	for level := zstd.SpeedFastest; level <= zstd.SpeedBetterCompression; level++ {
		e, err := zstd.NewWriter(nil, zstd.WithEncoderLevel(level), zstd.WithEncoderCRC(false),
			zstd.WithSingleSegment(true), zstd.WithAllLitEntropyCompression(true),
			zstd.WithEncoderConcurrency(1), zstd.WithWindowSize(1<<20))
		if err != nil {
			panic(err)
		}
		l.levels = append(l.levels, e)
	}
	var err error
	if l.Decoder, err = zstd.NewReader(nil, zstd.WithDecoderConcurrency(1)); err != nil {
		panic(err)
	}
	return l
})

// sample returns n bytes with a random mix of runs, repeats, small-alphabet text and noise.
func sample(r *rand.Rand, n int) []byte {
	out := make([]byte, 0, n)
	longest, alphabet, ways := 2<<r.IntN(12), 2+r.IntN(100), 1+r.IntN(5)
	for len(out) < n {
		count, way := min(1+r.IntN(longest), n-len(out)), r.IntN(ways)
		back := 1 + r.IntN(min(len(out), 1<<r.IntN(19))+1)
		for range count {
			switch {
			case way == 0 || back > len(out):
				out = append(out, byte(r.IntN(1+r.IntN(alphabet))))
			case way == 3:
				out = append(out, out[len(out)-1])
			case way == 4:
				out = append(out, byte(r.Uint32()))
			default:
				out = append(out, out[len(out)-back])
			}
		}
	}
	return out
}

// TestLibraryFrames checks that the library's frames round-trip through a reused Decoder.
func TestLibraryFrames(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	var d Decoder
	for i := range 600 {
		data := sample(r, 1+r.IntN(1<<(1+i%19)))
		for level, e := range library().levels {
			frame := e.EncodeAll(data, nil)
			if got, err := d.Unpack(frame, len(data)); err != nil || !bytes.Equal(got, data) {
				t.Fatalf("sample %d of %d bytes, level %d: %d bytes, %v", i, len(data), level, len(got), err)
			}
		}
	}
}

// compareDecoders decodes arbitrary bytes, and fails if a reused Decoder or the library produces
// different content. The library may disagree on validity, which only this package defines.
func compareDecoders(t *testing.T, used *Decoder, frame []byte) (ours, theirs error) {
	got, ours := new(Decoder).Unpack(frame, 1<<18)
	if again, err := used.Unpack(frame, 1<<18); err != ours || !bytes.Equal(again, got) {
		t.Fatalf("%x: %v, but %v after other frames", frame, ours, err)
	}
	if ours != nil {
		return ours, nil
	}
	if size, _ := Size(frame); size != len(got) {
		t.Fatalf("%x declares %d bytes and has %d", frame, size, len(got))
	}
	want, theirs := library().DecodeAll(frame, nil)
	if theirs == nil && !bytes.Equal(got, want) {
		t.Fatalf("%x: the library reads something else", frame)
	}
	return nil, theirs
}

// TestDamaged flips a few bits in frames, and checks that none is accepted here but rejected by the
// library.
func TestDamaged(t *testing.T) {
	r := rand.New(rand.NewPCG(3, 4))
	var used Decoder
	taken, refused := 0, 0
	for i := range 300 {
		frame := library().levels[i%3].EncodeAll(sample(r, 1+r.IntN(3000)), nil)
		for range 200 {
			odd := bytes.Clone(frame)
			for range 1 + r.IntN(2) {
				odd[r.IntN(len(odd))] ^= 1 << r.IntN(8)
			}
			switch ours, theirs := compareDecoders(t, &used, odd); {
			case theirs != nil:
				t.Fatalf("%x is taken, and the library says: %v", odd, theirs)
			case ours == nil:
				taken++
			default:
				refused++
			}
		}
	}
	if taken < 1000 || refused < 1000 {
		t.Fatalf("%d frames were taken and %d refused", taken, refused)
	}
}

func FuzzUnpack(f *testing.F) {
	for _, v := range readVectors(f) {
		f.Add(v.frame(f))
	}
	var used Decoder
	f.Fuzz(func(t *testing.T, data []byte) {
		compareDecoders(t, &used, data)
		if len(data) == 0 {
			return
		}
		got, err := used.Unpack(library().levels[0].EncodeAll(data, nil), len(data))
		if err != nil || !bytes.Equal(got, data) {
			t.Fatalf("%x comes back as %x, %v", data, got, err)
		}
	})
}

// runs returns a frame that declares size and consists of RLE blocks of each bytes.
func runs(size uint64, blocks, each int) []byte {
	frame := binary.LittleEndian.AppendUint64([]byte(magic+"\xe0"), size)
	for i := range blocks {
		head := each<<3 | blockRun<<1
		if i == blocks-1 {
			head |= 1
		}
		frame = append(frame, byte(head), byte(head>>8), byte(head>>16), 'x')
	}
	return frame
}

func TestLimits(t *testing.T) {
	const gigabytes = 4 << 30
	for _, c := range []struct {
		name  string
		frame []byte
		most  int
		want  error
	}{
		{"as much as allowed", runs(1000, 1, 1000), 1000, nil},
		{"a byte more", runs(1001, 1, 1001), 1000, errTooLarge},
		{"the longest block", runs(maxBlock, 1, maxBlock), MaxSize, nil},
		{"a longer one", runs(maxBlock+1, 1, maxBlock+1), MaxSize, errBlock},
		{"the most blocks", runs(2*BytesPerBlock, 4, BytesPerBlock/2), MaxSize, nil},
		{"one more", runs(2050, 5, 410), MaxSize, errBlocks},
		{"gigabytes", runs(gigabytes, gigabytes/maxBlock, maxBlock), MaxSize, errTooLarge},
		{"gigabytes that it hides", runs(1<<20, gigabytes/maxBlock, maxBlock), MaxSize, errSize},
	} {
		var d Decoder
		if _, err := d.Unpack(c.frame, c.most); err != c.want {
			t.Errorf("%s: %v, want %v", c.name, err, c.want)
		}
		if len(d.buf) > min(c.most, 1<<20)+maxBlock+2*slack {
			t.Errorf("%s: it took %d bytes of memory", c.name, len(d.buf))
		}
	}
	for size, want := range map[uint64]error{MaxSize: nil, MaxSize + 1: errTooLarge} {
		if _, err := Size(runs(size, 1, 1)); err != want {
			t.Errorf("a size of %d: %v, want %v", size, err, want)
		}
	}
}

func TestNoAllocation(t *testing.T) {
	frame := library().levels[0].EncodeAll(addresses(), nil)
	var d Decoder
	if n := testing.AllocsPerRun(3, func() { _, _ = d.Unpack(frame, MaxSize) }); n > 0 {
		t.Errorf("%v allocations for a frame", n)
	}
}

// addresses returns data like the column that dominates a Nexmark bid.
func addresses() (out []byte) {
	r := rand.New(rand.NewPCG(5, 6))
	word := func() (w [4]byte) {
		for i := range w {
			w[i] = 'a' + byte(r.IntN(26))
		}
		return w
	}
	for range 4000 {
		out = fmt.Appendf(out, "https://www.nexmark.com/%s/%s/%s/item.htm?query=1&channel_id=%d",
			word(), word(), word(), r.IntN(10000))
	}
	return out
}

func BenchmarkUnpack(b *testing.B) {
	data := addresses()
	frame := library().levels[0].EncodeAll(data, nil)
	var d Decoder
	b.Run("own", func(b *testing.B) {
		b.SetBytes(int64(len(data)))
		for b.Loop() {
			_, _ = d.Unpack(frame, MaxSize)
		}
	})
	b.Run("library", func(b *testing.B) {
		b.SetBytes(int64(len(data)))
		for buf := make([]byte, 0, len(data)+64); b.Loop(); {
			_, _ = library().DecodeAll(frame, buf)
		}
	})
}
