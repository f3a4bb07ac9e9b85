package node

import (
	"fmt"
	"log/slog"
	"os"
	"path/filepath"

	"weir/node/home"
	"weir/node/snapshotparts"
)

// TempFolder is where the process of a home's node should have its temporary files: Run makes the
// folder anew. CometBFT gathers the chunks of a snapshot where TMPDIR says, and a process that was
// killed leaves them there.
func TempFolder(dir string) string { return filepath.Join(home.Data(dir), "tmp") }

// renewTemp makes the folder. The caller holds the home.
func renewTemp(dir string) error {
	err := os.RemoveAll(TempFolder(dir))
	if err == nil {
		err = os.MkdirAll(TempFolder(dir), 0o700)
	}
	if err != nil {
		return fmt.Errorf("the folder of temporary files: %w", err)
	}
	return nil
}

// fetchedParts are those of a snapshot that a joining node has fetched.
func fetchedParts(dir string, log *slog.Logger) *snapshotparts.Parts {
	return snapshotparts.New(filepath.Join(home.Data(dir), "fetched"), log)
}
