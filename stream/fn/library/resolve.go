package library

import (
	"slices"
	"strings"

	"weir/stream/fn"
	"weir/stream/value"
)

// Resolve picks the overload of an operator or function for argument types, as PostgreSQL does
// (chapter 10 of its manual): an exact match, else the candidate that implicit casts reach with
// the most exact matches, then the most preferred types. Kind Null stands for an untyped literal
// ('...' or NULL).
//
// name is an operator ("+", "||", "~~"; "-" with one argument is negation), a function in lower
// case ("date_trunc"), or one of the forms that grammar spells out: "not", "is_null",
// "is_not_null", "is_true", "is_not_true", "is_false", "is_not_false", "is_unknown",
// "is_not_unknown", "is_distinct", "is_not_distinct", "extract", "position" (string first),
// "substring", "overlay", "btrim", "ltrim", "rtrim", "greatest", "least", or for arrays "ARRAY[]"
// (the elements), "[]" (array, subscript) and "[:]" (array, first, last).
//
// casts has the type that each argument must be cast to (with Cast, or by reading an untyped
// literal), result the type of the call. The error is a *value.Error: 42883 or 42725.
func Resolve(
	name string, args []value.Type,
) (id fn.Func, casts []value.Type, result value.Type, err error) {
	return resolve("", name, args)
}

// resolve chooses among the variants with a prefix, or for "" among the functions of SQL.
func resolve(
	prefix, name string, args []value.Type,
) (id fn.Func, casts []value.Type, result value.Type, err error) {
	kinds := make([]fn.Shape, len(args))
	for i, t := range args {
		kinds[i] = fn.ShapeOf(t)
	}
	lib, isOp := library.meant(name, len(args))
	all := library.candidates(lib, kinds)
	if prefix != "" {
		all = library.variants[prefix+lib]
	}
	f, e := choose(all, lib, kinds, isOp)
	if e != nil {
		return "", nil, value.Type{}, describe(e, name, args, isOp)
	}
	want := make([]fn.Shape, len(args))
	casts = make([]value.Type, len(args))
	for i := range args {
		want[i] = f.Arg(i)
		if f.TakesAny(i) && args[i].Kind != value.Null {
			want[i] = kinds[i]
		}
		casts[i] = fn.PlainType(want[i])
		if kinds[i] == want[i] {
			casts[i] = args[i]
		}
	}
	if overRows(f) {
		result, err = shareRowType(f, casts, args)
		return f.ID(want), casts, result, err
	}
	if len(f.Args) > 0 && f.Args[0] == value.Record {
		if err := recordsAlike(casts, args); err != nil {
			return "", nil, value.Type{}, err
		}
	}
	return f.ID(want), casts, resultType(f, casts), nil
}

// recordsAlike gives NULLs among the records of a call the type of the others, and refuses those
// whose fields differ, which cannot be compared.
func recordsAlike(casts, args []value.Type) error {
	var first *value.Type
	for i := range casts {
		switch {
		case args[i].Kind != value.Record:
		case first == nil:
			first = &casts[i]
		default:
			if err := value.CheckComparable(*first, casts[i]); err != nil {
				return err
			}
		}
	}
	for i := range casts {
		if casts[i].Kind == value.Record && first != nil && args[i].Kind == value.Null {
			casts[i] = *first
		}
	}
	return nil
}

// meant returns the name under which the table has a function or an operator of n operands.
func (s *spelling) meant(name string, n int) (own string, isOp bool) {
	if n == 1 {
		if own, ok := s.operators["unary "+name]; ok {
			return own, true
		}
	}
	if own, ok := s.operators[name]; ok {
		return own, true
	}
	if own, ok := s.aliases[name]; ok {
		return own, false
	}
	if s.unnamed[name] {
		return "", false
	}
	return name, false
}

// resultType is the kind that f returns; functions that pick one of their arguments keep a
// modifier that all of them share.
func resultType(f *fn.Form, args []value.Type) value.Type {
	if fn.IsArray(f.Result) && f.Name == "array" && len(args) > 0 && allEqual(args) {
		return value.ArrayOf(args[0])
	}
	if f.Name != "greatest" && f.Name != "least" && f.Name != "pos" {
		return fn.PlainType(f.Result)
	}
	if !allEqual(args) {
		return fn.PlainType(f.Result)
	}
	return args[0]
}

func allEqual(types []value.Type) bool {
	for _, t := range types {
		if t != types[0] {
			return false
		}
	}
	return true
}

