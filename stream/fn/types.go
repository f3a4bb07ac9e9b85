package fn

import (
	"slices"

	"weir/stream/blob"
	"weir/stream/regex"
	"weir/stream/value"
)

// Func is the permanent name of one overload in the function library, as stored in plans. It has
// the form "<name>(<kind>,...)", for example "add(int4,int4)", "cast(text):int4" or
// "date_trunc(text,timestamp)".
type Func string

// Context is the per-call-site state that a function receives in addition to its arguments.
type Context struct {
	Env  Env
	Type value.Type     // the result type; casts apply its modifier
	In   []value.Type   // the argument types, if the function has NeedsTypes set
	re   *regex.Matcher // the most recently used matcher, reused across rows
	// Cache holds whatever the function derived from the argument CacheKey in its last call, such as a
	// parsed format, since consecutive rows usually have the same argument. It is nil before the first
	// row.
	Cache    any
	CacheKey string
	// Steps counts the steps of the current call, for a function with Work.Steps. The steps of a
	// Matcher are added automatically.
	Steps int
	// Held is the size of the intermediate results of the expression, and of the results for the
	// earlier rows of the batch.
	Held int
	// scale is the number of multiples of Meter.Most that the current call may use beyond the first.
	scale int64
	paid  growth
	// Blob is the model or module that the call runs, if any.
	Blob *blob.Blob
	// Wide is set if numerics are exact, and not rounded to 38 digits (see WideSuffix).
	Wide bool
}

// Scalar computes a function for one row. A strict function is never called with NULL.
type Scalar func(x *Context, a []value.Datum) (value.Datum, *value.Error)

// Form is one overload of a scalar function.
type Form struct {
	*About // nil if another overload carries the documentation
	Topic  Topic
	Name   string
	Args   []Shape
	Result Shape
	// Variadic is set if the last of Args may be repeated.
	Variadic bool
	// anyKind is set if the variadic arguments may have any kind.
	anyKind bool
	// Nullable is set if the function is called even with NULL arguments. Otherwise it is strict: a
	// NULL argument makes the result NULL.
	Nullable bool
	// Hidden is set if the overload can be looked up only by its Func, not by its SQL name.
	Hidden bool
	// Total is set if the function never raises an error.
	Total bool
	// Volatile is set if the result differs from call to call (see VolatileSource).
	Volatile bool
	// Ambient is set if the result also depends on the Env, so that a call is never constant.
	Ambient bool
	// ExactArrays is set if array arguments are not implicitly cast, as with PostgreSQL's anyarray.
	// The same then holds for the other arguments of a function that takes a range.
	ExactArrays bool
	// NeedsTypes is set if the function needs its argument types in Context.In.
	NeedsTypes bool
	Scalar     Scalar
	Kernel     Kernel // the vectorized implementation; if nil, Scalar is called in a loop
	// Appender, if set, is the vectorized implementation for a variable-length result.
	Appender Appender
	// Prepare specialises the function for constant arguments; consts has nil for each argument that
	// is not constant. A non-nil result replaces Scalar in a compiled program.
	Prepare func(consts []*value.Datum) Scalar
	Work    Work
}

// ID returns the permanent name of f when it is called with the given argument kinds.
func (f *Form) ID(kinds []Shape) Func {
	var buf [64]byte
	b := append(append(buf[:0], f.Name...), '(')
	for i, k := range kinds {
		if i > 0 {
			b = append(b, ',')
		}
		b = appendShape(b, k)
	}
	b = append(b, ')')
	if f.Name == CastName {
		b = appendShape(append(b, ':'), f.Result)
	}
	return Func(b)
}

// Accepts reports whether f takes exactly the given argument kinds, without casts.
func (f *Form) Accepts(kinds []Shape) bool {
	if !f.Variadic {
		return slices.Equal(f.Args, kinds)
	}
	if len(kinds) < len(f.Args) || len(kinds) > MaxArgs {
		return false
	}
	for i, k := range kinds {
		if f.Arg(i) != k && !(f.TakesAny(i) && validShape(k)) {
			return false
		}
	}
	return true
}

