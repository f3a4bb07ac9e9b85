package window

import (
	"maps"
	"math"
	"slices"

	"weir/internal/invariant"
)

// None is the watermark of something that has not seen a row: below every time.
const None = math.MinInt64

// DefaultMaxAheadMicros is max_ahead: how far beyond block time an event time may lie.
const DefaultMaxAheadMicros = 60 * 60 * 1_000_000

// Config is the event-time part of a stream's definition.
type Config struct {
	DelayMicros int64 // WATERMARK FOR ts AS ts - delay
	Global      bool  // one plain maximum over all rows instead of a minimum over producers
	// IdleMicros is the time without an append after which the watermark follows block time; 0:
	// never.
	IdleMicros int64
}

// Phase is where a producer stands.
type Phase uint8

// The phases; the numbers are frozen, they stand in the state's encoding.
const (
	Closed Phase = 0 // closed by itself; its next row opens it again
	Open   Phase = 1 // takes part in the stream's minimum
	Idle   Phase = 2 // left out by its timer; its next row opens it again
)

// Producer is the state of one producer of a stream.
type Producer struct {
	Phase      Phase
	Watermark  int64 // maximum of ts - delay over its rows, or the stream's when it was opened
	LastActive int64 // block time of its opening or last append
	IdleMicros int64 // its idle timeout
}

// Producers is the event-time state of one stream. The zero value is not usable; see New.
type Producers struct {
	cfg    Config
	by     map[string]*member
	stream int64 // the uncapped minimum over open producers; Global: the maximum over rows
	// floor is the least that the watermark is, whatever the producers say. active is the block time
	// of the last append, if the stream has an idle timeout. withheld is what a hold keeps from a
	// Global watermark. Each is None without one.
	floor, active, withheld int64
	// ceiling is the most that the watermark is, or noCeiling; see Watermarks.Freeze.
	ceiling int64

	dirty map[string]struct{}
	moved bool // the stream's own entry is dirty

	// The open producers by their watermarks, and by when they are idle: see enqueue.
	marks, timers queue
	openNames     nameSet // the members of both queues
}

// New returns the state of a stream that has no producer yet.
func New(cfg Config) *Producers {
	return &Producers{
		cfg: cfg, by: map[string]*member{}, stream: None, dirty: map[string]struct{}{},
		floor: None, active: None, withheld: None, ceiling: noCeiling,
	}
}

// Clone returns an independent copy, dirty marks included.
func (p *Producers) Clone() *Producers {
	c := &Producers{
		cfg: p.cfg, stream: p.stream, floor: p.floor, active: p.active, withheld: p.withheld,
		ceiling: p.ceiling, moved: p.moved, dirty: maps.Clone(p.dirty),
	}
	c.by = make(map[string]*member, len(p.by))
	for _, name := range p.Names() {
		c.put(name, p.by[name].Producer).withheld = p.by[name].withheld
	}
	return c
}

// Names returns the known producers in ascending order.
func (p *Producers) Names() []string { return slices.Sorted(maps.Keys(p.by)) }

// OpenNames returns the first limit open producers whose names have a prefix, in ascending order.
func (p *Producers) OpenNames(prefix string, limit int) []string {
	return p.openNames.withPrefix(prefix, limit)
}

// OpenCount returns the number of open producers.
func (p *Producers) OpenCount() int { return len(p.marks) }

// put sets the state of a producer, known or not.
func (p *Producers) put(name string, to Producer) *member {
	st := p.by[name]
	if st == nil {
		st = &member{name: name, withheld: None}
		st.mark.of, st.timer.of, st.timer.tie = st, st, name
		p.by[name] = st
	}
	st.Producer = to
	p.enqueue(st)
	return st
}

// enqueue brings the queues up to date. It follows every change of a producer.
func (p *Producers) enqueue(st *member) {
	queued := st.mark.at != 0
	if st.Phase != Open {
		if queued {
			p.openNames.remove(st.name)
		}
		p.marks.remove(&st.mark)
		p.timers.remove(&st.timer)
		return
	}
	if !queued {
		p.openNames.add(st.name)
	}
	p.marks.set(&st.mark, st.Watermark)
	// The key is the last time at which it is not yet idle, so a key that saturates is never due.
	p.timers.set(&st.timer, satAdd(satSub(st.LastActive, 1), st.IdleMicros))
}

// Get returns the state of a producer.
func (p *Producers) Get(name string) (Producer, bool) {
	if st := p.by[name]; st != nil {
		return st.Producer, true
	}
	return Producer{Watermark: None}, false
}

// Uncapped is the stream's watermark as state keeps it.
func (p *Producers) Uncapped() int64 { return min(max(p.stream, p.floor), p.ceiling) }

