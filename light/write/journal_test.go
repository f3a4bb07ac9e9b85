package write

import (
	"os"
	"path/filepath"
	"testing"
)

func open(t *testing.T, dir string) *journal {
	t.Helper()
	j, err := openJournal(dir)
	if err != nil {
		t.Fatal(err)
	}
	return j
}

// TestJournal checks that entries and the writer name survive a crash that tears the last line, and
// that identical batches are found until they are marked as ended.
func TestJournal(t *testing.T) {
	dir := t.TempDir()
	j := open(t, dir)
	same := []batch{{Role: "r", Writer: j.writer, Relation: 7, First: 3, Rows: 1, Hash: []byte("h")}}
	for id := range uint64(3) {
		if err := j.add(&entry{ID: id, Until: 100, Batches: same}); err != nil {
			t.Fatal(err)
		}
	}
	j.close()
	name := filepath.Join(dir, "writes.json")
	b, err := os.ReadFile(name)
	if err == nil {
		err = os.WriteFile(name, b[:len(b)-5], 0o600)
	}
	if err != nil {
		t.Fatal(err)
	}
	again := open(t, dir)
	defer again.close()
	if again.writer != j.writer || len(again.byID(1)) != 1 || len(again.byID(2)) != 0 {
		t.Errorf("writer %s, want %s; %d entries", again.writer, j.writer, len(again.entries))
	}
	next := &entry{ID: 9, Batches: same}
	if found := again.overlapping(next); len(found) != 2 {
		t.Errorf("%d equal batches, want 2", len(found))
	}
	if found := again.overlapping(&entry{Batches: same, Database: "db-1"}); len(found) != 0 {
		t.Errorf("%d equal batches in another database", len(found))
	}
	again.markEnded(again.byID(0)[0])
	if found := again.overlapping(next); len(found) != 1 {
		t.Errorf("%d equal batches after one has ended, want 1", len(found))
	}
}

// TestJournalFullDisk checks that a transaction that could not be written is discarded, and that
// its partial line does not corrupt later entries.
func TestJournalFullDisk(t *testing.T) {
	dir := t.TempDir()
	j := open(t, dir)
	if _, err := j.file.WriteString(`{"id":1,`); err != nil {
		t.Fatal(err)
	}
	_ = j.file.Close()
	if err := j.add(&entry{ID: 1}); err == nil || len(j.byID(1)) != 0 {
		t.Errorf("it remembers %d transactions that are not on disk, %v", len(j.byID(1)), err)
	}
	if err := j.add(&entry{ID: 2}); err != nil {
		t.Fatal(err)
	}
	j.close()
	again := open(t, dir)
	defer again.close()
	if len(again.entries) != 1 || len(again.byID(2)) != 1 {
		t.Errorf("%d entries, want the second alone", len(again.entries))
	}
}

// TestJournalLimit checks that a rewrite retains journalEntries entries.
func TestJournalLimit(t *testing.T) {
	j := &journal{
		name: filepath.Join(t.TempDir(), "writes.json"), writer: "w",
	}
	for _, n := range []int{journalEntries, journalEntries + 1} {
		j.entries = make([]*entry, n)
		for i := range j.entries {
			j.entries[i] = &entry{ID: uint64(i)}
		}
		if err := j.rewrite(); err != nil {
			t.Fatal(err)
		}
		if got := len(j.entries); got != journalEntries || j.entries[got-1].ID != uint64(n-1) {
			t.Errorf("%d entries of %d, want the last %d", got, n, journalEntries)
		}
	}
	_ = j.file.Close()
}

func TestDamagedJournalIsNotOverwritten(t *testing.T) {
	const content = `{"writer":"w"}` + "\n?\n" + `{"id":2}` + "\n"
	name := filepath.Join(t.TempDir(), "writes.json")
	if err := os.WriteFile(name, []byte(content), 0o600); err != nil {
		t.Fatal(err)
	}
	_, err := openJournal(filepath.Dir(name))
	if b, _ := os.ReadFile(name); err == nil || string(b) != content {
		t.Errorf("%v, and the file has %q", err, b)
	}
}

func TestRejectedBatchStaysEndedAfterARestart(t *testing.T) {
	dir, same := t.TempDir(), []batch{{Rows: 1}}
	j, rejected := open(t, dir), &entry{ID: 1, Batches: same}
	err := j.add(rejected)
	if j.markEnded(rejected); err == nil {
		err = j.add(&entry{ID: 2, Batches: same})
	}
	j.close()
	j = open(t, dir)
	defer j.close()
	if err != nil || !j.hasEnded(j.byID(1)[0]) || j.hasEnded(j.byID(2)[0]) {
		t.Errorf("%+v, %v", j.byID(1)[0], err)
	}
}
