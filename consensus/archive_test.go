package consensus

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"
)

// checkArchive verifies the blocks of a stopped node whose validator set has changed.
func checkArchive(t *testing.T, home string, c *Changes) {
	t.Helper()
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	genesis, err := os.ReadFile(filepath.Join(home, "config", "genesis.json"))
	check(err)
	v, err := NewArchiveVerifier(genesis, c)
	check(err)
	s, err := OpenStores(home)
	check(err)
	defer s.Close()
	var previous *ArchivedBlock
	for h := s.Base(); h <= c.To; h++ {
		b, err := s.Block(h)
		check(err)
		record, err := s.ArchiveRecord(b)
		check(err)
		previous, err = v.Verify(record, h, previous)
		check(err)
		if want, err := s.Request(h); err == nil && want.String() != previous.Request.String() {
			t.Errorf("block %d: %v, want %v", h, previous.Request, want)
		}
		b.AppHash = bytes.Repeat([]byte{7}, 32)
		record, err = s.ArchiveRecord(b)
		check(err)
		if _, err := v.Verify(record, h, nil); err == nil {
			t.Errorf("block %d is accepted with another app hash", h)
		}
	}
	shortened := *c
	shortened.List = c.List[1:]
	if _, err := NewArchiveVerifier(genesis, &shortened); err == nil {
		t.Error("a change of the validator set can be left out")
	}
}
