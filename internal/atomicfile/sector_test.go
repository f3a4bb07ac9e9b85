package atomicfile

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestOnlyATextWithinOneSectorIsWrittenInPlace(t *testing.T) {
	path := filepath.Join(t.TempDir(), "f")
	var before os.FileInfo
	for _, c := range []struct {
		size    int
		inPlace bool
	}{{9, false}, {sectorSize, true}, {1, true}, {sectorSize + 1, false}, {1, false}} {
		text := strings.Repeat("x", c.size)
		if err := WriteSector(path, []byte(text)); err != nil {
			t.Fatal(err)
		}
		got, err := ReadSector(path)
		after, _ := os.Stat(path)
		if err != nil || strings.TrimSpace(string(got)) != text {
			t.Errorf("%d bytes are read as %q, %v", c.size, got, err)
		}
		if same := before != nil && os.SameFile(before, after); same != c.inPlace {
			t.Errorf("%d bytes are written in place: %t", c.size, same)
		}
		before = after
	}
}
