package instrument

import "encoding/binary"

// instruction validates and emits an instruction other than else and end, and reports whether it
// ends a basic block. Immediates are emitted in their shortest encoding.
func (b *body) instruction(op byte) (endsBlock bool) {
	switch {
	case numerics[op].arity > 0:
		b.numeric(op)
	case op >= opFirstLoad && op <= opLastStore:
		b.access(op)
	case op >= opLocalGet && op <= opTableSet:
		b.variable(op)
	case op >= opI32Const && op <= opF64Const:
		b.literal(op)
	case op == opBlock || op == opLoop || op == opIf:
		b.openControl(op)
		return op != opBlock
	case op >= opBr && op <= opReturn:
		b.branch(op)
		return true
	case op == opCall || op == opCallIndirect:
		b.call(op)
	case op == opSelect || op == opSelectTyped:
		b.selection(op)
	case op == opPrefix:
		b.prefixed(b.r.index(opTableFill+1, "opcode 0xfc"))
	default:
		b.other(op)
	}
	return op == opUnreachable
}

// index reads and emits an index into a space of n entries.
func (b *body) index(n int, what string) int {
	i := b.r.index(n, what)
	b.pending = appendUnsigned(b.pending, i)
	return i
}

func (b *body) tableType() ValueType { return b.tables[b.index(len(b.tables), "table")].typ }

// memoryZero reads and emits the memory index of an instruction.
func (b *body) memoryZero() {
	b.needMemory(b.r)
	if b.r.byte() != 0 {
		b.r.unsupported("multiple memories")
	}
	b.emit(0)
}

func (b *body) numeric(op byte) {
	n := numerics[op]
	for range n.arity {
		b.pop(n.in)
	}
	b.push(n.out)
	switch op {
	case opF32Copysign, opF64Copysign, opI32ReinterpretF32, opI64ReinterpretF64:
		b.canonicalise(n.in)
	}
	b.emit(op)
	b.steps += n.steps
}

func (b *body) access(op byte) {
	a := accesses[op-opFirstLoad]
	b.needMemory(b.r)
	align, offset := b.r.u32(), b.r.u32()
	if align > a.width {
		b.r.invalid("alignment is larger than natural")
	}
	if op < opFirstStore {
		b.pop(I32)
		b.push(a.typ)
	} else {
		b.pop(I32, a.typ)
		b.writes = b.writes || b.live()
		if a.typ == F32 || a.typ == F64 {
			b.canonicalise(a.typ)
		}
	}
	b.emit(op, byte(align))
	b.pending = binary.AppendUvarint(b.pending, uint64(offset))
	b.steps += slowSteps
}

func (b *body) variable(op byte) {
	b.steps++
	if op == opTableSet {
		b.markStale()
	}
	b.emit(op)
	switch op {
	case opLocalGet, opLocalSet, opLocalTee:
		t := b.vars[b.index(len(b.vars), "local")]
		if op != opLocalGet {
			b.pop(t)
		}
		if op != opLocalSet {
			b.push(t)
		}
	case opGlobalGet:
		b.push(b.globals[b.index(len(b.globals), "global")].typ)
	case opGlobalSet:
		g := b.globals[b.index(len(b.globals), "global")]
		if !g.mutable {
			b.r.invalid("global is immutable")
		}
		b.pop(g.typ)
		b.writes = b.writes || b.live()
	case opTableGet:
		b.pop(I32)
		b.push(b.tableType())
	case opTableSet:
		b.pop(I32, b.tableType())
	}
}

func (b *body) literal(op byte) {
	b.emit(op)
	b.steps++
	switch op {
	case opI32Const:
		b.pending = appendSigned(b.pending, b.r.signed(32))
		b.push(I32)
	case opI64Const:
		b.pending = appendSigned(b.pending, b.r.signed(64))
		b.push(I64)
	case opF32Const:
		b.emit(b.r.bytes(4)...)
		b.push(F32)
	case opF64Const:
		b.emit(b.r.bytes(8)...)
		b.push(F64)
	}
}

