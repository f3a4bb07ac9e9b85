package instrument

import (
	"bytes"
	"strconv"

	"weir/stream/value"
)

// The exports that Rewrite adds. A module's own exports must not begin with reservedPrefix.
const (
	// ExportSteps is the i64 global with the remaining steps. It is negative after a trap if and
	// only if the steps ran out.
	ExportSteps = "weir.steps"
	// ExportStack is the i32 global with the remaining stack slots. It is negative after a trap if
	// and only if the stack overflowed.
	ExportStack = "weir.stack"
	// ExportDirty is the i32 global that becomes 1 on entry to a function that contains an
	// instruction that writes to memory or to a global.
	ExportDirty = "weir.dirty"
	// ExportStale is the i32 global that becomes 1 when a table or a segment changes.
	ExportStale = "weir.stale"
	// ExportMemory is the memory, if there is one.
	ExportMemory = "weir.memory"
	// ExportStart is the start function, if there is one. It no longer runs by itself, because the
	// host must set the counters first.
	ExportStart = "weir.start"

	reservedPrefix = "weir."
)

// The added globals, by their position after the module's own.
const (
	stepsGlobal = iota
	stackGlobal
	dirtyGlobal
	staleGlobal
	addedGlobals
)

// Module is an instrumented module and what a host needs to know about it.
type Module struct {
	Code      []byte   // in the binary format
	Exports   []Export // the module's own exported functions, in its order
	Globals   []string // the names under which its own mutable globals are exported
	HasMemory bool
	HasStart  bool
	Pages     int // the initial size of the memory

	// Operands counts the locals, and the operands that validation pushed or checked. A short
	// instruction can have many, so the time to compile depends on this as well as on len(Code).
	Operands int64
	// Entities counts what an instance allocates or initialises one by one: types, functions,
	// globals, segments, their elements, and the entries of tables.
	Entities  int
	DataBytes int // in all data segments
}

// Export is an exported function.
type Export struct {
	Name string
	Type FuncType
}

// Rewrite validates a module and returns its instrumented form. It fails with StateInvalid if the
// module is malformed or invalid, 0A000 if it uses an unsupported feature, and 54000 if it exceeds
// a limit. The first problem in the file decides.
func Rewrite(code []byte) (m *Module, err *value.Error) {
	defer func() {
		switch p := recover().(type) {
		case nil:
		case refusal:
			m, err = nil, p.err
		default:
			panic(p)
		}
	}()
	r := &reader{buf: code}
	r.atMost(int64(len(code)), MaxModuleBytes, "bytes")
	d := &decoder{start: -1, dataCount: -1}
	d.decode(r)
	d.Code = d.encode()
	d.Entities += len(d.types) + len(d.funcs) + len(d.globals) + d.elements
	out := d.Module // a copy, so that the decoder's buffers can be freed
	return &out, nil
}

const header = "\x00asm\x01\x00\x00\x00"

// Section ids.
const (
	customSection = iota
	typeSection
	importSection
	functionSection
	tableSection
	memorySection
	globalSection
	exportSection
	startSection
	elementSection
	codeSection
	dataSection
	dataCountSection
	tagSection
)

var sectionOrder = []byte{
	typeSection, importSection, functionSection, tableSection, memorySection, globalSection,
	exportSection, startSection, elementSection, dataCountSection, codeSection, dataSection,
}

// vector is the content of an output section: a count and the encoded entries.
type vector struct {
	count int
	bytes []byte
}

func (v *vector) add(entry []byte) {
	v.count++
	v.bytes = append(v.bytes, entry...)
}

func (d *decoder) decode(r *reader) {
	if bytes.HasPrefix(r.buf, []byte("\x00asm\x0d\x00\x01\x00")) {
		r.unsupported("components")
	}
	if !bytes.HasPrefix(r.buf, []byte(header)) {
		r.invalid("not in the binary format, version 1")
	}
	r.pos = len(header)
	last := -1
	for !r.done() {
		id := r.byte()
		s := r.sized()
		switch id {
		case customSection: // dropped: engines parse names and debug information
			s.name(MaxModuleBytes)
			continue
		case tagSection:
			s.unsupported("exception handling")
		}
		rank := bytes.IndexByte(sectionOrder, id)
		if rank <= last {
			s.invalid("unexpected section %d", id)
		}
		last = rank
		d.section(id, s)
		if !s.done() {
			s.invalid("section %d is longer than its content", id)
		}
	}
	if d.out[codeSection].count != len(d.funcs)-d.imports {
		r.invalid("function and code sections have different lengths")
	}
	if d.dataCount >= 0 && d.dataCount != d.out[dataSection].count {
		r.invalid("data count and data section have different lengths")
	}
}

// encode adds the globals and exports of the instrumentation and assembles the sections.
func (d *decoder) encode() []byte {
	export := func(name string, kind byte, index int) {
		d.out[exportSection].add(appendUnsigned(append(appendSized(nil, name), kind), index))
	}
	for i, g := range d.globals {
		if g.mutable {
			name := reservedPrefix + "global." + strconv.Itoa(i)
			d.Globals = append(d.Globals, name)
			export(name, globalKind, i)
		}
	}
	for i, name := range [addedGlobals]string{ExportSteps, ExportStack, ExportDirty, ExportStale} {
		if i == stepsGlobal {
			d.out[globalSection].add([]byte{byte(I64), 1, opI64Const, 0, opEnd})
		} else {
			d.out[globalSection].add([]byte{byte(I32), 1, opI32Const, 0, opEnd})
		}
		export(name, globalKind, len(d.globals)+i)
	}
	if d.HasMemory {
		export(ExportMemory, memoryKind, 0)
	}
	if d.HasStart {
		export(ExportStart, functionKind, d.start)
	}
	code := []byte(header)
	for _, id := range sectionOrder {
		v := d.out[id]
		if id == dataCountSection {
			v.count = d.dataCount
		}
		if v.count > 0 {
			code = appendSized(append(code, id), append(appendUnsigned(nil, v.count), v.bytes...))
		}
	}
	return code
}
