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
		f := newDeadLetterFile(dir, "s")
		var err error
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
	f := newDeadLetterFile(t.TempDir(), "s")
	defer f.Close()
	for i, body := range []string{"a", "b", "a"} {
		added, err := f.Add("t", "source", &record.Record{Body: []byte(body)}, errors.New("bad"))
		if err != nil || added != (i < 2) {
			t.Error(i, added, err)
		}
	}
}

func TestFullDeadLetterFileRefusesUntilItIsMoved(t *testing.T) {
	f := newDeadLetterFile(t.TempDir(), "s")
	defer f.Close()
	add := func(next int64) error {
		_, err := f.Add("t", "source", &record.Record{Next: next}, errors.New("bad"))
		return err
	}
	err := add(1)
	f.max = f.Size() + 1
	if err := errors.Join(err, add(2)); err != nil {
		t.Fatal(err)
	}
	if f.max = f.Size(); add(3) == nil || add(2) != nil {
		t.Fatal("a full file must refuse exactly the records that it lacks")
	}
	if err := errors.Join(os.Rename(f.path, f.path+".moved"), add(3)); err != nil {
		t.Fatal(err)
	}
	for path, want := range map[string]int{f.path: 1, f.path + ".moved": 2} {
		if lines, err := os.ReadFile(path); bytes.Count(lines, []byte("\n")) != want {
			t.Errorf("%s has %s: %v", path, lines, err)
		}
	}
}
