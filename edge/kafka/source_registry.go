package kafka

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/twmb/franz-go/pkg/kgo"

	"weir/edge/frame"
	"weir/edge/record"
	"weir/edge/schemaregistry"
	"weir/edge/settings"
)

var registryOptions = []string{
	"registry", "registry-user", "registry-password-file", "registry-ca", "registry-cert",
	"registry-key",
}

// parseRegistry consumes the options of the Schema Registry. It returns nil if there is none.
func (a *Address) parseRegistry(rule frame.Rule) (_ *schemaregistry.Registry, err error) {
	c := schemaregistry.Config{URLs: settings.Split(a.Option("registry"))}
	if c.URLs == nil {
		for name := range a.rest {
			if strings.HasPrefix(name, "registry-") {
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
func (t *topic) convert(ctx context.Context, one *kgo.Record) (_ record.Record, err error) {
	r := record.Record{Next: one.Offset + 1, At: one.Timestamp, Partitioned: t.partitions > 1}
	if r.PositionOnly = one.Attrs.IsControl(); r.PositionOnly {
		return r, nil
	}
	r.Key, r.Body = one.Key, one.Value
	var keyID, valueID []byte
	for _, h := range one.Headers {
		switch h.Key {
		case "__key_schema_id":
			keyID = h.Value
		case "__value_schema_id":
			valueID = h.Value
		}
		if t.keepHeaders {
			r.Headers = append(r.Headers, record.Header{Name: h.Key, Value: h.Value})
		}
	}
	if t.registry != nil {
		if r.KeyValue, err = t.registry.Read(ctx, r.Key, keyID); err == nil {
			r.Value, err = t.registry.Read(ctx, r.Body, valueID)
		}
	}
	return r, err
}
