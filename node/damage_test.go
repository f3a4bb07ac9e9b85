package node_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/pebble"
	"github.com/cockroachdb/pebble/vfs"

	"weir/client"
	"weir/consensus"
	"weir/internal/longtest"
	"weir/node/config"
	"weir/node/maintenance"
)

// corruption describes one kind of damage to the home of a stopped validator.
type corruption struct {
	file string // a glob relative to the home; the newest match is damaged
	how  func([]byte) []byte
	// The error must name part and suggest remedy. If both are empty, the node must recover by itself.
	part, remedy string
}

// Ways to damage a file.
func flipMiddle(b []byte) []byte { b[len(b)/2] ^= 1; return b }
func flipThird(b []byte) []byte  { b[len(b)/3] ^= 1; return b }
func flipDigit(b []byte) []byte {
	i := bytes.Index(b, []byte(`": "`)) + 4
	b[i] ^= 1
	return b
}
func half(b []byte) []byte { return b[:len(b)/2] }

// inText truncates a file inside its first quoted string. Truncating between two settings would
// leave a valid file with defaults.
func inText(b []byte) []byte { return b[:bytes.IndexByte(b, '"')+2] }
func none([]byte) []byte     { return nil }

const (
	mend  = "weir doctor --mend --home "
	join  = "weir join --home "
	again = "Copy it from another node"
	back  = "estore it from your copy of config/"
)

// corruptions lists groups that are applied together. One corruption may hide another until it is
// repaired.
var corruptions = [][]corruption{
	{
		{"data/blockstore.db/*.log", flipThird, "data/blockstore.db", mend},
		{"config/node_key.json", half, "config/node_key.json", mend},
		{"data/evidence.db/MANIFEST-*", flipMiddle, "data/evidence.db", mend},
	},
	{
		// The lost blocks may be ones that the node has not executed yet, in which case it fetches them
		// again.
		{"data/blockstore.db/*.log", half, "", ""},
		{"config/genesis.json", half, "config/genesis.json", again},
	},
	{
		{"data/state.db/*.log", flipThird, "data/state.db", mend},
		{"data/trust.db/CURRENT", half, "data/trust.db", mend},
	},
	{
		{"data/state.db/*.log", half, "data/state.db", mend},
		{"data/priv_validator_state.json", flipDigit, "data/priv_validator_state.json", mend},
	},
	{
		{"data/state.db/*.sst", flipMiddle, "data/state.db", mend},
		{"data/weir.db/*.log", flipThird, "", ""},
	},
	{
		{"data/state.db/*.sst", half, "data/state.db", mend},
		{"data/priv_validator_state.json", inText, "data/priv_validator_state.json", mend},
	},
	{
		{"data/state.db/MANIFEST-*", flipMiddle, "data/state.db", mend},
		{"data/weir.db/*.sst", half, "data/weir.db", mend},
	},
	{
		{"data/state.db/MANIFEST-*", half, "data/state.db", mend},
		{"data/cs.wal/wal", flipMiddle, "", ""},
	},
	{
		{"data/weir.db/MANIFEST-*", flipMiddle, "data/weir.db", mend},
		{"config/node_key.json", flipMiddle, "config/node_key.json", mend},
	},
	{
		{"data/weir.db/CURRENT", none, "data/weir.db", mend},
		{"data/state.db/CURRENT", half, "data/state.db", mend},
	},
	{
		{"config/genesis.json", flipDigit, "config/genesis.json", again},
		{"config/priv_validator_key.json", flipMiddle, "config/priv_validator_key.json", back},
		{"config/weir.toml", inText, "config/weir.toml", back},
	},
	{{"data/weir.db/*.log", half, "", ""}, {"data/cs.wal/wal", half, "", ""}},
	{{"data/blockstore.db/*.sst", half, "data/blockstore.db", join}},
}

