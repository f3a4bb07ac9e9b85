// Package schemaregistry reads Avro, Protobuf and JSON in the wire format of Confluent's Schema
// Registry, which Apicurio, Karapace and Redpanda also implement: a zero byte, a schema ID of four
// bytes, for Protobuf the indexes of the message type, and then the encoded value.
//
// Each record is read with the schema that it was written with, into a record.Value. Package decode
// then matches its fields with columns by name, which is all that schema evolution needs here.
//
// A fault of a record must never stop the source, and a fault of the registry or of a schema must
// never turn a topic into dead letters. Read therefore returns the former as a value of kind
// Invalid, and the latter as an error.
package schemaregistry
