package window

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"weir/internal/cputime"
	_ "weir/internal/fixedseed"
)

// plain is a reference model of watermarks that iterates over all producers for every operation.
type plain struct {
	by     map[string]Producer
	stream int64
	dirty  map[string]bool
}

func (m *plain) set(name string, st Producer) { m.by[name], m.dirty[name] = st, true }

func (m *plain) recompute() {
	var open []int64
	for _, st := range m.by {
		if st.Phase == Open {
			open = append(open, st.Watermark)
		}
	}
	if len(open) > 0 {
		m.stream = slices.Min(open)
	}
}

func (m *plain) grant(name string, now, idle int64) {
	st, known := m.by[name]
	if !known {
		st.Watermark = None
	}
	if st.IdleMicros = idle; st.Phase != Open {
		m.stream = min(m.stream, now)
		st.Phase, st.LastActive, st.Watermark = Open, now, max(st.Watermark, m.stream)
	}
	m.set(name, st)
	m.recompute()
}

func (m *plain) advance(name string, ts []int64, now, idle int64) {
	m.grant(name, now, idle)
	st := m.by[name]
	st.LastActive, st.Watermark = now, slices.Max(append(ts, st.Watermark))
	m.set(name, st)
	m.recompute()
}

func (m *plain) close(name string) {
	if st := m.by[name]; st.Phase != Closed {
		st.Phase = Closed
		m.set(name, st)
		m.recompute()
	}
}

func (m *plain) tick(now int64) (fired bool) {
	for name, st := range m.by {
		if st.Phase == Open && satSub(now, st.LastActive) >= st.IdleMicros {
			st.Phase, fired = Idle, true
			m.set(name, st)
		}
	}
	m.recompute()
	return fired
}

// same compares everything that becomes part of the replicated state.
func (m *plain) same(t *rapid.T, p *Producers) {
	names := slices.Sorted(maps.Keys(m.by))
	if p.Uncapped() != m.stream || !slices.Equal(p.Names(), names) {
		t.Fatalf("%v at %d, want %v at %d", p.Names(), p.Uncapped(), names, m.stream)
	}
	var open []string
	for _, name := range names {
		if st, _ := p.Get(name); st != m.by[name] {
			t.Fatalf("%s is %+v, want %+v", name, st, m.by[name])
		}
		if m.by[name].Phase == Open && strings.HasPrefix(name, "1") {
			open = append(open, name)
		}
	}
	if got := p.OpenNames("1", math.MaxInt); !slices.Equal(got, open) {
		t.Fatalf("open are %v, want %v", got, open)
	}
	if dirty, _ := p.TakeDirty(); !slices.Equal(dirty, slices.Sorted(maps.Keys(m.dirty))) {
		t.Fatalf("dirty are %v, want %v", dirty, m.dirty)
	}
	clear(m.dirty)
}

// restarted returns the Producers that a restarted node would load from the entries of p.
func restarted(t *rapid.T, p *Producers) *Producers {
	q := New(p.cfg)
	err := q.LoadStream(p.StreamEntry())
	for _, name := range p.Names() {
		if err == nil {
			err = q.LoadProducer(name, p.ProducerEntry(name))
		}
	}
	if err != nil {
		t.Fatal(err)
	}
	return q
}

