package session

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"weir/app/tx"
	"weir/node/pgwire"
)

// block returns a block with one transaction for each list of messages, written as channel=payload.
func block(txs ...[]string) *tx.Committed {
	b := &tx.Committed{}
	for i, list := range txs {
		var r tx.Result
		for _, m := range list {
			channel, payload, _ := strings.Cut(m, "=")
			r.Ops = append(r.Ops, tx.OpResult{}, tx.OpResult{Said: &tx.Said{
				Message: tx.Message{Channel: channel, Payload: payload, Session: 7},
				Signer:  [tx.KeySize]byte{byte(i + 1)},
			}})
		}
		b.Txs = append(b.Txs, r)
	}
	return b
}

func notifyTold(t *testing.T, m *Mailbox) string {
	t.Helper()
	all, err := m.Take()
	if err != nil {
		t.Fatal(err)
	}
	return fmt.Sprint(all)
}

// TestMessages checks that notifications reach only listeners, in order and once per transaction,
// and carry the PID if the sender is on this node.
func TestMessages(t *testing.T) {
	var c Channels
	c.SetGatewayKey([tx.KeySize]byte{1})
	a, b := c.Open(), c.Open()
	if err := a.Listen("x", false); err != nil {
		t.Fatal(err)
	}
	c.Committed(block([]string{"x=2", "y=1", "x=1", "x=2"}, []string{"x=2"}))
	if got := notifyTold(t, a); got != "[{7 x 2} {7 x 1} {0 x 2}]" {
		t.Error(got)
	}
	if got := notifyTold(t, b); got != "[]" {
		t.Error(got)
	}
	<-a.Wakeup()
	select {
	case <-a.Wakeup():
		t.Error("old news")
	default:
	}
	a.Unlisten("", false)
	if c.Committed(block([]string{"x=3"})); notifyTold(t, a) != "[]" || len(c.listeners) != 0 {
		t.Error("it listens still")
	}
}

func TestListenTakesEffectAtCommit(t *testing.T) {
	var c Channels
	m := c.Open()
	for _, committed := range []bool{false, true} {
		if err := m.Listen("x", true); err != nil {
			t.Fatal(err)
		}
		c.Committed(block([]string{"x=early"}))
		m.End(committed)
		c.Committed(block([]string{"x=late"}))
	}
	if got := notifyTold(t, m); got != "[{0 x late}]" {
		t.Error(got)
	}
	m.Unlisten("x", true)
	m.End(false)
	if c.Committed(block([]string{"x=1"})); notifyTold(t, m) != "[{0 x 1}]" {
		t.Error("a block that was rolled back has ended it")
	}
}

func notifyRefused(err error) bool {
	e, ok := errors.AsType[*pgwire.Error](err)
	return ok && e.SQLState == "53400"
}

// TestNotifyLimits checks the exact limits on queued bytes and on channels.
func TestNotifyLimits(t *testing.T) {
	var c Channels
	m := c.Open()
	for i := range maxChannels {
		if err := m.Listen(fmt.Sprint(i), i%2 == 0); err != nil {
			t.Fatal(i, err)
		}
	}
	if err := m.Listen("0", false); err != nil {
		t.Errorf("one that it has: %v", err)
	}
	if err := m.Listen("more", false); !notifyRefused(err) {
		t.Errorf("one more: %v", err)
	}
	each := notificationOverhead + 1 + 935
	for range maxMailboxBytes / each {
		c.Committed(block([]string{"1=" + strings.Repeat("x", 935)}))
	}
	if _, err := m.Take(); err != nil {
		t.Error(err)
	}
	for range maxMailboxBytes/each + 1 {
		c.Committed(block([]string{"1=" + strings.Repeat("x", 935)}))
	}
	if _, err := m.Take(); !notifyRefused(err) {
		t.Errorf("too much: %v", err)
	}
}
