package private

import "weir/ledger/comet"

// outbox remembers what a node has sent and the stream may not show yet. After a restart the node
// may send it again, which does no harm.
type outbox struct {
	offered uint32            // the last epoch for which it has published a key
	sent    map[string]Member // Examined, Acked and Handed of each of its organisations
}

// due returns the entries that an organisation of the newest epoch owes to the others: a key for
// that epoch, earlier keys for newcomers, and signatures if they are wanted or needed.
func (o *outbox) due(f *Follower, src *source, epoch *comet.Database, org string, wanted bool) (
	list []entry, _ error,
) {
	at, _ := f.Position()
	key := f.key(epoch.Epoch)
	if key == nil {
		if o.offered < epoch.Epoch {
			o.offered = epoch.Epoch
			list = append(list, entry{kindKey, epoch.Epoch, org, newWraps(src.Registry, epoch)})
		}
		return list, nil
	}
	m, sent := at.Members[org], o.sent[org]
	for n := max(m.Handed, sent.Handed, 1) + 1; n <= epoch.Epoch; n++ {
		list = append(list, f.handover(src, src.Epoch(epoch.ID, n), org)...)
	}
	sent.Handed, sent.Examined = epoch.Epoch, max(m.Examined, sent.Examined)
	if sent.Examined < at.Newest && !m.Observer && (wanted || at.awaitsSignature(sent)) {
		content, err := f.sign(src, at, org, sent.Examined)
		if err != nil {
			return nil, err
		}
		list = append(list, key.seal(kindSignatures, org, content, int(f.db.TxBytes)))
		sent.Examined, sent.Acked = at.Newest, at.Spent
	}
	if o.sent == nil {
		o.sent = map[string]Member{}
	}
	o.sent[org] = sent
	return list, nil
}

// awaitsSignature reports whether a member should sign at once. Signing each round would double the
// network's blocks, so members answer one that has signed for a proof, and keep the queues moving.
func (p *Position) awaitsSignature(own Member) bool {
	for _, m := range p.Members {
		if m.Signed > own.Examined {
			return true
		}
	}
	return p.Waiting() || p.Spent-max(p.Paid, own.Acked) > maxUnpaid/8
}
