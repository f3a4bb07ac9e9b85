package expr

import (
	"math"
	"math/bits"
	"strings"

	"weir/stream/fn"
	"weir/stream/value"
)

// Integers evaluates arithmetic and comparisons of integers for one row, without calls or boxed
// values. A boolean is 0 or 1. ok is false if it meets a NULL or an error; EvalRow then decides.
type Integers func(row []value.Datum) (result int64, ok bool)

// CompileIntegers returns the evaluator of e and the number of its operations. The evaluator is nil
// if e has anything else.
func CompileIntegers(e Expr) (_ Integers, operations int) {
	if k := e.Type().Kind; !k.IsInteger() && k != value.Bool {
		return nil, 0
	}
	switch e := e.(type) {
	case Const:
		n, known := e.D.I, !e.D.IsNull()
		return func([]value.Datum) (int64, bool) { return n, known }, 0
	case Column:
		i := e.Index
		return func(row []value.Datum) (int64, bool) { return row[i].I, row[i].Kind != value.Null }, 0
	case *And:
		return compileOperands(e.Args, func(args []Integers) Integers { return untilEqual(0, args) })
	case *Or:
		return compileOperands(e.Args, func(args []Integers) Integers { return untilEqual(1, args) })
	case *Call:
		return compileOperands(e.Args, func(args []Integers) Integers { return integerCall(e, args) })
	}
	return nil, 0
}

func compileOperands(list []Expr, combine func([]Integers) Integers) (Integers, int) {
	args, operations := make([]Integers, len(list)), max(len(list)-1, 1)
	for i, e := range list {
		arg, n := CompileIntegers(e)
		if arg == nil {
			return nil, 0
		}
		args[i], operations = arg, operations+n
	}
	return combine(args), operations
}

// untilEqual returns AND for 0, and OR for 1.
func untilEqual(decisive int64, args []Integers) Integers {
	return func(row []value.Datum) (int64, bool) {
		for _, arg := range args {
			if n, ok := arg(row); !ok || n == decisive {
				return n, ok
			}
		}
		return 1 - decisive, true
	}
}

func integerCall(e *Call, args []Integers) Integers {
	name, _, _ := strings.Cut(string(e.Fn), "(")
	lo, hi := int64(0), int64(1)
	if e.T.Kind.IsInteger() {
		lo, hi = e.T.Kind.IntRange()
	}
	switch op := integerOperators[name]; {
	case op != nil && len(args) == 2:
		left, right := args[0], args[1]
		return func(row []value.Datum) (int64, bool) {
			a, knownA := left(row)
			b, knownB := right(row)
			n, ok := op(a, b)
			return n, ok && knownA && knownB && lo <= n && n <= hi
		}
	case len(args) != 1:
	case name == "not":
		return func(row []value.Datum) (int64, bool) {
			n, ok := args[0](row)
			return 1 - n, ok
		}
	case name == fn.CastName && e.T.Kind.IsInteger() && e.T == value.Of(e.T.Kind):
		return func(row []value.Datum) (int64, bool) {
			n, ok := args[0](row)
			return n, ok && lo <= n && n <= hi
		}
	}
	return nil
}

var integerOperators = map[string]func(a, b int64) (int64, bool){
	"add": func(a, b int64) (int64, bool) { return a + b, a+b > a == (b > 0) },
	"sub": func(a, b int64) (int64, bool) { return a - b, a-b < a == (b > 0) },
	"mul": func(a, b int64) (int64, bool) {
		hi, lo := bits.Mul64(uint64(max(a, -a)), uint64(max(b, -b)))
		return a * b, hi == 0 && lo <= math.MaxInt64
	},
	"div": func(a, b int64) (int64, bool) { return a / max(b, 1), b > 0 },
	"mod": func(a, b int64) (int64, bool) { return a % max(b, 1), b > 0 },
	"eq":  func(a, b int64) (int64, bool) { return truth(a == b) },
	"ne":  func(a, b int64) (int64, bool) { return truth(a != b) },
	"lt":  func(a, b int64) (int64, bool) { return truth(a < b) },
	"le":  func(a, b int64) (int64, bool) { return truth(a <= b) },
	"gt":  func(a, b int64) (int64, bool) { return truth(a > b) },
	"ge":  func(a, b int64) (int64, bool) { return truth(a >= b) },
}

func truth(b bool) (int64, bool) {
	if b {
		return 1, true
	}
	return 0, true
}
