package gossip

import (
	"bytes"
	"slices"
	"testing"

	cfg "github.com/cometbft/cometbft/config"

	"weir/internal/fuzztest"
)

// FuzzControl checks that a peer's control messages fill no queue beyond the size of the mempool,
// and that a node never queues a transaction that it does not hold.
func FuzzControl(f *testing.F) {
	held := id{1}
	ids := slices.Concat(held[:], bytes.Repeat([]byte("0123456789"), len(held)))
	f.Add(kindPeers, []byte("a,b"))
	f.Add(kindHave, ids)
	f.Add(kindWant, ids)
	f.Fuzz(func(t *testing.T, kind uint32, list []byte) {
		conf := cfg.DefaultMempoolConfig()
		conf.Size = 3
		p, l := NewPool(&toggleApp{}, conf), &link{}
		p.byID[held] = &entry{}
		for range 2 * conf.Size {
			fuzztest.Bounded(t, len(list), func() { _ = p.handleControl(l, kind, list) })
		}
		if len(l.missing) > conf.Size || len(l.wanted) > conf.Size || len(l.reaches) > maxPeers {
			t.Errorf("%d missing, %d wanted, %d peers", len(l.missing), len(l.wanted), len(l.reaches))
		}
		if slices.Contains(l.missing, held) ||
			slices.ContainsFunc(l.wanted, func(i id) bool { return i != held }) {
			t.Errorf("missing %x, wanted %x", l.missing, l.wanted)
		}
	})
}
