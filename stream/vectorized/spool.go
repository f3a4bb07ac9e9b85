package vectorized

import (
	"fmt"
	"sync"

	"weir/stream/batch"
	"weir/stream/plan"
	"weir/stream/value"
)

// blockRows is the maximum number of rows that a spool's writer buffers.
const blockRows = 8 * chunkRows

// store is the temporary file of some spools. It is created by the first write.
type store struct {
	create func() (File, error)
	mu     sync.Mutex
	file   File
	end    int64
}

func (x *execution) newStore() *store {
	s := &store{create: x.TempFile}
	x.mu.Lock()
	defer x.mu.Unlock()
	x.stores = append(x.stores, s)
	return s
}

// reserve returns the offset of n bytes of free space.
func (s *store) reserve(n int) int64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.file == nil {
		file, err := s.create()
		must(err)
		s.file = file
	}
	s.end += int64(n)
	return s.end - int64(n)
}

func (s *store) close() {
	if s.file != nil {
		_ = s.file.Close() // its content is no longer needed
		s.file = nil
	}
}

// block is a part of a spool.
type block struct {
	rows   *batch.Batch // nil if the block is in the file
	n      int
	bytes  int64 // the size of its rows in memory
	offset int64
	length int
}

// read returns the rows of a block, which must not be modified.
func (s *store) read(b block, types []value.Type) (*batch.Batch, error) {
	if b.rows != nil {
		return b.rows, nil
	}
	data := make([]byte, b.length)
	if _, err := s.file.ReadAt(data, b.offset); err != nil {
		return nil, fmt.Errorf("reading a query's temporary file: %w", err)
	}
	return decodeBlock(data, types, b.n)
}

// spool is a sequence of rows, in memory or in a temporary file. Several workers may write to it at
// once, and several may read it afterwards.
type spool struct {
	store *store
	types []value.Type

	mu     sync.Mutex
	blocks []block
	rows   int64
	bytes  int64 // the size of all rows, were they in memory
	memory account
}

func (x *execution) newSpool(s *store, types []value.Type) *spool {
	return &spool{store: s, types: types, memory: account{x: x}}
}

// materialize evaluates a node into a spool with a store of its own.
func (x *execution) materialize(n plan.Node, only []restriction) *spool {
	return x.collect(plan.Types(n.Schema()), func(out *stage) { x.produce(n, only, out) })
}

// collect returns the rows that produce pushes, in a spool with a store of its own.
func (x *execution) collect(types []value.Type, produce func(out *stage)) *spool {
	s, writers := x.newSpool(x.newStore(), types), make([]*writer, len(x.workers))
	produce(x.stage(func(w *worker) consumer {
		writers[w.id] = s.writer()
		return writers[w.id].add
	}))
	for _, w := range writers {
		w.close()
	}
	return s
}

func (s *spool) block(i int) *batch.Batch {
	b, err := s.store.read(s.blocks[i], s.types)
	must(err)
	return b
}

// pushAll pushes the rows of a spool to out, on all workers.
func (x *execution) pushAll(s *spool, out *stage) {
	x.each(len(s.blocks), func(w *worker, i int) { x.push(s.block(i), out.on(w)) })
}

// drain pushes the rows of a spool to visit, in order, and empties the spool.
func (s *spool) drain(visit consumer) {
	for i := range s.blocks {
		s.memory.x.check()
		s.memory.x.push(s.block(i), visit)
		s.drop(i)
	}
	s.blocks = nil
}

// drop frees the memory of a block that will not be read again.
func (s *spool) drop(i int) {
	if b := s.blocks[i].rows; b != nil {
		s.memory.set(s.memory.bytes - sizeOf(b.Cols...))
		s.blocks[i].rows = nil
	}
}

// concat returns the blocks lo to hi-1 as one batch, and drops them.
func (s *spool) concat(lo, hi int) *batch.Batch {
	if hi-lo == 1 {
		defer s.drop(lo)
		return s.block(lo)
	}
	n := 0
	for _, b := range s.blocks[lo:hi] {
		n += b.n
	}
	all := &batch.Batch{Len: n, AppendOnly: true}
	for _, t := range s.types {
		all.Cols = append(all.Cols, value.NewVec(t, n))
	}
	for i := lo; i < hi; i++ {
		for c, v := range s.block(i).Cols {
			all.Cols[c].AppendVec(v)
		}
		s.drop(i)
	}
	return all
}

// release frees the memory of a spool.
func (s *spool) release() {
	s.blocks = nil
	s.memory.set(0)
}

// close frees the memory of a spool and deletes its store.
func (s *spool) close() {
	s.release()
	s.store.close()
}

// writer buffers the rows that one worker appends to a spool.
type writer struct {
	spool  *spool
	rows   builder
	limit  int64
	memory account
	buf    []byte
}

func (s *spool) writer() *writer {
	x := s.memory.x
	return &writer{
		spool: s, rows: builder{types: s.types}, limit: x.blockBytes(), memory: account{x: x},
	}
}

func (w *writer) add(c *chunk) {
	w.rows.add(c)
	w.added()
}

// added must be called after rows have been appended to w.rows.
func (w *writer) added() {
	if w.rows.n >= blockRows || usedBy(w.rows.cols...) >= w.limit {
		w.flush()
	}
	w.memory.set(sizeOf(w.rows.cols...) + int64(cap(w.buf)))
}

func (w *writer) flush() {
	s, rows := w.spool, w.rows.batch()
	size, held := usedBy(rows.Cols...), int64(0)
	b := block{n: rows.Len, bytes: size}
	if w.memory.x.keepsBlocks() {
		b.rows, held = rows, sizeOf(rows.Cols...)
		w.rows.release()
	} else {
		w.buf = appendBlock(w.buf[:0], rows)
		b.offset, b.length = s.store.reserve(len(w.buf)), len(w.buf)
		_, err := s.store.file.WriteAt(w.buf, b.offset)
		must(err)
		if w.rows.clear(); size > 2*w.limit { // keep no buffers of unusual size
			w.rows.release()
			w.buf = nil
		}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.blocks, s.rows, s.bytes = append(s.blocks, b), s.rows+int64(b.n), s.bytes+size
	s.memory.set(s.memory.bytes + held)
}

// close appends the buffered rows. The writer may be nil.
func (w *writer) close() {
	if w == nil {
		return
	}
	if w.rows.n > 0 {
		w.flush()
	}
	w.rows.release()
	w.memory.set(0)
}
