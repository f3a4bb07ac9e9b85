package rocketmq

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"weir/edge/record"
	"weir/internal/backoff"
)

const (
	// maxPullMessages is the number of messages requested per pull. By default, brokers return at most
	// 32.
	maxPullMessages = 1024
	// prefetchResponses is the number of responses that are prefetched. Each is typically up to 256
	// KiB.
	prefetchResponses = 16
	// longPollTimeout is how long a broker holds a pull while there is no new message.
	longPollTimeout = 15 * time.Second
)

// queue reads one queue. It implements ingest.Reader.
type queue struct {
	*topic
	id        queueID
	committed atomic.Int64 // offset up to which messages are committed to the network
	out       []record.Record
	pending   pullResult // rest of the current response, not yet returned by Read

	results chan pullResult
	stop    context.CancelFunc
	running sync.WaitGroup
	marks   []mark // marks of the returned records, oldest first
}

// mark identifies the message before position next.
type mark struct {
	next int64
	storeID
}

// pullResult holds prefetched messages, or the error that ended prefetching.
type pullResult struct {
	records []record.Record
	marks   []mark
	err     error
}

func (q *queue) Source() string {
	name := fmt.Sprintf("%s/%s/%s/%d", q.id.cluster, q.id.broker, q.name, q.id.number)
	if q.anew != "" {
		name += "/" + q.anew
	}
	return name
}

// startMark distinguishes a stored position 0 from that of a source that has not read the queue.
var startMark = []byte{0}

// Mark returns the store ID of the last message before position next.
func (q *queue) Mark(next int64) []byte {
	if next == 0 {
		return startMark
	}
	i, found := slices.BinarySearchFunc(q.marks, next, func(m mark, next int64) int {
		return cmp.Compare(m.next, next)
	})
	if !found {
		return nil
	}
	q.marks = q.marks[i:]
	if q.marks[0].storeID == (storeID{}) { // a gap has no mark
		return nil
	}
	return q.marks[0].bytes()
}

func (q *queue) Committed(next int64) { q.committed.Store(next) }

// Seek starts prefetching from position next.
func (q *queue) Seek(_ context.Context, next int64, mark []byte) error {
	q.stopPrefetch()
	ctx, cancel := context.WithCancel(context.Background())
	results := make(chan pullResult, prefetchResponses)
	q.stop, q.results, q.marks, q.pending = cancel, results, nil, pullResult{}
	p := &puller{queue: q, next: next, mark: mark, placed: next > 0 || len(mark) > 0, to: results}
	q.running.Go(func() {
		err := p.run(ctx)
		select {
		case results <- pullResult{err: err}:
		case <-ctx.Done():
		}
	})
	return nil
}

func (q *queue) stopPrefetch() {
	if q.stop != nil {
		q.stop()
		q.running.Wait()
		q.stop = nil
	}
}

// Read returns prefetched messages, or waits for one.
func (q *queue) Read(ctx context.Context, limit int) ([]record.Record, error) {
	q.out = q.out[:0]
	for len(q.out) < limit {
		if len(q.pending.records) == 0 {
			if q.pending.err != nil && len(q.out) == 0 {
				return nil, q.pending.err
			}
			if q.pending.err != nil || !q.nextResult(ctx) {
				break
			}
			continue
		}
		n := min(limit-len(q.out), len(q.pending.records))
		q.out = append(q.out, q.pending.records[:n]...)
		q.marks = append(q.marks, q.pending.marks[:n]...)
		q.pending.records, q.pending.marks = q.pending.records[n:], q.pending.marks[n:]
	}
	if len(q.out) == 0 {
		return nil, ctx.Err()
	}
	return q.out, nil
}

// nextResult moves on to the next prefetched result. It blocks only if Read has nothing to return
// yet.
func (q *queue) nextResult(ctx context.Context) bool {
	if len(q.out) > 0 {
		select {
		case q.pending = <-q.results:
			return true
		default:
			return false
		}
	}
	select {
	case q.pending = <-q.results:
		return true
	case <-ctx.Done():
		return false
	}
}

// puller prefetches the messages of a queue.
type puller struct {
	*queue
	next     int64
	mark     []byte // mark of the message before next; nil once verified
	placed   bool   // next is known
	to       chan<- pullResult
	conn     *conn
	routedAt time.Time // when the route was last looked up
}

