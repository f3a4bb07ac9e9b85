package legacy

// Bug is a behaviour that a later protocol version has corrected.
type Bug uint32

const (
	fixedIn2 Bug = 2
	fixedIn3 Bug = 3
	fixedIn4 Bug = 4
	fixedIn5 Bug = 5
)

// FixedIn returns the first protocol version without the bug.
func (b Bug) FixedIn() uint32 { return uint32(b) }
