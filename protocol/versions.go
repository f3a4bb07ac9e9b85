package protocol

import "weir/internal/txt"

// This release executes the protocol versions First to Newest. Those up to Stable are frozen. While
// Drafted is a draft, its rules change between releases, and a release cannot open a network that
// uses another draft.
const (
	First   uint32 = 1
	Stable  uint32 = 4
	Drafted uint32 = 5
	Draft   uint32 = 9 // draft number of Drafted; 0 once it is frozen
)

// OldestWritable is the oldest version on which this release takes new transactions: the one before
// its own, so that a network can install the release node by node. See Rules.Writable.
const OldestWritable = Drafted - 1

// DraftOf returns the draft of version that this release executes, or 0 if the version is frozen.
func DraftOf(version uint32) uint32 {
	if version == Drafted {
		return Draft
	}
	return 0
}

// Unsupported is the error for a protocol version that this release cannot execute. Restarting the
// process does not help.
type Unsupported string

// Error implements error.
func (e Unsupported) Error() string { return string(e) }

// ExitCode returns the exit status of a process that fails with this error.
func (e Unsupported) ExitCode() int { return 3 }

// Known returns an Unsupported error unless this release executes the given version and draft.
func Known(version, draft uint32) error {
	switch {
	case version < First || version > Newest:
		return unsupported(
			"the network runs protocol version %d, but this release supports %d to %d: "+
				"install a release that supports it", version, First, Newest)
	case draft != DraftOf(version) && draft == 0:
		return unsupported("the network runs protocol version %d, but this release has only a draft of "+
			"it: install a newer release", version)
	case draft != DraftOf(version):
		return unsupported("the network runs draft %d of protocol version %d, which this release does "+
			"not support: install the release that the network was made with, or start a new network",
			draft, version)
	}
	return nil
}

func unsupported(format string, args ...any) error {
	return Unsupported(txt.Sprintf(format, args...))
}