// run pulls until ctx is done or a permanent error occurs.
func (p *puller) run(ctx context.Context) error {
	wait := backoff.New()
	defer p.hangUp()
	for {
		err := p.pull(ctx)
		var typed *permanentError
		switch {
		case ctx.Err() != nil:
			return ctx.Err()
		case errors.As(err, &typed):
			return typed.error
		case err == nil:
			wait.Reset()
			continue
		}
		p.hangUp()
		p.logState(err)
		if err := wait.Wait(ctx); err != nil {
			return err
		}
	}
}

// permanentError is an error that a retry cannot fix.
type permanentError struct{ error }

func permanent(format string, args ...any) error {
	return &permanentError{fmt.Errorf(format, args...)}
}

func (p *puller) hangUp() {
	if p.conn != nil {
		_ = p.conn.Close()
		p.conn = nil
	}
}

// connect refreshes the route, and connects to the queue's master if necessary.
func (p *puller) connect(ctx context.Context) error {
	r, err := p.lookUp(ctx)
	if typed := (*refusal)(nil); errors.As(err, &typed) && typed.code == topicMissing {
		return fmt.Errorf("no broker has topic %q now", p.name) // transient while a broker starts
	}
	if err != nil {
		return err
	}
	p.routedAt = time.Now()
	if err := p.checkNewQueues(r); err != nil {
		return &permanentError{err}
	}
	address := r.master(p.id.broker)
	if address == "" {
		return fmt.Errorf("broker %s has no master now", p.id.broker)
	}
	if p.conn != nil && p.conn.RemoteAddr().String() == address {
		return nil
	}
	p.hangUp()
	if p.conn, err = dial(ctx, address, p.login); err != nil {
		return err
	}
	p.logState(nil)
	return p.begin(ctx)
}

// begin determines the first offset or, when resuming, verifies that the previous message matches
// the mark.
func (p *puller) begin(ctx context.Context) error {
	if !p.placed {
		return p.place(ctx)
	}
	if p.next == 0 || len(p.mark) == 0 {
		return nil
	}
	h, body, err := p.request(ctx, p.next-1, 1, 0)
	if err != nil || h.Code != success {
		return err // deleted; the next pull reveals whether there is a gap
	}
	r, s, _, err := parseMessage(body)
	if err != nil {
		return &permanentError{err}
	}
	if r.Next == p.next && !bytes.Equal(s.bytes(), p.mark) {
		return permanent("queue %d of topic %q on broker %s has another message at offset %d than the "+
			"one that was read: the topic was recreated, or the broker restored; to read it from its "+
			"beginning as another source, add the option anew=1, or another word than last time; "+
			"messages that a restored broker still has then become rows a second time",
			p.id.number, p.name, p.id.broker, p.next-1)
	}
	p.mark = nil
	return nil
}

// place finds the offset at which a new source starts, and passes it on as a position to store.
// From then on, messages that expire unread are a gap even if the queue has never had any.
func (p *puller) place(ctx context.Context) (err error) {
	if p.since.IsZero() {
		p.next, err = p.offset(ctx, getMinOffset, 0)
	} else {
		p.next, err = p.offset(ctx, searchOffset, p.since.UnixMilli())
	}
	if err != nil {
		return err
	}
	p.placed = true
	return p.send(ctx, pullResult{
		marks:   []mark{{next: p.next}},
		records: []record.Record{{Next: p.next, At: time.Now(), PositionOnly: true}},
	})
}

// offset queries an offset of the queue. which is the request code.
func (p *puller) offset(ctx context.Context, which int, since int64) (int64, error) {
	h, _, err := p.conn.roundTrip(ctx, requestTimeout, which, map[string]string{
		"topic": p.name, "queueId": strconv.Itoa(p.id.number),
		"timestamp": strconv.FormatInt(since, 10),
	})
	if err != nil {
		return 0, err
	}
	if h.Code != success {
		return 0, &refusal{h.Code, h.Remark}
	}
	return strconv.ParseInt(h.Fields["offset"], 10, 64)
}

// The flags of a pull request.
const (
	flagCommitOffset = 1
	flagSuspend      = 2
	flagSubscription = 4 // includes the subscription, so the broker need not know the group
)

