package session

import (
	"fmt"
	"maps"
	"slices"

	"weir/node/pgwire"
)

// FORMER PACKAGE notify hands the messages of NOTIFY to the sessions of this node that listen.
//
//	a committed block ─> Channels ─> the Mailbox of each session ─> its client
//
// A message comes after what its transaction has changed can be read, in the order of the blocks,
// once for each transaction, and never within a transaction block of the client. Nobody asks again
// and again: a Mailbox has a token when there is news. What a client does not take is bounded, and
// then ends its connection: a program that connects again knows that it has missed something, one
// that lost messages silently would not.
//
// It knows neither blocks nor SQL, and keeps nothing on disk: who does not listen gets nothing.

const (
	// maxChannels is on how many channels a session may listen; else 53400.
	maxChannels = 1000
	// waitingBytes is how much may wait for a client that does not take it, or is in a transaction
	// block; beyond it the connection ends with 53400.
	waitingBytes = 4 << 20
)

// messageBytes is more than a message takes beside its text.
const messageBytes = 64

// Mailbox has the messages for a session. Its changes belong to the session's goroutine.
type Mailbox struct {
	of      *Channels
	news    chan struct{}
	pending []change // of the transaction block

	// Under Channels.mu:
	on      map[string]bool
	waiting []pgwire.Notification
	bytes   int
	full    bool
}

// change is a LISTEN or UNLISTEN, which a transaction block does when it commits.
type change struct {
	channel string // "": all
	on      bool
}

// Open returns a mailbox of a session that does not listen yet.
func (c *Channels) Open() *Mailbox {
	return &Mailbox{of: c, news: make(chan struct{}, 1), on: map[string]bool{}}
}

// put adds a message. The caller has the lock.
func (m *Mailbox) put(n pgwire.Notification) {
	if m.bytes += len(n.Channel) + len(n.Payload) + messageBytes; m.bytes > waitingBytes {
		m.full, m.waiting = true, nil
	}
	if !m.full {
		m.waiting = append(m.waiting, n)
	}
	select {
	case m.news <- struct{}{}:
	default:
	}
}

// News has a token when there may be something to Take.
func (m *Mailbox) News() <-chan struct{} { return m.news }

// Take returns what has come. An error says that there was too much.
func (m *Mailbox) Take() ([]pgwire.Notification, error) {
	m.of.mu.Lock()
	defer m.of.mu.Unlock()
	if m.full {
		return nil, &pgwire.Error{
			Severity: "FATAL", SQLState: "53400",
			Message: "terminating connection because too many notifications wait for it",
			Detail:  fmt.Sprintf("They have more than %d bytes.", waitingBytes),
			Hint:    "Connect again, and listen outside of long transactions.",
		}
	}
	out := m.waiting
	m.waiting, m.bytes = nil, 0
	return out, nil
}

// Channels are those on which the session listens.
func (m *Mailbox) Channels() []string {
	m.of.mu.Lock()
	defer m.of.mu.Unlock()
	return slices.Sorted(maps.Keys(m.on))
}

// Listen begins to listen on a channel, when the transaction block commits if there is one.
func (m *Mailbox) Listen(channel string, block bool) error {
	m.of.mu.Lock()
	many := !m.on[channel] && len(m.on)+len(m.pending) >= maxChannels
	m.of.mu.Unlock()
	if many {
		return &pgwire.Error{
			SQLState: "53400", Message: fmt.Sprintf("a session listens on at most %d channels", maxChannels),
		}
	}
	m.change(change{channel, true}, block)
	return nil
}

// Unlisten ends that, for "" on all channels.
func (m *Mailbox) Unlisten(channel string, block bool) { m.change(change{channel, false}, block) }

func (m *Mailbox) change(c change, block bool) {
	if m.pending = append(m.pending, c); !block {
		m.End(true)
	}
}

// End ends a transaction.
func (m *Mailbox) End(committed bool) {
	if len(m.pending) == 0 {
		return
	}
	m.of.mu.Lock()
	defer m.of.mu.Unlock()
	for _, c := range m.pending {
		if !committed {
			break
		}
		if c.channel != "" {
			m.of.listen(m, c.channel, c.on)
			continue
		}
		for channel := range m.on {
			m.of.listen(m, channel, false)
		}
	}
	m.pending = nil
}

// Close ends the mailbox.
func (m *Mailbox) Close() { m.Unlisten("", false) }
