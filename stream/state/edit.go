package state

import (
	"bytes"

	"weir/internal/invariant"
)

// Update visits keys, strictly ascending, with the values that they have, as ProbeSorted does, and
// makes a new current version with what f returns for each: a nil value deletes, and without write
// nothing changes. It walks the version once, where a probe and an Apply walk it twice. A value
// must stay as it is until Update returns, and is copied then; f must not touch this Runs.
func (r *Runs) Update(keys [][]byte, f func(i int, old []byte) (value []byte, write bool)) {
	r.edit(len(keys), func(i int) []byte { return keys[i] }, f, func(b *builder, from int) {
		for i := from; i < len(keys); i++ {
			checkOrder(keys[i-1], keys[i])
			if value, write := f(i, nil); write && value != nil {
				r.noteLong(keys[i], value)
				b.add(keys[i], value)
			}
		}
	})
}

// Complete is Apply for changes whose values may depend on what is stored: f, unless it is nil, is
// called before each with the value of its key, and may set that of the change.
func (r *Runs) Complete(changes []Change, f func(i int, old []byte)) {
	key := func(i int) []byte { return changes[i].Key }
	r.edit(len(changes), key, func(i int, old []byte) ([]byte, bool) {
		if f != nil {
			f(i, old)
		}
		return changes[i].Value, true
	}, func(b *builder, from int) {
		for i := from; i < len(changes); i++ {
			if checkOrder(changes[i-1].Key, changes[i].Key); f != nil {
				f(i, nil)
			}
			if changes[i].Value != nil {
				r.noteLong(changes[i].Key, changes[i].Value)
			}
		}
		b.addAll(changes[from:])
	})
}

func checkOrder(before, key []byte) {
	invariant.Check(bytes.Compare(before, key) < 0, "state: keys are not in strictly ascending order")
}

// op is one write into a chunk.
type op struct {
	found
	key, value []byte // value nil: the entry goes
}

// edit makes a new current version with what f returns for n keys. Those that lie behind all that
// there is are left to grow, from one on.
func (r *Runs) edit(
	n int, key func(i int) []byte, f func(i int, old []byte) (value []byte, write bool),
	grow func(b *builder, from int),
) {
	v, none, b := r.Version(), &link{}, r.build()
	v.fetch(n, key)
	ahead := lookahead{v: v, n: n, key: key}
	for i := 0; i < n; {
		at, from := ahead.find(i), spot{}
		if v.beside(at, key(i)) {
			if v.reachBeside(at, key(i)); i > 0 {
				checkOrder(key(i-1), key(i))
			}
			if value, write := f(i, nil); write && value != nil {
				r.noteLong(key(i), value)
				b.addBeside(at, key(i), value)
			}
			i++
			continue
		}
		l, paid := v.open(at), v.free()
		if l == nil {
			l = none
		}
		e := edited{at: at, link: l, comes: l.size()}
		end := len(v.branches) == 0 || v.at(v.next(at)) == nil // nothing is behind this chunk
		for ; i < n && ahead.find(i) == at; i++ {
			k := key(i)
			if i > 0 {
				checkOrder(key(i-1), k)
			}
			var o op // no literal: see AppendChange
			o.key, o.found = k, l.seek(k, from)
			if from = o.behind(); !paid {
				paid = v.reach(at, l.costBefore(o.spot))
			}
			old, write := l.value(o.found), false
			if o.value, write = f(i, old); write && (old != nil || o.value != nil) {
				r.noteLong(k, o.value)
				e.add(b, &o, old)
			}
			if end && e.rewrites && e.from == l.last() {
				if !paid && i+1 < n { // the remaining keys are all at the end
					v.reach(at, int(l.cost))
				}
				grow(b, i+1)
				i = n
				break
			}
		}
		e.end(b)
	}
	if b.wrote {
		b.shareUpTo(place{branch: len(v.branches)})
		r.cur = b.finish()
	}
}