// TestDamage corrupts the files of one validator while the network keeps running. Each startup
// error must name the file and the remedy. After the remedy is applied, the node must catch up with
// the others and reach their app hashes.
func TestDamage(t *testing.T) {
	longtest.Require(t, "runs four validators for a minute")
	t.Parallel() // the test mostly waits
	homes, keys, base := makeHomes(t)
	v := &victim{copied: t.TempDir(), member: &member{network: network{
		home: homes[3].Dir, key: keys[3], pg: loopback(base + 32), http: loopback(base + 33),
	}}}
	for i, h := range homes[:3] {
		name := fmt.Sprintf("node%d", i)
		v.others = append(v.others, runMember(t, h.Dir, base+10*i, keys[i], name))
	}
	c := config.Default()
	if err := c.Write(v.home); err != nil {
		t.Fatal(err)
	}
	err := os.CopyFS(filepath.Join(v.copied, "config"), os.DirFS(filepath.Join(v.home, "config")))
	if err != nil {
		t.Fatal(err)
	}
	waitHeight(t, v.others[0], 1)
	if err := v.try(t); err != nil {
		t.Fatal(err)
	}
	db := v.others[0].connect(t)
	run(t, db, "CREATE TABLE", "CREATE TABLE names (id bigint PRIMARY KEY, name text)")
	rows := 0
	insert := func(n int) {
		for range n {
			rows++
			run(t, db, "INSERT 0 1", "INSERT INTO names VALUES ($1, 'x')", rows)
		}
	}
	insert(20)
	for _, together := range corruptions {
		insert(5)
		// Half of the log must span several blocks, because a node that has lost only one recreates it by
		// itself.
		waitHeight(t, v.member, heightOf(v.others[0]))
		if err := v.stop(); err != nil {
			t.Fatal(err)
		}
		begin := time.Now()
		var files []string
		for _, i := range together { // while the node can still start
			v.ensureFile(t, i.file)
		}
		for _, i := range together {
			files = append(files, v.corrupt(t, &i))
		}
		v.recover(t, together, files)
		t.Logf("%5.1f s  %v", time.Since(begin).Seconds(), files)
	}
}

// victim is a validator whose files are damaged.
type victim struct {
	*member
	others []*member
	copied string // a copy of its original config directory
}

// ensureFile makes sure that a file matches the pattern. Stores write their sstables when they are
// reopened.
func (v *victim) ensureFile(t *testing.T, pattern string) {
	t.Helper()
	if len(v.files(t, pattern)) > 0 {
		return
	}
	if err := errors.Join(v.try(t), v.stop()); err != nil {
		t.Fatal(err)
	}
}

// corrupt damages the newest matching file and returns its name.
func (v *victim) corrupt(t *testing.T, i *corruption) string {
	t.Helper()
	files := v.files(t, i.file)
	if len(files) == 0 {
		t.Fatalf("%s: no such file", i.file)
	}
	var file string
	var b []byte
	for len(b) == 0 && len(files) > 0 { // a store may have started a new log just before it stopped
		file, files = files[len(files)-1], files[:len(files)-1]
		var err error
		if b, err = os.ReadFile(file); err != nil {
			t.Fatal(err)
		}
	}
	if err := os.WriteFile(file, i.how(b), 0o600); err != nil {
		t.Fatal(err)
	}
	return strings.TrimPrefix(file, v.home+"/")
}

// files returns the files that match a pattern, oldest first. Of a store's sstables and manifests
// it returns only the live ones, because a kill leaves partial or obsolete files that are never
// read again.
func (v *victim) files(t *testing.T, pattern string) []string {
	t.Helper()
	files, err := filepath.Glob(filepath.Join(v.home, pattern))
	if err != nil {
		t.Fatal(err)
	}
	slices.Sort(files)
	store, name := filepath.Split(filepath.Join(v.home, pattern))
	switch name {
	case "MANIFEST-*":
		desc, err := pebble.Peek(store, vfs.Default)
		if err != nil {
			t.Fatal(err)
		}
		return []string{desc.ManifestFilename}
	case "*.sst":
		db, err := pebble.Open(store, &pebble.Options{ReadOnly: true})
		if err != nil {
			t.Fatal(err)
		}
		levels, err := db.SSTables()
		if err := errors.Join(err, db.Close()); err != nil {
			t.Fatal(err)
		}
		own := map[string]bool{}
		for _, table := range slices.Concat(levels...) {
			own[filepath.Join(store, table.BackingSSTNum.String()+".sst")] = true
		}
		return slices.DeleteFunc(files, func(f string) bool { return !own[f] })
	}
	return files
}

