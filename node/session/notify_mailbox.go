package session

import (
	"fmt"
	"maps"
	"slices"

	"weir/node/pgwire"
)

// This file and notify_channels.go implement LISTEN and NOTIFY for the sessions of one node.
//
//	a committed block ─> Channels ─> the Mailbox of each listening session ─> its client
//
// A notification is delivered after the changes of its transaction are visible, in block order and
// once per transaction. It is never delivered while the client is in a transaction. There is no
// polling: a Mailbox signals a channel when it has notifications.
//
// A mailbox is bounded, and an overflow terminates the connection. A client that has to reconnect
// knows that it missed something, whereas it would not notice notifications that were dropped
// silently. Nothing is stored on disk, so a session receives only what is sent while it listens.

const (
	// maxChannels limits the channels on which a session may listen. Exceeding it fails with SQLSTATE
	// 53400.
	maxChannels = 1000
	// maxMailboxBytes limits the notifications queued for a client that is not reading or is in a
	// transaction. Beyond it, the connection is terminated with SQLSTATE 53400.
	maxMailboxBytes = 4 << 20
)

// notificationOverhead is an upper bound on the memory of a notification, excluding its text.
const notificationOverhead = 64

// Mailbox queues the notifications for one session. Only the session's goroutine may change its
// subscriptions.
type Mailbox struct {
	channels *Channels
	wakeup   chan struct{}
	pending  []listenChange // applied when the open transaction commits

	// Channels.mu guards the remaining fields.
	on         map[string]bool
	waiting    []pgwire.Notification
	bytes      int
	overflowed bool
}

// listenChange is a LISTEN or UNLISTEN. In a transaction it takes effect at commit.
type listenChange struct {
	channel string // "" means all channels
	on      bool
}

// Open returns a mailbox for a new session, without any subscriptions.
func (c *Channels) Open() *Mailbox {
	return &Mailbox{channels: c, wakeup: make(chan struct{}, 1), on: map[string]bool{}}
}

// put queues a notification. The caller must hold Channels.mu.
func (m *Mailbox) put(n pgwire.Notification) {
	if m.bytes += len(n.Channel) + len(n.Payload) + notificationOverhead; m.bytes > maxMailboxBytes {
		m.overflowed, m.waiting = true, nil
	}
	if !m.overflowed {
		m.waiting = append(m.waiting, n)
	}
	select {
	case m.wakeup <- struct{}{}:
	default:
	}
}

// Wakeup returns a channel that is signalled when Take may have results.
func (m *Mailbox) Wakeup() <-chan struct{} { return m.wakeup }

// Take removes and returns the queued notifications. It returns a fatal error if the mailbox has
// overflowed.
func (m *Mailbox) Take() ([]pgwire.Notification, error) {
	m.channels.mu.Lock()
	defer m.channels.mu.Unlock()
	if m.overflowed {
		return nil, &pgwire.Error{
			Severity: "FATAL", SQLState: "53400",
			Message: "terminating connection because too many notifications are queued for it",
			Detail:  fmt.Sprintf("They exceed the fixed limit of %d bytes.", maxMailboxBytes),
			Hint:    "Connect again, and listen outside of long transactions.",
		}
	}
	out := m.waiting
	m.waiting, m.bytes = nil, 0
	return out, nil
}

// Channels returns the channels on which the session listens, in sorted order.
func (m *Mailbox) Channels() []string {
	m.channels.mu.Lock()
	defer m.channels.mu.Unlock()
	return slices.Sorted(maps.Keys(m.on))
}

// Listen subscribes to a channel. In a transaction, that takes effect at commit.
func (m *Mailbox) Listen(channel string, inTxn bool) error {
	m.channels.mu.Lock()
	many := !m.on[channel] && len(m.on)+len(m.pending) >= maxChannels
	m.channels.mu.Unlock()
	if many {
		return &pgwire.Error{
			SQLState: "53400", Message: fmt.Sprintf("a session can listen on at most %d channels",
				maxChannels),
		}
	}
	m.change(listenChange{channel, true}, inTxn)
	return nil
}

// Unlisten unsubscribes from a channel, or from all channels if it is "".
func (m *Mailbox) Unlisten(channel string, inTxn bool) {
	m.change(listenChange{channel, false}, inTxn)
}

func (m *Mailbox) change(c listenChange, inTxn bool) {
	if m.pending = append(m.pending, c); !inTxn {
		m.End(true)
	}
}

// End applies the pending LISTEN and UNLISTEN statements if the transaction committed, and
// otherwise discards them.
func (m *Mailbox) End(committed bool) {
	if len(m.pending) == 0 {
		return
	}
	m.channels.mu.Lock()
	defer m.channels.mu.Unlock()
	for _, c := range m.pending {
		if !committed {
			break
		}
		if c.channel != "" {
			m.channels.listen(m, c.channel, c.on)
			continue
		}
		for channel := range m.on {
			m.channels.listen(m, channel, false)
		}
	}
	m.pending = nil
}

// Close unsubscribes from all channels.
func (m *Mailbox) Close() { m.Unlisten("", false) }
