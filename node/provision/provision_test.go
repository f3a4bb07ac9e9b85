package provision

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func must(t testing.TB, errs ...error) {
	t.Helper()
	if err := errors.Join(errs...); err != nil {
		t.Fatal(err)
	}
}

func archive(t testing.TB, entries ...tar.Header) []byte {
	var b bytes.Buffer
	w := tar.NewWriter(&b)
	for _, h := range entries {
		must(t, w.WriteHeader(&h))
		_, err := w.Write(make([]byte, h.Size))
		must(t, err)
	}
	must(t, w.Close())
	return b.Bytes()
}

var genesis = tar.Header{Name: "./config/genesis.json", Size: 2}

func TestUnpack(t *testing.T) {
	good := archive(t, genesis, tar.Header{Name: "data/state", Size: 600})
	var zipped bytes.Buffer
	w := gzip.NewWriter(&zipped)
	_, err := w.Write(good)
	must(t, err, w.Close())
	damaged := bytes.Clone(zipped.Bytes())
	damaged[len(damaged)-6]++
	for _, c := range []struct {
		in   []byte
		want string
	}{
		{good, ""},
		{zipped.Bytes(), ""},
		{damaged, "checksum"},
		{good[:1024], "truncated"},
		{good[:1600], "unexpected EOF"},
		{[]byte("text"), "not a complete tar"},
		{archive(t, tar.Header{Name: "alpha/config/genesis.json"}), "no config/genesis.json"},
		{archive(t, genesis, tar.Header{Name: "../x"}), "leaves the home"},
		{archive(t, genesis, tar.Header{Name: "x", Typeflag: tar.TypeSymlink}), "not a regular"},
	} {
		dir := t.TempDir()
		unpack := func() error { return Unpack(dir+"/home", bytes.NewReader(c.in), func(int64) {}) }
		err := unpack()
		left, _ := os.ReadDir(dir)
		if c.want == "" {
			if must(t, err); !Founded(dir+"/home") || unpack() == nil {
				t.Error("the home is missing, or was unpacked twice")
			}
		} else if err == nil || !strings.Contains(err.Error(), c.want) || len(left) > 0 {
			t.Errorf("want %q and no files, got %v and %v", c.want, err, left)
		}
	}
}

func FuzzUnpack(f *testing.F) {
	f.Add(archive(f, genesis))
	f.Fuzz(func(t *testing.T, in []byte) {
		dir := t.TempDir()
		err := Unpack(dir+"/home", bytes.NewReader(in), func(int64) {})
		if left, _ := os.ReadDir(dir); len(left) > 1 || (err == nil) != (len(left) == 1) {
			t.Errorf("%v, and %v remain", err, left)
		}
	})
}

func TestOverlay(t *testing.T) {
	file := filepath.Join(t.TempDir(), "weir.toml")
	must(t, os.WriteFile(file, []byte("a = false\n[s]\nb = ['x']\nc = 0\n"), 0o600))
	check := func(settings string, invalid error, want string) {
		t.Helper()
		err := Overlay(file, []byte(settings), func() error { return invalid })
		got, _ := os.ReadFile(file)
		if !errors.Is(err, invalid) || strings.Join(strings.Fields(string(got)), "") != want {
			t.Fatalf("after %q: %v\n%s", settings, err, got)
		}
	}
	for range 2 {
		check("\ufeffa = true\r\ns.b = []\r\nt.d = 1\r\n", nil, "a=true[s]b=[]c=0[t]d=1")
	}
	check("s.c = 9", errors.New("invalid"), "a=true[s]b=[]c=0[t]d=1")
	text, err := os.ReadFile(file)
	must(t, err, os.WriteFile(file, bytes.Replace(text, []byte("c = 0"), []byte("c = 5"), 1), 0o600))
	check("", nil, "a=false[s]b=['x']c=5")
}

func TestFiles(t *testing.T) {
	home, from := t.TempDir(), t.TempDir()
	must(t, os.MkdirAll(from+"/..data/keys", 0o755), os.WriteFile(from+"/..data/keys/k", nil, 0o644),
		os.Symlink("..data/keys", from+"/keys"), CopyFiles(home, from),
		os.Chmod(home+"/keys/k", 0o660), Protect(home))
	info, err := os.Lstat(home + "/keys/k")
	must(t, err, os.Mkdir(from+"/data", 0o700))
	if all, _ := os.ReadDir(home); len(all) != 1 || info.Mode() != 0o600 {
		t.Errorf("the home has %v, and the key has mode %v", all, info.Mode())
	}
	if CopyFiles(home, from) == nil {
		t.Error("the node's data was overwritten")
	}
}
