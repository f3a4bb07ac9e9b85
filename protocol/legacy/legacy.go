package legacy

// Bug is a behaviour that a later protocol version has corrected.
type Bug uint32

const (
	fixedIn2 Bug = 2
	fixedIn3 Bug = 3
	fixedIn4 Bug = 4
)

// Group is a set of bugs that nodes switch off while they bind a statement for an older network, in
// order to refuse or rewrite what its validators would get wrong. Blocks never use a group.
type Group uint32

// The groups.
const (
	Screened     Group = 1 << (iota + 16) // sessions bind all writes without these
	RowOrder                              // the order of rows is lost
	EnumOrder                             // enums are sorted as text
	ArrivalOrder                          // the arrival order of streams is lost
)

// A row of the table joins a group with one of these.
const screened, rowOrder, enumOrder = Bug(Screened), Bug(RowOrder), Bug(EnumOrder)

const arrivalOrder = Bug(ArrivalOrder)

// FixedIn returns the first protocol version without the bug.
func (b Bug) FixedIn() uint32 { return uint32(b) % uint32(Screened) }

// In reports whether the bug belongs to one of the groups g.
func (b Bug) In(g Group) bool { return Group(b)&g != 0 }
