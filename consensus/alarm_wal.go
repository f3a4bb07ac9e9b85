package consensus

import (
	"errors"
	"io/fs"
	"slices"
	"strings"
)

// walMessages are the prefixes of the messages that CometBFT logs when it fails to write its WAL.
// CometBFT continues afterwards, but the WAL's buffered writer keeps returning its first error, so
// the validator never signs again, even after disk space is freed.
var walMessages = []string{
	"failed writing to WAL",
	"Error writing msg to consensus wal",
	"WriteSync failed to flush consensus wal",
	"Periodic WAL flush failed",
	"Group's head may grow without bound", // the WAL file cannot be opened
	"failed signing vote",                 // signing starts by flushing the WAL
}

// flushMessage is logged when the WAL cannot be flushed before a proposal is signed. It carries no
// error value.
const flushMessage = "failed flushing WAL to disk"

// walFailed reports whether a message means that the file system failed a write to the WAL. Other
// causes are ignored: a peer can send a message that is too long for the WAL, and that must not
// stop the node.
func walFailed(msg string, reason any) bool {
	err, _ := reason.(error)
	_, io := errors.AsType[*fs.PathError](err)
	return io && slices.ContainsFunc(walMessages, func(prefix string) bool {
		return strings.HasPrefix(msg, prefix)
	})
}
