package programs

import (
	"path/filepath"
	"testing"
)

// TestActiveRecord runs migrations, rollbacks, models, transactions and a schema dump and load.
func TestActiveRecord(t *testing.T) {
	installed(t, "activerecord")
	expectSameOutput(t, func(d *dev) string {
		return d.output(t, filepath.Join("testdata", "activerecord"), "ruby", "tutorial.rb")
	})
}
