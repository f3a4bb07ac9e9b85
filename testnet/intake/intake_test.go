package intake

import (
	"bytes"
	"encoding/csv"
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"weir/internal/longtest"
)

func asCSV(t *testing.T, rows []Row) []byte {
	var text bytes.Buffer
	all := [][]string{Columns}
	for _, r := range rows {
		all = append(all, r[:])
	}
	must(t, csv.NewWriter(&text).WriteAll(all))
	return text.Bytes()
}

func asJSON(t *testing.T, rows []Row) []byte {
	var text bytes.Buffer
	for _, r := range rows {
		object := map[string]any{}
		for i, v := range r {
			switch {
			case v == "":
				object[Columns[i]] = nil
			case i >= id && i <= ratio:
				object[Columns[i]] = json.Number(v)
			default:
				object[Columns[i]] = v
			}
		}
		must(t, json.NewEncoder(&text).Encode(object))
	}
	return text.Bytes()
}

// prepare makes the program's directory its home, and reports whether that was not done yet.
func prepare(t *testing.T, in Input) bool {
	keys := filepath.Join(in.Dir, "keys")
	if _, err := os.Stat(keys); err == nil {
		return false
	}
	must(t, os.CopyFS(keys, os.DirFS(filepath.Join(in.Home, "keys"))))
	must(t, os.Chmod(filepath.Join(keys, "weir.json"), 0o600))
	return true
}

// grow writes a file line by line, as a logger does.
func grow(t *testing.T, path string, text []byte) {
	file, err := os.Create(path)
	must(t, err)
	var writer sync.WaitGroup
	t.Cleanup(writer.Wait)
	writer.Go(func() {
		defer file.Close()
		for line := range bytes.Lines(text) {
			if _, err := file.Write(line); err != nil {
				t.Error(err)
			}
			time.Sleep(15 * time.Millisecond)
		}
	})
}

func TestIntake(t *testing.T) {
	longtest.Require(t, "builds weir")
	binary := filepath.Join(t.TempDir(), "weir")
	build := exec.Command("go", "build", "-o", binary, "weir/cmd/weir")
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	weir := func(in Input, args ...string) *exec.Cmd {
		cmd := exec.Command(binary, append(args, "--bad=aside", "--node", in.URL, "--home", in.Dir)...)
		cmd.Dir = in.Dir
		return cmd
	}
	for file, encode := range map[string]func(*testing.T, []Row) []byte{
		"rows.csv": asCSV, "rows.ndjson": asJSON,
	} {
		t.Run("load "+file, func(t *testing.T) {
			Check(t, binary, Way{
				Command: func(t *testing.T, in Input) *exec.Cmd {
					if prepare(t, in) {
						must(t, os.WriteFile(filepath.Join(in.Dir, file), encode(t, in.Rows), 0o600))
					}
					return weir(in, "load", in.Relation, file, "--batch=3", "--in-flight=2")
				},
				Finished: `(?s)(committed by block|already loaded).*ended: (<nil>|exit status 1)`,
			})
		})
	}
	t.Run("gateway", func(t *testing.T) {
		Check(t, binary, Way{
			Command: func(t *testing.T, in Input) *exec.Cmd {
				if prepare(t, in) {
					grow(t, filepath.Join(in.Dir, "rows.log"), asJSON(t, in.Rows))
				}
				return weir(in, "edge", "run", "file:rows.log", "--frame=json", "--to", in.Relation)
			},
			Finished: `(?s)records that did not fit are in.*ended: exit status 1`,
			Follows:  true,
		})
	})
}
