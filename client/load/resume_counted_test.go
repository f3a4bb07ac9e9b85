package load

import (
	"crypto/sha256"
	"fmt"
	"strings"
	"testing"

	"weir/app/tx"
	"weir/client"
	"weir/client/api"
	"weir/client/rows"
	"weir/protocol"
	"weir/stream/value"
)

// TestResumeCounted resumes loads of release 0.1, which stored no position. The file has the
// numbers from 1, and only its first chunk is validated in advance.
func TestResumeCounted(t *testing.T) {
	schema, err := rows.NewSchema(&api.Relation{
		Name: "r", Columns: []api.RelationColumn{{Name: "n", Type: "bigint"}},
	})
	if err != nil {
		t.Fatal(err)
	}
	for name, c := range map[string]struct {
		fileRows, laneRows, lastBatch int
		recognised                    bool
	}{
		"within the checked rows":     {20_000, 300, 100, true},
		"at their end":                {20_000, checkRows, 128, true},
		"beyond them":                 {20_000, 12_300, 100, true},
		"the whole file":              {20_000, 20_000, 100, true},
		"a shorter file":              {12_000, 12_300, 100, false},
		"the largest batch":           {20_000, 2 * client.MaxBatchRows, client.MaxBatchRows, true},
		"no such batch":               {20_000, client.MaxBatchRows + 1, client.MaxBatchRows + 1, false},
		"the rest of a large batch":   {5000, 5000, 1003, true},
		"an uneven batch":             {20_000, 2500, maxCounted, true},
		"an uneven batch that is big": {20_000, 2500, maxCounted + 1, false},
	} {
		t.Run(name, func(t *testing.T) {
			batch := schema.NewColumns(c.lastBatch)
			if _, err := openNumbers(t, schema, c.laneRows-c.lastBatch+1, c.laneRows, FileConfig{}).
				Fill(batch, c.lastBatch); err != nil {
				t.Fatal(err)
			}
			payload := tx.RowFormat(protocol.For(1)).Payload(batch, c.lastBatch)
			lane := &client.UntrackedLane{Rows: uint64(c.laneRows), Last: sha256.Sum256(payload)}
			f := openNumbers(t, schema, 1, c.fileRows,
				FileConfig{Checked: 1000, Resume: Resume{Untracked: lane}})
			last := 0
			if c.recognised {
				last = c.laneRows
			}
			if got := f.CommittedRows(); got != uint64(last) {
				t.Errorf("%d rows count as committed, want %d", got, last)
			}
			checkNumbersAfter(t, f, last, c.fileRows)
		})
	}
}

func openNumbers(t *testing.T, s *rows.Schema, first, last int, config FileConfig) *File {
	t.Helper()
	var text strings.Builder
	text.WriteString("n\n")
	for n := first; n <= last; n++ {
		fmt.Fprintln(&text, n)
	}
	f, err := OpenFile(strings.NewReader(text.String()), s, config)
	if err != nil {
		t.Fatal(err)
	}
	return f
}

// checkNumbersAfter checks that the remaining rows of f are the numbers after last, up to end.
func checkNumbersAfter(t *testing.T, f *File, last, end int) {
	t.Helper()
	for {
		cols := f.schema.NewColumns(checkRows)
		n, err := f.Fill(cols, checkRows)
		if err != nil {
			t.Fatal(err)
		}
		if n == 0 {
			break
		}
		for i := range n {
			if last++; value.Format(cols[0].Datum(i)) != fmt.Sprint(last) {
				t.Fatalf("got row %s, want %d", value.Format(cols[0].Datum(i)), last)
			}
		}
	}
	if last != end {
		t.Errorf("the rows end with %d, want %d", last, end)
	}
}
