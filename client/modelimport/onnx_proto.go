package modelimport

import (
	"encoding/binary"
	"math"

	"google.golang.org/protobuf/encoding/protowire"
)

// Field numbers of onnx.proto.
const (
	modelGraph, modelOpsets                                = 7, 8
	opsetDomain, opsetVersion                              = 1, 2
	graphNodes, graphInitializers                          = 1, 5
	graphInputs, graphOutputs                              = 11, 12
	nodeInputs, nodeOutputs, nodeOp                        = 1, 2, 4
	nodeAttributes, nodeDomain                             = 5, 7
	attrName, attrFloat, attrInt, attrText, attrTensor     = 1, 2, 3, 4, 5
	attrFloats, attrInts, attrTexts                        = 7, 8, 9
	tensorDims, tensorType, tensorFloats, tensorInt32s     = 1, 2, 4, 5
	tensorTexts, tensorInt64s, tensorName, tensorRaw       = 6, 7, 8, 9
	tensorDoubles, tensorExternal, tensorLocation          = 10, 13, 14
	entryKey, entryValue                                   = 1, 2
	infoName, infoType, typeTensor, typeElement, typeShape = 1, 2, 1, 1, 2
	shapeDims, dimValue                                    = 1, 1
)

// elementType is TensorProto.DataType.
type elementType int

const (
	typeFloat  elementType = 1
	typeInt32  elementType = 6
	typeInt64  elementType = 7
	typeString elementType = 8
	typeBool   elementType = 9
	typeDouble elementType = 11
)

func checkType(code int) elementType {
	t := elementType(code)
	if t != typeFloat && t != typeDouble && t != typeInt32 && t != typeInt64 && t != typeString &&
		t != typeBool {
		names := map[int]string{2: "uint8", 3: "int8", 10: "float16", 16: "bfloat16"}
		if name, ok := names[code]; ok {
			unsupported("element type %s", name)
		}
		unsupported("element type %d", code)
	}
	return t
}

// message is a Protobuf message: the payloads of its fields by number. The payload of a scalar is
// its encoding, so packed and unpacked lists read alike.
type message map[protowire.Number][][]byte

func parseMessage(b []byte) message {
	m := message{}
	for len(b) > 0 {
		number, kind, n := protowire.ConsumeTag(b)
		if n >= 0 {
			b = b[n:]
			n = protowire.ConsumeFieldValue(number, kind, b)
		}
		if n < 0 {
			malformed("invalid Protobuf: %v", protowire.ParseError(n))
		}
		payload := b[:n]
		if kind == protowire.BytesType {
			payload, _ = protowire.ConsumeBytes(b)
		}
		m[number], b = append(m[number], payload), b[n:]
	}
	return m
}

func (m message) bytes(field protowire.Number) []byte {
	if list := m[field]; len(list) > 0 {
		return list[len(list)-1]
	}
	return nil
}

func (m message) text(field protowire.Number) string { return string(m.bytes(field)) }

func (m message) child(field protowire.Number) message { return parseMessage(m.bytes(field)) }

func (m message) children(field protowire.Number) (list []message) {
	for _, b := range m[field] {
		list = append(list, parseMessage(b))
	}
	return list
}

func (m message) texts(field protowire.Number) (list []string) {
	for _, b := range m[field] {
		list = append(list, string(b))
	}
	return list
}

func (m message) ints(field protowire.Number) (list []int) {
	for _, b := range m[field] {
		for len(b) > 0 {
			v, n := protowire.ConsumeVarint(b)
			if n < 0 {
				malformed("invalid Protobuf: %v", protowire.ParseError(n))
			}
			list, b = append(list, int(int64(v))), b[n:]
		}
	}
	return list
}

func (m message) int(field protowire.Number) int {
	if list := m.ints(field); len(list) > 0 {
		return list[len(list)-1]
	}
	return 0
}

// fixed reads little-endian numbers of a fixed size.
func (m message) fixed(field protowire.Number, t elementType) (list []float64) {
	size := 4
	if t == typeDouble || t == typeInt64 {
		size = 8
	} else if t == typeBool {
		size = 1
	}
	for _, b := range m[field] {
		if len(b)%size != 0 {
			malformed("%d bytes are not a list of %d-byte numbers", len(b), size)
		}
		for ; len(b) > 0; b = b[size:] {
			switch t {
			case typeFloat:
				list = append(list, float64(math.Float32frombits(binary.LittleEndian.Uint32(b))))
			case typeDouble:
				list = append(list, math.Float64frombits(binary.LittleEndian.Uint64(b)))
			case typeInt64:
				list = append(list, float64(int64(binary.LittleEndian.Uint64(b))))
			case typeBool:
				list = append(list, float64(min(b[0], 1)))
			default:
				list = append(list, float64(int32(binary.LittleEndian.Uint32(b))))
			}
		}
	}
	return list
}

func toFloats(ints []int) []float64 {
	floats := make([]float64, len(ints))
	for i, v := range ints {
		floats[i] = float64(v)
	}
	return floats
}

func (g *graph) parseTensor(m message) *tensor {
	if m.int(tensorLocation) != 0 {
		m[tensorRaw] = [][]byte{g.external.read(m)}
	}
	kind := checkType(m.int(tensorType))
	var values []float64
	switch {
	case kind == typeString:
		values = make([]float64, len(m[tensorTexts]))
	case m[tensorRaw] != nil:
		values = m.fixed(tensorRaw, kind)
	case kind == typeFloat:
		values = m.fixed(tensorFloats, kind)
	case kind == typeDouble:
		values = m.fixed(tensorDoubles, kind)
	default:
		values = toFloats(append(m.ints(tensorInt32s), m.ints(tensorInt64s)...))
	}
	g.constants += len(values) // tensors with external data can all refer to the same bytes
	checkLimit("elements in all tensors", g.constants, maxTotalElements)
	t := constantTensor(kind, values)
	t.shape, t.texts = m.ints(tensorDims), m.texts(tensorTexts)
	if want := elements(t.shape); want != len(values) {
		malformed("tensor %q has %d elements instead of %d", m.text(tensorName), len(values), want)
	}
	return t
}
