package stages

import (
	"errors"
	"strings"
	"sync"
	"testing"

	"weir/internal/invariant"
)

func TestWorkAndCriticalPath(t *testing.T) {
	var now int64
	root := Start(nil, func() int64 { return now })
	now++
	root.Enter(Trees)
	root.Run(2, func(task *Task, i int) {
		if i == 0 {
			task.Enter(Journal)
			now += 50
			return
		}
		now += 10
		task.Run(3, func(task *Task, i int) {
			task.Enter(Hash)
			now += 20 * int64(i+1)
		})
	})
	root.Run(1, func(task *Task, _ int) { // an only subtask is serial
		task.Enter(Views)
		now += 3
	})
	now += 4
	root.Pause()
	now += 1000
	root.Resume()
	now++
	want := Times{
		Work:   Durations{Maintenance: 1, Views: 3, Trees: 15, Journal: 50, Hash: 120},
		Path:   Durations{Maintenance: 1, Views: 3, Trees: 15, Hash: 60},
		Serial: Durations{Maintenance: 1, Views: 3, Trees: 5},
	}
	got := root.Pause()
	if got != want {
		t.Errorf("got %+v, want %+v", got, want)
	}
	if s := got.SpeedUp(2); s != 189.0/(79+110/2) {
		t.Errorf("the speed-up on two cores is %v", s)
	}
}

// TestPanicOfLowestSubtask checks that a panic is the same whichever subtask ends first, and that a
// fault remains one.
func TestPanicOfLowestSubtask(t *testing.T) {
	concurrently := func(n int, f func(int)) {
		var all sync.WaitGroup
		for i := range n {
			all.Go(func() { f(n - 1 - i) })
		}
		all.Wait()
	}
	raised := func(values ...any) (p any) {
		defer func() { p = recover() }()
		Start(concurrently, nil).Run(2, func(task *Task, _ int) {
			task.Run(len(values), func(_ *Task, i int) {
				if values[i] != nil {
					panic(values[i])
				}
			})
		})
		return nil
	}
	fault := invariant.Fault{Err: errors.New("disk")}
	if p := raised(nil, fault, "bug"); p != any(fault) {
		t.Errorf("got %v, want the fault", p)
	}
	p, _ := raised(nil, "bug", fault).(*invariant.Panic)
	if p == nil || p.Value != "bug" || !strings.Contains(p.Stack, t.Name()) {
		t.Errorf("got %+v, want the bug with its stack", p)
	}
}
