package programs

import (
	"bufio"
	"io"
	"net/http"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

const allowedOrigin = "https://shop.example"

// httpNodes starts a full node with some rows and a light node over it. It returns their URLs and
// the genesis file.
func httpNodes(t *testing.T) (d *dev, urls map[string]string, genesis string) {
	t.Helper()
	d = startDev(t, "--origin", allowedOrigin)
	d.exec(t, "CREATE TYPE size AS ENUM ('small', 'large')")
	d.exec(t, "CREATE TABLE orders (id int PRIMARY KEY, note text, amount numeric(10,2), size size)")
	d.exec(t, `INSERT INTO orders VALUES (1, 'it''s \ $2 --', 316.08, 'large'), (2, '', 2.5, NULL)`)
	d.exec(t, "CREATE STREAM later (id int)") // its header proves the rows
	genesis = filepath.Join(d.home, "dev", "config", "genesis.json")
	cmd := exec.CommandContext(t.Context(), d.binary, "light", "--home", t.TempDir(), "--trust",
		genesis, "--node", d.httpURL, "--pg", "", "--http", "127.0.0.1:0", "--origin", allowedOrigin)
	out, err := cmd.StdoutPipe()
	if err == nil {
		err = cmd.Start()
	}
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = cmd.Wait() }) // the test's context has killed it
	light, err := bufio.NewReader(out).ReadString('\n')
	if err != nil {
		t.Fatalf("weir light printed no address: %v", err)
	}
	return d, map[string]string{"full": d.httpURL, "light": strings.TrimSpace(light)}, genesis
}

func TestHTTPFromPython(t *testing.T) {
	if exec.Command("python3", "-c", "import pyarrow").Run() != nil {
		t.Skip("pyarrow is not installed: run scripts/peers")
	}
	d, urls, genesis := httpNodes(t)
	for _, url := range urls {
		d.run(t, "testdata", "python3", "http_api.py", url, d.binary, genesis)
	}
	res, err := http.Post(d.httpURL+"/v1/query", "application/json", strings.NewReader(
		`{"sql": "SELECT relkind FROM pg_class WHERE relname = $1", "params": ["orders"]}`))
	if err != nil {
		t.Fatal(err)
	}
	defer res.Body.Close()
	if body, _ := io.ReadAll(res.Body); !strings.Contains(string(body), `"rows":[["r"]]`) {
		t.Errorf("a catalog query with a parameter: %s", body)
	}
}

// TestSchemathesis sends generated requests, valid and invalid, to both kinds of node, and checks
// the responses against the OpenAPI file that each serves.
func TestSchemathesis(t *testing.T) {
	program := filepath.Join(installed(t, "schemathesis"), "bin", "schemathesis")
	config, err := filepath.Abs("testdata/schemathesis.toml")
	if err != nil {
		t.Fatal(err)
	}
	d, urls, _ := httpNodes(t)
	for kind, url := range urls {
		skipped := "^(followBlocks|followChanges)$" // their responses never end
		if kind == "light" {
			skipped += "|^(getCosignatures|getHeaderLog|describeSignIn|signIn)$" +
				"|^(getHeaderChain|proveRanges|proveLink|getHeader|live|ready)$" +
				"|^(getDefinitions|getOutdated|plan|preview)$"
		}
		d.run(t, t.TempDir(), program, "--config-file", config, "--no-color", "run",
			url+"/v1/openapi.yaml", "--url", url, "--exclude-operation-id-regex", skipped)
	}
}
