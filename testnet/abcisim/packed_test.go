package abcisim

import (
	"crypto/sha256"
	"fmt"
	"strings"
	"testing"

	"weir/app/tx"
	weirv1 "weir/proto/weir/v1"
	"weir/protocol"
	"weir/stream/batch"
	"weir/stream/row"
	"weir/stream/value"
)

const visits = "CREATE STREAM visits (at timestamp, url text NOT NULL, n int, " +
	"WATERMARK FOR at AS at)"

// visitRows returns 200 rows of visits starting at a minute. Some are late, and some have no url.
func visitRows(minute int) []*value.Vec {
	var rows [][]value.Datum
	for i := range 200 {
		at := start.UnixMicro() - 3600e6 + int64(minute)*60e6 + int64(i)*1000
		url := value.NewText(fmt.Sprint("https://example.org/item/", i%7))
		switch i % 50 {
		case 3:
			at -= 600e6
		case 4:
			url = value.NullDatum
		}
		rows = append(rows, []value.Datum{value.NewTimestamp(at), url, value.NewInt4(int32(i))})
	}
	types := []value.Type{value.Of(value.Timestamp), value.Of(value.Text), value.Of(value.Int4)}
	return batch.FromRows(types, rows, nil).Cols
}

// packedSpec returns a batch whose payload is compressed into a Zstandard frame.
func packedSpec(t *testing.T, payload []byte) tx.Spec {
	s := tx.Spec{Payload: payload}
	if s.Pack(protocol.For(2)); s.RawLength == 0 {
		t.Fatalf("%d bytes are not packed", len(payload))
	}
	return s
}

// batchOf200 sends 200 rows as the next batch of a relation's lane, and returns the result code.
func (x *Script) batchOf200(relation string, s tx.Spec) uint32 {
	x.Block([][]byte{x.signedBatchOf200(relation, s)})
	if rej := x.LastBlock.Txs[0].Rejected; rej != nil {
		return rej.Code
	}
	lane, _ := x.lane(x.nodes[0].app.Snapshot().Catalog.Find(relation).ID)
	lane.last, lane.hash = lane.last+200, sha256.Sum256(s.Payload)
	return 0
}

// signedBatchOf200 returns a transaction with the next batch of a relation's lane.
func (x *Script) signedBatchOf200(relation string, s tx.Spec) []byte {
	def := x.nodes[0].app.Snapshot().Catalog.Find(relation)
	lane, writer := x.lane(def.ID)
	s.Relation, s.SchemaVersion, s.Writer = def.ID, 1, writer
	s.FirstSeq, s.Rows, s.Previous = lane.last+1, 200, lane.hash
	op := tx.AppendOp(s)
	if !def.Log() {
		op = tx.ChangeOp(s)
	}
	return x.Sign([]*weirv1.Operation{op}, s.Payload)
}

