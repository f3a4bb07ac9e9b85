package engine

import (
	"weir/stream/batch"
	"weir/stream/operator"
	"weir/stream/optimize"
	"weir/stream/plan"
)

// VectorizedExecutor evaluates ad hoc queries outside blocks. Package vectorized implements it; it
// is an interface so that the browser verifier does not link that package.
type VectorizedExecutor interface {
	// Run evaluates a job. It fails by panicking as operators do, such as with operator.Interrupted.
	Run(job *Job) SortedRows
}

// Job is a query for the vectorized executor.
type Job struct {
	Plan       plan.Node
	Statistics optimize.Statistics // may be nil
	// Open returns the source for a plan that is equivalent to Plan.
	Open func(p plan.Node) Source
	// Context returns a new context for one worker, with the given Watch.
	Context func(watch func(held int64) error) *operator.Context
	// Watch is as in Env. Calls must not overlap.
	Watch func(held int64) error
	// Emit, if set, may be given the leading rows of the result, which Run then omits. It may keep
	// its batch.
	Emit func(*batch.Batch) error
	// If Clock is set, Run sets Profile to the rows and nanoseconds of each node.
	Clock   func() int64
	Profile *Drawing
}

// SortedRows is the sorted output of a job, which may be on disk.
type SortedRows interface {
	Len() int
	// Rows returns a copy of the rows lo to hi-1. It raises an invariant.Fault if the disk fails.
	Rows(lo, hi int) *batch.Batch
	// Fit is as in Answer.
	Fit(lo, hi int, most int64) (end int, bytes int64)
	// Size returns the memory that the result holds, and RowsBytes the size of all its rows.
	Size() int64
	RowsBytes() int64
	// Close deletes the result's temporary file.
	Close()
}

// runVectorized evaluates a plan with env.Vectorized.
func (e *Engine) runVectorized(p plan.Node, env *Env) (*Answer, error) {
	for _, id := range plan.Inputs(p) {
		if e.rels[id] == nil {
			return nil, ErrUnknown
		}
	}
	job := &Job{Plan: p, Statistics: env.Statistics, Clock: env.clock}
	job.Context = func(watch func(int64) error) *operator.Context {
		own := *env
		own.Calls = env.ownMeter()
		if env.Watch != nil {
			own.Watch = watch
		}
		return own.context()
	}
	// The source reads only while no worker runs.
	var executorBytes, sourceBytes int64
	if env.Watch != nil {
		job.Watch = func(held int64) error {
			executorBytes = held
			return env.Watch(executorBytes + sourceBytes)
		}
	}
	job.Open = func(p plan.Node) Source {
		return e.newSource(p, env, job.Context(func(held int64) error {
			sourceBytes = held
			return env.Watch(executorBytes + sourceBytes)
		}))
	}
	a := answerWith(p.Schema())
	if env.Emit != nil {
		job.Emit = func(b *batch.Batch) error { return env.Emit(b.Project(a.Visible)) }
	}
	a.result, a.Executor = env.Vectorized.Run(job), Vectorized
	if env.profile != nil {
		*env.profile = *job.Profile
	}
	return a, nil
}
