package instrument

import "slices"

// body validates and rewrites function bodies, one after the other.
type body struct {
	*decoder
	r        *reader
	vars     []ValueType // parameters and locals
	stack    []ValueType
	controls []control
	height   int // the greatest len(stack) so far

	code        []byte // the finished basic blocks
	pending     []byte // the current basic block, whose charge is not yet known
	steps       int    // of the current basic block
	pendingTrap int    // the label of the trap at the start of the current basic block
	writes      bool   // the function writes to memory or to a global
	usesScratch bool
}

// control is an open block, loop or if, or the function itself.
type control struct {
	op          byte
	typ         FuncType
	base        int  // len(stack) below the parameters
	unreachable bool // after an unconditional branch
	omitted     bool // begins in unreachable code
}

func (c *control) labelTypes() []ValueType {
	if c.op == opLoop {
		return c.typ.Params
	}
	return c.typ.Results
}

// rewrite returns the instrumented form of the next entry of the code section.
func (b *body) rewrite(section *reader) []byte {
	r := section.sized()
	typeIndex := b.funcs[b.imports+b.out[codeSection].count].typ
	t := b.types[typeIndex]
	*b = body{
		decoder: b.decoder, r: r, vars: append(b.vars[:0], t.Params...), stack: b.stack[:0],
		controls: append(b.controls[:0], control{op: opBlock, typ: FuncType{Results: t.Results}}),
		code:     b.code[:0], pending: b.pending[:0], pendingTrap: 1,
	}
	for range r.u32() {
		n := int64(r.u32())
		r.atMost(int64(len(b.vars))+n, MaxFrame, "slots in a frame")
		b.locals = r.atMost(int64(b.locals)+n, MaxLocals, "locals")
		local := r.valueType()
		for range n {
			b.vars = append(b.vars, local)
		}
	}
	b.Operands += int64(len(b.vars))
	b.steps = frameSteps + len(b.vars)
	for len(b.controls) > 0 {
		// Unreachable code is validated but not emitted, so engines need not agree on it.
		live, length, steps := b.live(), len(b.pending), b.steps
		op := r.byte()
		if op == opElse || op == opEnd {
			b.closeControl(op)
			continue
		}
		endsBlock := b.instruction(op)
		if !live {
			b.pending, b.steps = b.pending[:length], steps
		} else if endsBlock {
			b.endBasicBlock()
		}
	}
	if !r.done() {
		r.invalid("code after the end of a function")
	}
	out := appendSized(nil, b.enclose(typeIndex))
	r.atMost(int64(len(b.out[codeSection].bytes)+len(out)), MaxCodeBytes,
		"bytes of instrumented code")
	return out
}

func (b *body) top() *control { return &b.controls[len(b.controls)-1] }

func (b *body) live() bool { return !b.top().unreachable && !b.top().omitted }

func (b *body) push(types ...ValueType) {
	b.stack = append(b.stack, types...)
	b.Operands += int64(len(types))
	if len(b.stack) > b.height {
		b.height = len(b.stack)
		b.r.atMost(int64(len(b.vars)+b.height), MaxFrame, "slots in a frame")
	}
}

// expect checks the types on top of the stack, and returns how many of them are really there:
// unreachable code can pop any number of operands.
func (b *body) expect(types []ValueType) int {
	b.Operands += int64(len(types))
	c := b.top()
	n := min(len(types), len(b.stack)-c.base)
	if n < len(types) && !c.unreachable {
		b.r.invalid("expected %s, found an empty stack", types[len(types)-n-1])
	}
	for i, got := range b.stack[len(b.stack)-n:] {
		if want := types[len(types)-n+i]; got != want && got != anyType && want != anyType {
			b.r.invalid("expected %s, found %s", want, got)
		}
	}
	return n
}

func (b *body) pop(types ...ValueType) { b.stack = b.stack[:len(b.stack)-b.expect(types)] }

func (b *body) popAny() ValueType {
	t := anyType
	if len(b.stack) > b.top().base {
		t = b.stack[len(b.stack)-1]
	}
	b.pop(anyType)
	return t
}

func (b *body) markUnreachable() {
	c := b.top()
	b.stack, c.unreachable = b.stack[:c.base], true
}

func (b *body) openControl(op byte) {
	var t FuncType
	b.emit(op)
	switch first := b.r.peek(); {
	case first == emptyBlockType:
		b.emit(b.r.byte())
	case first&0xc0 == 0x40: // a negative number of one byte
		t.Results = []ValueType{b.r.valueType()}
		b.emit(first)
	default:
		i := b.r.signed(33)
		if i < 0 || i >= int64(len(b.types)) {
			b.r.invalid("unknown type %d", i)
		}
		t, b.pending = b.types[i], appendSigned(b.pending, i)
	}
	if op == opIf {
		b.pop(I32)
	}
	b.pop(t.Params...)
	b.r.atMost(int64(len(b.controls)), MaxNesting, "nested blocks")
	b.controls = append(b.controls, control{op: op, typ: t, base: len(b.stack), omitted: !b.live()})
	b.push(t.Params...)
	b.steps += labelSteps
}

// closeControl handles else and end.
func (b *body) closeControl(op byte) {
	c := b.top()
	b.pop(c.typ.Results...)
	omitted := c.omitted
	switch {
	case len(b.stack) != c.base:
		b.r.invalid("values remain on the stack at the end of a block")
	case op == opElse && c.op != opIf:
		b.r.invalid("else without if")
	case op == opElse:
		c.op, c.unreachable = opElse, false
		b.push(c.typ.Params...)
	case c.op == opIf && !slices.Equal(c.typ.Params, c.typ.Results):
		b.r.invalid("if without else has type %s", c.typ)
	default:
		b.controls = b.controls[:len(b.controls)-1]
		b.push(c.typ.Results...)
	}
	if !omitted {
		b.emit(op)
		b.endBasicBlock()
	}
}

// label reads and emits a label, and returns the types that a branch to it carries.
func (b *body) label() []ValueType {
	return b.controls[len(b.controls)-1-b.index(len(b.controls), "label")].labelTypes()
}

func (b *body) branch(op byte) {
	var types []ValueType
	switch op {
	case opReturn: // leaves through the epilogue
		b.emitIndexed(opBr, len(b.controls)-1)
		types = b.controls[0].typ.Results
	case opBr:
		b.emit(op)
		types = b.label()
	case opBrIf:
		b.emit(op)
		b.pop(I32)
		types = b.label()
	case opBrTable:
		b.pop(I32)
		n := b.r.count(MaxBranchTable, "labels in a branch table")
		b.emitIndexed(op, n)
		types = b.label()
		for range n {
			other := b.label()
			if len(other) != len(types) {
				b.r.invalid("labels of a branch table carry different numbers of values")
			}
			b.expect(other)
		}
	}
	b.pop(types...)
	b.steps += branchSteps + len(types)/4
	if op == opBrIf {
		b.push(types...)
	} else {
		b.markUnreachable()
	}
}
