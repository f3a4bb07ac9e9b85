package schemaregistry

import (
	"cmp"
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strconv"
	"strings"

	"github.com/bufbuild/protocompile"
	"github.com/twmb/franz-go/pkg/sr"
	"google.golang.org/genproto/googleapis/type/calendarperiod"
	"google.golang.org/genproto/googleapis/type/color"
	"google.golang.org/genproto/googleapis/type/date"
	"google.golang.org/genproto/googleapis/type/datetime"
	"google.golang.org/genproto/googleapis/type/dayofweek"
	"google.golang.org/genproto/googleapis/type/decimal"
	"google.golang.org/genproto/googleapis/type/expr"
	"google.golang.org/genproto/googleapis/type/fraction"
	"google.golang.org/genproto/googleapis/type/interval"
	"google.golang.org/genproto/googleapis/type/latlng"
	"google.golang.org/genproto/googleapis/type/money"
	"google.golang.org/genproto/googleapis/type/month"
	"google.golang.org/genproto/googleapis/type/phone_number"
	"google.golang.org/genproto/googleapis/type/postaladdress"
	"google.golang.org/genproto/googleapis/type/quaternion"
	"google.golang.org/genproto/googleapis/type/timeofday"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protodesc"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/descriptorpb"
	"google.golang.org/protobuf/types/dynamicpb"

	"weir/edge/record"
)

// maxMessageDepth is the maximum nesting depth of messages, the default of Protobuf for Java.
const maxMessageDepth = 100

// googleTypes lists the files in google/type that Confluent's registry knows by itself.
var googleTypes = []protoreflect.FileDescriptor{
	calendarperiod.File_google_type_calendar_period_proto, color.File_google_type_color_proto,
	date.File_google_type_date_proto, datetime.File_google_type_datetime_proto,
	dayofweek.File_google_type_dayofweek_proto, decimal.File_google_type_decimal_proto,
	expr.File_google_type_expr_proto, fraction.File_google_type_fraction_proto,
	interval.File_google_type_interval_proto, latlng.File_google_type_latlng_proto,
	money.File_google_type_money_proto, month.File_google_type_month_proto,
	phone_number.File_google_type_phone_number_proto,
	postaladdress.File_google_type_postal_address_proto,
	quaternion.File_google_type_quaternion_proto, timeofday.File_google_type_timeofday_proto,
}

// builtinImports declares the other files that the registry knows by itself, so that a schema
// imports them without a reference.
var builtinImports = map[string]string{
	"confluent/meta.proto": `syntax = "proto3"; package confluent;
		import "google/protobuf/descriptor.proto";
		message Meta { string doc = 1; map<string, string> params = 2; repeated string tags = 3; }
		extend google.protobuf.FileOptions { Meta file_meta = 1088; }
		extend google.protobuf.MessageOptions { Meta message_meta = 1088; }
		extend google.protobuf.FieldOptions { Meta field_meta = 1088; }
		extend google.protobuf.EnumOptions { Meta enum_meta = 1088; }
		extend google.protobuf.EnumValueOptions { Meta enum_value_meta = 1088; }`,
	"confluent/type/decimal.proto": `syntax = "proto3"; package confluent.type;
		message Decimal { bytes value = 1; uint32 precision = 2; int32 scale = 3; }`,
}

func protobufReader(text string, refs []reference) (func([]byte) (record.Value, error), error) {
	const root = "(registry).proto"
	files := map[string]string{root: text}
	for _, ref := range refs {
		files[ref.name] = ref.text
	}
	// Imports come from the registry alone, never from the file system.
	find := func(path string) (protocompile.SearchResult, error) {
		text, ok := files[path]
		if !ok {
			for _, file := range googleTypes {
				if file.Path() == path { // as a message, so that the compiler resolves its imports
					return protocompile.SearchResult{Proto: protodesc.ToFileDescriptorProto(file)}, nil
				}
			}
			if text, ok = builtinImports[path]; !ok {
				return protocompile.SearchResult{}, fmt.Errorf("%s: %w", path, fs.ErrNotExist)
			}
		}
		// Some clients register a serialised descriptor, which some registries return as it is.
		file := new(descriptorpb.FileDescriptorProto)
		b, err := base64.StdEncoding.DecodeString(text)
		if err == nil && proto.Unmarshal(b, file) == nil {
			file.Name = &path
			addJSONNames(file.MessageType)
			return protocompile.SearchResult{Proto: file}, nil
		}
		return protocompile.SearchResult{Source: strings.NewReader(text)}, nil
	}
	compiler := protocompile.Compiler{
		Resolver: protocompile.WithStandardImports(protocompile.ResolverFunc(find)),
	}
	compiled, err := compiler.Compile(context.Background(), root)
	if err != nil {
		return nil, err
	}
	options := proto.UnmarshalOptions{RecursionLimit: maxMessageDepth, Resolver: compiled.AsResolver()}
	return func(b []byte) (record.Value, error) {
		indexes, b, err := new(sr.ConfluentHeader).DecodeIndex(b, maxMessageDepth)
		if err != nil {
			return record.Value{}, errors.New("the message indexes are malformed")
		}
		var message protoreflect.MessageDescriptor
		candidates := compiled[0].Messages()
		for _, i := range indexes {
			if message, err = declaredMessage(candidates, i); err != nil {
				return record.Value{}, err
			}
			candidates = message.Messages()
		}
		m := dynamicpb.NewMessage(message)
		if err := unmarshal(options, b, m); err != nil {
			return record.Value{}, err
		}
		return messageValue(m), nil
	}, nil
}

