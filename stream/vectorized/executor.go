package vectorized

import (
	"io"
	"sync"
	"sync/atomic"

	"weir/stream/engine"
	"weir/stream/operator"
	"weir/stream/optimize"
	"weir/stream/plan"
	"weir/stream/value"
)

// Executor runs the ad hoc queries of a node. It implements engine.VectorizedExecutor, and is safe
// for concurrent use. The zero value uses one worker and never spills.
type Executor struct {
	// Runner runs the Workers of a query side by side.
	Runner  engine.Runner
	Workers int
	// Yield, if set, is called often by the workers that Runner runs. It may pause them.
	Yield func()
	// TempFile creates a file for spilling, which is deleted when it is closed.
	TempFile func() (File, error)
	// QueryBytes and TotalBytes are the memory limits of one query and of all together; 0 means none.
	// The executor spills to stay below them. Enforcing them is left to the query's Watch.
	QueryBytes, TotalBytes int64
	// Seed varies the hash functions, so that users cannot choose colliding keys.
	Seed uint64

	held atomic.Int64 // memory of all running queries
}

// File is a temporary file. Reads and writes at different offsets may be concurrent.
type File interface {
	io.ReaderAt
	io.WriterAt
	io.Closer
}

// execution is the state of one query. Its methods run on the query's own goroutine, except for
// those that take a worker.
type execution struct {
	*Executor
	job      *engine.Job
	source   engine.Source
	estimate *optimize.Estimator
	workers  []*worker
	shared   *sharedSubplans
	read     map[*plan.Flatten][]bool // see readOfFlattens
	profile  *profile                 // nil unless the job has a clock
	// clustered is the aggregation whose input is being produced, if a scan may drive it.
	clustered *clusteredAggregation

	parallel bool // Runner is running the workers
	memory   atomic.Int64
	stopped  atomic.Bool // a worker has failed

	mu      sync.Mutex
	failure any      // the panic value of the first worker that failed
	stores  []*store // closed when the query ends
}

// worker is one thread of a query.
type worker struct {
	id  int
	ctx *operator.Context
	// repeated has the vectors of one value that set-returning functions are now repeating.
	repeated []*value.Vec
}

// Run implements engine.VectorizedExecutor.
func (e *Executor) Run(job *engine.Job) engine.SortedRows {
	x := &execution{Executor: e, job: job, estimate: optimize.NewEstimator(job.Statistics)}
	var result *result
	defer func() { x.close(result) }()
	p := job.Plan
	if !usesWatermarks(p) { // another join order could derive other watermarks
		p = optimize.Plan(p, job.Statistics)
	}
	x.source, x.shared = job.Open(p), findShared(p)
	x.read = x.readOfFlattens(p)
	x.workers = make([]*worker, max(e.Workers, 1))
	order, ok := p.(*plan.Sort)
	if !ok {
		order = &plan.Sort{Input: p, Limit: -1}
	}
	if job.Clock != nil {
		x.profile = newProfile(x, order.Input)
	}
	if prefix, unique := x.presorted(order); prefix > 0 {
		result = newResult(x.stream(order, prefix, unique))
	} else {
		result = newResult(x.sort(order))
	}
	x.profile.report(job)
	return result
}

// close releases everything but the result, which may be nil.
func (x *execution) close(keep *result) {
	for _, s := range x.stores {
		if keep == nil || s != keep.store {
			s.close()
		}
	}
	x.held.Add(-x.memory.Load())
}

// worker returns the worker with the given number.
func (x *execution) worker(id int) *worker {
	if x.workers[id] == nil {
		scratch := &account{x: x}
		x.workers[id] = &worker{id: id, ctx: x.job.Context(func(held int64) error {
			scratch.set(held)
			return x.watch()
		})}
	}
	return x.workers[id]
}

// aborted is the error with which the remaining workers stop after one has failed.
var aborted = &value.Error{SQLState: "XX000", Msg: "another worker of the query has failed"}

