package vectorized

import "weir/stream/value"

const (
	// fanout is the number of partitions into which one pass divides rows.
	fanout = 32
	// maxLevel is the number of passes after which a partition is processed whatever its size.
	maxLevel = 4
)

// partitions are spools that divide rows by the hash of their keys. Rows with equal keys get the
// same partition in all partitions of one level.
type partitions struct {
	store *store
	parts [fanout]*spool
	keys  []int
	seed  uint64
}

func (x *execution) newPartitions(types []value.Type, keys []int, level int) *partitions {
	p := &partitions{store: x.newStore(), keys: keys, seed: mix(x.Seed + uint64(level) + 1)}
	for i := range p.parts {
		p.parts[i] = x.newSpool(p.store, types)
	}
	return p
}

// partition moves the rows of a spool into partitions, on the calling worker.
func (x *execution) partition(s *spool, keys []int, level int) *partitions {
	p := x.newPartitions(s.types, keys, level)
	to := &scatter{partitions: p}
	s.drain(to.add)
	to.close()
	return p
}

// partitionAll is like partition for the first level, but runs on all workers, and takes the rows
// that produce pushes.
func (x *execution) partitionAll(
	types []value.Type, keys []int, produce func(out *stage),
) *partitions {
	p, scatters := x.newPartitions(types, keys, 0), make([]scatter, len(x.workers))
	produce(x.stage(func(w *worker) consumer {
		scatters[w.id].partitions = p
		return scatters[w.id].add
	}))
	for i := range scatters {
		scatters[i].close()
	}
	return p
}

// partitionSpool moves the rows of a spool into partitions, on all workers, and closes it.
func (x *execution) partitionSpool(s *spool, keys []int) *partitions {
	defer s.close()
	return x.partitionAll(s.types, keys, func(out *stage) { x.pushAll(s, out) })
}

func (p *partitions) close() {
	for _, s := range p.parts {
		s.release()
	}
	p.store.close()
}

// scatter writes the rows of one worker to partitions.
type scatter struct {
	*partitions
	writers [fanout]*writer
	rows    [fanout][]int32
	key     keyBuffer
	some    selection
}

func (s *scatter) add(c *chunk) {
	s.key.load(c, s.keys)
	for i, h := range s.key.hash(s.seed) {
		s.rows[h%fanout] = append(s.rows[h%fanout], int32(i))
	}
	for i, rows := range &s.rows {
		if len(rows) == 0 {
			continue
		}
		if s.writers[i] == nil {
			s.writers[i] = s.parts[i].writer()
		}
		s.some.visit(c, rows, s.writers[i].add)
		s.rows[i] = rows[:0]
	}
}

func (s *scatter) close() {
	for _, w := range s.writers {
		w.close()
	}
}
