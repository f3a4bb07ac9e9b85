package node_test

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"weir/ledger/snapshot"
	"weir/node/backup"
	"weir/protocol"
)

// archived is a network, and the folder of its archive.
type archived struct {
	*network
	t   *testing.T
	dir string
}

func newArchived(t *testing.T) *archived {
	n := makeNetworkOf(t, protocol.Newest, func(p *parameters) { p.CheckpointBlocks = 1 })
	n.history = 1000
	return &archived{n, t, filepath.Join(t.TempDir(), "archive")}
}

func (a *archived) check(err error) {
	a.t.Helper()
	if err != nil {
		a.t.Fatal(err)
	}
}

// take runs statements, and then backs up the stopped node.
func (a *archived) take(erased string, statements ...string) (*backup.Result, error) {
	if len(statements) > 0 {
		a.start(a.t)
		execAll(a.t, a.connect(a.t), statements...)
		a.check(a.stop())
	}
	return backup.Take(a.t.Context(), backup.Options{
		Home: a.home, To: a.dir, Window: a.history, Blocks: true, Erased: erased,
	})
}

// audit runs both parts of an audit, and returns their faults.
func (a *archived) audit() (faults string) {
	var executed, all int64
	for part := 1; part <= 2; part++ {
		r, err := backup.Audit(a.t.Context(), backup.AuditOptions{Archive: a.dir, Part: part, Parts: 2})
		if err != nil {
			return err.Error()
		}
		for _, one := range r.Ranges {
			if executed, all = executed+one.Blocks, r.To-r.From; one.Fault != nil {
				faults += fmt.Sprintln(one.Fault)
			}
		}
	}
	if faults == "" && (executed != all || all == 0) {
		a.t.Errorf("the parts executed %d of %d blocks", executed, all)
	}
	return faults
}

func (a *archived) read(name string) []byte {
	b, err := os.ReadFile(filepath.Join(a.dir, name))
	a.check(err)
	return b
}

// find returns the files below a folder of the archive that contain a text.
func (a *archived) find(below, text string) (names []string) {
	a.check(fs.WalkDir(os.DirFS(a.dir), below, func(name string, f fs.DirEntry, err error) error {
		if err == nil && !f.IsDir() && bytes.Contains(a.read(name), []byte(text)) {
			names = append(names, name)
		}
		return err
	}))
	return names
}

const archiveFiller = "INSERT INTO s VALUES ('eve')"

func TestArchiveAuditNamesFaults(t *testing.T) {
	a, other := newArchived(t), newArchived(t)
	first, err := a.take("", "CREATE STREAM s (who text)", "INSERT INTO s VALUES ('lovelace')",
		"CREATE MATERIALIZED VIEW v AS SELECT count(DISTINCT length(who)) FROM s", archiveFiller)
	a.check(err)
	part := a.find("parts", "lovelace")[0]
	second, err := a.take("", archiveFiller, archiveFiller, archiveFiller)
	a.check(err)
	foreign, err := other.take("", "CREATE STREAM s (who text)", archiveFiller)
	if a.check(err); a.audit() != "" {
		t.Fatal(a.audit())
	}
	const blocks = "blocks/1.blocks"
	changed := func(name string) []byte {
		return bytes.ReplaceAll(a.read(name), []byte("lovelace"), []byte("loveless"))
	}
	state, later := fmt.Sprint("state of height ", first.Height), first.Archive.To+1
	forged, err := snapshot.Decode(a.read(fmt.Sprint(second.Height, ".manifest")))
	a.check(err)
	forged.Height = first.Height
	for _, c := range []struct {
		name    string
		content []byte // nil removes the file
		want    string
	}{
		{blocks, changed(blocks), "do not match its header"},
		{blocks, a.read(blocks)[:100], "the file ends before it"},
		{blocks, other.read(blocks), "have not signed it"},
		{fmt.Sprint("blocks/", later, ".blocks"), nil, fmt.Sprint("block of height ", later)},
		{part, changed(part), filepath.Base(part)},
		{fmt.Sprint(first.Height, ".manifest"), nil, state},
		{fmt.Sprint(first.Height, ".manifest"), forged.Encode(), "but the validators signed"},
		{
			fmt.Sprint(second.Height, ".validators"),
			other.read(fmt.Sprint(foreign.Height, ".validators")), "do not start at the genesis",
		},
		{"genesis.json", append(a.read("genesis.json"), ' '), "execution of height"},
		{"archive.json", []byte("{}"), "is damaged"},
	} {
		path, original := filepath.Join(a.dir, c.name), a.read(c.name)
		if a.check(os.Remove(path)); c.content != nil {
			a.check(os.WriteFile(path, c.content, 0o600))
		}
		if got := a.audit(); !strings.Contains(got, c.want) {
			t.Errorf("%s: %q, want %q", c.name, got, c.want)
		}
		a.check(os.WriteFile(path, original, 0o600))
	}
	o := backup.AuditOptions{Archive: other.dir, Genesis: a.read("genesis.json")}
	if _, err := backup.Audit(t.Context(), o); !strings.Contains(fmt.Sprint(err), "another network") {
		t.Errorf("an archive that is forged entirely: %v", err)
	}
}

func TestArchiveKeepsErasedRowsOnlyOnRequest(t *testing.T) {
	a := newArchived(t)
	_, err := a.take("", "CREATE STREAM s (who text)", "INSERT INTO s VALUES ('lovelace')",
		"CREATE TABLE t (who text PRIMARY KEY) WITH (history = true)",
		"CREATE MATERIALIZED VIEW v AS SELECT count(DISTINCT who) FROM t",
		"INSERT INTO t VALUES ('lovelace')", archiveFiller)
	a.check(err)
	_, err = a.take("", "ERASE FROM s WHERE weir_offset = 0", "ERASE FROM t WHERE who = 'lovelace'",
		archiveFiller, archiveFiller, archiveFiller)
	if !errors.Is(err, backup.ErrErased) {
		t.Fatal(err)
	}
	res, err := a.take(backup.KeepErased)
	if a.check(err); len(res.Archive.Erasures) != 2 || a.audit() != "" {
		t.Fatal(res.Archive, a.audit())
	}
	if a.find("blocks", "lovelace") == nil || a.find("parts", "lovelace") == nil {
		t.Fatal("the search does not find the rows")
	}
	_, err = a.take(backup.DropErased)
	a.check(err)
	res, err = a.take("", archiveFiller, archiveFiller)
	if a.check(err); res.Archive.Erasures != nil || a.find(".", "lovelace") != nil || a.audit() != "" {
		t.Fatal(res.Archive, a.find(".", "lovelace"), a.audit())
	}
}
