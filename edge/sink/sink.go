package sink

import (
	"context"
	"errors"
	"fmt"
	"math"
	"time"

	"weir/client/api"
	"weir/edge/settings"
)

// Target is the destination of a sink. It is used by a single goroutine.
//
// Errors are considered transient, like an unresponsive server, unless they were created by
// Permanent. After any error, the next call is to Position.
type Target interface {
	// Position returns the position up to which the target has committed changes, or the zero Position
	// if it has none. It connects if necessary, and discards uncommitted writes.
	Position(ctx context.Context) (Position, error)
	// Begin prepares the target to receive rows with the columns of rel, after its position.
	Begin(ctx context.Context, rel *api.Relation) error
	// Write writes changes in order. The chunk remains valid until Commit returns.
	Write(ctx context.Context, p *Chunk) error
	// Commit makes all written changes durable, atomically with the position after them.
	Commit(ctx context.Context, at Position) error
	// CommitPolicy tells Run when to commit. It may change with Begin.
	CommitPolicy() CommitPolicy
	Close() error
}

// ErrNoColumn is wrapped by the error of a Replacer's Begin if the target lacks one of the columns.
var ErrNoColumn = errors.New("the target lacks a column")

// Replacer is a target whose entire contents can be replaced atomically. It is reloaded when its
// relation gains a column.
type Replacer interface {
	// Replace is called after Begin. It deletes the existing rows atomically with the next Commit.
	// Before that commit, Run writes a complete snapshot.
	Replace(ctx context.Context) error
}

// Open opens a target for the sink with the given name. It must reject unknown options. It must not
// wait for an unresponsive server; connecting is left to Target.Position.
type Open func(ctx context.Context, name string, at settings.Address, env Env) (Target, error)

// Env is the environment that the program provides to a target.
type Env struct {
	// Dir is a directory for positions and keys that the target cannot store itself.
	Dir string
	// Log receives messages for the operator.
	Log func(format string, args ...any)
}

// Position identifies a point in a changefeed by two numbers, which can be stored in a table, a
// line of output or a file name. It means the same on every node, because all nodes deliver the
// same changes in the same order.
type Position struct {
	Height int64
	// Index is 0 if all changes of Height have been delivered. Otherwise it is the index of the last
	// delivered change.
	Index int64
	// Of is the origin of the changes: a relation and its network. Targets store it with the numbers,
	// so that changes from two origins are never mixed. Further lines describe the target's columns.
	// It is empty if it was not stored.
	Of string
}

// SnapshotStarted is the Index of a target that is receiving the snapshot at Height but has not
// confirmed any of its rows. A target that cannot roll back must store this position before it
// sends a row. Otherwise the next run would start from a later snapshot, and rows deleted in
// between would never be retracted.
const SnapshotStarted = math.MinInt64

// Chunk is a part of a block's changes, or of the initial snapshot.
type Chunk struct {
	*api.Changes
	// before is the number of changes at this height that precede the chunk.
	before int64
	of     string
}

// PositionAfter returns the position after change i.
func (p *Chunk) PositionAfter(i int) Position {
	return Position{Height: p.Height, Index: p.Index(i), Of: p.of}
}

// Index returns the index of change i within its height. Changes count up from 1, and snapshot rows
// count down from -1.
func (p *Chunk) Index(i int) int64 {
	if n := p.before + int64(i) + 1; !p.Snapshot {
		return n
	}
	return -(p.before + int64(i) + 1)
}

// CommitPolicy specifies how many changes go into one commit. A block is never split across commits
// unless SplitBlocks is set.
type CommitPolicy struct {
	Rows        int64         // commit once this many changes are written
	Wait        time.Duration // or this long after the first; 0 commits every block
	SplitBlocks bool          // a commit may end within a block or the snapshot
	Eager       bool          // commit as soon as no further change is waiting
	Full        func() bool   // if set, called after each block; true forces a commit
}

// Permanent formats an error that a retry cannot fix. It stops the sink.
func Permanent(format string, args ...any) error {
	return &permanentError{fmt.Errorf(format, args...)}
}

type permanentError struct{ error }

func (r *permanentError) Unwrap() error { return r.error }