// TestQueuesChangeNothing compares Producers with the reference model after every step. It includes
// restarts and copies, which order the heaps differently, and the maximum time.
func TestQueuesChangeNothing(t *testing.T) {
	idles := rapid.OneOf(rapid.Int64Range(0, 200), rapid.Just[int64](math.MaxInt64))
	rapid.Check(t, func(t *rapid.T) {
		p, now := New(Config{}), int64(0)
		m := &plain{by: map[string]Producer{}, stream: None, dirty: map[string]bool{}}
		tick := func() {
			if got, want := p.Tick(now), m.tick(now); got != want {
				t.Fatalf("timers fired: %v, want %v", got, want)
			}
		}
		for range 300 {
			name, idle := fmt.Sprint(rapid.IntRange(0, 40).Draw(t, "name")), idles.Draw(t, "idle")
			switch k := rapid.IntRange(0, 11).Draw(t, "step"); k {
			default:
				ts := rapid.SliceOfN(rapid.Int64Range(now-20, now+20), 0, 2).Draw(t, "ts")
				p.AcceptV2(name, ts, nil, now, idle, k == 5)
				if m.advance(name, ts, now, idle); k == 5 {
					m.close(name)
				}
			case 6, 7:
				now += rapid.Int64Range(0, 30).Draw(t, "wait")
				tick()
			case 8:
				p.Grant(name, now, idle)
				m.grant(name, now, idle)
			case 9:
				p.Close(name)
				m.close(name)
			case 10:
				p = restarted(t, p)
			case 11:
				old := p
				p = old.Clone()
				old.Tick(math.MaxInt64) // must not affect the copy
			}
			m.same(t, p)
		}
		now = math.MaxInt64
		tick()
		m.same(t, p)
	})
}

// TestManyProducers has 100,000 producers join, append in one block each, and go idle. This takes a
// fraction of a second, but would take many minutes if an append or a block iterated over all of
// them.
func TestManyProducers(t *testing.T) {
	const n = 100_000
	p, began := New(Config{}), cputime.Now()
	for i := range int64(2 * n) {
		p.Tick(i)
		p.AcceptV2(fmt.Sprint(i%n), []int64{i}, nil, i, 2*n, false)
		if dirty, _ := p.TakeDirty(); len(dirty) != 1 || p.Uncapped() != max(0, i-n+1) {
			t.Fatalf("append %d: %d entries changed, the stream is at %d", i, len(dirty), p.Uncapped())
		}
		if i%1000 == 0 && cputime.Now()-began > 30*time.Second {
			t.Fatalf("only %d appends in 30 s of processor time", i)
		}
	}
	p.Tick(4*n - 2)
	if open := p.OpenNames("", n); len(open) != 1 || p.Uncapped() != 2*n-1 {
		t.Errorf("%d producers are open, the stream is at %d", len(open), p.Uncapped())
	}
}

func TestOpenNamesAcrossRuns(t *testing.T) {
	const n = 8 * maxRun
	p, open := New(Config{}), map[string]bool{}
	check := func() {
		t.Helper()
		all := slices.Sorted(maps.Keys(open))
		for _, prefix := range []string{"", "0", "1", "25", "3", "999", "a"} {
			want := slices.DeleteFunc(slices.Clone(all), func(name string) bool {
				return !strings.HasPrefix(name, prefix)
			})
			for _, limit := range []int{0, 1, maxRun + 1, n} {
				if got := p.OpenNames(prefix, limit); !slices.Equal(got, want[:min(limit, len(want))]) {
					t.Fatalf("prefix %q, limit %d: %d names of %d", prefix, limit, len(got), len(want))
				}
			}
		}
	}
	for i := range n {
		name := fmt.Sprint(i * 1237 % n)
		p.Grant(name, 0, 1)
		open[name] = true
	}
	for _, prefix := range []string{"2", "10", ""} {
		check()
		for _, name := range p.OpenNames(prefix, n) {
			p.Close(name)
			delete(open, name)
		}
	}
	check()
}

// The producers that a limited Expire picks must not depend on the order in which they were opened
// or loaded.
func TestExpireTakesTurnsInAFixedOrder(t *testing.T) {
	for _, names := range []string{"abcde", "edcba", "cebad"} {
		many, few := New(Config{}), New(Config{})
		for _, name := range names {
			many.Grant(string(name), 0, 10)
		}
		many.Grant("z", 0, 9)
		few.Grant("x", 0, 10)
		few.Grant("y", 0, 11)
		fired := Expire([]*Producers{many, few}, 10, 4)
		if got := fmt.Sprint(fired, many.OpenNames("", 9), few.OpenNames("", 9)); got != "4 [c d e] [y]" {
			t.Errorf("%s: %s", names, got)
		}
	}
}
