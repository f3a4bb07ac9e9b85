package main

import (
	"bytes"

	"weir/client/modelimport"
	"weir/client/verdict"
	"weir/stream/blob"
)

// wasmMagic begins every WebAssembly module.
const wasmMagic = "\x00asm"

// checkModels applies --model.
func (f *verifyFlags) checkModels(v *verdict.Verdict) error {
	versions, err := modelVersions(f.models)
	if err != nil || versions == nil {
		return err
	}
	return v.RequireModelFiles(versions)
}

// modelVersions returns the versions of each argument of --model, which is a hash, a model in any
// format that weir model import accepts, or a module.
func modelVersions(args []string) (all [][]string, _ error) {
	for _, arg := range args {
		if hash, ok := blob.ParseHash(arg); ok {
			all = append(all, []string{hash.String()})
			continue
		}
		versions, err := readModel(arg, modelimport.Options{}, fileVersions)
		if err != nil {
			return nil, err
		}
		all = append(all, versions)
	}
	return all, nil
}

func fileVersions(file []byte, o modelimport.Options) ([]string, error) {
	if bytes.HasPrefix(file, []byte(wasmMagic)) {
		return []string{blob.New(file).Hash().String()}, nil
	}
	return modelimport.Versions(file, o)
}