// recover repeatedly starts the node and applies the remedy that it suggests, until the node runs.
func (v *victim) recover(t *testing.T, together []corruption, files []string) {
	t.Helper()
	var output []string
	for range len(together) + 2 {
		err := v.try(t)
		if err == nil {
			break
		}
		text := err.Error()
		output = append(output, text)
		wrong := ""
		for _, f := range maintenance.Examine(v.home) {
			if !f.OK {
				wrong += f.Detail
			}
		}
		followed := false
		for _, way := range []string{mend, join, again, back} {
			if strings.Contains(text, way) {
				if !strings.Contains(wrong, way) {
					t.Errorf("%v: weir start says %q, weir doctor %q", files, text, wrong)
				}
				output = append(output, v.follow(t, way, together))
				followed = true
				break
			}
		}
		if !followed {
			t.Fatalf("%v: no way back: %s", files, text)
		}
	}
	if heightOf(v.member) == 0 {
		t.Fatalf("%v: it does not run after %q", files, output)
	}
	for _, i := range together {
		named := slices.ContainsFunc(strings.Split(strings.Join(output, "\n"), "\n"),
			func(s string) bool {
				return strings.HasPrefix(s, i.part+": ") && strings.Contains(s, i.remedy) ||
					i.remedy == mend && strings.HasPrefix(s, "repaired "+i.part+": ") ||
					i.remedy == mend && strings.HasPrefix(s, i.part+": ") && strings.Contains(s, join)
			})
		if i.part != "" && !named {
			t.Errorf("%s is never told with %q: %q", i.part, i.remedy, output)
		}
	}
}

// follow applies a suggested remedy and returns its output.
func (v *victim) follow(t *testing.T, way string, together []corruption) string {
	t.Helper()
	var out strings.Builder
	switch way {
	case mend:
		err := maintenance.Repair(t.Context(), v.home, &out)
		if err != nil && strings.Contains(err.Error(), join) {
			return out.String() + err.Error() + v.follow(t, join, together)
		}
	case join:
		join := &consensus.Join{RPC: []string{v.others[0].rpc}}
		if _, err := maintenance.Rejoin(t.Context(), v.home, join); err != nil {
			t.Fatal(err)
		}
	default:
		for _, i := range together {
			from := v.copied
			if i.remedy == again {
				from = v.others[0].home
			}
			if i.remedy != way {
				continue
			}
			b, err := os.ReadFile(filepath.Join(from, i.part))
			if err == nil {
				err = os.WriteFile(filepath.Join(v.home, i.part), b, 0o600)
			}
			if err != nil {
				t.Fatal(err)
			}
		}
	}
	return out.String()
}

// try starts the node. It returns the reason why the node exited, or nil once it has caught up with
// the others. The node runs in a separate process, because CometBFT leaves connections open until
// the process exits.
func (v *victim) try(t *testing.T) error {
	t.Helper()
	cmd, output := v.command(), &bytes.Buffer{}
	cmd.Stderr = output
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	ended := make(chan struct{})
	go func() { _ = cmd.Wait(); close(ended) }()
	v.stop = func() error { _ = cmd.Process.Kill(); <-ended; return nil }
	t.Cleanup(func() { _ = v.stop() })
	want := statusOf(t, v.others[0])
	for end := time.Now().Add(2 * time.Minute); time.Now().Before(end); {
		select {
		case <-ended:
			return errors.New(output.String())
		case <-time.After(50 * time.Millisecond):
		}
		if h := heightOf(v.member); h >= want {
			if a, b := waitHeight(t, v.others[0], want), waitHeight(t, v.member, want); !bytes.Equal(a, b) {
				return fmt.Errorf("height %d: app hash %x, the others have %x", want, b, a)
			}
			return nil
		}
	}
	return fmt.Errorf("height %d does not come: it is at %d, the others at %d", want,
		heightOf(v.member), heightOf(v.others[0]))
}

// heightOf returns the height of a node, or 0 if it does not respond.
func heightOf(m *member) int64 {
	c, err := client.New("http://" + m.http)
	if err != nil {
		return 0
	}
	defer c.Close()
	st, err := c.Status(context.Background())
	if err != nil {
		return 0
	}
	return st.Height
}
