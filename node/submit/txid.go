package submit

import (
	"errors"
	"sync"

	"weir/app/auth"
	"weir/node/writepath"
)

// ReservedIDBlocks is the number of blocks for which a transaction may stay open after it has
// reserved its ID. A later COMMIT fails with ErrIDExpired.
const ReservedIDBlocks = 1000

// ErrIDExpired means that a write's reserved ID expired before it was signed. Nothing was sent.
var ErrIDExpired = errors.New("the ID of the transaction has expired")

// The tag of a transaction ID (see writepath.IDGenerator) is the number of the gateway that signs,
// followed by the kind of ID. An ID therefore determines the signer and the blocks in which the
// transaction can be, so any node can find its status without an index.
const (
	gatewayBits = 8
	kindBits    = 2
	tagBits     = gatewayBits + kindBits
)

// idKind distinguishes the purposes for which an ID is issued.
type idKind uint64

const (
	kindImmediate idKind = iota // for a transaction that is signed at once
	kindReserved                // for an open transaction, which may commit later or never
	kindReadOnly                // for a transaction that asked for an ID and writes nothing
)

// txID is a decoded transaction ID.
type txID struct {
	until   uint64 // the last height at which the transaction can be applied
	gateway int
	kind    idKind
}

func decodeID(id uint64) txID {
	tag := writepath.Tag(id, tagBits)
	return txID{writepath.ValidUntil(id), int(tag >> kindBits), idKind(tag & (1<<kindBits - 1))}
}

// first returns the first height at which the transaction can be applied.
func (n txID) first() uint64 {
	span := uint64(ValidBlocks)
	if n.kind == kindReserved {
		span += ReservedIDBlocks
	}
	return n.until - min(n.until, span) + 1
}

// txIDs issues the transaction IDs of a gateway.
type txIDs struct {
	gateways  []auth.Gateway // from the genesis file
	generator writepath.IDGenerator

	mu            sync.Mutex
	gatewayNumber int             // the number of this gateway, or -1 if not known yet
	open          map[uint64]bool // reserved IDs whose transactions have not ended
}

func newTxIDs(genesis []auth.Gateway) *txIDs {
	return &txIDs{gateways: genesis, open: map[uint64]bool{}, gatewayNumber: -1}
}

// next returns the first of count consecutive IDs that are valid up to height until.
func (s *txIDs) next(until uint64, kind idKind, count int) uint64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	gateway := uint64(max(s.gatewayNumber, 0)) // a gateway without a number signs nothing
	id := s.generator.NextRange(until, gateway<<kindBits|uint64(kind), tagBits, count)
	if kind == kindReserved {
		s.open[id] = true
	}
	return id
}

func (s *txIDs) isOpen(id uint64) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.open[id]
}

// Number issues a transaction ID. If writes is set, the ID is reserved for the transaction's write,
// and the caller must eventually send that write or call Forget.
func (g *Gateway) Number(writes bool) uint64 {
	until := g.height() + ReservedIDBlocks + ValidBlocks
	g.gatewayNumber()
	if writes {
		return g.ids.next(until, kindReserved, 1)
	}
	return g.ids.next(until, kindReadOnly, 1)
}

// height returns the height of the last block whose results can be read.
func (g *Gateway) height() uint64 {
	if s := g.sub.app.Snapshot(); s != nil {
		return uint64(s.Height())
	}
	return 0
}

// forgetWhenDecided releases the ID of a write that timed out in flight, once it is decided.
func (g *Gateway) forgetWhenDecided(w *write) {
	if w.AwaitLate(g.ctx.Done()) {
		g.Forget(w.TxnID)
	}
}

// Forget releases a reserved ID whose write was not sent or has been decided. It does nothing while
// the gateway is closing, because transactions may then still be in flight unobserved.
func (g *Gateway) Forget(id uint64) {
	if g.ctx.Err() != nil {
		return
	}
	g.ids.mu.Lock()
	defer g.ids.mu.Unlock()
	delete(g.ids.open, id)
}
