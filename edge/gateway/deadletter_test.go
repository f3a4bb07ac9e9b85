package gateway

import (
	"bytes"
	"errors"
	"os"
	"testing"

	"weir/edge/record"
)

func TestDeadLetterBeforeALaterOneIsNotLost(t *testing.T) {
	dir := t.TempDir()
	for restart, nexts := range [][]int64{{15, 7, 15}, {7, 3, 15}} {
		f, err := openDeadLetterFile(dir, "s")
		if err != nil {
			t.Fatal(err)
		}
		for _, next := range nexts {
			_, failed := f.Add("t", "source", &record.Record{Next: next}, errors.New("bad"))
			err = errors.Join(err, failed)
		}
		lines, failed := os.ReadFile(f.path)
		if err := errors.Join(err, failed, f.Close()); err != nil {
			t.Fatal(err)
		}
		if got := bytes.Count(lines, []byte("\n")); got != 2+restart {
			t.Errorf("after %d restarts the file has:\n%s", restart, lines)
		}
	}
}

func TestDeadLetterAtAReusedOffsetIsNotLost(t *testing.T) {
	f, err := openDeadLetterFile(t.TempDir(), "s")
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	for i, body := range []string{"a", "b", "a"} {
		added, err := f.Add("t", "source", &record.Record{Body: []byte(body)}, errors.New("bad"))
		if err != nil || added != (i < 2) {
			t.Error(i, added, err)
		}
	}
}
