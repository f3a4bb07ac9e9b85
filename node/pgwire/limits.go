package pgwire

import "time"

// Limits bound what clients can make a server hold. Zero fields take the defaults.
type Limits struct {
	// Connections that have a session; beyond it 53300. As many again may be in startup, so
	// that a full server still takes CancelRequests.
	Connections int
	// MessageBytes is the largest message body; beyond it the connection ends with 54000. It does
	// not apply to CopyData, which is read in pieces.
	MessageBytes int
	// Statements and Portals that one session may hold; beyond them 53400.
	Statements, Portals int
	// HeldBytes bounds the rows that a session's suspended portals hold for statements that have run
	// to completion; beyond it 54000.
	HeldBytes int
	// Startup bounds the time from accept to a finished startup.
	Startup time.Duration
	// Message bounds the time between the first and the last byte of a message.
	Message time.Duration
	// Idle bounds the time between two messages; negative for no bound.
	Idle time.Duration
	// Write bounds the time in which a client must take one write of at most flushBytes and
	// a row; it is what ends a connection whose client has stopped reading.
	Write time.Duration
}

// The defaults of Limits. Sessions may idle for ever, as PostgreSQL's may.
const (
	DefaultConnections  = 2000
	DefaultMessageBytes = 32 << 20
	DefaultStatements   = 1000
	DefaultPortals      = 1000
	DefaultHeldBytes    = 256 << 20
	DefaultStartup      = 10 * time.Second
	DefaultMessage      = time.Minute
	DefaultIdle         = -1
	DefaultWrite        = 5 * time.Minute
)

// startupMessageBytes limits the messages of a client that has not been authenticated yet.
const startupMessageBytes = 64 << 10

// preparedMessages limits the total text of a session's prepared statements to that many messages
// of the default size, or of MessageBytes if that is greater; beyond it 53400.
const preparedMessages = 2

// flushBytes is how much output is collected before it is written unasked.
const flushBytes = 64 << 10

func (l Limits) withDefaults() Limits {
	orInt := func(v *int, d int) {
		if *v == 0 {
			*v = d
		}
	}
	orTime := func(v *time.Duration, d time.Duration) {
		if *v == 0 {
			*v = d
		}
	}
	orInt(&l.Connections, DefaultConnections)
	orInt(&l.MessageBytes, DefaultMessageBytes)
	orInt(&l.Statements, DefaultStatements)
	orInt(&l.Portals, DefaultPortals)
	orInt(&l.HeldBytes, DefaultHeldBytes)
	orTime(&l.Startup, DefaultStartup)
	orTime(&l.Message, DefaultMessage)
	orTime(&l.Idle, DefaultIdle)
	orTime(&l.Write, DefaultWrite)
	return l
}
