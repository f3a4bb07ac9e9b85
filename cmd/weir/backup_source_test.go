package main

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"weir/node/backup"
)

func TestBackupIdentityAppliesToEverySpellingOfItsLocation(t *testing.T) {
	home := t.TempDir()
	t.Chdir(home)
	settings := []byte("[backup]\nto = \"b\"\nidentity = \"backup.key\"\n")
	err := errors.Join(os.Mkdir("config", 0o700), os.Mkdir("b", 0o700), os.Symlink("b", "link"),
		os.WriteFile("config/weir.toml", settings, 0o600), os.Mkdir("b2", 0o700),
		os.WriteFile("b/1.manifest", nil, 0o600), os.WriteFile("b2/1.manifest", nil, 0o600))
	if err != nil {
		t.Fatal(err)
	}
	b := filepath.Join(home, "b")
	for location, want := range map[string]bool{
		b: true, b + "/": true, "./b": true, "link": true, "file://" + b: true, b + "2": false,
		b + "3": true,
	} {
		var identity string
		err := backupDefaults(&shell{home: home}, &location, &identity)
		if err != nil || (identity != "") != want {
			t.Errorf("%s: identity %q, %v", location, identity, err)
		}
	}
	for _, c := range []struct {
		o                          backup.Options
		chosen, encrypted, refused bool
	}{
		{o: backup.Options{To: "new"}, encrypted: true},
		{o: backup.Options{To: "new", Blocks: true}, refused: true},
		{o: backup.Options{To: "b2"}, refused: true},
		{o: backup.Options{To: "b2"}, chosen: true},
	} {
		err := backupTarget(&shell{home: home}, &c.o, c.chosen)
		if (err != nil) != c.refused || (c.o.Identity != "") != c.encrypted {
			t.Errorf("%+v: %v", c, err)
		}
	}
}
