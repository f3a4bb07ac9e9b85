package iceberg

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/twmb/avro"

	"weir/stream/value"
)

// maxBoundBytes is the length of the longest string that serves as a bound.
const maxBoundBytes = 64

// Entry is an entry of a manifest.
type Entry struct {
	Status       int32    `avro:"status"`
	Snapshot     int64    `avro:"snapshot_id"`
	Sequence     int64    `avro:"sequence_number"`
	FileSequence int64    `avro:"file_sequence_number"`
	File         DataFile `avro:"data_file"`
}

// The values of Entry.Status.
const (
	statusExisting = 0
	statusAdded    = 1
	statusDeleted  = 2 // no longer read, but listed for changelog scans
)

// Live reports whether a scan of the snapshot reads the file.
func (e *Entry) Live() bool { return e.Status != statusDeleted }

// DataFile describes a data file. Engines skip files and answer queries by its statistics.
type DataFile struct {
	Content   int32            `avro:"content"` // 0 for rows, 1 and 2 for deletions
	Path      string           `avro:"file_path"`
	Format    string           `avro:"file_format"`
	Partition struct{}         `avro:"partition"`
	Rows      int64            `avro:"record_count"`
	Bytes     int64            `avro:"file_size_in_bytes"`
	Nulls     []Metric[int64]  `avro:"null_value_counts"`
	Lower     []Metric[[]byte] `avro:"lower_bounds"`
	Upper     []Metric[[]byte] `avro:"upper_bounds"`
}

// Metric is a statistic of the column with a field ID.
type Metric[T any] struct {
	Field int32 `avro:"key"`
	Value T     `avro:"value"`
}

// Describe returns the description of a data file with the given columns.
func (s Schema) Describe(path string, size int, cols []*value.Vec) DataFile {
	f := DataFile{Path: path, Format: "PARQUET", Rows: int64(cols[0].Len()), Bytes: int64(size)}
	for i, c := range cols {
		if c.Type.Kind == value.Array {
			continue
		}
		id := int32(s[i].ID)
		f.Nulls = append(f.Nulls, Metric[int64]{id, int64(c.Nulls.Count())})
		if lower, upper := bounds(c); lower != nil && upper != nil {
			f.Lower = append(f.Lower, Metric[[]byte]{id, lower})
			f.Upper = append(f.Upper, Metric[[]byte]{id, upper})
		}
	}
	return f
}

// Equal reports whether two descriptions are the same.
func (f *DataFile) Equal(g *DataFile) bool {
	return bytes.Equal(must(entrySchema().AppendEncode(nil, &Entry{File: *f})),
		must(entrySchema().AppendEncode(nil, &Entry{File: *g})))
}

// bounds returns the minimum and the maximum of a column, for types that all engines order alike.
func bounds(c *value.Vec) (lower, upper []byte) {
	var less func(i, j int) bool
	switch c.Type.Kind {
	case value.Int2, value.Int4, value.Int8, value.Date, value.Timestamp, value.TimestampTZ:
		less = func(i, j int) bool { return c.Ints[i] < c.Ints[j] }
	case value.Numeric:
		less = func(i, j int) bool { return c.Decs[i].Coef.Cmp(c.Decs[j].Coef) < 0 }
	case value.Text:
		less = func(i, j int) bool { return bytes.Compare(c.Text(i), c.Text(j)) < 0 }
	default:
		return nil, nil
	}
	lo, hi := -1, -1
	for i := range c.Len() {
		switch {
		case c.IsNull(i):
		case lo < 0:
			lo, hi = i, i
		case less(hi, i):
			hi = i
		case less(i, lo):
			lo = i
		}
	}
	if lo < 0 {
		return nil, nil
	}
	return bound(c, lo), bound(c, hi)
}

// bound returns a value in Iceberg's single-value serialisation, or nil if it is too long.
func bound(c *value.Vec, i int) []byte {
	switch c.Type.Kind {
	case value.Text:
		if len(c.Text(i)) > maxBoundBytes {
			return nil
		}
		return append([]byte{}, c.Text(i)...)
	case value.Numeric:
		full := bigEndian(c.Decs[i].Coef)
		b := full[:]
		for len(b) > 1 && int8(b[0]) == int8(b[1])>>7 {
			b = b[1:]
		}
		return b
	}
	return appendPlain(nil, c.Slice(i, i+1))
}

func avroRecord(name string, fields ...string) string {
	return fmt.Sprintf(`{"type":"record","name":%q,"fields":[%s]}`, name, strings.Join(fields, ","))
}

func avroField(id int, name, schema string) string {
	return fmt.Sprintf(`{"name":%q,"type":%s,"field-id":%d}`, name, schema, id)
}

func avroMap(key int, values string) string {
	return `["null",{"type":"array","logicalType":"map","items":` + avroRecord(
		fmt.Sprintf("k%d_v%d", key, key+1),
		avroField(key, "key", avroInt), avroField(key+1, "value", values)) + `}]`
}

