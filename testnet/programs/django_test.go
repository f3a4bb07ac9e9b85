package programs

import (
	"path/filepath"
	"strings"
	"testing"
)

// TestDjango migrates the application of Django's tutorial forwards and backwards, uses its models
// and the admin site, and derives models from the catalogs.
func TestDjango(t *testing.T) {
	python := filepath.Join(installed(t, "django"), "bin", "python")
	tutorial, err := filepath.Abs("testdata/django/tutorial.py")
	if err != nil {
		t.Fatal(err)
	}
	expectSameOutput(t, func(d *dev) string {
		out := d.output(t, t.TempDir(), python, tutorial)
		if !strings.Contains(out, "No migrations to apply") {
			t.Errorf("the second run has found a difference:\n%s", out)
		}
		return out
	})
}
