package rocketmq

import (
	"bytes"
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
	// pullMost is how many messages are asked for. Brokers give 32 at most, unless they are set up
	// otherwise.
	pullMost = 1024
	// ahead is how many answers are read before they are asked for, each of 256 KiB as a rule.
	ahead = 16
	// hold is how long a broker waits for a message before it answers that there is none.
	hold = 15 * time.Second
)

// queue reads a queue. It implements pump.Reader.
type queue struct {
	*topic
	id   queueID
	in   atomic.Int64 // all before it is in the network
	out  []record.Record
	left answer // that Read has not given yet

	answers chan answer
	stop    context.CancelFunc
	running sync.WaitGroup
	marks   []mark // of what was given, oldest first
}

// mark is by what the message before a place is known again.
type mark struct {
	next int64
	stored
}

// answer has messages, or why there are none any more.
type answer struct {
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

// Mark is what the broker says about the last message before a place.
func (q *queue) Mark(next int64) []byte {
	i, found := slices.BinarySearchFunc(q.marks, next, func(m mark, next int64) int {
		return int(min(max(m.next-next, -1), 1))
	})
	if !found {
		return nil
	}
	q.marks = q.marks[i:]
	if q.marks[0].stored == (stored{}) { // of a gap
		return nil
	}
	return q.marks[0].bytes()
}

func (q *queue) Committed(next int64) { q.in.Store(next) }

// Seek begins to read ahead from a place.
func (q *queue) Seek(_ context.Context, next int64, mark []byte) error {
	q.leave()
	ctx, cancel := context.WithCancel(context.Background())
	answers := make(chan answer, ahead)
	q.stop, q.answers, q.marks, q.left = cancel, answers, nil, answer{}
	p := &puller{queue: q, next: next, mark: mark, to: answers}
	q.running.Go(func() {
		err := p.run(ctx)
		select {
		case answers <- answer{err: err}:
		case <-ctx.Done():
		}
	})
	return nil
}

func (q *queue) leave() {
	if q.stop != nil {
		q.stop()
		q.running.Wait()
		q.stop = nil
	}
}

// Read returns the messages that have been read ahead, or waits for one.
func (q *queue) Read(ctx context.Context, most int) ([]record.Record, error) {
	q.out = q.out[:0]
	for len(q.out) < most {
		if len(q.left.records) == 0 {
			if q.left.err != nil && len(q.out) == 0 {
				return nil, q.left.err
			}
			if q.left.err != nil || !q.more(ctx) {
				break
			}
			continue
		}
		n := min(most-len(q.out), len(q.left.records))
		q.out = append(q.out, q.left.records[:n]...)
		q.marks = append(q.marks, q.left.marks[:n]...)
		q.left.records, q.left.marks = q.left.records[n:], q.left.marks[n:]
	}
	if len(q.out) == 0 {
		return nil, ctx.Err()
	}
	return q.out, nil
}

// more takes the next answer. It waits only if there is nothing to return yet.
func (q *queue) more(ctx context.Context) bool {
	if len(q.out) > 0 {
		select {
		case q.left = <-q.answers:
			return true
		default:
			return false
		}
	}
	select {
	case q.left = <-q.answers:
		return true
	case <-ctx.Done():
		return false
	}
}

// puller reads a queue ahead.
type puller struct {
	*queue
	next   int64
	mark   []byte // of the message before next, until it was compared
	to     chan<- answer
	conn   *conn
	looked time.Time // when the route was asked for
}

// run pulls until ctx ends, or something fails that waiting does not mend.
func (p *puller) run(ctx context.Context) error {
	wait := backoff.New()
	defer p.hangUp()
	for {
		err := p.pull(ctx)
		var no *final
		switch {
		case ctx.Err() != nil:
			return ctx.Err()
		case errors.As(err, &no):
			return no.error
		case err == nil:
			wait.Reset()
			continue
		}
		p.hangUp()
		p.tell(err)
		if err := wait.Wait(ctx); err != nil {
			return err
		}
	}
}

// final is an error that waiting does not mend.
type final struct{ error }

func finally(format string, args ...any) error { return &final{fmt.Errorf(format, args...)} }

func (p *puller) hangUp() {
	if p.conn != nil {
		_ = p.conn.Close()
		p.conn = nil
	}
}

// connect finds the queue's master, and where to begin.
func (p *puller) connect(ctx context.Context) error {
	r, err := p.lookUp(ctx)
	if no := (*refusal)(nil); errors.As(err, &no) && no.code == topicMissing {
		return fmt.Errorf("no broker has topic %q now", p.name) // so it is while a broker starts
	}
	if err != nil {
		return err
	}
	p.looked = time.Now()
	if err := p.grown(r); err != nil {
		return &final{err}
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
	p.tell(nil)
	return p.begin(ctx)
}

// begin finds the first offset, or makes sure that the last message is the one that was read.
func (p *puller) begin(ctx context.Context) (err error) {
	switch {
	case p.next == 0 && !p.since.IsZero():
		p.next, err = p.offset(ctx, searchOffset, p.since.UnixMilli())
		return err
	case p.next == 0:
		p.next, err = p.offset(ctx, least, 0)
		return err
	case len(p.mark) == 0:
		return nil
	}
	h, body, err := p.request(ctx, p.next-1, 1, 0)
	if err != nil || h.Code != okay {
		return err // it was deleted: what comes next says whether anything is missing
	}
	r, s, _, err := cut(body)
	if err != nil {
		return &final{err}
	}
	if r.Next == p.next && !bytes.Equal(s.bytes(), p.mark) {
		return finally("queue %d of topic %q on broker %s has another message at offset %d than the "+
			"one that was read: the topic was made anew, or the broker restored; to read it from its "+
			"beginning as another source, add the option anew=1, or another word than last time",
			p.id.number, p.name, p.id.broker, p.next-1)
	}
	p.mark = nil
	return nil
}

// offset asks for one of the queue's offsets.
func (p *puller) offset(ctx context.Context, which int, since int64) (int64, error) {
	h, _, err := p.conn.ask(ctx, patience, which, map[string]string{
		"topic": p.name, "queueId": strconv.Itoa(p.id.number),
		"timestamp": strconv.FormatInt(since, 10),
	})
	if err != nil {
		return 0, err
	}
	if h.Code != okay {
		return 0, &refusal{h.Code, h.Remark}
	}
	return strconv.ParseInt(h.Fields["offset"], 10, 64)
}

// What a broker is to do with a pull.
const (
	noteOffset    = 1
	waitFor       = 2
	bySubcription = 4 // the request says what it is for: the broker need not know the group
)

// request pulls messages. The broker hears how far the queue is in, for its tools.
func (p *puller) request(
	ctx context.Context, from int64, most int, wait time.Duration,
) (*header, []byte, error) {
	flags, in := bySubcription, p.in.Load()
	if in > 0 {
		flags |= noteOffset
	}
	if wait > 0 {
		flags |= waitFor
	}
	number := func(n int64) string { return strconv.FormatInt(n, 10) }
	return p.conn.ask(ctx, wait+patience, pullMessages, map[string]string{
		"consumerGroup": p.group, "topic": p.name, "queueId": strconv.Itoa(p.id.number),
		"queueOffset": number(from), "maxMsgNums": strconv.Itoa(most), "sysFlag": strconv.Itoa(flags),
		"commitOffset": number(in), "suspendTimeoutMillis": number(wait.Milliseconds()),
		"subscription": "*", "subVersion": "0", "expressionType": "TAG",
	})
}

// pull asks for the next messages, and gives them on.
func (p *puller) pull(ctx context.Context) error {
	if p.conn == nil || time.Since(p.looked) > routeAge {
		if err := p.connect(ctx); err != nil {
			return err
		}
	}
	h, body, err := p.request(ctx, p.next, pullMost, min(hold, routeAge))
	if err != nil {
		return err
	}
	switch h.Code {
	case okay:
		return p.give(ctx, body)
	case nothingNew:
		return nil
	case askAgain:
		before := p.next
		if err := p.outside(ctx); err != nil || p.next > before {
			return err
		}
		return errors.New("the broker is deleting messages")
	case offsetOutside:
		return p.outside(ctx)
	}
	return &refusal{h.Code, h.Remark}
}

// give gives the messages of an answer on.
func (p *puller) give(ctx context.Context, body []byte) error {
	var a answer
	size := 0
	for len(body) > 0 {
		r, s, rest, err := cut(body)
		if err != nil {
			return finally("read queue %d of topic %q on broker %s at offset %d: %w", p.id.number, p.name,
				p.id.broker, p.next, err)
		}
		body = rest
		if r.Next <= p.next {
			continue
		}
		p.next = r.Next
		a.records, a.marks = append(a.records, r), append(a.marks, mark{r.Next, s})
		if size += len(r.Body); size >= maxMessage { // unpacked: few bytes may have become many
			if err := p.hand(ctx, a); err != nil {
				return err
			}
			a, size = answer{}, 0
		}
	}
	if len(a.records) == 0 {
		return nil
	}
	return p.hand(ctx, a)
}

func (p *puller) hand(ctx context.Context, a answer) error {
	select {
	case p.to <- a:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

// outside is a place that the queue does not have.
func (p *puller) outside(ctx context.Context) error {
	from, err := p.offset(ctx, least, 0)
	if err != nil {
		return err
	}
	to, err := p.offset(ctx, greatest, 0)
	if err != nil {
		return err
	}
	at := fmt.Sprintf("of queue %d of topic %q on broker %s", p.id.number, p.name, p.id.broker)
	next, missing, cause := from, from-p.next, ""
	switch {
	case p.next < from:
		cause = fmt.Sprintf("RocketMQ deleted offsets %d to %d %s before they were read", p.next,
			from-1, at)
	case p.next > to:
		next, missing = to, 0
		cause = fmt.Sprintf("RocketMQ has lost offsets %d to %d %s after they were read", to,
			p.next-1, at)
	default:
		return nil
	}
	if !p.acceptGap {
		return finally("%s: add the option accept-gap to go on at %d and note the gap", cause, next)
	}
	p.log("%s; going on at %d", cause, next)
	now := time.Now()
	p.next = next
	return p.hand(ctx, answer{marks: []mark{{next, stored{}}}, records: []record.Record{{
		Next: next, At: now, Gap: &record.Gap{Since: now, Until: now, Missing: missing, Cause: cause},
	}}})
}
