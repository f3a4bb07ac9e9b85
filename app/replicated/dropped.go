package replicated

import (
	"crypto/sha256"
	"slices"

	"weir/app/leaf"
	"weir/app/tx"
	"weir/ledger/proof"
	"weir/stream/catalog"
)

// BatchesKeepDropped reports whether the payloads that come with an encoded run of a stream's
// leaves have values of dropped columns.
func BatchesKeepDropped(stream *catalog.Relation, leaves []byte, payloads [][]byte) bool {
	if len(payloads) == 0 || !stream.KeepsDropped() {
		return false
	}
	sent := map[[sha256.Size]byte]bool{}
	for _, payload := range payloads {
		sent[sha256.Sum256(payload)] = true
	}
	run, err := proof.DecodeLeaves(leaves)
	return err != nil || slices.ContainsFunc(run.Run, func(raw []byte) bool {
		lf, err := leaf.Decode(raw)
		return err != nil || lf.Rows > 0 && sent[lf.PayloadHash] && stream.BatchKeepsDropped(lf.Schema)
	})
}

// DisclosesDropped returns the error for a proof that would contain values of dropped columns.
func DisclosesDropped(def *catalog.Relation) *tx.Reject {
	rej := tx.RejectSQL("42501",
		"the proof would contain values of dropped columns of \""+def.Name+"\"")
	rej.Hint = "Use a materialized view of it."
	switch def.Kind {
	case catalog.Stream:
		rej.Hint += " Or restrict weir_offset to batches that were written without those columns."
	case catalog.Table, catalog.History:
		rej.Hint += " Or let its owner clear the values: weir upgrade prints the statement."
	}
	return rej
}
