package source

import (
	"context"
	"errors"
	"time"

	"weir/client"
	"weir/edge/ingest"
	"weir/edge/record"
	"weir/edge/settings"
)

// Open makes a source ready. It refuses options that it does not know, and touches neither devices
// nor servers: that is for Read and Receive.
type Open func(
	ctx context.Context, s *settings.Source, at settings.Address, env Env,
) (*Opened, error)

// Env is what a gateway gives to a source.
type Env struct {
	// Log takes one sentence for the operator.
	Log func(format string, args ...any)
	// Record takes every byte that passes a line, both ways, with the client and the direction. It is
	// nil if the settings name no relation for them.
	Record Receiver
	// Dir is a folder of the source's own for what it has to keep, made when there is something.
	Dir string
	// Trial says that rows are only shown: nothing is kept, here and with senders.
	Trial bool
}

// Into is where a source writes that keeps several tables as they are elsewhere.
type Into struct {
	Client *client.Client
	Writer client.WriterConfig // without a relation
	// Relations are the tables, by the names that both sides have; "*" is all of them.
	Relations []string
	Create    bool          // tables that the network lacks
	Wait      time.Duration // longest time that a change waits for others
	// Committed hears how many changes have come in.
	Committed func(rows int)
}

// Opened is a source that can run. It has Parts, Find, Receive or Follow.
type Opened struct {
	Parts []Part
	// Find asks a server for the parts that it has, such as the partitions of a topic. It waits for
	// one that does not answer, until ctx ends, and says so in the log.
	Find func(ctx context.Context) ([]Part, error)
	// Receive gives what comes to a spool until ctx ends, and goes on by itself after a failure that
	// waiting may mend. It returns nil at the end of a source that has one, such as a pipe.
	Receive func(ctx context.Context, to Receiver) error
	// Follow brings changes of several tables in, transactions whole, until ctx ends or something
	// fails. It can be called again.
	Follow func(ctx context.Context, into Into) error
	// Repeats says that senders keep what Add has refused and send it again. What other sources
	// cannot add is lost, and the spool notes the gap.
	Repeats bool
	// Notes are counts for weir edge status, such as the parity errors of a line; may be nil.
	Notes func() map[string]int64
	Close func() error // may be nil
}

// Part is a part of a source that can be read again, such as a partition of a topic. Each has a
// producer of its own: their times differ, and a stream waits for the slowest.
type Part struct {
	Name   string // behind the source's name in that of the producer; empty if there is one part
	Reader ingest.Reader
}

// ErrFull is what Add returns while there is no room.
var ErrFull = errors.New("the spool is full")

// Receiver keeps records on disk: whatever a source gives cannot be had again. Several goroutines
// may call it.
type Receiver interface {
	// Add takes a record, whose bytes it copies, and sets its place and, if At is zero, its time. It
	// is on disk within 100 ms. ErrFull means that there is no room for it.
	Add(r record.Record) error
	// Sync returns when all that was added is on disk: then a sender may be told that it is.
	Sync() error
}

// AddAll adds the records of one message, all or none where the receiver can: a sender repeats the
// whole message, and what was taken of it would be there twice.
func AddAll(to Receiver, records []record.Record) error {
	if whole, ok := to.(interface {
		AddAll(records []record.Record) error
	}); ok {
		return whole.AddAll(records)
	}
	for _, r := range records {
		if err := to.Add(r); err != nil {
			return err
		}
	}
	return nil
}
