package mqtt

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"weir/edge/record"
	"weir/edge/source"
)

const (
	fullRetryDelay = time.Second
	// heartbeatInterval is how often the state records that an idle connection works, and
	// busyHeartbeatInterval how often while messages arrive. After a crash, a gap may start up to that
	// much too early.
	heartbeatInterval     = time.Minute
	busyHeartbeatInterval = time.Second
)

// session is the state that outlives a connection.
type session struct {
	*broker
	to      source.Receiver
	started time.Time
	retry   bool // this is not the first attempt to connect
	// receipts remembers the QoS 2 messages that the broker has not released. It is nil if to cannot.
	receipts source.ReceiptKeeper
	logged   map[string]bool

	mu    sync.Mutex
	state state
}

func newSession(b *broker, to source.Receiver) (*session, error) {
	s := &session{broker: b, to: to, started: time.Now(), logged: map[string]bool{}}
	s.receipts, _ = to.(source.ReceiptKeeper)
	return s, s.state.load(b.dir)
}

// update changes the state and stores it.
func (s *session) update(change func(st *state)) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	change(&s.state)
	return s.state.save(s.dir)
}

// logOnce logs a message unless one with the same format has been logged.
func (s *session) logOnce(format string, args ...any) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.logged[format] {
		s.logged[format] = true
		s.log(format, args...)
	}
}

// run handles one connection. up reports whether the broker accepted it and its subscriptions.
func (s *session) run(outer context.Context) (up bool, err error) {
	defer func() { s.retry = true }()
	ctx, cancel := context.WithCancelCause(outer)
	defer cancel(nil)
	in := newInbox(s, cancel)
	c, t, err := s.connect(ctx, handler{func(m message) { in.receive(ctx, m) }, in.release, cancel})
	if err != nil {
		return false, err
	}
	if !t.resumed && s.receipts != nil { // a new session reuses the packet identifiers
		s.receipts.ReleaseAll()
		if err := s.to.Sync(); err != nil {
			cancel(&receiverError{err})
		}
	}
	before := s.state
	if before.Connected.IsZero() && before.Filters == nil && t.resumed {
		// The session is older than the state, and presumably had the same settings.
		before.Topics, before.Filters = s.topics, s.topics
	}
	if t.version != version5 || !t.resumed || before.Loss != "" ||
		!slices.Equal(before.Filters, s.filters) {
		in.read = before.Topics
	}
	var acking sync.WaitGroup
	acking.Go(func() { in.run(ctx) })
	if err := s.subscribe(ctx, c, t, before); err != nil {
		cancel(err)
	} else {
		up = true
		s.heartbeat(ctx, cancel, in)
	}
	acking.Wait()
	c.disconnect()
	if up {
		err = s.update(func(st *state) {
			if st.Connected = in.lastAlive(); outer.Err() != nil {
				st.Connected = time.Now()
			}
		})
	}
	return up, errors.Join(context.Cause(ctx), err)
}

// heartbeat records from time to time that the connection works, until ctx is done.
func (s *session) heartbeat(ctx context.Context, cancel context.CancelCauseFunc, in *inbox) {
	saved := time.Now()
	for ticks := time.Tick(busyHeartbeatInterval); s.dir != ""; {
		select {
		case <-ticks:
			if in.heard.Load() < saved.UnixNano() && time.Since(saved) < heartbeatInterval {
				continue
			}
			saved = time.Now()
			alive := in.lastAlive()
			if err := s.to.Sync(); err != nil { // a gap must include the messages that a crash loses
				cancel(&receiverError{err})
			} else if err := s.update(func(st *state) { st.Connected = alive }); err != nil {
				cancel(err)
			}
		case <-ctx.Done():
			return
		}
	}
	<-ctx.Done()
}

