package statement

import "weir/stream/blob"

// UploadBlob stores one chunk of a blob. Chunks must arrive in order.
type UploadBlob struct {
	Info
	Hash         blob.Hash
	Size, Offset int // of the entire blob, and of Data within it
	Data         []byte
}

// Tag implements Statement.
func (*UploadBlob) Tag() string { return "UPLOAD BLOB" }

func (*UploadBlob) isStatement() {}
