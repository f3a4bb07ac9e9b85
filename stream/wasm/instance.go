package wasm

import (
	"context"

	"github.com/tetratelabs/wazero"
	"github.com/tetratelabs/wazero/api"
	"github.com/tetratelabs/wazero/experimental"

	"weir/stream/value"
	"weir/stream/wasm/instrument"
)

// maxLimit keeps a limit in steps within an int64.
const maxLimit = 1 << 48

// The engine keeps a call stack with each exported function that an instance has looked up, and
// never shrinks it. An instance therefore caches only a few functions, and none whose call took
// enough steps for a large stack: each slot takes at least one step.
const (
	maxCachedFunctions = 4
	maxCachedSteps     = 4096
)

// instanceBytes bounds the memory of an idle instance. A memory that has grown can have a quarter
// more capacity, and the constant covers the cached call stacks and tables that have grown.
func instanceBytes(m *instrument.Module, memoryBytes int) int {
	return memoryBytes + memoryBytes/4 + 128*m.Entities + 640<<10
}

// instance is an instantiated module and the meter of its current user.
type instance struct {
	module    api.Module
	memory    api.Memory // nil if the module has none
	backing   *linearMemory
	functions map[string]api.Function

	steps, stack, dirty, stale api.MutableGlobal
	globals                    []savedGlobal

	limit, work int64
	// values holds the arguments of a call, and then its results.
	values [instrument.MaxParams]uint64
}

// savedGlobal is a mutable global and its value after initialisation. References are specific to
// an instance, so each instance saves its own.
type savedGlobal struct {
	api.MutableGlobal
	initial uint64
}

// instantiate creates and initialises an instance, and returns the work of the initialisation.
// backing is the memory of a closed instance of m, or nil.
func (m *Module) instantiate(limit int64, backing *linearMemory) (*instance, int64, *value.Error) {
	if backing == nil {
		backing = &linearMemory{initial: []byte{}}
	}
	ctx := experimental.WithMemoryAllocator(context.Background(), backing)
	config := wazero.NewModuleConfig().WithName("").WithStartFunctions()
	module, cause := m.runtime.InstantiateModule(ctx, m.compiled, config)
	if cause != nil {
		return nil, 0, engineError(cause)
	}
	global := func(name string) api.MutableGlobal {
		return module.ExportedGlobal(name).(api.MutableGlobal)
	}
	in := &instance{
		module: module, memory: module.ExportedMemory(instrument.ExportMemory), backing: backing,
		functions: map[string]api.Function{},
		steps:     global(instrument.ExportSteps), stack: global(instrument.ExportStack),
		dirty: global(instrument.ExportDirty), stale: global(instrument.ExportStale),
	}
	in.begin(limit)
	var err *value.Error
	if m.info.HasStart {
		err = in.call(instrument.ExportStart)
	}
	if t, ok := m.export(initializeExport); ok && err == nil && t.Equal(instrument.FuncType{}) {
		err = in.call(initializeExport)
	}
	in.work += in.grownPages(uint32(m.info.Pages*instrument.PageBytes)) * newPageWork
	if in.work > limit {
		err = workExceeded(limit)
	}
	if err != nil {
		in.close()
		return nil, in.work, err
	}
	for _, name := range m.info.Globals {
		g := global(name)
		in.globals = append(in.globals, savedGlobal{g, g.Get()})
	}
	in.dirty.Set(0)
	in.stale.Set(0)
	backing.initialised = true
	return in, in.work, nil
}

func (in *instance) close() {
	_ = in.module.Close(context.Background()) // fails only for open files, and there are none
}

func (in *instance) begin(limit int64) { in.limit, in.work = min(max(limit, 0), maxLimit), 0 }

// charge pays for work that has not started yet. If that fails, one unit more than the limit is
// spent, however large the charge.
func (in *instance) charge(work int64) *value.Error {
	if in.work+work > in.limit {
		in.work = max(in.work, in.limit+1)
		return workExceeded(in.limit)
	}
	in.work += work
	return nil
}

// call calls an export with the arguments in in.values.
func (in *instance) call(name string) *value.Error {
	if err := in.charge(entryWork); err != nil {
		return err
	}
	f := in.functions[name]
	if f == nil {
		if len(in.functions) == maxCachedFunctions {
			clear(in.functions)
		}
		f = in.module.ExportedFunction(name)
		in.functions[name] = f
	}
	budget := (in.limit - in.work) * StepsPerUnit
	in.steps.Set(uint64(budget))
	in.stack.Set(instrument.StackSlots)
	err := f.CallWithStack(context.Background(), in.values[:])
	left := int64(in.steps.Get())
	in.work += ceilDiv(budget-max(left, 0), StepsPerUnit)
	if budget-left > maxCachedSteps {
		delete(in.functions, name)
	}
	if err == nil {
		return nil
	}
	in.work += trapWork
	switch {
	case left < 0:
		return workExceeded(in.limit)
	case int32(in.stack.Get()) < 0:
		return value.Errorf(value.StateTooDeep,
			"WebAssembly function exceeds the call stack of %d frames or %d slots",
			instrument.MaxDepth, instrument.StackSlots)
	}
	return engineError(err)
}

// bytes returns the memory itself. The slice is valid until the next call.
func (in *instance) bytes() []byte {
	if in.memory == nil {
		return nil
	}
	b, _ := in.memory.Read(0, in.memory.Size())
	return b
}

// slice returns a part of the memory that the module has named.
func (in *instance) slice(address, length uint32) ([]byte, *value.Error) {
	memory := in.bytes()
	if uint64(address)+uint64(length) > uint64(len(memory)) {
		return nil, violation("returned %d bytes at address %d, outside its memory", length, address)
	}
	return memory[address : address+length], nil
}

func (in *instance) grownPages(from uint32) int64 {
	return int64(uint32(len(in.bytes()))-from) / instrument.PageBytes
}

func (in *instance) reset(image []byte) {
	memory := in.bytes()
	clear(memory[copy(memory, image):])
	for _, g := range in.globals {
		g.Set(g.initial)
	}
	in.dirty.Set(0)
}
