package project

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

func folderOf(t *testing.T, files map[string]string) string {
	dir := t.TempDir()
	for name, text := range files {
		name = filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(name), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

func TestFilesAreReadAsEditorsSaveThem(t *testing.T) {
	dir := folderOf(t, map[string]string{
		"a/tests/x.sql": "é\n", "a.sql": "\ufeffé\r\n", "B.SQL": "\xff\xfe\xe9\x00\r\x00\n\x00",
		"renames.sql": "\xfe\xff\x00\xe9\x00\r", "tests/t.sql": "é\n",
		".git/x.sql": "", "._a.sql": "\xff", "README.md": "",
	})
	files, err := Read(dir)
	want := []File{{"B.SQL", "é\n"}, {"a.sql", "é\n"}, {"a/tests/x.sql", "é\n"}, {RenamesFile, "é\n"}}
	if err != nil || !slices.Equal(files, want) {
		t.Errorf("Read: %q, %v", files, err)
	}
	files, err = ReadTests(dir)
	if err != nil || !slices.Equal(files, []File{{"tests/t.sql", "é\n"}}) {
		t.Errorf("ReadTests: %q, %v", files, err)
	}
}

func TestAnotherEncodingIsRefusedWithItsLine(t *testing.T) {
	_, err := Read(folderOf(t, map[string]string{"a.sql": "SELECT\r\n'caf\xe9';\r\n"}))
	if err == nil || !strings.Contains(err.Error(), "a.sql:2: ") {
		t.Fatal(err)
	}
}
