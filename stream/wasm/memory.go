package wasm

import (
	"sync"

	"github.com/tetratelabs/wazero/experimental"

	"weir/stream/wasm/instrument"
)

type largestMemory = [instrument.MaxPages * instrument.PageBytes]byte

// grownMemories is shared by all modules. No idle instance holds one of its buffers, because an
// instance is discarded after the call in which its memory grew.
var grownMemories = sync.Pool{New: func() any { return new(largestMemory) }}

// linearMemory backs the memory of an instance with recycled buffers. A module whose allocator
// grows the memory needs a new instance for every call, and would otherwise spend most of its time
// in Go's allocator. Every byte is zeroed when the module gains access to it.
type linearMemory struct {
	initialised bool           // further growth is that of a call
	initial     []byte         // the memory until a call grows it
	grown       *largestMemory // the memory after that, or nil
	size        int
}

// Allocate implements experimental.MemoryAllocator. A module has at most one memory.
func (l *linearMemory) Allocate(_, _ uint64) experimental.LinearMemory { return l }

// Reallocate implements experimental.LinearMemory.
func (l *linearMemory) Reallocate(size uint64) []byte {
	old := l.size
	if l.size = int(size); !l.initialised {
		l.initial = append(l.initial, make([]byte, l.size-old)...)
		return l.initial[:size:size]
	}
	if l.grown == nil {
		l.grown = grownMemories.Get().(*largestMemory)
		copy(l.grown[:], l.initial)
	}
	clear(l.grown[old:size])
	return l.grown[:size:size]
}

// Free implements experimental.LinearMemory. Another instance of the module can then use l.
func (l *linearMemory) Free() {
	if l.grown != nil {
		grownMemories.Put(l.grown)
	}
	*l = linearMemory{initial: l.initial[:0]}
}
