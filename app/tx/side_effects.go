package tx

import weirv1 "weir/proto/weir/v1"

const (
	// ChannelBytes is the maximum length of a NOTIFY channel name.
	ChannelBytes = 63
	// MessageBytes is the maximum length of a NOTIFY payload.
	MessageBytes = 7999
)

// Message is a NOTIFY message.
type Message struct {
	Channel, Payload string
	Session          uint32 // the sender, as numbered by its node; 0 if none
}

// Check validates the channel and the payload as PostgreSQL does.
func (m Message) Check() *Reject {
	switch {
	case m.Channel == "":
		return RejectSQL("22023", "channel name cannot be empty")
	case len(m.Channel) > ChannelBytes:
		return RejectSQL("22023", "channel name too long")
	case len(m.Payload) > MessageBytes:
		return RejectSQL("22023", "payload string too long")
	}
	return nil
}

// Said is a message from a committed transaction.
type Said struct {
	Message
	Signer [KeySize]byte // of the transaction
}

// Lock identifies an advisory lock within an organisation, and its mode.
type Lock struct {
	Key    int64
	Pair   bool // Key is two 32-bit integers, the first in the upper half
	Shared bool // shared rather than exclusive
}

// LockStep is a session's action on a lock.
type LockStep struct {
	Lock
	Action  weirv1.LockAction
	Session uint32
}

// Beside holds the side effects of a transaction: its notifications and advisory lock actions.
// Their operations follow its rows and statements.
type Beside struct {
	Messages []Message
	Locks    []LockStep
}

// Empty reports whether there are no side effects.
func (b *Beside) Empty() bool { return len(b.Messages)+len(b.Locks) == 0 }

// Ops returns the operations for the side effects.
func (b *Beside) Ops() (out []*weirv1.Operation) {
	for _, l := range b.Locks {
		out = append(out, &weirv1.Operation{Kind: &weirv1.Operation_Lock{Lock: &weirv1.Lock{
			Key: l.Key, Pair: l.Pair, Shared: l.Shared, Action: l.Action, Session: l.Session,
		}}})
	}
	for _, m := range b.Messages {
		out = append(out, &weirv1.Operation{Kind: &weirv1.Operation_Notify{Notify: &weirv1.Notify{
			Channel: m.Channel, Payload: m.Payload, Session: m.Session,
		}}})
	}
	return out
}

func checkNotify(n *weirv1.Notify) *Reject {
	if size := len(n.GetChannel()); size == 0 || size > ChannelBytes {
		return Rejectf(CodeMalformed, "the name of the channel has %d bytes, but must have 1 to %d", size,
			ChannelBytes)
	}
	if size := len(n.GetPayload()); size > MessageBytes {
		return Rejectf(CodeMalformed, "the message has %d bytes, more than %d", size, MessageBytes)
	}
	return nil
}

func checkLock(l *weirv1.Lock) *Reject {
	if l.GetAction() == weirv1.LockAction_LOCK_ACTION_UNKNOWN || l.GetSession() == 0 {
		return Rejectf(CodeMalformed, "a lock operation needs a session and an action")
	}
	return nil
}

// LockBusy returns the rejection for a routine that would have to wait for an advisory lock.
func LockBusy() *Reject {
	rej := RejectSQL("55P03", "a routine could not obtain an advisory lock")
	rej.Detail, rej.Hint = "Another session holds the lock, and a block cannot wait.", "Try again."
	return rej
}

// NeedsSession returns the rejection for a routine that changes a setting of a session which has
// not run it.
func NeedsSession() *Reject {
	rej := RejectSQL("0A000", "a routine cannot change a setting for the session here")
	rej.Hint = "Use SET LOCAL, or pass true to set_config. Or call it in a query or a write that " +
		"a session sends, and not in a deferred trigger."
	return rej
}

// HiddenFailure replaces the message of an error that could quote rows which the caller of a
// definer may not read.
const HiddenFailure = "a statement fails in a routine that uses hidden rows"

// NeedsLocalRun reports whether err is LockBusy or NeedsSession, which a session can avoid by
// running the statement itself first.
func NeedsLocalRun(err error) bool {
	rej := AsReject(err)
	return rej != nil && (rej.SQLState == "0A000" && rej.Message == NeedsSession().Message ||
		rej.SQLState == "55P03" && (rej.Message == LockBusy().Message || rej.Message == HiddenFailure))
}

// LockLapsed returns the rejection for a transaction whose session has lost an advisory lock.
// Another session may already be doing the work that the lock protects.
func LockLapsed() *Reject {
	rej := RejectSQL("57P01", "terminating connection because an advisory lock has lapsed")
	rej.Detail = "Nothing of the transaction was changed. " +
		"A lock lapses a minute after its node last renewed it."
	rej.Hint = "Connect again, and take the lock again."
	return rej
}