// subscribe brings the subscriptions of the session in line with the settings, and records what may
// have been lost since the last connection.
func (s *session) subscribe(ctx context.Context, c client, t terms, before state) error {
	stale := slices.DeleteFunc(slices.Clone(before.Filters), func(f string) bool {
		return slices.Contains(s.filters, f)
	})
	// The broker reveals a lost session only once, so that is stored first.
	loss := s.loss(t, before, stale)
	err := s.update(func(st *state) { st.Filters, st.Loss = slices.Concat(stale, s.filters), loss })
	if err != nil {
		return err
	}
	if t.resumed && len(stale) > 0 {
		if err := c.unsubscribe(ctx, stale); err != nil {
			return fmt.Errorf("end the subscriptions to %q: %w", stale, err)
		}
	}
	granted, err := s.request(ctx, c)
	if err != nil {
		return err
	}
	granted = min(granted, t.maxQoS)
	now := time.Now()
	if t.keep < s.keep {
		s.logOnce("the broker keeps messages for only %v while the gateway is away, not for %v", t.keep,
			s.keep)
	}
	if loss != "" {
		since := before.Connected
		if since.IsZero() || s.qos == 0 && since.Before(s.started) { // the spool covers the downtime
			since = s.started
		}
		if err := s.addGap(ctx, since, now, loss); err != nil {
			return err
		}
	}
	if granted < s.qos {
		cause := fmt.Sprintf("the broker grants only QoS %d instead of %d, so messages may %s", granted,
			s.qos, [...]string{"be lost", "arrive twice"}[granted])
		if s.logOnce("%s", cause); before.Asked != s.qos || before.Granted != granted {
			if err := s.addGap(ctx, now, now, cause); err != nil {
				return err
			}
		}
	}
	return s.update(func(st *state) {
		st.Topics, st.Filters, st.Asked, st.Granted = s.topics, s.filters, s.qos, granted
		st.Connected, st.Loss = now, ""
	})
}

// request subscribes, and returns the lowest QoS that the broker has granted.
func (s *session) request(ctx context.Context, c client) (byte, error) {
	codes, err := c.subscribe(ctx, s.filters, s.qos)
	if err == nil && len(codes) != len(s.filters) {
		err = fmt.Errorf("%d answers for %d topics", len(codes), len(s.filters))
	}
	if err != nil {
		return 0, fmt.Errorf("subscribe: %w", err)
	}
	for i, code := range codes {
		if code < firstFailure {
			continue
		}
		err := fmt.Errorf("the broker refuses the topic %q: %s", s.filters[i], reason(code))
		if !slices.Contains(s.topics, s.filters[i]) {
			err = fmt.Errorf("%w; it stands for topics that overlap, so write filters that do not", err)
		}
		return 0, err
	}
	return slices.Min(codes), nil
}

// loss returns why messages may have been lost since the last connection, or "".
func (s *session) loss(t terms, before state, stale []string) string {
	const notKept = ", so it kept no messages while the gateway was not connected"
	replaced := slices.ContainsFunc(stale, func(f string) bool {
		return overlapsAny(s.topics, pattern(f))
	})
	switch {
	case before.Loss != "":
		return before.Loss
	case replaced && t.resumed:
		return "the subscriptions were replaced because the topics have changed"
	case before.Connected.IsZero(), s.qos == 0 && !s.retry:
		return ""
	case before.Asked == 0 || s.qos == 0:
		return "the broker was asked for QoS 0" + notKept
	case !t.resumed && time.Since(before.Connected) >= t.keep:
		return fmt.Sprintf("the session has expired: the broker keeps it for %v", t.keep)
	case !t.resumed:
		return "the broker has lost the session, and the messages that waited in it"
	case before.Granted == 0 || t.maxQoS == 0:
		return "the broker grants only QoS 0" + notKept
	case before.Connected.Sub(before.LastQoS0) < s.keep:
		return "some messages are published with QoS 0, which the broker does not keep while the " +
			"gateway is not connected"
	}
	return ""
}

func (s *session) addGap(ctx context.Context, since, until time.Time, cause string) error {
	gap := record.Record{Gap: &record.Gap{Since: since, Until: until, Cause: cause}}
	err := s.add(ctx, gap, s.to.Add)
	if err != nil || s.dir == "" {
		return err
	}
	if err := s.to.Sync(); err != nil { // before the state forgets the gap
		return &receiverError{err}
	}
	return nil
}

// add passes a record to put. If the spool is full, it waits, unless the source has QoS 0; the
// spool then counts the dropped record.
func (s *session) add(ctx context.Context, r record.Record, put func(record.Record) error) error {
	for {
		switch err := put(r); {
		case err == nil || errors.Is(err, source.ErrFull) && s.qos == 0:
			return nil
		case !errors.Is(err, source.ErrFull):
			return &receiverError{err}
		}
		select {
		case <-time.After(fullRetryDelay):
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}
