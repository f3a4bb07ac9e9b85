package modelimport

import (
	"io"
	"io/fs"
	"strconv"
)

// externalData reads the tensors that an ONNX file keeps in other files, as PyTorch's exporter does
// by default.
type externalData struct {
	dir   fs.FS // nil if there are no other files
	files map[string][]byte
	bytes int // of all files
}

// read returns the raw data of a tensor.
func (e *externalData) read(tensor message) []byte {
	name, entries := tensor.text(tensorName), map[string]string{}
	if e.dir == nil {
		unsupported("option: tensor %q has external data; export the model as one file "+
			"(external_data=False in PyTorch)", name)
	}
	for _, entry := range tensor.children(tensorExternal) {
		entries[entry.text(entryKey)] = entry.text(entryValue)
	}
	data := e.file(entries["location"])
	number := func(key string, fallback int) int {
		text, ok := entries[key]
		if !ok {
			return fallback
		}
		n, err := strconv.Atoi(text)
		if err != nil || n < 0 || n > len(data) {
			malformed("tensor %q has the %s %q, which is not within its file", name, key, text)
		}
		return n
	}
	data = data[number("offset", 0):]
	return data[:number("length", len(data))]
}

func (e *externalData) file(location string) []byte {
	if data, ok := e.files[location]; ok {
		return data
	}
	if !fs.ValidPath(location) {
		malformed("the external data %q is not in the directory of the model", location)
	}
	f, err := e.dir.Open(location)
	if err != nil {
		malformed("external data: %v", err)
	}
	defer f.Close()
	data, err := io.ReadAll(io.LimitReader(f, int64(MaxFileBytes-e.bytes+1)))
	if err != nil {
		malformed("external data: %v", err)
	}
	e.bytes += len(data)
	checkLimit("bytes of external data", e.bytes, MaxFileBytes)
	e.files[location] = data
	return data
}
