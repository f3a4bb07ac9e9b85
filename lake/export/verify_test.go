package export

import (
	"bytes"
	"context"
	"flag"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"weir/app/zstd"
	"weir/client/verify"
	"weir/client/verify/comet"
	"weir/internal/objstore"
	"weir/lake/iceberg"
	"weir/protocol"
	"weir/stream/value"
)

var record = flag.Bool("record", false, "write the exports in testdata, if they are missing")

// forgery changes an export, and keeps consistent whatever needs no signature.
type forgery struct {
	*Snapshot
	ctx context.Context
}

// rows rewrites the second data file.
func (f forgery) rows(change func([]*value.Vec)) {
	seg, cols := &f.segments[1], must(f.Read(f.ctx, 1))
	change(cols)
	file := must(f.schema.Encode(cols))
	check(f.table.Put(f.ctx, dataFile(seg.stem), file))
	seg.rows, seg.file = cols[0].Len(), f.schema.Describe(f.path(seg), len(file), cols)
	f.commit(slices.Clone)
}

type entries = []iceberg.DataFile

// commit replaces the snapshot with one whose manifest is changed.
func (f forgery) commit(change func(entries) entries) {
	f.commitAfter(nil, change(files(f.segments)))
}

func (f forgery) commitAfter(previous []iceberg.Entry, all entries) {
	stem := f.table.NewStem()
	check(f.table.Put(f.ctx, proofFile(stem), f.encode()))
	check(f.table.Commit(f.ctx, iceberg.Commit{
		ID: f.Height, Millis: f.blockTime().UnixMilli(), Stem: stem, Schema: f.schema,
		Previous: previous, Final: iceberg.Step{Files: all}, Properties: f.properties(), Keep: 1,
	}))
}

func inManifest(change func(entries) entries) func(forgery) {
	return func(f forgery) { f.commit(change) }
}

func inEntry(change func(*iceberg.DataFile)) func(forgery) {
	return inManifest(func(e entries) entries { change(&e[1]); return e })
}

func inRows(change func([]*value.Vec)) func(forgery) { return func(f forgery) { f.rows(change) } }

func inMetadata(old, changed string) func(forgery) {
	return func(f forgery) {
		name := f.table.MetadataFile()
		text := strings.Replace(string(must(f.table.Get(f.ctx, name))), old, changed, 1)
		check(f.table.Put(f.ctx, name, []byte(text)))
	}
}

func withFile(name, text string) func(forgery) {
	return func(f forgery) {
		name := strings.Replace(name, "STEM", f.table.Current().Stem(), 1)
		check(f.table.Put(f.ctx, name, []byte(text)))
	}
}

var forgeries = []struct {
	want  string
	forge func(forgery)
}{
	{`), column "v" is "-5"`, inRows(func(c []*value.Vec) { c[1].Ints[3] = -5 })},
	{"in row 4 (", inRows(func(c []*value.Vec) { c[1].SetNull(3) })},
	{`"9.5", but the proven value is "1.5"`, inRows(func(c []*value.Vec) { c[2].Bytes[0] = '9' })},
	{`"d" is "8", but the proven value is "7"`, inRows(func(c []*value.Vec) { c[3].Ints[0] = 8 })},
	{"do not reproduce", inRows(func(cols []*value.Vec) {
		for _, c := range cols {
			c.AppendDatum(c.Datum(0))
		}
	})},
	{"do not reproduce", inRows(func(cols []*value.Vec) {
		for _, c := range cols {
			c.Truncate(c.Len() - 1)
		}
	})},
	{"omits data/", inManifest(func(e entries) entries { return e[1:] })},
	{"twice", inManifest(func(e entries) entries { return append(e, e[0]) })},
	{"does not cover", inManifest(func(e entries) entries { return append(e, iceberg.DataFile{}) })},
	{"delete file", inEntry(func(f *iceberg.DataFile) { f.Content = 1 })},
	{"wrong statistics", inEntry(func(f *iceberg.DataFile) { f.Upper = f.Lower })},
	{"wrong statistics", inEntry(func(f *iceberg.DataFile) { f.Nulls[0].Value++ })},
	{"wrong statistics", inEntry(func(f *iceberg.DataFile) { f.Rows++ })},
	{"the schema in", inMetadata(`"name":"v"`, `"name":"w"`)},
	{"the schema in", inMetadata(`"id":2,`, `"id":1,`)},
	{"the schema in", inMetadata(`"id":2,`, `"id":2147483645,`)},
	{"was changed", inMetadata(`"last-column-id":1024`, `"last-column-id":2147483645`)},
	{"omits data/", func(f forgery) { // it is listed as deleted
		for i := range f.entries {
			f.entries[i].Snapshot--
		}
		f.commitAfter(f.entries, files(f.segments)[1:])
	}},
	{"summary", inMetadata(`"total-records":"`, `"total-records":"1`)},
	{"summary", inMetadata(`"weir.height":"`, `"weir.height":"1`)},
	{"was changed", inMetadata(`"properties":{}`, `"properties":{"a":"b"}`)},
	{"manifest list", withFile("metadata/STEM.list.avro", "")},
	{"version hint", withFile("metadata/version-hint.text", "other")},
	{"engines might read", withFile("metadata/00002-a.metadata.json", "{}")},
	{"--moved", func(f forgery) { f.table.Location += "2"; f.commit(slices.Clone) }},
	{".parquet", func(f forgery) { check(f.table.Store.Delete(f.ctx, dataFile(f.segments[0].stem))) }},
	{"", func(f forgery) { f.segments = f.segments[1:]; f.commit(slices.Clone) }},
	{"", func(f forgery) { f.Header().AppHash[0]++; f.commit(slices.Clone) }},
}

