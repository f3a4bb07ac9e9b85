package chaos

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"math/bits"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// Damage is what was done to one file of a stopped node.
type Damage struct {
	Class string `json:"class"` // such as weir.db/*.sst
	File  string `json:"file"`  // relative to the data directory
	How   string `json:"how"`
}

func (d Damage) String() string { return d.File + " " + d.How }

func (r *run) dataDir(node int) string { return filepath.Join(r.net.Nodes[node].Home, "data") }

// serialName matches the parts of a path that are numbers or hashes.
var serialName = regexp.MustCompile(`[0-9a-f-]{16,}|[0-9]+`)

// damageFile damages one file below dir. The chance of a class of files grows only with the
// logarithm of its size, so that the large tables do not crowd out the small manifests.
func damageFile(dir string, rng *rand.Rand) (d Damage, err error) {
	classes, sizes := map[string][]string{}, map[string]int64{}
	err = fs.WalkDir(os.DirFS(dir), ".", func(path string, e fs.DirEntry, err error) error {
		if err != nil || !e.Type().IsRegular() || strings.HasPrefix(path, "damaged/") {
			return err
		}
		info, err := e.Info()
		if class := serialName.ReplaceAllString(path, "*"); err == nil && info.Size() > 0 {
			classes[class], sizes[class] = append(classes[class], path), sizes[class]+info.Size()
		}
		return err
	})
	if err != nil || len(classes) == 0 {
		return d, errors.Join(err, fmt.Errorf("find a file to damage in %s", dir))
	}
	var lots []string
	for _, class := range slices.Sorted(maps.Keys(classes)) {
		n := bits.Len64(uint64(sizes[class]))
		lots = append(lots, slices.Repeat([]string{class}, n*n)...)
	}
	d.Class = lots[rng.IntN(len(lots))]
	d.File = classes[d.Class][rng.IntN(len(classes[d.Class]))]
	b, err := os.ReadFile(filepath.Join(dir, d.File))
	if err != nil {
		return d, err
	}
	const sector = 512
	switch at, size := rng.IntN(len(b)), len(b); rng.IntN(4) {
	case 0:
		b, d.How = b[:at], fmt.Sprintf("truncated to %d of %d bytes", at, size)
	case 1:
		at -= at % sector
		clear(b[at:min(at+sector, size)])
		d.How = fmt.Sprintf("with a zeroed sector at byte %d of %d", at, size)
	default:
		b[at] ^= 1 << rng.IntN(8)
		d.How = fmt.Sprintf("with a flipped bit at byte %d of %d", at, size)
	}
	// A new file, because a frozen copy may have a hard link to the old one.
	path := filepath.Join(dir, d.File)
	return d, errors.Join(os.Remove(path), os.WriteFile(path, b, 0o600))
}

// weir runs a command on the home of a node. Its error has the output.
func (r *run) weir(node int, args ...string) error {
	cmd := exec.Command(r.net.Executable(), append(args, "--home", r.net.Nodes[node].Home)...)
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("weir %s: %w: %s", args[0], err, bytes.TrimSpace(out))
	}
	return nil
}

// repair follows "Damaged files" in docs/operations/running.md for a stopped node, and returns the
// command that has helped. fetch is the command for data that the home no longer has.
func (r *run) repair(node int, fetch ...string) (string, error) {
	err := r.weir(node, "doctor", "--mend")
	if err != nil && strings.Contains(err.Error(), "weir "+fetch[0]) {
		return fetch[0], r.weir(node, fetch...)
	}
	if err != nil && strings.Contains(err.Error(), "WRONG") {
		err = nil // doctor also checks the machine; the next start shows whether the data is intact
	}
	return "mend", err
}

// signed returns the height, round and step in the signing state of a node, or nil if the file is
// unreadable. A validator never signs twice as long as they do not decrease.
func (r *run) signed(node int) []int64 {
	var state struct {
		Height      int64 `json:",string"`
		Round, Step int64
	}
	text, err := os.ReadFile(filepath.Join(r.dataDir(node), "priv_validator_state.json"))
	if err != nil || json.Unmarshal(text, &state) != nil {
		return nil
	}
	return []int64{state.Height, state.Round, state.Step}
}
