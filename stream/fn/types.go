package fn

import (
	"slices"

	"weir/stream/regex"
	"weir/stream/value"
)

// Func names one overload of the function library for ever: a plan stores it. Names are
// "<name>(<kind>,...)" such as "add(int4,int4)", "cast(text):int4", "date_trunc(text,timestamp)".
type Func string

// Context is what a scalar function sees beside its arguments.
type Context struct {
	Env  Env
	Type value.Type     // result type, whose modifier casts apply
	In   []value.Type   // types of the arguments, of functions that are typed
	re   *regex.Matcher // the last one of this call, kept from row to row
	// Kept is what a function made of KeptFor, one of its arguments, when it was last called: the
	// next rows mostly have the same. Nil before the first row.
	Kept    any
	KeptFor string
	// Steps are what a function counts whose Work says so; those of Matcher come by themselves.
	Steps int
}

// Scalar computes one value. Strict functions never see NULL.
type Scalar func(x *Context, a []value.Datum) (value.Datum, *value.Error)

// Form is one overload of the library.
type Form struct {
	*About // nil: nothing is said
	Topic  Topic
	Name   string
	Args   []Shape
	Result Shape
	// Variadic: the last of args may repeat.
	Variadic bool
	// anyKind: arguments from the last of args on may have any kind.
	anyKind bool
	// Nullable: called with NULLs; otherwise a NULL argument makes the result NULL.
	Nullable bool
	// Hidden: found by Func, not by Resolve.
	Hidden bool
	// Total: never raises an error.
	Total bool
	// Draws: each call gives something else, see Draws.
	Draws bool
	// Ambient: the result depends on Env beside the arguments, so a call is never a constant.
	Ambient bool
	// Alike: arrays are not cast to fit, as PostgreSQL's anyarray demands.
	Alike bool
	// NeedsTypes: called with the types of its arguments.
	NeedsTypes bool
	Scalar     Scalar
	Kernel     Kernel // nil: the scalar in a loop
	// Appender computes a function of byte columns, see runAppender; nil: none.
	Appender Appender
	// Prepare specialises the scalar to arguments that are constant, nil where they are not;
	// its result, or nil, stands for scalar in a compiled program.
	Prepare func(consts []*value.Datum) Scalar
	Work    Work
}

// ID returns the Func that names f applied to kinds.
func (f *Form) ID(kinds []Shape) Func {
	var room [64]byte
	b := append(append(room[:0], f.Name...), '(')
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

// Accepts reports whether f takes exactly kinds.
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

// Define is shorthand for tables of functions.
func Define(name string, ret Shape, fn Scalar, args ...Shape) *Form {
	return &Form{Name: name, Args: args, Result: ret, Scalar: fn}
}

// Fast attaches a kernel.
func (f *Form) Fast(k Kernel) *Form {
	f.Kernel = k
	return f
}

// Callable marks f as called with NULLs.
func (f *Form) Callable() *Form {
	f.Nullable = true
	return f
}

// Repeating marks the last argument as variadic.
func (f *Form) Repeating() *Form {
	f.Variadic = true
	return f
}

// Wild marks the last argument as variadic and of any kind.
func (f *Form) Wild() *Form {
	f.anyKind = true
	return f.Repeating()
}

// Matching marks f as taking arrays of just the kinds that it names.
func (f *Form) Matching() *Form {
	f.Alike = true
	return f
}

// Prepared lets f make use of constant arguments once a program.
func (f *Form) Prepared(fn func(consts []*value.Datum) Scalar) *Form {
	f.Prepare = fn
	return f
}

// Building attaches an appender.
func (f *Form) Building(a Appender) *Form {
	f.Appender = a
	return f
}

// Typed makes f see the types of its arguments.
func (f *Form) Typed() *Form {
	f.NeedsTypes = true
	return f
}

// Safe marks f as never raising an error.
func (f *Form) Safe() *Form {
	f.Total = true
	return f
}

// Kernel computes a function for many rows. out holds c.rows zero values with the NULLs of
// strict arguments already set; fixed-width results are written by index, at NULLs too.
type Kernel func(c *KernelCall)

type KernelCall struct {
	Args []Operand
	Out  *value.Vec
	Rows int
	Ctx  *Context
	Fail func(i int, err *value.Error)
}

// Appender computes value i of a byte column for a strict function: it appends the value to dst.
// Where the value is NULL it returns a nil slice. It sees only rows whose arguments are not NULL.
type Appender func(x *Context, dst []byte, args []Operand, i int) ([]byte, *value.Error)

// Env is what an expression may know beside its row.
type Env struct {
	Now   int64  // block time: microseconds since 1970-01-01 UTC
	Role  string // that signs the write; "": there is none
	Meter *Meter // of the work of calls; nil: nobody counts
	Draws Draws  // what functions draw from; nil: they may not
	// Watermarks: the times are watermarks, which may lie outside the range of their type. None of
	// them means infinity.
	Watermarks bool
	// Interrupt is called every few thousand rows of a query that may be ended, and panics to end it;
	// nil for all others.
	Interrupt func()
}

// RowError is the scalar error of one row.
type RowError struct {
	Row int
	Fn  Func // that raised it
	Err *value.Error
}

// Operand is a column of results, or one value for all rows: value i is vec[i & mask].
type Operand struct {
	Vec  *value.Vec
	Mask int // -1: a column; 0: one value
}

func Column(v *value.Vec) Operand { return Operand{v, -1} }

func Single(v *value.Vec) Operand { return Operand{v, 0} }

func (o Operand) IsNull(i int) bool { return o.Vec.IsNull(i & o.Mask) }

// Column spreads a single value over n rows.
func (o Operand) Column(n int) *value.Vec {
	if o.Mask != 0 {
		return o.Vec
	}
	v := value.NewVec(o.Vec.Type, n)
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

// MaxArgs is the largest number of arguments of one call, And, Or, Case or Coalesce.
const MaxArgs = 100

// Text returns the bytes of value i of a byte column.
func (o Operand) Text(i int) []byte { return o.Vec.Text(i & o.Mask) }

// Texts makes strings of the values of a byte column: parts of one string, so that a batch costs
// one allocation and not one a row.
type Texts struct {
	whole string
	from  uint32
}

func TextsOf(v *value.Vec) (t Texts) {
	if n := v.Len(); n > 0 && v.Type.Kind.Class() == value.ClassBytes {
		t.from = v.Offs[0]
		t.whole = string(v.Bytes[t.from:v.Offs[n]])
	}
	return t
}

// Datum is value i of the column v that t is of.
func (t Texts) Datum(v *value.Vec, i int) value.Datum {
	if t.whole == "" || v.IsNull(i) {
		return v.Datum(i)
	}
	return value.Datum{Kind: v.Type.Kind, S: t.whole[v.Offs[i]-t.from : v.Offs[i+1]-t.from]}
}

// Matcher returns the matcher of a pattern, the one before if it is the same.
func (x *Context) Matcher(re *regex.Regexp) *regex.Matcher {
	if x.re == nil || x.re.Regexp() != re {
		if x.re != nil {
			x.Steps += x.re.Spent()
		}
		if x.re = re.Matcher(); x.Env.Meter != nil {
			x.re.Allow(max(1, x.Env.Meter.steps()-x.Steps))
		}
	}
	return x.re
}
