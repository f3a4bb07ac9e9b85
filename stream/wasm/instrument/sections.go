package instrument

import (
	"strings"
)

// Kinds of import and export.
const (
	functionKind = iota
	tableKind
	memoryKind
	globalKind
)

// decoder holds what the sections so far have declared, and the output.
type decoder struct {
	Module
	out [tagSection]vector

	types      []FuncType
	blockTypes []int // for each type with several results, an added type with only these
	funcs      []function
	imports    int
	tables     []table
	globals    []global
	segments   []elementSegment
	start      int
	dataCount  int    // -1 without a data count section
	dataCopied []bool // the data segments that a memory.init names
	elements   int
	locals     int
}

type function struct {
	typ      int
	declared bool // ref.func may name it
}

type table struct {
	typ  ValueType
	size int
}

type global struct {
	typ     ValueType
	mutable bool
}

type elementSegment struct {
	typ     ValueType
	passive bool
}

func (d *decoder) section(id byte, r *reader) {
	// each decodes n entries. entry returns a replacement, or nil to keep the bytes as they are.
	each := func(n int, entry func(*reader) []byte) {
		for range n {
			from := r.pos
			out := entry(r)
			if out == nil {
				out = r.buf[from:r.pos]
			}
			d.out[id].add(out)
		}
	}
	switch id {
	case typeSection:
		each(r.count(MaxTypes, "types"), d.funcType)
		d.addBlockTypes()
	case importSection:
		each(r.count(MaxModuleBytes, "imports"), d.importEntry)
	case functionSection:
		each(r.count(MaxFunctions, "functions"), d.function)
	case tableSection:
		each(r.count(MaxTables, "tables"), d.table)
	case memorySection:
		each(r.count(MaxModuleBytes, "memories"), d.memory)
	case globalSection:
		each(r.count(MaxGlobals, "globals"), d.global)
	case exportSection:
		seen := map[string]bool{}
		each(r.count(MaxExports, "exports"), func(r *reader) []byte { return d.export(r, seen) })
	case startSection:
		d.start, d.HasStart = r.index(len(d.funcs), "function"), true
		if !d.typeOf(d.start).Equal(FuncType{}) {
			r.invalid("start function has parameters or results")
		}
	case elementSection:
		each(r.count(MaxSegments, "element segments"), d.elementSegment)
	case dataCountSection:
		d.dataCount = r.count(MaxSegments, "data segments")
		d.dataCopied = make([]bool, d.dataCount)
	case codeSection:
		n := len(d.funcs) - d.imports
		if r.u32() != uint32(n) {
			r.invalid("function and code sections have different lengths")
		}
		b := &body{decoder: d}
		each(n, b.rewrite)
	case dataSection:
		each(r.count(MaxSegments, "data segments"), d.dataSegment)
	}
}

func (d *decoder) typeOf(function int) FuncType { return d.types[d.funcs[function].typ] }

func (d *decoder) funcType(r *reader) []byte {
	switch form := r.byte(); form {
	case 0x60:
	case 0x4e, 0x4f, 0x50, 0x5e, 0x5f:
		r.unsupported("garbage collection")
	default:
		r.invalid("unknown type form %#02x", form)
	}
	types := func(n int) []ValueType {
		list := make([]ValueType, n)
		for i := range list {
			list[i] = r.valueType()
		}
		return list
	}
	params := types(r.count(MaxParams, "parameters"))
	d.types = append(d.types, FuncType{params, types(r.count(MaxResults, "results"))})
	return nil
}

// addBlockTypes adds the types of the blocks that will enclose function bodies.
func (d *decoder) addBlockTypes() {
	d.blockTypes = make([]int, len(d.types))
	for i, t := range d.types {
		if len(t.Results) > 1 {
			d.blockTypes[i] = d.out[typeSection].count
			d.out[typeSection].add(appendTypes([]byte{0x60, 0}, t.Results))
		}
	}
}

func (d *decoder) importEntry(r *reader) []byte {
	module, name := r.name(MaxNameBytes), r.name(MaxNameBytes)
	if module != "weir" || name != "fail" || r.byte() != functionKind || d.imports > 0 {
		r.unsupported("import %q; only the function weir.fail can be imported, once",
			module+"."+name)
	}
	d.function(r)
	d.imports++
	if want := (FuncType{Params: []ValueType{I32, I32, I32}}); !d.typeOf(0).Equal(want) {
		r.invalid("weir.fail has type %s, not %s", want, d.typeOf(0))
	}
	return nil
}

func (d *decoder) function(r *reader) []byte {
	d.funcs = append(d.funcs, function{typ: r.index(len(d.types), "type")})
	return nil
}

// limits reads the size of a table or memory, and encodes it with a maximum of at most limit.
func limits(r *reader, limit int, largest uint32, what string) (size int, encoded []byte) {
	flags := r.byte()
	switch {
	case flags > 7:
		r.invalid("unknown limits %#02x", flags)
	case flags&2 != 0:
		r.unsupported("threads")
	case flags&4 != 0:
		r.unsupported("64-bit addresses")
	}
	size = r.count(limit, what)
	if flags == 1 {
		declared := r.u32()
		if declared < uint32(size) || declared > largest {
			r.invalid("maximum of %d %s is out of range", declared, what)
		}
		limit = int(min(declared, uint32(limit)))
	}
	return size, appendUnsigned(appendUnsigned([]byte{1}, size), limit)
}

