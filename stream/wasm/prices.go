package wasm

import "weir/stream/wasm/instrument"

// StepsPerUnit is the number of steps in a unit of work, which is about a microsecond.
const StepsPerUnit = 64

// MaxLoadWork limits the loading of a module. The engine allocates up to 450 bytes for each unit,
// so this also bounds the memory of loading.
const MaxLoadWork = 250_000

// MaxInitWork limits a module's start function and _initialize together.
const MaxInitWork = 10_000

// Prices in units of work. BenchmarkHostile measures the time per unit of each.
const (
	entryWork     = 1   // each call from the host into the module
	trapWork      = 32  // the engine unwinds and formats a stack trace
	resetPageWork = 6   // restoring a page of memory
	newPageWork   = 160 // allocating a page of memory

	globalsPerUnit     = 64  // restored
	copiedBytesPerUnit = 128 // of arguments and results
	parsedBytesPerUnit = 2   // of results that must be parsed
)

// validationWork is charged before a module is read, so it assumes the most expensive content.
func validationWork(size int) int64 { return 32 + int64(size)/2 }

func compileWork(m *instrument.Module) int64 {
	return 256 + int64(len(m.Code))/2 + m.Operands/4 + 2*int64(m.Entities)
}

// instanceWork is the price of an instance without its initialisation.
func instanceWork(m *instrument.Module) int64 {
	return 32 + int64(m.Entities/4+len(m.Globals)+m.DataBytes/4096+m.Pages*newPageWork)
}

func ceilDiv(n, d int64) int64 { return (n + d - 1) / d }
