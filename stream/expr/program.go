package expr

import (
	"cmp"
	"slices"

	"weir/internal/invariant"
	"weir/stream/batch"
	"weir/stream/fn"
	"weir/stream/fn/library"
	"weir/stream/fn/volatile"
	"weir/stream/value"
)

// Program is a compiled expression. It is immutable and may be used by several goroutines.
type Program struct {
	root node
	t    value.Type
	col  int // the input column that the expression is, -1 if it is more than that
	// texts: texts, documents or arrays are computed on the way.
	texts bool
}

// Compile prepares e for evaluation over batches. e must be well-formed (see Check).
func Compile(e Expr) (*Program, error) {
	if err := Check(e, nil); err != nil {
		return nil, err
	}
	p := &Program{root: newCompiler(e).compile(e), t: e.Type(), col: -1, texts: makesTexts(e)}
	if c, ok := e.(Column); ok {
		p.col = c.Index
	}
	return p, nil
}

// Type returns the type of the result.
func (p *Program) Type() value.Type { return p.t }

// ConstantBytes returns the length of the value if the expression is a constant, and otherwise 0.
// Eval copies it for each row without charging for that.
func (p *Program) ConstantBytes() int64 {
	if c, ok := p.root.(constNode); ok {
		return int64(len(c.v.Bytes))
	}
	return 0
}

// OwnBytes returns the memory of a result of Eval, unless that is a column of the input.
func (p *Program) OwnBytes(result *value.Vec) int64 {
	if p.col >= 0 {
		return 0
	}
	return batch.Bytes(result)
}

// Eval evaluates the expression for every row of b. The column has NULL at rows with an error;
// errors are in ascending order of rows, one a row. The column may share storage with b.
func (p *Program) Eval(b *batch.Batch, env fn.Env) (*value.Vec, []fn.RowError) {
	if p.col >= 0 {
		return b.Cols[p.col], nil
	}
	if b.Len > Piece && (p.texts || env.Interrupt != nil) {
		return p.evalChunked(b, env)
	}
	r := &run{b: b, env: env}
	result := p.root.eval(r, nil, b.Len)
	r.holdCopies(result, b.Len)
	out := result.Column(b.Len)
	if len(r.errs) > 0 {
		out = nullAtErrors(out, &r.failed)
	}
	slices.SortFunc(r.errs, func(x, y fn.RowError) int { return cmp.Compare(x.Row, y.Row) })
	return out, r.errs
}

// nullAtErrors makes the rows with an error NULL: a function that takes NULLs may have gone on
// from the NULL of its failed argument.
func nullAtErrors(v *value.Vec, failed *value.Bitmap) *value.Vec {
	out := value.NewVec(v.Type, v.Len())
	for i := range v.Len() {
		if failed.Get(i) {
			out.AppendNull()
		} else {
			out.AppendFrom(v, i)
		}
	}
	return out
}

// Filter returns the rows of b for which the expression, a boolean, is true.
func (p *Program) Filter(b *batch.Batch, env fn.Env) (sel []int32, errs []fn.RowError) {
	invariant.Check(p.t.Kind == value.Bool, "filter of type %v", p.t)
	v, errs := p.Eval(b, env)
	sel, n := make([]int32, len(v.Ints)), 0
	for i, x := range v.Ints {
		if sel[n] = int32(i); x != 0 { // NULL keeps 0 in its slot
			n++
		}
	}
	return sel[:n], errs
}

// run is one evaluation.
type run struct {
	b      *batch.Batch
	env    fn.Env
	errs   []fn.RowError
	failed value.Bitmap
	costly int // calls whose work followed from their arguments
	known  [maxShared]cachedResult
	// held is the size of the operands that enclosing nodes have evaluated and still need. It is
	// counted only in ad hoc queries.
	held int
}

// fail records the first error of a row.
func (r *run) fail(row int, id fn.Func, err *value.Error) {
	if !r.failed.Get(row) {
		r.failed.Set(row)
		r.errs = append(r.errs, fn.RowError{Row: row, Fn: id, Err: err})
	}
}

// node is a compiled expression. eval computes it for the n rows of the batch that sel names
// (nil: all rows), result i belonging to row sel[i].
type node interface {
	eval(r *run, sel []int32, n int) fn.Operand
}

