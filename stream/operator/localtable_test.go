package operator

import (
	"fmt"
	"testing"

	"pgregory.net/rapid"

	"weir/stream/row"
	"weir/stream/value"
)

// TestGroupsByHashAndBySort numbers random keys in both ways: the groups are the same and are
// those of the keys' bytes.
func TestGroupsByHashAndBySort(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		n := rapid.IntRange(0, 60).Draw(t, "rows")
		k, d := value.NewVec(value.Of(value.Text), n), value.NewVec(value.Of(value.Numeric), n)
		for range n {
			if rapid.IntRange(0, 4).Draw(t, "null") == 0 {
				k.AppendNull()
			} else {
				k.AppendBytes([]byte(rapid.SampledFrom([]string{"", "a", "b"}).Draw(t, "k")))
			}
			scale := rapid.IntRange(0, 2).Draw(t, "scale") // 1, 1.0 and 1.00 are one key
			c := int64(rapid.IntRange(0, 1).Draw(t, "n"))
			for range scale {
				c *= 10
			}
			d.AppendDecimal(value.Decimal{Coef: value.Int128FromInt64(c), Scale: uint8(scale)})
		}
		cols := []*value.Vec{k, d}
		var hashed, sorted LocalTable
		a := hashed.Assign(&Context{}, cols, n)
		sorted.of = Resize(sorted.of, n)
		sorted.numberBySort(&Context{}, cols, n)
		groups := map[string]int32{}
		pair := map[string]bool{}
		for i := range n {
			key := string(row.AppendKey(nil, cols, i))
			if g, ok := groups[key]; ok && g != a[i] {
				t.Fatalf("key %x is in groups %d and %d", key, g, a[i])
			}
			groups[key] = a[i]
			if string(hashed.Key(a[i])) != key {
				t.Fatalf("group %d has key %x, row %d has %x", a[i], hashed.Key(a[i]), i, key)
			}
			pair[fmt.Sprint(a[i], sorted.of[i])] = true
		}
		if len(groups) != hashed.Len() || len(sorted.First) != hashed.Len() ||
			len(pair) != hashed.Len() {
			t.Fatalf("%d keys, %d and %d groups", len(groups), hashed.Len(), len(sorted.First))
		}
	})
}

// TestCollidingKeysAreSorted gives the table keys that hash alike: it must give up hashing soon.
func TestCollidingKeysAreSorted(t *testing.T) {
	const n = 5000
	var lt LocalTable
	v := value.NewVec(value.Of(value.Int8), n)
	h := []uint64{0}
	for x := int64(0); v.Len() < n; x++ { // keys whose slots lie close together
		one := value.NewVecInts(value.Of(value.Int8), []int64{x}, nil)
		h[0] = 0
		one.HashInto(h)
		if h[0]&0x3FFF < 64 {
			v.AppendInt(x)
		}
	}
	lt.of = Resize(lt.of, n)
	if lt.number(&Context{}, []*value.Vec{v}, n) {
		t.Fatal("colliding keys were all hashed")
	}
	of := lt.Assign(&Context{}, []*value.Vec{v}, n)
	for i, g := range of {
		if lt.Len() != n || string(lt.Key(g)) != string(row.AppendKey(nil, []*value.Vec{v}, i)) {
			t.Fatalf("row %d is in group %d of %d", i, g, lt.Len())
		}
	}
}

// TestEqualHashesAreNotOneGroup: rows are numbered by their hashes, and compared afterwards.
func TestEqualHashesAreNotOneGroup(t *testing.T) {
	for _, ds := range [][]value.Datum{
		{value.NewInt8(1), value.NewInt8(1), value.NewInt8(2)},
		{value.NewText("a"), value.NewText("a"), value.NewText("b")},
		{value.NewInt8(0), value.NewInt8(0), value.NullDatum},
	} {
		c := value.FromDatums(value.Of(ds[0].Kind), ds...)
		apart := LocalTable{of: []int32{0, 0, 1}, First: []int32{0, 2}}
		together := LocalTable{of: []int32{0, 0, 0}, First: []int32{0}}
		if apart.mixes(c) || !together.mixes(c) {
			t.Errorf("%v: %v apart, %v together", ds, apart.mixes(c), together.mixes(c))
		}
	}
}

func TestTableGrowsWithItsKeys(t *testing.T) {
	const keys = 3 * firstSlots
	v, lt := value.NewVec(value.Of(value.Text), 0), LocalTable{}
	for i := range 3 * keys {
		v.AppendBytes(fmt.Append(nil, i%keys))
	}
	for i, g := range lt.Assign(&Context{}, []*value.Vec{v}, v.Len()) {
		if int(g) != i%keys {
			t.Fatalf("row %d is in group %d of %d", i, g, lt.Len())
		}
	}
}