// TakesAny reports whether argument i may have any kind.
func (f *Form) TakesAny(i int) bool { return f.anyKind && i >= len(f.Args)-1 }

// Arg returns the kind of argument i.
func (f *Form) Arg(i int) Shape { return f.Args[min(i, len(f.Args)-1)] }

// Define returns a strict function with the given name, result, implementation and arguments.
func Define(name string, ret Shape, fn Scalar, args ...Shape) *Form {
	return &Form{Name: name, Args: args, Result: ret, Scalar: fn}
}

// Fast sets the kernel of f.
func (f *Form) Fast(k Kernel) *Form {
	f.Kernel = k
	return f
}

// Callable marks f as not strict, so that it is called with NULL arguments.
func (f *Form) Callable() *Form {
	f.Nullable = true
	return f
}

// Repeating marks the last argument as variadic.
func (f *Form) Repeating() *Form {
	f.Variadic = true
	return f
}

// AnyKind marks the last argument as variadic and of any kind.
func (f *Form) AnyKind() *Form {
	f.anyKind = true
	return f.Repeating()
}

// Matching marks f as accepting only arrays of exactly the declared kinds.
func (f *Form) Matching() *Form {
	f.ExactArrays = true
	return f
}

// Prepared sets f.Prepare, which processes constant arguments once per compiled program.
func (f *Form) Prepared(fn func(consts []*value.Datum) Scalar) *Form {
	f.Prepare = fn
	return f
}

// Building sets the appender of f.
func (f *Form) Building(a Appender) *Form {
	f.Appender = a
	return f
}

// Typed makes the argument types available to f in Context.In.
func (f *Form) Typed() *Form {
	f.NeedsTypes = true
	return f
}

// Safe marks f as never raising an error.
func (f *Form) Safe() *Form {
	f.Total = true
	return f
}

// Kernel computes a function for a batch of rows. On entry, c.Out holds c.Rows zero values, with
// NULL already set wherever a strict argument is NULL. The kernel writes fixed-width results by
// index, and may also write to the NULL positions.
type Kernel func(c *KernelCall)

type KernelCall struct {
	Args []Operand
	Out  *value.Vec
	Rows int
	Ctx  *Context
	Fail func(i int, err *value.Error)
}

// Appender computes row i of a strict function with a variable-length result and appends it to dst.
// It returns a nil slice if the result is NULL. It is called only for rows without NULL arguments.
type Appender func(x *Context, dst []byte, args []Operand, i int) ([]byte, *value.Error)

// Env is the environment in which an expression is evaluated.
type Env struct {
	Now   int64          // block time, in microseconds since 1970-01-01 UTC
	Role  string         // the role that signs the write, or "" if there is none
	Meter *Meter         // charged for calls; nil if they are not metered
	Draws VolatileSource // nil if volatile functions are not allowed
	Clock Clock          // nil if clock_timestamp() is Now
	// Caller has the subject and the custom settings of the write. It may be nil.
	Caller *Caller
	// Limits bounds the results of functions; nil for the defaults.
	Limits *Limits
	// Watermarks is set if the time arguments are watermarks. These may be outside the range of their
	// type, and no value represents infinity.
	Watermarks bool
	// Interrupt is called every few thousand rows and cancels the query by panicking. It is nil if the
	// query cannot be cancelled.
	Interrupt func()
	// Registers has the values of variables in a row program, and is nil elsewhere.
	Registers []value.Datum
	// Stack, if not nil, saves the allocations of calls that are evaluated for one row.
	Stack *Stack
}

// Stack holds the arguments and contexts of the calls that are running on one goroutine. Functions
// must not retain either.
type Stack struct {
	calls []*StackFrame
	depth int
}

// StackFrame is the memory of one call.
type StackFrame struct {
	Context
	Args []value.Datum
}

