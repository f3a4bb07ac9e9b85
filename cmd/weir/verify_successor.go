package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"weir/client/verdict"
	"weir/client/verify/comet"
	"weir/internal/atomicfile"
)

// checkSuccessor records that the user trusts a successor network. It refuses one that competes
// with a successor trusted before, or that abandons a header which weir verify has seen. As in
// checkSeenHeader, problems with the files are only passed to warn.
func checkSuccessor(g *comet.Genesis, warn func(error)) error {
	if g == nil || g.Predecessor == nil {
		return nil
	}
	old := g.Predecessor.Genesis
	if err := checkSuccessor(old, warn); err != nil {
		return err
	}
	headers, err := seenFile()
	if err != nil {
		warn(err)
		return nil
	}
	path := filepath.Join(filepath.Dir(headers), "successors", old.Hash.String())
	switch chosen, err := os.ReadFile(path); {
	case err == nil && strings.TrimSpace(string(chosen)) == g.Hash.String():
		return nil
	case err == nil:
		return fmt.Errorf("chain %s has two successors: you have trusted the one with genesis %.64s, "+
			"and this one has %s. Ask the organisations which is valid; to change your decision, "+
			"delete %s", old.ChainID, chosen, g.Hash, path)
	case !errors.Is(err, fs.ErrNotExist):
		warn(err)
	}
	var seen []verdict.Header
	if text, err := os.ReadFile(headers); err == nil && json.Unmarshal(text, &seen) == nil {
		for _, h := range seen {
			if !bytes.Equal(h.Genesis, old.Hash[:]) || len(h.Hash) != comet.HashSize {
				continue
			}
			if err := g.Predecessor.Includes(h.Height, comet.Hash(h.Hash)); err != nil {
				return fmt.Errorf("%w. You have verified the abandoned header; to accept its loss, remove "+
					"it from %s", err, headers)
			}
		}
	}
	if err = os.MkdirAll(filepath.Dir(path), 0o700); err == nil {
		err = atomicfile.Write(path, []byte(g.Hash.String()+"\n"))
	}
	if err != nil {
		warn(err)
	}
	return nil
}
