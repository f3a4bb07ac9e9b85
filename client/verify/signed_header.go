package verify

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"slices"

	"weir/app/leaf"
	"weir/client/verify/comet"
)

// Field numbers of the messages in proto/weir/v1/header.proto. The verifier reads the few that it
// needs by itself, because a protobuf runtime would double its size in browsers.
const (
	headerSigner, headerRole, headerOperation = 1, 2, 6

	operationAppend, appendRowsField = 1, 1

	rowsRelation, rowsSchema, rowsWriter, rowsCount, rowsPayloadHash = 1, 2, 3, 5, 8
)

// signer returns the key that signed a batch. It checks that header is the transaction header that
// the leaf names, that its signature is valid in this network, and that it appends exactly this
// payload to this stream as this producer.
func (e *Evidence) signer(header []byte, lf *leaf.Leaf) (key [comet.KeySize]byte, err error) {
	if sha256.Sum256(header) != lf.HeaderHash {
		return key, errors.New("its transaction header does not match its hash")
	}
	rows := field(field(field(header, headerOperation, int(lf.Op)), operationAppend, 0),
		appendRowsField, 0)
	number := func(n uint64) uint32 {
		x, _ := binary.Uvarint(field(rows, n, 0))
		return uint32(x)
	}
	if number(rowsRelation) != lf.Relation || number(rowsSchema) != lf.Schema ||
		number(rowsCount) != lf.Rows || string(field(rows, rowsWriter, 0)) != lf.Writer ||
		!bytes.Equal(field(rows, rowsPayloadHash, 0), lf.PayloadHash[:]) ||
		string(field(header, headerRole, 0)) != lf.Role {
		return key, errors.New("its producer signed something else")
	}
	copy(key[:], field(header, headerSigner, 0))
	if lf.Signer != nil && !bytes.Equal(lf.Signer, key[:]) {
		return key, errors.New("the log names another signing key")
	}
	chainID, genesis := e.domainAt(lf.Height)
	digest := signingDigest(chainID, genesis, header)
	if !comet.VerifySignature(&key, digest[:], &lf.Signature) {
		return key, errors.New("the signature of its producer is invalid")
	}
	return key, nil
}

// signingDigest returns what the signer of a transaction header signs.
func signingDigest(chainID string, genesis comet.Hash, header []byte) comet.Hash {
	const ed25519 = 1
	return sha256.Sum256(slices.Concat([]byte("weir/tx/1"), []byte{ed25519, byte(len(chainID))},
		[]byte(chainID), genesis[:], header))
}

// field returns an occurrence of a field of a protobuf message, counted from 0: the bytes of a
// varint, or the content of a length-delimited field. It returns nil if there is none.
func field(message []byte, number uint64, occurrence int) []byte {
	const varint, delimited = 0, 2
	for len(message) > 0 {
		tag, n := binary.Uvarint(message)
		if n <= 0 {
			return nil
		}
		message = message[n:]
		x, n := binary.Uvarint(message)
		var content []byte
		switch {
		case n > 0 && tag&7 == varint:
			content, message = message[:n], message[n:]
		case n > 0 && tag&7 == delimited && x <= uint64(len(message)-n):
			content, message = message[n:n+int(x)], message[n+int(x):]
		default:
			return nil
		}
		if tag>>3 == number {
			if occurrence--; occurrence < 0 {
				return content
			}
		}
	}
	return nil
}
