package window

// member is a known producer with its places in the queues of its stream.
type member struct {
	withheld int64 // the watermark that its rows would give without their hold; None: no hold

	Producer
	name        string
	mark, timer place
}

// place is where a producer stands in one queue.
type place struct {
	of  *member
	key int64
	at  int // its index plus 1; 0: it is not in the queue
}

// queue is a binary heap of open producers, the least key first. A stream may have any number of
// producers, so neither an append nor a block may look at all of them.
//
// How equal keys lie depends on history, and differs after a restart. Nothing agreed may follow
// from it.
type queue []*place

// set gives a place its key, and adds it if it is not there.
func (q *queue) set(x *place, key int64) {
	if x.at == 0 {
		*q = append(*q, x)
		x.at = len(*q)
	}
	x.key = key
	q.settle(x.at - 1)
}

// remove takes a place out, if it is there.
func (q *queue) remove(x *place) {
	if x.at == 0 {
		return
	}
	i, last := x.at-1, len(*q)-1
	q.swap(i, last)
	*q, x.at = (*q)[:last], 0
	if i < last {
		q.settle(i)
	}
}

// settle moves the place at an index up or down to where its key belongs.
func (q queue) settle(i int) {
	for ; i > 0 && q[i].key < q[(i-1)/2].key; i = (i - 1) / 2 {
		q.swap(i, (i-1)/2)
	}
	for child := 2*i + 1; child < len(q); i, child = child, 2*child+1 {
		if child+1 < len(q) && q[child+1].key < q[child].key {
			child++
		}
		if q[i].key <= q[child].key {
			return
		}
		q.swap(i, child)
	}
}

func (q queue) swap(i, j int) {
	q[i], q[j] = q[j], q[i]
	q[i].at, q[j].at = i+1, j+1
}

// upTo appends the producers whose keys are at most key, from an index down; 0 is all.
func (q queue) upTo(out []*member, key int64, i int) []*member {
	if i >= len(q) || q[i].key > key {
		return out
	}
	return q.upTo(q.upTo(append(out, q[i].of), key, 2*i+1), key, 2*i+2)
}
