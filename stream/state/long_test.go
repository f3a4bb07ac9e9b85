package state

import "testing"

// TestTooLong tests the limits at n and n+1 bytes, for entries between and after others. Deleted
// entries must not count.
func TestTooLong(t *testing.T) {
	for _, c := range []struct {
		key, value int
		long       bool
	}{{MaxKey, MaxValue, false}, {MaxKey + 1, 1, true}, {2, MaxValue + 1, true}} {
		for _, first := range []byte{0, 9} {
			key := make([]byte, c.key)
			key[0] = first
			long := Change{Key: key, Value: make([]byte, c.value)}
			short := Change{Key: []byte{5}, Value: key[:1]}
			batch := []Change{long, short}
			if first > 5 {
				batch = []Change{short, long}
			}
			var r Runs
			r.Apply(batch)
			if r.Accept(); r.TooLong(false) != c.long {
				t.Errorf("a key of %d bytes and a value of %d: too long is not %v", c.key, c.value, c.long)
			}
			r.Apply([]Change{{Key: key}})
			r.Apply([]Change{long})
			r.Apply([]Change{{Key: key}})
			if r.Accept(); r.TooLong(false) {
				t.Error("an entry that is gone is too long")
			}
		}
	}
}
