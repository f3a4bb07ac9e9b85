package catalog

import (
	"weir/internal/canon"
	"weir/stream/blob"
)

// optionModule is the option of a function that is written in WebAssembly.
const optionModule = "weir.module"

// Module describes the WebAssembly module of a function. The function's Body calls it.
type Module struct {
	Hash   blob.Hash
	Work   uint32 // of loading it
	Export string
}

// Module returns the module of a function, or nil if it has none.
func (f *Function) Module() *Module {
	text := f.Options.Get(optionModule)
	if len(text) < len(blob.Hash{}) {
		return nil
	}
	m := new(Module)
	rd := canon.NewReader([]byte(text[copy(m.Hash[:], text):]))
	m.Work, m.Export = rd.U32(), rd.String()
	return m
}

// SetModule stores the result of Module.
func (f *Function) SetModule(m Module) {
	b := canon.AppendString(canon.AppendU32(m.Hash[:], m.Work), m.Export)
	f.Options = f.Options.With(optionModule, string(b))
}
