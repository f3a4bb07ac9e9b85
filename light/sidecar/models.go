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

func cannotImport(err error) error { return fail("22023", "cannot import the model: %v", err) }

// convertModel returns the model that a file of XGBoost, LightGBM, ONNX or Weir has.
func convertModel(_ context.Context, o modelimport.Options, file []byte) (reply, error) {
	r, err := modelimport.Convert(file, o)
	if err != nil {
		return reply{}, cannotImport(err)
	}
	if text, plain := modelimport.Numbering(r.Model); !plain {
		r.Notes = append(r.Notes, text)
	}
	return reply{fields{
		"format": r.Format, "notes": r.Notes, "doubt": r.Doubt, "may_be_sparse": r.MayBeSparse,
		"samples": r.Samples(), "categories": r.Categories(),
	}, r.Model.Bytes()}, nil
}

type examplesArgs struct {
	Examples []modelimport.Example `json:"examples"`
}

// checkModel compares a converted model with the predictions of its library.
func checkModel(_ context.Context, a examplesArgs, file []byte) (reply, error) {
	m, _, err := modelimport.Import(file)
	if err == nil {
		err = modelimport.Check(m, a.Examples)
	}
	if err != nil {
		return reply{}, cannotImport(err)
	}
	return reply{}, nil
}

// modelVersions returns the versions that a model or a module may have in a network.
func modelVersions(_ context.Context, o modelimport.Options, file []byte) (_ reply, err error) {
	versions := []string{fmt.Sprintf("%x", sha256.Sum256(file))}
	if !bytes.HasPrefix(file, []byte(wasmMagic)) {
		if versions, err = modelimport.Versions(file, o); err != nil {
			return reply{}, cannotImport(err)
		}
	}
	return reply{result: fields{"versions": versions}}, nil
}

type importArgs struct {
	Name    []string `json:"name"` // the model's exact name, after its schema if it has one
	Replace bool     `json:"replace"`
}

// importModel uploads a converted model, and creates it. The timeout applies to each chunk.
func (c *connection) importModel(ctx context.Context, a importArgs, data []byte) (reply, error) {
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
