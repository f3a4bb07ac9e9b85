package protocol

// further is non-empty only in binaries for upgrade tests, which are built from the normal sources
// with -ldflags "-X weir/protocol.further=yes".
var further string

// Newest is the newest protocol version that this binary executes. If further is set, it is one
// higher than in any release, with the same rules. It must not be modified.
var Newest = newest()

func newest() uint32 {
	if further != "" {
		return Drafted + 1
	}
	return Drafted
}
