package programs

import (
	"path/filepath"
	"testing"

	"weir/internal/longtest"
)

// TestActiveRecord runs migrations, rollbacks, models, transactions and a schema dump and load.
func TestActiveRecord(t *testing.T) {
	longtest.RequireAll(t, "runs Ruby for a minute")
	installed(t, "activerecord")
	expectSameOutput(t, func(d *dev) string {
		return d.output(t, filepath.Join("testdata", "activerecord"), "ruby", "tutorial.rb")
	})
}
