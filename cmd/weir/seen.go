package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"

	"weir/client/verdict"
	"weir/internal/atomicfile"
)

// FORMER PACKAGE seen remembers the newest header of each network that weir verify has seen on this
// machine, and tells when a later one contradicts it.
//
//	verified header ──► Recall ──► fine, noted if it is newer; or an error: two histories
//
// It must never spoil a verdict: trouble with its file is told and passed over.

// seenFile is where weir verify notes the newest header that it has seen of each network.
func seenFile() (string, error) {
	if dir := os.Getenv("XDG_STATE_HOME"); filepath.IsAbs(dir) {
		return filepath.Join(dir, "weir", "headers.json"), nil
	}
	if runtime.GOOS == "windows" {
		dir, err := os.UserCacheDir() // %LocalAppData%, which has such files too
		return filepath.Join(dir, "weir", "headers.json"), err
	}
	home, err := os.UserHomeDir()
	return filepath.Join(home, ".local", "state", "weir", "headers.json"), err
}

// recall compares a header with the newest one of its network that was seen, and notes it if it is
// newer. Whoever has bought old keys can make a whole second history, but not one that has this
// header.
//
// An error says that they contradict each other. Trouble with the file is told and passed over:
// what was verified is no less true.
func recall(now verdict.Header, tell func(error)) error {
	path, err := seenFile()
	if err != nil {
		tell(err)
		return nil
	}
	var seen []verdict.Header
	b, err := os.ReadFile(path)
	if err == nil {
		err = json.Unmarshal(b, &seen)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		tell(fmt.Errorf("%s: %w", path, err))
		return nil
	}
	at := -1
	for i := range seen {
		if seen[i].ChainID == now.ChainID && bytes.Equal(seen[i].Genesis, now.Genesis) {
			at = i
		}
	}
	if at >= 0 {
		if old := &seen[at]; contradicts(old, &now) {
			return fmt.Errorf("it contradicts header %d:%X, which you have verified before: one of the two "+
				"histories is forged. Compare this header with an organisation that you know. If it is "+
				"the older one that is wrong, remove it from %s", old.Height, []byte(old.Hash), path)
		} else if now.Height <= old.Height {
			return nil
		}
		seen[at] = now
	} else {
		seen = append(seen, now)
	}
	if err := writeSeen(path, seen); err != nil {
		tell(err)
	}
	return nil
}

// contradicts reports whether no network has both headers: times ascend with heights.
func contradicts(a, b *verdict.Header) bool {
	if a.Height == b.Height {
		return !bytes.Equal(a.Hash, b.Hash)
	}
	return (a.Height < b.Height) != a.Time.Before(b.Time)
}

func writeSeen(path string, seen []verdict.Header) error {
	b, err := json.MarshalIndent(seen, "", "  ")
	if err != nil {
		return err
	}
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return err
	}
	return atomicfile.File(path, append(b, '\n'))
}