// request sends a pull request. It also reports the committed offset, for the broker's monitoring
// tools.
func (p *puller) request(
	ctx context.Context, from int64, limit int, wait time.Duration,
) (*header, []byte, error) {
	flags, in := flagSubscription, p.committed.Load()
	if in > 0 {
		flags |= flagCommitOffset
	}
	if wait > 0 {
		flags |= flagSuspend
	}
	number := func(n int64) string { return strconv.FormatInt(n, 10) }
	return p.conn.roundTrip(ctx, wait+requestTimeout, pullMessages, map[string]string{
		"consumerGroup": p.group, "topic": p.name, "queueId": strconv.Itoa(p.id.number),
		"queueOffset": number(from), "maxMsgNums": strconv.Itoa(limit), "sysFlag": strconv.Itoa(flags),
		"commitOffset": number(in), "suspendTimeoutMillis": number(wait.Milliseconds()),
		"subscription": "*", "subVersion": "0", "expressionType": "TAG",
	})
}

// pull fetches the next messages and passes them to the reader.
func (p *puller) pull(ctx context.Context) error {
	if p.conn == nil || time.Since(p.routedAt) > routeAge {
		if err := p.connect(ctx); err != nil {
			return err
		}
	}
	h, body, err := p.request(ctx, p.next, maxPullMessages, min(longPollTimeout, routeAge))
	if err != nil {
		return err
	}
	switch h.Code {
	case success:
		return p.deliver(ctx, body)
	case nothingNew:
		return nil
	case retryImmediately:
		before := p.next
		if err := p.handleOutOfRange(ctx); err != nil || p.next > before {
			return err
		}
		return errors.New("the broker is deleting messages")
	case offsetOutOfRange:
		return p.handleOutOfRange(ctx)
	}
	return &refusal{h.Code, h.Remark}
}

// deliver parses the messages of a response and passes them to the reader.
func (p *puller) deliver(ctx context.Context, body []byte) error {
	var a pullResult
	size := 0
	for len(body) > 0 {
		r, s, rest, err := parseMessage(body)
		if err != nil {
			return permanent("read %s at offset %d: %w", p.description(), p.next, err)
		}
		body = rest
		if r.Next <= p.next {
			continue
		}
		if r.Next-1 > p.next { // a broker silently skips the messages of a file that it is deleting
			if err := p.send(ctx, a); err != nil {
				return err
			}
			a, size = pullResult{}, 0
			if err := p.skipDeleted(ctx, r.Next-1); err != nil {
				return err
			}
		}
		p.next = r.Next
		a.records, a.marks = append(a.records, r), append(a.marks, mark{r.Next, s})
		if size += len(r.Body); size >= maxMessage {
			// bound memory, since decompression can expand a small response
			if err := p.send(ctx, a); err != nil {
				return err
			}
			a, size = pullResult{}, 0
		}
	}
	return p.send(ctx, a)
}

func (p *puller) send(ctx context.Context, a pullResult) error {
	if len(a.records) == 0 {
		return nil
	}
	select {
	case p.to <- a:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

// handleOutOfRange handles a position that is outside the queue's range of offsets.
func (p *puller) handleOutOfRange(ctx context.Context) error {
	from, err := p.offset(ctx, getMinOffset, 0)
	if err != nil {
		return err
	}
	to, err := p.offset(ctx, getMaxOffset, 0)
	if err != nil {
		return err
	}
	switch {
	case p.next < from:
		return p.skipDeleted(ctx, from)
	case p.next > to:
		return p.skip(ctx, to, fmt.Sprintf("RocketMQ has lost offsets %d to %d of %s after they were "+
			"read", to, p.next-1, p.description()))
	}
	return nil
}

func (p *puller) description() string {
	return fmt.Sprintf("queue %d of topic %q on broker %s", p.id.number, p.name, p.id.broker)
}

// skipDeleted handles the messages before offset next, which no longer exist.
func (p *puller) skipDeleted(ctx context.Context, next int64) error {
	return p.skip(ctx, next, fmt.Sprintf("RocketMQ deleted offsets %d to %d of %s before they were "+
		"read", p.next, next-1, p.description()))
}

// skip passes on a gap and continues at offset next, or fails unless gaps are accepted.
func (p *puller) skip(ctx context.Context, next int64, cause string) error {
	if !p.acceptGap {
		return permanent("%s: add the option accept-gap to continue at %d and record a gap", cause, next)
	}
	p.log("%s; continuing at %d", cause, next)
	now := time.Now()
	gap := &record.Gap{
		Since: now, Until: now, Missing: max(0, next-p.next), Cause: cause, Rewinds: next < p.next,
	}
	p.next = next
	return p.send(ctx, pullResult{
		marks: []mark{{next, storeID{}}}, records: []record.Record{{Next: next, At: now, Gap: gap}},
	})
}
