package abcisim

import (
	"crypto/ed25519"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"
	"google.golang.org/protobuf/proto"

	"weir/app/auth"
	"weir/app/protocol"
	"weir/app/tx"
	"weir/ledger/eventlog"
	weirv1 "weir/proto/weir/v1"
	"weir/stream/batch"
	"weir/stream/row"
	"weir/stream/value"
)

// voting is a network of one organisation, whose proposals pass at once.
func voting(t *testing.T, more ...string) *Script { return votingAt(t, protocol.Newest, more...) }

func votingAt(t *testing.T, version uint32, more ...string) *Script {
	x := Restarting(t, version, append(more, "orgs=alpha")...)
	x.actor, x.DeclaredWork = &actor{role: "alpha", key: OrgKey("alpha")}, 1000
	x.Block(nil)
	return x
}

func setting(name string, n uint64) string {
	return fmt.Sprintf("CALL propose('ALTER SYSTEM SET %s = %d')", name, n)
}

// until signs a statement that is valid for some blocks.
func (x *Script) until(blocks int, text string) []byte {
	x.world.nonce++
	raw, err := tx.Sign(x.actor.key, x.world.domain, &weirv1.Header{
		Role: x.actor.role, ValidUntil: uint64(len(x.history) + blocks), Nonce: x.world.nonce,
		Operations: []*weirv1.Operation{tx.StatementOp(text)},
	}, nil)
	if err != nil {
		x.t.Fatal(err)
	}
	return raw
}

// TestSignerWithAllItsRecordsComesBack: expired records are forgotten only by blocks that have a
// transaction, and pools took none of a signer without room. If nobody else wrote, it never could.
func TestSignerWithAllItsRecordsComesBack(t *testing.T) {
	x := votingAt(t, protocol.Stable, "signer_records=1")
	var got []uint32
	for i := range 7 {
		got = append(got, x.Submit(x.until(3, fmt.Sprintf("CREATE TABLE t%d (id int)", i))))
	}
	if full := tx.CodeTooManyNonces; got[0] != 0 || got[1] != full || got[5] != 0 {
		t.Error(got)
	}
}

// TestPoolFollowsVotes: a pool kept the limits with which its node had started.
func TestPoolFollowsVotes(t *testing.T) {
	x := voting(t)
	x.ExecAndRestart(setting("valid_until_ahead", 5000), "ok")
	if code := x.Submit(x.until(4000, "CREATE TABLE t (id int)")); code != 0 {
		t.Error(code)
	}
}

// TestVoteLeavesRoomForSignatures: clients sign for 800 blocks, so none of them could have undone a
// vote for fewer.
func TestVoteLeavesRoomForSignatures(t *testing.T) {
	x := voting(t)
	x.ExecAndRestart(setting("valid_until_ahead", 999), "22023")
	x.ExecAndRestart(setting("valid_until_ahead", 1000), "ok")
}

// proposes puts a transaction into a block without any node's admission, and returns its code.
func (x *Script) proposes(raw []byte) uint32 {
	x.Block([][]byte{raw})
	if rej := x.LastBlock.Txs[0].Rejected; rej != nil {
		return rej.Code
	}
	return 0
}

// ends are the least and the greatest value that a vote can give a parameter beside the others.
func ends(p auth.Parameters, name string, now uint64) (least, greatest uint64) {
	reach := func(far uint64) uint64 {
		near := now
		for max(near, far)-min(near, far) > 1 {
			mid := min(near, far) + (max(near, far)-min(near, far))/2
			if _, rej := p.Set(name, fmt.Sprint(mid)); rej == nil {
				near = mid
			} else {
				far = mid
			}
		}
		if _, rej := p.Set(name, fmt.Sprint(far)); rej == nil {
			return far
		}
		return near
	}
	return reach(0), reach(1 << 62)
}

