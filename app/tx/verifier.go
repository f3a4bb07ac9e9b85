package tx

import (
	"crypto/sha256"
	"maps"
	"sync"
)

// CacheLimits bound what a Verifier remembers. The greatest memory is twice Bytes.
type CacheLimits struct {
	Transactions int // per generation; one that came in two slices counts twice
	Bytes        int // by Tx.Memory, per generation
}

// DefaultCacheLimits returns limits that hold a full pool.
func DefaultCacheLimits() CacheLimits {
	return CacheLimits{Transactions: 8192, Bytes: 64 << 20}
}

// Verifier decodes and verifies transactions, and remembers the valid ones by the hash of their
// whole bytes, so that a node that saw a transaction in its pool does not verify it again in a
// proposal and in a block. The same slice is not even hashed again: nobody may change what was
// opened. Remembering changes the cost alone, never the answer. Two generations take turns: when
// the young one is full it becomes the old one, and the old one is forgotten; a hit in the old one
// moves the transaction to the young one. Safe for concurrent use.
type Verifier struct {
	domain Domain
	limits Limits
	cache  CacheLimits

	mu         sync.Mutex
	young, old generation
	pinned     map[*byte]*Tx // by where their bytes begin; see Pin
}

// generation is what a Verifier remembers at once.
type generation struct {
	txs   map[[HashSize]byte]*Tx
	at    map[*byte]*Tx // by where the bytes begin: of the transaction itself, and of equal slices
	bytes int           // that they keep in memory
}

func newGeneration() generation {
	return generation{txs: map[[HashSize]byte]*Tx{}, at: map[*byte]*Tx{}}
}

// NewVerifier makes a Verifier for the network d.
func NewVerifier(d Domain, lim Limits, cache CacheLimits) *Verifier {
	return &Verifier{
		domain: d, limits: lim, cache: cache, young: newGeneration(), pinned: map[*byte]*Tx{},
	}
}

// Limits returns the limits that Open applies.
func (v *Verifier) Limits() Limits { return v.limits }

// Open returns the decoded and verified transaction, or a *Reject. The result may keep raw or an
// earlier equal slice, so raw must not change any more.
func (v *Verifier) Open(raw []byte) (*Tx, error) {
	if len(raw) > v.limits.TxBytes {
		return Decode(raw, v.limits)
	}
	if t := v.same(raw); t != nil {
		return t, nil
	}
	hash := sha256.Sum256(raw)
	if t := v.lookup(hash, raw); t != nil {
		return t, nil
	}
	t, err := decodeHashed(raw, hash, v.limits)
	if err != nil {
		return nil, err
	}
	if err := Verify(t, v.domain); err != nil {
		return nil, err
	}
	v.mu.Lock()
	defer v.mu.Unlock()
	v.remember(t, raw)
	return t, nil
}

// Pin keeps t, which Open returned for raw, from being evicted. Under overload, rejected
// transactions would otherwise evict those of the mempool, and each block would verify them again.
func (v *Verifier) Pin(t *Tx, raw []byte) {
	v.mu.Lock()
	defer v.mu.Unlock()
	v.pinned[&raw[0]] = t
}

// Unpin undoes Pin for all transactions that keep does not report.
func (v *Verifier) Unpin(keep func(hash [HashSize]byte) bool) {
	v.mu.Lock()
	defer v.mu.Unlock()
	maps.DeleteFunc(v.pinned, func(_ *byte, t *Tx) bool { return !keep(t.Hash) })
}

// Known says whether the transaction with this hash is remembered as valid.
func (v *Verifier) Known(hash [HashSize]byte) bool { return v.lookup(hash, nil) != nil }

// same finds the transaction of a slice that was opened before.
func (v *Verifier) same(raw []byte) *Tx {
	if len(raw) == 0 {
		return nil
	}
	v.mu.Lock()
	defer v.mu.Unlock()
	t := v.pinned[&raw[0]]
	if t != nil && len(t.Raw) == len(raw) {
		return t
	}
	t = v.young.at[&raw[0]]
	if t == nil {
		t = v.old.at[&raw[0]]
	}
	if t == nil || len(t.Raw) != len(raw) {
		return nil
	}
	v.remember(t, raw)
	return t
}

// lookup finds a transaction by its hash, and remembers that raw is equal to it, unless it is nil.
func (v *Verifier) lookup(hash [HashSize]byte, raw []byte) *Tx {
	v.mu.Lock()
	defer v.mu.Unlock()
	t := v.young.txs[hash]
	if t == nil {
		t = v.old.txs[hash]
	}
	switch {
	case t != nil && raw != nil:
		v.remember(t, raw)
	case t != nil:
		v.remember(t, t.Raw)
	}
	return t
}

// remember puts t, whose bytes also stand in raw, into the young generation; v.mu is held.
func (v *Verifier) remember(t *Tx, raw []byte) {
	if v.young.at[&raw[0]] == t || v.cache.Transactions < 1 {
		return
	}
	size := t.Memory()
	if &raw[0] != &t.Raw[0] && v.young.txs[t.Hash] == nil {
		size += len(t.Raw)
	}
	if size > v.cache.Bytes {
		return
	}
	if len(v.young.at) >= v.cache.Transactions || v.young.bytes+size > v.cache.Bytes {
		v.old, v.young = v.young, newGeneration()
	}
	v.young.txs[t.Hash], v.young.at[&raw[0]] = t, t
	v.young.bytes += size
}
