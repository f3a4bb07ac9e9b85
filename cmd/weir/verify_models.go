package main

import (
	"bytes"
	"os"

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
	return v.RequireModels(versions)
}

// modelVersions returns the version of each argument of --model, which is a hash, a model in any
// format that weir model import accepts, or a module.
func modelVersions(args []string) (versions []string, _ error) {
	for _, arg := range args {
		hash, ok := blob.ParseHash(arg)
		if !ok {
			m, _, err := readModel(arg)
			if err == nil {
				hash = m.Hash()
			} else if content, _ := os.ReadFile(arg); bytes.HasPrefix(content, []byte(wasmMagic)) {
				hash = blob.New(content).Hash()
			} else {
				return nil, err
			}
		}
		versions = append(versions, hash.String())
	}
	return versions, nil
}
