package release

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"weir/internal/longtest"
)

// unreachableDB keeps the tests away from the public vulnerability database. Nothing can listen on
// port 0.
const unreachableDB = "http://127.0.0.1:0"

// auditFixture is a module of small programs, and a database with an invented vulnerability.
var auditFixture = map[string]string{
	"go.mod":        "module a.test\ngo 1.27\nrequire b.test v0.0.0\nreplace b.test => ./b\n",
	"b/go.mod":      "module b.test\n",
	"b/b.go":        "package b\n",
	"clean/main.go": "package main\nfunc main() {}\n",
	"other/main.go": "package main\nimport _ \"b.test\"\nfunc main() {}\n",
	"calls/main.go": "package main\nimport \"unicode/utf8\"\nfunc main() { utf8.Valid(nil) }\n",

	"db/index/db.json":      `{"modified": "2026-01-01T00:00:00Z"}`,
	"db/index/modules.json": `[{"path": "stdlib", "vulns": [{"id": "GO-0000-0001"}]}]`,
	"db/ID/GO-0000-0001.json": `{"id": "GO-0000-0001", "database_specific": {}, "affected": [{
		"package": {"name": "stdlib", "ecosystem": "Go"},
		"ranges": [{"type": "SEMVER", "events": [{"introduced": "0"}]}],
		"ecosystem_specific": {"imports": [{"path": "unicode/utf8", "symbols": ["Valid"]}]}}]}`,
}

// TestAudit runs scripts/audit with the real tools.
func TestAudit(t *testing.T) {
	longtest.RequireAll(t, "compiles govulncheck and go-licenses")
	if out, err := tool("tool", "-n", "govulncheck").CombinedOutput(); err != nil {
		t.Skipf("the module golang.org/x/vuln cannot be had here: %s", out)
	}
	watchSources(t)
	dir := t.TempDir()
	for name, text := range auditFixture {
		do(t, "mkdir", "-p", filepath.Dir(filepath.Join(dir, name)))
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	do(t, "cp", top+"/LICENSE", dir)
	script, err := filepath.Abs(top + "/scripts/audit")
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		program, db, want string
		status            int
	}{
		{"./clean", "file://" + dir + "/db", "no known vulnerability", 0},
		{"./calls", "file://" + dir + "/db", "GO-0000-0001", 1},
		{"./calls", "file://" + t.TempDir(), "NOT CHECKED", 75},
		{"./other", unreachableDB, "license for library 'b.test'", 1},
	} {
		cmd := exec.Command(script, "linux/amd64", c.program)
		cmd.Dir, cmd.Env = dir, append(os.Environ(), "WEIR_VULNDB="+c.db)
		out, err := cmd.CombinedOutput()
		if cmd.ProcessState.ExitCode() != c.status || !strings.Contains(string(out), c.want) {
			t.Errorf("%+v: %v\n%s", c, err, out)
		}
	}
}