// TestEndsOfParameters votes each parameter to both ends of its range in version 2, whose nodes
// no longer admit all of them. Blocks go on, a node that starts again agrees, and the next vote
// undoes it.
func TestEndsOfParameters(t *testing.T) {
	p := votingAt(t, protocol.Stable).nodes[0].app.Snapshot().Params()
	text, _ := json.Marshal(p)
	for _, m := range regexp.MustCompile(`"(\w+)":(\d+)`).FindAllStringSubmatch(string(text), -1) {
		name := m[1]
		was, _ := strconv.ParseUint(m[2], 10, 64)
		t.Run(name, func(t *testing.T) {
			x := votingAt(t, protocol.Stable)
			x.Exec(busy, true)
			least, greatest := ends(p, name, was)
			for i, n := range []uint64{least, greatest, was} {
				for tries := 0; x.proposes(x.until(2, setting(name, n))) != 0; tries++ {
					if tries == 120 { // the records of the statements before have expired
						t.Fatalf("no vote for %d gets through", n)
					}
				}
				if want, _ := p.Set(name, fmt.Sprint(n)); x.nodes[0].app.Snapshot().Params() != want {
					t.Fatalf("it is not %d", n)
				}
				if n != was {
					x.works(i)
				}
			}
		})
	}
}

const busy = `CREATE STREAM s (n int CHECK (length(n::text) < 9), at timestamptz,
		WATERMARK FOR at AS at) WITH (retention = '3 seconds');
	CREATE TABLE t (id int PRIMARY KEY, n int UNIQUE);
	CREATE MATERIALIZED VIEW v AS SELECT n, count(*) AS c FROM s GROUP BY n`

// works does some of everything. Limits may refuse any of it.
func (x *Script) works(round int) {
	got := x.Exec(fmt.Sprintf(`INSERT INTO s VALUES (1, now()), (2, now());
		INSERT INTO s VALUES (3, now()); INSERT INTO t VALUES (%d1, %[1]d1), (%[1]d2, %[1]d2);
		CREATE MATERIALIZED VIEW w%[1]d AS SELECT id, c FROM t JOIN v ON id = c`, round), false)
	got += x.stage(&datadriven.TestData{
		Cmd: "stage", CmdArgs: arguments(fmt.Sprint("load=", round+1), "of=t", "as=alpha"),
		Input: fmt.Sprintf("SELECT %d3, %[1]d3", round),
	})
	if x.DeclaredWork = 1000; strings.Contains(got, "XX000") {
		x.t.Fatal(got)
	}
	x.ExecAndRestart("", "")
}

// unchecked signs a body that tx.Sign refuses, since it is beyond the limits of a new network.
func (x *Script) unchecked(op *weirv1.Operation, payload []byte) []byte {
	header, err := proto.MarshalOptions{Deterministic: true}.Marshal(&weirv1.Header{
		Signer: x.actor.key[tx.KeySize:], Role: x.actor.role, ValidUntil: uint64(len(x.history) + 9),
		Operations: []*weirv1.Operation{op},
	})
	if err != nil {
		x.t.Fatal(err)
	}
	digest := x.world.domain.Digest(header)
	return slices.Concat([]byte{tx.Version, tx.SchemeEd25519}, ed25519.Sign(x.actor.key, digest[:]),
		binary.BigEndian.AppendUint32(nil, uint32(len(header))), header, payload)
}

var roomy = []string{
	"tx_bytes=4194304", "block_bytes=4194304", "raw_payload_bytes=4194304", "block_work=20000000",
}

// appends sends rows in one batch, and returns the code.
func (x *Script) appends(stream string, rows [][]value.Datum) uint32 {
	op, payload, _ := x.AppendOp(x.nodes[0].app.Snapshot().Catalog.Lookup(stream), rows)
	code := x.Submit(x.unchecked(op, payload))
	if code != 0 {
		x.goBack([]*weirv1.Operation{op})
	}
	return code
}

