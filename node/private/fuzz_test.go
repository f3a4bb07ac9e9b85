package private

import (
	"bytes"
	"testing"
)

// FuzzEntry lets a member append any entry, encrypted or not. The database must go on, with equal
// hashes for both members.
func FuzzEntry(f *testing.F) {
	for kind := kindKey; kind <= kindSnapshot; kind++ {
		f.Add(int16(kind), uint32(1), true, append([]byte{0, 2}, make([]byte, 64)...))
	}
	f.Add(int16(kindKey), uint32(2), false, make([]byte, 2*wrapSize))
	f.Fuzz(func(t *testing.T, kind int16, epoch uint32, encrypt bool, content []byte) {
		w, alpha, beta := newPair(t)
		e := entry{kind: entryKind(kind), org: "alpha", data: content}
		if encrypt {
			e = alpha.seal(e.kind, content)
		}
		e.epoch = epoch
		w.append(e)
		beta.must("CREATE TABLE beta.later (n bigint)", alpha)
		if beta.compact(nil); w.db().Base != 0 {
			t.Error("the entry is confirmed as a snapshot")
		}
	})
}

// FuzzSnapshot overwrites some of the head or the parts of a snapshot before they are encrypted. If
// the other member confirms it all the same, a node must be able to start from it.
func FuzzSnapshot(f *testing.F) {
	f.Add(true, uint16(0), []byte("{"))
	f.Add(true, uint16(24), []byte("9"))
	f.Add(false, uint16(partHeaderSize+20), []byte{0xff})
	f.Fuzz(func(t *testing.T, inHead bool, offset uint16, patch []byte) {
		w, alpha, beta := newPair(t)
		alpha.erase(beta)
		key := alpha.key(1)
		alpha.compact(func(e *entry) {
			if inHead != (e.kind == kindSnapshot) {
				return
			}
			var wraps []byte
			if inHead {
				wraps, e.data = bytes.Clone(e.data[:2*wrapSize]), e.data[2*wrapSize:]
			}
			content := must(key.open(e))
			copy(content[int(offset)%len(content):], patch)
			e.data = append(wraps, key.seal(e.kind, "alpha", content, 0).data...)
		})
		if beta.compact(nil); w.db().Base != 0 {
			beta = w.peer("beta")
			w.settle(alpha, beta)
		}
		beta.must("CREATE TABLE beta.later (n bigint)", alpha)
	})
}
