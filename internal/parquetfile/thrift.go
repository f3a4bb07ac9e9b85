package parquetfile

import (
	"errors"

	"github.com/parquet-go/parquet-go/encoding/thrift"
)

// maxThriftDepth bounds the nesting of a footer or a page header.
const maxThriftDepth = 64

// element stands for the elements of a list in a path of field IDs.
const element = -1

var errThrift = errors.New("it has a value that Parquet does not use")

// scanStruct returns the length of the struct at the start of b, in the Thrift compact protocol.
// If it succeeds, every list and string is as long as it claims. It calls onList with the path and
// the offset of each field that is a list.
func scanStruct(b []byte, onList func(path []int16, at int)) (int, error) {
	s := scanner{new(thrift.CompactProtocol).NewReaderFromBytes(b), onList}
	err := s.value(thrift.STRUCT, make([]int16, 0, maxThriftDepth+1))
	return s.BytesRead(), err
}

type scanner struct {
	thrift.Reader
	onList func(path []int16, at int)
}

func (s scanner) value(t thrift.Type, path []int16) (err error) {
	if len(path) > maxThriftDepth {
		return errThrift
	}
	switch t {
	case thrift.I8:
		_, err = s.ReadInt8()
	case thrift.I16, thrift.I32, thrift.I64:
		_, err = s.ReadInt64()
	case thrift.DOUBLE:
		_, err = s.ReadFloat64()
	case thrift.BINARY:
		_, err = s.ReadBytes()
	case thrift.LIST:
		var list thrift.List
		list, err = s.ReadList()
		for i := int32(0); i < list.Size && err == nil; i++ {
			err = s.value(list.Type, append(path, element))
		}
	case thrift.STRUCT:
		err = s.fields(path)
	default:
		err = errThrift
	}
	return err
}

func (s scanner) fields(path []int16) error {
	for id := int16(0); ; {
		at := s.BytesRead()
		field, err := s.ReadField()
		if err != nil || field.Type == thrift.STOP {
			return err
		}
		if field.Delta {
			field.ID += id
		}
		id = field.ID
		switch field.Type {
		case thrift.TRUE, thrift.FALSE: // the type is their value
			continue
		case thrift.LIST:
			s.onList(append(path, id), at)
		}
		if err := s.value(field.Type, append(path, id)); err != nil {
			return err
		}
	}
}