// watch returns an error if the query has been cancelled, exceeds a limit or has already failed.
func (x *execution) watch() error {
	if x.stopped.Load() {
		return aborted
	}
	if x.parallel && x.Yield != nil {
		x.Yield()
	}
	if x.job.Watch == nil {
		return nil
	}
	x.mu.Lock()
	defer x.mu.Unlock()
	return x.job.Watch(x.memory.Load())
}

// check ends the query if watch returns an error.
func (x *execution) check() { must(x.watch()) }

// must ends the query with err, unless that is nil.
func must(err error) {
	if err != nil {
		panic(operator.Interrupted{Err: err})
	}
}

// each runs n tasks on the workers, and returns when all have finished. A task must not call each.
func (x *execution) each(n int, task func(w *worker, i int)) {
	workers := min(n, len(x.workers))
	if workers <= 1 || x.Runner == nil {
		for i := range n { // without a Runner, the workers take turns
			x.check()
			task(x.worker(i%workers), i)
		}
		return
	}
	var next atomic.Int64
	x.parallel = true
	x.Runner.Run(workers, func(id int) {
		defer x.recoverWorker()
		w := x.worker(id)
		x.profile.resume(w)
		for i := int(next.Add(1) - 1); i < n; i = int(next.Add(1) - 1) {
			x.check()
			task(w, i)
		}
	})
	if x.parallel = false; x.failure != nil {
		panic(x.failure)
	}
}

// recoverWorker stops the query if the calling worker is panicking. It must be deferred.
func (x *execution) recoverWorker() {
	if r := recover(); r != nil {
		x.mu.Lock()
		defer x.mu.Unlock()
		if !x.stopped.Swap(true) {
			x.failure = r
		}
	}
}

// consumer processes the chunks that one worker pushes to it. It must not keep a chunk, its
// selection vectors or its columns after it returns.
type consumer func(*chunk)

// stage is a step of a pipeline. Each worker has a consumer of its own, made on first use.
type stage struct {
	make func(*worker) consumer
	made []consumer
}

func (x *execution) stage(create func(*worker) consumer) *stage {
	return &stage{create, make([]consumer, len(x.workers))}
}

func (s *stage) on(w *worker) consumer {
	if s.made[w.id] == nil {
		s.made[w.id] = s.make(w)
	}
	return s.made[w.id]
}

// produce pushes the rows of a node to out, in no particular order. It may omit rows that violate
// a restriction.
func (x *execution) produce(n plan.Node, only []restriction, out *stage) {
	if s := x.shared.of(n); s != nil {
		x.replay(n, s, out)
		return
	}
	x.evaluate(n, only, out)
}

func (x *execution) evaluate(n plan.Node, only []restriction, out *stage) {
	out = x.profile.measure(n, out)
	defer x.profile.finish(n)
	switch n := n.(type) {
	case *plan.Scan:
		x.scan(n, nil, only, out)
	case *plan.Values:
		x.values(n, out)
	case *plan.Filter:
		if both := withCondition(n); both != nil {
			x.join(both, only, out)
			return
		}
		x.filter(n.Input, n.Pred, operator.FilterExpression, only, out)
	case *plan.Project:
		x.project(n, only, out)
	case *plan.UnionAll:
		for _, in := range n.Inputs {
			x.produce(in, only, out)
		}
	case *plan.Join:
		x.join(n, only, out)
	case *plan.Aggregate:
		x.aggregate(n, only, out)
	case *plan.TopN:
		x.topN(n, out)
	case *plan.Over:
		x.over(n, out)
	case *plan.EmitOnClose:
		x.emitOnClose(n, only, out)
	case *plan.Once:
		x.produce(n.Input, only, out)
	case *plan.Sort: // below the root it only records an order
		x.produce(n.Input, only, out)
	case *plan.Flatten, *plan.Window, *plan.TemporalFilter, *plan.Admit, *plan.Lateness:
		x.linear(n, out)
	default:
		x.partitioned(n, out)
	}
}
