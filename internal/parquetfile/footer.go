package parquetfile

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/parquet-go/parquet-go"
	"github.com/parquet-go/parquet-go/encoding/thrift"
	"github.com/parquet-go/parquet-go/format"
)

// The paths of the key-value metadata of the file and of a column chunk.
var keyValuePaths = [][]int16{{5}, {4, element, 1, element, 3, 8}}

// readFooter returns the validated end of a file, from its footer on. The lists of key-value
// metadata become sets, which have the same encoding, so that the library skips them.
func readFooter(in io.ReaderAt, size int64) ([]byte, error) {
	var trailer [8]byte // the length of the footer and the magic number
	if size < int64(len(trailer)) {
		return nil, io.ErrUnexpectedEOF
	}
	if err := readFull(in, trailer[:], size-int64(len(trailer))); err != nil {
		return nil, err
	}
	n := int64(binary.LittleEndian.Uint32(trailer[:]))
	switch {
	case string(trailer[4:]) != "PAR1" || n > size-int64(len(trailer)):
		return nil, errors.New("it has no footer: it may be incomplete or encrypted")
	case n > MaxPageBytes:
		return nil, fmt.Errorf("its footer has %d bytes, more than %d", n, MaxPageBytes)
	}
	footer := make([]byte, n+int64(len(trailer)))
	if err := readFull(in, footer, size-int64(len(footer))); err != nil {
		return nil, err
	}
	_, err := scanStruct(footer[:n], func(path []int16, at int) {
		if slices.ContainsFunc(keyValuePaths, func(p []int16) bool { return slices.Equal(p, path) }) {
			footer[at] += byte(thrift.SET - thrift.LIST)
		}
	})
	if err != nil {
		return nil, fmt.Errorf("its footer is damaged: %w", err)
	}
	return footer, validateDepth(footer[:n])
}

// validateDepth bounds the nesting of columns. The library does so only after it has built their
// paths, which takes memory in the square of the depth.
func validateDepth(footer []byte) error {
	var metadata struct {
		Schema []format.SchemaElement `thrift:"2,required"`
	}
	r := new(thrift.CompactProtocol).NewReaderFromBytes(footer)
	if err := thrift.NewDecoder(r).Decode(&metadata); err != nil {
		return fmt.Errorf("its footer is damaged: %w", err)
	}
	var children []int32 // how many are still to come, for each open group
	for _, e := range metadata.Schema {
		if len(children) > parquet.MaxColumnDepth {
			return fmt.Errorf("its columns are nested more than %d deep", parquet.MaxColumnDepth)
		}
		if len(children) > 0 {
			children[len(children)-1]--
		}
		children = append(children, e.NumChildren.V)
		for len(children) > 0 && children[len(children)-1] <= 0 {
			children = children[:len(children)-1]
		}
	}
	return nil
}

func readFull(in io.ReaderAt, b []byte, at int64) error {
	_, err := io.ReadFull(io.NewSectionReader(in, at, int64(len(b))), b)
	return err
}
