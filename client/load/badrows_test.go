package load

import (
	"os"
	"path/filepath"
	"testing"
)

// TestBadRowsFileIsNotOverwritten checks that a second load writes its bad rows to a new file,
// since the user may have edited the first.
func TestBadRowsFileIsNotOverwritten(t *testing.T) {
	dir := t.TempDir()
	for _, text := range []string{"first", "second", "third"} {
		b := &badFile{name: filepath.Join(dir, "export.csv")}
		if err := b.add(BadRow{Header: "v,cause", Text: text, Cause: errEmpty}); err != nil {
			t.Fatal(err)
		}
		if err := b.close(); err != nil {
			t.Fatal(err)
		}
	}
	for name, text := range map[string]string{
		"export.bad.csv": "first", "export.bad2.csv": "second", "export.bad3.csv": "third",
	} {
		got, err := os.ReadFile(filepath.Join(dir, name))
		if want := "v,cause\n" + text + "\n"; err != nil || string(got) != want {
			t.Errorf("%s has %q, not %q: %v", name, got, want, err)
		}
	}
}