func (b *body) call(op byte) {
	b.emit(op)
	var t FuncType
	if op == opCall {
		t = b.typeOf(b.index(len(b.funcs), "function"))
		b.steps++
	} else {
		t = b.types[b.index(len(b.types), "type")]
		if b.tableType() != FuncRef {
			b.r.invalid("call_indirect needs a table of funcref")
		}
		b.pop(I32)
		b.steps += indirectSteps
	}
	b.pop(t.Params...)
	b.push(t.Results...)
}

func (b *body) selection(op byte) {
	b.emit(op)
	b.steps++
	b.pop(I32)
	if op == opSelectTyped {
		if b.r.u32() != 1 {
			b.r.invalid("select must have one type")
		}
		t := b.r.valueType()
		b.emit(1, byte(t))
		b.pop(t, t)
		b.push(t)
		return
	}
	t, u := b.popAny(), b.popAny()
	if t.isReference() || u.isReference() || t != u && t != anyType && u != anyType {
		b.r.invalid("select between %s and %s", u, t)
	}
	b.push(max(t, u)) // anyType is the least
}

func (b *body) other(op byte) {
	b.emit(op)
	b.steps++
	switch op {
	case opNop:
	case opUnreachable:
		b.markUnreachable()
	case opDrop:
		b.popAny()
	case opMemorySize:
		b.memoryZero()
		b.push(I32)
	case opMemoryGrow: // the host charges for the new pages
		b.memoryZero()
		b.pop(I32)
		b.push(I32)
		b.steps += slowSteps - 1
	case opRefNull:
		t := b.r.referenceType()
		b.emit(byte(t))
		b.push(t)
	case opRefIsNull:
		if t := b.popAny(); t != anyType && !t.isReference() {
			b.r.invalid("expected a reference, found %s", t)
		}
		b.push(I32)
	case opRefFunc:
		if !b.funcs[b.index(len(b.funcs), "function")].declared {
			b.r.invalid("undeclared function reference")
		}
		b.push(FuncRef)
	default:
		if proposal := proposalOf(op); proposal != "" {
			b.r.unsupported("%s", proposal)
		}
		b.r.invalid("unknown opcode %#02x", op)
	}
}

func (b *body) prefixed(op int) {
	switch op {
	case opMemoryInit, opMemoryCopy, opMemoryFill:
		b.chargeLength(bytesShift)
		b.writes = b.writes || b.live()
	case opTableInit, opTableCopy, opTableGrow, opTableFill:
		b.chargeLength(0)
		b.markStale()
	case opDataDrop, opElemDrop:
		b.markStale()
		b.steps++
	case opTableSize:
		b.steps++
	default:
		b.steps += slowSteps
	}
	b.emit(opPrefix, byte(op))
	switch op {
	case opMemoryInit, opMemoryCopy, opMemoryFill:
		if op == opMemoryInit {
			b.dataCopied[b.index(b.dataCount, "data segment")] = true
		} else if op == opMemoryCopy {
			b.memoryZero()
		}
		b.memoryZero()
		b.pop(I32, I32, I32)
	case opDataDrop:
		b.index(b.dataCount, "data segment")
	case opElemDrop:
		b.index(len(b.segments), "element segment")
	case opTableInit, opTableCopy:
		b.copyToTable(op)
	case opTableGrow:
		b.pop(b.tableType(), I32)
		b.push(I32)
	case opTableSize:
		b.tableType()
		b.push(I32)
	case opTableFill:
		b.pop(I32, b.tableType(), I32)
	default: // bit 1 selects the operand of a saturating truncation, and bit 2 the result
		b.pop(F32 - ValueType(op>>1&1))
		b.push(I32 - ValueType(op>>2))
	}
}

func (b *body) copyToTable(op int) {
	var t ValueType
	if op == opTableCopy {
		t = b.tableType()
	} else {
		s := b.segments[b.index(len(b.segments), "element segment")]
		if !s.passive { // engines differ on whether instantiation drops such a segment
			b.r.unsupported("table.init from a segment that is not passive")
		}
		t = s.typ
	}
	if u := b.tableType(); t != u {
		b.r.invalid("copy between %s and %s", t, u)
	}
	b.pop(I32, I32, I32)
}
