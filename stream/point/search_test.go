package point_test

import (
	"errors"
	"fmt"
	"testing"

	"weir/stream/access"
	"weir/stream/batch"
	"weir/stream/engine"
	"weir/stream/point"
	"weir/stream/streamtest/machine"
	"weir/stream/value"
	"weir/stream/vectorized"
	"weir/stream/zonemap"
)

// log is a stream named e, split into chunks. Its ids ascend. Column n is 0 in the first row of
// each chunk, 9 in the last, and NULL elsewhere.
type log struct {
	*machine.Machine
	pieces []zonemap.Chunk
	err    error
}

func logOf(t *testing.T, sizes ...int) *log {
	l, id := &log{Machine: machine.New(engine.Limits{})}, 0
	if err := l.Exec("CREATE STREAM e (id bigint, n int, s text)"); err != nil {
		t.Fatal(err)
	}
	for _, size := range sizes {
		rows := make([][]value.Datum, size)
		for i := range rows {
			rows[i] = make([]value.Datum, len(l.Types("e")))
			rows[i][0], rows[i][2] = value.NewInt8(int64(id)), value.NewText(fmt.Sprint(id))
			id++
		}
		rows[0][1], rows[size-1][1] = value.NewInt4(0), value.NewInt4(9)
		p := zonemap.Decoded{Rows: batch.FromRows(l.Types("e"), rows, nil)}
		l.pieces = append(l.pieces, p)
	}
	return l
}

func (l *log) Logged(_ uint32, _ access.Interval, visit func(zonemap.Chunk) bool) error {
	for _, p := range l.pieces {
		if !visit(p) {
			break
		}
	}
	return l.err
}

// searched reports whether Search answers a query. If it does, the result must equal that of the
// circuit.
func (l *log) searched(t *testing.T, text string, most int64) bool {
	t.Helper()
	p, err := l.Bind(text)
	if err != nil {
		t.Fatal(text, err)
	}
	q, ok := point.Of(p, nil)
	if !ok {
		t.Fatalf("%s is not of one row", text)
	}
	got := engine.LookupStream(q, pieces{l}, most)
	if got == nil {
		return false
	}
	want, err := l.Eng.Query(p, engine.Env{Pieces: pieces{l}, Vectorized: &vectorized.Executor{}})
	if err != nil || fmt.Sprint(got.Rows()) != fmt.Sprint(want) {
		t.Errorf("%s:\n got %v\nwant %v, %v", text, got.Rows(), want, err)
	}
	return true
}

type pieces struct{ *log }

func (pieces) Stored(uint32, []byte, []byte, func(zonemap.Chunk) bool) {
	panic("there is no table")
}

func TestSearchEqualsScan(t *testing.T) {
	l := logOf(t, 5, 70, 2)
	for i := -1; i < 79; i++ {
		for _, text := range []string{
			"SELECT * FROM e WHERE id = %d", "SELECT s, s AS a FROM e WHERE id = %d LIMIT 1",
			"SELECT id FROM e WHERE s = '%d' AND n = 0", "SELECT FROM e WHERE id = %d AND n = 9",
		} {
			if text := fmt.Sprintf(text, i); !l.searched(t, text, 77) {
				t.Errorf("%s is declined", text)
			}
		}
	}
}

func TestSearchDeclines(t *testing.T) {
	const first = "SELECT * FROM e WHERE id = 0"
	l := logOf(t, 5, 70, 2)
	if l.searched(t, "SELECT * FROM e WHERE n = 9", 77) || l.searched(t, first, 76) {
		t.Error("several rows pass, or the stream has one too many")
	}
	if l.err = errors.New("not there"); l.searched(t, first, 77) {
		t.Error("a piece is missing")
	}
	for over := range 2 {
		l := logOf(t, 10, point.SearchRows-10+over)
		if l.searched(t, "SELECT * FROM e WHERE n = 5", 1<<20) != (over == 0) {
			t.Errorf("%d rows to look through", point.SearchRows+over)
		}
	}
}
