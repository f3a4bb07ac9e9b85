package session

import (
	"slices"
	"sync"

	"weir/app/tx"
	"weir/node/pgwire"
)

// Channels routes committed notifications to the listening sessions of a node. The zero value is
// ready to use.
type Channels struct {
	mu sync.Mutex
	// the node's gateway key, which identifies messages from its own sessions
	key       [tx.KeySize]byte
	listeners map[string]map[*Mailbox]bool
}

// SetGatewayKey sets the key with which this node's sessions sign.
func (c *Channels) SetGatewayKey(key [tx.KeySize]byte) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.key = key
}

// Committed delivers the notifications of a block. It must be called before the writers waiting for
// that block are woken, so that a session receives its own notification before the result of its
// statement.
func (c *Channels) Committed(b *tx.Committed) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(c.listeners) == 0 {
		return
	}
	for i := range b.Txs {
		t := &b.Txs[i]
		if !t.Group {
			c.deliver(t.Ops)
			continue
		}
		for one := range slices.Chunk(t.Ops, 1) {
			c.deliver(one)
		}
	}
	for script := range slices.Chunk(b.Scheduled, 1) {
		c.deliver(script)
	}
}

// deliver delivers the notifications of one transaction. Duplicates are delivered once.
func (c *Channels) deliver(ops []tx.OpResult) {
	var seen map[[2]string]bool
	for op := range tx.WithNested(ops) {
		msg := op.Said
		if msg == nil || len(c.listeners[msg.Channel]) == 0 {
			continue
		}
		key := [2]string{msg.Channel, msg.Payload}
		if seen[key] {
			continue
		}
		if seen == nil {
			seen = map[[2]string]bool{}
		}
		seen[key] = true
		n := pgwire.Notification{Channel: msg.Channel, Payload: msg.Payload}
		if msg.Signer == c.key {
			n.PID = msg.Session
		}
		for m := range c.listeners[msg.Channel] {
			m.put(n)
		}
	}
}

// listen subscribes a mailbox to a channel, or unsubscribes it. The caller must hold mu.
func (c *Channels) listen(m *Mailbox, channel string, on bool) {
	if on {
		if c.listeners == nil {
			c.listeners = map[string]map[*Mailbox]bool{}
		}
		if c.listeners[channel] == nil {
			c.listeners[channel] = map[*Mailbox]bool{}
		}
		c.listeners[channel][m], m.on[channel] = true, true
		return
	}
	delete(m.on, channel)
	if delete(c.listeners[channel], m); len(c.listeners[channel]) == 0 {
		delete(c.listeners, channel)
	}
}
