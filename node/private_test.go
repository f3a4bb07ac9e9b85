package node_test

import (
	"bytes"
	"testing"

	"weir/app/sysunits"
	"weir/app/units"
	"weir/client/api"
	wire "weir/client/ranges"
	"weir/client/verify"
	"weir/node/config"
	"weir/node/nodetest"
	"weir/stream/blob"
)

// TestSequencesAndModelsArePrivate asks for both through sessions, ranges and a light node.
func TestSequencesAndModelsArePrivate(t *testing.T) {
	const hash = "e145f6ec1177e43b599484e16925f5f62595aacaabd1167a304eabd5c2d56e58"
	w := billing{leakProbe: newCustomers(t, func(*parameters) {}, &config.Access{TrustLocal: true})}
	w.exec(t, "CREATE TABLE t (id serial); GRANT SELECT ON t TO alice", "INSERT INTO t DEFAULT VALUES",
		"UPLOAD BLOB '"+hash+"' SIZE 40 OFFSET 0 DATA "+
			"'V0VJUk1ETAEAAgJ4MQAAAngyAAABAwACAAEDv8ADv+ADQAABAXkCAg=='",
		"CREATE MODEL m FROM '"+hash+"'")
	h, _ := blob.ParseHash(hash)
	lo, hi := (&sysunits.Upload{Hash: h, Role: "weir", Size: 40}).ChunkRange()
	counter := units.SequenceKey(w.relation(t, "t_id_seq").ID)
	trees := []wire.Tree{
		{Unit: units.System(units.KindBlobs), Lo: lo, Hi: hi},
		{Unit: units.System(units.KindMeta), Lo: counter, Hi: append(bytes.Clone(counter), 0)},
	}
	w.root = sure(verify.ParseTrust("", w.request(t, "", api.PathGenesis, nil)))
	alice := nodetest.Connect(t, roleDSN("alice", w.pg))
	light := nodetest.Connect(t, roleDSN("alice", w.lightNode(t, "alice")))
	expectOutcome(t, light, "SET weir.linearizable = on", "SET []")

	check := func(granted bool) {
		t.Helper()
		for _, c := range [][3]string{
			{"SELECT is_called FROM t_id_seq", "42501", "SELECT 1 [[t]]"},
			{"SELECT count(last_value) FROM pg_sequences", "SELECT 1 [[0]]", "SELECT 1 [[1]]"},
			{"SELECT predict(m, 1, 1)", "42501", "SELECT 1 [[3.5]]"},
			{"SELECT count(outputs) FROM weir_models", "SELECT 1 [[0]]", "SELECT 1 [[1]]"},
		} {
			expectOutcome(t, alice, c[0], map[bool]string{false: c[1], true: c[2]}[granted])
		}
		for _, tree := range trees {
			q := wire.Request{Height: newest(t, w.network), Trees: []wire.Tree{tree}}
			got := w.request(t, "alice", api.PathRanges, q.Append(nil))
			if bytes.Contains(got, []byte("permission denied")) == granted {
				t.Errorf("unit %x, granted %t: %q", tree.Unit, granted, got)
			}
		}
		expectOutcome(t, light, "TABLE t", "SELECT 1 [[1]]")
		if got, err := outcomeOf(t, light, "SELECT predict(m, 1, 1)"); (err == nil) != granted {
			t.Errorf("the light node, granted %t: %s, %v", granted, got, err)
		}
	}
	check(false)
	w.exec(t, "GRANT SELECT ON SEQUENCE t_id_seq TO alice; GRANT EXECUTE ON MODEL m TO alice")
	check(true)
}