// rowAt is the row of the batch that result i belongs to.
func rowAt(sel []int32, i int) int {
	if sel == nil {
		return i
	}
	return int(sel[i])
}

func (c *compiler) compile(e Expr) node {
	switch e.(type) {
	case Column, Const, *Blob:
	default:
		if e.Type().Kind.Class() == value.ClassBytes {
			return longNode{c.form(e), e.Type()}
		}
	}
	return c.form(e)
}

func (c *compiler) form(e Expr) node {
	switch e := e.(type) {
	case Column:
		return columnNode(e.Index)
	case Const:
		v := value.NewVec(e.T, 1)
		v.AppendDatum(e.D)
		return constNode{v}
	case *Blob:
		return c.form(blobValue)
	case *Call:
		if e.Fn == volatile.Let { // for EXPLAIN: programs never evaluate volatile functions
			return c.compile(e.Args[2])
		}
		if e.Fn == library.Try {
			return &tryNode{c.compile(e.Args[0]), c.compile(e.Args[1]), e.T}
		}
		if e.Fn == volatile.Compute {
			return newComputeNode(e, c.compile(e.Args[1]))
		}
		f, _ := library.Find(e.Fn)
		n := &callNode{
			fn: e.Fn, f: f, args: c.all(e.Args), t: e.T, in: typesOf(f, e.Args),
			scalar: prepared(f, e.Args), work: workOf(f, e.Args), weight: weightOf(e),
			rate: argumentRate(f, e), parses: parses(f, e), blob: blobOf(e),
		}
		if n.scalar == nil {
			n.scalar, n.anew = f.Scalar, true
		}
		return c.share(e, n)
	case *And:
		return &logicNode{args: c.all(e.Args), decides: 0}
	case *Or:
		return &logicNode{args: c.all(e.Args), decides: 1}
	case *Case:
		return &caseNode{
			whens: c.all(e.Whens), thens: c.all(e.Thens), t: e.T,
			otherwise: c.compile(orNull(e.Else, e.T)),
		}
	case *Coalesce:
		return &coalesceNode{args: c.all(e.Args), t: e.T}
	case *Row:
		return &rowNode{args: c.all(e.Args), t: e.T}
	case *Field:
		return &fieldNode{arg: c.compile(e.Arg), index: e.Index, t: e.T}
	}
	invariant.Fail("expression of unknown form %T", e)
	return nil
}

// prepared returns the function specialised for its constant arguments, or nil if it has no such
// form.
func prepared(f *fn.Form, args []Expr) fn.Scalar {
	if f.Prepare == nil {
		return nil
	}
	return f.Prepare(constants(args))
}

// constants returns the values of the arguments that are constants other than NULL.
func constants(args []Expr) []*value.Datum {
	consts := make([]*value.Datum, len(args))
	for i, a := range args {
		if c, ok := a.(Const); ok && !c.D.IsNull() {
			consts[i] = &c.D
		}
	}
	return consts
}

// orNull is the ELSE branch of a CASE.
func orNull(e Expr, t value.Type) Expr {
	if e == nil {
		return Const{T: t}
	}
	return e
}

func (c *compiler) all(es []Expr) []node {
	out := make([]node, len(es))
	for i, e := range es {
		out[i] = c.compile(e)
	}
	return out
}

type columnNode int

func (c columnNode) eval(r *run, sel []int32, n int) fn.Operand {
	v := r.b.Cols[c]
	if sel != nil && len(sel) != v.Len() { // it ascends, so as many rows as there are are all
		if chargeGather(r.env.Meter, v, sel); r.env.Meter.Overdrawn() {
			return r.stop(sel, n, "", v.Type)
		}
		if v.Offs != nil && r.env.Limits.Reserves() {
			r.hold(batch.GatheredBytes([]*value.Vec{v}, sel))
		}
		v = v.Gather(sel)
	}
	return fn.Column(v)
}

type constNode struct{ v *value.Vec }

func (c constNode) eval(*run, []int32, int) fn.Operand { return fn.Single(c.v) }

// typesOf returns the types of arguments if f sees them.
func typesOf(f *fn.Form, args []Expr) []value.Type {
	if !f.NeedsTypes {
		return nil
	}
	out := make([]value.Type, len(args))
	for i, a := range args {
		out[i] = a.Type()
	}
	return out
}
