package programs

import (
	"path/filepath"
	"testing"
)

// TestDbtWeir runs the tests of the adapter in dbt-weir, and a few of dbt's tests for adapters.
// scripts/dbt-suite runs all of those.
func TestDbtWeir(t *testing.T) {
	python := filepath.Join(installed(t, "dbt"), "bin", "python")
	const suite = "suite/test_adapter.py::"
	startDev(t).run(t, "../../dbt-weir", python, "-m", "pytest", "-q", "--basetemp", t.TempDir(),
		"tests", suite+"TestGenericTests", suite+"Testincremental")
}
