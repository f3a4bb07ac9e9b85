package schemaregistry

import (
	"strings"
	"testing"

	"weir/edge/record"
	"weir/internal/fuzztest"
)

// FuzzMessage reads messages of Avro and Protobuf, which any producer can write to a topic.
func FuzzMessage(f *testing.F) {
	var readers []func([]byte) (record.Value, error)
	for _, e := range encodings {
		open := avroReader
		if strings.HasPrefix(e.schema, "syntax") {
			open = protobufReader
		}
		if read, err := open(e.schema, nil); err == nil {
			f.Add(uint8(len(readers)), []byte(e.bytes))
			readers = append(readers, read)
		}
	}
	f.Fuzz(func(t *testing.T, which uint8, b []byte) {
		read := readers[int(which)%len(readers)]
		fuzztest.Bounded(t, len(b), func() {
			v, err := read(b)
			if again, _ := read(b); err == nil && show(&again) != show(&v) {
				t.Errorf("%s, and then %s", show(&v), show(&again))
			}
		})
	})
}

func TestAvroArrayOfManyBlocksTakesLinearMemory(t *testing.T) {
	read, err := avroReader(`{"type": "array", "items": "long"}`, nil)
	if err != nil {
		t.Fatal(err)
	}
	const blocks = 20_000
	b := []byte(strings.Repeat("\x02\x02", blocks) + "\x00")
	fuzztest.Bounded(t, len(b), func() {
		if v, err := read(b); err != nil || len(v.Items) != blocks {
			t.Errorf("%d items, %v", len(v.Items), err)
		}
	})
}
