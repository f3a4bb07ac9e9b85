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
	"weir/app/tx"
	"weir/internal/longtest"
	"weir/ledger/eventlog"
	weirv1 "weir/proto/weir/v1"
	"weir/protocol"
	"weir/stream/batch"
	"weir/stream/row"
	"weir/stream/value"
)

// voting returns a network of one organisation, whose proposals pass immediately.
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

// until signs a statement that is valid for the given number of blocks.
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

// TestSignerRecoversFromRecordLimit is a regression test. Only non-empty blocks remove expired
// transaction records, and mempools rejected signers at their record limit. Such a signer was
// locked out until another one wrote.
func TestSignerRecoversFromRecordLimit(t *testing.T) {
	x := votingAt(t, 2, "signer_records=1")
	var got []uint32
	for i := range 7 {
		got = append(got, x.Submit(x.until(3, fmt.Sprintf("CREATE TABLE t%d (id int)", i))))
	}
	if full := tx.CodeTooManyNonces; got[0] != 0 || got[1] != full || got[5] != 0 {
		t.Error(got)
	}
}

// TestPoolFollowsVotes is a regression test: the mempool ignored votes and kept the limits with
// which its node had started.
func TestPoolFollowsVotes(t *testing.T) {
	x := voting(t)
	x.ExecAndRestart(setting("valid_until_ahead", 5000), "ok")
	if code := x.Submit(x.until(4000, "CREATE TABLE t (id int)")); code != 0 {
		t.Error(code)
	}
}

// TestVoteLeavesRoomForSignatures checks that a vote cannot limit the validity of transactions to
// fewer than 800 blocks. Clients sign for 800 blocks, so they could not undo such a vote.
func TestVoteLeavesRoomForSignatures(t *testing.T) {
	x := voting(t)
	x.ExecAndRestart(setting("valid_until_ahead", 999), "22023")
	x.ExecAndRestart(setting("valid_until_ahead", 1000), "ok")
}

// proposes executes a transaction in a block, bypassing CheckTx, and returns its code.
func (x *Script) proposes(raw []byte) uint32 {
	x.Block([][]byte{raw})
	if rej := x.LastBlock.Txs[0].Rejected; rej != nil {
		return rej.Code
	}
	return 0
}

// bounds returns the lowest and the highest value that a vote can give a parameter, given the
// others.
func bounds(p auth.Parameters, name string, now uint64) (least, greatest uint64) {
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

// TestEndsOfParameters votes each parameter to both ends of its range in protocol version 2,
// including values that current nodes no longer admit. The chain must continue, a restarted node
// must agree, and the next vote must be able to undo the change.
func TestEndsOfParameters(t *testing.T) {
	p := votingAt(t, 2).nodes[0].app.Snapshot().Params()
	text, _ := json.Marshal(p)
	for _, m := range regexp.MustCompile(`"(\w+)":(\d+)`).FindAllStringSubmatch(string(text), -1) {
		name := m[1]
		was, _ := strconv.ParseUint(m[2], 10, 64)
		t.Run(name, func(t *testing.T) {
			x := votingAt(t, 2)
			x.Exec(busy, true)
			least, greatest := bounds(p, name, was)
			for i, n := range []uint64{least, greatest, was} {
				for tries := 0; x.proposes(x.until(2, setting(name, n))) != 0; tries++ {
					if tries == 120 { // the records of earlier statements have expired
						t.Fatalf("no vote for %d gets through", n)
					}
				}
				if want, _ := p.Set(name, fmt.Sprint(n)); x.nodes[0].app.Snapshot().Params() != want {
					t.Fatalf("it is not %d", n)
				}
				if n != was {
					x.exercise(i)
				}
			}
		})
	}
}

const busy = `CREATE STREAM s (n int CHECK (length(n::text) < 9), at timestamptz,
		WATERMARK FOR at AS at) WITH (retention = '3 seconds');
	CREATE TABLE t (id int PRIMARY KEY, n int UNIQUE);
	CREATE MATERIALIZED VIEW v AS SELECT n, count(*) AS c FROM s GROUP BY n`

// exercise runs a mix of all kinds of operation, any of which may be rejected by a limit.
func (x *Script) exercise(round int) {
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

// unchecked signs a transaction that tx.Sign would refuse because it exceeds the default limits.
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

// appends sends rows in one batch, and returns the result code.
func (x *Script) appends(stream string, rows [][]value.Datum) uint32 {
	op, payload, _ := x.AppendOp(x.nodes[0].app.Snapshot().Catalog.Lookup(stream), rows)
	code := x.Submit(x.unchecked(op, payload))
	if code != 0 {
		x.rewindLanes([]*weirv1.Operation{op})
	}
	return code
}

// TestPayloadThatNoLogHolds is a regression test: if tx_bytes allowed it, a payload of more than 1
// MiB halted all validators.
func TestPayloadThatNoLogHolds(t *testing.T) {
	const limit = 1 << 20 // of the frozen versions, although a log can hold more
	x := votingAt(t, 2, roomy...)
	x.ExecAndRestart("CREATE STREAM s (t text)", "ok")
	rows := make([][]value.Datum, 21)
	for i := range rows {
		rows[i] = []value.Datum{value.NewText(strings.Repeat(string(rune('a'+i)), 50_000+i))}
	}
	rows[0][0] = value.NewText(strings.Repeat("x", 48_000)) // roughly the final length
	types := []value.Type{value.Of(value.Text)}
	over := len(row.EncodePayload(batch.FromRows(types, rows, nil).Cols, 21)) - limit
	for i, want := range []uint32{tx.CodePayloadTooLarge, 0} {
		rows[0] = []value.Datum{value.NewText(strings.Repeat("x", 48_000-over+1-i))}
		if code := x.appends("s", rows); code != want {
			t.Errorf("code %d, want %d", code, want)
		}
	}
	x.ExecAndRestart("", "")
}

// TestGreatestBatch sends a batch with the largest possible batch_rows. One rejected row in such a
// batch used to halt all validators. A valid batch must be stored, read by views, proven,
// transferred to a joining node, and erased.
func TestGreatestBatch(t *testing.T) {
	longtest.Require(t, "sends the largest batch")
	const n = 1 << 20
	x := votingAt(t, 2, roomy...)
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
	// A log leaf takes 201 bytes plus one bit per row.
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

// TestDropRoleSeesItsBody is a regression test: DROP ROLE ignored earlier statements of its
// transaction. It dropped a role that had just received a table, leaving the table impossible to
// drop, and refused to drop a role whose objects had just been dropped.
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
