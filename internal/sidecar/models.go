package sidecar

import (
	"bytes"
	"context"
	"crypto/sha256"
	"fmt"

	"weir/client"
	"weir/client/modelimport"
	"weir/stream/sql/parse"
)

// wasmMagic begins every WebAssembly module.
const wasmMagic = "\x00asm"

// convertModel returns the bytes of the model that a file of XGBoost, LightGBM, ONNX or Weir has.
func convertModel(file []byte) ([]byte, error) {
	m, _, err := modelimport.Import(file)
	if err != nil {
		return nil, fail("22023", "cannot import the model: %v", err)
	}
	return m.Bytes(), nil
}

// modelVersion returns the version that a model or a module has in a network.
func modelVersion(_ context.Context, _ struct{}, file []byte) (_ reply, err error) {
	if !bytes.HasPrefix(file, []byte(wasmMagic)) {
		if file, err = convertModel(file); err != nil {
			return reply{}, err
		}
	}
	return reply{result: fields{"version": fmt.Sprintf("%x", sha256.Sum256(file))}}, nil
}

type importArgs struct {
	Name    []string `json:"name"` // the model's exact name, after its schema if it has one
	Replace bool     `json:"replace"`
}

// importModel converts and uploads a model, and creates it. The timeout applies to each chunk.
func (c *connection) importModel(ctx context.Context, a importArgs, file []byte) (reply, error) {
	data, err := convertModel(file)
	if err != nil {
		return reply{}, err
	}
	create := "CREATE MODEL "
	if a.Replace {
		create = "CREATE OR REPLACE MODEL "
	}
	for i, part := range a.Name {
		if i > 0 {
			create += "."
		}
		create += parse.QuoteIdent(part)
	}
	hash, statements := client.UploadStatements(data)
	for _, s := range append(statements, create+" FROM '"+hash+"'") {
		if _, err := bounded(c, c.execute)(ctx, sqlArgs{SQL: s}, nil); err != nil {
			return reply{}, err
		}
	}
	return reply{result: fields{"version": hash}}, nil
}