func (d *decoder) table(r *reader) []byte {
	t := r.referenceType()
	size, encoded := limits(r, MaxTableSize, 1<<32-1, "table entries")
	d.tables = append(d.tables, table{t, size})
	d.Entities += size
	return append([]byte{byte(t)}, encoded...)
}

func (d *decoder) memory(r *reader) (encoded []byte) {
	if d.HasMemory {
		r.unsupported("multiple memories")
	}
	d.HasMemory = true
	d.Pages, encoded = limits(r, MaxPages, 1<<16, "pages of memory")
	return encoded
}

func (d *decoder) global(r *reader) []byte {
	t, mutability := r.valueType(), r.byte()
	if mutability > 1 {
		r.invalid("unknown mutability %#02x", mutability)
	}
	d.constant(r, t)
	d.globals = append(d.globals, global{t, mutability == 1})
	return nil
}

// constant reads a constant expression, and returns its value if that is an i32.
func (d *decoder) constant(r *reader, want ValueType) (v uint32) {
	var t ValueType
	switch op := r.byte(); op {
	case opI32Const:
		t, v = I32, uint32(r.signed(32))
	case opI64Const:
		t, _ = I64, r.signed(64)
	case opF32Const:
		t, _ = F32, r.bytes(4)
	case opF64Const:
		t, _ = F64, r.bytes(8)
	case opRefNull:
		t = r.referenceType()
	case opRefFunc:
		t = FuncRef
		d.funcs[r.index(len(d.funcs), "function")].declared = true
	case opGlobalGet:
		r.unsupported("extended constant expressions")
	default:
		r.invalid("constant expression required")
	}
	if t != want {
		r.invalid("expected %s, found %s", want, t)
	}
	if r.byte() != opEnd {
		r.unsupported("extended constant expressions")
	}
	return v
}

func (d *decoder) export(r *reader, seen map[string]bool) []byte {
	name := r.name(MaxNameBytes)
	if seen[name] {
		r.invalid("duplicate export %q", name)
	}
	seen[name] = true
	if strings.HasPrefix(name, reservedPrefix) {
		r.unsupported("export %q; the prefix %q is reserved", name, reservedPrefix)
	}
	switch kind := r.byte(); kind {
	case functionKind:
		i := r.index(len(d.funcs), "function")
		if i < d.imports {
			r.unsupported("export of an imported function")
		}
		d.funcs[i].declared = true

		d.Exports = append(d.Exports, Export{name, d.typeOf(i)})
	case tableKind:
		r.index(len(d.tables), "table")
	case memoryKind:
		d.memoryIndex(r)
	case globalKind:
		r.index(len(d.globals), "global")
	default:
		r.invalid("unknown kind of export %#02x", kind)
	}
	return nil
}

func (d *decoder) needMemory(r *reader) {
	if !d.HasMemory {
		r.invalid("unknown memory 0")
	}
}

func (d *decoder) memoryIndex(r *reader) {
	d.needMemory(r)
	r.index(1, "memory")
}

// elementSegment checks the bounds of an active segment here, so that instantiation cannot fail.
func (d *decoder) elementSegment(r *reader) []byte {
	const inactive, explicit, expressions = 1, 2, 4
	flags := r.index(8, "kind of element segment")
	active := flags&inactive == 0
	target, offset, t := 0, uint32(0), FuncRef
	if active {
		if flags&explicit != 0 {
			target = r.index(len(d.tables), "table")
		} else if len(d.tables) == 0 {
			r.invalid("unknown table 0")
		}
		offset = d.constant(r, I32)
	}
	if flags&(inactive|explicit) != 0 {
		if flags&expressions != 0 {
			t = r.referenceType()
		} else if r.byte() != 0 {
			r.invalid("unknown kind of element")
		}
	}
	n := int64(r.u32())
	d.elements = r.atMost(int64(d.elements)+n, MaxElements, "elements")
	for range n {
		if flags&expressions == 0 {
			d.funcs[r.index(len(d.funcs), "function")].declared = true
			continue
		}
		null := r.peek() == opRefNull
		d.constant(r, t)
		if active && null { // engines differ on whether it overwrites an earlier entry
			r.unsupported("null in an active element segment")
		}
	}
	if active && d.tables[target].typ != t {
		r.invalid("expected %s, found %s", d.tables[target].typ, t)
	}
	if active && int64(offset)+n > int64(d.tables[target].size) {
		r.invalid("element segment does not fit its table")
	}
	d.segments = append(d.segments, elementSegment{t, flags&(inactive|explicit) == inactive})
	d.Entities++
	return nil
}

func (d *decoder) dataSegment(r *reader) []byte {
	const passive, explicit = 1, 2
	flags, offset := r.index(3, "kind of data segment"), uint32(0)
	if flags == explicit {
		d.memoryIndex(r)
	}
	if flags != passive {
		d.needMemory(r)
		offset = d.constant(r, I32)
		// Engines differ on whether instantiation drops an active segment.
		if i := d.out[dataSection].count; i < len(d.dataCopied) && d.dataCopied[i] {
			r.unsupported("memory.init from an active segment")
		}
	}
	n := len(r.bytes(r.u32()))
	if flags != passive && int64(offset)+int64(n) > int64(d.Pages)*PageBytes {
		r.invalid("data segment does not fit the memory")
	}
	d.DataBytes += n
	d.Entities++
	return nil
}
