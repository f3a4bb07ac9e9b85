package ingest_test

import (
	"context"
	"errors"
	"io"
	"maps"
	"math/rand/v2"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"weir/client"
	"weir/edge/ingest"
	"weir/edge/record"
	"weir/node/nodetest"
	"weir/stream/value"
)

// numbers is a source of the numbers below count. A position is twice the number of records before
// it. Every tenth record is not a valid number; some of those are headers or too long.
type numbers struct{ at, count int64 }

func (s *numbers) Source() string    { return "numbers" }
func (s *numbers) Mark(int64) []byte { return nil }
func (s *numbers) Committed(int64)   {}
func (s *numbers) Seek(_ context.Context, next int64, _ []byte) error {
	s.at = next / 2
	return nil
}

func (s *numbers) Read(ctx context.Context, most int) (out []record.Record, err error) {
	for ; len(out) < min(most, 20) && s.at < s.count; s.at++ {
		body := strconv.FormatInt(s.at, 10)
		if s.at%10 == 9 {
			body = "none"
		}
		if s.at%100 == 99 {
			body = "n"
		}
		switch s.at {
		case 5009:
			body = strings.Repeat("x", 64<<10-100)
		case 5019:
			body = strings.Repeat("x", 600<<10)
		}
		out = append(out, record.Record{Next: 2*s.at + 2, Body: []byte(body)})
	}
	if len(out) == 0 {
		return nil, io.EOF
	}
	return out, ctx.Err()
}

type number struct{}

func (number) Decode(r *record.Record, row []value.Datum) error {
	n, err := strconv.ParseInt(string(r.Body), 10, 64)
	if string(r.Body) == "n" {
		return record.ErrHeader
	}
	if row[1] = value.NewText(""); len(r.Body) > 100 {
		n, row[1], err = -1, value.NewText(string(r.Body)), nil
	}
	if err != nil {
		return &record.DecodeError{Column: "n", Reason: "is no number"}
	}
	row[0] = value.NewInt8(n)
	return nil
}

// TestKilledAnywhere stops ingestion twenty times with transactions in flight, as a crash would.
func TestKilledAnywhere(t *testing.T) {
	if testing.Short() {
		t.Skip("runs a validator")
	}
	key, err := client.GenerateKey("numbers")
	if err != nil {
		t.Fatal(err)
	}
	n := nodetest.Start(t, nodetest.Signs(key.Private))
	conn, err := pgx.Connect(t.Context(), n.DSN("weir"))
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close(t.Context())
	if _, err := conn.Exec(t.Context(), "CREATE STREAM got (n bigint, long text)"); err != nil {
		t.Fatal(err)
	}
	c, err := client.New(n.URL())
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	const count = 20_000
	draw := rand.New(rand.NewPCG(1, 2))
	run := func(ctx context.Context) error {
		return ingest.Run(ctx, &numbers{count: count}, ingest.Config{
			Client: c, Batch: 100,
			Writer:     client.WriterConfig{Key: key, Role: "weir", Writer: "p", Relation: "got"},
			NewDecoder: func(*client.Schema) (ingest.Decoder, error) { return number{}, nil },
			DeadLetter: func(r *record.Record, _ error) error {
				if string(r.Body) == "n" {
					t.Error("a header was put aside")
				}
				return nil
			},
		})
	}
	for range 20 {
		ctx, kill := context.WithTimeout(t.Context(), time.Duration(draw.IntN(120))*time.Millisecond)
		if err := run(ctx); err != nil && !errors.Is(err, context.DeadlineExceeded) {
			t.Fatal(err)
		}
		kill()
	}
	if err := run(t.Context()); err != nil {
		t.Fatal(err)
	}
	var rows, distinct int
	err = conn.QueryRow(t.Context(), "SELECT count(*), count(DISTINCT n) FROM got").
		Scan(&rows, &distinct)
	const want = count*9/10 + 1 // includes one of the long records
	if err != nil || rows != want || distinct != rows {
		t.Errorf("%d rows, %d distinct, want %d: %v", rows, distinct, want, err)
	}
}