// Push returns a frame with room for n arguments, which is valid until Pop. s may be nil.
func (s *Stack) Push(n int) *StackFrame {
	if s == nil {
		return &StackFrame{Args: make([]value.Datum, n)}
	}
	if s.depth == len(s.calls) {
		s.calls = append(s.calls, &StackFrame{})
	}
	f := s.calls[s.depth]
	s.depth++
	f.Args = slices.Grow(f.Args[:0], n)[:n]
	return f
}

// Pop releases the last frame, and the values that it refers to. s may be nil.
func (s *Stack) Pop() {
	if s != nil {
		s.depth--
		f := s.calls[s.depth]
		f.Context = Context{}
		clear(f.Args)
	}
}

// RowError is the scalar error raised by one row.
type RowError struct {
	Row int
	Fn  Func // the function that raised the error
	Err *value.Error
}

// Operand is either a column of values or a single value that applies to all rows. Value i is at
// index i & Mask of Vec.
type Operand struct {
	Vec  *value.Vec
	Mask int // -1 for a column, 0 for a single value
}

func Column(v *value.Vec) Operand { return Operand{v, -1} }

func Single(v *value.Vec) Operand { return Operand{v, 0} }

func (o Operand) IsNull(i int) bool { return o.Vec.IsNull(i & o.Mask) }

// Column returns the operand as a column of n rows, broadcasting a single value.
func (o Operand) Column(n int) *value.Vec {
	if o.Mask != 0 {
		return o.Vec
	}
	v := value.NewVec(o.Vec.Type, n)
	if v.Type.Kind.Class() == value.ClassBytes {
		v.Bytes = slices.Grow(v.Bytes, n*len(o.Text(0)))
	}
	for range n {
		v.AppendFrom(o.Vec, 0)
	}
	return v
}

const CastName = "cast"

func CastID(from, to Shape) Func {
	return (&Form{Name: CastName, Result: to}).ID([]Shape{from})
}

func Malformed(format string, args ...any) *value.Error {
	return value.Errorf(value.StateMismatch, "malformed expression: "+format, args...)
}

// MaxArgs is the maximum number of arguments of a call, AND, OR, CASE or COALESCE.
const MaxArgs = 100

// Text returns the bytes of value i of a variable-length operand.
func (o Operand) Text(i int) []byte { return o.Vec.Text(i & o.Mask) }

// Texts converts the values of a variable-length column to strings. They are all substrings of one
// string, so a batch needs one allocation rather than one per row.
type Texts struct {
	all  string
	from uint32
}

// maxTextsBytes is the size above which a column is converted row by row instead, since a call may
// have a hundred arguments and stop after its first row.
const maxTextsBytes = 1 << 20

func TextsOf(v *value.Vec) (t Texts) {
	if n := v.Len(); n > 0 && v.Type.Kind.Class() == value.ClassBytes &&
		v.Offs[n]-v.Offs[0] <= maxTextsBytes {
		t.from = v.Offs[0]
		t.all = string(v.Bytes[t.from:v.Offs[n]])
	}
	return t
}

// Datum returns value i of v, the column from which t was created.
func (t Texts) Datum(v *value.Vec, i int) value.Datum {
	if t.all == "" || v.IsNull(i) {
		return v.Datum(i)
	}
	return value.Datum{Kind: v.Type.Kind, S: t.all[v.Offs[i]-t.from : v.Offs[i+1]-t.from]}
}

// Matcher returns a matcher for re, reusing the previous one if the pattern is the same.
func (x *Context) Matcher(re *regex.Regexp) *regex.Matcher {
	if x.re == nil || x.re.Regexp() != re {
		if x.re != nil {
			x.Steps += x.re.Spent()
		}
		if x.re = re.Matcher(); x.Env.Meter != nil {
			x.re.Allow(max(1, x.steps()-x.Steps))
		}
	}
	return x.re
}
