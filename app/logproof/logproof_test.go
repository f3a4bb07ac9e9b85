package logproof_test

import (
	"errors"
	"flag"
	"fmt"
	"math"
	"math/rand"
	"testing"

	"weir/app/logproof"
	"weir/ledger/proof"
	"weir/stream/access"
	"weir/stream/catalog"
	"weir/stream/row"
	"weir/testnet/logtest"
)

var (
	lieSeed  = flag.Int64("lies.seed", 1, "seed of the lies that TestLies tells")
	lieCount = flag.Int("lies.count", 400, "lies of each kind that TestLies tells")
)

const limit = 16 << 20 // of a proof

// world is a log with a question about it.
type world struct {
	*logtest.World
	r *rand.Rand
	q logproof.Question
}

func newWorld(r *rand.Rand) *world {
	w := &world{World: logtest.New(r), r: r}
	for range r.Intn(30) {
		w.Append(r.Intn(6))
	}
	w.ask()
	return w
}

// ask draws a question.
func (w *world) ask() {
	w.q = logproof.Question{Kind: []catalog.Kind{
		catalog.Stream, catalog.OnTime, catalog.Late, catalog.Rejected,
	}[w.r.Intn(4)]}
	last := logtest.Row{Height: 1, TimeMicros: 1_000_000}
	if n := len(w.Rows); n > 0 {
		last = w.Rows[n-1]
	}
	w.q.Span = access.Span{
		Offset: w.interval(0, last.Offset), Height: w.interval(1, last.Height),
		Time: w.interval(1_000_000, last.TimeMicros),
	}
}

// interval draws bounds between from and to, often none, at times beyond them or contradictory.
func (w *world) interval(from, to int64) access.Interval {
	n := access.Interval{From: math.MinInt64, To: math.MaxInt64}
	if w.r.Intn(2) == 0 {
		n.From = from - 1 + w.r.Int63n(to-from+4)
	}
	if w.r.Intn(2) == 0 {
		n.To = from - 2 + w.r.Int63n(to-from+4)
		if n.From > n.To && w.r.Intn(4) > 0 && n.From > math.MinInt64 {
			n.From, n.To = n.To, n.From
		}
	}
	return n
}

func within(n access.Interval, x int64) bool { return n.From <= x && x <= n.To }

// want are the batches that the rows of the answer came with: by leaf, all rows of the relation.
func (w *world) want() map[uint64][]string {
	needed, out := map[uint64]bool{}, map[uint64][]string{}
	for _, r := range w.Rows {
		if _, ok := r.As(w.q.Kind); ok && within(w.q.Span.Offset, r.Offset) &&
			within(w.q.Span.Height, r.Height) && within(w.q.Span.Time, r.TimeMicros) {
			needed[r.Leaf] = true
		}
	}
	for _, r := range w.Rows {
		if r, ok := r.As(w.q.Kind); ok && needed[r.Leaf] {
			out[r.Leaf] = append(out[r.Leaf], fmt.Sprintf("%x", row.AppendRowDatums(nil, r.Vals)))
		}
	}
	return out
}

func never(uint64) *logproof.Erased { return nil }

func (w *world) log() logproof.Log { return logproof.Log{Log: w.Log, Erased: never} }

func (w *world) prove() *logproof.Proof {
	p, err := w.log().Prove(w.q, limit)
	if err != nil {
		panic(err)
	}
	return p
}

func (w *world) judge(p *logproof.Proof) (map[uint64][]string, error) {
	got, err := p.Verify(w.Log.Root(), w.Stream, w.q)
	out := map[uint64][]string{}
	for _, b := range got {
		for i := range b.Rows.Len {
			out[b.Leaf] = append(out[b.Leaf], fmt.Sprintf("%x", row.AppendRowDatums(nil, b.Rows.Row(i))))
		}
	}
	return out, err
}

// TestModel compares proven rows with the list of all rows, for many logs and questions.
func TestModel(t *testing.T) {
	r := rand.New(rand.NewSource(*lieSeed))
	answers := 0
	for i := range *lieCount {
		w := newWorld(r)
		for range 10 {
			w.ask()
			got, err := w.judge(w.prove())
			if want := w.want(); err != nil || fmt.Sprint(got) != fmt.Sprint(want) {
				t.Fatalf("world %d, %+v:\n%v, %v\nwant %v", i, w.q, got, err, want)
			}
			answers += len(got)
		}
	}
	if answers < *lieCount {
		t.Errorf("only %d batches were proven", answers)
	}
}

