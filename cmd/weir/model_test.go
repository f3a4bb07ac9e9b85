package main

import (
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestModelImportAndShow(t *testing.T) {
	dir := t.TempDir()
	source, out := filepath.Join(dir, "stump.txt"), filepath.Join(dir, "stump.model")
	stump := "tree\nversion=v4\nnum_tree_per_iteration=1\nmax_feature_idx=0\n" +
		"objective=binary sigmoid:1\nfeature_names=amount\n\nTree=0\nnum_leaves=1\nleaf_value=0.5\n\n" +
		"end of trees\n"
	write := func(text string) {
		if err := os.WriteFile(source, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	expect := func(status int, want string, args ...string) []byte {
		t.Helper()
		var b bytes.Buffer
		got := run(t.Context(), append([]string{"model", "--home", dir}, args...), nil, &b, &b, parts())
		if got != status || !strings.Contains(b.String(), want) {
			t.Fatalf("%v: exit status %d, want %d and %q\n%s", args, got, status, want, &b)
		}
		return b.Bytes()
	}

	write(strings.Replace(stump, "binary sigmoid:1", "novel", 1))
	expect(exitFailed, `unsupported objective "novel"`, "import", source, "-o", out)
	expect(exitFailed, "stump.model", "show", out) // a failed import writes nothing

	write(stump)
	expect(exitUsage, "-o", "import", source)
	expect(exitUsage, "another name", "import", source, "-o", source)
	expect(exitDone, `"amount" float8`, "import", source, "-o", out)
	written, err := os.ReadFile(out)
	if err != nil {
		t.Fatal(err)
	}
	version := fmt.Sprintf("%x", sha256.Sum256(written))
	var info modelInfo
	err = json.Unmarshal(expect(exitDone, version, "show", out, "--output", "json"), &info)
	if err != nil || info.Format != "Weir" || info.Task != "binary" || info.Trees != 1 {
		t.Errorf("show printed %+v, %v", info, err)
	}
}
