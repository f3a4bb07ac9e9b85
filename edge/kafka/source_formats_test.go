package kafka_test

import (
	"compress/gzip"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"

	"weir/edge/queuetest"
)

// recording is what real producers wrote and a real registry answered. See testdata/README.md.
type recording struct {
	Topics   map[string][][2]string     // keys and values in base64, or - for null
	Registry map[string]json.RawMessage // responses by path
	Tables   map[string]string          // the final rows in PostgreSQL
}

func loadRecording(t *testing.T) (r recording) {
	t.Helper()
	f, err := os.Open("testdata/recording.json.gz")
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	unzipped, err := gzip.NewReader(f)
	if err == nil {
		err = json.NewDecoder(unzipped).Decode(&r)
	}
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// serve replays the registry with TLS and a password, and returns the options for it. The registry
// fails while down is true.
func (r recording) serve(t *testing.T, down *atomic.Bool) string {
	t.Helper()
	url, ca := serveTLS(t, func(w http.ResponseWriter, req *http.Request) {
		switch _, password, _ := req.BasicAuth(); {
		case password != "secret":
			w.WriteHeader(http.StatusUnauthorized)
		case down != nil && down.Load():
			w.WriteHeader(http.StatusServiceUnavailable)
		case r.Registry[req.URL.Path] == nil:
			http.Error(w, `{"error_code": 40403, "message": "Schema not found"}`, http.StatusNotFound)
		default:
			_, _ = w.Write(r.Registry[req.URL.Path])
		}
	})
	return "?registry=" + url + "&registry-ca=" + ca + "&registry-user=weir&registry-password-file=" +
		writeFile(t, "secret")
}

// records returns the records of a recorded topic.
func (r recording) records(topic string) (all []*kgo.Record) {
	for _, pair := range r.Topics[topic] {
		var b [2][]byte
		for i, text := range pair {
			if text != "-" {
				b[i], _ = base64.StdEncoding.DecodeString(text)
			}
		}
		all = append(all, &kgo.Record{Key: b[0], Value: b[1]})
	}
	return all
}

func write(t *testing.T, c *kgo.Client, topic string, records ...*kgo.Record) {
	t.Helper()
	for _, one := range records {
		one.Topic = topic
	}
	if err := c.ProduceSync(t.Context(), records...).FirstErr(); err != nil {
		t.Fatal(err)
	}
}

func TestDebeziumTablesEqualPostgres(t *testing.T) {
	k := queuetest.StartKafka(t)
	t.Parallel()
	r, n, c := loadRecording(t), startNetwork(t), k.Client(t)
	tables, err := os.ReadFile("testdata/tables.sql")
	if err != nil {
		t.Fatal(err)
	}
	registry, sources := r.serve(t, nil), ""
	for _, format := range []string{"avro", "connect", "schemaless"} {
		n.query(t, strings.ReplaceAll(string(tables), "TABLE ", "TABLE "+format+"_"))
	}
	// The recording lacks REPLICA IDENTITY FULL, but its arrays are small.
	cases := []struct{ format, table, options, frame string }{
		{"avro", "kinds", registry, "avro debezium verified=amounts"},
		{"avro", "notes", registry, "avro debezium"},
		{"connect", "kinds", "", "debezium verified=amounts"},
		{"connect", "notes", "", "debezium"},
		{"schemaless", "notes", "", "debezium binary=base64"},
		{"schemaless", "kinds", "", "debezium"},
	}
	for _, one := range cases {
		name := one.format + "_" + one.table
		k.Topic(t, name, 1, nil)
		write(t, c, name, r.records(one.format+".db.public."+one.table)...)
		sources += sourceOf(name, k.Address+"/"+name+one.options, one.frame)
	}
	g := n.run(t, sources)
	for _, one := range cases {
		name := one.format + "_" + one.table
		if name == "schemaless_kinds" { // its decimals have no scale
			g.awaitProblem(t, name, "may be a decimal in base64")
			continue
		}
		n.awaitPosition(t, name, len(r.Topics[one.format+".db.public."+one.table]))
		got, aside := n.query(t, "SELECT * FROM "+name+" ORDER BY 1, 2"), g.deadLetters(name)
		if got != r.Tables[one.table] || aside != "" {
			t.Errorf("%s has\n%.2000s\nwant\n%.2000s\n%.500s", name, got, r.Tables[one.table], aside)
		}
	}
}

// A table without a key in the database has events without keys, and may have several partitions.
func TestDebeziumKeyChangeAndUnorderedTruncation(t *testing.T) {
	k := queuetest.StartKafka(t)
	t.Parallel()
	c, n := k.Client(t, kgo.RecordPartitioner(kgo.ManualPartitioner())), startNetwork(t)
	const omitted = `"note": "__debezium_unavailable_value", "due": null}}`
	cases := []struct{ name, event, problem string }{
		{"truncated", `{"op": "t", "source": {}}`, "several partitions"},
		{"deleted", `{"op": "d", "before": null}`, "old value"},
		{"updated", `{"op": "u", "before": {"id": 8}, "after": {"id": 8, ` + omitted, "IDENTITY FULL"},
	}
	sources := ""
	for _, one := range cases {
		k.Topic(t, one.name, 2, nil)
		for _, event := range []string{
			`{"op": "c", "after": {"id": 1, "note": "it's", "due": "2999-01-01T00:00:00Z"}}`,
			`{"op": "u", "before": {"id": 1}, "after": {"id": 2, ` + omitted,
			one.event, `{"op": "d", "before": {"id": 2}}`,
		} {
			write(t, c, one.name, &kgo.Record{Value: []byte(event)})
		}
		n.query(t, "CREATE TABLE "+one.name+
			" (id int PRIMARY KEY, note text NOT NULL UNIQUE, due timestamptz)")
		sources += sourceOf(one.name, k.Address+"/"+one.name, "debezium")
	}
	g := n.run(t, sources)
	for _, one := range cases {
		g.awaitProblem(t, one.name, one.problem)
		n.awaitPosition(t, one.name, 2)
		if got := n.query(t, "TABLE "+one.name); got != "2|it's|\n" {
			t.Errorf("%s has %q", one.name, got)
		}
	}
}

const protobufColumns = "(id bigint, big numeric, state text, counts int[], note text, " +
	"at timestamptz, took interval, place jsonb, weight real, labels jsonb"

func TestRegistryFormatsKeepTheirValues(t *testing.T) {
	k := queuetest.StartKafka(t)
	t.Parallel()
	r, n, c := loadRecording(t), startNetwork(t), k.Client(t)
	const at, ref = "2026-03-01 08:30:00.123456+00", "|1969-12-31|00000000-0000-0000-0000-00000000000"
	cases := []struct{ format, sql, frame, want string }{
		{
			"avro", "CREATE TABLE of_avro (id bigint PRIMARY KEY, price numeric(20,2), at timestamptz, " +
				"day date, ref uuid, state text, extra jsonb, counts int[])", "avro",
			"1|-123456789012345678.90||||||\n" +
				"2|1.28|" + at + ref + `2|PAID|{"city": "Köln"}|{2,-1}` + "\n" +
				"3|1.28|" + at + ref + "3|PAID|4611686018427387905|{3,-1}\n" +
				"4|1.28|" + at + ref + `4|PAID|{"x": 0.1}|{4,-1}` + "\n",
		},
		{
			"protobuf", "CREATE STREAM of_protobuf " + protobufColumns + ", k bigint, trace_id text)",
			"protobuf key=k headers=Trace-Id",
			"1|18446744073709551615|PAID|{1,-1}||" + at + `|-00:00:01.5|{"city": "Köln"}|0.1|{"k": 5}` +
				"|1|t0\n2|0|NEW|{}||||||{}|2|t1\n",
		},
		{
			"json", "CREATE STREAM of_json (id int, price numeric(5,2), at timestamptz)", "json",
			"1|12.50|" + at + "\n",
		},
	}
	registry, sources := r.serve(t, nil), ""
	for _, one := range cases {
		name, records := "of_"+one.format, r.records(one.format)
		for i := range records {
			records[i].Headers = []kgo.RecordHeader{{Key: "Trace-Id", Value: fmt.Append(nil, "t", i)}}
		}
		k.Topic(t, name, 1, nil)
		write(t, c, name, records...)
		n.query(t, one.sql)
		sources += sourceOf(name, k.Address+"/"+name+registry, one.frame)
	}
	g := n.run(t, sources)
	for _, one := range cases {
		name := "of_" + one.format
		n.awaitPosition(t, name, len(r.Topics[one.format]))
		got := n.query(t, "SELECT * FROM "+name+" ORDER BY id")
		if aside := g.deadLetters(name); got != one.want || aside != "" {
			t.Errorf("%s has\n%s\nwant\n%s\n%s", name, got, one.want, aside)
		}
	}
}

func TestUnreachableRegistrySetsNoRecordAside(t *testing.T) {
	k := queuetest.StartKafka(t)
	t.Parallel()
	r, n := loadRecording(t), startNetwork(t)
	k.Topic(t, "waits", 1, nil)
	unknown := &kgo.Record{Value: []byte("\x00\x00\x01\x00\x00{}")}
	write(t, k.Client(t), "waits", append([]*kgo.Record{unknown}, r.records("protobuf")...)...)
	var down atomic.Bool
	down.Store(true)
	registry, sources := r.serve(t, &down), ""
	for name, options := range map[string]string{
		"waits": registry, "denied": strings.Split(registry, "&registry-user")[0],
		"untrusted": strings.Split(registry, "&")[0],
	} {
		n.query(t, "CREATE STREAM "+name+protobufColumns+")")
		sources += sourceOf(name, k.Address+"/waits"+options, "protobuf") + setAside
	}
	g := n.run(t, sources)
	for name, problem := range map[string]string{
		"waits": "status 503", "denied": "registry-password-file", "untrusted": "option registry-ca",
	} {
		if g.awaitProblem(t, name, problem); g.deadLetters(name) != "" {
			t.Errorf("%s has set records aside: %s", name, g.deadLetters(name))
		}
	}
	down.Store(false)
	n.awaitPosition(t, "waits", 3)
	got, aside := n.query(t, "SELECT id FROM waits ORDER BY id"), g.deadLetters("waits")
	if got != "1\n2\n" || !strings.Contains(aside, "has no such schema") {
		t.Errorf("the rows are %q, and the dead letters %s", got, aside)
	}
}

func TestUnreadableSchemaStopsTheSource(t *testing.T) {
	k := queuetest.StartKafka(t)
	t.Parallel()
	n, c := startNetwork(t), k.Client(t)
	registry := recording{Registry: map[string]json.RawMessage{
		"/schemas/ids/1": []byte(`{"schema": "\"long\""}`),
		"/schemas/ids/2": []byte(`{"schemaType": "PROTOBUF", "schema": "import \"absent.proto\";"}`),
	}}.serve(t, nil)
	const good = "\x00\x00\x00\x00\x01\x02"
	apicurio := []kgo.RecordHeader{{Key: "apicurio.value.globalId", Value: make([]byte, 8)}}
	cases := []struct {
		name, value   string
		headers       []kgo.RecordHeader
		problem, skip string
	}{
		{"unusable", "\x00\x00\x00\x00\x02\x00", nil, "absent.proto", "2"},
		{"unknown", "\x00\x00\x00\x00\x03\x02", nil, "has no such schema", "3"},
		{"long_id", "\x00\x00\x00\x00" + good, nil, "as-confluent=true", "unknown"},
		{"header_id", "\x02", apicurio, "headers.enabled=false", "unknown"},
	}
	stopping, skipping := "", ""
	for _, one := range cases {
		k.Topic(t, one.name, 1, nil)
		write(t, c, one.name, &kgo.Record{Value: []byte(good)})
		for range 2 {
			write(t, c, one.name, &kgo.Record{Value: []byte(one.value), Headers: one.headers})
		}
		// These keys resemble the unusable schema, and an ID for which a registry has no answer.
		write(t, c, one.name, &kgo.Record{Key: []byte(cases[0].value), Value: []byte(good)},
			&kgo.Record{Key: []byte("\x00\xc4\x1b\x7e\x52"), Value: []byte(good)})
		n.query(t, "CREATE STREAM "+one.name+" (n bigint)")
		address := k.Address + "/" + one.name + registry
		stopping += sourceOf(one.name, address, "avro") + setAside
		skipping += sourceOf(one.name, address+"&skip-schemas="+one.skip, "avro") + setAside
	}
	g := n.run(t, stopping)
	for _, one := range cases {
		g.awaitProblem(t, one.name, one.problem)
		if got := n.query(t, "SELECT n FROM "+one.name); got != "1\n" {
			t.Errorf("%s has %q, want the row before the stop", one.name, got)
		}
	}
	if g.stop(); n.query(t, "SELECT count(*) FROM weir_positions WHERE next > 2") != "0\n" {
		t.Error("a source has moved past the records")
	}
	g = n.run(t, skipping)
	for _, one := range cases {
		n.awaitPosition(t, one.name, 5)
		got, aside := n.query(t, "SELECT n FROM "+one.name), g.deadLetters(one.name)
		if got != "1\n1\n1\n" || aside == "" {
			t.Errorf("%s has %q, and the dead letters %s", one.name, got, aside)
		}
	}
	if g.stop(); !strings.Contains(g.log(), "unusable: records that did not fit are in") {
		t.Error("the gateway has ended without reporting the dead letters")
	}
}
