package node_test

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"weir/client/sealed"
	"weir/node"
	"weir/node/backup"
	"weir/node/config"
)

func sure[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func wantIs(t *testing.T, err, want error) {
	if t.Helper(); !errors.Is(err, want) {
		t.Fatalf("got %v, want %v", err, want)
	}
}

func newIdentity(t *testing.T) string {
	file := filepath.Join(t.TempDir(), "backup.key")
	sure(sealed.NewIdentity(file, time.Now()))
	return file
}

func verifyBackup(t *testing.T, s backup.Source) error {
	f, err := backup.Fetch(t.Context(), s, t.TempDir())
	if err == nil {
		_, err = backup.Verify(t.Context(), backup.VerifyOptions{Backup: f, Scratch: t.TempDir()})
	}
	return err
}

// session runs the node for some statements.
func (a *archived) session(statements ...string) {
	a.start(a.t)
	execAll(a.t, a.connect(a.t), statements...)
	a.check(a.stop())
}

func TestEncryptedBackups(t *testing.T) {
	a, ctx := newArchived(t), t.Context()
	s := backup.Source{Location: a.dir, Identity: newIdentity(t)}
	o := backup.Options{Home: a.home, To: a.dir, Identity: s.Identity, Window: a.history, Keep: 2}
	a.session("CREATE STREAM s (who text)", "INSERT INTO s VALUES ('lovelace')", archiveFiller)
	first := sure(backup.Take(ctx, o))
	chunks := a.find("chunks", "")
	for _, name := range append(chunks, a.find("backups", "")...) {
		path, original := filepath.Join(a.dir, name), a.read(name)
		for _, content := range [][]byte{original[:len(original)-1], a.read("last-erasure.json")} {
			a.check(os.WriteFile(path, content, 0o600))
			wantIs(t, verifyBackup(t, s), backup.ErrDamaged)
		}
		a.check(os.WriteFile(path, original, 0o600))
	}
	a.check(os.Remove(filepath.Join(a.dir, chunks[0])))
	wantIs(t, verifyBackup(t, s), backup.ErrIncomplete)
	a.check(os.Truncate(filepath.Join(a.dir, chunks[1]), 300))
	if o.Repair = true; sure(backup.Take(ctx, o)).Repaired != 1 {
		t.Error("the chunk was not repaired")
	}
	wrong := o
	wrong.Identity = newIdentity(t)
	_, err := backup.Take(ctx, wrong)
	wantIs(t, err, backup.ErrWrongKey)
	wantIs(t, verifyBackup(t, backup.Source{Location: a.dir, Identity: wrong.Identity}),
		backup.ErrWrongKey)

	a.session(archiveFiller, archiveFiller)
	second, old := sure(backup.Take(ctx, o)), s
	if second.Deleted != 1 || second.PartsWritten == 0 || second.PartsWritten == second.Parts {
		t.Errorf("%+v", second)
	}
	old.Height = uint64(first.LastBlock)
	a.check(verifyBackup(t, old))
	before := len(a.find("chunks", ""))
	if sure(backup.Take(ctx, o)).PartsWritten != 0 || len(a.find("chunks", "")) >= before {
		t.Error("unchanged parts were written, or unused chunks remain")
	}
	wantIs(t, verifyBackup(t, old), backup.ErrNone)
	plain := archived{t: t, dir: sure(backup.Fetch(ctx, s, t.TempDir())).Dir}
	hash := strings.Split(plain.find("parts", "lovelace")[0], "-")[1]
	if a.find(".", "lovelace") != nil || strings.Contains(strings.Join(a.find(".", ""), ""), hash) {
		t.Error("the repository reveals a row or a hash")
	}
	a.check(os.Remove(filepath.Join(a.dir, "last-erasure.json")))
	wantIs(t, verifyBackup(t, s), backup.ErrIncomplete)
	s.AllowErased = true
	a.check(verifyBackup(t, s))
}

func TestBackupsAfterErasure(t *testing.T) {
	for name, erase := range map[string][]string{
		"stream": {"ERASE FROM s WHERE weir_offset = 0"},
		"table":  {"ERASE FROM t WHERE id = 1", "DROP TABLE t"},
	} {
		t.Run(name, func(t *testing.T) {
			a, ctx, key, plain := newArchived(t), t.Context(), newIdentity(t), t.TempDir()
			o := backup.Options{Home: a.home, To: a.dir, Identity: key, Window: a.history}
			a.session("CREATE STREAM s (who text)",
				"CREATE TABLE t (id int PRIMARY KEY, who text) WITH (history = true)",
				"INSERT INTO s VALUES ('secret stream'); INSERT INTO t VALUES (1, 'secret table')")
			old := sure(backup.Take(ctx, o)).Height
			take(t, a.network, plain)
			a.session(append(erase, archiveFiller, archiveFiller, archiveFiller)...)
			_, err := backup.Restore(ctx, backup.RestoreOptions{From: plain, Home: a.home, Replace: true})
			wantIs(t, err, backup.ErrPredatesErasure) // only the home knows so far

			sure(backup.Take(ctx, o))
			take(t, a.network, plain)
			for location, key := range map[string]string{plain: "", a.dir: key} {
				s := backup.Source{Location: location, Identity: key, Height: old}
				wantIs(t, verifyBackup(t, s), backup.ErrPredatesErasure)
				if s.AllowErased = true; sure(backup.Fetch(ctx, s, t.TempDir())).Warning == "" {
					t.Error("no warning")
				}
			}
			o.Erased = backup.DropErased
			deleted := sure(backup.Take(ctx, o)).Deleted
			f := sure(backup.Fetch(ctx, backup.Source{Location: a.dir, Identity: key}, t.TempDir()))
			if left := (&archived{t: t, dir: f.Dir}).find(".", "secret "+name); deleted != 1 || left != nil {
				t.Error(deleted, left)
			}
		})
	}
}

// TestScheduledBackup lets an erasure cause a backup, restores that, and backs up again at once.
func TestScheduledBackup(t *testing.T) {
	a, ctx := newArchived(t), t.Context()
	a.network = makeNetwork(t, func(*parameters) {}) // which takes checkpoints only for erasures
	s := backup.Source{Location: a.dir, Identity: newIdentity(t)}
	o := backup.Options{Home: a.home, To: a.dir, Identity: s.Identity, Erased: backup.DropErased}
	a.session("CREATE STREAM s (who text)", archiveFiller, archiveFiller)
	sure(backup.Take(ctx, o))
	a.check(verifyBackup(t, s))
	a.session("ERASE FROM s WHERE weir_offset = 0", archiveFiller, archiveFiller)
	a.adjust = func(o *node.Options) {
		o.Backup = config.DefaultBackup()
		o.Backup.To, o.Backup.Identity = s.Location, s.Identity
	}
	a.start(t)
	for end := time.Now().Add(time.Minute); sure(backup.List(ctx, s))[0].Height == 0; {
		if time.Sleep(20 * time.Millisecond); time.Now().After(end) {
			t.Fatal("the erasure has not replaced the backup")
		}
	}
	a.check(a.stop())
	f := sure(backup.Fetch(ctx, s, t.TempDir()))
	if o.Home = cloneHome(t, a.home); f.LastBlock == int64(f.Height) {
		t.Fatal("the test needs blocks after the checkpoint")
	}
	sure(f.Restore(ctx, backup.RestoreOptions{Home: o.Home}))
	sure(backup.Take(ctx, o))
	a.check(verifyBackup(t, s))
}
