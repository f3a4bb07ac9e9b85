package verify_test

import (
	"bytes"
	"compress/gzip"
	"encoding/hex"
	"encoding/json"
	"errors"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"weir/client/verdict"
	"weir/client/verify/refusal"
	"weir/web/verify"
	"weir/web/verify/verifytest"
)

// The maximum sizes of the module in bytes, uncompressed and compressed.
const (
	maxProgram = 28_200_000
	maxPacked  = 6_000_000
)

func read(t *testing.T, name string) []byte {
	t.Helper()
	b, err := fs.ReadFile(verify.Files, name)
	if err != nil {
		t.Fatal(err)
	}
	return b
}

func TestSize(t *testing.T) {
	packed := read(t, "verify.wasm.gz")
	r, err := gzip.NewReader(bytes.NewReader(packed))
	if err != nil {
		t.Fatal(err)
	}
	n, err := io.Copy(io.Discard, r)
	if err != nil || n > maxProgram || len(packed) > maxPacked {
		t.Errorf("%d bytes, packed %d, %v", n, len(packed), err)
	}
	t.Logf("%d bytes, packed %d", n, len(packed))
}

const genesisFile = "testdata/genesis.json"

// withSQLText replaces the SQL text in the proof file about bills in Oslo with another of the same
// length. No signature covers the text.
func withSQLText(bills []byte, text string) []byte {
	return bytes.Replace(bills, []byte("SELECT * FROM bills WHERE city = 'Oslo'"), []byte(text), 1)
}

// proofFiles returns the recorded proof files of the first release, corrupted variants of them, and
// the specification's vectors, which belong to another network. Only the first one is valid.
func proofFiles(t *testing.T) (files [][]byte) {
	t.Helper()
	bills, err := os.ReadFile("../../node/testdata/v1/bills.weir")
	if err != nil {
		t.Fatal(err)
	}
	files = append(files, bills, bills[:len(bills)-1], []byte("no evidence"))
	for _, text := range []string{
		"SELECT * FROM bills WHERE city = 'Rome'", "SELECT * FROM bills WHERE 'Oslo' = city",
		"SELECT * FROM bills WHERE city = 'Oslo;", "SELECT * FROM bills WHERE FROM ORDER BY",
		"SELECT * FROM bills AS OF HEIGHT 999999", "SELECT count(*), max(nobody) FROM bills",
		"SELECT 1 FROM bills; DROP TABLE bills;;", "DELETE FROM bills WHERE city = 'Oslo'; ",
		"WITH b AS (TABLE bills) DELETE FROM b; ", "                                       ",
	} {
		files = append(files, withSQLText(bills, text))
	}
	for at := 40; at < len(bills); at += 150 {
		spoiled := bytes.Clone(bills)
		spoiled[at] ^= 1
		files = append(files, spoiled)
	}
	text, err := os.ReadFile("../../docs/spec/vectors/evidence.json")
	var vectors struct{ Evidence []struct{ File string } }
	if err := errors.Join(err, json.Unmarshal(text, &vectors)); err != nil {
		t.Fatal(err)
	}
	for _, v := range vectors.Evidence {
		b, err := hex.DecodeString(v.File)
		if err != nil {
			t.Fatal(err)
		}
		files = append(files, b)
	}
	return files
}

// answer is the JSON response of the module.
type answer struct {
	Verdict *verdict.Verdict
	Error   *struct{ Kind, Message string }
}

func TestProgram(t *testing.T) {
	if _, err := exec.LookPath("node"); err != nil {
		t.Skip("no node is installed")
	}
	files := proofFiles(t)
	// The embedded module may be older than the source, and refuse an invalid file for another reason.
	t.Run("embedded", func(t *testing.T) { compareWithSource(t, files[:2]) })
	t.Run("fresh", func(t *testing.T) {
		verifytest.UseFresh(t)
		compareWithSource(t, files)
	})
}

// compareWithSource checks that the module accepts the same proofs as the source, with the same
// answers, and refuses the others with the same codes.
func compareWithSource(t *testing.T, files [][]byte) {
	genesis, err := os.ReadFile(genesisFile)
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	for _, name := range []string{"verify.wasm.gz", "wasm_exec.js"} {
		if err := os.WriteFile(filepath.Join(dir, name), read(t, name), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	args := []string{"testdata/check.js", dir, genesisFile}
	for i, file := range files {
		name := filepath.Join(dir, string(rune('a'+i)))
		if err := os.WriteFile(name, file, 0o600); err != nil {
			t.Fatal(err)
		}
		args = append(args, name)
	}
	cmd := exec.Command("node", args...)
	cmd.Stderr = os.Stderr
	out, err := cmd.Output()
	if err != nil {
		t.Fatal(err)
	}
	lines, proven := bytes.Split(bytes.TrimSpace(out), []byte("\n")), 0
	if len(lines) != len(files) {
		t.Fatalf("%d answers to %d files", len(lines), len(files))
	}
	for i, line := range lines {
		var got answer
		if err := json.Unmarshal(line, &got); err != nil {
			t.Fatal(err)
		}
		want, err := verdict.Verify(files[i], verdict.Options{Genesis: genesis, Now: time.Now()})
		if err != nil {
			if got.Error == nil || got.Error.Kind != refusal.CodeOf(err).String() {
				t.Errorf("file %d: the program says %s; the sources %v", i, line, err)
			}
			continue
		}
		proven++
		if got.Verdict == nil || claim(t, got.Verdict) != claim(t, want) {
			t.Errorf("file %d: the program says\n%s\nthe sources\n%s", i, line, claim(t, want))
		}
	}
	if proven != 1 {
		t.Errorf("%d files are proven", proven)
	}
}

// claim is the part of a verdict that does not depend on wording.
func claim(t *testing.T, v *verdict.Verdict) string {
	t.Helper()
	text, err := json.Marshal([]any{v.SQL, v.Answer, v.Errors, v.Header, v.Signers, v.Validators})
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}
