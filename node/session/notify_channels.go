package session

import (
	"sync"

	"weir/app/tx"
	"weir/node/pgwire"
)

// Channels are those on which sessions of a node listen. The zero value has none.
type Channels struct {
	mu  sync.Mutex
	key [tx.KeySize]byte // of the node's gateway, which numbers the sessions
	by  map[string]map[*Mailbox]bool
}

// Of says whose sessions are this node's.
func (c *Channels) Of(key [tx.KeySize]byte) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.key = key
}

// Committed tells listeners of a block. It must come before whoever waits for the block is told, so
// that who has sent a message himself has it before his answer.
func (c *Channels) Committed(b *tx.Committed) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(c.by) == 0 {
		return
	}
	for i := range b.Txs {
		c.applied(b.Txs[i].Ops)
	}
}

// applied tells listeners of a transaction. Equal messages come once.
func (c *Channels) applied(ops []tx.OpResult) {
	var before map[[2]string]bool
	for i := range ops {
		said := ops[i].Said
		if said == nil || len(c.by[said.Channel]) == 0 {
			continue
		}
		is := [2]string{said.Channel, said.Payload}
		if before[is] {
			continue
		}
		if before == nil {
			before = map[[2]string]bool{}
		}
		before[is] = true
		n := pgwire.Notification{Channel: said.Channel, Payload: said.Payload}
		if said.Signer == c.key {
			n.PID = said.Session
		}
		for m := range c.by[said.Channel] {
			m.put(n)
		}
	}
}

// listen enters a mailbox for a channel, or takes it out. The caller has the lock.
func (c *Channels) listen(m *Mailbox, channel string, on bool) {
	if on {
		if c.by == nil {
			c.by = map[string]map[*Mailbox]bool{}
		}
		if c.by[channel] == nil {
			c.by[channel] = map[*Mailbox]bool{}
		}
		c.by[channel][m], m.on[channel] = true, true
		return
	}
	delete(m.on, channel)
	if delete(c.by[channel], m); len(c.by[channel]) == 0 {
		delete(c.by, channel)
	}
}
