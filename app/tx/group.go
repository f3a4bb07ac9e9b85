package tx

import weirv1 "weir/proto/weir/v1"

// A group is a signed transaction whose statements are separate SQL transactions. They share a
// signature, a nonce and the declared work, which is most of the cost of a small write.

// checkGroup validates a header that is marked as a group. No client has seen the results of its
// statements, so it has nothing for conflict detection.
func checkGroup(h *weirv1.Header) *Reject {
	if !h.GetGroup() {
		return nil
	}
	for i, op := range h.GetOperations() {
		if s := op.GetStatement(); s == nil || len(s.GetShown()) > 0 {
			return Rejectf(CodeMalformed, "operation %d of a group is not a statement without a digest", i)
		}
	}
	if h.GetBegan() != 0 || h.GetRepeatable() ||
		h.GetSnapshot() != 0 || h.GetSnapshotQueries() != 0 {
		return Rejectf(CodeMalformed, "a group cannot have a start time or an isolation level")
	}
	return nil
}

// Statement returns statement i of a group as a transaction that declares the given work. It has
// the hash and the bytes of the entire group.
func (t *Tx) Statement(i int, work uint64) *Tx {
	one, h := *t, t.Header
	one.Header = &weirv1.Header{
		Signer: h.GetSigner(), Role: h.GetRole(), ValidUntil: h.GetValidUntil(), Nonce: h.GetNonce(),
		Operations: h.GetOperations()[i : i+1], Subject: h.GetSubject(), Group: true,
	}
	one.Payloads, one.Declared, one.Unpacked = t.Payloads[i:i+1], work, 0
	return &one
}
