package client

import (
	"crypto/sha256"
	"encoding/base64"
	"fmt"
)

// BlobChunk is the size of the chunks that UploadStatements makes. Encoded, one fits a transaction
// of the default size.
const BlobChunk = 256 << 10

// UploadStatements returns the hash of a model or module in hexadecimal, and the UPLOAD BLOB
// statements that store it. Run them in order, each in its own transaction. They can be repeated.
func UploadStatements(data []byte) (hash string, statements []string) {
	hash = fmt.Sprintf("%x", sha256.Sum256(data))
	for at := 0; at < len(data); at += BlobChunk {
		chunk := data[at:min(at+BlobChunk, len(data))]
		statements = append(statements, fmt.Sprintf("UPLOAD BLOB '%s' SIZE %d OFFSET %d DATA '%s'",
			hash, len(data), at, base64.StdEncoding.EncodeToString(chunk)))
	}
	return hash, statements
}
