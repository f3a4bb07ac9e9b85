package wasm

import (
	"bytes"
	"context"
	"slices"
	"sync"
	"weak"

	"github.com/tetratelabs/wazero"
	"github.com/tetratelabs/wazero/api"

	"weir/stream/value"
	"weir/stream/wasm/instrument"
)

// initializeExport is the initialiser of a WASI reactor, which several toolchains emit.
const initializeExport = "_initialize"

// Module is a compiled module.
type Module struct {
	info     *instrument.Module
	exports  map[string]instrument.FuncType
	runtime  wazero.Runtime
	compiled wazero.CompiledModule

	// The memory after initialisation has memoryBytes bytes: image, then zeros.
	image       []byte
	memoryBytes uint32

	resetWork   int64 // of restoring memory and globals
	replaceWork int64 // of creating and initialising an instance

	mu    sync.Mutex
	idle  *instance     // the first idle instance, or nil
	freed *linearMemory // while idle is nil: the memory of a discarded instance, or nil

	asSpare spare       // the pool's entry for each further one
	spares  []*instance // guarded by the pool's mutex, the oldest first
}

// Load validates, instruments, compiles and initialises a module. Each phase is charged before it
// starts, and together they cannot exceed MaxLoadWork. The work depends only on code.
func Load(code []byte, limit int64) (m *Module, work int64, err *value.Error) {
	return load(code, min(limit, MaxLoadWork), wazero.NewRuntimeConfigInterpreter())
}

func load(code []byte, limit int64, engine wazero.RuntimeConfig) (*Module, int64, *value.Error) {
	work := validationWork(min(len(code), instrument.MaxModuleBytes))
	if work > limit {
		return nil, 0, loadExceeded(limit)
	}
	info, err := instrument.Rewrite(code)
	if err != nil {
		return nil, work, err
	}
	next := compileWork(info) + instanceWork(info)
	if work+next > limit {
		return nil, work, loadExceeded(limit)
	}
	work += next
	m := &Module{info: info, exports: map[string]instrument.FuncType{}}
	for _, e := range info.Exports {
		m.exports[e.Name] = e.Type
	}
	if err := m.compile(engine); err != nil {
		return nil, work, err
	}
	in, initWork, err := m.instantiate(min(limit-work, MaxInitWork), nil)
	if work += initWork; work > limit {
		return nil, work, loadExceeded(limit)
	}
	if err != nil {
		return nil, work, &value.Error{SQLState: err.SQLState, Msg: err.Msg + " (in initialisation)"}
	}
	memory := in.bytes()
	m.image, m.memoryBytes = bytes.Clone(bytes.TrimRight(memory, "\x00")), uint32(len(memory))
	pages := int64(len(memory) / instrument.PageBytes)
	m.resetWork = pages*resetPageWork + ceilDiv(int64(len(info.Globals)), globalsPerUnit)
	m.replaceWork = instanceWork(info) + initWork
	m.idle, m.asSpare = in, spare{weak.Make(m), instanceBytes(info, len(memory))}
	return m, work, nil
}

// compile gives the module a runtime of its own. The interpreter holds nothing outside Go's heap,
// so both are collected together.
func (m *Module) compile(engine wazero.RuntimeConfig) *value.Error {
	ctx := context.Background()
	m.runtime = wazero.NewRuntimeWithConfig(ctx,
		engine.WithCoreFeatures(api.CoreFeaturesV2&^api.CoreFeatureSIMD))
	params := []api.ValueType{api.ValueTypeI32, api.ValueTypeI32, api.ValueTypeI32}
	_, err := m.runtime.NewHostModuleBuilder("weir").NewFunctionBuilder().
		WithGoModuleFunction(api.GoModuleFunc(fail), params, nil).Export("fail").Instantiate(ctx)
	if err == nil {
		m.compiled, err = m.runtime.CompileModule(ctx, m.info.Code)
	}
	if err != nil {
		return engineError(err)
	}
	return nil
}

// Exports returns the functions that the module exports, in its order.
func (m *Module) Exports() []instrument.Export { return slices.Clone(m.info.Exports) }

// Pages returns the size of the memory after initialisation, in pages.
func (m *Module) Pages() int { return int(m.memoryBytes / instrument.PageBytes) }

func (m *Module) export(name string) (instrument.FuncType, bool) {
	t, ok := m.exports[name]
	return t, ok
}

// run passes an instance to f, which may make several calls within one limit. It then restores
// the instance, or discards it if that is impossible: memory and tables cannot shrink.
func (m *Module) run(limit int64, f func(*instance) *value.Error) (int64, *value.Error) {
	in, err := m.acquire()
	if err != nil {
		return 0, err
	}
	in.begin(limit)
	err = f(in)
	work := in.work
	grown := in.grownPages(m.memoryBytes)
	if grown > 0 || in.stale.Get() != 0 || err != nil && err.SQLState == StateInternal {
		work += m.replaceWork + grown*newPageWork
		m.discard(in)
	} else {
		if in.dirty.Get() != 0 {
			work += m.resetWork
			in.reset(m.image)
		}
		m.release(in)
	}
	if work > limit {
		err = workExceeded(limit)
	}
	return work, err
}