func (n *network) sample(kind string) string {
	name, key := "a_"+kind, map[string]string{"table": "PRIMARY KEY"}[kind]
	n.sql(fmt.Sprintf("CREATE %s %s (id int %s, v int, n numeric)", kind, name, key))
	for i := range 2 {
		n.sql(fmt.Sprintf("INSERT INTO %s SELECT i + %d, i, 1.5 FROM generate_series(1, 70) i",
			name, 70*i))
	}
	n.sql(fmt.Sprintf("ALTER %s %s ADD COLUMN d int DEFAULT 7", kind, name))
	return name
}

func TestForgeries(t *testing.T) {
	t.Parallel()
	n := start(t, protocol.Newest)
	forge := func(relation string, change func(forgery)) objstore.Store {
		e := n.exporter(relation)
		must(e.Sync(t.Context(), 0))
		change(forgery{must(n.verify(e.Store, Whole)), t.Context()})
		return e.Store
	}
	for _, relation := range []string{n.sample("table"), n.sample("stream")} {
		must(n.verify(forge(relation, inRows(func([]*value.Vec) {})), Whole))
		for _, f := range forgeries {
			_, err := n.verify(forge(relation, f.forge), Whole)
			wantError(t, err, f.want)
		}
		store := forge(relation, forgeries[0].forge)
		for i := 1; i <= 3; i++ {
			if _, err := n.verify(store, Part{i, 3}); (err != nil) != (i == 2) {
				t.Errorf("part %d: %v", i, err)
			}
		}
	}
	n.sql("CREATE TABLE t (n int); CREATE MATERIALIZED VIEW bag AS SELECT n % 8 AS n FROM t",
		"INSERT INTO t SELECT generate_series(1, 800)")
	_, err := n.verify(forge("bag", inRows(func(c []*value.Vec) { c[0].Ints[1] = 9 })), Whole)
	wantError(t, err, `in row 2, column "n" is "9"`)
}

func TestParsePart(t *testing.T) {
	for text, valid := range map[string]bool{
		fmt.Sprint("1/", MaxParts): true, fmt.Sprint("1/", MaxParts+1): false,
		"3/3": true, "4/3": false, "0/3": false, "3": false, "a/b": false,
	} {
		if _, err := ParsePart(text); (err == nil) != valid {
			t.Errorf("%s: %v", text, err)
		}
	}
}

// relocated keeps the paths of the recording machine out of testdata.
type relocated struct{ objstore.Store }

func (relocated) URL() string { return "s3://lake/recorded" }

func openRecorded(t testing.TB, kind string, o Options) (*Snapshot, error) {
	if o.Moved = true; o.Trust.Height == 0 {
		o.Trust = must(verify.ParseTrust("", must(os.ReadFile("testdata/genesis.json"))))
	}
	return Open(t.Context(), must(objstore.Open("testdata/"+kind)), o)
}

// Every later release must verify the exports in testdata.
func TestRecorded(t *testing.T) {
	kinds := []string{"table", "stream"}
	if _, err := os.Stat("testdata/genesis.json"); *record && err != nil {
		n := start(t, protocol.Stable)
		for _, kind := range kinds {
			e := n.exporter(n.sample(kind))
			e.Store = relocated{must(objstore.Open("testdata/" + kind))}
			n.sync(e)
		}
		check(os.WriteFile("testdata/genesis.json", must(os.ReadFile(n.node.GenesisFile())), 0o644))
	}
	for _, kind := range kinds {
		s := must(openRecorded(t, kind, Options{}))
		check(s.Verify(t.Context(), Whole, func(uint64) {}))
		header := comet.Root{Height: s.Height + 1, Hash: s.Header().Hash()}
		must(openRecorded(t, kind, Options{Trust: header}))
		_, err := openRecorded(t, kind, Options{Now: s.HeaderTime().Add(time.Hour), MaxAge: time.Minute})
		wantError(t, err, "more than 1m0s ago")
		_, err = openRecorded(t, kind, Options{Height: 1000})
		wantError(t, err, "no snapshot of block 1000")
	}
}

func FuzzProofAndWitness(f *testing.F) {
	table := must(openRecorded(f, "table", Options{}))
	stream := must(openRecorded(f, "stream", Options{}))
	var changed [2][]*value.Vec
	for i, s := range []*Snapshot{table, stream} {
		frame := must(s.table.Get(f.Context(), witnessFile(s.segments[0].stem)))
		f.Add(must(new(zstd.Decoder).Unpack(frame, zstd.MaxSize)))
		f.Add(s.encode())
		changed[i] = must(s.Read(f.Context(), 0))
		changed[i][1].Ints[0]++
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		if table.verifySubtree(&table.segments[0], changed[0], b) == nil ||
			stream.verifyRun(&stream.segments[0], changed[1], b) == nil {
			t.Fatal("a witness proves a changed value")
		}
		if p, err := decodeProof(b); err == nil {
			if !bytes.Equal(p.encode(), b) {
				t.Fatal("the proof has two encodings")
			}
			_ = (&Snapshot{snapshotProof: *p}).checkProof(nil, "")
		}
	})
}