// choose finds the overload, or returns the bare SQLSTATE of the failure.
func choose(all []*fn.Form, name string, kinds []fn.Shape, isOp bool) (*fn.Form, *value.Error) {
	if besideReal(name, kinds) {
		kinds = []fn.Shape{value.Float8, value.Float8}
	}
	for _, f := range all {
		if f.Accepts(kinds) {
			return f, nil
		}
	}
	if name == "concat_op" {
		return chooseConcat(all, kinds)
	}
	if isOp && len(kinds) == 2 { // one untyped operand takes the type of the other
		same := [2]fn.Shape{kinds[0], kinds[1]}
		if same[0] == value.Null {
			same[0] = same[1]
		} else if same[1] == value.Null {
			same[1] = same[0]
		}
		for _, f := range all {
			if f.Accepts(same[:]) {
				return f, nil
			}
		}
	}
	cands := reachable(all, kinds)
	if len(cands) == 0 {
		return nil, &value.Error{SQLState: value.StateUndefined}
	}
	if len(cands) > 1 {
		cands = narrow(cands, kinds)
	}
	if len(cands) != 1 {
		return nil, &value.Error{SQLState: value.StateAmbiguous}
	}
	return cands[0], nil
}

// besideReal reports an operator with float4 on one side and another number on the other. They meet
// as float8: PostgreSQL has operators of float4 and float8 for arithmetic and comparisons, which
// this library leaves out since both give the same.
func besideReal(name string, kinds []fn.Shape) bool {
	switch name {
	case "add", "sub", "mul", "div", "eq", "ne", "lt", "le", "gt", "ge", "is_distinct",
		"is_not_distinct":
	default:
		return false
	}
	return len(kinds) == 2 && kinds[0] != kinds[1] &&
		(kinds[0] == value.Float4 || kinds[1] == value.Float4) &&
		category(kinds[0]) == 'N' && category(kinds[1]) == 'N'
}

// chooseConcat: || takes any type but an array beside a text, written as text, two bytea, two
// jsonb, and arrays beside arrays or elements, cast to a common type of elements.
func chooseConcat(all []*fn.Form, kinds []fn.Shape) (*fn.Form, *value.Error) {
	if len(kinds) == 2 && (fn.IsArray(kinds[0]) || fn.IsArray(kinds[1])) {
		return chooseArrayConcat(all, kinds)
	}
	want := value.Null
	if len(kinds) == 2 {
		x, y := kinds[0], kinds[1]
		if x == value.Null {
			x, y = y, x
		}
		switch {
		case y == value.Null && (x == value.Bytea || x == value.JSONB):
			want = x
		case y == value.Null || x == value.Text || y == value.Text:
			want = value.Text
		}
	}
	for _, f := range all {
		if f.Accepts([]fn.Shape{want, want}) {
			return f, nil
		}
	}
	return nil, &value.Error{SQLState: value.StateUndefined}
}

// chooseArrayConcat: an untyped operand is an array.
func chooseArrayConcat(all []*fn.Form, kinds []fn.Shape) (*fn.Form, *value.Error) {
	var elems []value.Type
	want := [2]fn.Shape{}
	for i, k := range kinds {
		switch {
		case fn.IsArray(k):
			want[i] = fn.ArrayBit
			elems = append(elems, value.Of(fn.ElemOf(k)))
		case k == value.Null:
			want[i] = fn.ArrayBit
		default:
			elems = append(elems, value.Of(k))
		}
	}
	common, err := CommonType(elems)
	if err != nil {
		return nil, &value.Error{SQLState: value.StateUndefined}
	}
	for i := range want {
		want[i] |= common.Kind
	}
	for _, f := range all {
		if f.Accepts(want[:]) {
			return f, nil
		}
	}
	return nil, &value.Error{SQLState: value.StateUndefined}
}

// reachable keeps the candidates whose arguments implicit casts reach.
func reachable(all []*fn.Form, kinds []fn.Shape) []*fn.Form {
	var out []*fn.Form
	for _, f := range all {
		if len(kinds) != len(f.Args) && !(f.Variadic && len(kinds) >= len(f.Args)) ||
			len(kinds) > fn.MaxArgs {
			continue
		}
		ok := true
		for i, k := range kinds {
			ok = ok && (k == value.Null || k == f.Arg(i) || f.TakesAny(i) ||
				castable(k, f.Arg(i), implicitCast) && !takesNoCast(f, k))
		}
		if ok {
			out = append(out, f)
		}
	}
	return out
}

// takesNoCast reports whether f takes an argument of shape k only without a cast.
func takesNoCast(f *fn.Form, k fn.Shape) bool {
	return f.ExactArrays && (fn.IsArray(k) || slices.ContainsFunc(f.Args, value.Kind.Ranged))
}

// best keeps the candidates with the highest score.
func best(cands []*fn.Form, score func(*fn.Form) int) []*fn.Form {
	var out []*fn.Form
	top := -1
	for _, f := range cands {
		switch s := score(f); {
		case s > top:
			out, top = append(out[:0:0], f), s
		case s == top:
			out = append(out, f)
		}
	}
	return out
}

