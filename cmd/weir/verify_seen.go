package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"runtime"

	"weir/client/verdict"
	"weir/internal/atomicfile"
)

// seenFile returns the path of the file in which weir verify records the newest header that it has
// seen of each network.
func seenFile() (string, error) {
	if dir := os.Getenv("XDG_STATE_HOME"); filepath.IsAbs(dir) {
		return filepath.Join(dir, "weir", "headers.json"), nil
	}
	if runtime.GOOS == "windows" {
		dir, err := os.UserCacheDir() // %LocalAppData%, which also holds state
		return filepath.Join(dir, "weir", "headers.json"), err
	}
	home, err := os.UserHomeDir()
	return filepath.Join(home, ".local", "state", "weir", "headers.json"), err
}

// checkSeenHeader compares a verified header with the newest one seen of the same network, and
// records it if it is newer. This detects long-range attacks: an attacker with old keys can forge
// an entire history, but not one that contains the recorded header.
//
// It returns an error only if the headers conflict. Problems with the file are passed to warn and
// otherwise ignored, since they do not invalidate the proof.
func checkSeenHeader(now verdict.Header, warn func(error)) error {
	path, err := seenFile()
	if err != nil {
		warn(err)
		return nil
	}
	var seen []verdict.Header
	b, err := os.ReadFile(path)
	if err == nil {
		err = json.Unmarshal(b, &seen)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		warn(fmt.Errorf("%s: %w", path, err))
		return nil
	}
	at := -1
	for i := range seen {
		if sameNetwork(&seen[i], &now) {
			at = i
		}
	}
	if at >= 0 {
		if old := &seen[at]; contradicts(old, &now) {
			return fmt.Errorf("it contradicts header %d:%X, which you have verified before: one of the "+
				"two histories is forged. Compare this header with an organisation that you know. If the "+
				"earlier header is the wrong one, remove it from %s", old.Height, []byte(old.Hash), path)
		} else if now.Height <= old.Height {
			return nil
		}
		seen[at] = now
	} else {
		seen = append(seen, now)
	}
	if err := writeSeen(path, seen); err != nil {
		warn(err)
	}
	return nil
}

// foundedID matches the chain ids that weir found derives from the contents of a genesis file.
var foundedID = regexp.MustCompile(`-[0-9a-f]{32}$`)

// sameNetwork uses the genesis hash only for chain ids that networks share, such as weir-dev. Under
// a trusted header, a file can claim any genesis hash.
func sameNetwork(a, b *verdict.Header) bool {
	return a.ChainID == b.ChainID &&
		(foundedID.MatchString(a.ChainID) || bytes.Equal(a.Genesis, b.Genesis))
}

// contradicts reports whether two headers cannot belong to the same chain, given that block times
// increase with height.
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
	return atomicfile.Write(path, append(b, '\n'))
}
