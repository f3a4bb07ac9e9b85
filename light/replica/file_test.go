package replica

import (
	"os"
	"path/filepath"
	"testing"

	"weir/client/ranges"
	"weir/ledger/proof"
	"weir/ledger/tree"
)

// proofs returns range proofs for the rows 1 to 9 of a tree in two pieces, followed by the proofs
// of later changes.
func proofs(t testing.TB) (parts []ranges.Part, roots []proof.Hash) {
	var first, then []tree.Change
	for i := byte(1); i < 10; i++ {
		first = append(first, tree.Change{Key: []byte{0x10, i}, Value: []byte{i}})
	}
	then = append(then, tree.Change{Key: []byte{0x10, 3}}, tree.Change{
		Key: []byte{0x10, 5}, Value: []byte("five"),
	})
	old, err := tree.New().Apply(first)
	if err != nil {
		t.Fatal(err)
	}
	roots = []proof.Hash{old.Root(), old.Root()}
	changed, err := old.Apply(then)
	if err != nil {
		t.Fatal(err)
	}
	roots = append(roots, changed.Root()) // Root hashes the tree, which proving requires
	prove := func(b []byte, err error) []byte {
		if err != nil {
			t.Fatal(err)
		}
		return b
	}
	middle := []byte{0x10, 4}
	return []ranges.Part{
		{Kind: ranges.Rows, End: middle, Proof: prove(old.ProveRange(lowest, middle))},
		{Kind: ranges.Rows, End: highest, Proof: prove(old.ProveRange(middle, highest))},
		{Kind: ranges.Changes, Proof: prove(changed.ProveDifference(old, lowest, highest))},
	}, roots
}

// written writes those proofs to a replica file.
func written(t testing.TB) (name string, last int64) {
	name = filepath.Join(t.TempDir(), "rows")
	f, err := create(name)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	parts, roots := proofs(t)
	r := &rows{}
	for i := range parts {
		last = f.size
		if err := r.accept(&parts[i], roots[i], int64(i+1)); err != nil {
			t.Fatal(i, err)
		}
		if err := f.add(&parts[i], r); err != nil {
			t.Fatal(err)
		}
	}
	if err := os.Rename(f.Name(), name); err != nil {
		t.Fatal(err)
	}
	return name, last
}

// TestFile checks that a file yields the rows that its proofs establish. A truncated file yields an
// earlier version, or nothing if the initial rows are incomplete.
func TestFile(t *testing.T) {
	name, last := written(t)
	b, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	for size := len(b); size >= 0; size-- {
		if err := os.WriteFile(name, b[:size], 0o600); err != nil {
			t.Fatal(err)
		}
		f, r, err := open(name)
		want := 8
		switch {
		case int64(size) < last:
			want = 0
		case size < len(b):
			want = 9
		}
		if want == 0 {
			if err == nil {
				t.Errorf("%d bytes have all rows", size)
			}
			continue
		}
		if err != nil {
			t.Fatal(size, err)
		}
		f.Close()
		if n := r.runs.Version().Len(); n != want {
			t.Errorf("%d bytes of %d: %d rows, want %d", size, len(b), n, want)
		}
	}
}

// TestRefused checks that a proof for another root, or one that omits rows, changes nothing.
func TestRefused(t *testing.T) {
	parts, roots := proofs(t)
	r := &rows{}
	for i := range parts {
		for k := range parts {
			if k == i || i == 2 && k == 0 {
				continue // this case starts a new load
			}
			if err := r.accept(&parts[k], roots[k], 9); err == nil {
				t.Errorf("part %d instead of %d is taken", k, i)
			}
		}
		if err := r.accept(&parts[i], proof.Hash{1}, 9); err == nil {
			t.Errorf("part %d is taken under another root", i)
		}
		if err := r.accept(&parts[i], roots[i], 9); err != nil {
			t.Fatal(i, err)
		}
	}
}

// FuzzFile checks that no file can cause a panic or yield unproven rows.
func FuzzFile(f *testing.F) {
	name, _ := written(f)
	b, err := os.ReadFile(name)
	if err != nil {
		f.Fatal(err)
	}
	f.Add(b)
	f.Add(b[:len(b)/2])
	_, roots := proofs(f)
	f.Fuzz(func(t *testing.T, b []byte) {
		name := filepath.Join(t.TempDir(), "rows")
		if err := os.WriteFile(name, b, 0o600); err != nil {
			t.Fatal(err)
		}
		file, r, err := open(name)
		if err != nil {
			return
		}
		file.Close()
		if n := r.runs.Version().Len(); r.root == roots[0] && n != 9 || r.root == roots[2] && n != 8 {
			t.Errorf("%d rows under a root that has others", n)
		}
	})
}
