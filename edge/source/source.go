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

// Open validates a source's settings and returns an Instance. It must reject unknown options. It
// must not access a device or server; that is left to the functions of the Instance.
type Open func(
	ctx context.Context, s *settings.Source, at settings.Address, env Env,
) (*Instance, error)

// Env is the environment that the gateway provides to a source.
type Env struct {
	// Log receives messages for the operator.
	Log func(format string, args ...any)
	// Record receives all traffic of a serial line, with its sender and direction. It is nil unless
	// the source has a record setting.
	Record Receiver
	// Dir is a directory for the source's private state. The source creates it when needed.
	Dir string
	// DryRun means that rows are only displayed. The source must not store anything, or make senders
	// do so.
	DryRun bool
}

// Destination specifies where a replication source writes.
type Destination struct {
	Client *client.Client
	Writer client.WriterConfig // Relation is not set
	// Relations lists the tables, which have the same names on both sides. "*" selects all tables.
	Relations []string
	Create    bool          // create the tables that the network lacks
	Wait      time.Duration // how long changes are collected into a batch
	// Committed is called with the number of changes in each commit.
	Committed func(rows int)
}

// Instance is a source that is ready to run. One of Partitions, Find, Receive and Replicate is set.
type Instance struct {
	Partitions []Partition
	// Find asks a server for the source's partitions. If the server does not respond, it logs that and
	// retries until ctx is done.
	Find func(ctx context.Context) ([]Partition, error)
	// Receive passes incoming records to a Receiver until ctx is done, and recovers from transient
	// failures by itself. It returns nil at the end of a finite source, such as a pipe.
	Receive func(ctx context.Context, to Receiver) error
	// Replicate applies the changes of several tables, preserving their transactions, until ctx is
	// done or an error occurs. It may be called again afterwards.
	Replicate func(ctx context.Context, into Destination) error
	// Compare compares the tables of the database with those of the network. It is set with Replicate,
	// and uses only the Client and Relations of the destination.
	Compare func(ctx context.Context, with Destination) ([]Comparison, error)
	// Cleanup removes what Replicate has created in the database, for the destination's network or for
	// all networks, and lists it. It is set with Replicate, and uses only the destination's Client.
	Cleanup func(ctx context.Context, of Destination, allNetworks bool) ([]string, error)
	// Redelivers reports that senders retain a record that Add has refused, and send it again. For
	// other sources such a record is lost, and the spool records a gap.
	Redelivers bool
	// Lossy reports that gaps are to be expected, so that the source needs a stream for them.
	Lossy bool
	// Noisy reports that the source is the line of a device, on which some garbage is normal.
	Noisy bool
	// Keyed reports that a message with a key supersedes the earlier ones with that key.
	Keyed bool
	// Apicurio reports that schemas come from Apicurio's registry, whose serializers by default write
	// IDs that its Confluent API takes for those of other schemas.
	Apicurio bool
	// Formerly is the option that restores a changed default of this kind of source, or "".
	Formerly string
	// Counters returns statistics for weir edge status, such as the parity errors of a serial line. It
	// may be nil.
	Counters func() map[string]int64
	// Problem returns why a replayable source cannot read at the moment although it keeps trying, or
	// else "". It may be nil.
	Problem func() string
	Close   func() error // may be nil
}

// Partition is an independently ordered part of a replayable source, such as a Kafka partition.
// Each has its own producer, because their timestamps advance independently and the stream's
// watermark must wait for the slowest.
type Partition struct {
	Name   string // suffix of the producer name; empty if there is only one partition
	Reader ingest.Reader
}

// ErrFull is returned by Receiver.Add while the spool has no space.
var ErrFull = errors.New("the spool is full")

// Receiver durably stores the records of a source that cannot be replayed. It is safe for
// concurrent use.
type Receiver interface {
	// Add copies and appends a record. It assigns the position, and the time if At is zero. The record
	// becomes durable within 100 ms. Add returns ErrFull if there is no space for it.
	Add(r record.Record) error
	// Sync waits until all added records are durable. Only then may a sender be acknowledged.
	Sync() error
}

// Receipt identifies a message that its sender may deliver again until it releases the ID.
type Receipt struct {
	ID  uint16
	Sum uint32 // checksum of the message
}

// ReceiptKeeper is a Receiver that stores receipts atomically with their records, so that a source
// can recognise a redelivered message after a crash. Sync makes all changes to receipts durable.
type ReceiptKeeper interface {
	// AddPart is like Add, and counts the record as the next one of a message.
	AddPart(r record.Record, of Receipt) error
	// Stored returns how many of the first records of a message need not be added again.
	Stored(of Receipt) int
	// Release forgets a receipt. The sender may reuse the ID only after the next Sync.
	Release(id uint16)
	ReleaseAll()
}

// AddAll adds the records of one message, atomically if the receiver supports that. A sender
// retries the entire message, so a partial add would produce duplicates.
func AddAll(to Receiver, records []record.Record) error {
	if batcher, ok := to.(interface {
		AddAll(records []record.Record) error
	}); ok {
		return batcher.AddAll(records)
	}
	for _, r := range records {
		if err := to.Add(r); err != nil {
			return err
		}
	}
	return nil
}
