package main

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
)

func TestBackupIdentityAppliesToEverySpellingOfItsLocation(t *testing.T) {
	home := t.TempDir()
	t.Chdir(home)
	settings := []byte("[backup]\nto = \"b\"\nidentity = \"backup.key\"\n")
	err := errors.Join(os.Mkdir("config", 0o700), os.Mkdir("b", 0o700), os.Symlink("b", "link"),
		os.WriteFile("config/weir.toml", settings, 0o600))
	if err != nil {
		t.Fatal(err)
	}
	b := filepath.Join(home, "b")
	for location, want := range map[string]bool{
		b: true, b + "/": true, "./b": true, "link": true, "file://" + b: true, b + "2": false,
	} {
		var identity string
		err := backupDefaults(&shell{home: home}, &location, &identity)
		if err != nil || (identity != "") != want {
			t.Errorf("%s: identity %q, %v", location, identity, err)
		}
	}
}
