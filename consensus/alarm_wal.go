package consensus

import (
	"errors"
	"io/fs"
	"slices"
	"strings"
)

// walMessages begin the lines that CometBFT logs, and then goes on, when it could not write its
// write-ahead log. The log's buffered writer keeps its first error, so the validator never signs
// again, even when the disk has space.
var walMessages = []string{
	"failed writing to WAL",
	"Error writing msg to consensus wal",
	"WriteSync failed to flush consensus wal",
	"Periodic WAL flush failed",
	"Group's head may grow without bound", // the file cannot be opened
	"failed signing vote",                 // which begins by flushing the log
}

// flushMessage is logged before a proposal is signed. It has no error with it.
const flushMessage = "failed flushing WAL to disk"

// walFailed reports whether a line says that the file system refused a write to the log. Other
// reasons do not count: a message that is too long for the log comes from a peer, and must not stop
// the node.
func walFailed(msg string, reason any) bool {
	err, _ := reason.(error)
	_, io := errors.AsType[*fs.PathError](err)
	return io && slices.ContainsFunc(walMessages, func(prefix string) bool {
		return strings.HasPrefix(msg, prefix)
	})
}
