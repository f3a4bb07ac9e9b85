package verifytest

import (
	"bytes"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"sync"
	"testing"
	"testing/fstest"

	"weir/web/verify"
)

// Build writes verify.wasm.gz and wasm_exec.js into an existing directory. It takes minutes until
// Go's build cache has the packages for WebAssembly, and seconds afterwards.
func Build(dir string) error {
	module, err := exec.Command("go", "env", "GOMOD").Output()
	if err != nil {
		return fmt.Errorf("find the repository: %w", err)
	}
	script := filepath.Join(filepath.Dir(string(bytes.TrimSpace(module))), "client/verify/wasm/build")
	if out, err := exec.Command(script, dir).CombinedOutput(); err != nil {
		return fmt.Errorf("build the verifier: %w\n%s", err, out)
	}
	return nil
}

// fresh returns verify.Files with a verifier that is built once for each process.
var fresh = sync.OnceValues(func() (fs.FS, error) {
	dir, err := os.MkdirTemp("", "weir-verifier")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir)
	if err := os.CopyFS(dir, verify.Files); err != nil {
		return nil, err
	}
	if err := Build(dir); err != nil {
		return nil, err
	}
	entries, err := os.ReadDir(dir)
	if err != nil {
		return nil, err
	}
	files := fstest.MapFS{}
	for _, entry := range entries {
		data, err := os.ReadFile(filepath.Join(dir, entry.Name()))
		if err != nil {
			return nil, err
		}
		files[entry.Name()] = &fstest.MapFile{Data: data}
	}
	return files, nil
})

// UseFresh makes verify.Page, and the nodes that the test starts afterwards in its process, use a
// verifier built from the source. It replaces verify.Files, so the test must not be parallel.
func UseFresh(t *testing.T) {
	t.Helper()
	files, err := fresh()
	if err != nil {
		t.Fatal(err)
	}
	embedded := verify.Files
	verify.Files = files
	t.Cleanup(func() { verify.Files = embedded })
}
