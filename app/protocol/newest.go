package protocol

// further says something in programs for tests of upgrades. Those are linked with
// -ldflags "-X weir/app/protocol.further=yes", from the same packages as any other.
var further string

// Newest is the newest version that this code executes; with further, one version more than any
// release has, with the same rules. Nothing changes it while a program runs.
var Newest = newest()

func newest() uint32 {
	if further != "" {
		return Drafted + 1
	}
	return Drafted
}
