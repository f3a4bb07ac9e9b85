package python

import (
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"weir/internal/longtest"
	"weir/testnet/liar"
)

// interpreter returns a Python with the packages that the tests need, or skips the test.
func interpreter(t *testing.T) string {
	t.Helper()
	const probe = "import sys, importlib.util as u; sys.exit(sys.version_info < (3, 15) or " +
		"not all(map(u.find_spec, ['pytest', 'pyarrow', 'pandas', 'polars'])))"
	for _, python := range []string{"/opt/weir-programs/python/bin/python", "python3"} {
		if exec.Command(python, "-c", probe).Run() == nil {
			return python
		}
	}
	t.Skip("Python 3.15 with pytest, PyArrow, pandas and Polars is missing: run scripts/peers")
	return ""
}

// watchSources stats the sources of the package and of weir, so that go test does not reuse a
// cached result after they have changed.
func watchSources(t *testing.T) {
	t.Helper()
	err := filepath.WalkDir("..", func(path string, d fs.DirEntry, err error) error {
		if err == nil && (d.Name() == ".git" || d.Name() == "node_modules") && d.IsDir() {
			return fs.SkipDir
		}
		switch filepath.Ext(path) {
		case ".go", ".py", ".toml", ".md", ".ipynb":
			_, err = os.Stat(path)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}

// sparkInterpreter returns the Python that has Spark and PyIceberg, or skips the test.
func sparkInterpreter(t *testing.T) string {
	t.Helper()
	longtest.RequireAll(t, "starts Spark")
	const python = "/opt/weir-programs/spark/bin/python"
	if _, err := os.Stat(python); err != nil {
		t.Skip("Spark and PyIceberg are missing: run scripts/peers")
	}
	return python
}

// weirBinary builds weir, unless WEIR_BINARY names one.
func weirBinary(t *testing.T) string {
	t.Helper()
	watchSources(t)
	binary := os.Getenv("WEIR_BINARY")
	if binary == "" {
		binary = filepath.Join(t.TempDir(), "weir")
		build := exec.Command("go", "build", "-ldflags=-s -w", "-o", binary, "weir/cmd/weir")
		if out, err := build.CombinedOutput(); err != nil {
			t.Fatalf("%v\n%s", err, out)
		}
	}
	return binary
}

// TestPytest runs python/tests against weir.
func TestPytest(t *testing.T) {
	python, binary := interpreter(t), weirBinary(t)
	t.Run("package", func(t *testing.T) { pytest(t, python, binary, "tests", "--ignore=tests/lake") })
	t.Run("lying node", func(t *testing.T) {
		askLiar(t, python, binary, liar.Query, liar.Current, liar.Lineage)
		liar.StartNewest(t).CheckProgram(t, liarClient(python, binary), liar.Query, liar.Agreed,
			liar.Approved, liar.Call)
		liar.StartAttesting(t).CheckProgram(t, liarClient(python, binary), liar.Query, liar.Current,
			liar.Subject, liar.Agreed, liar.Approved, liar.SelfContained)
		liar.StartSuccessor(t).CheckProgram(t, liarClient(python, binary), liar.Query, liar.Current)
	})
	t.Run("lake", func(t *testing.T) {
		python := sparkInterpreter(t)
		t.Run("tests", func(t *testing.T) { pytest(t, python, binary, "tests/lake") })
		t.Run("lying node", func(t *testing.T) { askLiar(t, python, binary, liar.Scan) })
	})
}

func askLiar(t *testing.T, python, binary string, kinds ...liar.Kind) {
	liar.Start(t).CheckProgram(t, liarClient(python, binary), kinds...)
}

func liarClient(python, binary string) *exec.Cmd {
	client := exec.Command(python, "tests/ask_liar.py")
	client.Env = append(os.Environ(), "WEIR_BINARY="+binary, "PYTHONPATH=src", "PYTHONWARNINGS=ignore")
	return client
}

func pytest(t *testing.T, python, binary string, args ...string) {
	t.Helper()
	args = append([]string{"-m", "pytest", "-q", "-rs"}, args...)
	if !longtest.Runs(t) {
		args = append(args, "-m", "not long")
	}
	cmd := exec.CommandContext(t.Context(), python, args...)
	cmd.Env = append(os.Environ(), "WEIR_BINARY="+binary)
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("pytest: %v\n%s", err, out)
	}
	t.Logf("%s", out)
}