// TestPackedRows checks that views, history and proofs do not depend on how rows are compressed,
// even after a restart.
func TestPackedRows(t *testing.T) {
	answers := func(format row.Format, pack bool) string {
		x := NewScript(t, "backfill_rows=8192")
		send := func(relation string, payload []byte) {
			s := tx.Spec{Payload: payload}
			if pack {
				s = packedSpec(t, payload)
			}
			if code := x.batchOf200(relation, s); code != 0 {
				t.Fatalf("format %d, packed %v: code %d", format, pack, code)
			}
		}
		out := x.Exec(visits+"; CREATE TABLE last (at timestamp, url text, n int PRIMARY KEY)", false)
		ops := make([]row.Op, 200)
		for minute := range 3 {
			send("visits", format.Payload(visitRows(minute), 200))
			for i := range ops {
				ops[i] = row.OpUpsert
			}
			send("last", format.Changes(ops, visitRows(minute), 200))
			out += x.Exec([]string{
				"CREATE MATERIALIZED VIEW urls AS SELECT url, max(at), sum(n) FROM visits GROUP BY url",
				"ALTER STREAM visits ADD COLUMN site text DEFAULT 'old'",
				"CREATE MATERIALIZED VIEW sites AS SELECT site, count(*) FROM visits_on_time GROUP BY site",
			}[minute], false)
			if err := x.crash(x.nodes[1]); err != nil {
				t.Fatal(err)
			}
		}
		for _, q := range []string{
			"SELECT * FROM urls ORDER BY 1", "SELECT * FROM sites", "SELECT count(*) FROM visits",
			"SELECT sum(n) FROM visits", "SELECT max(site), max(weir_offset) FROM visits_on_time",
			"SELECT * FROM visits WHERE weir_offset BETWEEN 195 AND 205 ORDER BY weir_offset",
			"SELECT n FROM visits_late ORDER BY 1", "SELECT n, weir_reason FROM visits_rejected ORDER BY 1",
			"SELECT max(at), count(url) FROM last",
		} {
			out += x.Query(q)
		}
		return out
	}
	want := answers(row.Format1, false)
	if strings.Contains(want, "ERROR") || !strings.Contains(want, "NOT_NULL") {
		t.Fatal(want)
	}
	for _, c := range []struct {
		format row.Format
		pack   bool
	}{{row.Format1, true}, {row.Format2, false}, {row.Format2, true}} {
		if got := answers(c.format, c.pack); got != want {
			t.Errorf("%+v:\n%s\nwant:\n%s", c, got, want)
		}
	}
}

// TestPackedRefused checks that a payload must be one Zstandard frame exactly if its header
// declares one.
func TestPackedRefused(t *testing.T) {
	x := NewScript(t, "")
	x.Exec(visits, false)
	raw := row.Format2.Payload(visitRows(0), 200)
	with := func(change func(*tx.Spec)) tx.Spec {
		s := packedSpec(t, raw)
		change(&s)
		return s
	}
	for name, s := range map[string]tx.Spec{
		"longer than said":  with(func(s *tx.Spec) { s.RawLength-- }),
		"shorter than said": with(func(s *tx.Spec) { s.RawLength++ }),
		"a byte behind it":  with(func(s *tx.Spec) { s.Payload = append(s.Payload, 0) }),
		"no frame":          with(func(s *tx.Spec) { s.Payload = raw }),
		"said to be none":   with(func(s *tx.Spec) { s.Compression, s.RawLength = 0, 0 }),
		"no rows in it":     packedSpec(t, make([]byte, 5000)),
		"a frame in a frame": with(func(s *tx.Spec) {
			n := len(s.Payload)
			head := fmt.Appendf(nil, "\x28\xb5\x2f\xfd\xa0%s\x00\x00%s\x00",
				[]byte{byte(n), byte(n >> 8)}, []byte{byte(n<<3 | 1), byte(n >> 5)})
			s.Payload, s.RawLength = append(head, s.Payload...), uint32(n)
		}),
	} {
		if code := x.batchOf200("visits", s); code != tx.CodeBadPayload {
			t.Errorf("%s: code %d", name, code)
		}
	}
	if code := x.batchOf200("visits", packedSpec(t, raw)); code != 0 {
		t.Errorf("the rows themselves: code %d", code)
	}
}

// TestPackedAroundUpgrade checks that compressed payloads and payload format 2 are rejected under
// protocol version 1, and in the first block of version 2, whose proposal was not checked against
// the new limits.
func TestPackedAroundUpgrade(t *testing.T) {
	for _, c := range []struct {
		spec tx.Spec
		code uint32
	}{
		{packedSpec(t, row.EncodePayload(visitRows(0), 200)), tx.CodeUnknownCompression},
		{tx.Spec{Payload: row.Format2.Payload(visitRows(0), 200)}, tx.CodeBadPayload},
	} {
		x := NewScript(t, "version=1")
		x.Exec(visits+
			"; CREATE TABLE protocol_upgrade (version integer PRIMARY KEY, height bigint, note text);"+
			"INSERT INTO protocol_upgrade VALUES (2, 6, 'soon')", false)
		for height := 4; height <= 7; height++ {
			if height == 7 {
				c.code = 0
			}
			if code := x.batchOf200("visits", c.spec); code != c.code {
				t.Errorf("height %d: code %d, want %d", height, code, c.code)
			}
		}
	}
}

