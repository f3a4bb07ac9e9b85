package instrument

// The scratch locals, by their position after the function's own.
const (
	scratchI32 = iota
	scratchF32
	scratchF64
)

func (b *body) emit(code ...byte) { b.pending = append(b.pending, code...) }

func (b *body) emitIndexed(op byte, i int) { b.pending = appendIndexed(b.pending, op, i) }

func appendIndexed(dst []byte, op byte, i int) []byte { return appendUnsigned(append(dst, op), i) }

func (b *body) appendGlobal(dst []byte, op byte, added int) []byte {
	return appendIndexed(dst, op, len(b.globals)+added)
}

func (b *body) scratch(which int) int {
	b.usesScratch = true
	return len(b.vars) + which
}

// appendDebit appends code that expects a counter and an amount on the stack. It stores their
// difference, and branches to the trap if that is negative.
func (b *body) appendDebit(dst []byte, counter, trap int) []byte {
	sub, constant, less := byte(opI32Sub), byte(opI32Const), byte(opI32LtS)
	if counter == stepsGlobal {
		sub, constant, less = opI64Sub, opI64Const, opI64LtS
	}
	dst = b.appendGlobal(append(dst, sub), opGlobalSet, counter)
	dst = b.appendGlobal(dst, opGlobalGet, counter)
	return appendIndexed(append(dst, constant, 0, less), opBrIf, trap)
}

// endBasicBlock puts the charge in front of the pending code. Charging in advance makes the count
// after a trap independent of how far an engine got within the block.
func (b *body) endBasicBlock() {
	if b.steps > 0 {
		b.code = b.appendGlobal(b.code, opGlobalGet, stepsGlobal)
		b.code = appendSigned(append(b.code, opI64Const), int64(b.steps+basicBlockSteps))
		b.code = b.appendDebit(b.code, stepsGlobal, b.pendingTrap)
	}
	b.code = append(b.code, b.pending...)
	b.pending, b.steps, b.pendingTrap = b.pending[:0], 0, len(b.controls)
}

// chargeLength charges for the length on top of the stack, shifted right.
func (b *body) chargeLength(shift byte) {
	length := b.scratch(scratchI32)
	b.emitIndexed(opLocalTee, length)
	b.pending = b.appendGlobal(b.pending, opGlobalGet, stepsGlobal)
	b.emitIndexed(opLocalGet, length)
	b.emit(opI32Const, shift, opI32ShrU, opI64ExtendI32U)
	b.pending = b.appendDebit(b.pending, stepsGlobal, len(b.controls))
	b.steps += bulkSteps
}

func (b *body) markStale() {
	b.pending = b.appendGlobal(append(b.pending, opI32Const, 1), opGlobalSet, staleGlobal)
	b.steps += 2
}

// canonicalise replaces a NaN on top of the stack with the positive quiet NaN without payload.
// Processors produce different NaNs, but only the instructions that follow this code can tell.
func (b *body) canonicalise(t ValueType) {
	x, nan, equal := b.scratch(scratchF32), []byte{opF32Const, 0, 0, 0xc0, 0x7f}, byte(opF32Eq)
	if t == F64 {
		x, nan, equal = b.scratch(scratchF64), []byte{opF64Const, 0, 0, 0, 0, 0, 0, 0xf8, 0x7f}, opF64Eq
	}
	b.emitIndexed(opLocalTee, x)
	b.emit(nan...)
	b.emitIndexed(opLocalGet, x)
	b.emitIndexed(opLocalGet, x)
	b.emit(equal, opSelect)
	b.steps += canonicalSteps
}

// enclose returns the locals and the finished code of a function:
//
//	block $trap
//	  take the frame from the stack counter, or branch to $trap
//	  block (result ...) original body end
//	  give the frame back; return
//	end
//	unreachable
//
// The inner block takes the place of the function's label, so no label of the body changes.
func (b *body) enclose(typeIndex int) []byte {
	t := b.types[typeIndex]
	var locals vector
	for rest := b.vars[len(t.Params):]; len(rest) > 0; {
		n := 1
		for n < len(rest) && rest[n] == rest[0] {
			n++
		}
		locals.add(append(appendUnsigned(nil, n), byte(rest[0])))
		rest = rest[n:]
	}
	if b.usesScratch {
		for _, t := range []ValueType{scratchI32: I32, scratchF32: F32, scratchF64: F64} {
			locals.add([]byte{1, byte(t)})
		}
	}
	stackAndFrame := b.appendGlobal(nil, opGlobalGet, stackGlobal)
	stackAndFrame = append(stackAndFrame, opI32Const)
	stackAndFrame = appendSigned(stackAndFrame, int64(max(len(b.vars)+b.height, MinFrame)))

	out := append(appendUnsigned(nil, locals.count), locals.bytes...)
	out = append(append(out, opBlock, emptyBlockType), stackAndFrame...)
	out = b.appendDebit(out, stackGlobal, 0)
	if b.writes {
		out = b.appendGlobal(append(out, opI32Const, 1), opGlobalSet, dirtyGlobal)
	}
	switch out = append(out, opBlock); len(t.Results) {
	case 0:
		out = append(out, emptyBlockType)
	case 1:
		out = append(out, byte(t.Results[0]))
	default:
		out = appendSigned(out, int64(b.blockTypes[typeIndex]))
	}
	out = append(append(out, b.code...), stackAndFrame...)
	out = b.appendGlobal(append(out, opI32Add), opGlobalSet, stackGlobal)
	return append(out, opReturn, opEnd, opUnreachable, opEnd)
}
