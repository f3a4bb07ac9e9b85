package load

import (
	"io"

	"weir/stream/value"
)

// ReadAll returns the rows of a small file in the columns that Describe has returned for it, whose
// types the caller may have changed.
func ReadAll(in io.ReaderAt, config FileConfig, cols []Column) ([]*value.Vec, error) {
	schema, err := schemaFor(cols, nil)
	if err != nil {
		return nil, err
	}
	f, err := OpenFile(in, schema, config)
	if err != nil {
		return nil, err
	}
	for vecs := schema.NewColumns(checkRows); ; {
		if n, err := f.Fill(vecs, checkRows); n == 0 || err != nil {
			return vecs, err
		}
	}
}