// narrow is func_select_candidate of PostgreSQL's parse_func.c.
func narrow(cands []*fn.Form, kinds []fn.Shape) []*fn.Form {
	count := func(f *fn.Form, ok func(have, want fn.Shape) bool) int {
		n := 0
		for i, k := range kinds {
			if k != value.Null && ok(k, f.Arg(i)) {
				n++
			}
		}
		return n
	}
	exact := func(have, want fn.Shape) bool { return have == want }
	preferred := func(have, want fn.Shape) bool { return have == want || isPreferred(want) }
	cands = best(cands, func(f *fn.Form) int { return count(f, exact) })
	if len(cands) > 1 {
		cands = best(cands, func(f *fn.Form) int { return count(f, preferred) })
	}
	if len(cands) > 1 {
		cands = narrowUntyped(cands, kinds)
	}
	if len(cands) > 1 {
		cands = narrowSame(cands, kinds)
	}
	return cands
}

// narrowUntyped decides untyped arguments by category: text where a candidate takes it, else
// the category that all candidates share, and its preferred type where one takes that.
func narrowUntyped(cands []*fn.Form, kinds []fn.Shape) []*fn.Form {
	for i, k := range kinds {
		if k != value.Null {
			continue
		}
		cat := category(cands[0].Arg(i))
		shared := true
		for _, f := range cands {
			shared = shared && category(f.Arg(i)) == cat
			if category(f.Arg(i)) == 'S' {
				cat, shared = 'S', true
				break
			}
		}
		if !shared {
			return cands
		}
		kept := best(cands, func(f *fn.Form) int {
			switch {
			case category(f.Arg(i)) != cat:
				return 0
			case isPreferred(f.Arg(i)):
				return 2
			}
			return 1
		})
		cands = kept
	}
	return cands
}

// narrowSame tries untyped arguments as the one type that all typed arguments share.
func narrowSame(cands []*fn.Form, kinds []fn.Shape) []*fn.Form {
	known := value.Null
	for _, k := range kinds {
		if k != value.Null && known != value.Null && k != known {
			return cands
		}
		if k != value.Null {
			known = k
		}
	}
	var out []*fn.Form
	for _, f := range cands {
		ok := known != value.Null
		for i := range kinds {
			ok = ok && (f.Arg(i) == known || castable(known, f.Arg(i), implicitCast))
		}
		if ok {
			out = append(out, f)
		}
	}
	if len(out) == 1 {
		return out
	}
	return cands
}

// category is PostgreSQL's type category.
func category(k fn.Shape) byte {
	if fn.IsArray(k) {
		return 'A'
	}
	if k.Ranged() {
		return 'R'
	}
	switch k {
	case value.Record:
		return 'P'
	case value.Bool:
		return 'B'
	case value.Int2, value.Int4, value.Int8, value.Numeric, value.Float4, value.Float8:
		return 'N'
	case value.Text:
		return 'S'
	case value.Date, value.Time, value.Timestamp, value.TimestampTZ:
		return 'D'
	case value.Interval:
		return 'T'
	}
	return 'U'
}

// isPreferred reports the preferred type of its category.
func isPreferred(k fn.Shape) bool {
	switch k {
	case value.Bool, value.Float8, value.Text, value.TimestampTZ, value.Interval:
		return true
	}
	return false
}

// describe gives the failure PostgreSQL's words.
func describe(e *value.Error, name string, args []value.Type, isOp bool) *value.Error {
	names := make([]string, len(args))
	for i, t := range args {
		names[i] = t.String()
	}
	what, verb := "function ", " does not exist"
	call := name + "(" + strings.Join(names, ", ") + ")"
	if isOp {
		what = "operator "
		call = strings.Join(append(names[:len(names)-1:len(names)-1], name, names[len(names)-1]), " ")
	}
	what += call
	if e.SQLState == value.StateAmbiguous {
		verb = " is not unique"
	}
	return &value.Error{SQLState: e.SQLState, Msg: what + verb}
}

// Outranked reports whether PostgreSQL would prefer a function with the given parameters to the
// built-in scalar and set-returning functions of a name.
func Outranked(name string, args, params []value.Type) bool {
	rival, kinds := &fn.Form{}, make([]fn.Shape, len(args))
	for i, t := range args {
		kinds[i], rival.Args = fn.ShapeOf(t), append(rival.Args, fn.ShapeOf(params[i]))
	}
	lib, _ := library.meant(name, len(args))
	all := slices.Concat(library.byName[lib], setLibrary.scalars.byName[name], []*fn.Form{rival})
	f, _ := choose(all, lib, kinds, false)
	return f == rival
}