const (
	avroInt, avroLong, avroString, avroBytes = `"int"`, `"long"`, `"string"`, `"bytes"`
	avroOptionalLong                         = `["null","long"]`
	avroSync                                 = "weir-export-sync"
)

var entryJSON = avroRecord("manifest_entry",
	avroField(0, "status", avroInt),
	avroField(1, "snapshot_id", avroOptionalLong),
	avroField(3, "sequence_number", avroOptionalLong),
	avroField(4, "file_sequence_number", avroOptionalLong),
	avroField(2, "data_file", avroRecord("r2",
		avroField(134, "content", avroInt),
		avroField(100, "file_path", avroString),
		avroField(101, "file_format", avroString),
		avroField(102, "partition", avroRecord("r102")),
		avroField(103, "record_count", avroLong),
		avroField(104, "file_size_in_bytes", avroLong),
		avroField(110, "null_value_counts", avroMap(121, avroLong)),
		avroField(125, "lower_bounds", avroMap(126, avroBytes)),
		avroField(128, "upper_bounds", avroMap(129, avroBytes)))))

var entrySchema = sync.OnceValue(func() *avro.Schema { return avro.MustParse(entryJSON) })

func appendAvroString(b []byte, s string) []byte {
	return append(binary.AppendVarint(b, int64(len(s))), s...)
}

// container returns an uncompressed Avro object container file with at most one block. metadata
// has keys and values in turn.
func container(count int, records []byte, metadata ...string) []byte {
	metadata = slices.Concat(metadata, []string{"avro.codec", "null", "format-version", "2"})
	b := binary.AppendVarint([]byte("Obj\x01"), int64(len(metadata)/2))
	for _, s := range metadata {
		b = appendAvroString(b, s)
	}
	if b = append(append(b, 0), avroSync...); count == 0 {
		return b
	}
	b = binary.AppendVarint(binary.AppendVarint(b, int64(count)), int64(len(records)))
	return append(append(b, records...), avroSync...)
}

func (t *Table) encodeManifest(entries []Entry) []byte {
	var records []byte
	for i := range entries {
		records = must(entrySchema().AppendEncode(records, &entries[i]))
	}
	return container(len(entries), records, "avro.schema", entryJSON, "schema", string(t.schema),
		"schema-id", fmt.Sprint(t.schemaID), "partition-spec", "[]", "partition-spec-id", "0",
		"content", "data")
}

func (t *Table) decodeManifest(file []byte) (entries []Entry, err error) {
	b, ok := bytes.CutPrefix(file, t.encodeManifest(nil))
	if !ok {
		return nil, fmt.Errorf("it does not have the schema of the table, or %w", errEncoding)
	}
	for range 2 { // the count and the size of the block, which are compared below
		_, n := binary.Varint(b)
		b = b[max(n, 0):]
	}
	for len(b) > len(avroSync) {
		var e Entry
		if b, err = entrySchema().Decode(b, &e); err != nil {
			return nil, errEncoding
		}
		entries = append(entries, e)
	}
	if !bytes.Equal(file, t.encodeManifest(entries)) {
		return nil, errEncoding
	}
	return entries, nil
}

// encodeManifestList returns the manifest list of a snapshot whose only manifest is at path.
func encodeManifestList(s *Snapshot, path string, size int, entries []Entry) []byte {
	var files, rows [3]int64 // by status
	oldest := s.Sequence
	for _, e := range entries {
		files[e.Status]++
		rows[e.Status] += e.File.Rows
		if e.Status != statusDeleted {
			oldest = min(oldest, e.Sequence)
		}
	}
	fields := []string{avroField(500, "manifest_path", avroString)}
	record := appendAvroString(nil, path)
	add := func(id int, name, schema string, x int64) {
		fields, record = append(fields, avroField(id, name, schema)), binary.AppendVarint(record, x)
	}
	add(501, "manifest_length", avroLong, int64(size))
	add(502, "partition_spec_id", avroInt, 0)
	add(517, "content", avroInt, 0)
	add(515, "sequence_number", avroLong, s.Sequence)
	add(516, "min_sequence_number", avroLong, oldest)
	add(503, "added_snapshot_id", avroLong, s.ID)
	add(504, "added_files_count", avroInt, files[statusAdded])
	add(505, "existing_files_count", avroInt, files[statusExisting])
	add(506, "deleted_files_count", avroInt, files[statusDeleted])
	add(512, "added_rows_count", avroLong, rows[statusAdded])
	add(513, "existing_rows_count", avroLong, rows[statusExisting])
	add(514, "deleted_rows_count", avroLong, rows[statusDeleted])
	return container(min(len(entries), 1), record,
		"avro.schema", avroRecord("manifest_file", fields...))
}
