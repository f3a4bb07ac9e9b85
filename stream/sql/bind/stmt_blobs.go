package bind

import (
	"encoding/base64"
	"strings"

	"weir/protocol/feature"
	"weir/stream/blob"
	"weir/stream/plan"
	"weir/stream/sql/parse"
	"weir/stream/sql/statement"
)

// uploadBlob binds UPLOAD BLOB.
func (b *binder) uploadBlob(u *parse.Upload) (statement.Statement, error) {
	if !b.rules.Supports(feature.Models) {
		return nil, b.needsVersion3(b.raw.Offset, "UPLOAD BLOB")
	}
	hash, err := b.blobHash(u.Hash.Name, u.Hash.At)
	if err != nil {
		return nil, err
	}
	if u.Size > blob.MaxBytes {
		return nil, b.limitf(0, stateProgramLimit,
			"a model or module can have at most %d bytes, but this one has %d", blob.MaxBytes, u.Size)
	}
	b.Pay(len(u.Data.Name) / 16)
	data, err := base64.StdEncoding.DecodeString(strings.TrimSpace(u.Data.Name))
	if err != nil || len(data) == 0 {
		return nil, b.errorf(u.Data.At, stateBadParameter, "DATA must be base64, and not empty")
	}
	if u.Offset+uint64(len(data)) > u.Size {
		return nil, b.errorf(u.Data.At, stateBadParameter,
			"%d bytes at offset %d exceed the size of %d", len(data), u.Offset, u.Size)
	}
	return &statement.UploadBlob{Hash: hash, Size: int(u.Size), Offset: int(u.Offset), Data: data}, nil
}

// checkBlobs rejects a statement that would store a call of a model or module outside a plan or a
// function. Clients evaluate defaults and checks without the catalog's blobs. It also records the
// blobs of a materialized view in its definition.
func (b *binder) checkBlobs(st statement.Statement) error {
	switch st := st.(type) {
	case *statement.CreateView:
		if st.Plan != nil && b.rules.Supports(feature.Models) {
			st.Relation.Options = st.Relation.Options.WithBlobs(plan.Blobs(st.Plan))
		}
	case *statement.CreateStream, *statement.CreateTable, *statement.Alter, *statement.AlterTable,
		*statement.CreateIndex:
		return b.rejectBlobs()
	}
	return nil
}

func (b *binder) rejectBlobs() error {
	if !b.runsBlobs {
		return nil
	}
	return b.unsupported(0, "a model or module in the definition of a table, stream or index is",
		"Call it in a materialized view.")
}
