package main

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"weir/client/verdict"
)

// testHeader returns a header of the given network.
func testHeader(chain string, height int64, hash byte, second int64) verdict.Header {
	return verdict.Header{
		ChainID: chain, Genesis: []byte{1}, Height: height, Hash: bytes.Repeat([]byte{hash}, 32),
		Time: time.Unix(second, 0).UTC(),
	}
}

// The newest header of each network is recorded, and only headers that conflict with it are
// refused.
func TestCheckSeenHeader(t *testing.T) {
	dir := t.TempDir()
	t.Setenv("XDG_STATE_HOME", dir)
	trouble := func(err error) { t.Error(err) }
	for i, c := range []struct {
		header  verdict.Header
		refused bool
	}{
		{testHeader("a", 100, 1, 1000), false},
		{testHeader("a", 100, 1, 1000), false},
		{testHeader("a", 100, 2, 1000), true},  // a different header at the same height
		{testHeader("b", 100, 2, 1000), false}, // of another network
		{testHeader("a", 50, 3, 500), false},
		{testHeader("a", 50, 3, 1500), true}, // a lower height with a later time
		{testHeader("a", 200, 4, 900), true}, // a higher height with an earlier time
		{testHeader("a", 200, 4, 2000), false},
		{testHeader("a", 200, 5, 2000), true},
		{testHeader("a", 100, 9, 1000), false}, // only the newest is kept
	} {
		err := checkSeenHeader(c.header, trouble)
		if (err != nil) != c.refused {
			t.Errorf("header %d: %v", i, err)
		}
		if c.refused && !strings.Contains(err.Error(), "contradicts header") {
			t.Errorf("header %d: %v", i, err)
		}
	}
	path := filepath.Join(dir, "weir", "headers.json")
	if b, err := os.ReadFile(path); err != nil || bytes.Count(b, []byte("chain_id")) != 2 {
		t.Errorf("%s, %v", b, err)
	}
	if err := os.WriteFile(path, []byte("{"), 0o600); err != nil {
		t.Fatal(err)
	}
	told := 0
	if err := checkSeenHeader(testHeader("a", 1, 1, 1), func(error) { told++ }); err != nil ||
		told != 1 {
		t.Errorf("a damaged file: %v, told %d times", err, told)
	}
}

func TestFalseGenesisHashDoesNotHideAFork(t *testing.T) {
	t.Setenv("XDG_STATE_HOME", t.TempDir())
	warn := func(err error) { t.Error(err) }
	for id, refused := range map[string]bool{"weir-dev": false, "a-" + strings.Repeat("f", 32): true} {
		if err := checkSeenHeader(testHeader(id, 100, 1, 1000), warn); err != nil {
			t.Fatal(err)
		}
		fork := testHeader(id, 100, 2, 1000)
		fork.Genesis = []byte{2}
		if err := checkSeenHeader(fork, warn); (err != nil) != refused {
			t.Errorf("%s: %v", id, err)
		}
	}
}
