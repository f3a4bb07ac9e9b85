package modelimport

import (
	"bytes"
	"encoding/binary"
	"encoding/json"
	"io"
	"math"
	"strconv"
	"strings"
)

// document is a value of a JSON or UBJSON file: a map[string]any, []any, []float64, string,
// json.Number, float64, bool or nil. Its accessors refuse a value of another type by its path.
type document struct {
	path  string
	value any
}

func (d document) optional(key string) document {
	object, _ := d.value.(map[string]any)
	return document{strings.TrimPrefix(d.path+"."+key, "."), object[key]}
}

func (d document) get(key string) document {
	field := d.optional(key)
	if field.value == nil {
		malformed("%s is missing", field.path)
	}
	return field
}

func (d document) text() string {
	s, ok := d.value.(string)
	if !ok {
		malformed("%s is not a string", d.path)
	}
	return s
}

// count reads a natural number that is stored as a string. It is 0 if absent.
func (d document) count() int {
	if d.value == nil {
		return 0
	}
	n, err := strconv.ParseUint(d.text(), 10, 31)
	if err != nil {
		malformed("%s is not a count", d.path)
	}
	return int(n)
}

// list returns the elements of an array, or none if it is absent.
func (d document) list() []document {
	items, ok := d.value.([]any)
	if numbers, typed := d.value.([]float64); !ok && d.value != nil && (!typed || len(numbers) > 0) {
		malformed("%s is not an array", d.path)
	}
	list := make([]document, len(items))
	for i, item := range items {
		list[i] = document{d.path + "[" + strconv.Itoa(i) + "]", item}
	}
	return list
}

// numbers returns the elements of an array, or none if it is absent. It parses decimal text with
// the given precision in bits.
func (d document) numbers(precision int) []float64 {
	if numbers, ok := d.value.([]float64); ok || d.value == nil {
		return numbers
	}
	items, ok := d.value.([]any)
	numbers := make([]float64, len(items))
	for i := 0; ok && i < len(items); i++ {
		switch v := items[i].(type) {
		case float64:
			numbers[i] = v
		case json.Number:
			numbers[i], _ = strconv.ParseFloat(string(v), precision) // infinite if out of range
		case bool:
			if v {
				numbers[i] = 1
			}
		case nil:
			numbers[i] = math.NaN()
		default:
			ok = false
		}
	}
	if !ok {
		malformed("%s is not an array of numbers", d.path)
	}
	return numbers
}

func (d document) ints() []int {
	numbers := d.numbers(64)
	ints := make([]int, len(numbers))
	for i, v := range numbers {
		if v != math.Trunc(v) || math.Abs(v) > math.MaxInt32 {
			malformed("%s has %v, which is not a 32-bit integer", d.path, v)
		}
		ints[i] = int(v)
	}
	return ints
}

func parseJSON(file []byte) document {
	decoder := json.NewDecoder(bytes.NewReader(standardJSON(bytes.TrimPrefix(file, byteOrderMark))))
	decoder.UseNumber()
	var d document
	if err := decoder.Decode(&d.value); err != nil {
		malformed("%v", err)
	}
	if _, err := decoder.Token(); err != io.EOF {
		malformed("data follows the JSON object")
	}
	return d
}

// standardJSON replaces the tokens NaN and Infinity, which XGBoost writes and JSON lacks.
func standardJSON(text []byte) []byte {
	out, quoted := make([]byte, 0, len(text)), false
	for i := 0; i < len(text); i++ {
		switch c := text[i]; {
		case quoted && c == '\\' && i+1 < len(text):
			out, i = append(out, c, text[i+1]), i+1
		case !quoted && c == 'N' && bytes.HasPrefix(text[i:], []byte("NaN")):
			out, i = append(out, "null"...), i+len("NaN")-1
		case !quoted && c == 'I' && bytes.HasPrefix(text[i:], []byte("Infinity")):
			out, i = append(out, "1e999"...), i+len("Infinity")-1
		default:
			out, quoted = append(out, c), quoted != (c == '"')
		}
	}
	return out
}

// maxNesting limits the depth of UBJSON containers. XGBoost's files have less than 10 levels.
const maxNesting = 32

// ubjson reads Universal Binary JSON, draft 12.
type ubjson struct{ rest []byte }

func parseUBJSON(file []byte) document {
	u := &ubjson{file}
	d := document{value: u.value(u.take(1)[0], 1)}
	if len(u.rest) > 0 {
		malformed("data follows the UBJSON object")
	}
	return d
}

func (u *ubjson) take(n int) []byte {
	if n > len(u.rest) {
		malformed("unexpected end of file")
	}
	b := u.rest[:n]
	u.rest = u.rest[n:]
	return b
}

func (u *ubjson) accept(marker byte) bool {
	found := len(u.rest) > 0 && u.rest[0] == marker
	if found {
		u.take(1)
	}
	return found
}

func (u *ubjson) number(marker byte) float64 {
	switch marker {
	case 'i':
		return float64(int8(u.take(1)[0]))
	case 'U':
		return float64(u.take(1)[0])
	case 'I':
		return float64(int16(binary.BigEndian.Uint16(u.take(2))))
	case 'l':
		return float64(int32(binary.BigEndian.Uint32(u.take(4))))
	case 'L':
		return float64(int64(binary.BigEndian.Uint64(u.take(8))))
	case 'd':
		return float64(math.Float32frombits(binary.BigEndian.Uint32(u.take(4))))
	case 'D':
		return math.Float64frombits(binary.BigEndian.Uint64(u.take(8)))
	}
	malformed("unexpected UBJSON marker %q", marker)
	return 0
}

func (u *ubjson) length() int {
	n := u.number(u.take(1)[0])
	if !(n >= 0 && n <= float64(len(u.rest))) {
		malformed("a length of %v exceeds the rest of the file", n)
	}
	return int(n)
}

func (u *ubjson) value(marker byte, depth int) any {
	switch marker {
	case 'Z':
		return nil
	case 'T', 'F':
		return marker == 'T'
	case 'S':
		return string(u.take(u.length()))
	case '[':
		return u.array(depth)
	case '{':
		checkLimit("levels of nesting", depth, maxNesting)
		object := map[string]any{}
		for !u.accept('}') {
			key := string(u.take(u.length()))
			object[key] = u.value(u.take(1)[0], depth+1)
		}
		return object
	}
	return u.number(marker)
}

func (u *ubjson) array(depth int) any {
	checkLimit("levels of nesting", depth, maxNesting)
	if u.accept('$') {
		marker := u.take(1)[0]
		if !u.accept('#') {
			malformed("a typed UBJSON array has no count")
		}
		numbers := make([]float64, u.length())
		for i := range numbers {
			numbers[i] = u.number(marker)
		}
		return numbers
	}
	items, count := []any{}, -1
	if u.accept('#') {
		count = u.length()
	}
	for len(items) < count || count < 0 && !u.accept(']') {
		items = append(items, u.value(u.take(1)[0], depth+1))
	}
	return items
}