// TestPackedWork checks that checkpoints are scheduled by the decompressed size, which a restart
// has to decode.
func TestPackedWork(t *testing.T) {
	raw := row.Format2.Payload(visitRows(0), 200)
	checkpoints := func(s tx.Spec) (at []uint64) {
		x := NewScript(t, "checkpoint_work=100000")
		x.Exec(visits, false)
		for range 20 {
			x.batchOf200("visits", s)
			at = append(at, uint64(x.nodes[0].app.Durable()))
		}
		return at
	}
	plain, packed := checkpoints(tx.Spec{Payload: raw}), checkpoints(packedSpec(t, raw))
	if fmt.Sprint(plain) != fmt.Sprint(packed) || plain[0] == plain[len(plain)-1] {
		t.Errorf("checkpoints at %v, but with packing at %v", plain, packed)
	}
}

// TestFirstReader checks that rows are omitted from a step only while no view reads them. Each
// block is checked against the oracle.
func TestFirstReader(t *testing.T) {
	x := NewScript(t, "backfill_rows=8192")
	statement := func(text string) []byte {
		return x.Sign([]*weirv1.Operation{tx.StatementOp(text)}, nil)
	}
	x.DeclaredWork = 1000
	x.Exec("CREATE STREAM a (n int); CREATE STREAM b (n int)", false)
	rows := func(stream string, n int) []byte {
		def := x.nodes[0].app.Snapshot().Catalog.Find(stream)
		op, payload, _ := x.AppendOp(def, [][]value.Datum{{value.NewInt4(int32(n))}})
		return x.Sign([]*weirv1.Operation{op}, payload)
	}
	x.Block([][]byte{
		rows("a", 1), statement("CREATE MATERIALIZED VIEW v AS SELECT sum(n) AS n FROM a"), rows("a", 2),
	})
	x.Block([][]byte{rows("a", 4), rows("b", 10)})
	if got := x.Query("SELECT n FROM v"); got != "  7\n" {
		t.Errorf("the view has %q", got)
	}
	x.Block([][]byte{
		rows("b", 20), statement("CREATE OR REPLACE MATERIALIZED VIEW v AS SELECT sum(n) AS n FROM b"),
		rows("b", 40),
	})
	x.Block([][]byte{rows("a", 8), rows("b", 80)})
	if got := x.Query("SELECT n FROM v"); got != "  150\n" {
		t.Errorf("its successor has %q", got)
	}
}

// TestBatchAfterAlter checks that rows which were decoded ahead get a column that an earlier
// transaction of their block has added.
func TestBatchAfterAlter(t *testing.T) {
	x := NewScript(t, "")
	x.Exec(visits, false)
	x.Block([][]byte{
		x.SignSQL("ALTER STREAM visits ADD COLUMN site text DEFAULT 'old'"),
		x.SignSQL("CREATE MATERIALIZED VIEW sites AS SELECT site, count(*) FROM visits GROUP BY site"),
		x.signedBatchOf200("visits", packedSpec(t, row.EncodePayload(visitRows(0), 200))),
	})
	for i, r := range x.LastBlock.Txs {
		if r.Rejected != nil {
			t.Fatalf("transaction %d: %v %v", i, r.Rejected, x.LastBlock.Panics)
		}
	}
	if got := x.Query("SELECT site || count FROM sites"); !strings.Contains(got, "old196") {
		t.Error(got)
	}
}
