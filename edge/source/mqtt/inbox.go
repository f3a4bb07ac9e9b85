package mqtt

import (
	"context"
	"fmt"
	"hash/crc32"
	"sync"
	"sync/atomic"
	"time"

	"weir/edge/frame"
	"weir/edge/record"
	"weir/edge/source"
)

// inbox stores and acknowledges the messages of one connection.
type inbox struct {
	*session
	fail context.CancelCauseFunc
	// read lists the filters whose retained messages were read earlier, if the broker may be about to
	// send them again. It is set before run is called.
	read    []string
	running chan struct{}     // closed by run
	acks    chan func() error // of the messages that have been added to the spool
	storing sync.Mutex        // held while a message is being added
	heard   atomic.Int64      // Unix time in nanoseconds of the last sign of life
}

func newInbox(s *session, fail context.CancelCauseFunc) *inbox {
	return &inbox{
		session: s, fail: fail, running: make(chan struct{}),
		acks: make(chan func() error, receiveMaximum),
	}
}

// lastAlive returns the last time at which the connection is known to have worked. The keep-alive
// needs a while to reveal that it is dead.
func (in *inbox) lastAlive() time.Time {
	return time.Unix(0, max(in.heard.Load(), time.Now().Add(-2*keepAlive).UnixNano()))
}

// receive adds a message to the spool if it is wanted, and queues its acknowledgement.
func (in *inbox) receive(ctx context.Context, m message) {
	select {
	case <-in.running:
	case <-ctx.Done():
	}
	in.storing.Lock()
	defer in.storing.Unlock()
	if ctx.Err() != nil {
		return // the broker will redeliver it
	}
	in.heard.Store(time.Now().UnixNano())
	if in.wanted(m) {
		if err := in.store(ctx, m); err != nil {
			in.fail(err)
			return
		}
	}
	if m.qos == 0 {
		return
	}
	if len(in.acks) < cap(in.acks) { // even if ctx is done, or the message would be stored twice
		in.acks <- m.ack
		return
	}
	select { // MQTT 3.1.1 has no limit on the messages in flight
	case in.acks <- m.ack:
	case <-ctx.Done():
	}
}

func (in *inbox) wanted(m message) bool {
	if overlapsAny(in.topics, m.topic) {
		// A redelivered retained message may not have been stored.
		return !m.retained || m.duplicate || !overlapsAny(in.read, m.topic)
	}
	if !overlapsAny(in.filters, m.topic) {
		in.logOnce("discarding messages that match none of the topics, such as one on %q: they belong "+
			"to an earlier subscription", m.topic)
	}
	return false
}

func (in *inbox) store(ctx context.Context, m message) (err error) {
	if m.qos == 0 && in.qos > 0 {
		err = in.noteQoS0()
	}
	put, stored := in.to.Add, 0
	switch {
	case m.qos == 2 && in.receipts != nil:
		sum := crc32.Update(crc32.ChecksumIEEE([]byte(m.topic)), crc32.IEEETable, m.payload)
		receipt := source.Receipt{ID: m.id, Sum: sum}
		if !m.duplicate { // a broker that was restored may reuse an identifier without releasing it
			in.receipts.Release(m.id)
		}
		put = func(r record.Record) error { return in.receipts.AddPart(r, receipt) }
		stored = in.receipts.Stored(receipt)
	case m.qos == 1 && m.duplicate && !in.hasID:
		in.logOnce("the broker has sent messages with QoS 1 again, which may become duplicate rows: " +
			"publish and subscribe with QoS 2, or set id")
	}
	in.messages.Each(m.payload, func(f frame.Frame) {
		if stored--; err == nil && stored < 0 {
			r := f.Record(time.Time{})
			r.Key = []byte(m.topic)
			err = in.add(ctx, r, put)
		}
	})
	return err
}

// release forgets a QoS 2 message, and completes its delivery once that is durable. The broker then
// reuses the identifier, and a receipt that survived a crash would discard the new message.
func (in *inbox) release(id uint16, complete func() error) {
	if in.receipts != nil {
		in.receipts.Release(id)
	}
	go func() { // concurrent releases share a sync
		if err := in.to.Sync(); err != nil {
			in.fail(&receiverError{err})
		} else if err := complete(); err != nil {
			in.fail(fmt.Errorf("acknowledge a release: %w", err))
		}
	}()
}

// noteQoS0 records that there are messages which the broker does not keep for the session.
func (in *inbox) noteQoS0() error {
	in.mu.Lock()
	recent := time.Since(in.state.LastQoS0) < heartbeatInterval
	in.mu.Unlock()
	if recent {
		return nil
	}
	return in.update(func(st *state) { st.LastQoS0 = time.Now() })
}

// run acknowledges spooled messages until ctx is done.
func (in *inbox) run(ctx context.Context) {
	in.heard.Store(time.Now().UnixNano())
	close(in.running)
	for {
		select {
		case ack := <-in.acks:
			if err := in.syncAndAck(ack); err != nil {
				in.fail(err)
			}
		case <-ctx.Done():
			in.storing.Lock()
			defer in.storing.Unlock()
			_ = in.syncAndAck() // if this fails, the broker redelivers the last messages
			return
		}
	}
}

// syncAndAck syncs the spool, and then sends the given acknowledgements, followed by the queued
// ones. One sync thus covers many messages (group commit).
func (in *inbox) syncAndAck(acks ...func() error) error {
	for range len(in.acks) {
		acks = append(acks, <-in.acks)
	}
	if err := in.to.Sync(); err != nil {
		return &receiverError{err}
	}
	for _, ack := range acks {
		if err := ack(); err != nil {
			return fmt.Errorf("acknowledge a message: %w", err)
		}
	}
	return nil
}