// unmarshal converts a panic of the library into an error. It panics on a map entry that repeats
// its key with another wire type.
func unmarshal(options proto.UnmarshalOptions, b []byte, m proto.Message) (err error) {
	defer func() {
		if p := recover(); p != nil {
			err = fmt.Errorf("the message is malformed: %v", p)
		}
	}()
	return options.Unmarshal(b, m)
}

// addJSONNames supplies the JSON names that Python's descriptors omit and the compiler requires.
func addJSONNames(messages []*descriptorpb.DescriptorProto) {
	for _, m := range messages {
		for _, f := range m.Field {
			f.JsonName = cmp.Or(f.JsonName, f.Name)
		}
		addJSONNames(m.NestedType)
	}
}

// declaredMessage returns the message at an index. The compiler adds a nested type for each map.
// Serializers that count in the descriptor include those, and serializers that count in the text do
// not, so an index is refused if the two ways give different messages.
func declaredMessage(
	all protoreflect.MessageDescriptors, index int,
) (protoreflect.MessageDescriptor, error) {
	var declared []protoreflect.MessageDescriptor
	for i := range all.Len() {
		if !all.Get(i).IsMapEntry() {
			declared = append(declared, all.Get(i))
		}
	}
	switch {
	case index < 0 || index >= all.Len() || index >= len(declared) && all.Get(index).IsMapEntry():
		return nil, fmt.Errorf("it has no message with the index %d", index)
	case index >= len(declared):
		return all.Get(index), nil
	case all.Get(index).IsMapEntry() || all.Get(index) == declared[index]:
		return declared[index], nil
	}
	return nil, fmt.Errorf("%w: the index %d may mean %s or %s: declare nested messages before maps",
		errUnusable, index, declared[index].Name(), all.Get(index).Name())
}

// messageValue converts a message. An unset field is NULL if it has explicit presence and no
// default, and otherwise has its default value.
func messageValue(m protoreflect.Message) record.Value {
	d := m.Descriptor()
	if len(m.GetUnknown()) > 0 {
		return *invalid("a message has fields that its schema %s lacks", d.FullName())
	}
	v := record.Value{Kind: record.Struct, Logical: string(d.FullName())}
	for i := range d.Fields().Len() {
		field := record.Value{}
		f := d.Fields().Get(i)
		if m.Has(f) || !f.HasPresence() || f.HasDefault() && f.ContainingOneof() == nil {
			field = fieldValue(f, m.Get(f))
		}
		v.Add(string(f.Name()), field)
	}
	if d.ExtensionRanges().Len() > 0 {
		m.Range(func(f protoreflect.FieldDescriptor, content protoreflect.Value) bool {
			if f.IsExtension() {
				v.Add(string(f.Name()), fieldValue(f, content))
			}
			return true
		})
	}
	if d.ParentFile().Package() != "google.protobuf" || len(v.Items) == 0 {
		return v
	}
	switch name := string(d.Name()); {
	case name == "Value": // one of several fields, of which the first stands for null
		for _, item := range v.Items[1:] {
			if item.Kind != record.Null {
				return item
			}
		}
		return record.Value{}
	case name == "Struct", strings.HasSuffix(name, "Value") && len(v.Items) == 1: // a wrapper
		return v.Items[0]
	}
	return v
}

func fieldValue(f protoreflect.FieldDescriptor, content protoreflect.Value) record.Value {
	switch {
	case f.IsList():
		v := record.Value{Kind: record.List, Items: make([]record.Value, content.List().Len())}
		for i := range v.Items {
			v.Items[i] = singleValue(f, content.List().Get(i))
		}
		return v
	case f.IsMap():
		var keys []protoreflect.MapKey
		content.Map().Range(func(key protoreflect.MapKey, _ protoreflect.Value) bool {
			keys = append(keys, key)
			return true
		})
		slices.SortFunc(keys, func(a, b protoreflect.MapKey) int {
			return strings.Compare(a.String(), b.String())
		})
		v := record.Value{Kind: record.Struct}
		for _, key := range keys {
			v.Add(key.String(), singleValue(f.MapValue(), content.Map().Get(key)))
		}
		return v
	}
	return singleValue(f, content)
}

func singleValue(f protoreflect.FieldDescriptor, content protoreflect.Value) record.Value {
	switch c := content.Interface().(type) {
	case protoreflect.Message:
		return messageValue(c)
	case protoreflect.EnumNumber:
		if symbol := f.Enum().Values().ByNumber(c); symbol != nil {
			return record.Value{Kind: record.String, Text: string(symbol.Name())}
		}
		return intValue(int64(c))
	case uint32, uint64:
		return record.Value{Kind: record.Int, Text: strconv.FormatUint(content.Uint(), 10)}
	default:
		return nativeValue(c)
	}
}