// addBeside adds an entry before or after an oversized chunk, which it neither reads nor copies.
func (b *builder) addBeside(at place, key, value []byte) {
	if low := b.old.low(at); bytes.Compare(key, low) > 0 {
		b.shareUpTo(b.old.next(at))
		b.raiseFloor(low)
	} else {
		b.shareUpTo(at)
	}
	b.add(key, value)
	b.wrote = true
}

// edited is a chunk under its writes: they are collected as long as they may fit into a patch, and
// then rewrite the chunk.
type edited struct {
	at place
	*link
	comes    size // that it comes to
	rewrites bool
	from     spot // when it rewrites: entries of the old chunk before this one are in the builder
}

// add adds a write; old is what the key had.
func (e *edited) add(b *builder, o *op, old []byte) {
	if old != nil {
		e.comes.sub(sizeOf(o.key, old))
	}
	if o.value != nil {
		e.comes.add(sizeOf(o.key, o.value))
	}
	if e.rewrites {
		e.write(b, o)
	} else if b.ops = append(b.ops, *o); len(b.ops) > patchMax {
		e.rewrite(b)
	}
}

// end puts the chunk into the builder.
func (e *edited) end(b *builder) {
	if len(b.ops) > 0 && !e.patch(b) {
		e.rewrite(b)
	}
	if e.rewrites {
		b.copy(&e.chunk, e.from, e.last())
	}
}

// rewrite begins to rewrite the chunk, with the writes that were collected.
func (e *edited) rewrite(b *builder) {
	b.replace(e.at)
	e.rewrites = true
	for i := range b.ops {
		e.write(b, &b.ops[i])
	}
	b.ops = b.ops[:0]
}

func (e *edited) write(b *builder, o *op) {
	if e.from != o.spot {
		b.copy(&e.chunk, e.from, o.spot)
	}
	if e.from = o.behind(); o.value != nil {
		b.add(o.key, o.value)
	}
}

// patch gives the chunk a patch with the writes that were collected, if it stays of a good size and
// can stand where it is.
func (e *edited) patch(b *builder) bool {
	n, size := e.comes.entries, e.comes.bytes
	if underfull(n, size) || n > chunkMax || size > chunkBytes || !b.fitsPatch(e.link) {
		return false
	}
	if n == 1 || e.oversized() { // a patch could delete the first key, which oversized relies on
		return false
	}
	low := b.old.branches[e.at.branch].low(e.at.chunk)
	if bytes.Compare(b.ops[0].key, low) >= 0 && b.enter(e.at) {
		to := &b.fresh.links[e.at.chunk]
		b.fresh.sub(to.size())
		b.fresh.add(e.comes)
		*to = e.patched(b)
	} else {
		if b.shareUpTo(e.at); b.wants() {
			return false
		}
		b.replace(e.at)
		b.seal()
		b.push(e.patched(b), nil)
	}
	b.ops, b.wrote = b.ops[:0], true
	return true
}

// patched is the chunk with a new patch.
func (e *edited) patched(b *builder) link {
	l := newLink(chunk{e.base, b.patch(&e.chunk)}, e.comes, b.turn)
	l.lowEnd, l.used = e.lowEnd, e.used
	return l
}

// fitsPatch reports whether the patch of l certainly stays within its limits under b.ops.
func (b *builder) fitsPatch(l *link) bool {
	n, size := l.patch.len()+len(b.ops), len(l.patch)
	for i := range b.ops {
		o := &b.ops[i]
		if size += len(o.key) + len(o.value); o.inPatch {
			n--
		}
	}
	return n <= patchMax && size <= patchBytes
}

// patch is that of c under b.ops.
func (b *builder) patch(c *chunk) page {
	b.patches.reset()
	from := 0
	for _, o := range b.ops {
		b.patches.copy(c.patch, from, o.patch)
		if from = o.patch; o.inPatch {
			from++
		}
		what := inserts
		switch {
		case o.value == nil && !o.inBase:
			continue
		case o.value == nil:
			what = deletes
		case o.inBase:
			what = replaces
		}
		m := mark(o.base, what)
		b.patches.add(o.key, m[:], o.value)
	}
	b.patches.copy(c.patch, from, c.patch.len())
	if b.patches.len() == 0 {
		return nil
	}
	return b.patches.cut(b.patches.len())
}
