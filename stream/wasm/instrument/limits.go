package instrument

// Limits of a module. Rewrite refuses a module that exceeds one with 54000.
const (
	MaxModuleBytes = 256 << 10 // including custom sections
	MaxCodeBytes   = 1 << 20   // all function bodies after instrumentation
	MaxTypes       = 1024
	MaxFunctions   = 8192 // not counting the import
	MaxGlobals     = 512
	MaxExports     = 512
	MaxNameBytes   = 255 // of an import or export
	MaxSegments    = 1024
	MaxElements    = 1 << 16 // in all element segments
	MaxTables      = 4
	MaxTableSize   = 8192 // table.grow fails beyond it
	MaxPages       = 64   // memory.grow fails beyond it
	MaxParams      = 32
	MaxResults     = 16
	MaxNesting     = 1024    // blocks, loops and ifs within each other
	MaxFrame       = 4096    // parameters, locals and operands of one function
	MaxLocals      = 1 << 17 // in all functions
	MaxBranchTable = 1 << 15 // labels of one br_table, not counting the default
)

// Limits of the call stack. A frame occupies a slot for each parameter, local and operand, but at
// least MinFrame. The stack is small enough that no engine reaches its own limit first.
const (
	MaxDepth   = 500
	MinFrame   = 64
	StackSlots = MaxDepth * MinFrame
)

// PageBytes is the size of a page of memory.
const PageBytes = 1 << 16

// Steps of an instruction, where they are not 1. A step is about the time in which an interpreter
// executes a simple instruction, and inserted code is paid for like any other.
const (
	basicBlockSteps = 8  // the code that charges a basic block
	frameSteps      = 40 // entering and leaving a function; each local adds 1
	labelSteps      = 2  // block, loop and if, including their else and end
	branchSteps     = 2  // plus 1 for every 4 values that the branch carries
	slowSteps       = 4  // memory access, integer division, float arithmetic and conversion
	indirectSteps   = 8
	canonicalSteps  = 6  // the code that canonicalises a NaN
	bulkSteps       = 24 // plus the steps by length
	bytesShift      = 5  // a step for every 32 bytes of a bulk memory operation
)
