package instrument

// The opcodes that are handled by name. The others are in the tables below.
const (
	opUnreachable       = 0x00
	opNop               = 0x01
	opBlock             = 0x02
	opLoop              = 0x03
	opIf                = 0x04
	opElse              = 0x05
	opEnd               = 0x0b
	opBr                = 0x0c
	opBrIf              = 0x0d
	opBrTable           = 0x0e
	opReturn            = 0x0f
	opCall              = 0x10
	opCallIndirect      = 0x11
	opDrop              = 0x1a
	opSelect            = 0x1b
	opSelectTyped       = 0x1c
	opLocalGet          = 0x20
	opLocalSet          = 0x21
	opLocalTee          = 0x22
	opGlobalGet         = 0x23
	opGlobalSet         = 0x24
	opTableGet          = 0x25
	opTableSet          = 0x26
	opFirstLoad         = 0x28
	opFirstStore        = 0x36
	opLastStore         = 0x3e
	opMemorySize        = 0x3f
	opMemoryGrow        = 0x40
	opI32Const          = 0x41
	opI64Const          = 0x42
	opF32Const          = 0x43
	opF64Const          = 0x44
	opI32LtS            = 0x48
	opI64LtS            = 0x53
	opF32Eq             = 0x5b
	opF64Eq             = 0x61
	opI32Add            = 0x6a
	opI32Sub            = 0x6b
	opI32ShrU           = 0x76
	opI64Sub            = 0x7d
	opF32Copysign       = 0x98
	opF64Copysign       = 0xa6
	opI64ExtendI32U     = 0xad
	opI32ReinterpretF32 = 0xbc
	opI64ReinterpretF64 = 0xbd
	opRefNull           = 0xd0
	opRefIsNull         = 0xd1
	opRefFunc           = 0xd2
	opPrefix            = 0xfc

	emptyBlockType = 0x40
)

// The opcodes after opPrefix. Those below opMemoryInit are the saturating truncations.
const (
	opMemoryInit = 8 + iota
	opDataDrop
	opMemoryCopy
	opMemoryFill
	opTableInit
	opElemDrop
	opTableCopy
	opTableGrow
	opTableSize
	opTableFill
)

// accesses has the type and the logarithm of the width of each load and store.
var accesses = [opLastStore - opFirstLoad + 1]struct {
	typ   ValueType
	width uint32
}{
	{I32, 2},
	{I64, 3},
	{F32, 2},
	{F64, 3},
	{I32, 0},
	{I32, 0},
	{I32, 1},
	{I32, 1},
	{I64, 0},
	{I64, 0},
	{I64, 1},
	{I64, 1},
	{I64, 2},
	{I64, 2},
	{I32, 2},
	{I64, 3},
	{F32, 2},
	{F64, 3},
	{I32, 0},
	{I32, 1},
	{I64, 0},
	{I64, 1},
	{I64, 2},
}

// numeric describes an instruction without immediates whose operands have one type.
type numeric struct {
	arity   int // 0 for other opcodes
	in, out ValueType
	steps   int
}

var numerics = func() (table [256]numeric) {
	op := 0x45
	// add describes the opcodes from the previous line's last up to this one.
	add := func(last, arity int, in, out ValueType, steps int) {
		for ; op <= last; op++ {
			table[op] = numeric{arity, in, out, steps}
		}
	}
	add(0x45, 1, I32, I32, 1) // comparisons
	add(0x4f, 2, I32, I32, 1)
	add(0x50, 1, I64, I32, 1)
	add(0x5a, 2, I64, I32, 1)
	add(0x60, 2, F32, I32, 1)
	add(0x66, 2, F64, I32, 1)
	for _, t := range []ValueType{I32, I64} {
		add(op+2, 1, t, t, 1)         // clz, ctz, popcnt
		add(op+2, 2, t, t, 1)         // add, sub, mul
		add(op+3, 2, t, t, slowSteps) // div, rem
		add(op+7, 2, t, t, 1)         // bitwise, shifts, rotations
	}
	for _, t := range []ValueType{F32, F64} {
		add(op+6, 1, t, t, slowSteps) // abs to sqrt
		add(op+6, 2, t, t, slowSteps) // add to copysign
	}
	add(0xa7, 1, I64, I32, 1) // conversions
	add(0xa9, 1, F32, I32, slowSteps)
	add(0xab, 1, F64, I32, slowSteps)
	add(0xad, 1, I32, I64, 1)
	add(0xaf, 1, F32, I64, slowSteps)
	add(0xb1, 1, F64, I64, slowSteps)
	add(0xb3, 1, I32, F32, slowSteps)
	add(0xb5, 1, I64, F32, slowSteps)
	add(0xb6, 1, F64, F32, slowSteps)
	add(0xb8, 1, I32, F64, slowSteps)
	add(0xba, 1, I64, F64, slowSteps)
	add(0xbb, 1, F32, F64, slowSteps)
	add(0xbc, 1, F32, I32, 1) // reinterpretations
	add(0xbd, 1, F64, I64, 1)
	add(0xbe, 1, I32, F32, 1)
	add(0xbf, 1, I64, F64, 1)
	add(0xc1, 1, I32, I32, 1) // sign extensions
	add(0xc4, 1, I64, I64, 1)
	return table
}()

// proposalOf names the extension of WebAssembly to which an opcode belongs, if any.
func proposalOf(op byte) string {
	switch op {
	case 0x06, 0x07, 0x08, 0x09, 0x0a, 0x18, 0x19, 0x1f:
		return "exception handling"
	case 0x12, 0x13, 0x15:
		return "tail calls"
	case 0x14, 0xd4, 0xd5, 0xd6:
		return "typed references"
	case 0xd3, 0xfb:
		return "garbage collection"
	case 0xfd:
		return "SIMD"
	case 0xfe:
		return "threads"
	}
	return ""
}