// Used is the stream's watermark as it is used: never above block time.
func (p *Producers) Used(blockTime int64) int64 { return min(p.At(blockTime), blockTime) }

// Bound is the time below which a row of the producer is late, were it appended now. The
// result for a producer that is not open is what opening it would give.
func (p *Producers) Bound(name string, blockTime int64) int64 {
	if p.cfg.Global {
		return p.stream
	}
	st := p.by[name]
	switch {
	case st == nil:
		return p.Used(blockTime)
	case st.Phase == Open:
		return st.Watermark
	default:
		return max(st.Watermark, p.Used(blockTime))
	}
}

// Grant opens a producer by a grant, before its first row, so that the stream waits for it.
// A producer that is open already keeps its watermark and takes the new idle timeout.
func (p *Producers) Grant(name string, blockTime, idleMicros int64) {
	if !p.cfg.Global {
		p.open(name, blockTime, idleMicros)
	}
}

// open makes a producer part of the minimum. The cap by block time is folded into the stream's
// watermark first: a newcomer is held to the watermark that readers have used so far, not to
// one that lies in the future because every other producer's clock runs ahead.
func (p *Producers) open(name string, blockTime, idleMicros int64) *member {
	st := p.by[name]
	if st == nil {
		st = p.put(name, Producer{Watermark: None})
	}
	p.dirty[name] = struct{}{}
	st.IdleMicros = idleMicros
	if st.Phase == Open {
		p.enqueue(st)
		return st
	}
	p.setStream(min(p.stream, blockTime))
	st.Phase = Open
	st.LastActive = blockTime
	st.Watermark = max(st.Watermark, p.stream)
	p.enqueue(st)
	p.recompute()
	return st
}

// Close ends a producer: it no longer holds the stream back. Unknown producers are ignored.
func (p *Producers) Close(name string) { p.leave(name, Closed) }

func (p *Producers) leave(name string, to Phase) {
	st := p.by[name]
	if st == nil || st.Phase == to {
		return
	}
	wasOpen := st.Phase == Open
	st.Phase = to
	p.enqueue(st)
	p.dirty[name] = struct{}{}
	if wasOpen {
		p.recompute()
	}
}

// Due reports whether an open producer has been silent for its idle timeout.
func (p *Producers) Due(blockTime int64) bool {
	return len(p.timers) > 0 && p.timers[0].key < blockTime
}

// Tick fires the timers that are due at this block time and reports whether state changed.
// Which producers leave does not depend on how often it is called in between.
func (p *Producers) Tick(blockTime int64) bool {
	return p.Due(blockTime) && Expire([]*Producers{p}, blockTime, math.MaxInt) > 0
}

// Expire makes up to limit producers idle whose timers are due, and returns their number. The
// watermarks take turns, so that many producers of one do not delay the others. Each fires its
// earliest timer first, and of equal ones that with the least name.
func Expire(all []*Producers, blockTime int64, limit int) (fired int) {
	notDue := func(p *Producers) bool { return !p.Due(blockTime) }
	due := slices.DeleteFunc(slices.Clone(all), notDue)
	first := slices.Clone(due[:min(len(due), limit)])
	for ; len(due) > 0 && fired < limit; due = slices.DeleteFunc(due, notDue) {
		for _, p := range due[:min(len(due), limit-fired)] {
			st := p.timers[0].of
			st.Phase = Idle
			p.enqueue(st)
			p.dirty[st.name] = struct{}{}
			fired++
		}
	}
	// They leave together: if none stays open, the watermark does not move to that of the last one.
	for _, p := range first {
		p.recompute()
	}
	return fired
}

// recompute raises the stream's watermark to the minimum over open producers. Without any it
// stays: nothing says how far time has come, and the next producer must not start late.
func (p *Producers) recompute() {
	if p.cfg.Global || len(p.marks) == 0 {
		return
	}
	low := p.marks[0].key
	invariant.Check(low >= p.stream, "an open producer lies below its stream's watermark")
	p.setStream(low)
}

func (p *Producers) setStream(w int64) {
	if w != p.stream {
		p.stream, p.moved = w, true
	}
}

// satSub is a - b, saturating at the ends of int64.
func satSub(a, b int64) int64 {
	d := a - b
	if (a >= 0) != (b >= 0) && (d >= 0) != (a >= 0) {
		if a >= 0 {
			return math.MaxInt64
		}
		return math.MinInt64
	}
	return d
}

// satAdd is a + b, saturating at the ends of int64.
func satAdd(a, b int64) int64 {
	s := a + b
	if (a >= 0) == (b >= 0) && (s >= 0) != (a >= 0) {
		if a >= 0 {
			return math.MaxInt64
		}
		return math.MinInt64
	}
	return s
}
