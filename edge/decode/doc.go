// Package decode turns records into rows. A Decoder splits a record into fields (text, regular
// expression, JSON, CSV or OCMF) and parses each field as the type of its column, by the same rules
// that apply to loading files. It implements ingest.Decoder.
//
// New validates the source's frame rule against the relation. After that, a record that cannot be
// stored exactly yields a *record.DecodeError that names the column. The decoder never rounds
// unless the frame allows that, and never guesses.
//
// An ambiguous value is an error, whose message names the option that
// resolves the ambiguity.
//
// # Schemas and change events
//
// A source that knows the schema of a record supplies it as a record.Value, and Kafka Connect's
// JSON carries its own. Such values keep their logical types (logical.go).
// The libraries for Avro and
// Protobuf are in package schemaregistry, so that the small binary weir-edge does not link them.
//
// With the option debezium, a record is a change event, and Decoder.Change reports its effect.
// Without that option, the marks that Debezium leaves in flattened events are errors, so that a
// placeholder or a deleted row is never stored as data. CheckConnector covers the losses that
// leave no trace in a record.
//
// Some values of change events may have been damaged, and are errors unless the option verified
// names their column: a missing field, an array of only NULLs, a NULL array in an update without
// the old row, a float for a numeric column, and a time with only milliseconds.
//
// # OCMF
//
// The meters of charging points sign records in the Open Charge Metering Format:
//
//	OCMF|{payload}|{"SD": "3045..."}
//
// ParseOCMF parses such a record, and its Verify method checks the signature against the meter's
// public key. The signature covers the exact bytes between the two bars, so a record is stored as
// received and never re-encoded. An extra space, or 1.50 in place of 1.5, would invalidate it.
//
// Signatures can use SHA-256, SHA-384 or SHA-512, with the curves secp192r1, secp192k1, secp256r1,
// secp256k1, secp384r1, secp521r1, brainpoolP256r1, brainpoolP384r1 and brainpoolP512r1.
//
// The format is described at https://github.com/SAFE-eV/OCMF-Open-Charge-Metering-Format.
package decode