// TestForgotten: what was forgotten is proven by nobody, and what was not needs none of it.
func TestForgotten(t *testing.T) {
	r := rand.New(rand.NewSource(*lieSeed))
	refused, proven := 0, 0
	for i := range *lieCount {
		w := newWorld(r)
		root := w.Log.Root()
		next, err := w.Log.Forget(uint64(r.Intn(int(w.Log.Size()) + 1)))
		if err != nil {
			t.Fatal(err)
		}
		w.Log = next
		kept := next.Kept()
		p, err := w.log().Prove(w.q, limit)
		var gone *logproof.Forgotten
		switch {
		case errors.As(err, &gone):
			refused++
			if w.q.Span.Offset.From >= int64(kept.Offset) || gone.Kept != kept.Offset {
				t.Fatalf("world %d: %v, kept from %d, asked for %+v", i, err, kept.Offset, w.q)
			}
			continue
		case err != nil:
			t.Fatal(i, err)
		}
		proven++
		got, err := w.judge(p)
		if want := w.want(); err != nil || fmt.Sprint(got) != fmt.Sprint(want) || next.Root() != root {
			t.Fatalf("world %d, %+v: %v, %v, want %v", i, w.q, got, err, want)
		}
	}
	if refused < *lieCount/10 || proven < *lieCount/10 {
		t.Errorf("%d refused, %d proven", refused, proven)
	}
}

// TestErased: an answer that needs an erased batch is refused, by the request and by the gap.
func TestErased(t *testing.T) {
	w := &world{World: logtest.New(rand.New(rand.NewSource(1)))}
	for range 5 {
		w.Append(4)
	}
	gone := func(at uint64) *logproof.Erased {
		if at == 1 || at == 2 {
			return &logproof.Erased{First: 4, Last: 11}
		}
		return nil
	}
	erased, err := w.Log.Erase(2)
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		l        logproof.Log
		from, to int64
		want     string
	}{
		{logproof.Log{Log: w.Log, Erased: gone}, 0, 3, ""},
		{logproof.Log{Log: w.Log, Erased: gone}, 0, 7, "offsets 4 to 11 are erased"},
		{logproof.Log{Log: w.Log, Erased: gone}, 12, 99, ""},
		{logproof.Log{Log: erased, Erased: never}, 0, 7, ""},
		{logproof.Log{Log: erased, Erased: never}, 0, 11, "offsets 8 to 11 are erased"},
		{logproof.Log{Log: erased, Erased: never}, 12, 99, ""},
	} {
		w.q = logproof.Question{Kind: catalog.Stream, Span: access.Span{
			Offset: access.Interval{From: c.from, To: c.to},
			Height: access.Interval{To: math.MaxInt64}, Time: access.Interval{To: math.MaxInt64},
		}}
		p, err := c.l.Prove(w.q, limit)
		if c.want != "" {
			if err == nil || err.Error() != c.want {
				t.Errorf("%d to %d: %v, want %q", c.from, c.to, err, c.want)
			}
			continue
		}
		if err == nil {
			_, err = w.judge(p)
		}
		if err != nil {
			t.Errorf("%d to %d: %v", c.from, c.to, err)
		}
	}
}

// TestLimit: a proof may have its limit of bytes, and not one more.
func TestLimit(t *testing.T) {
	w := &world{World: logtest.New(rand.New(rand.NewSource(1)))}
	for range 50 {
		w.Append(5)
	}
	w.q = logproof.Question{Kind: catalog.Stream, Span: access.Span{
		Offset: access.Interval{From: 9, To: 200},
		Height: access.Interval{To: math.MaxInt64}, Time: access.Interval{To: math.MaxInt64},
	}}
	p := w.prove()
	size := p.Size()
	if _, err := w.log().Prove(w.q, size); err != nil {
		t.Error(err)
	}
	for _, less := range []int{size - 1, len(p.Leaves), 100} {
		if _, err := w.log().Prove(w.q, less); !errors.Is(err, logproof.ErrTooLarge) {
			t.Errorf("%d bytes in %d: %v", size, less, err)
		}
	}
}

// TestUnpackedSize: payloads count as a verifier has to hold them, and too many are not unpacked.
func TestUnpackedSize(t *testing.T) {
	largest := []byte("\x28\xb5\x2f\xfd\xa0\x00\x00\x00\x04") // declares 64 MiB
	p := logproof.Proof{Payloads: [][]byte{largest, largest}}
	for _, tooLarge := range []bool{false, true} {
		_, err := p.Verify(proof.Hash{}, nil, logproof.Question{})
		if p.Size() < logproof.MaxSize || errors.Is(err, logproof.ErrTooLarge) != tooLarge {
			t.Errorf("%d bytes: %v", p.Size(), err)
		}
		p.Payloads = append(p.Payloads, []byte{1})
	}
}
