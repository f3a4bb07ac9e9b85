package window

// member is a known producer together with its entries in the stream's priority queues.
type member struct {
	// the watermark that its rows would yield without the hold; None if there is no hold
	withheld int64

	Producer
	name        string
	mark, timer queueEntry
}

// queueEntry is a producer's entry in one priority queue.
type queueEntry struct {
	of  *member
	key int64
	tie string // orders equal keys
	at  int    // index in the queue plus 1, or 0 if it is not queued
}

func (x *queueEntry) less(y *queueEntry) bool {
	return x.key < y.key || x.key == y.key && x.tie < y.tie
}

// queue is a binary min-heap of open producers. A stream may have any number of producers, so
// neither an append nor a block may iterate over all of them.
//
// The order of entries with equal keys and ties depends on history and differs after a restart, so
// replicated state must never depend on it.
type queue []*queueEntry

// set updates the key of an entry, inserting the entry if it is not queued.
func (q *queue) set(x *queueEntry, key int64) {
	if x.at == 0 {
		*q = append(*q, x)
		x.at = len(*q)
	}
	x.key = key
	q.fix(x.at - 1)
}

// remove removes an entry if it is queued.
func (q *queue) remove(x *queueEntry) {
	if x.at == 0 {
		return
	}
	i, last := x.at-1, len(*q)-1
	q.swap(i, last)
	*q, x.at = (*q)[:last], 0
	if i < last {
		q.fix(i)
	}
}

// fix restores the heap order by sifting the entry at index i up or down.
func (q queue) fix(i int) {
	for ; i > 0 && q[i].less(q[(i-1)/2]); i = (i - 1) / 2 {
		q.swap(i, (i-1)/2)
	}
	for child := 2*i + 1; child < len(q); i, child = child, 2*child+1 {
		if child+1 < len(q) && q[child+1].less(q[child]) {
			child++
		}
		if !q[child].less(q[i]) {
			return
		}
		q.swap(i, child)
	}
}

func (q queue) swap(i, j int) {
	q[i], q[j] = q[j], q[i]
	q[i].at, q[j].at = i+1, j+1
}