// changes is a source whose records repeatedly update a few rows. The table rejects some of them.
type changes struct{ numbers }

// rejected lists those records. Consecutive ones must not make the search for them loop.
var rejected = map[int64]bool{500: true, 501: true, 502: true, 1399: true}

func (s *changes) Read(ctx context.Context, most int) (out []record.Record, err error) {
	for ; len(out) < min(most, 20) && s.at < s.count; s.at++ {
		r := record.Record{Next: 2*s.at + 2, Key: strconv.AppendInt(nil, s.at%50, 10)}
		if s.at%7 != 0 {
			r.Body = strconv.AppendInt(nil, s.at, 10)
		}
		if rejected[s.at] {
			r.Body = []byte("-1")
		}
		out = append(out, r)
	}
	if len(out) == 0 {
		return nil, io.EOF
	}
	return out, ctx.Err()
}

type pair struct{}

func (pair) Decode(r *record.Record, row []value.Datum) error {
	for i, text := range [][]byte{r.Key, r.Body} {
		if row[i] = value.NullDatum; text != nil {
			n, err := strconv.ParseInt(string(text), 10, 64)
			if err != nil {
				return err
			}
			row[i] = value.NewInt8(n)
		}
	}
	return nil
}

// lastChanges returns the contents of the table after the first count changes.
func lastChanges(count int64) map[int64]int64 {
	want := map[int64]int64{}
	for at := range count {
		switch {
		case rejected[at]:
		case at%7 == 0:
			delete(want, at%50)
		default:
			want[at%50] = at
		}
	}
	return want
}

// TestTable applies changes to a table across several interruptions, and checks that the last
// change to each key wins. Rejected rows must become dead letters without blocking the others.
func TestTable(t *testing.T) {
	if testing.Short() {
		t.Skip("runs a validator")
	}
	key, err := client.GenerateKey("numbers")
	if err != nil {
		t.Fatal(err)
	}
	n := nodetest.Start(t, nodetest.Signs(key.Private))
	conn, err := pgx.Connect(t.Context(), n.DSN("weir"))
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close(t.Context())
	_, err = conn.Exec(t.Context(), "CREATE TABLE got (k bigint PRIMARY KEY, n bigint CHECK (n >= 0))")
	if err != nil {
		t.Fatal(err)
	}
	c, err := client.New(n.URL())
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	const count = 1400
	refused := map[int64]bool{}
	run := func(ctx context.Context) error {
		return ingest.Run(ctx, &changes{numbers{count: count}}, ingest.Config{
			Client: c, Batch: 100,
			Writer: client.WriterConfig{
				Key: key, Role: "weir", Writer: "p", Relation: "got", Replace: true,
			},
			NewDecoder: func(*client.Schema) (ingest.Decoder, error) { return pair{}, nil },
			DeadLetter: func(r *record.Record, cause error) error {
				refused[r.Next/2-1] = true
				if !strings.Contains(cause.Error(), "violates check constraint") {
					t.Error(cause)
				}
				return nil
			},
		})
	}
	for i := range 6 {
		ctx, kill := context.WithTimeout(t.Context(), time.Duration(i*25)*time.Millisecond)
		if err := run(ctx); err != nil && !errors.Is(err, context.DeadlineExceeded) {
			t.Fatal(err)
		}
		kill()
	}
	if err := run(t.Context()); err != nil {
		t.Fatal(err)
	}
	if !maps.Equal(refused, rejected) {
		t.Errorf("%v went aside", refused)
	}
	want := lastChanges(count)
	rows, err := conn.Query(t.Context(), "SELECT k, n FROM got")
	if err != nil {
		t.Fatal(err)
	}
	got := map[int64]int64{}
	var k, v int64
	_, err = pgx.ForEachRow(rows, []any{&k, &v}, func() error { got[k] = v; return nil })
	if err != nil {
		t.Fatal(err)
	}
	if !maps.Equal(got, want) {
		t.Errorf("the table has\n%v, not\n%v", got, want)
	}
}
