package write

import (
	"context"
	"slices"
	"sync"

	"weir/app/tx"
	"weir/light"
	"weir/node/writepath"
)

// issuedKept is the number of IDs whose status issuedIDs remembers.
const issuedKept = 4096

// issuedIDs remembers the most recent transaction IDs that were returned to sessions. It provides
// the status of those for which nothing was signed; the journal covers the others.
type issuedIDs struct {
	mu     sync.Mutex
	status map[uint64]string
	order  []uint64 // oldest first
}

func (n *issuedIDs) add(id uint64) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.status == nil {
		n.status = map[uint64]string{}
	}
	n.status[id] = writepath.InProgress
	if n.order = append(n.order, id); len(n.order) > issuedKept {
		delete(n.status, n.order[0])
		n.order = n.order[1:]
	}
}

// end sets the final status of a transaction that is in progress.
func (n *issuedIDs) end(id uint64, status string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.status[id] == writepath.InProgress {
		n.status[id] = status
	}
}

// of returns the status of a transaction, or "" if it is not known.
func (n *issuedIDs) of(id uint64) string {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.status[id]
}

// NewTxnID implements session.Sender.
func (s *Sender) NewTxnID(writes bool) uint64 {
	now, err := s.l.Newest(s.ctx, 0)
	if err != nil {
		return 0
	}
	id := s.ids.Next(uint64(now.Height()+maxValidBlocks), 0, 0)
	s.issued.add(id)
	if !writes {
		s.issued.end(id, writepath.Committed)
	}
	return id
}

// ReleaseTxnID implements session.Sender.
func (s *Sender) ReleaseTxnID(id uint64) { s.issued.end(id, writepath.Aborted) }

// TxnStatus implements session.Sender. It determines the status of transactions signed here from
// the network's records.
func (s *Sender) TxnStatus(ctx context.Context, id uint64) (string, error) {
	signed := s.journal.byID(id)
	if slices.ContainsFunc(signed, func(e *entry) bool { return e.Database != "" }) {
		v, err := s.l.Verified(ctx, 0)
		if err != nil {
			return "", err
		}
		signed = slices.DeleteFunc(signed, func(e *entry) bool { return e.Database != databaseOf(v) })
	}
	if len(signed) == 0 {
		return s.issued.of(id), nil
	}
	status := writepath.Aborted
	for _, e := range signed {
		if s.journal.hasEnded(e) {
			continue
		}
		f, err := light.TxStatusOf(ctx, s.l, e.tx(), s.wrote.Load())
		switch {
		case err != nil:
			return "", err
		case f.Applied > 0:
			return writepath.Committed, nil
		case f.Forgotten, // or journalled by an earlier release, without the previous hash
			f.Next != nil && f.Next.Code == tx.CodePreviousMismatch && e.Batches[0].Previous == nil:
			status = ""
		case !decided(f) && status == writepath.Aborted:
			status = writepath.InProgress
		}
	}
	return status, nil
}
