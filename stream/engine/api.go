package engine

import (
	"weir/internal/invariant"
	"weir/protocol"
	"weir/stream/batch"
	"weir/stream/fn"
	"weir/stream/optimize"
	"weir/stream/state"
	"weir/stream/value"
)

// Limits are the agreed bounds of the engine.
type Limits struct {
	// StepRows is the budget of metered rows per view and step; 0 means DefaultStepRows. The
	// engine reports a view beyond it (ViewResult.OverBudget); the caller decides.
	StepRows int64
	// MaxStepRows bounds the rows that one operator may put out in one step; 0 means
	// DefaultMaxStepRows. A view beyond it is suspended (ReasonBudget) before the rows take
	// the memory of every node.
	MaxStepRows int64
}

// Defaults of Limits.
const (
	DefaultStepRows    = 200_000
	DefaultMaxStepRows = 2_000_000
)

// Runner runs n independent pieces of work and returns when all are done. It may use as many
// goroutines as it likes; a nil Runner in Config runs them one after the other.
type Runner interface {
	Run(n int, work func(i int))
}

// Config is how an engine is made.
type Config struct {
	Limits Limits
	Runner Runner
	// Reuse lets a step or a Fill of a view write over the Changes of the one before.
	Reuse bool
}

// Segment is the input of one step: a maximal run of transactions between DDL.
type Segment struct {
	Height    int64
	BlockTime int64 // microseconds since 1970-01-01 UTC
	// Deltas of the base relations, in transaction order. A batch has the relation's row
	// space: the visible columns, then, for logs, the hidden ones. Logs are append-only and
	// hold what their relation shows; tables come as +/- rows.
	Deltas map[uint32][]*batch.Batch
	// Rules select the prices of work.
	Rules protocol.Rules
	// CallWork is how many units of work one call of a function may take; 0: calls are not counted.
	CallWork int64
	// Indexes returns how many indexes a view has, each of which stores its rows again; nil: none.
	Indexes func(view uint32) int
	// Storage, if set, is called with each view's result, and returns the work of storing it. That is
	// the minimum of Meter.Cost. If it exceeds limit, the view's remaining budget, the view fails.
	// It may be called for several views at once, and again for one view, whose last call counts.
	Storage func(v *ViewResult, limit int64) int64
	// Lookups, if set, is called before a view looks up keys in its stored rows or errors. It returns
	// the work of that, which counts like that of Storage. It needs Budget, and may be called for
	// several views at once.
	Lookups func(relation uint32, keys [][]byte, limit int64) int64
	// Budget says what each view may do in the step, and needs CallWork. If it is nil, only Limits
	// apply, bytes are not metered, and idle views run too.
	Budget Budget
	// Freeing, if set, is how many entries of state may be forgotten in this step and others, and is
	// lowered by it; as many as are written may go beside them.
	Freeing *int64
	// Runner, if set, runs views side by side that get many rows. It changes no result.
	Runner Runner
	// Watermarks of streams, each as it is used at the end of the segment (capped by block
	// time). A stream that is missing keeps the watermark that it had.
	Watermarks map[uint32][]int64
	// Relations are the stored relations at the end of the last accepted step.
	Relations state.Relations

	metered bool // bytes, state entries and rows that time moves count too: see Meter.Cost
}

// Budget is asked before each view steps, one view after the other, and told what it did: a view
// that would do more is stopped in the midst of its step, with ReasonBudget, and has done what it
// was allowed.
type Budget interface {
	Left(view uint32) int64
	Spent(view uint32, work int64)
}

// Result is what one step did. It refers to the engine's memory only until Accept or Discard.
type Result struct {
	Views       []ViewResult // every live or filling view that ran, in ascending id
	Suspensions []Suspension // views that this step suspended, inputs before dependents
	// Panics are the causes of the suspensions with ReasonInternal, by view.
	Panics map[uint32]*invariant.Panic
}

// ViewResult is what one step did to one view.
type ViewResult struct {
	ID      uint32
	Changes []state.Change // net writes of the view's relation, keys strictly ascending
	Delta   *batch.Batch   // the same as rows (-old, +new) in key order; never nil
	// ErrorsID is the id of <view>_errors, 0 when it was not defined.
	ErrorsID     uint32
	ErrorChanges []state.Change
	ErrorDelta   *batch.Batch
	ErrorCount   int64 // change of the number of error rows, weights counted
	LeftOut      int64 // late rows that the view has excluded
	Marks        []int64
	Meter        Meter
	OverBudget   bool
	Filling      bool // hidden: the view is not LIVE yet
}

// Meter counts the work of one view in one step. All figures are logical, so they are equal on
// every node: rows after consolidation, entries and bytes in their canonical encoding.
type Meter struct {
	RowsIn, RowsOut int64 // rows that entered the sources and left the sink
	// Rows are the rows that left any operator, and the work of calls. Rows that moved because time
	// passed, and what followed from them, count only in a metered step.
	Rows int64
	// Cost is what the Budget is charged. In a metered step it is the greater of all work and all
	// bytes divided by ViewUnitBytes; otherwise it equals Rows.
	Cost         int64
	Large        int64 // of Rows: what they count more because they entered large operators
	StateEntries int64 // entries of operator state written
	StateBytes   int64
}

