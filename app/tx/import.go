package tx

import (
	"crypto/sha256"

	weirv1 "weir/proto/weir/v1"
)

// ImportOp returns the operation that imports a message of package link into a relation.
func ImportOp(relation uint32, server string, message []byte) *weirv1.Operation {
	hash := sha256.Sum256(message)
	return &weirv1.Operation{Kind: &weirv1.Operation_Import{Import: &weirv1.Import{
		Relation: relation, Server: server, PayloadHash: hash[:], PayloadLength: uint32(len(message)),
	}}}
}

// readImport performs the stateless checks of an import.
func (t *Tx) readImport(op *weirv1.Import, lim Limits) *Reject {
	t.Laneless, t.Import = true, op
	var hash [HashSize]byte
	switch {
	case len(t.Header.GetOperations()) > 1:
		return Rejectf(CodeMalformed, "an import must be the only operation of its transaction")
	case !readHash(&hash, op.GetPayloadHash()):
		return Rejectf(CodeMalformed, "the import has no payload hash")
	}
	t.sealed = append(t.sealed, sealed{0, op.GetPayloadLength(), hash})
	return checkName("server", op.GetServer(), lim)
}
