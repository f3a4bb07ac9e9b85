package kafka

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kgo"

	"weir/edge/frame"
	"weir/edge/record"
	"weir/edge/schemaregistry"
	"weir/edge/settings"
)

var registryOptions = []string{
	"registry", "registry-user", "registry-password-file", "registry-ca", "registry-cert",
	"registry-key", "skip-schemas",
}

// parseRegistry consumes the options of the Schema Registry. It returns nil if there is none.
func (a *Address) parseRegistry(rule frame.Rule) (_ *schemaregistry.Registry, err error) {
	c := schemaregistry.Config{URLs: settings.Split(a.Option("registry"))}
	if c.URLs == nil {
		for name := range a.rest {
			if slices.Contains(registryOptions, name) {
				return nil, fmt.Errorf("option %s needs the option registry", name)
			}
		}
		if rule.Format == frame.Avro || rule.Format == frame.Protobuf {
			return nil, fmt.Errorf("%s needs a Schema Registry: add the option registry=URL to the "+
				"address", rule.Format)
		}
		return nil, nil
	}
	if !rule.Format.HasSchemas() {
		return nil, errors.New("option registry needs a frame of avro, protobuf, json or debezium")
	}
	for _, text := range c.URLs {
		if err := checkURL("registry", text); err != nil {
			return nil, err
		}
	}
	if a.rest.Has("registry-user") || a.rest.Has("registry-password-file") {
		if c.User, c.Password, err = a.credentials("registry", "registry-"); err != nil {
			return nil, err
		}
	}
	c.TLS, err = loadTLS("registry-", a.Option("registry-ca"), a.Option("registry-cert"),
		a.Option("registry-key"))
	if err != nil {
		return nil, err
	}
	return schemaregistry.New(c)
}

// convert returns the record for a message, and reads its key and value with their schemas.
func (r *reader) convert(ctx context.Context, one *kgo.Record) (out record.Record, err error) {
	out = record.Record{Next: one.Offset + 1, At: one.Timestamp, Partitioned: r.partitions > 1}
	if out.PositionOnly = one.Attrs.IsControl(); out.PositionOnly {
		return out, nil
	}
	out.Key, out.Body = one.Key, one.Value
	var keyID, valueID []byte
	apicurio := false
	for _, h := range one.Headers {
		switch h.Key {
		case "__key_schema_id":
			keyID = h.Value
		case "__value_schema_id":
			valueID = h.Value
		case "apicurio.value.globalId", "apicurio.value.contentId":
			apicurio = true
		}
		if r.rule.Headers != nil {
			out.Headers = append(out.Headers, record.Header{Name: h.Key, Value: h.Value})
		}
	}
	if r.registry == nil {
		return out, nil
	}
	if apicurio && out.Body != nil && r.rule.Format != frame.JSON {
		return out, r.checkApicurio(&out)
	}
	out.Value, err = r.registry.Read(ctx, out.Body, valueID)
	if bad, ok := errors.AsType[*schemaregistry.SchemaError](err); ok {
		out.Value, err = unreadable(bad), r.checkSchemaError(bad, one.Offset)
	}
	if err != nil || !r.usesKey(&out) {
		return out, err
	}
	out.KeyValue, err = r.registry.Read(ctx, out.Key, keyID)
	if bad, ok := errors.AsType[*schemaregistry.SchemaError](err); ok {
		// A binary key may resemble an unknown ID. The decoder refuses it only if it needs its fields.
		if out.KeyValue, err = unreadable(bad), nil; !bad.Unknown {
			err = r.checkSchemaError(bad, one.Offset)
		}
	}
	return out, err
}

// usesKey reports whether the key of a record can affect its row.
func (t *topic) usesKey(r *record.Record) bool {
	v := r.Value
	return t.rule.Key != "" || t.rule.Debezium || v == nil || v.Kind == record.Null ||
		v.Kind == record.JSON || v.Field("__deleted").Kind != record.Null
}

func unreadable(cause error) *record.Value {
	return &record.Value{Kind: record.Invalid, Text: cause.Error()}
}

const apicurioSettings = "apicurio.registry.as-confluent=true, " +
	"apicurio.registry.headers.enabled=false and apicurio.registry.use-id=contentId"

// checkApicurio handles a record whose schema ID is in a header of Apicurio's own format. It
// returns nil if the record is to become a dead letter.
func (r *reader) checkApicurio(out *record.Record) error {
	err := errors.New("the schema ID is in a header of Apicurio's serializers, which need " +
		apicurioSettings)
	if out.Value = unreadable(err); slices.Contains(r.skipSchemas, skipUnknown) {
		return nil
	}
	return r.stopAt(out.Next-1, err, skipUnknown)
}

const (
	// skipUnknown is the element of the option skip-schemas that stands for all unknown IDs.
	skipUnknown = "unknown"
	// maxStrayIDs is the number of unknown IDs that a reader remembers.
	maxStrayIDs = 1000
)

// checkSchemaError returns nil if the record at an offset is to become a dead letter. One record
// with an unknown ID may be garbage, but a second with the same ID shows that a producer uses it.
func (r *reader) checkSchemaError(bad *schemaregistry.SchemaError, offset int64) error {
	if slices.Contains(r.skipSchemas, bad.ID) ||
		bad.Unknown && slices.Contains(r.skipSchemas, skipUnknown) {
		return nil
	}
	if !bad.Unknown {
		return r.stopAt(offset, bad, bad.ID)
	}
	if first, seen := r.strayIDs[bad.ID]; seen && first != offset {
		return r.stopAt(offset, fmt.Errorf("%w: check that the option registry names the producer's "+
			"registry; Apicurio's serializers need %s", bad, apicurioSettings), bad.ID)
	}
	if r.strayIDs == nil || len(r.strayIDs) == maxStrayIDs {
		r.strayIDs = map[string]int64{}
	}
	r.strayIDs[bad.ID] = offset
	return nil
}

func (r *reader) stopAt(offset int64, cause error, skip string) error {
	return fmt.Errorf("offset %d of partition %d of topic %q cannot be read: %w; the option "+
		`skip-schemas=%s with bad = "aside" continues without such records, which become dead letters`,
		offset, r.partition, r.Topic, cause, skip)
}
