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

	"weir/app/auth"
	"weir/client/verdict"
	"weir/node/nodetest"
	"weir/protocol"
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
	check := func(status int, want, examples string, flags ...string) {
		t.Helper()
		path := filepath.Join(dir, "examples.csv")
		if err := os.WriteFile(path, []byte(examples), 0o600); err != nil {
			t.Fatal(err)
		}
		expect(status, want, append(flags, "import", source, "-o", out, "--examples", path)...)
	}
	check(exitFailed, "in 1 of 2 examples", "amount,prediction\n1,0.622459\n2,1\n")
	check(exitFailed, `no column has the input "amount"`, "prediction\n0.622459\n")
	check(exitFailed, "there are no examples", "amount,prediction\n")
	expect(exitFailed, "stump.model", "show", out)
	check(exitDone, "agrees with all 2", ",0,p0,p1\n0,5,0.377541,0.622459\n1,,0.377541,0.622459\n")
	check(exitDone, `second class, "yes"`, "prediction;Amount\n0,622459;1\n", "--classes=no,yes")
	check(exitUsage, "exclude each other", "amount,prediction\n1,0.622459\n", "--unchecked=true")
	expect(exitUsage, "--unchecked", "import", source, "-o", out)
	expect(exitDone, "not checked", "import", source, "-o", out, "--unchecked")
	expect(exitDone, `"amount" float8`, "import", out, "-o", filepath.Join(dir, "copy.model"))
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

func TestModelCommandsOnANetwork(t *testing.T) {
	n := nodetest.Start(t, func(g *auth.Genesis) { g.ProtocolVersion = protocol.Newest })
	dir := t.TempDir()
	in := func(name string) string { return filepath.Join(dir, name) }
	expect := func(status int, want string, args ...string) {
		t.Helper()
		var b bytes.Buffer
		with := parts()
		with.verify = verdict.Verify
		got := run(t.Context(), append([]string{"--home", dir}, args...), nil, &b, &b, with)
		if got != status || !strings.Contains(b.String(), want) {
			t.Fatalf("%v: exit status %d, want %d and %q\n%s", args, got, status, want, &b)
		}
	}
	web, session := "--node="+n.URL(), "--node=postgres://"+n.PG
	expect(exitDone, "CREATE MODEL", "sql", session, "-c", `
		CREATE MODEL up WITH (kind = linear, label = y) AS SELECT g, g AS y FROM generate_series(1, 3) g;
		CREATE MODEL down WITH (kind = linear, label = y) AS SELECT g, -g y FROM generate_series(1, 3) g;
		CREATE MODEL broken WITH (kind = logistic, label = y) AS SELECT 1 AS x, true AS y`)
	expect(exitFailed, "two classes", "model", "wait", web, "broken")
	expect(exitFailed, "does not exist", "model", "wait", web, `"it's"`)
	expect(exitUsage, "not a name", "model", "wait", web, "up; DROP MODEL up")
	for _, name := range []string{"up", "down"} {
		expect(exitDone, "version", "model", "wait", web, name)
		expect(exitDone, `"g" float8`, "model", "export", web, "public."+name, "-o", in(name))
	}

	create := []string{"model", "import", session, "--name", `"Copy"`}
	expect(exitDone, "regression", append(create, in("up"))...)
	expect(exitFailed, "already exists", append(create, in("down"))...)
	expect(exitDone, "regression", append(create, in("down"), "--replace")...)
	expect(exitDone, "imported", "model", "list", web)

	expect(exitDone, "bytes", "prove", web, `SELECT round(predict("Copy", 7))`, "-o", in("proof"))
	verify := []string{
		"verify", in("proof"), "--remember=false",
		"--trust", filepath.Join(n.Home, "config", "genesis.json"), "--model",
	}
	expect(exitDone, "-7", append(verify, in("down"))...)
	expect(exitFailed, "another model", append(verify, in("up"))...)
}

func TestExportKeepsTheTextLabelsOfAnOldModel(t *testing.T) {
	old := nodetest.Start(t, func(g *auth.Genesis) { g.ProtocolVersion = 4 })
	next := nodetest.Start(t, func(g *auth.Genesis) { g.ProtocolVersion = protocol.Newest })
	dir := t.TempDir()
	file, proof := filepath.Join(dir, "m.model"), filepath.Join(dir, "proof")
	expect := func(want string, args ...string) {
		t.Helper()
		var b bytes.Buffer
		with := parts()
		with.verify = verdict.Verify
		got := run(t.Context(), append([]string{"--home", dir}, args...), nil, &b, &b, with)
		if got != exitDone || !strings.Contains(b.String(), want) {
			t.Fatalf("%v: exit status %d, want %q\n%s", args, got, want, &b)
		}
	}
	for label, want := range map[string]string{"int": "double precision", "text": "text"} {
		expect("CREATE MODEL", "sql", "--node=postgres://"+old.PG, "-c", `CREATE OR REPLACE MODEL m
			WITH (kind = logistic, label = y) AS
			SELECT g, g::`+label+` AS y FROM generate_series(0, 2) g`)
		expect("version", "model", "wait", "--node="+old.URL(), "m")
		expect("multiclass", "model", "export", "--node="+old.URL(), "m", "-o", file)
		expect("bytes", "prove", "--node="+old.URL(), "SELECT predict(m, 1)", "-o", proof)
		expect("predict", "verify", proof, "--remember=false", "--model", file,
			"--trust", filepath.Join(old.Home, "config", "genesis.json"))

		session := "--node=postgres://" + next.PG
		expect("multiclass", "model", "import", session, file, "--name", "m_"+label)
		expect(want, "sql", session, "-c", "SELECT pg_typeof(predict(m_"+label+", 1))")
	}
}