// Suspension says that a view was suspended and why; Reason is a stable word, not an error text.
type Suspension struct {
	ID     uint32
	Reason string
}

// Reasons of suspensions that the engine itself decides.
const (
	ReasonInternal = "INTERNAL" // the step of the view failed; it is a bug, equal on all nodes
	// An operator put out more than Limits.MaxStepRows rows, or a recursion took more than
	// plan.MaxRounds rounds.
	ReasonBudget = "BUDGET"
	ReasonInput  = "INPUT" // an input of the view is suspended
)

// History reads the rows that relations show of logs, for backfills and one-shot queries.
type History interface {
	// Rows returns up to limit rows of a log whose offset is greater than after, in offset
	// order and in the log's row space; the offset up to which it has read, which the next
	// call passes as after; and whether more may follow. The first call passes -1. A call may
	// return no rows and yet more, when it has bounded what it looks through. An unknown log
	// is empty.
	Rows(relation uint32, after int64, limit int) (
		rows *batch.Batch, next int64, more bool, err error)
}

// Env is what a one-shot query sees beside its relations.
type Env struct {
	BlockTime  int64              // now()
	Clock      fn.Clock           // as in fn.Env
	Watermarks map[uint32][]int64 // per stream, as used; for EMIT ON WINDOW CLOSE
	// WatermarksOf, if set, replaces Watermarks. It returns nil for a stream that has none.
	WatermarksOf func(stream uint32) []int64
	Relations    state.Relations
	History      History
	Indexes      Indexes // nil: none, and ranges are read whole
	// Statistics, if set, are for optimize.Plan. They are local to a node, so blocks have none.
	Statistics optimize.Statistics
	// Vectorized, if set, evaluates queries that have no Budget. A scalar error is then the error of
	// the query, and not its Fault.
	Vectorized VectorizedExecutor
	// Pieces, if set, are where Vectorized reads columns. Otherwise it reads rows into memory.
	Pieces Pieces
	// Emit, if set, may be given the visible columns of the leading rows while Vectorized runs. The
	// answer then has only the remaining rows.
	Emit func(*batch.Batch) error
	// Seeks enables the planner, which may read any range of Relations and Indexes.
	Seeks bool
	// MaxRounds, unless it is 0, replaces plan.MaxRounds.
	MaxRounds int
	// PointLookups tells Executors that the caller tries Engine.Lookup before Engine.Answer.
	PointLookups bool
	// MaxRows bounds the rows read, the rows that leave any operator, and the answer; 0: no
	// bound. For Vectorized it bounds only the rows read without Pieces, and those that one step of a
	// circuit adds to its input.
	MaxRows  int64
	Rules    protocol.Rules // as in Segment
	CallWork int64          // as in Segment
	// Replayed is set if validators execute the query too. Compiling a pattern then counts as a call.
	Replayed bool
	// Limits bounds the results of functions in a query that has a Budget or no Watch.
	Limits *fn.Limits
	// Calls counts the calls of a query with others; nil: it has a meter of its own.
	Calls *fn.Meter
	// Work is how much a piece of a backfill may do; 0: no bound. Freeing is as in Segment.
	Work    int64
	Freeing *int64
	// Backlogs, if set, lets a view whose backfill fails keep its state.
	Backlogs *Backlogs
	// KeptFrom tells a backfill the first offset that a stream has not forgotten; nil: 0.
	KeptFrom func(stream uint32) int64
	// FillIndexes is how many indexes the view of a backfill has. The piece is metered if Budget is,
	// which pays for reading it.
	FillIndexes int
	// Watch is called every few milliseconds with how many bytes the query holds, about. Its error
	// ends the query and is what comes back. Blocks have none: their statements run to the end.
	Watch func(held int64) error
	// Budget, if set, pays for every row that leaves an operator; what it cannot pay for is as much
	// too many rows as what MaxRows does not allow.
	Budget *batch.Budget

	profile *Drawing     // receives the measurements of Profile; nil: none are taken
	clock   func() int64 // set together with profile
	joined  bool         // lookUpJoins has been applied
}

// FillResult is what one bounded piece of a backfill did.
type FillResult struct {
	ViewResult
	RowsRead int
	RowsUsed int  // what the chunk counts as, unless it is the last
	Done     bool // all inputs are read: the view is LIVE from the next step on
}

// Rows is the answer of a one-shot query.
type Rows struct {
	Types []value.Type
	Names []string
	// Visible are the columns that SELECT * shows; the others are hidden.
	Visible []int
	// Rows has one row per weight: no weights, in the order of Sort, or by the whole visible
	// row if the query does not order.
	Rows [][]value.Datum
	// Errors counts the rows that left the answer because of a scalar error, and Fault is the
	// first such error in canonical order, nil if there is none. A client's query fails with it.
	Errors int64
	Fault  *value.Error
}
