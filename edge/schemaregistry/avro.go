package schemaregistry

import (
	"encoding/binary"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strconv"

	"github.com/twmb/avro"

	"weir/edge/record"
)

// avroOptions replace the library's handling of logical types, which would lose the scale of a
// decimal and the difference between local and global times.
var avroOptions = func() []avro.SchemaOpt {
	opts := []avro.SchemaOpt{avro.WithLaxNames(func(string) error { return nil })}
	for _, kind := range []string{"int", "long", "bytes", "fixed", "string", "record"} {
		opts = append(opts, avro.CustomType{AvroType: kind, Decode: withLogicalType})
	}
	return opts
}()

// withLogicalType converts a decoded value, and names its logical type. Converters of Kafka Connect
// state Debezium's types in the property connect.name.
func withLogicalType(decoded any, node *avro.SchemaNode) (any, error) {
	v := nativeValue(decoded)
	v.Logical, v.Scale = node.LogicalType, node.Scale
	if scale, ok := node.Props[scaleProperty].(string); ok {
		v.Logical = "decimal"
		v.Scale, _ = strconv.Atoi(scale) // relax has formatted it
	}
	name, _ := node.Props["connect.name"].(string)
	if v.Logical != "" || name == "" {
		return v, nil
	}
	v.Logical = name
	if name == "org.apache.kafka.connect.data.Decimal" {
		parameters, _ := node.Props["connect.parameters"].(map[string]any)
		scale, _ := parameters["scale"].(string)
		var err error
		if v.Scale, err = strconv.Atoi(scale); err != nil {
			return *invalid("the schema does not state the scale of the decimal"), nil
		}
	}
	return v, nil
}

// scaleProperty replaces the logical type decimal, whose precision the library would validate.
const scaleProperty = "weir.scale"

// relaxed returns a schema without the attributes that do not affect how a value is encoded.
// Confluent's deserializers do not validate them, whereas the library would.
func relaxed(text string) string {
	var schema any
	if json.Unmarshal([]byte(text), &schema) != nil {
		return text // the library reports it
	}
	relax(schema)
	out, _ := json.Marshal(schema) // it has just been decoded
	return string(out)
}

// relax implements relaxed for a schema, a field, or a list of either.
func relax(node any) {
	switch n := node.(type) {
	case []any:
		for _, item := range n {
			relax(item)
		}
	case map[string]any:
		for _, name := range []string{"default", "order", "aliases", "doc", scaleProperty} {
			delete(n, name)
		}
		if n["logicalType"] == "decimal" {
			scale, isNumber := n["scale"].(float64)
			if (isNumber || n["scale"] == nil) && (n["type"] == "bytes" || n["type"] == "fixed") {
				n[scaleProperty] = strconv.Itoa(int(scale))
			}
			for _, name := range []string{"logicalType", "precision", "scale"} {
				delete(n, name)
			}
		}
		for _, name := range []string{"type", "fields", "items", "values"} {
			relax(n[name])
		}
	}
}

func avroReader(text string, refs []reference) (func([]byte) (record.Value, error), error) {
	var cache avro.SchemaCache
	for _, ref := range refs {
		if _, err := cache.Parse(relaxed(ref.text), avroOptions...); err != nil {
			return nil, fmt.Errorf("reference %s: %w", ref.name, err)
		}
	}
	s, err := cache.Parse(relaxed(text), avroOptions...)
	if err != nil {
		return nil, err
	}
	unprefixed := s.Root().Type == "bytes"
	return func(b []byte) (record.Value, error) {
		if unprefixed { // Confluent's serializers omit the length if the whole value is bytes
			b = append(binary.AppendVarint(nil, int64(len(b))), b...)
		}
		var decoded any
		rest, err := s.Decode(b, &decoded)
		if err == nil && len(rest) > 0 {
			err = fmt.Errorf("%d bytes follow the value, which therefore has another schema", len(rest))
		}
		return nativeValue(decoded), err
	}, nil
}

// nativeValue converts a Go value that a library has decoded. A union is the value of its branch.
func nativeValue(decoded any) record.Value {
	switch d := decoded.(type) {
	case nil:
		return record.Value{}
	case record.Value:
		return d
	case bool:
		return record.Value{Kind: record.Bool, Text: strconv.FormatBool(d)}
	case int32:
		return intValue(int64(d))
	case int64:
		return intValue(d)
	case float32:
		return record.NewFloat(float64(d), 32)
	case float64:
		return record.NewFloat(d, 64)
	case string:
		return record.Value{Kind: record.String, Text: d}
	case []byte:
		return record.Value{Kind: record.Bytes, Text: string(d)}
	case []any:
		v := record.Value{Kind: record.List, Items: make([]record.Value, len(d))}
		for i, item := range d {
			v.Items[i] = nativeValue(item)
		}
		return v
	case map[string]any:
		v := record.Value{
			Kind: record.Struct, Names: slices.Sorted(maps.Keys(d)), Items: make([]record.Value, len(d)),
		}
		for i, name := range v.Names {
			v.Items[i] = nativeValue(d[name])
		}
		return v
	}
	return *invalid("values of type %T are not supported", decoded)
}

func intValue(n int64) record.Value {
	return record.Value{Kind: record.Int, Text: strconv.FormatInt(n, 10)}
}
