package programs

import (
	"path/filepath"
	"testing"

	"weir/internal/longtest"
)

// TestDbtWeir runs the tests of the adapter in dbt-weir, and a few of dbt's tests for adapters.
// scripts/dbt-suite runs all of those.
func TestDbtWeir(t *testing.T) {
	python := filepath.Join(installed(t, "dbt"), "bin", "python")
	const suite = "suite/test_adapter.py::"
	tests := []string{"tests/test_materializations.py"}
	if longtest.All() {
		tests = append(tests, suite+"TestGenericTests", suite+"Testincremental")
	}
	tests = append(tests, "tests/test_proposals.py") // last, because it admits a second organisation
	d := startDev(t)
	command := []string{
		"WEIR_BINARY=" + d.binary, "WEIR_DEV_NODE=" + d.httpURL,
		"WEIR_DEV_HOME=" + filepath.Join(d.home, "dev"),
		python, "-m", "pytest", "-q", "--basetemp", t.TempDir(),
	}
	d.run(t, "../../dbt-weir", "env", append(command, tests...)...)
}
