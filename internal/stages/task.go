package stages

import "weir/internal/invariant"

// Task is a sequential piece of work, which belongs to one goroutine. A nil Task runs subtasks one
// after another and times nothing.
type Task struct {
	each  func(n int, f func(i int))
	clock func() int64

	stage Stage
	since int64 // up to when times has been counted
	times Times
	fault any // the panic that has ended a subtask
}

// Start returns a task that begins now, in the stage Maintenance. each runs f for 0 to n-1, perhaps
// in parallel, and must allow f to call it. clock returns monotonic nanoseconds. Both may be nil.
func Start(each func(n int, f func(i int)), clock func() int64) *Task {
	t := &Task{each: each, clock: clock}
	t.Resume()
	return t
}

// Enter counts the time from now on towards a stage, and returns the previous one:
//
//	defer t.Enter(t.Enter(stages.Trees))
func (t *Task) Enter(s Stage) (previous Stage) {
	if t == nil {
		return s
	}
	if previous = t.stage; s != previous {
		t.count()
		t.stage = s
	}
	return previous
}

// Pause returns the times so far. The time until Resume is not counted.
func (t *Task) Pause() Times {
	t.count()
	return t.times
}

// Resume continues the timing after Pause.
func (t *Task) Resume() {
	if t.clock != nil {
		t.since = t.clock()
	}
}

func (t *Task) count() {
	since := t.since
	t.Resume()
	t.times.Work[t.stage] += t.since - since
	t.times.Path[t.stage] += t.since - since
	t.times.Serial[t.stage] += t.since - since
}

// Run runs n independent subtasks and waits for them. They begin in t's stage, in ascending order,
// so the longest should come first. They must not use t.
//
// If subtasks panic, Run repeats the panic of the lowest, as classified by invariant.Contain. That
// is the one which would have ended a serial execution.
func (t *Task) Run(n int, work func(t *Task, i int)) {
	if t == nil {
		for i := range n {
			work(nil, i)
		}
		return
	}
	if n <= 1 {
		if n == 1 {
			defer t.Enter(t.stage)
			work(t, 0)
		}
		return
	}
	t.count()
	subtasks := make([]Task, n)
	run := func(i int) {
		sub := &subtasks[i]
		sub.each, sub.clock, sub.stage = t.each, t.clock, t.stage
		sub.run(work, i)
	}
	if t.each != nil {
		t.each(n, run)
	} else {
		for i := range n {
			run(i)
		}
	}
	t.join(subtasks)
}

func (t *Task) run(work func(t *Task, i int), i int) {
	defer func() {
		if fault := recover(); fault != nil { // raised by Contain
			t.fault = fault
		}
	}()
	defer func() { // only this goroutine has the stack by which a panic is classified
		if p := invariant.Contain(recover()); p != nil {
			t.fault = p
		}
	}()
	t.Resume()
	work(t, i)
	t.count()
}

func (t *Task) join(subtasks []Task) {
	t.Resume()
	longest := &subtasks[0].times.Path
	for i := range subtasks {
		sub := &subtasks[i]
		if sub.fault != nil {
			panic(sub.fault)
		}
		if t.times.Work.add(&sub.times.Work); sub.times.Path.Total() > longest.Total() {
			longest = &sub.times.Path
		}
	}
	t.times.Path.add(longest)
}