// TestPayloadThatNoLogHolds: where tx_bytes allowed more than a MiB, such a batch stopped all
// validators.
func TestPayloadThatNoLogHolds(t *testing.T) {
	x := votingAt(t, protocol.Stable, roomy...)
	x.ExecAndRestart("CREATE STREAM s (t text)", "ok")
	rows := make([][]value.Datum, 21)
	for i := range rows {
		rows[i] = []value.Datum{value.NewText(strings.Repeat(string(rune('a'+i)), 50_000+i))}
	}
	rows[0][0] = value.NewText(strings.Repeat("x", 48_000)) // about as long as it will be
	types := []value.Type{value.Of(value.Text)}
	over := len(row.EncodePayload(batch.FromRows(types, rows, nil).Cols, 21)) - eventlog.PayloadMax
	for i, want := range []uint32{tx.CodePayloadTooLarge, 0} {
		rows[0] = []value.Datum{value.NewText(strings.Repeat("x", 48_000-over+1-i))}
		if code := x.appends("s", rows); code != want {
			t.Errorf("code %d, want %d", code, want)
		}
	}
	x.ExecAndRestart("", "")
}

// TestGreatestBatch: a batch of as many rows as batch_rows can be stopped all validators if one was
// rejected. Else it is kept, read by views, proven, fetched by a node that joins, and erased.
func TestGreatestBatch(t *testing.T) {
	const n = 1 << 20
	x := votingAt(t, protocol.Stable, roomy...)
	x.nodes[0].snapshots = 1
	if err := x.crash(x.nodes[0]); err != nil {
		t.Fatal(err)
	}
	x.ExecAndRestart(setting("batch_rows", n), "ok")
	x.ExecAndRestart(`CREATE STREAM s (b boolean NOT NULL);
		CREATE MATERIALIZED VIEW v AS SELECT b, count(*) AS c FROM s GROUP BY b`, "ok")
	rows := make([][]value.Datum, n)
	for i := range rows {
		rows[i] = []value.Datum{value.NewBool(i%3 == 0)}
	}
	x.SkipChecks = true
	// The leaf has 201 bytes, and a bit for each row.
	const most = 8 * (eventlog.LeafMax - 201)
	bad := append([][]value.Datum{{value.NullDatum}}, rows[:most]...)
	got := []uint32{x.appends("s", bad), x.appends("s", rows), x.appends("s", bad[:most])}
	if !slices.Equal(got, []uint32{tx.CodeBatchRows, 0, 0}) {
		t.Fatal(got)
	}
	if err := x.join(newNode(), false, &joins{}); err != nil || len(x.nodes) != 3 {
		t.Fatal(err, len(x.nodes))
	}
	x.SkipChecks = false
	for _, text := range []string{"sum(c) FROM v", "count(*) FROM s"} {
		if got := x.Query("SELECT " + text); got != fmt.Sprintf("  %d\n", n+most-1) {
			t.Errorf("%s: %s", text, got)
		}
	}
	x.SkipChecks = true
	x.ExecAndRestart(setting("batch_rows", 1), "ok")
	x.ExecAndRestart(fmt.Sprint("ERASE FROM s WHERE weir_offset BETWEEN 0 AND ", n-1), "ok")
	x.ExecAndRestart("", "")
}

// TestDropRoleSeesItsBody: a role went although the same body had given it a table, which nobody
// could drop then; and stayed although the body had dropped all that it owned.
func TestDropRoleSeesItsBody(t *testing.T) {
	x := voting(t)
	x.ExecAndRestart("CREATE ROLE part; CREATE TABLE t (id int); CREATE TABLE u (id int)", "ok")
	if got := x.Exec("ALTER TABLE t OWNER TO part; DROP ROLE part", true); !strings.Contains(got,
		"2BP01") {
		t.Fatal(got)
	}
	x.ExecAndRestart("ALTER TABLE u OWNER TO part", "ok")
	if got := x.Exec("DROP TABLE u; DROP ROLE part", true); got != "ok 0\nok 0\n" {
		t.Error(got)
	}
}
