package headertree_test

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"flag"
	"os"
	"slices"
	"testing"

	"weir/app/headertree"
)

var rewrite = flag.Bool("rewrite", false, "write the vectors anew")

const vectorsFile = "../../docs/spec/vectors/headertree.json"

func header(height uint64) headertree.Hash { return sha256.Sum256([]byte{byte(height), 'h'}) }

// node returns a function that computes subtree roots from the headers.
func node(first uint64) func(int, uint64) (headertree.Hash, error) {
	var root func(level int, index uint64) (headertree.Hash, error)
	root = func(level int, index uint64) (headertree.Hash, error) {
		if level == 0 {
			return headertree.Leaf(header(first + index)), nil
		}
		l, _ := root(level-1, 2*index)
		r, _ := root(level-1, 2*index+1)
		return headertree.Join(l, r), nil
	}
	return root
}

func grown(first, size uint64) *headertree.Tree {
	t := &headertree.Tree{}
	for h := first; h < first+size; h++ {
		t.Add(h, header(h))
	}
	return t
}

// TestPaths checks that every header in trees of every size can be proven, and that a wrong header,
// height, path length or path hash is rejected.
func TestPaths(t *testing.T) {
	const first = 7
	for size := uint64(1); size <= 40; size++ {
		tree := grown(first, size)
		back, err := headertree.Decode(tree.Append(nil))
		if err != nil || !bytes.Equal(back.Append(nil), tree.Append(nil)) {
			t.Fatalf("size %d: codec: %v", size, err)
		}
		for h := uint64(first); h < first+size; h++ {
			path, err := back.Path(h, node(first))
			if err != nil || !back.Contains(h, header(h), path) {
				t.Fatalf("size %d: header %d is not proven: %v", size, h, err)
			}
			if back.Contains(h, header(h+1), path) || back.Contains(h, header(h), append(path, path...)) &&
				len(path) > 0 || back.Contains(h, header(h), append(path, headertree.Hash{})) {
				t.Fatalf("size %d: a wrong proof of header %d passes", size, h)
			}
			for other := uint64(0); other < first+size+2; other++ {
				if other != h && back.Contains(other, header(h), path) {
					t.Fatalf("size %d: header %d is proven at height %d", size, h, other)
				}
			}
			for i := range path {
				forged := slices.Clone(path)
				forged[i][0] ^= 1
				if back.Contains(h, header(h), forged) {
					t.Fatalf("size %d: a changed path of header %d passes", size, h)
				}
			}
		}
	}
}

func TestDecodeRefuses(t *testing.T) {
	good := grown(1, 5).Append(nil)
	for name, b := range map[string][]byte{
		"nothing": nil, "short": good[:15], "a peak is missing": good[:len(good)-32],
		"a peak too many": append(slices.Clone(good), make([]byte, 32)...),
		"half a peak":     good[:len(good)-1], "empty": make([]byte, 16),
		"no first height": append(make([]byte, 8), good[8:]...),
	} {
		if _, err := headertree.Decode(b); err == nil {
			t.Errorf("%s: accepted", name)
		}
	}
}

func FuzzDecode(f *testing.F) {
	f.Add(grown(1, 5).Append(nil), uint64(3))
	f.Fuzz(func(t *testing.T, b []byte, height uint64) {
		tree, err := headertree.Decode(b)
		if err != nil {
			return
		}
		if !bytes.Equal(tree.Append(nil), b) {
			t.Error("a second encoding decodes")
		}
		if tree.Contains(height, headertree.Hash{}, nil) && tree.Size > 0 && !tree.Has(height) {
			t.Error("a height outside of the tree is proven")
		}
	})
}

// vector is a test vector: a tree and the path of one of its headers.
type vector struct {
	First   uint64   `json:"first"`
	Headers []string `json:"headers"`
	Leaf    string   `json:"leaf"`
	Height  uint64   `json:"height"`
	Path    []string `json:"path"`
}

func vectors(t *testing.T) (out []vector) {
	for _, of := range [][3]uint64{{1, 1, 1}, {1, 7, 2}, {1, 8, 8}, {120_000, 11, 120_009}} {
		tree := grown(of[0], of[1])
		v := vector{First: of[0], Height: of[2], Leaf: hex.EncodeToString(tree.Append(nil))}
		for h := of[0]; h < of[0]+of[1]; h++ {
			sum := header(h)
			v.Headers = append(v.Headers, hex.EncodeToString(sum[:]))
		}
		path, err := tree.Path(of[2], node(of[0]))
		if err != nil {
			t.Fatal(err)
		}
		for i := range path {
			v.Path = append(v.Path, hex.EncodeToString(path[i][:]))
		}
		out = append(out, v)
	}
	return out
}

func TestVectors(t *testing.T) {
	want, err := json.MarshalIndent(vectors(t), "", "  ")
	if err != nil {
		t.Fatal(err)
	}
	want = append(want, '\n')
	if *rewrite {
		if err := os.WriteFile(vectorsFile, want, 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if got, err := os.ReadFile(vectorsFile); err != nil || !bytes.Equal(got, want) {
		t.Errorf("%s differs from the code: %v", vectorsFile, err)
	}
}
